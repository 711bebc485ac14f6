/*
 * moment.h - a time as people type it: 18:00, 2h, today, 2026-11-20, "2026-11-20 07:35", and what
 * else a cell of a table may have. What the short forms mean goes by what is asked. Without a zone
 * a time is this machine's.
 */
#ifndef CLUSTER_MOMENT_H
#define CLUSTER_MOMENT_H

#include "verb.h"

enum moment_sense {
    /* What has been. 18:00: when it was that last. 2h: so long ago. A day: its beginning. Nothing
     * that lies ahead. */
    MOMENT_PAST,
    /* The same as the end of a time: 18:00 is today's, and it may lie ahead. */
    MOMENT_END,
    /* What is to come. 18:00: when it is that next. 2h: from now. A day: its end. */
    MOMENT_AHEAD,
};

#define MOMENT_HELP "such as 9:00, 2h (ago), yesterday, 2026-11-20 or \"2026-11-20 07:35\""
#define MOMENT_AHEAD_HELP                                                                          \
    "such as 2d (from now), tomorrow (end of day), 18:00, 2026-11-20 or \"2026-11-20 18:00\""

bool moment_parse(const char *text, enum moment_sense sense, int64_t now_ms, int64_t *time_ms,
                  struct error *error);
/* The same with the option's name in the error. If text is NULL, *time_ms becomes 0. */
bool moment_parse_option(const char *option, const char *text, enum moment_sense sense,
                         int64_t now_ms, int64_t *time_ms, struct error *error);
/* Of an option; NULL: it was not given, and *time_ms becomes 0. False: it has been said. */
bool take_moment(struct verb *verb, const char *option, const char *text, enum moment_sense sense,
                 int64_t *time_ms);

/* ---- from one time until another, both of them past for the most part ---- */

struct period {
    const char *since; /* as typed; NULL: not given */
    const char *until;
};

#define PERIOD_OPTION_TABLE(period)                                                                \
    TEXT_OPTION("since", &(period).since, "TIME", LIMIT_TEXT_BYTES,                                \
                "Start of the period, " MOMENT_HELP),                                              \
        TEXT_OPTION("until", &(period).until, "TIME", LIMIT_TEXT_BYTES,                            \
                    "End of the period, exclusive, in the same formats (default: now)")

/* 0 for what was not given. Two times of day are the ends of the latest such time, as 17:00 and
 * 18:00 at noon: those of yesterday. */
bool period_parse(const struct period *period, int64_t now_ms, int64_t *since_ms, int64_t *until_ms,
                  struct error *error);
bool take_period(struct verb *verb, const struct period *period, int64_t *since_ms,
                 int64_t *until_ms);

#endif
