/*
 * dispatch.h - calls to endpoints: chooses where each attempt goes, judges what comes back, and
 * gives a call again until it has an answer or its deadline passes. All on the loop's thread.
 *
 *     dispatch_begin -> attempt -> rpc_client_call -> finish_attempt -> end -> call->ended
 *                          ^                                |
 *                          +---- on_timer <--- pause <------+
 *
 * Single commands wait while others are on their way, and leave as one request (gather.h); so do
 * reads of one stock. The first never waits, and none for longer than GATHER_WAIT_MS.
 *
 * Ownership: a call belongs to the dispatch from dispatch_begin to call->ended. Errors: every call
 * that has begun ends, with a verdict that says what is known. Bounds: connections by
 * LIMIT_CLIENT_ENDPOINTS; calls by whoever begins them.
 */
#ifndef CLIENT_DISPATCH_H
#define CLIENT_DISPATCH_H

#include <uv.h>

#include "base/random.h"
#include "client_call.h"
#include "connections.h"
#include "gather.h"
#include "hints.h"
#include "pauses.h"
#include "retry.h"
#include "rpc/client.h"

struct dispatch_config {
    const char *endpoints;
    struct retry_backoff backoff;
    bool fail_when_overloaded;
    uint64_t random;         /* a seed: first endpoint, jitter */
    struct tls_context *tls; /* outlives the loop; NULL: plain */
};

struct dispatch {
    uv_loop_t *loop;
    uv_timer_t timer; /* the end of the first pause */
    struct retry_backoff backoff;
    bool fail_when_overloaded;
    struct random random;
    struct connections connections;
    struct hints hints;
    struct pauses pauses;
    struct gather gathers[GATHERED_KINDS]; /* calls that wait to leave */
    uv_timer_t gather_timer;               /* they leave at last */
    bool gathers_reads;                    /* the last answer has told that we have no limits */
};

/* Checks the endpoints; connects to none yet. On failure nothing is left, but for handles that
 * close on the loop's next turns. */
bool dispatch_open(struct dispatch *dispatch, uv_loop_t *loop, const struct dispatch_config *config,
                   struct error *error);

/* Takes over a call that is QUEUED. It may have ended when this returns; or it waits for others,
 * until dispatch_flush, which follows the last of those that come at once. */
void dispatch_begin(struct dispatch *dispatch, struct call *call);
void dispatch_flush(struct dispatch *dispatch);

/* Ends all calls with HF_CLOSED, from within, and lets go of every handle: the loop runs out of
 * them on its next turns. */
void dispatch_close(struct dispatch *dispatch);

/* Ends a call that was never begun, with HF_CLOSED. */
void dispatch_end_closed(struct call *call);

#endif
