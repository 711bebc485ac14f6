/*
 * json_needs.h - the required fields of JSON requests: numbers that must be present, and lists that
 * must not be empty. They are declared with the keys `explicit` (numbers) and `not_empty` (lists)
 * in proto/methods.toml.
 */
#ifndef NODE_JSON_NEEDS_H
#define NODE_JSON_NEEDS_H

#include "holdfast/v1/ledger.pb-c.h"
#include "message_json.h"
#include "method_list.h"

/* JSON_NEEDS is generated (method_list.h), and calls X once for each requirement. The final {0}
 * ends the array. */
#define X(name, list, field) {&holdfast__v1__##name##_request__descriptor, list, field, NULL},
static const struct json_requirement json_needs[] = {JSON_NEEDS(X){0}};
#undef X

#endif
