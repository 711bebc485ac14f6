/*
 * worker.h - what the two threads of queues.c are given: what to do, and when to end.
 */
#ifndef GATEWAY_QUEUE_WORKER_H
#define GATEWAY_QUEUE_WORKER_H

#include "queues.h"

/* Since the start. */
struct worker_counts {
    uint64_t done;       /* messages that came, or were published, for good */
    uint64_t unreadable; /* of those that came */
};

struct worker {
    const struct queue_options *options;
    hf_client *client;
    /* private */
    struct queues *queues;
    /* Connects, and works until worker_is_ending. False: a connection is lost, or not to be had. */
    bool (*serve)(struct worker *worker, struct error *error);
    uv_thread_t thread;
    bool is_connected;
    bool is_recovering;    /* it has done no work since its last failure */
    uint64_t connected_ms; /* this and the next two are on the monotonic clock */
    uint64_t progress_ms;  /* 0: no progress since the last failure */
    uint64_t logged_ms;    /* when its failure was last logged */
    uint64_t pause_ms;     /* before the next attempt */
    uint64_t gap_s;        /* Unix time of the last gap; 0: none */
    struct worker_counts counts;
    /* For `serve`, across connections. */
    struct buffer position;      /* the feed's last confirmed one, with a NUL; empty: none */
    struct buffer denied_topics; /* those that the intake has logged, each with a NUL */
};

/* To be told when `serve` has its connections. */
void worker_connected(struct worker *worker);
/* Reports that a round of work has succeeded, even if there was nothing to do. */
void worker_progress(struct worker *worker);
/* Reports that changes may be missing from the feed. */
void worker_gap(struct worker *worker);
/* Reports a failure of the broker, and pauses; the longer, the more often it has failed in a row.
 */
void worker_back_off(struct worker *worker, const struct error *error);
void worker_count(struct worker *worker, uint64_t done, uint64_t unreadable);
/* Milliseconds on the monotonic clock. */
uint64_t worker_now_ms(void);
bool worker_is_ending(struct worker *worker);
/* Ends early when it is time to end. */
void worker_pause(struct worker *worker, uint64_t ms);
/* Waits until all that was published is stored; `other`, if there is one, hears meanwhile that this
 * side lives. False: the broker is lost, or it is time to end and takes too long. */
bool worker_confirm(struct worker *worker, struct broker *broker, struct broker *other,
                    struct error *error);

bool intake_serve(struct worker *worker, struct error *error);
bool feed_serve(struct worker *worker, struct error *error);

#endif
