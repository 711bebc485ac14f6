/*
 * json.h - writes compact, single-line JSON (RFC 8259) into a buffer. Commas are inserted
 * automatically.
 *
 * The caller must nest objects and arrays correctly. Only some mistakes trigger an assertion.
 * Strings are UTF-8, and are escaped by base/json_text.h.
 */
#ifndef CLUSTER_JSON_H
#define CLUSTER_JSON_H

#include "base/bytes.h"

struct json {
    struct buffer *out;
    bool comma; /* true if the next value at this level needs a comma before it */
    int depth;
};

static inline struct json json_into(struct buffer *out)
{
    return (struct json){.out = out};
}

void json_object_begin(struct json *json);
void json_object_end(struct json *json);
void json_array_begin(struct json *json);
void json_array_end(struct json *json);
void json_key(struct json *json, const char *key);

void json_put_text(struct json *json, struct bytes text);
void json_put_int(struct json *json, int64_t value);
void json_put_uint(struct json *json, uint64_t value);
void json_put_bool(struct json *json, bool value);
void json_put_null(struct json *json);
void json_put_string(struct json *json, const char *text); /* NULL is written as "" */
void json_put_decimal(struct json *json, double value, int digits);
void json_put_digits(struct json *json, const char *digits); /* a preformatted number */
void json_put_timestamp(struct json *json, int64_t time_ms); /* see json_field_time */
void json_put_duration(struct json *json, int64_t ms);       /* such as "0.151s" */

/* The json_field_* functions write a key and its value. A NULL `text` is written as "". */
void json_field_text(struct json *json, const char *key, const char *text);
void json_field_int(struct json *json, const char *key, int64_t value);
void json_field_uint(struct json *json, const char *key, uint64_t value);
void json_field_bool(struct json *json, const char *key, bool value);
/* Writes a finite number with `digits` decimal places. */
void json_field_decimal(struct json *json, const char *key, double value, int digits);
/* Writes a time in RFC 3339 format, in UTC and with milliseconds, such as
 * "2026-11-20T07:35:00.125Z". This is the format of protobuf's JSON mapping. */
void json_field_time(struct json *json, const char *key, int64_t time_ms);

/* time_text formats a time like json_field_time, for output other than JSON. */
#define TIME_TEXT_BYTES 40
const char *time_text(int64_t time_ms, char out[TIME_TEXT_BYTES]);

#endif
