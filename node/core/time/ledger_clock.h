/*
 * ledger_clock.h - the clock from which a leader timestamps log entries.
 *
 * This clock never goes back. Its value is called ledger time here, although it also includes the
 * total by which operators have set ledger time back ("stored time" in timekeeping.c). It advances
 * with the monotonic clock from a base value. It is slewed (gradually adjusted) toward the trusted
 * time (wall_clocks.h) by at most 10% of the elapsed time. A jump of the leader's wall clock
 * therefore does not become a jump of ledger time. If ledger time is ahead of all wall clocks, it
 * runs at 90% speed until they catch up. docs/internals/replication.md explains the design.
 *
 * In two cases the clock jumps, which is called a step. Its base is then set to the trusted time,
 * or to the last timestamp if that is later:
 * - A term begins. If the trusted time is still unknown, the clock continues from the last ledger
 *   time that this node received, and sets the base once the trusted time is known.
 * - The trusted time is more than LIMIT_CLOCK_STEP_MS ahead. The caller delays such a step for a
 *   while (clock_steps.h).
 *
 * A hold is a stock reservation that expires. Time without a leader must not count toward a hold's
 * expiry. An entry can therefore carry a credit, a duration by which all holds are extended. The
 * credit in a new leader's first entry is that entry's timestamp minus the last ledger time
 * received from a leader. It does not matter whether an outage or a clock difference caused this
 * gap. Each later step is credited in full. Credits are differences of ledger time, never of a
 * node's wall clock.
 *
 * The functions read no clock, and run on the event loop. Times are in milliseconds.
 */
#ifndef NODE_LEDGER_CLOCK_H
#define NODE_LEDGER_CLOCK_H

#include "wall_clocks.h"

/* Zero-initialize before use. */
struct ledger_clock {
    int64_t last_stamp_ms;
    int64_t base_ms; /* ledger time at base_monotonic_ms */
    uint64_t base_monotonic_ms;
    uint64_t stamped_ms; /* monotonic time of the last timestamp */
    bool is_leading;
    bool may_announce; /* the first entry of this term has been applied */
    bool is_continued; /* the term began with a ledger time received from a leader */
    bool is_settled;   /* the base has been compared with the trusted time in this term */
    int64_t owed_ms;   /* credit for the next entry to carry */
    /* The sum of this term's steps whose log entries are not yet known to be applied. */
    int64_t stepped_ms;
    int64_t last_step_stamp_ms; /* timestamp of the entry that credited the last step */
    uint64_t leading_ms;        /* monotonic time of the last call of ledger_clock_still_leading */
    int64_t heard_ms; /* last ledger time announced by a leader (possibly this node), or 0 */
    uint64_t heard_monotonic_ms; /* monotonic time of that announcement */
    int64_t heard_wall_ms;       /* local wall clock at that time; used only by a planted bug */
};

/* The time and credit for an entry's header. */
struct ledger_stamp {
    int64_t time_ms;
    int64_t credit_ms;
};

/* Records the ledger time that the leader announced. If `announced_ms` is 0, the leader has no time
 * to announce yet. That clears the previous value, because the new leader may have started from a
 * later time. */
void ledger_clock_received(struct ledger_clock *clock, uint64_t monotonic_ms, int64_t own_wall_ms,
                           int64_t announced_ms);

/* Records that this node is still the leader. Call it periodically, so that an idle period is not
 * mistaken for an outage. Each call confirms the leadership only up to the previous call. Since
 * then, the process may have been paused and lost leadership without knowing it. */
void ledger_clock_still_leading(struct ledger_clock *clock, uint64_t monotonic_ms);
/* Records that this node's term as leader has ended. A new term starts with
 * ledger_clock_begin_term. */
void ledger_clock_end_term(struct ledger_clock *clock);

/*
 * Starts the clock on a new leader, and returns the stamp for the term's first entry. `applied_ms`
 * is the timestamp of the last applied entry, or 0 if there is none.
 *
 * The log may hold unapplied entries with later timestamps. This is safe, because the ledger never
 * lets its time go back, and caps the credit at the time since the previous entry.
 *
 * A node that has received no ledger time since it started credits the whole time since the
 * previous entry. This credit can be too large, because a leader may have been active for part of
 * that time. The excess is small, because a leader writes an entry every LEDGER_IDLE_STAMP_MS while
 * holds exist.
 */
struct ledger_stamp ledger_clock_begin_term(struct ledger_clock *clock, uint64_t monotonic_ms,
                                            const struct wall_time *wall, int64_t applied_ms);

/* Records that the term's first entry has been applied. That entry is called the barrier. The
 * timestamp passed to ledger_clock_applied cannot identify it: if the wall clocks are behind or
 * unknown, that entry may have the same timestamp as earlier ones. */
void ledger_clock_barrier_applied(struct ledger_clock *clock);

/* Records the timestamp of an applied entry. If that entry carried the last step, the step can no
 * longer be lost. */
void ledger_clock_applied(struct ledger_clock *clock, int64_t applied_ms);

/* Returns the stamp for the leader's next entry. */
struct ledger_stamp ledger_clock_stamp(struct ledger_clock *clock, uint64_t monotonic_ms,
                                       const struct wall_time *wall, int64_t applied_ms);
/* Returns the current ledger time: ledger_clock_announced on a leader, and the last announced time
 * plus the elapsed time on other nodes. Returns 0 if it is unknown. */
int64_t ledger_clock_now(const struct ledger_clock *clock, uint64_t monotonic_ms);
/* Returns the approximate timestamp of the leader's next entry. */
int64_t ledger_clock_peek(const struct ledger_clock *clock, uint64_t monotonic_ms);
/*
 * Returns the ledger time that a leader announces to its followers.
 *
 * A jump in time is announced only after the entry that carries its credit is applied. Otherwise
 * the entry could be lost while the followers keep the later time, and holds would expire early. So
 * the result is 0 until the term's first entry is applied, and it excludes steps whose entries are
 * not applied yet.
 *
 * The result is also 0 while ledger_clock_lacks_time is true, because followers would otherwise
 * mistake the end of an outage for a step.
 */
int64_t ledger_clock_announced(const struct ledger_clock *clock, uint64_t monotonic_ms);
/* Returns true if the leader has written no entry for LEDGER_IDLE_STAMP_MS. It should then write
 * one if holds exist. */
bool ledger_clock_is_idle(const struct ledger_clock *clock, uint64_t monotonic_ms);
/* Returns true if the leader has neither the trusted time nor a time from an earlier leader. Such a
 * leader does not know the time, and must not timestamp commands. */
bool ledger_clock_lacks_time(const struct ledger_clock *clock);

#endif
