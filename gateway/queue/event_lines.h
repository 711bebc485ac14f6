/*
 * event_lines.h - finds the lines that a cancellation or a payment lists. They are not part of its
 * request, so its row often does not map their keys. Each row that creates orders may lend its own.
 */
#ifndef GATEWAY_QUEUE_EVENT_LINES_H
#define GATEWAY_QUEUE_EVENT_LINES_H

#include "event_reader.h"

/* Returns true if the event has lines under any of those keys. */
bool event_lines_exist(struct event *event);
/* Returns the merged lines under the keys that leave out the least of the order. The caller frees
 * `items`. */
struct listed_lines event_lines_for(struct event *event, const hf_order *order);

#endif
