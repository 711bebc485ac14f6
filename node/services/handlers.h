/*
 * handlers.h - the RPC handlers that service.c registers. Each struct below is the `context` of the
 * handlers that follow it. The backup and Watch handlers have headers of their own.
 */
#ifndef NODE_HANDLERS_H
#define NODE_HANDLERS_H

#include "cluster_change.h"
#include "holdfast/v1/cluster.pb-c.h"
#include "requests/requests.h"

struct ledger_service {
    struct requests *requests;
    const struct service *methods;
    struct admission *admission;
    struct call_limits *limits; /* NULL if no caller can have limits */
    struct call_traces *traces;
};
void ledger_service_command(void *context, struct rpc_call *call, struct bytes message);
void ledger_service_read(void *context, struct rpc_call *call, struct bytes message);
void ledger_service_identify(void *context, struct rpc_call *call, struct bytes message);

struct cluster_service {
    const struct cluster_guard *guard;
    struct peers *peers;
    const struct port_probes *probes;
    const struct verify_service *verify;
    struct cluster_changes changes;
};
void cluster_service_status(void *context, struct rpc_call *call, struct bytes message);
void cluster_service_lift_fence(void *context, struct rpc_call *call, struct bytes message);
void cluster_service_add_server(void *context, struct rpc_call *call, struct bytes message);
void cluster_service_promote_server(void *context, struct rpc_call *call, struct bytes message);
void cluster_service_remove_server(void *context, struct rpc_call *call, struct bytes message);
void cluster_service_transfer_leadership(void *context, struct rpc_call *call,
                                         struct bytes message);

struct verify_service {
    struct requests *requests;
    /* The verification that is running or has an undelivered result, or NULL. */
    struct verify *latest;
    int64_t audited_ms;          /* Unix time at which the last audit ended; 0 if none has */
    uint64_t violations;         /* number of violations in the last audit */
    uint64_t audited_generation; /* the state that had them */
};
void cluster_service_verify(void *context, struct rpc_call *call, struct bytes message);
/* Describes the running verification. Returns false if there is none. */
bool verify_service_progress(const struct verify_service *service,
                             Holdfast__V1__VerifyProgress *progress);
/* Frees the finished verification, if any. No verification may be running. */
void verify_service_clear(struct verify_service *service);

/* The context of these handlers is a struct requests. */
void upgrade_service_raise(void *context, struct rpc_call *call, struct bytes message);
void time_service_confirm(void *context, struct rpc_call *call, struct bytes message);
void snapshot_service_take(void *context, struct rpc_call *call, struct bytes message);
void enrollment_service_get(void *context, struct rpc_call *call, struct bytes message);
void enrollment_service_prepare(void *context, struct rpc_call *call, struct bytes message);
void enrollment_service_commit(void *context, struct rpc_call *call, struct bytes message);

/* The context of this handler is a struct reflection. */
void reflection_service_begin(void *context, struct rpc_call *call, struct bytes message);

#endif
