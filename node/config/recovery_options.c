/*
 * recovery_options.c - the options that qualify --restore and --force-new-cluster; see options.h.
 */
#include <ctype.h>
#include <stdlib.h>
#include <time.h>

#include "base/local_time.h"
#include "option_table.h"
#include "options.h"

/* Any number with this many decimal digits fits in 63 bits. */
#define MAX_INDEX_DIGITS 18

/* Reads exactly `count` digits and advances *text. Returns -1 if they are not there. */
static int read_digits(const char **text, int count)
{
    int value = 0;
    for (int i = 0; i < count; i++, (*text)++) {
        if (!isdigit((unsigned char)**text)) {
            return -1;
        }
        value = value * 10 + (**text - '0');
    }
    return value;
}

/* Reads one character that is in `separators`, followed by two digits. Returns the value of the
 * digits, or -1 if the text does not match. */
static int read_field(const char **text, const char *separators)
{
    if (**text == '\0' || strchr(separators, **text) == NULL) {
        return -1;
    }
    (*text)++;
    return read_digits(text, 2);
}

/* Reads an optional fraction of a second, and returns it truncated to milliseconds. */
static int read_fraction_ms(const char **text)
{
    int ms = 0;
    if (**text == '.' && isdigit((unsigned char)(*text)[1])) {
        (*text)++;
        for (int scale = 100; isdigit((unsigned char)**text); (*text)++, scale /= 10) {
            ms += (**text - '0') * scale;
        }
    }
    return ms;
}

/* Parses `zone`, which is "Z" or an offset such as "+01:00". */
static bool read_offset(const char *zone, time_t *seconds)
{
    *seconds = 0;
    if (strcmp(zone, "Z") == 0) {
        return true;
    }
    time_t sign = zone[0] == '-' ? -1 : 1;
    int hours = read_field(&zone, "+-");
    int minutes = read_field(&zone, ":");
    *seconds = sign * (hours * 60 + minutes) * 60;
    return hours >= 0 && hours < 24 && minutes >= 0 && minutes < 60 && *zone == '\0';
}

/* Parses an RFC 3339 time whose seconds are optional. A space may precede the zone. A time without
 * a zone is in this machine's local time. */
static bool read_time(const char *text, struct time_readings *readings)
{
    struct tm fields = {.tm_year = read_digits(&text, 4) - 1900};
    fields.tm_mon = read_field(&text, "-") - 1;
    fields.tm_mday = read_field(&text, "-");
    fields.tm_hour = read_field(&text, "T ");
    fields.tm_min = read_field(&text, ":");
    fields.tm_sec = *text == ':' ? read_field(&text, ":") : 0;
    int ms = read_fraction_ms(&text);
    time_t offset = 0;
    if (*text != '\0' && !read_offset(*text == ' ' ? text + 1 : text, &offset)) {
        return false;
    }
    /* timegm normalizes fields that are out of range, so a changed field reveals an
     * invalid date. This also rejects a malformed field, which was read as -1. */
    struct tm normalized = fields;
    time_t seconds = timegm(&normalized) - offset;
    int64_t zoned_ms = (int64_t)seconds * 1000;
    *readings = *text != '\0' ? (struct time_readings){.earlier_ms = zoned_ms, .later_ms = zoned_ms}
                              : local_time_readings(seconds);
    readings->earlier_ms += ms;
    readings->later_ms += ms;
    return readings->earlier_ms > 0 && normalized.tm_mon == fields.tm_mon &&
           normalized.tm_mday == fields.tm_mday && normalized.tm_hour == fields.tm_hour &&
           normalized.tm_min == fields.tm_min && normalized.tm_sec == fields.tm_sec;
}

static bool parse_until(struct node_options *options, const struct raw_options *raw_options,
                        struct error *error)
{
    const char *text = raw_options->value[OPTION_UNTIL];
    if (text == NULL) {
        return true;
    }
    size_t digits = strspn(text, "0123456789");
    if (text[digits] == '\0' && digits <= MAX_INDEX_DIGITS) {
        options->until_index = strtoull(text, NULL, 10);
    }
    if (options->until_index != 0) {
        return true;
    }
    const char *where = raw_options->where[OPTION_UNTIL];
    struct time_readings readings;
    struct error why;
    if (!read_time(text, &readings)) {
        return error_set(error,
                         "%s: '%s' is neither a log index nor a time such as 2026-11-20T07:35:00Z",
                         where, text);
    }
    options->until_ms = readings.earlier_ms;
    return local_time_check(&readings, text, &why) ||
           error_set(error, "%s: '%s' %s", where, text, why.text);
}

bool options_parse_restore_point(struct node_options *options,
                                 const struct raw_options *raw_options, struct error *error)
{
    static const enum option_name restore_only[] = {
        OPTION_UNTIL, OPTION_TIMELINE, OPTION_DROP_TOKENS, OPTION_REHEARSAL, OPTION_READ_ONLY};
    for (size_t i = 0; i < sizeof restore_only / sizeof restore_only[0]; i++) {
        if (options->restore == NULL && raw_options->value[restore_only[i]] != NULL) {
            return error_set(error, "%s requires --restore", raw_options->where[restore_only[i]]);
        }
    }
    static const enum option_name restore_or_force_only[] = {OPTION_ABOVE_INDEX,
                                                             OPTION_FENCE_PREDECESSOR};
    for (size_t i = 0; i < sizeof restore_or_force_only / sizeof restore_or_force_only[0]; i++) {
        if (options->restore == NULL && options->force_new_cluster == NULL &&
            raw_options->value[restore_or_force_only[i]] != NULL) {
            return error_set(error, "%s requires --restore or --force-new-cluster",
                             raw_options->where[restore_or_force_only[i]]);
        }
    }
    bool is_parsed =
        options_parse_switch(raw_options, OPTION_FENCE_PREDECESSOR, &options->fence_predecessor,
                             error) &&
        parse_until(options, raw_options, error) &&
        options_parse_switch(raw_options, OPTION_REHEARSAL, &options->is_rehearsal, error) &&
        options_parse_switch(raw_options, OPTION_READ_ONLY, &options->is_read_only, error) &&
        options_parse_switch(raw_options, OPTION_DROP_TOKENS, &options->drop_tokens, error);
    if (is_parsed && options->fence_predecessor &&
        (options->is_rehearsal || options->is_read_only)) {
        return error_set(
            error,
            "%s cannot be combined with --rehearsal or --read-only, because a rehearsal "
            "replaces no cluster",
            raw_options->where[OPTION_FENCE_PREDECESSOR]);
    }
    return is_parsed;
}
