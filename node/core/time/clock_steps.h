/*
 * clock_steps.h - tells a step of the wall clocks from elapsed time, and holds it back.
 *
 * Every node continues the last ledger time that it knew on its monotonic clock. If the time of the
 * majority (wall_clocks.h) differs from that by more than LIMIT_CLOCK_STEP_MS, the clocks were set.
 * A leader ignores the step until it has lasted CLOCK_STEP_WAIT_MS or an operator confirms it.
 * Followers time the step too, so an election neither ends the wait nor restarts it.
 *
 * A node that starts takes the time of the first peer that has one. If there is none, it cannot
 * tell a step from an outage, and accepts the time of the majority.
 *
 * Pure: all clocks are passed in. Threads: the loop's. Units: milliseconds.
 */
#ifndef NODE_CORE_CLOCK_STEPS_H
#define NODE_CORE_CLOCK_STEPS_H

#include "wall_clocks.h"

/* Zero-initialize. */
struct clock_steps {
    bool knows_time;
    int64_t ledger_offset_ms; /* ledger time minus the monotonic clock */
    bool is_pending;
    bool is_confirmed;
    uint64_t since_ms;      /* monotonic: when the pending step was first seen */
    int64_t wall_offset_ms; /* the majority's time minus the monotonic clock, while it is pending */
};

/* Records the current ledger time, which is not 0. */
void clock_steps_set_time(struct clock_steps *steps, uint64_t monotonic_ms, int64_t ledger_ms);
/* The ledger time that was last recorded, plus the elapsed time; 0 if there is none. */
int64_t clock_steps_time(const struct clock_steps *steps, uint64_t monotonic_ms);

/* Starts or ends the wait. Another step during the wait starts it again. */
void clock_steps_observe(struct clock_steps *steps, uint64_t monotonic_ms,
                         const struct wall_time *wall);
/* How much longer the pending step is held back; 0 if there is none or it may be followed. */
uint64_t clock_steps_wait_ms(const struct clock_steps *steps, uint64_t monotonic_ms);
/* The time that a leader follows: `wall`, or ledger time itself while a step is held back. If
 * ledger time can be set back, a step back is held back until that is done. Slowing down for wrong
 * clocks would make the times of clients with right ones lie in the future. */
struct wall_time clock_steps_filter(const struct clock_steps *steps, uint64_t monotonic_ms,
                                    struct wall_time wall, bool can_rewind);

#endif
