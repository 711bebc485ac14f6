/*
 * json.c - see json.h. No function here returns an error, because running out of memory ends the
 * process.
 */
#include "json.h"

#include <assert.h>
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <time.h>

#include "base/json_text.h"

static void begin_value(struct json *json)
{
    if (json->comma) {
        buffer_append(json->out, ",", 1);
    }
    json->comma = true;
}

static void open_level(struct json *json, const char *bracket)
{
    begin_value(json);
    buffer_append(json->out, bracket, 1);
    json->comma = false;
    json->depth++;
}

static void close_level(struct json *json, const char *bracket)
{
    assert(json->depth > 0);
    buffer_append(json->out, bracket, 1);
    json->comma = true;
    json->depth--;
}

void json_object_begin(struct json *json)
{
    open_level(json, "{");
}

void json_object_end(struct json *json)
{
    close_level(json, "}");
}

void json_array_begin(struct json *json)
{
    open_level(json, "[");
}

void json_array_end(struct json *json)
{
    close_level(json, "]");
}

void json_key(struct json *json, const char *key)
{
    assert(json->depth > 0);
    json_put_text(json, bytes_of_string(key));
    buffer_append(json->out, ":", 1);
    json->comma = false;
}

void json_put_text(struct json *json, struct bytes text)
{
    begin_value(json);
    json_append_text(json->out, text);
}

void json_put_int(struct json *json, int64_t value)
{
    begin_value(json);
    json_append_int(json->out, value);
}

void json_put_uint(struct json *json, uint64_t value)
{
    begin_value(json);
    json_append_uint(json->out, value);
}

void json_put_bool(struct json *json, bool value)
{
    begin_value(json);
    buffer_append_bytes(json->out, value ? BYTES_LITERAL("true") : BYTES_LITERAL("false"));
}

void json_put_null(struct json *json)
{
    begin_value(json);
    buffer_append_bytes(json->out, BYTES_LITERAL("null"));
}

void json_put_string(struct json *json, const char *text)
{
    json_put_text(json, bytes_of_string(text));
}

void json_put_timestamp(struct json *json, int64_t time_ms)
{
    char text[TIME_TEXT_BYTES];
    json_put_string(json, time_text(time_ms, text));
}

void json_put_duration(struct json *json, int64_t ms)
{
    begin_value(json);
    buffer_printf(json->out, "\"%" PRId64 ".%03ds\"", ms / 1000, (int)(ms % 1000));
}

void json_put_decimal(struct json *json, double value, int digits)
{
    assert(isfinite(value));
    begin_value(json);
    buffer_printf(json->out, "%.*f", digits, value);
}

void json_put_digits(struct json *json, const char *digits)
{
    begin_value(json);
    buffer_append_bytes(json->out, bytes_of_string(digits));
}

void json_field_text(struct json *json, const char *key, const char *text)
{
    json_key(json, key);
    json_put_text(json, bytes_of_string(text));
}

void json_field_int(struct json *json, const char *key, int64_t value)
{
    json_key(json, key);
    json_put_int(json, value);
}

void json_field_uint(struct json *json, const char *key, uint64_t value)
{
    json_key(json, key);
    json_put_uint(json, value);
}

void json_field_bool(struct json *json, const char *key, bool value)
{
    json_key(json, key);
    json_put_bool(json, value);
}

void json_field_decimal(struct json *json, const char *key, double value, int digits)
{
    json_key(json, key);
    json_put_decimal(json, value, digits);
}

void json_field_time(struct json *json, const char *key, int64_t time_ms)
{
    char text[TIME_TEXT_BYTES];
    json_field_text(json, key, time_text(time_ms, text));
}

#define FIRST_TIME_MS INT64_C(-62135596800000) /* in the year 1 */
#define LAST_TIME_MS  INT64_C(253402300799999) /* in the year 9999 */
#define DAY_SECONDS   86400

/* The times of a list are often on the same day, so the last date is kept. */
static const struct tm *date_at(time_t midnight)
{
    static thread_local time_t known = 1; /* not a midnight */
    static thread_local struct tm date;
    if (midnight != known) {
        gmtime_r(&midnight, &date);
        known = midnight;
    }
    return &date;
}

/* Writes `count` digits and a separator. strftime is too slow for long lists. */
static char *put_digits(char *at, int value, int count, char separator)
{
    for (int i = count - 1; i >= 0; i--, value /= 10) {
        at[i] = (char)('0' + value % 10);
    }
    at[count] = separator;
    return at + count + 1;
}

const char *time_text(int64_t time_ms, char out[TIME_TEXT_BYTES])
{
    int64_t rest_ms = time_ms % 1000;
    int64_t seconds = time_ms / 1000;
    /* C division rounds toward zero. For a time before 1970, round the seconds down instead, so
     * that the milliseconds are positive. */
    if (rest_ms < 0) {
        rest_ms += 1000;
        seconds--;
    }
    if (time_ms < FIRST_TIME_MS || time_ms > LAST_TIME_MS) { /* only from a faulty server */
        snprintf(out, TIME_TEXT_BYTES, "%" PRId64 "ms", time_ms);
        return out;
    }
    int second = (int)((seconds % DAY_SECONDS + DAY_SECONDS) % DAY_SECONDS);
    const struct tm *date = date_at((time_t)(seconds - second));
    char *at = put_digits(out, date->tm_year + 1900, 4, '-');
    at = put_digits(at, date->tm_mon + 1, 2, '-');
    at = put_digits(at, date->tm_mday, 2, 'T');
    at = put_digits(at, second / 3600, 2, ':');
    at = put_digits(at, second / 60 % 60, 2, ':');
    at = put_digits(at, second % 60, 2, '.');
    *put_digits(at, (int)rest_ms, 3, 'Z') = '\0';
    return out;
}
