/*
 * event_reader.h - what a message asks of the ledger.
 *
 * Messages are JSON objects: the event itself, or an envelope with its name and, in `data`, the
 * event, as CloudEvents have it. Case and underscores of keys do not count.
 */
#ifndef GATEWAY_QUEUE_EVENT_READER_H
#define GATEWAY_QUEUE_EVENT_READER_H

#include <jansson.h>

#include "event_rows.h"

/* What is known of a message beside its body. */
struct event_source {
    const char *key;  /* with which it was published */
    const char *type; /* what its sender calls it; "" */
    const char *id;   /* what its sender tells it by; "" */
};

struct event {
    const struct event_row *row;
    hf_request request;  /* of a row that is not ignored */
    const char *subject; /* its order, or its SKU if it has none */
    json_t *kept;        /* private: what the request points into */
    hf_line *lines;
    char *request_id;
};

/* False: it can't be read, `error` says why, and nothing is to be freed. */
bool event_read(struct event *event, const struct event_rows *rows,
                const struct event_source *source, struct bytes body, struct error *error);
void event_free(struct event *event);

#endif
