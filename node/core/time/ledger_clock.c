/*
 * ledger_clock.c - the arithmetic of the leader's clock. See ledger_clock.h.
 *
 * The clock's time is a base value plus the monotonic time elapsed since the base was set. Before
 * each timestamp, adjust_base moves the base toward the trusted wall time (`wall`), either at once
 * (a step) or gradually (a slew). The size of a step is recorded in the next entry as a credit,
 * which extends all stock holds so that they do not expire early. No function can fail, whatever
 * values the clocks have.
 */
#include "ledger_clock.h"

#include "base/planted.h"

#define SLEW_DIVISOR  10
#define SLEW_EVERY_MS 100

void ledger_clock_received(struct ledger_clock *clock, uint64_t monotonic_ms, int64_t own_wall_ms,
                           int64_t announced_ms)
{
    clock->heard_ms = announced_ms;
    clock->heard_wall_ms = own_wall_ms;
    clock->heard_monotonic_ms = monotonic_ms;
}

int64_t ledger_clock_peek(const struct ledger_clock *clock, uint64_t monotonic_ms)
{
    int64_t now = clock->base_ms + (int64_t)(monotonic_ms - clock->base_monotonic_ms);
    return now > clock->last_stamp_ms ? now : clock->last_stamp_ms;
}

int64_t ledger_clock_announced(const struct ledger_clock *clock, uint64_t monotonic_ms)
{
    if (!clock->is_leading || !clock->may_announce || clock->base_ms == 0 ||
        ledger_clock_lacks_time(clock)) {
        return 0;
    }
    return ledger_clock_peek(clock, monotonic_ms) - clock->stepped_ms;
}

int64_t ledger_clock_now(const struct ledger_clock *clock, uint64_t monotonic_ms)
{
    if (clock->is_leading) {
        return ledger_clock_announced(clock, monotonic_ms);
    }
    return clock->heard_ms != 0
               ? clock->heard_ms + (int64_t)(monotonic_ms - clock->heard_monotonic_ms)
               : 0;
}

void ledger_clock_still_leading(struct ledger_clock *clock, uint64_t monotonic_ms)
{
    /* Keep heard_ms, the last time announced by any leader, current while this node leads. If the
     * node is elected again later, it measures the time without a leader from heard_ms.
     *
     * Advance heard_ms only to the moment of the previous call (leading_ms). The process may have
     * been paused since then, and may have lost leadership without knowing it. */
    if (clock->leading_ms > clock->heard_monotonic_ms) {
        ledger_clock_received(clock, clock->leading_ms, clock->heard_wall_ms,
                              ledger_clock_announced(clock, clock->leading_ms));
    }
    clock->leading_ms = monotonic_ms;
}

void ledger_clock_end_term(struct ledger_clock *clock)
{
    clock->is_leading = false;
}

bool ledger_clock_lacks_time(const struct ledger_clock *clock)
{
    return !clock->is_settled && !clock->is_continued;
}

bool ledger_clock_is_idle(const struct ledger_clock *clock, uint64_t monotonic_ms)
{
    return monotonic_ms - clock->stamped_ms >= LEDGER_IDLE_STAMP_MS;
}

static void set_base(struct ledger_clock *clock, uint64_t monotonic_ms, int64_t now_ms)
{
    clock->base_ms = now_ms < LIMIT_TIME_MS ? now_ms : LIMIT_TIME_MS;
    clock->base_monotonic_ms = monotonic_ms;
}

static struct ledger_stamp make_stamp(struct ledger_clock *clock, uint64_t monotonic_ms,
                                      int64_t credit_ms)
{
    int64_t now_ms = ledger_clock_peek(clock, monotonic_ms);
    clock->last_stamp_ms = now_ms < LIMIT_TIME_MS ? now_ms : LIMIT_TIME_MS;
    clock->stamped_ms = monotonic_ms;
    if (clock->owed_ms > 0) {
        clock->last_step_stamp_ms = clock->last_stamp_ms;
        clock->owed_ms = 0;
    }
    return (struct ledger_stamp){clock->last_stamp_ms, credit_ms};
}

