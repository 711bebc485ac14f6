/*
 * event_reader.h - converts a shop's event message to a ledger request.
 *
 * A message is a JSON object. It holds the event either directly or inside a CloudEvents-style
 * envelope. An envelope carries the event's name, and holds the event in its `data` member. JSON
 * keys are matched regardless of case, underscores and hyphens.
 */
#ifndef GATEWAY_QUEUE_EVENT_READER_H
#define GATEWAY_QUEUE_EVENT_READER_H

#include <jansson.h>

#include "event_rows.h"
#include "listed_lines.h"

/* The metadata of a message. */
struct event_source {
    const char *key;         /* routing key or topic */
    const char *type;        /* message type set by the sender, or "" */
    const char *id;          /* message id set by the sender, or "" */
    const char *sender;      /* the CloudEvents source from a header; "" or NULL if there is none */
    const char *fallback_id; /* see struct broker_message */
    const char *fallback_sender;
};

struct event {
    const struct event_rows *rows;
    const struct event_row *row; /* the configuration that maps this event to an action */
    hf_request request;          /* not set if the event's action is "ignore" */
    const char *subject;         /* the order id, the SKU of a stock event, or the import id */
    json_t *owned_json;          /* private: owns the strings that `request` points to */
    const json_t *root;
    const json_t *data;                 /* the event within its envelope, or `root` */
    const json_t *lifted[EVENT_FIELDS]; /* fields of the event that were found in its lines */
    hf_line *lines;
    hf_named_lot *lots;
    char *request_id;
    bool has_own_id; /* the request id comes from the event's id, and not from its content */
};

/* Parses a message into `event`. Returns false and sets `error` if the message is unreadable. In
 * that case, `event` need not be freed. */
[[nodiscard]] bool event_read(struct event *event, const struct event_rows *rows,
                              const struct event_source *source, struct bytes body,
                              struct error *error);
void event_free(struct event *event);

/* Reads the lines with the keys of the event's row. If `like` is not NULL, that row supplies the
 * keys which the event's row does not map. The lines are not merged. The caller frees `items`. */
struct listed_lines event_list_lines(struct event *event, const struct event_row *like);

#endif
