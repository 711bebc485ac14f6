/*
 * news.h - builds the messages that the gateway publishes: the results of events, and the ledger's
 * changes. Each is JSON, either in the envelope {"event", "id", "time", "data"} or in CloudEvents
 * 1.0 format.
 *
 * A result or change that is published more than once has the same id each time.
 */
#ifndef GATEWAY_QUEUE_NEWS_H
#define GATEWAY_QUEUE_NEWS_H

#include "broker.h"
#include "event_reader.h"

#define NEWS_CHANGED "StockChanged"

struct news {
    struct buffer key; /* NUL-terminated, as are `subject` and `id` */
    struct buffer subject;
    struct buffer id;
    struct buffer body;
    const char *stream;
    const char *type;
    const char *content_type;
};

/* Builds the message for an event's result. Returns false if the action publishes nothing for this
 * result. */
bool news_of_result(struct news *news, const struct event *event, const hf_result *result,
                    bool cloud_events);
/* Returns true if the watch event is a change to a stock level or a warehouse. Only such events may
 * be passed to news_of_change. */
bool news_is_change(const hf_event *event);
void news_of_change(struct news *news, const hf_event *event, bool cloud_events);
/* Builds a message that tells consumers to reload, because changes are missing from the feed or
 * were lost in a restore. */
void news_of_gap(struct news *news, const char *reason, bool cloud_events);

/* Returns the argument for broker_publish. It points into `news` and `exchange`, which must outlive
 * it. */
struct broker_post news_post(const struct news *news, const char *exchange);
void news_free(struct news *news);

#endif
