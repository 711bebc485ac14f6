/*
 * service.h - the methods of holdfast.v1.Ledger and holdfast.v1.Cluster, as a table for the rpc
 * server, made from the services of the .proto files, and gRPC's server reflection. A handler's
 * context is the struct node.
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

struct service service_new(void);
void service_free(struct service *service);

/* The method of a call to this service. */
static inline const struct service_method *service_method_of(const struct service *service,
                                                             const struct rpc_call *call)
{
    return &service->about[rpc_call_method(call)];
}

/* Of a reply of the method; UNSPECIFIED: its replies have none. */
enum ledger_verdict service_verdict(const struct rpc_method *method, struct bytes reply);

/* ledger_service.c */
void ledger_service_command(void *context, struct rpc_call *call, struct bytes message);
void ledger_service_execute(void *context, struct rpc_call *call, struct bytes message);
void ledger_service_read(void *context, struct rpc_call *call, struct bytes message);
void ledger_service_identify(void *context, struct rpc_call *call, struct bytes message);

/* cluster_service.c */
void cluster_service_status(void *context, struct rpc_call *call, struct bytes message);
void cluster_service_verify(void *context, struct rpc_call *call, struct bytes message);
void cluster_service_add_server(void *context, struct rpc_call *call, struct bytes message);
void cluster_service_promote_server(void *context, struct rpc_call *call, struct bytes message);
void cluster_service_remove_server(void *context, struct rpc_call *call, struct bytes message);
void cluster_service_transfer_leadership(void *context, struct rpc_call *call,
                                         struct bytes message);
void upgrade_service_raise(void *context, struct rpc_call *call, struct bytes message);
void backup_service_begin(void *context, struct rpc_call *call, struct bytes message);
void backup_service_read(void *context, struct rpc_call *call, struct bytes message);
void backup_service_finish(void *context, struct rpc_call *call, struct bytes message);
void snapshot_service_take(void *context, struct rpc_call *call, struct bytes message);

/* Returns the request, which is valid until the next one, or NULL after failing the call. */
struct node;
void *cluster_service_decode(struct node *node, struct rpc_call *call,
                             const ProtobufCMessageDescriptor *descriptor, struct bytes message);

/* join/member_service.c */
void enrollment_service_get(void *context, struct rpc_call *call, struct bytes message);
void enrollment_service_prepare(void *context, struct rpc_call *call, struct bytes message);
void enrollment_service_commit(void *context, struct rpc_call *call, struct bytes message);

/* reflection_service.c */
void reflection_service_begin(void *context, struct rpc_call *call, struct bytes message);

#endif
