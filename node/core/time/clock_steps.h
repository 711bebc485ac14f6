/*
 * clock_steps.h - detects a step (a sudden jump) of the wall clocks, and delays its effect on
 * ledger time.
 *
 * Ledger time is the cluster's replicated clock. It normally follows the "majority's time", which
 * is derived from the voters' wall clocks (wall_clocks.h).
 *
 * Every node extrapolates the last known ledger time with its monotonic clock. If the majority's
 * time differs from the result by more than LIMIT_CLOCK_STEP_MS, the wall clocks have stepped. A
 * leader ignores the step until it has lasted CLOCK_STEP_WAIT_MS or an operator confirms it.
 * Followers also measure how long the step has lasted, so an election neither ends the wait nor
 * restarts it.
 *
 * A starting node takes the ledger time of the first peer that knows it. If no peer does, the node
 * cannot distinguish a step from an outage, and accepts the majority's time.
 *
 * The functions read no clock, and run on the event loop. Times are in milliseconds.
 */
#ifndef NODE_CORE_CLOCK_STEPS_H
#define NODE_CORE_CLOCK_STEPS_H

#include "wall_clocks.h"

/* Zero-initialize. */
struct clock_steps {
    /* True once a ledger time has been recorded. */
    bool knows_time;
    int64_t ledger_offset_ms; /* ledger time minus the monotonic clock */
    /* True if the wall clocks have stepped, and ledger time has not followed yet. */
    bool is_pending;
    /* True if an operator has confirmed the pending step. */
    bool is_confirmed;
    uint64_t since_ms;      /* monotonic time at which the pending step was first seen */
    int64_t wall_offset_ms; /* the majority's time minus the monotonic clock */
};

/* Records the current ledger time, which must be positive. */
void clock_steps_set_time(struct clock_steps *steps, uint64_t monotonic_ms, int64_t ledger_ms);
/* Returns the last recorded ledger time plus the time elapsed since, or 0 if none was recorded. */
int64_t clock_steps_time(const struct clock_steps *steps, uint64_t monotonic_ms);

/* Compares the majority's time with ledger time, and starts or ends the wait for a step. Another
 * step during the wait restarts it. */
void clock_steps_observe(struct clock_steps *steps, uint64_t monotonic_ms,
                         const struct wall_time *wall);
/* Returns the remaining wait for the pending step. Returns 0 if there is no step, or if ledger time
 * may already follow the step. */
uint64_t clock_steps_wait_ms(const struct clock_steps *steps, uint64_t monotonic_ms);
/*
 * Returns the time that a leader should follow. This is `wall`, with `ms` replaced by ledger time
 * while a step is being ignored.
 *
 * `can_rewind` means that an operator can set ledger time back. A backward step is then ignored
 * until the operator does so. The alternative is to slow ledger time down until it matches the
 * clocks. That would be harmful if the voters' clocks are wrong, because timestamps from clients
 * with correct clocks would then appear to be in the future.
 */
struct wall_time clock_steps_filter(const struct clock_steps *steps, uint64_t monotonic_ms,
                                    struct wall_time wall, bool can_rewind);

#endif
