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
/* Returns the SKUs of which the order holds or has sold more units than the event lists. It also
 * tries the keys of each row that creates orders, and uses those that leave out the least. */
struct line_differences listed_lines_omitted(struct event *event, const hf_order *order);
/* Returns true if the event has lines under any of those keys. */
bool listed_lines_exist(struct event *event);
/* Returns the SKUs of which a payment lists more units than the order has. */
struct line_differences listed_lines_missing(const struct event *event, const hf_order *order);

#endif
