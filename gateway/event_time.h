/*
 * event_time.h - the time at which a shop says that something happened, in a header or an event.
 */
#ifndef GATEWAY_EVENT_TIME_H
#define GATEWAY_EVENT_TIME_H

#include <holdfast/holdfast.h>

#include "base/error.h"

/* Reads RFC 3339 with an offset, or a Unix time in seconds or milliseconds. `name` is for errors.
 */
bool event_time_parse(const char *name, const char *text, int64_t *time_ms, struct error *error);

/* Sets as_of of an observation, or occurred_at of a movement. False: the command is neither. */
bool event_time_set(hf_request *request, int64_t time_ms);

#endif
