/*
 * listed_lines.h - compares the lines of an event with its order. The functions use no I/O.
 *
 * Cancellations and payments are compared by SKU, because they often do not name the warehouses.
 */
#ifndef GATEWAY_QUEUE_LISTED_LINES_H
#define GATEWAY_QUEUE_LISTED_LINES_H

#include "event_reader.h"

/* One line for each SKU that differs. `requested` is the event's quantity, `available` the order's,
 * and `warehouse` is 0. The SKUs point into the event or the order. The caller frees `lines`. */
struct line_differences {
    hf_failed_line *lines;
    size_t count;
};

/* Returns true if the order is still open, and has no line for something that a release or a
 * payment lists. */
bool listed_lines_may_follow(const struct event *event, const hf_order *order);
/* Returns the SKUs of which a cancellation would undo more units than it lists. */
struct line_differences listed_lines_omitted(const struct event *event, const hf_order *order);
/* Returns the SKUs of which a payment lists more units than the order has. */
struct line_differences listed_lines_missing(const struct event *event, const hf_order *order);

#endif
