/*
 * event_rows.h - what the gateway does for each event of a shop: a row for each. There are rows
 * that fit what shops commonly send, and a file may change them and add others:
 *
 *     OrderPaid = deduct key=order.paid order=reference
 */
#ifndef GATEWAY_QUEUE_EVENT_ROWS_H
#define GATEWAY_QUEUE_EVENT_ROWS_H

#include <holdfast/holdfast.h>

#include "base/bytes.h"
#include "base/error.h"

/* One thing that an event may ask for. */
struct event_action {
    const char *name;
    hf_command_kind kind; /* 0: nothing is done */
    bool has_lines;       /* it names products; else the whole order is meant */
    bool may_repeat;      /* an order may have several such events, each with lines of its own */
    const char *done;     /* the event that tells that it was done, */
    const char *failed;   /* or not; NULL: then there was nothing to do */
    enum event_time { TIME_IF_MAPPED, TIME_OPTIONAL, TIME_REQUIRED } time;
    bool is_on_stock; /* it names one stock level, and no order */
    bool confirms;
};

enum event_field {
    EVENT_ORDER,
    EVENT_LINES,
    EVENT_SKU,
    EVENT_QUANTITY,
    EVENT_WAREHOUSE,
    EVENT_ID,
    EVENT_TIME,
    EVENT_CONDITION,
    EVENT_FROM,
    EVENT_DESTINATION,
    EVENT_FIELDS
};

struct event_row {
    char *name;
    const struct event_action *action;
    char *key;                  /* with which it is published; NULL: its name */
    char *queue;                /* where it is read, if it is not published to an exchange */
    char *fields[EVENT_FIELDS]; /* what they are called; NULL: as usual */
    char *as;                   /* the condition, if the event has none; may be NULL */
    bool net_of_confirmed;
    bool net_of_unsellable;
    bool is_told; /* by the file */
};

struct event_rows {
    struct event_row *items;
    size_t count;
};

/* `path` NULL: as they are by default. False: a line of the file is wrong. */
bool event_rows_read(struct event_rows *rows, const char *path, struct error *error);
void event_rows_free(struct event_rows *rows);

/* By name, key or queue. NULL: none is called so. */
const struct event_row *event_rows_find(const struct event_rows *rows, const char *name);

/* Reads "sellable", "damaged" or "inspection"; "discard" too, unless `discard` is NULL. */
bool event_condition_read(const char *text, hf_v1_condition *condition, bool *discard,
                          struct error *error);

/* Shops write ORDER_ID, orderId and order-id. */
bool event_names_equal(const char *a, const char *b);

#endif
