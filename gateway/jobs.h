/*
 * jobs.h - runs the gateway's jobs (job.h). It dispatches calls from the RPC server to their
 * handlers, and passes the replies back to the event-loop thread.
 *
 * The server's call limit bounds the number of jobs, and LIMIT_GATEWAY_POOL_CALLS bounds the number
 * of blocking jobs, which run in the thread pool. Every job eventually completes, because each call
 * to the ledger has a deadline.
 */
#ifndef GATEWAY_JOBS_H
#define GATEWAY_JOBS_H

#include <uv.h>

#include "base/limits.h"

#include "expiry/late_call.h"
#include "job.h"
#include "leader_watch.h"
#include "rpc/server.h"

struct jobs_owner {
    uv_loop_t *loop;
    struct late_calls late_calls;
    struct service_options options;
    struct leader_watch *leader;
    void (*changed)(void *context); /* called after a job has ended */
    /* Called when the cluster has denied access to the caller, just before the call fails. */
    void (*refused)(void *context, const struct rpc_call *call, enum rpc_status status,
                    const char *why);
    void *context;
};

struct jobs {
    struct jobs_owner owner;
    uv_async_t wake;            /* wakes the event loop when a job is answered */
    uv_mutex_t lock;            /* protects first_answered and last_answered */
    struct job *first_answered; /* queue of jobs whose replies the event loop must still send */
    struct job *last_answered;
    /* Used only on the event-loop thread */
    size_t count;    /* number of jobs in progress */
    size_t blocking; /* how many of them are blocking jobs */
};

/* A service method with its RPC path and its request type. */
struct job_method {
    char path[LIMIT_METHOD_PATH_BYTES];
    const struct service_method *method;
    const ProtobufCMessageDescriptor *input;
};

void jobs_open(struct jobs *jobs, const struct jobs_owner *owner);
/* Returns true if any node may answer the method, even without a quorum. */
bool jobs_use_max_age(const struct jobs *jobs, const struct job_method *method);
/* Starts a job for the call. The job reaches the cluster through `client`, which must stay valid
 * until the call is answered. */
void jobs_begin(struct jobs *jobs, struct rpc_call *call, const struct job_method *method,
                hf_client *client, struct bytes message);
/* Closes the async handle, then calls `closed`. All jobs must have ended. */
void jobs_close(struct jobs *jobs, uv_close_cb closed);

#endif
