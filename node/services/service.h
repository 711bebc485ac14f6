/*
 * service.h - the methods of holdfast.v1.Ledger and holdfast.v1.Cluster, as a table for the rpc
 * server, made from the services of the .proto files, and gRPC's server reflection. Each handler
 * gets the context of its own service.
 *
 * Of the Ledger a new command or read needs no line here: a method whose request is a member of
 * Command is that command, one whose request is a read's (query.h) is that read.
 */
#ifndef NODE_SERVICE_H
#define NODE_SERVICE_H

#include "access/needs.h"
#include "ledger/command.h"
#include "ledger/verdict.h"
#include "query/query.h"
#include "rpc/server.h"

struct service_method {
    char path[64];
    enum ledger_command_kind command; /* 0: it is none */
    const struct query *query;        /* NULL: it is no read of the Ledger */
    enum access_need need;            /* of who calls it */
    /* Who calls may be judged by the leader, or once this node's state is the latest. */
    bool is_judged_late;
};

struct service {
    struct rpc_method *methods;
    size_t method_count;
    struct service_method *about; /* in the same order */
};

/* The handlers' contexts, which outlive the table. */
struct service_contexts {
    struct requests *requests;
    struct ledger_service *ledger;
    struct watches *watches;
    struct cluster_service *cluster;
    struct verify_service *verify;
    struct backup_service *backup;
    struct reflection *reflection;
    struct log_service *log;
};

struct service service_new(const struct service_contexts *contexts);
void service_free(struct service *service);

/* The method of a call to this service. */
static inline const struct service_method *service_method_of(const struct service *service,
                                                             const struct rpc_call *call)
{
    return &service->about[rpc_call_method(call)];
}

/* Of a reply of the method; UNSPECIFIED: its replies have none. */
enum ledger_verdict service_verdict(const struct rpc_method *method, struct bytes reply);

#endif
