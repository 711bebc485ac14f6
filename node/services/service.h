/*
 * service.h - builds the RPC server's method table for holdfast.v1.Ledger, holdfast.v1.Cluster and
 * gRPC server reflection. The table is derived from the service descriptors of the .proto files.
 * Each handler receives the matching member of struct service_contexts as its context.
 *
 * A new Ledger command or read needs no change here. A method is a command if the protobuf message
 * Command has a field of the method's request type. A method is a read if query.h has a query for
 * that type.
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
    enum ledger_command_kind command; /* 0 if the method is not a command */
    const struct query *query;        /* NULL if the method is not a Ledger read */
    enum access_need need;            /* the permission that the caller needs */
    /* True if this node need not authorize the call at once. The node may leave the decision to the
     * leader, or wait until its own state is up to date. */
    bool may_defer_authorization;
};

struct service {
    struct rpc_method *methods;
    size_t method_count;
    struct service_method *info; /* parallel to `methods` */
};

/* The handlers' contexts, which must outlive the table. */
struct service_contexts {
    struct requests *requests;
    struct ledger_service *ledger;
    struct watches *watches;
    struct cluster_service *cluster;
    struct verify_service *verify;
    struct backup_service *backup;
    struct reflection *reflection;
    struct log_service *log;
    struct table_service *tables;
};

struct service service_new(const struct service_contexts *contexts);
void service_free(struct service *service);

/* Returns the description of the method that `call` invokes. */
static inline const struct service_method *service_method_of(const struct service *service,
                                                             const struct rpc_call *call)
{
    return &service->info[rpc_call_method(call)];
}

/* Returns the verdict in an encoded reply, or LEDGER_VERDICT_UNSPECIFIED if the method's replies
 * have none. */
enum ledger_verdict service_verdict(const struct rpc_method *method, struct bytes reply);

#endif
