/*
 * change_dates.h - gives each change of a signed quantity its date, and adds it to the period in
 * which that date lies. Private to signed_history.c, which finds the changes and their true times.
 */
#ifndef LEDGER_REPORTS_CHANGE_DATES_H
#define LEDGER_REPORTS_CHANGE_DATES_H

#include "numbers.h"
#include "reports/scan.h"
#include "reports/signed_history.h"

static inline struct change_time change_time_of(const struct signed_history *history,
                                                uint64_t index, int64_t booked_ms,
                                                int64_t occurred_ms)
{
    bool is_later = index > history->log_index ||
                    (history->by_occurred && booked_ms >= history->booked_until_ms);
    return (struct change_time){booked_ms, occurred_ms, is_later};
}

static inline struct change_time occurring_at(struct change_time time, int64_t occurred_ms)
{
    time.occurred_ms = occurred_ms;
    return time;
}

/* Returns the earliest date that the cut-off allows for a change. */
static inline int64_t earliest_date(const struct signed_history *history, struct change_time time)
{
    return time.is_later              ? INT64_MAX
           : history->cut_off_ms != 0 ? time.booked_ms - history->cut_off_ms
                                      : 0;
}

static inline int64_t date_of(const struct signed_history *history, struct change_time time)
{
    return larger(history->by_occurred ? time.occurred_ms : time.booked_ms,
                  earliest_date(history, time));
}

static inline bool is_in_period(const struct signed_history *history, int64_t date_ms)
{
    return date_ms >= history->since_ms && date_ms < history->until_ms;
}

static inline void post_on(struct signed_history *history, enum movement_cause cause, int64_t units,
                           int64_t date_ms, int64_t occurred_ms)
{
    struct movement_summary *summary = &history->summary;
    if (date_ms >= history->until_ms) {
        report_add(&history->pass.after_period, units);
    } else if (date_ms >= history->since_ms) {
        report_add(&summary->changes[cause], units);
        if (history->cut_off_ms != 0 && occurred_ms < history->since_ms) {
            report_add(units > 0 ? &summary->late_added : &summary->late_removed, units);
        }
    }
}

/* Adds a change of the signed quantity. */
static inline void post(struct signed_history *history, enum movement_cause cause, int64_t units,
                        struct change_time time)
{
    post_on(history, cause, units, date_of(history, time), time.occurred_ms);
}

/* Keeps a change that takes effect at first_ms for post_opening_changes. */
static inline void post_at_opening(struct signed_history *history, enum movement_cause cause,
                                   int64_t units, struct change_time time)
{
    int64_t earliest_ms = earliest_date(history, time);
    int part = (earliest_ms >= history->since_ms) + (earliest_ms >= history->until_ms);
    history->pass.has_opening_changes = true;
    report_add(&history->pass.opening_changes[part][cause][units < 0], units);
}

static inline void post_opening_changes(struct signed_history *history)
{
    const struct signed_pass *pass = &history->pass;
    const int64_t earliest_ms[PERIOD_PARTS] = {0, history->since_ms, history->until_ms};
    for (int part = 0; part < PERIOD_PARTS && pass->has_opening_changes; part++) {
        for (int i = 0; i < 2 * CAUSE_COUNT; i++) {
            post_on(history, (enum movement_cause)(i / 2),
                    pass->opening_changes[part][i / 2][i % 2],
                    larger(pass->first_ms, earliest_ms[part]),
                    smaller(pass->first_ms, pass->opening_ms));
        }
    }
}

/* Returns whether it matters to the period where a change lies from first_ms to last_ms. */
static inline bool spans_boundary(const struct signed_history *history, int64_t first_ms,
                                  int64_t last_ms)
{
    return (first_ms < history->since_ms && history->since_ms <= last_ms) ||
           (first_ms < history->until_ms && history->until_ms <= last_ms);
}

/* Notes that a change may belong anywhere from first_ms to last_ms. */
static inline void mark_estimated(struct signed_history *history, int64_t first_ms, int64_t last_ms)
{
    history->summary.estimated_levels |= spans_boundary(history, first_ms, last_ms);
}

/* Notes that a later report may date a change anywhere from first_ms to last_ms. */
static inline void mark_provisional(struct signed_history *history, int64_t first_ms,
                                    int64_t last_ms)
{
    history->summary.provisional_levels |=
        history->cut_off_ms != 0 && spans_boundary(history, first_ms, last_ms);
}

/* Notes a change whose date rests on the stock record or on purged rows, and so is a guess that can
 * change. */
static inline void doubt(struct signed_history *history, int64_t first_ms, int64_t last_ms)
{
    mark_estimated(history, first_ms, last_ms);
    mark_provisional(history, first_ms, last_ms);
}

#endif
