/*
 * user_syntax.c - parses and formats a user's grants and rate limits. See user_syntax.h.
 *
 * A grant has the form ROLE[/CHANNEL][@WAREHOUSE][:SKU_PREFIX], as in "stock@2:TEA". A rate limit
 * is a list of words, as in "Reserve 50/s burst=100".
 */
#include "user_syntax.h"

#include <inttypes.h>
#include <string.h>

#include "cli/arguments.h"
#include "cli/spelling.h"
#include "output/table.h"

/* Role names, indexed by hf_grant_role. */
static const char *const roles[] = {NULL,    "read",   "sell",   "stock",
                                    "admin", "backup", "record", "availability"};
#define ROLE_COUNT (sizeof roles / sizeof *roles)

static bool parse_role(const char *word, hf_grant_role *role, struct error *error)
{
    struct spelling spelling = spelling_of(word);
    const char *nearest = NULL;
    for (size_t i = 1; i < ROLE_COUNT; i++) {
        if (strcmp(word, roles[i]) == 0) {
            *role = (hf_grant_role)i;
            return true;
        }
        if (spelling_try_word(&spelling, roles[i])) {
            nearest = roles[i];
        }
    }
    return nearest != NULL
               ? error_set(error, "unknown role \"%.40s\"; did you mean %s?", word, nearest)
               : error_set(error,
                           "unknown role \"%.40s\"; expected availability, read, sell, record, "
                           "stock, backup or admin",
                           word);
}

bool parse_grant(char *word, hf_grant *grant, const char **warehouse, const char **channel,
                 struct error *error)
{
    *grant = (hf_grant){0};
    char *colon = strchr(word, ':');
    if (colon != NULL) {
        *colon = '\0';
        grant->sku_prefix = colon + 1;
        if (colon[1] == '\0') {
            return error_set(error, "\"%.40s:\" has an empty SKU prefix; for all SKUs, use %.40s",
                             word, word);
        }
    }
    char *at = strchr(word, '@');
    *warehouse = at != NULL ? at + 1 : NULL;
    word[strcspn(word, "@")] = '\0';
    char *slash = strchr(word, '/');
    *channel = NULL;
    if (slash != NULL) {
        *slash = '\0';
        *channel = slash + 1;
        if (slash[1] == '\0') {
            return error_set(error, "\"%.40s/\" has an empty channel; for all channels, use %.40s",
                             word, word);
        }
    }
    return parse_role(word, &grant->role, error);
}

void append_grants(struct buffer *out, const hf_grant *grants, const char *const *channels,
                   size_t count)
{
    if (count == 0) {
        buffer_printf(out, "none");
    }
    for (size_t i = 0; i < count; i++) {
        size_t role = (size_t)grants[i].role;
        buffer_printf(out, "%s%s", i > 0 ? ", " : "",
                      role > 0 && role < ROLE_COUNT ? roles[role]
                                                    : hf_grant_role_name(grants[i].role));
        if (channels != NULL && channels[i] != NULL && channels[i][0] != '\0') {
            buffer_printf(out, "/");
            append_printable(out, bytes_of_string(channels[i]));
        }
        if (grants[i].warehouse != 0) {
            buffer_printf(out, "@%" PRIu32, grants[i].warehouse);
        }
        if (grants[i].sku_prefix != NULL && grants[i].sku_prefix[0] != '\0') {
            buffer_printf(out, ":");
            append_printable(out, bytes_of_string(grants[i].sku_prefix));
        }
    }
}

/* ---- limits ---- */

static bool parse_call_count(const char *name, const char *word, uint32_t *to, struct error *error)
{
    int64_t number;
    if (!parse_number(name, word, 1, LIMIT_CALL_RATE, &number, error)) {
        return false;
    }
    *to = (uint32_t)number;
    return true;
}

/* Parses one word of a limit, such as "Reserve", "50/s", "burst=100" or "at-once=10". */
static bool parse_limit_word(char *word, hf_call_limit *limit, struct error *error)
{
    size_t len = strlen(word);
    if (len > 2 && strcmp(word + len - 2, "/s") == 0) {
        word[len - 2] = '\0';
        return parse_call_count("calls per second", word, &limit->per_second, error);
    }
    if (strncmp(word, "burst=", 6) == 0) {
        return parse_call_count("burst", word + 6, &limit->burst, error);
    }
    if (strncmp(word, "at-once=", 8) == 0) {
        return parse_call_count("at-once", word + 8, &limit->at_once, error);
    }
    /* Any other word is the name of a method. Reject a second name, and a word that begins with a
     * digit or '=', which is probably a mistyped value. */
    if (limit->method != NULL || strspn(word, "0123456789=") > 0) {
        return error_set(error,
                         "invalid limit \"%.40s\"; expected an optional method followed by values "
                         "such as 50/s, burst=100 or at-once=10",
                         word);
    }
    limit->method = word;
    return true;
}

bool parse_limits(char *text, hf_call_limit limits[LIMIT_CALL_LIMITS], size_t *count,
                  struct error *error)
{
    char *limits_rest;
    *count = 0;
    for (char *limit_text = strtok_r(text, ",", &limits_rest); limit_text != NULL;
         limit_text = strtok_r(NULL, ",", &limits_rest)) {
        char *words_rest;
        hf_call_limit limit = {0};
        if (*count == LIMIT_CALL_LIMITS) {
            return error_set(error, "too many limits; the maximum is %d", LIMIT_CALL_LIMITS);
        }
        for (char *word = strtok_r(limit_text, " ", &words_rest); word != NULL;
             word = strtok_r(NULL, " ", &words_rest)) {
            if (!parse_limit_word(word, &limit, error)) {
                return false;
            }
        }
        if (limit.per_second == 0 && limit.at_once == 0) {
            return error_set(error,
                             "a limit needs a rate or a concurrency, such as 50/s or at-once=10");
        }
        limits[(*count)++] = limit;
    }
    return true;
}

void append_limits(struct buffer *out, const hf_call_limit *limits, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        const hf_call_limit *limit = &limits[i];
        const char *separator = "";
        buffer_printf(out, "%s", i > 0 ? ", " : "");
        if (limit->method != NULL && limit->method[0] != '\0') {
            append_printable(out, bytes_of_string(limit->method));
            separator = " ";
        }
        if (limit->per_second != 0) {
            buffer_printf(out, "%s%" PRIu32 "/s", separator, limit->per_second);
            separator = " ";
        }
        if (limit->burst != 0) {
            buffer_printf(out, " burst=%" PRIu32, limit->burst);
        }
        if (limit->at_once != 0) {
            buffer_printf(out, "%sat-once=%" PRIu32, separator, limit->at_once);
        }
    }
}
