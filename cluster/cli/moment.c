/*
 * moment.c - parses the times given on the command line. Short forms such as "18:00", "yesterday"
 * and "2h" are parsed here, and full timestamps by cell_time.h.
 */
#include "moment.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "files/cell_time.h"

/* The allowed clock skew. A time that should be in the past may be this far in the future, because
 * it may come from a machine whose clock is ahead. */
#define MAX_CLOCK_SKEW_MS INT64_C(3600000)

#define TIMESTAMP_BYTES 64

#define DAY_BEGINS "00:00"
#define DAY_ENDS   "23:59:59.999"

static bool is_past(enum moment_kind kind)
{
    return kind == MOMENT_PAST || kind == MOMENT_DEPARTURE;
}

static bool is_future(enum moment_kind kind)
{
    return kind == MOMENT_FUTURE || kind == MOMENT_START;
}

static const char *examples_of(enum moment_kind kind)
{
    if (kind == MOMENT_START) {
        return MOMENT_START_HELP;
    }
    return kind == MOMENT_FUTURE ? MOMENT_FUTURE_HELP : MOMENT_HELP;
}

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

/* Combines a time of day with the date that is `days` days from today, and writes the text to
 * `timestamp`. `readings` receives the earlier and the later instant that this local time can mean.
 * They are equal, except in the hour in which the clocks change. */
static bool parse_time_on_day(const char *time, int64_t now_ms, int days,
                              char timestamp[TIMESTAMP_BYTES], struct time_readings *readings)
{
    struct error why;
    format_day(now_ms, days, timestamp, TIMESTAMP_BYTES);
    size_t len = strlen(timestamp);
    size_t time_len = (size_t)snprintf(timestamp + len, TIMESTAMP_BYTES - len, "%s", time);
    return time_len < TIMESTAMP_BYTES - len &&
           cell_time_readings(bytes_of_string(timestamp), readings, &why);
}

/* Returns true if the text begins like a time of day, such as "9:00" or "09:00:30". */
static bool is_time_of_day(const char *text)
{
    size_t digits = strspn(text, "0123456789");
    return digits >= 1 && digits <= 2 && text[digits] == ':';
}

/*
 * If the text is only a time of day, adds a date and returns true. The date is normally today. It
 * is yesterday if `kind` requires a past time and that time of day has not come yet. It is tomorrow
 * if `kind` requires a future time and that time of day has passed.
 */
static bool add_date(const char *text, enum moment_kind kind, int64_t now_ms,
                     char timestamp[TIMESTAMP_BYTES])
{
    struct time_readings today;
    struct time_readings other_day;
    if (!is_time_of_day(text) || !parse_time_on_day(text, now_ms, 0, timestamp, &today)) {
        return false;
    }
    if (is_past(kind) && today.earlier_ms > now_ms) {
        return parse_time_on_day(text, now_ms, -1, timestamp, &other_day);
    }
    if (is_future(kind) && today.later_ms < now_ms) {
        return parse_time_on_day(text, now_ms, 1, timestamp, &other_day);
    }
    return true;
}

/* Parses a date such as "2026-11-20" together with a time of day. */
static bool parse_date_at(const char *date, const char *time, struct time_readings *readings)
{
    char timestamp[TIMESTAMP_BYTES];
    struct error why;
    int len = snprintf(timestamp, sizeof timestamp, "%s %s", date, time);
    return len > 0 && (size_t)len < sizeof timestamp &&
           cell_time_readings(bytes_of_string(timestamp), readings, &why);
}

bool moment_is_absolute(const char *text)
{
    struct time_readings readings;
    struct error why;
    return cell_time_readings(bytes_of_string(text), &readings, &why) ||
           parse_date_at(text, DAY_BEGINS, &readings);
}

/* Like parse_date_at, but `day` may also be "yesterday", "today" or "tomorrow". */
static bool parse_day_at(const char *day, const char *time, int64_t now_ms,
                         struct time_readings *readings)
{
    static const char *const days[] = {"yesterday", "today", "tomorrow"};
    char timestamp[TIMESTAMP_BYTES];
    for (int i = 0; i < 3; i++) {
        if (strcmp(day, days[i]) == 0) {
            int days_from_today = i - 1;
            return parse_time_on_day(time, now_ms, days_from_today, timestamp, readings);
        }
    }
    return parse_date_at(day, time, readings);
}

bool moment_parse_day(const char *text, int64_t now_ms, int64_t *start_ms, int64_t *end_ms)
{
    struct time_readings start;
    struct time_readings end;
    if (!parse_day_at(text, DAY_BEGINS, now_ms, &start) ||
        !parse_day_at(text, DAY_ENDS, now_ms, &end)) {
        return false;
    }
    /*
     * Some zones change their clocks at midnight. If the day's first or last time occurs twice,
     * take the instant that makes the day longer. If the clocks skip that time, take the instant
     * that is still within the day.
     */
    *start_ms = start.is_skipped ? start.later_ms : start.earlier_ms;
    *end_ms = end.is_skipped ? end.earlier_ms : end.later_ms;
    return true;
}

