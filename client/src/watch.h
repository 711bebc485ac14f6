/*
 * watch.h - the internals of a change-feed stream. The loop thread receives events and reconnects
 * the stream (watch_stream.c). The application thread consumes the events (watch.c).
 *
 *     node -> on_message -> event buffer -> hf_watch_next
 *      ^                                         |
 *      +--- rpc_client_want <--- loop task <-----+  when half of the buffer is free
 *
 * The buffered events and the events requested from the node total at most WATCH_AHEAD, so a slow
 * application delays only its own stream. After a reconnect, the stream resumes after the last
 * event that was received.
 *
 * A watch is reference-counted by `references`. The application holds a reference until
 * hf_watch_close, the loop thread holds one until the stream has ended, and a queued task holds one
 * until it has run.
 */
#ifndef CLIENT_WATCH_H
#define CLIENT_WATCH_H

#include <pthread.h>
#include <stdatomic.h>

#include "background.h"

/* The capacity of the event buffer. */
#define WATCH_AHEAD 64

enum stream_state {
    STREAM_NEW,         /* the loop thread has not started the stream yet */
    STREAM_READING,     /* receiving from a node */
    STREAM_PAUSING,     /* waiting to retry */
    STREAM_BUFFER_FULL, /* not connected, and waiting for space in the event buffer */
    STREAM_ENDED,
};

struct hf_watch {
    struct task task; /* must be first: watch_stream_run casts it to the watch */
    atomic_uint references;

    /* Set when the watch is opened, and read-only afterwards. */
    struct background *background; /* valid until the stream has ended */
    struct guest *guest;           /* the delegated caller; NULL if the watch is not delegated */
    uv_thread_t client_thread;     /* the loop thread */
    uint32_t timeout_ms;
    struct buffer request; /* the encoded request, without the start position */
    bool from_oldest;

    /* Protected by `lock`. */
    pthread_mutex_t lock;
    pthread_cond_t changed;
    hf_event *events[WATCH_AHEAD]; /* a ring buffer */
    size_t first;                  /* the index of the oldest buffered event */
    size_t count;                  /* number of buffered events */
    size_t requested;              /* number of events requested but not yet received */
    bool is_task_queued;           /* true while the task is queued */
    bool has_received;             /* true if the current attempt has delivered a message */
    bool is_closed;                /* true after hf_watch_close */
    bool has_ended; /* true once the loop thread has ended the stream with `verdict` */
    hf_verdict verdict;
    struct error reason; /* the reason why the stream ended, or why the last attempt failed */

    /* Used only on the application thread. */
    char *consumed_position; /* position of the last event that hf_watch_next returned */

    /* Used only on the loop thread. */
    enum stream_state state;
    struct background_stream stream;
    uv_timer_t timer; /* ends a retry pause, or detects a silent node */
    struct rpc_request *call;
    size_t endpoint;
    uint32_t attempts;       /* number of failed attempts since the last event */
    bool may_reauthenticate; /* true if an event has arrived since the last denial */
    uint64_t attempt_began_ms;
    uint64_t last_message_ms;
    struct buffer position; /* position of the last event received, NUL-terminated */
};

/* Runs the watch's task on the loop thread. Depending on the stream's state, starts the stream,
 * requests more events, or ends the stream. */
void watch_stream_run(struct task *task);

/* Releases a reference. Frees the watch if it was the last one. */
void watch_release(struct hf_watch *watch);

#endif
