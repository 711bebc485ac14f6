/*
 * log_service.h - ReadLog: committed log entries for an archiver, from any node.
 */
#ifndef NODE_LOG_SERVICE_H
#define NODE_LOG_SERVICE_H

#include "requests/cluster_guard.h"
#include "requests/requests.h"

struct log_service {
    struct requests *requests;
    const struct cluster_guard *guard;
    bool is_reading; /* one read at a time runs in the thread pool */
};

void log_service_read(void *context, struct rpc_call *call, struct bytes message);

#endif
