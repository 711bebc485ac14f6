/*
 * counted_time.h - when shelves were looked at. People write down the minute.
 *
 * What was sold in that minute may have gone before the look or after it. A count that takes it for
 * the one when it was the other is wrong by what was sold. So a time on the full minute stands for
 * all of that minute, and is good for stocks that had the same all through it. The same holds for
 * the time from there until the count was opened, which the ledger takes for the opening.
 */
#ifndef CLUSTER_COUNTED_TIME_H
#define CLUSTER_COUNTED_TIME_H

#include "cli/verb.h"

/* Of --counted-at: 14:05 (when it was that last), 14:05:30, a whole time, or now. NULL: it was not
 * given, and *time_ms becomes 0. False: it has been said. */
bool take_counted_time(struct verb *verb, const char *text, int64_t *time_ms);

bool counted_time_is_minute(int64_t time_ms);

/* Which of the stocks changed while they may have been counted? `moved` has room for all lines.
 * False: no answer, which has been said. */
bool counted_time_find_moved(struct verb *verb, int64_t time_ms, int64_t opened_ms,
                             uint32_t warehouse, const hf_line *lines, size_t count, bool *moved);

#endif
