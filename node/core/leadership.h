/*
 * leadership.h - chooses the target of a leadership transfer, and makes a leader that cannot serve
 * step down (Raft rule 18). core.h declares the transfer functions.
 */
#ifndef NODE_CORE_LEADERSHIP_H
#define NODE_CORE_LEADERSHIP_H

#include "fitness.h"

/* No leader steps down for this long after any member has. If the cause is the load, the next
 * leader would otherwise step down too. Only a node that gave way for its port may repeat that. */
#define STEP_DOWN_GAP_MS 60000

struct leadership {
    /* When this node's client port was last reachable, or no voter's was. */
    uint64_t port_ok_ms;
    struct step_down attempt; /* the last transfer that this node began in order to step down */
    uint64_t attempt_term;    /* 0 once that transfer has ended */
    uint64_t state_step_downs;
};

/* Returns the reachable voter with the fewest drawbacks (leadership.c), and among equals the one
 * with the most progress, or 0 if there is none. `is_candidate` restricts the choice, unless it is
 * NULL. */
uint64_t leadership_best_successor(const struct core *core,
                                   bool (*is_candidate)(const struct core *core, uint64_t id),
                                   uint64_t (*progress_of)(const struct core *core, uint64_t id));
/* Returns true if the next entry that the member needs is no longer in this leader's log. */
bool leadership_needs_snapshot(const struct core *core, uint64_t id);

/* Call it after fitness_upkeep. */
void leadership_upkeep(struct core *core);

#endif
