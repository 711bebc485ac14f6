/*
 * event_time.h - parses the time at which a stock change happened, as a shop reports it in a
 * request header or an event.
 */
#ifndef GATEWAY_EVENT_TIME_H
#define GATEWAY_EVENT_TIME_H

#include <holdfast/holdfast.h>

#include "base/error.h"

/* Parses an RFC 3339 time with an offset, or a Unix time in seconds or milliseconds. `name`
 * identifies the header or field in the error message. */
[[nodiscard]] bool event_time_parse(const char *name, const char *text, int64_t *time_ms,
                                    struct error *error);

/* Stores the time in the request: in as_of_ms if the command sets a stock level, or in
 * occurred_at_ms if it moves stock. Returns false if the command takes neither. */
bool event_time_set(hf_request *request, int64_t time_ms);

#endif