/* Parses a day without a time, and chooses the instant that `kind` implies. */
static bool parse_day(const char *text, enum moment_kind kind, int64_t now_ms, int64_t *time_ms)
{
    int64_t start_ms;
    int64_t end_ms;
    if (!moment_parse_day(text, now_ms, &start_ms, &end_ms)) {
        return false;
    }
    *time_ms = kind == MOMENT_FUTURE ? end_ms : start_ms;
    /*
     * MOMENT_DEPARTURE is the time at which units left a warehouse. For this kind, a date means the
     * end of that day, or now if the day has not ended. If the day has not begun, *time_ms stays at
     * the start of the day, and moment_parse checks whether that is too far ahead.
     */
    if (kind == MOMENT_DEPARTURE && start_ms <= now_ms) {
        *time_ms = end_ms < now_ms ? end_ms : now_ms;
    }
    return true;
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
    *time_ms = is_future(kind) ? now_ms + span_ms : now_ms - span_ms;
    return true;
}

bool moment_parse(const char *text, enum moment_kind kind, int64_t now_ms, int64_t *time_ms,
                  struct error *error)
{
    struct error why;
    struct time_readings readings;
    char dated[TIMESTAMP_BYTES];
    struct bytes timestamp = bytes_of_string(add_date(text, kind, now_ms, dated) ? dated : text);
    *time_ms = now_ms;
    if (cell_time_readings(timestamp, &readings, &why)) {
        if (!cell_time(timestamp, time_ms, error)) {
            return false; /* the clocks change, or the time zone is unknown */
        }
    } else if (parse_day(text, kind, now_ms, time_ms)) {
        if (!local_time_check_zone(error)) {
            return false;
        }
    } else if (strcmp(text, "now") != 0 && !parse_relative_time(text, kind, now_ms, time_ms)) {
        return error_set(error, "is not a valid time; use a value %s", examples_of(kind));
    }
    if (*time_ms <= 0) {
        return error_set(error, "is before 1970");
    }
    return !is_past(kind) || *time_ms <= now_ms + MAX_CLOCK_SKEW_MS ||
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

/* Finds the start of the month's first day. `months` counts from January of the year 0. */
static bool find_month_start(int months, int64_t *start_ms)
{
    char day[TIMESTAMP_BYTES];
    int64_t end_ms;
    snprintf(day, sizeof day, "%04d-%02d-01", months / 12, months % 12 + 1);
    return moment_parse_day(day, 0, start_ms, &end_ms) && *start_ms > 0;
}

static bool parse_month(const char *text, int64_t now_ms, int64_t *since_ms, int64_t *until_ms,
                        struct error *error)
{
    static const char digits[] = "0123456789";
    bool has_form = strlen(text) == strlen("2026-12") && strspn(text, digits) == 4 &&
                    text[4] == '-' && strspn(text + 5, digits) == 2;
    int month = has_form ? (int)strtol(text + 5, NULL, 10) : 0;
    int months = has_form ? (int)strtol(text, NULL, 10) * 12 + month - 1 : 0;
    if (month < 1 || month > 12 || !find_month_start(months, since_ms) ||
        !find_month_start(months + 1, until_ms)) {
        return error_set(error, "--month: '%s' is not a valid month; use a value such as 2026-12",
                         text);
    }
    return local_time_check_zone(error) &&
           (*since_ms <= now_ms || error_set(error, "--month: '%s' is in the future", text));
}

bool period_parse(const struct period *period, int64_t now_ms, int64_t *since_ms, int64_t *until_ms,
                  struct error *error)
{
    char timestamp[TIMESTAMP_BYTES];
    struct time_readings until_yesterday;
    if (period->month != NULL) {
        return period->since == NULL && period->until == NULL
                   ? parse_month(period->month, now_ms, since_ms, until_ms, error)
                   : error_set(error, "--month cannot be combined with --since or --until");
    }
    if (!moment_parse_option("--since", period->since, MOMENT_PAST, now_ms, since_ms, error) ||
        !moment_parse_option("--until", period->until, MOMENT_END, now_ms, until_ms, error)) {
        return false;
    }
    if (period->since == NULL || period->until == NULL) {
        return true;
    }
    /* If both bounds are times of day, --until was parsed as a time today. Use the same time
     * yesterday if that is still after --since. For example, at noon, --since 17:00 --until 18:00
     * means one hour yesterday, not 25 hours. */
    if (is_time_of_day(period->since) && is_time_of_day(period->until) &&
        parse_time_on_day(period->until, now_ms, -1, timestamp, &until_yesterday) &&
        until_yesterday.later_ms > *since_ms) {
        *until_ms = until_yesterday.later_ms;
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
