/*
 * timekeeping.h - of core.h, what timekeeping.c does for core.c and for who wires a core: the
 * ledger's clock (ledger_clock.h) among the nodes' wall clocks (wall_clocks.h).
 */
#ifndef NODE_CORE_TIMEKEEPING_H
#define NODE_CORE_TIMEKEEPING_H

#include "core/core.h"

/* Sets the time, credit and clocks in the header of this term's first entry, and of a later one. */
void core_stamp_lead(struct core *core, struct ledger_entry_header *header);
void core_stamp(struct core *core, struct ledger_entry_header *header);
/* The leader has applied an entry of its own term. */
void core_clocks_applied(struct core *core);
/* May commands be stamped? A leader that has no idea of the time waits until it has. */
bool core_knows_time(const struct core *core);
/* About the ledger's time now, on any node: as the leader would stamp an entry, or as it was told.
 */
int64_t core_ledger_time_ms(const struct core *core);
/* Would an entry of commands have work to do though nobody asks for one? */
bool core_wants_tick(const struct core *core);

/* How far the voters' wall clocks are ahead of ledger time; the latest of them if no majority
 * agrees. 0 if either is unknown. */
int64_t core_wall_offset_ms(const struct core *core);

/* Below version 5, the ledger refuses a requested_at that is far ahead of ledger time, although the
 * sender's clock may be the right one. So the leader replaces a requested_at in (after_ms,
 * until_ms] by mean_ms. That field is not part of a request's hash.
 *
 * Following the step purges request ids early. So this applies only to commands whose retries are
 * recognized by their order, and only if the order outlasts the step. */
struct request_times {
    int64_t after_ms;
    int64_t until_ms;
    int64_t mean_ms;
};
struct request_times core_request_times(const struct core *core);

struct time_change {
    int64_t from_ms;
    int64_t to_ms; /* equal to from_ms if there is no step to follow */
};
/* Makes the leader's next entry follow the voters' clocks. If expected_ms is not 0, they must show
 * that time. Returns false, with the reason, if nothing has changed. */
bool core_confirm_time(struct core *core, int64_t expected_ms, struct time_change *change,
                       struct error *why);

/* A message for the clocks: PEER_PING, PEER_PONG. */
void core_clocks_receive(struct core *core, uint64_t peer_id, const struct peer_message *message);
/* An append of the leader's has been received. */
void core_clocks_heard_leader(struct core *core, int64_t ledger_time_ms);
/* Asks the others, and warns. */
void core_clocks_upkeep(struct core *core);

/* How far a member's wall clock is ahead of this node's; false: not heard of lately. */
bool core_clock_offset(const struct core *core, uint64_t id, int64_t *offset_ms);
/* What an operator should know of this node's clock; empty: nothing. */
#define CLOCK_WARNING_BYTES 320
void core_clock_warning(const struct core *core, char text[CLOCK_WARNING_BYTES]);

#endif
