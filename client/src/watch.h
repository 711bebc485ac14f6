/*
 * watch.h - a stream of events from the inside: the loop's thread receives them and keeps the
 * stream alive (watch_stream.c), the program's takes them (watch.c).
 *
 *     hf_watch_next <- events, WATCH_AHEAD at most <- on_message <- a node, then another
 *          |                                                         ^
 *          room again: an errand for the loop's thread --------------'  rpc_client_want
 *
 * Invariants: events that wait and events that are asked for are WATCH_AHEAD together at most, so a
 * program that is slow holds up its node and nothing else. A stream goes on after the last event
 * that was received.
 *
 * Ownership: `users` counts who still needs the memory: the program, until hf_watch_close; the
 * loop's thread, until the stream has ended; an errand that is on its way.
 */
#ifndef CLIENT_WATCH_H
#define CLIENT_WATCH_H

#include <pthread.h>
#include <stdatomic.h>

#include "background.h"

#define WATCH_AHEAD 64

enum stream_state {
    STREAM_NEW,     /* its first errand has not been run */
    STREAM_READING, /* from a node */
    STREAM_PAUSING, /* before the next one is asked */
    STREAM_RESTING, /* the program has to take something first */
    STREAM_ENDED,
};

struct hf_watch {
    struct errand errand; /* first: what is run is this */
    atomic_uint users;

    /* set when it is opened, and only read from then on */
    struct background *background; /* there until the stream has ended */
    struct guest *guest;           /* for whom; NULL: the program itself */
    uv_thread_t client_thread;
    uint32_t timeout_ms;
    struct buffer request; /* but for where it begins */
    bool from_oldest;

    /* under the lock */
    pthread_mutex_t lock;
    pthread_cond_t changed;
    hf_event *events[WATCH_AHEAD]; /* a ring */
    size_t first;
    size_t count;
    size_t wanted;  /* asked for, and not here yet */
    bool is_sent;   /* the errand is on its way */
    bool is_served; /* by a node: the last attempt has brought something */
    bool is_closed; /* by the program */
    bool has_ended; /* for the loop's thread: */
    hf_verdict verdict;
    struct error words; /* why it has ended, or is not served */

    /* the program's thread only */
    char *taken; /* position of the last event that was taken */

    /* the loop's thread only */
    enum stream_state state;
    struct background_stream stream;
    uv_timer_t timer; /* the end of a pause, or of the patience with a silent node */
    struct rpc_request *call;
    size_t endpoint;
    uint32_t attempts; /* since the last event */
    uint64_t attempt_began_ms;
    uint64_t heard_ms;
    struct buffer position; /* of the last event received, as text with its NUL */
};

/* An errand: begins the stream, has it take more, or ends it. */
void watch_stream_run(struct errand *errand);

/* Somebody does not need it any more. */
void watch_release(struct hf_watch *watch);

#endif
