/*
 * news.h - the messages that the gateway publishes: what became of an event, and what has changed
 * in the ledger. Both are JSON in an envelope, {"event", "id", "time", "data"}, or CloudEvents 1.0.
 *
 * The same happening has the same id, however often it is told.
 */
#ifndef GATEWAY_QUEUE_NEWS_H
#define GATEWAY_QUEUE_NEWS_H

#include "broker.h"
#include "event_reader.h"

#define NEWS_CHANGED "StockChanged"

struct news {
    struct buffer key; /* with a NUL, as the next two */
    struct buffer subject;
    struct buffer id;
    struct buffer body;
    const char *stream;
    const char *type;
    const char *content_type;
};

/* What became of an event. False: there is nothing to tell. */
bool news_of_result(struct news *news, const struct event *event, const hf_result *result,
                    bool cloud_events);
/* A change of a stock level or a warehouse. */
bool news_is_change(const hf_event *event);
void news_of_change(struct news *news, const hf_event *event, bool cloud_events);
/* Tells consumers that changes are missing, or were lost in a restore, so that they reload. */
void news_of_gap(struct news *news, const char *reason, bool cloud_events);

/* `exchange` and the news must outlive the post. */
struct broker_post news_post(const struct news *news, const char *exchange);
void news_free(struct news *news);

#endif
