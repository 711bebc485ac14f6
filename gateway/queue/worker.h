/*
 * worker.h - the interface between queues.c and its two worker threads, the intake and the feed.
 *
 * The intake consumes a shop's events from a message broker, and executes them. The feed publishes
 * the ledger's changes to the broker.
 */
#ifndef GATEWAY_QUEUE_WORKER_H
#define GATEWAY_QUEUE_WORKER_H

#include "queues.h"

/* Totals since the gateway started. */
struct worker_counts {
    uint64_t done;          /* events acknowledged, or changes published and confirmed */
    uint64_t unreadable;    /* events that were dead-lettered; included in `done` */
    uint64_t ignored;       /* refused events that have no result to publish; included in `done` */
    uint64_t deleted;       /* events that the broker deleted before they were consumed */
    uint64_t mismatched;    /* events whose lines differ from their order */
    uint64_t paid_released; /* payment events for an order that was released as unpaid */
};

struct worker {
    const struct queue_options *options;
    const struct broker_topology *events; /* where the shop's events come from */
    hf_client *client;
    struct late_orders *late_orders; /* NULL if there is no order service */
    struct leader_watch *leader;
    _Atomic size_t waiting_events; /* for the metrics */

    /* Private to queues.c */
    struct queues *queues;
    /* Connects, and works until worker_is_stopping returns true. Returns false if a connection
     * cannot be opened or is lost. */
    bool (*serve)(struct worker *worker, struct error *error);
    uv_thread_t thread;
    bool is_connected;
    bool is_recovering;       /* the worker has processed no message since its last failure */
    bool needs_operator;      /* the last failure was an ERROR_PRECONDITION */
    uint64_t connected_ms;    /* on the monotonic clock, like progress_ms and logged_ms */
    uint64_t progress_ms;     /* time of the last successful round; 0 if none since a failure */
    uint64_t logged_ms;       /* when a failure was last logged */
    uint64_t pause_ms;        /* delay before the next reconnection attempt */
    uint64_t last_gap_unix_s; /* when worker_gap was last called; 0 if never */
    struct worker_counts counts;

    /* The remaining members are state that `serve` keeps across connections. */

    /* The feed position up to which the broker has confirmed all changes. NUL-terminated, or
     * empty. */
    struct buffer position;
    struct buffer denied_topics; /* topics whose denial was logged, each NUL-terminated */
    struct buffer read_progress; /* for broker_topology.progress */
};

/* Reports that `serve` has opened its connections. */
void worker_connected(struct worker *worker);
/* Reports that a round of work has succeeded, even if there was nothing to do. */
void worker_progress(struct worker *worker);
/* Reports that changes may be missing from the feed. */
void worker_gap(struct worker *worker);
/* Reports a broker failure, then sleeps. The delay doubles with each consecutive failure, up to
 * BROKER_PAUSE_MAX_MS. */
void worker_back_off(struct worker *worker, const struct error *error);
/* Adds to the totals in worker->counts. */
void worker_count(struct worker *worker, struct worker_counts more);
/* Returns the time on the monotonic clock, in milliseconds. */
uint64_t worker_now_ms(void);
bool worker_is_stopping(struct worker *worker);
/* Sleeps for `ms` milliseconds, or until the gateway begins to stop. */
void worker_pause(struct worker *worker, uint64_t ms);
/* Waits until `broker` has confirmed all published messages. `other` is a second connection to
 * keep alive during the wait, or NULL. Returns false if a connection is lost. Once the gateway
 * is stopping, also returns false after BROKER_TIMEOUT_MS. */
[[nodiscard]] bool worker_confirm(struct worker *worker, struct broker *broker,
                                  struct broker *other, struct error *error);

/* The `serve` functions of the two workers. */
[[nodiscard]] bool intake_serve(struct worker *worker, struct error *error);
[[nodiscard]] bool feed_serve(struct worker *worker, struct error *error);

#endif