struct ledger_stamp ledger_clock_begin_term(struct ledger_clock *clock, uint64_t monotonic_ms,
                                            const struct wall_time *wall, int64_t applied_ms)
{
    /* Start from the trusted time if it is known, or else from the last time received from a
     * leader. Never start before the last applied entry. */
    int64_t heard_ms = clock->heard_ms;
    int64_t base_ms = applied_ms;
    if (wall->is_known) {
        base_ms = wall->ms;
    } else if (heard_ms != 0) {
        base_ms = heard_ms + (int64_t)(monotonic_ms - clock->heard_monotonic_ms);
    }
    set_base(clock, monotonic_ms, base_ms > applied_ms ? base_ms : applied_ms);
    clock->is_settled = wall->is_known;
    clock->is_continued = heard_ms != 0;
    clock->last_stamp_ms = clock->base_ms;
    clock->stepped_ms = 0;
    clock->leading_ms = monotonic_ms;
    /* The credit is the time that the cluster was without a leader. If no time was received,
     * heard_ms is 0 and the credit is huge. That is harmless, because the ledger caps a credit at
     * the time since the previous entry. */
    int64_t credit_ms = clock->base_ms - heard_ms;
    if (PLANTED(CREDIT_BY_WALL_CLOCK) && clock->heard_wall_ms != 0) {
        credit_ms = wall->own_ms - clock->heard_wall_ms;
    }
    clock->is_leading = true;
    clock->heard_ms = 0;
    clock->may_announce = false;
    return make_stamp(clock, monotonic_ms, credit_ms > 0 ? credit_ms : 0);
}

void ledger_clock_barrier_applied(struct ledger_clock *clock)
{
    clock->may_announce = true;
}

void ledger_clock_applied(struct ledger_clock *clock, int64_t applied_ms)
{
    /* Followers must not learn of a step before the entry with the step's credit is applied. Until
     * then, stepped_ms is subtracted from the announced time. Clear stepped_ms once the entry for
     * the last step has been applied. */
    if (clock->owed_ms == 0 && applied_ms >= clock->last_step_stamp_ms) {
        clock->stepped_ms = 0;
    }
}

/* Returns the correction to apply now: `behind_ms`, limited to a tenth of the elapsed time in
 * either direction. */
static int64_t slew_ms(int64_t elapsed_ms, int64_t behind_ms)
{
    int64_t max_ms = elapsed_ms / SLEW_DIVISOR;
    if (PLANTED(NO_SLEW)) {
        return behind_ms;
    }
    if (behind_ms > max_ms) {
        return max_ms;
    }
    return behind_ms < -max_ms ? -max_ms : behind_ms;
}

/* Steps the base forward if the trusted time is far enough ahead. Otherwise slews it, at most once
 * per SLEW_EVERY_MS. */
static void adjust_base(struct ledger_clock *clock, uint64_t monotonic_ms,
                        const struct wall_time *wall)
{
    int64_t elapsed_ms = (int64_t)(monotonic_ms - clock->base_monotonic_ms);
    int64_t now_ms = clock->base_ms + elapsed_ms;
    int64_t behind_ms = wall->is_known ? wall->ms - now_ms : 0;
    /* At the term's first comparison with the trusted time, any lag is corrected by a step. */
    int64_t step_threshold_ms = clock->is_settled ? LIMIT_CLOCK_STEP_MS : 0;
    bool is_step = behind_ms > step_threshold_ms;
    if (is_step && ledger_clock_lacks_time(clock)) {
        clock->may_announce =
            false; /* announce no time until the entry with this step is applied */
    }
    clock->is_settled = clock->is_settled || wall->is_known;
    if (is_step) {
        clock->owed_ms += behind_ms;
        clock->stepped_ms += behind_ms;
        set_base(clock, monotonic_ms, wall->ms);
    } else if (elapsed_ms >= SLEW_EVERY_MS) {
        set_base(clock, monotonic_ms, now_ms + slew_ms(elapsed_ms, behind_ms));
    }
}

struct ledger_stamp ledger_clock_stamp(struct ledger_clock *clock, uint64_t monotonic_ms,
                                       const struct wall_time *wall, int64_t applied_ms)
{
    /* Entries of earlier terms have been applied by now, and their timestamps may be ahead of this
     * clock. */
    if (ledger_clock_peek(clock, monotonic_ms) < applied_ms) {
        set_base(clock, monotonic_ms, applied_ms);
    }
    ledger_clock_applied(clock, applied_ms);
    adjust_base(clock, monotonic_ms, wall);
    ledger_clock_received(clock, monotonic_ms, wall->own_ms,
                          ledger_clock_announced(clock, monotonic_ms));
    return make_stamp(clock, monotonic_ms, clock->owed_ms);
}
