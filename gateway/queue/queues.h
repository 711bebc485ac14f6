/*
 * queues.h - the gateway's message broker integration. It runs two threads, both of which make
 * blocking calls. The intake thread executes the shop's events (intake.c), and the feed thread
 * publishes the ledger's changes (feed.c).
 */
#ifndef GATEWAY_QUEUE_QUEUES_H
#define GATEWAY_QUEUE_QUEUES_H

#include <holdfast/holdfast.h>
#include <uv.h>

#include "base/metrics_text.h"
#include "broker.h"
#include "event_rows.h"
#include "expiry/late_orders.h"
#include "leader_watch.h"

struct queue_options {
    struct broker_address *broker; /* NULL if no broker is configured */
    char *events_exchange; /* exchange that the shop publishes events to; NULL for the default */
    char *exchange;        /* exchange that the gateway publishes to */
    /* The gateway's own queues, whose names start with `exchange` */
    char *events_queue;
    char *dead_letter_queue; /* dead-letter queue for unreadable events */
    char *position_queue;    /* stores how far the ledger's changes have been published */
    struct event_rows events;
    bool cloud_events;
    bool log_operations;
    uint64_t wait_ms; /* how long an event waits for an unknown order */
};

struct queues;

/* Everything that these members point to must outlive the threads. */
struct queues_config {
    uv_loop_t *loop;
    const struct queue_options *options;
    hf_client *client;
    struct late_orders *late_orders; /* NULL if there is no order service */
    struct leader_watch *leader;
    void (*stopped)(void *context);
    void *context;
};

/* Starts both threads. The broker need not be reachable yet. */
struct queues *queues_start(const struct queues_config *config);
/* Writes the Prometheus metrics of both threads. */
void queues_write_metrics(struct queues *queues, struct metrics_text *text);
/* Asks the threads to finish their current work and exit. Once they have, `queues` is freed and the
 * `stopped` callback runs on the event-loop thread. */
void queues_stop(struct queues *queues);

#endif
