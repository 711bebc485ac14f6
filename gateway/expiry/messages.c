/*
 * messages.c - writes the JSON question that asks the order service what to do with an expiring
 * hold, and parses the answer. See messages.h.
 */
#include "expiry/messages.h"

#include <inttypes.h>
#include <jansson.h>
#include <time.h>

#include "base/json_text.h"
#include "base/limits.h"

#define MAX_TTL_SECONDS (LIMIT_TTL_DAYS * 24 * 3600)

static const char *const action_names[EXPIRY_ACTION_COUNT] = {
    [EXPIRY_CONFIRM] = "confirm", [EXPIRY_DEDUCT] = "deduct", [EXPIRY_EXTEND] = "extend",
    [EXPIRY_RELEASE] = "release", [EXPIRY_EXPIRE] = "expire",
};

/* Appends a member whose value is an RFC 3339 time. */
static void write_time(struct buffer *out, const char *name, int64_t ms)
{
    time_t seconds = (time_t)(ms / 1000);
    struct tm utc = {0};
    (void)gmtime_r(&seconds, &utc); /* cannot fail for a time of the ledger */
    buffer_printf(out, ",\"%s\":\"%04d-%02d-%02dT%02d:%02d:%02d.%03dZ\"", name, utc.tm_year + 1900,
                  utc.tm_mon + 1, utc.tm_mday, utc.tm_hour, utc.tm_min, utc.tm_sec,
                  (int)(ms % 1000));
}

void expiry_question_write(struct buffer *out, const hf_order *order, bool is_late)
{
    buffer_printf(out, "{\"order_id\":");
    json_append_text(out, bytes_of_string(order->order_id));
    write_time(out, "created_at", order->created_at_ms);
    write_time(out, "expires_at", order->expires_at_ms);
    buffer_printf(out, "%s,\"lines\":[", is_late ? ",\"expired\":true" : "");
    const char *separator = "";
    for (size_t i = 0; i < order->line_count; i++) {
        const hf_order_line *line = &order->lines[i];
        int64_t quantity = is_late ? line->reserved - line->released : line->open;
        if (quantity > 0) {
            buffer_printf(out, "%s{\"sku\":", separator);
            json_append_text(out, bytes_of_string(line->sku));
            buffer_printf(out, ",\"warehouse\":%" PRIu32 ",\"quantity\":%" PRId64 "}",
                          line->warehouse, quantity);
            separator = ",";
        }
    }
    buffer_printf(out, "]}");
}

/* Returns the member's value, or NULL if it is absent or null. */
static const json_t *member(const json_t *object, const char *name)
{
    const json_t *value = json_object_get(object, name);
    return json_is_null(value) ? NULL : value;
}

static bool is_text(const json_t *value, const char *text)
{
    return json_is_string(value) && strcmp(json_string_value(value), text) == 0;
}

static bool parse_action(const json_t *value, enum expiry_action *action, struct error *error)
{
    for (*action = 0; *action < EXPIRY_ACTION_COUNT; (*action)++) {
        if (is_text(value, action_names[*action])) {
            return true;
        }
    }
    return error_set(error, "the answer has no valid action. Use confirm, deduct, extend, release "
                            "or expire");
}

static bool parse_ttl(const json_t *value, struct expiry_answer *answer, struct error *error)
{
    if (value == NULL || answer->action != EXPIRY_EXTEND) {
        return true;
    }
    json_int_t seconds = json_is_integer(value) ? json_integer_value(value) : -1;
    if (seconds < 0 || seconds > (json_int_t)MAX_TTL_SECONDS) {
        return error_set(error, "the answer has an invalid ttl_seconds. Use an integer up to %d",
                         MAX_TTL_SECONDS);
    }
    answer->ttl_ms = seconds * 1000;
    return true;
}

static bool check_order_id(const json_t *value, const char *order_id, struct error *error)
{
    return value == NULL || is_text(value, order_id) ||
           error_set(error, "the answer's order_id differs from that of the question");
}

bool expiry_answer_parse(struct bytes body, const char *order_id, struct expiry_answer *answer,
                         struct error *error)
{
    json_error_t where;
    *answer = (struct expiry_answer){0};
    json_t *object = json_loadb((const char *)body.data, body.len, JSON_REJECT_DUPLICATES, &where);
    if (!json_is_object(object)) {
        json_decref(object);
        return error_set(error, "the answer is not a valid JSON object");
    }
    bool ok = check_order_id(member(object, "order_id"), order_id, error) &&
              parse_action(member(object, "action"), &answer->action, error) &&
              parse_ttl(member(object, "ttl_seconds"), answer, error);
    json_decref(object);
    return ok;
}
