/*
 * log_service.h - the ReadLog handler, which returns committed log entries to an archiver. Any node
 * can serve it.
 */
#ifndef NODE_LOG_SERVICE_H
#define NODE_LOG_SERVICE_H

#include "requests/cluster_guard.h"
#include "requests/requests.h"

struct log_service {
    struct requests *requests;
    const struct cluster_guard *guard;
    bool is_reading; /* true while a read runs in the thread pool; only one may run at a time */
};

void log_service_read(void *context, struct rpc_call *call, struct bytes message);

#endif
