/* clock_steps.c - detects a step (a sudden jump) of the wall clocks, and delays its effect on
 * ledger time. See clock_steps.h. Wall time and ledger time are both kept as offsets from the
 * monotonic clock. These offsets stay nearly constant unless a clock is set. */
#include "clock_steps.h"

#include <assert.h>
#include <stdlib.h>

#include "base/planted.h"

int64_t clock_steps_time(const struct clock_steps *steps, uint64_t monotonic_ms)
{
    return steps->knows_time ? (int64_t)monotonic_ms + steps->ledger_offset_ms : 0;
}

void clock_steps_set_time(struct clock_steps *steps, uint64_t monotonic_ms, int64_t ledger_ms)
{
    assert(ledger_ms > 0);
    steps->knows_time = true;
    steps->ledger_offset_ms = ledger_ms - (int64_t)monotonic_ms;
}

void clock_steps_observe(struct clock_steps *steps, uint64_t monotonic_ms,
                         const struct wall_time *wall)
{
    if (!wall->is_known || !steps->knows_time) {
        return;
    }
    int64_t offset_ms = wall->ms - (int64_t)monotonic_ms;
    /* The wait starts now if no step was pending, or if the clocks have jumped again since the
     * previous call. */
    if (!steps->is_pending || llabs(offset_ms - steps->wall_offset_ms) > LIMIT_CLOCK_STEP_MS) {
        steps->since_ms = monotonic_ms;
        steps->is_confirmed = false;
    }
    steps->wall_offset_ms = offset_ms;
    steps->is_pending = llabs(offset_ms - steps->ledger_offset_ms) > LIMIT_CLOCK_STEP_MS;
}

uint64_t clock_steps_wait_ms(const struct clock_steps *steps, uint64_t monotonic_ms)
{
    uint64_t waited_ms = monotonic_ms - steps->since_ms;
    if (!steps->is_pending || steps->is_confirmed || waited_ms >= CLOCK_STEP_WAIT_MS) {
        return 0;
    }
    return CLOCK_STEP_WAIT_MS - waited_ms;
}

struct wall_time clock_steps_filter(const struct clock_steps *steps, uint64_t monotonic_ms,
                                    struct wall_time wall, bool can_rewind)
{
    if (!wall.is_known || !steps->is_pending || PLANTED(STEP_FOLLOWED_AT_ONCE)) {
        return wall;
    }
    int64_t ledger_ms = clock_steps_time(steps, monotonic_ms);
    /* Keep ignoring a backward step, even after the wait, in two cases:
     * - `can_rewind` is set. It is then left to an operator to set ledger time back.
     * - The nodes' clocks disagree. The step may then come from a single slow clock. */
    bool is_ignored = wall.ms < ledger_ms && (can_rewind || !wall.is_agreed);
    if (is_ignored || clock_steps_wait_ms(steps, monotonic_ms) > 0) {
        wall.ms = ledger_ms;
    }
    return wall;
}
