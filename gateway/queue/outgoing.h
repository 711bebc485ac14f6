/*
 * outgoing.h - builds the messages that the gateway publishes: the results of the shop's events
 * (struct event), and the ledger's changes (hf_event). Each message is JSON, either in the envelope
 * {"event", "id", "time", "data"} or in CloudEvents 1.0 format.
 *
 * A result or change that is published more than once has the same id each time. A failure that
 * a success of the same event may follow has an id of its own, so that consumers that remove
 * duplicates do not drop the success.
 */
#ifndef GATEWAY_QUEUE_OUTGOING_H
#define GATEWAY_QUEUE_OUTGOING_H

#include "broker.h"
#include "event_reader.h"
#include "listed_lines.h"

#define OUTGOING_STOCK_CHANGED "StockChanged"

struct outgoing {
    /* `key` is the routing key, and `subject` is the partition key. These two and `id` are
     * NUL-terminated. */
    struct buffer key;
    struct buffer subject;
    struct buffer id;
    struct buffer body;
    /* Selects the topic on brokers that have no routing keys. */
    const char *stream;
    const char *type;
    const char *content_type;
};

struct event_outcome {
    hf_result result;
    const hf_v1_command_result *details; /* may be NULL */
    struct line_differences missing;     /* what a payment lists and its order lacks */
    bool is_provisional;                 /* the event may succeed if it is sent again */
};

/* Builds the message for an event's result. Returns false if the action configured for the event
 * publishes nothing for this result. */
bool outgoing_from_result(struct outgoing *outgoing, const struct event *event,
                          const struct event_outcome *outcome, bool cloud_events);
/* Returns true if the watch event is a change to a stock level or a warehouse. Only such events may
 * be passed to outgoing_from_change. */
bool outgoing_is_change(const hf_event *event);
void outgoing_from_change(struct outgoing *outgoing, const hf_event *event, bool cloud_events);
/* Builds a message that tells consumers to reload, because changes are missing from the feed or
 * were lost in a restore. */
void outgoing_from_gap(struct outgoing *outgoing, const char *reason, bool cloud_events);

/* Returns the argument for broker_publish. It points into `outgoing` and `exchange`, which must
 * outlive it. */
struct broker_outgoing_message outgoing_post(const struct outgoing *outgoing, const char *exchange);
void outgoing_free(struct outgoing *outgoing);

#endif
