/* moment.c - see moment.h. The short forms are parsed here, and full timestamps by cell_time.h. */
#include "moment.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "files/cell_time.h"

/* The allowed clock skew. A time that should be in the past may be this far in the future, because
 * it may come from a machine whose clock is ahead. */
#define MAX_CLOCK_SKEW_MS INT64_C(3600000)

#define DAY_BEGINS "00:00"
#define DAY_ENDS   "23:59:59.999"

/* Formats the date that is `days` days from today as "2026-11-20 ", with a trailing space. */
static void format_day(int64_t now_ms, int days, char *out, size_t size)
{
    time_t now = (time_t)(now_ms / 1000);
    struct tm tm;
    localtime_r(&now, &tm);
    tm.tm_mday += days;
    tm.tm_hour = 12; /* noon exists even on days when daylight saving time changes */
    tm.tm_isdst = -1;
    mktime(&tm);
    strftime(out, size, "%Y-%m-%d ", &tm);
}

static bool parse_time_on_day(const char *time, int64_t now_ms, int days, int64_t *time_ms)
{
    char timestamp[64];
    struct error why;
    format_day(now_ms, days, timestamp, sizeof timestamp);
    size_t len = strlen(timestamp);
    size_t time_len = (size_t)snprintf(timestamp + len, sizeof timestamp - len, "%s", time);
    return time_len < sizeof timestamp - len &&
           cell_time(bytes_of_string(timestamp), time_ms, &why);
}

/* Returns true if the text begins like a time of day, such as "9:00" or "09:00:30". */
static bool is_time_of_day(const char *text)
{
    size_t digits = strspn(text, "0123456789");
    return digits >= 1 && digits <= 2 && text[digits] == ':';
}

static bool parse_time_of_day(const char *text, enum moment_kind kind, int64_t now_ms,
                              int64_t *time_ms)
{
    if (!is_time_of_day(text) || !parse_time_on_day(text, now_ms, 0, time_ms)) {
        return false;
    }
    if (kind == MOMENT_PAST && *time_ms > now_ms) {
        return parse_time_on_day(text, now_ms, -1, time_ms); /* yesterday */
    }
    if (kind == MOMENT_FUTURE && *time_ms < now_ms) {
        return parse_time_on_day(text, now_ms, 1, time_ms); /* tomorrow */
    }
    return true;
}

/* Parses a day without a time, such as "today" or "2026-11-20". */
static bool parse_day(const char *text, enum moment_kind kind, int64_t now_ms, int64_t *time_ms)
{
    static const char *const days[] = {"yesterday", "today", "tomorrow"};
    const char *time = kind == MOMENT_FUTURE ? DAY_ENDS : DAY_BEGINS;
    char timestamp[64];
    struct error why;
    for (int i = 0; i < 3; i++) {
        if (strcmp(text, days[i]) == 0) {
            int days_from_today = i - 1;
            return parse_time_on_day(time, now_ms, days_from_today, time_ms);
        }
    }
    int len = snprintf(timestamp, sizeof timestamp, "%s %s", text, time);
    return len > 0 && (size_t)len < sizeof timestamp &&
           cell_time(bytes_of_string(timestamp), time_ms, &why);
}

/* Parses a time relative to now, such as "2h". A number without a unit is ambiguous, and is
 * rejected. */
static bool parse_relative_time(const char *text, enum moment_kind kind, int64_t now_ms,
                                int64_t *time_ms)
{
    int64_t span_ms;
    struct error why;
    if (*text == '\0' || !isalpha((unsigned char)text[strlen(text) - 1]) ||
        !cell_duration(bytes_of_string(text), &span_ms, &why)) {
        return false;
    }
    *time_ms = kind == MOMENT_FUTURE ? now_ms + span_ms : now_ms - span_ms;
    return true;
}

bool moment_parse(const char *text, enum moment_kind kind, int64_t now_ms, int64_t *time_ms,
                  struct error *error)
{
    struct error why;
    *time_ms = now_ms;
    if (strcmp(text, "now") != 0 && !parse_time_of_day(text, kind, now_ms, time_ms) &&
        !parse_day(text, kind, now_ms, time_ms) &&
        !cell_time(bytes_of_string(text), time_ms, &why) &&
        !parse_relative_time(text, kind, now_ms, time_ms)) {
        return error_set(error, "is not a valid time; use a value %s",
                         kind == MOMENT_FUTURE ? MOMENT_FUTURE_HELP : MOMENT_HELP);
    }
    if (*time_ms <= 0) {
        return error_set(error, "is before 1970");
    }
    return kind != MOMENT_PAST || *time_ms <= now_ms + MAX_CLOCK_SKEW_MS ||
           error_set(error, "is in the future");
}

bool moment_parse_option(const char *option, const char *text, enum moment_kind kind,
                         int64_t now_ms, int64_t *time_ms, struct error *error)
{
    struct error why;
    *time_ms = 0;
    return text == NULL || moment_parse(text, kind, now_ms, time_ms, &why) ||
           error_set(error, "%s: '%s' %s", option, text, why.text);
}

bool parse_time_argument(struct cli *cli, const char *option, const char *text,
                         enum moment_kind kind, int64_t *time_ms)
{
    struct error error;
    return moment_parse_option(option, text, kind, clock_wall_ms(), time_ms, &error) ||
           cli_usage_error(cli, error.text);
}

bool period_parse(const struct period *period, int64_t now_ms, int64_t *since_ms, int64_t *until_ms,
                  struct error *error)
{
    int64_t before_ms;
    if (!moment_parse_option("--since", period->since, MOMENT_PAST, now_ms, since_ms, error) ||
        !moment_parse_option("--until", period->until, MOMENT_END, now_ms, until_ms, error)) {
        return false;
    }
    if (period->since == NULL || period->until == NULL) {
        return true;
    }
    /* --until was read as a time today. If the same time yesterday is also after --since, the
     * period ended yesterday. */
    if (is_time_of_day(period->since) && is_time_of_day(period->until) &&
        parse_time_on_day(period->until, now_ms, -1, &before_ms) && before_ms > *since_ms) {
        *until_ms = before_ms;
    }
    return *until_ms > *since_ms ||
           error_set(error,
                     "--until '%s' is not after --since '%s'. A date means the start of that day; "
                     "for all of yesterday, use --since yesterday --until today",
                     period->until, period->since);
}

bool parse_period_options(struct cli *cli, const struct period *period, int64_t *since_ms,
                          int64_t *until_ms)
{
    struct error error;
    return period_parse(period, clock_wall_ms(), since_ms, until_ms, &error) ||
           cli_usage_error(cli, error.text);
}
