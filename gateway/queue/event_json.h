/* event_json.h - reads JSON as the serializers of other languages write it. */
#ifndef GATEWAY_QUEUE_EVENT_JSON_H
#define GATEWAY_QUEUE_EVENT_JSON_H

#include <jansson.h>

#include "base/bytes.h"
#include "base/error.h"

/* Parses a JSON object, or returns NULL. Skips a byte order mark. An integer beyond the range of
 * int64_t becomes a string of its digits. */
json_t *event_json_parse(struct bytes body, struct error *error);

/* Reads an integer that is written as 2, 2.0 or "2". Returns false for any other value or NULL. */
bool event_json_integer(const json_t *value, int64_t *number);

#endif
