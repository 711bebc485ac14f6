/*
 * dispatch.h - sends calls to endpoints. Chooses the endpoint for each attempt, classifies the
 * outcome, and retries until the call has a reply or its deadline passes. All functions run on the
 * loop thread.
 *
 *     dispatch_begin -> attempt -> rpc_client_call -> finish_attempt -> end -> call->ended
 *                          ^                                |
 *                          +---- on_timer <--- pause <------+
 *
 * While earlier requests are in flight, single commands are held back and then sent as one batch
 * (gather.h). Reads of a single stock level are batched in the same way. A call is not held back
 * if nothing is in flight, and never for longer than gather_wait_ms.
 *
 * The dispatcher owns a call from dispatch_begin until it invokes call->ended. Every call ends with
 * a verdict, even if no node replies. There are at most LIMIT_CLIENT_ENDPOINTS connections. The
 * caller of dispatch_begin must limit the number of calls.
 */
#ifndef CLIENT_DISPATCH_H
#define CLIENT_DISPATCH_H

#include <stdatomic.h>
#include <uv.h>

#include "base/random.h"
#include "client_call.h"
#include "connections.h"
#include "gather.h"
#include "hints.h"
#include "long_attempts.h"
#include "pauses.h"
#include "retry.h"
#include "rpc/client.h"

struct dispatch_config {
    const char *endpoints;
    struct retry_backoff backoff;
    bool fail_when_overloaded;
    uint64_t random;         /* seed for the choice of endpoints and for jitter */
    struct tls_context *tls; /* must outlive the loop; NULL: plaintext */
};

struct dispatch {
    uv_loop_t *loop;
    uv_timer_t timer; /* fires when the next retry is due */
    struct retry_backoff backoff;
    bool fail_when_overloaded;
    struct random random;
    struct connections connections;
    struct hints hints;
    struct long_attempts long_attempts;
    struct pauses pauses;
    struct gather gathers[GATHERED_KINDS]; /* calls waiting to be batched, by kind */
    uv_timer_t gather_timer;               /* fires when those calls must be sent */
    /* True if reads may be batched. This requires that the last reply showed no rate limits for
     * this user, because the node would count a whole batch as one call. */
    bool gathers_reads;
    /* The counts of struct client_traffic, which any thread may read. */
    atomic_uint_fast64_t answered_commands;
    atomic_uint_fast64_t forwarded_commands;
    atomic_uint_fast64_t command_batches;
};

/* Initializes the dispatcher and validates the endpoints, without connecting. On failure, returns
 * false and releases everything. The caller must then run the loop so that the handles finish
 * closing. */
[[nodiscard]] bool dispatch_open(struct dispatch *dispatch, uv_loop_t *loop,
                                 const struct dispatch_config *config, struct error *error);

/* Takes ownership of a QUEUED call and starts it. The call may end before this function returns, or
 * be held back for batching. After starting all available calls, call dispatch_flush to send the
 * batches. */
void dispatch_begin(struct dispatch *dispatch, struct call *call);
void dispatch_flush(struct dispatch *dispatch);

/* Ends all calls with HF_CLOSED before it returns, and closes all handles. The handles finish
 * closing in the next iterations of the loop. */
void dispatch_close(struct dispatch *dispatch);

/* Ends a call with HF_CLOSED. The call need not have been passed to dispatch_begin. */
void dispatch_end_closed(struct call *call);

#endif
