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
static void write_day(int64_t now_ms, int days, char *out, size_t size)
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

static bool take_on_day(const char *time, int64_t now_ms, int days, int64_t *time_ms)
{
    char whole[64];
    struct error why;
    write_day(now_ms, days, whole, sizeof whole);
    size_t len = strlen(whole);
    size_t wanted = (size_t)snprintf(whole + len, sizeof whole - len, "%s", time);
    return wanted < sizeof whole - len && cell_time(bytes_of_string(whole), time_ms, &why);
}

/* Returns true if the text begins like a time of day, such as "9:00" or "09:00:30". */
static bool is_time_of_day(const char *text)
{
    size_t digits = strspn(text, "0123456789");
    return digits >= 1 && digits <= 2 && text[digits] == ':';
}

static bool take_time_of_day(const char *text, enum moment_kind kind, int64_t now_ms,
                             int64_t *time_ms)
{
    if (!is_time_of_day(text) || !take_on_day(text, now_ms, 0, time_ms)) {
        return false;
    }
    int days = kind == MOMENT_PAST && *time_ms > now_ms    ? -1
               : kind == MOMENT_AHEAD && *time_ms < now_ms ? 1
                                                           : 0;
    return days == 0 || take_on_day(text, now_ms, days, time_ms);
}

/* Parses a day without a time, such as "today" or "2026-11-20". */
static bool take_day(const char *text, enum moment_kind kind, int64_t now_ms, int64_t *time_ms)
{
    static const char *const days[] = {"yesterday", "today", "tomorrow"};
    const char *time = kind == MOMENT_AHEAD ? DAY_ENDS : DAY_BEGINS;
    char whole[64];
    struct error why;
    for (int i = 0; i < 3; i++) {
        if (strcmp(text, days[i]) == 0) {
            return take_on_day(time, now_ms, i - 1, time_ms);
        }
    }
    int len = snprintf(whole, sizeof whole, "%s %s", text, time);
    return len > 0 && (size_t)len < sizeof whole &&
           cell_time(bytes_of_string(whole), time_ms, &why);
}

/* Parses a time relative to now, such as "2h". A number without a unit is ambiguous, and is
 * rejected. */
static bool take_span(const char *text, enum moment_kind kind, int64_t now_ms, int64_t *time_ms)
{
    int64_t span_ms;
    struct error why;
    if (*text == '\0' || !isalpha((unsigned char)text[strlen(text) - 1]) ||
        !cell_span(bytes_of_string(text), &span_ms, &why)) {
        return false;
    }
    *time_ms = kind == MOMENT_AHEAD ? now_ms + span_ms : now_ms - span_ms;
    return true;
}

bool moment_parse(const char *text, enum moment_kind kind, int64_t now_ms, int64_t *time_ms,
                  struct error *error)
{
    struct error why;
    *time_ms = now_ms;
    if (strcmp(text, "now") != 0 && !take_time_of_day(text, kind, now_ms, time_ms) &&
        !take_day(text, kind, now_ms, time_ms) &&
        !cell_time(bytes_of_string(text), time_ms, &why) &&
        !take_span(text, kind, now_ms, time_ms)) {
        return error_set(error, "is not a valid time; use a value %s",
                         kind == MOMENT_AHEAD ? MOMENT_AHEAD_HELP : MOMENT_HELP);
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

bool take_moment(struct cli *cli, const char *option, const char *text, enum moment_kind kind,
                 int64_t *time_ms)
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
    if (is_time_of_day(period->since) && is_time_of_day(period->until) &&
        take_on_day(period->until, now_ms, -1, &before_ms) && before_ms > *since_ms) {
        *until_ms = before_ms;
    }
    return *until_ms > *since_ms ||
           error_set(error,
                     "--until '%s' is not after --since '%s'. A date means the start of that day; "
                     "for all of yesterday, use --since yesterday --until today",
                     period->until, period->since);
}

bool take_period(struct cli *cli, const struct period *period, int64_t *since_ms, int64_t *until_ms)
{
    struct error error;
    return period_parse(period, clock_wall_ms(), since_ms, until_ms, &error) ||
           cli_usage_error(cli, error.text);
}
