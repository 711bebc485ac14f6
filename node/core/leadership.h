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

/* Call it after fitness_upkeep. */
void leadership_upkeep(struct core *core);

#endif
