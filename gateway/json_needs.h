/*
 * json_needs.h - the numeric fields that a JSON request must contain even if their value is 0.
 * Otherwise a misspelled field name would silently set a stock quantity to 0. See
 * rpc/json/message_json.h.
 */
#ifndef GATEWAY_JSON_NEEDS_H
#define GATEWAY_JSON_NEEDS_H

#include "message_json.h"

extern const struct json_requirement json_needs[];

#endif
