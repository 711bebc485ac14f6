/*
 * client_call.h - one call on its way from a program to an answer, as an explicit state machine.
 *
 *     PREPARING -> QUEUED -> ATTEMPTING -> ENDED
 *                                |  ^
 *                                v  |
 *                               PAUSING
 *
 * Ownership: a call belongs to the thread that prepares it, then to the queue, then to the loop's
 * thread, which ends it exactly once; `ended` takes it over. The object is completed before that
 * and goes to the program. Threads: one owner at a time. Clock: uv_hrtime in milliseconds (the
 * loop's uv_now is the same clock).
 */
#ifndef CLIENT_CLIENT_CALL_H
#define CLIENT_CLIENT_CALL_H

#include "base/error.h"
#include "base/limits.h"
#include "codec/decode.h"
#include "holdfast/holdfast.h"
#include "retry.h"

enum call_state {
    CALL_PREPARING,  /* in the program's thread */
    CALL_QUEUED,     /* handed over, not yet taken */
    CALL_ATTEMPTING, /* sent to an endpoint */
    CALL_PAUSING,    /* between two attempts */
    CALL_ENDED,      /* its object is complete */
};

/* With which others a call may leave as one request (gather.h). */
enum gathered_as {
    GATHERED_NEVER,
    GATHERED_COMMANDS,
    GATHERED_STOCKS,
    GATHERED_KINDS,
};

struct dispatch;

/* Of a program that does not wait; one of them. */
struct program_callback {
    hf_results_callback on_results;
    hf_stock_callback on_stocks;
    hf_identity_callback on_identity;
    void *user;
};

/* Why there is no answer yet. */
struct attempt_words {
    uint32_t attempt;
    char where[LIMIT_ADDRESS_BYTES + 1];
    struct error what;
};

struct call {
    enum call_state state;
    struct call *next; /* in the queue, or among those that go together */

    /* what is asked */
    struct guest *guest; /* for whom; NULL: the program itself */
    const struct reply_shape *shape;
    const char *path;    /* static */
    char *only_endpoint; /* asked of this one, once; NULL: of any, until there is an answer */
    bool is_spread;      /* any node will do as well as the leader */
    bool is_asked_once;  /* not given again after an attempt that may have been executed */
    enum gathered_as gathered_as;
    uint32_t command_number; /* of a single command: its number in Command */
    bool goes_alone;         /* those with which it went were refused as a whole */
    struct buffer request;   /* the same bytes for every attempt: the same identity; and `resent` */
    bool is_resent;          /* they say so */
    size_t held_bytes;       /* of it, in the client's count of all: what it had at first */
    uint64_t deadline_ms;
    uint32_t attempt_timeout_ms;

    /* what happened */
    struct dispatch *dispatch;
    uint32_t attempts;
    enum attempt_class last_class; /* of the last attempt that is over */
    bool may_have_executed;        /* an attempt that is over may have been */
    struct attempt_words *words;   /* of the last attempt that met something; NULL: none */
    size_t endpoint;               /* ATTEMPTING: the entry it was sent to */
    uint64_t attempt_began_ms;     /* ATTEMPTING */
    uint64_t pause_ends_ms;        /* PAUSING */

    /* what is told, and to whom */
    void *object;
    hf_verdict verdict; /* once ENDED */
    void (*ended)(struct call *call);
    void *owner;  /* for `ended` */
    void *waiter; /* the thread that waits, or NULL */
    struct program_callback callback;
};

struct call *call_new(const struct reply_shape *shape, void *object);
/* Not the object. */
void call_free(struct call *call);

/* Goes to a state; that the way leads there is asserted. */
void call_enter(struct call *call, enum call_state state);

#endif
