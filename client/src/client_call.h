/*
 * client_call.h - the state machine of one call, from its preparation to its reply.
 *
 *     PREPARING -> QUEUED -> ATTEMPTING -> ENDED
 *                                |  ^
 *                                v  |
 *                               PAUSING
 *
 * A call has one owner at a time: first the thread that prepares it, then the queue, then the
 * thread that runs the client's event loop. That loop thread ends each call exactly once. To end a
 * call, it fills in the reply object for the application and invokes the `ended` callback, which
 * then owns the call.
 *
 * Times are uv_hrtime in milliseconds. The event loop's uv_now reads the same clock.
 */
#ifndef CLIENT_CLIENT_CALL_H
#define CLIENT_CLIENT_CALL_H

#include "base/error.h"
#include "base/limits.h"
#include "codec/decode.h"
#include "holdfast/holdfast.h"
#include "retry.h"

enum call_state {
    CALL_PREPARING,  /* being built on the application thread */
    CALL_QUEUED,     /* waiting for the loop thread */
    CALL_ATTEMPTING, /* sent to an endpoint */
    CALL_PAUSING,    /* waiting to be retried */
    CALL_ENDED,      /* the reply object is filled in */
};

/* The kind of batch request in which a call may be sent together with others. See gather.h. */
enum gathered_as {
    GATHERED_NEVER,
    GATHERED_COMMANDS,
    GATHERED_STOCKS,
    GATHERED_KINDS,
};

struct dispatch;

/* The callback of an asynchronous call. Only one of the function pointers is set. */
struct program_callback {
    hf_results_callback on_results;
    hf_stock_callback on_stocks;
    hf_identity_callback on_identity;
    hf_health_callback on_health;
    hf_backup_part_callback on_backup_part;
    void (*on_order)(void *user, hf_order *order);
    void *user;
};

/* A record of a failed attempt, kept for the call's error message. */
struct attempt_error {
    uint32_t attempt;
    char node_address[LIMIT_ADDRESS_BYTES + 1];
    struct error cause;
};

struct call {
    enum call_state state;
    struct call *next; /* the next call in the queue or in the same batch */

    /* The request. */
    struct guest *guest;             /* the delegated caller; NULL if the call is not delegated */
    const struct reply_shape *shape; /* how to decode the reply */
    const char *path;                /* the RPC method's path, a static string */
    /* If set, the call makes one attempt at this endpoint. If NULL, it may go to any endpoint and
     * is retried. */
    char *only_endpoint;
    bool uses_any_node;       /* true if the call goes to a random node instead of the leader */
    bool is_bounded;          /* true for a read with max_age */
    uint64_t tried_endpoints; /* for endpoints_choose_untried */
    /* If true, the call is not retried after an attempt that may have been executed. */
    bool at_most_once;
    enum gathered_as gathered_as;
    /* For a single command: the field number of its kind in the protobuf message Command. Needed to
     * embed the command in a batch. */
    uint32_t command_number;
    /* For gather_split. All are zero unless the client separates reservations. */
    bool is_reservation;
    uint64_t order_hashes[2]; /* of the order that the command names, and the one it replaces */
    bool is_unbatched;        /* true after its batch was refused; the call is then sent alone */
    /* The encoded request. Every attempt sends these bytes, and thus the same request id. The only
     * change is that a retry may append the protobuf field `resent`, which tells the ledger that an
     * earlier attempt may have been executed. */
    struct buffer request;
    bool is_resent;    /* true once `resent` has been appended */
    size_t held_bytes; /* the request's initial size, as counted in the client's request_bytes */
    uint64_t deadline_ms;
    uint32_t attempt_timeout_ms;
    bool allows_long_attempts;        /* see long_attempts.h */
    const _Atomic bool *is_abandoned; /* see client_submit_abandonable; may be NULL */

    /* The attempts so far. */
    struct dispatch *dispatch;
    uint32_t attempts;
    enum attempt_class last_class; /* the outcome of the last finished attempt */
    bool may_have_executed;        /* true if any finished attempt may have been executed */
    /* The last failed attempt that has a useful error message, or NULL. */
    struct attempt_error *last_failure;
    size_t endpoint;           /* while ATTEMPTING: the index of the endpoint */
    uint64_t attempt_began_ms; /* valid while ATTEMPTING */
    bool is_long_attempt;      /* valid while ATTEMPTING */
    uint64_t pause_ends_ms;    /* valid while PAUSING */

    /* The result and its recipient. */
    void *object;       /* the reply object for the application */
    hf_verdict verdict; /* valid once ENDED */
    void (*ended)(struct call *call);
    void *owner;  /* context for `ended` */
    void *waiter; /* the blocked thread; NULL for an asynchronous call */
    struct program_callback callback;
};

struct call *call_new(const struct reply_shape *shape, void *object);
/* Frees the call, but not its reply object. */
void call_free(struct call *call);

static inline bool call_is_abandoned(const struct call *call)
{
    return call->is_abandoned != NULL && *call->is_abandoned;
}

/* Moves the call to a new state. Asserts that the transition is allowed. */
void call_enter(struct call *call, enum call_state state);

#endif
