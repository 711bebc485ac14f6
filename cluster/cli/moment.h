/*
 * moment.h - parses a time on the command line: 18:00, 2h, today, 2026-11-20, "2026-11-20 07:35",
 * or any other format that cell_time.h accepts. A time without a zone is local time. The meaning of
 * the short forms depends on enum moment_kind. When daylight saving time begins or ends, a local
 * time can occur twice or not at all. Such a time is rejected.
 */
#ifndef CLUSTER_MOMENT_H
#define CLUSTER_MOMENT_H

#include "cli.h"

enum moment_kind {
    /* A past time. "18:00" is the most recent 18:00, "2h" is two hours ago, and a date is the start
     * of that day. A future time is rejected. */
    MOMENT_PAST,
    /* The end of a period. Like MOMENT_PAST, except that "18:00" is always today's, and a future
     * time is allowed. */
    MOMENT_END,
    /* A future time. "18:00" is the next 18:00, "2h" is two hours from now, and a date is the end
     * of that day. */
    MOMENT_FUTURE,
    /* The time at which units left a warehouse. Like MOMENT_PAST, except that a date means the end
     * of that day, or now if the day has not ended. */
    MOMENT_DEPARTURE,
    /* The start of a schedule. Like MOMENT_FUTURE, except that a date is the start of that day. */
    MOMENT_START,
};

#define MOMENT_HELP "such as 9:00, 2h (ago), yesterday, 2026-11-20 or \"2026-11-20 07:35\""
#define MOMENT_FUTURE_HELP                                                                         \
    "such as 2d (from now), tomorrow (end of day), 18:00, 2026-11-20 or \"2026-11-20 18:00\""
#define MOMENT_START_HELP                                                                          \
    "such as 2d (from now), tomorrow (start of day), 9:00, 2026-11-20 or \"2026-11-20 09:00\""

[[nodiscard]] bool moment_parse(const char *text, enum moment_kind kind, int64_t now_ms,
                                int64_t *time_ms, struct error *error);
/* Like moment_parse, but names the option in the error. If `text` is NULL, sets *time_ms to 0. */
[[nodiscard]] bool moment_parse_option(const char *option, const char *text, enum moment_kind kind,
                                       int64_t now_ms, int64_t *time_ms, struct error *error);
/* Like moment_parse_option with the current time, but reports a usage error before it returns
 * false. */
bool parse_time_argument(struct cli *cli, const char *option, const char *text,
                         enum moment_kind kind, int64_t *time_ms);

/* Returns true if the text has a date, so that its meaning does not depend on the current time. */
bool moment_is_absolute(const char *text);

/* Returns true if the text is a day without a time, such as "today" or "2026-11-20", and sets the
 * first and the last millisecond of that day. */
bool moment_parse_day(const char *text, int64_t now_ms, int64_t *start_ms, int64_t *end_ms);

/* ---- periods: --since and --until, or --month ---- */

struct period {
    const char *since; /* the option's text; NULL if it was not given */
    const char *until;
    const char *month;
};

#define MONTH_OPTION(period, ...)                                                                  \
    TEXT_OPTION("month", &(period).month, "MONTH", LIMIT_TEXT_BYTES, __VA_ARGS__)

#define PERIOD_OPTION_TABLE(period)                                                                \
    TEXT_OPTION("since", &(period).since, "TIME", LIMIT_TEXT_BYTES,                                \
                "Start of the period, " MOMENT_HELP),                                              \
        TEXT_OPTION("until", &(period).until, "TIME", LIMIT_TEXT_BYTES,                            \
                    "End of the period, exclusive, in the same formats (default: now)"),           \
        MONTH_OPTION(period, "A calendar month in local time, such as 2026-12, as the period")

/* Parses a period. A bound that was not given becomes 0. If both bounds are times of day, they mean
 * the most recent such period. For example, if it is noon now, --since 17:00 --until 18:00 means
 * that hour yesterday. */
[[nodiscard]] bool period_parse(const struct period *period, int64_t now_ms, int64_t *since_ms,
                                int64_t *until_ms, struct error *error);
bool parse_period_options(struct cli *cli, const struct period *period, int64_t *since_ms,
                          int64_t *until_ms);

#endif
