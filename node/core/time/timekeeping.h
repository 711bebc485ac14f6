/*
 * timekeeping.h - the core's time functions. They connect the leader's clock (ledger_clock.h) with
 * the nodes' wall clocks (wall_clocks.h).
 *
 * Ledger time is the time that the leader writes into log entries. It normally tracks the voters'
 * wall clocks, but does not follow at once if those clocks jump.
 */
#ifndef NODE_CORE_TIMEKEEPING_H
#define NODE_CORE_TIMEKEEPING_H

#include "core/core.h"

/* These functions set the time, the clock fields and the outage credit in an entry's header. The
 * credit extends all stock reservations by the time spent without a leader (ledger_clock.h).
 * core_stamp_first_entry is for the first entry of a term, and core_stamp for later ones. */
void core_stamp_first_entry(struct core *core, struct ledger_entry_header *header);
void core_stamp(struct core *core, struct ledger_entry_header *header);
/* Updates the clock after the leader has applied an entry of its own term. */
void core_clocks_applied(struct core *core);
/* Returns true if the leader knows the time. Commands wait until it does. */
bool core_knows_time(const struct core *core);
/* Returns the approximate current ledger time. Works on any node. */
int64_t core_ledger_time_ms(const struct core *core);
/* Returns true if the leader should write an entry even without commands, because scheduled work is
 * due or ledger time needs an update. */
bool core_wants_tick(const struct core *core);

/* Returns how far the voters' wall clocks are ahead of ledger time, or 0 if either is unknown. If
 * no majority agrees, uses the clock that is furthest ahead. */
int64_t core_wall_offset_ms(const struct core *core);

/*
 * A workaround for ledger versions below 5, which refuse a client timestamp (requested_at) that is
 * far ahead of ledger time. If ledger time lags behind the wall clocks, they would refuse even a
 * correct timestamp. The leader therefore replaces any requested_at in the range (after_ms,
 * until_ms] with replacement_ms, the current ledger time. A retry still matches the original
 * request, because requested_at is not part of a request's hash.
 *
 * The replacement has a drawback. When ledger time later jumps forward to match the clocks, the
 * request looks old, and its request id is purged early. A retry can then be recognized only by its
 * order id. The leader therefore replaces the time only if both of these hold:
 * - The command is identified by an order id.
 * - The coming jump is so small that the order will not be purged too.
 */
struct request_times {
    int64_t after_ms;
    int64_t until_ms;
    int64_t replacement_ms;
};
struct request_times core_request_times(const struct core *core);

/* Ledger time before and after core_confirm_time. */
struct time_change {
    int64_t from_ms;
    int64_t to_ms; /* equal to from_ms if the wall clocks have not jumped */
};
/* Accepts a jump of the voters' wall clocks: the leader's next entry sets ledger time to their
 * time. If `expected_ms` is not 0, the clocks must be within LIMIT_CLOCK_STEP_MS of that time. On
 * failure, returns false, sets `why` and changes nothing. */
[[nodiscard]] bool core_confirm_time(struct core *core, int64_t expected_ms,
                                     struct time_change *change, struct error *why);

/* Handles a PEER_PING or PEER_PONG message. */
void core_clocks_receive(struct core *core, uint64_t peer_id, const struct peer_message *message);
/* Records the ledger time from the leader's AppendEntries message. */
void core_clocks_leader_time(struct core *core, int64_t ledger_time_ms);
/* Pings the other members for their clocks, and logs a warning about clock problems. */
void core_clocks_upkeep(struct core *core);

/* Gets how far a member's wall clock is ahead of this node's. Returns false if there is no recent
 * reading. */
bool core_clock_offset(const struct core *core, uint64_t id, int64_t *offset_ms);
/* core_clock_warning describes a clock problem for the operator. The text is empty if there is
 * none. */
#define CLOCK_WARNING_BYTES 320
void core_clock_warning(const struct core *core, char text[CLOCK_WARNING_BYTES]);

#endif
