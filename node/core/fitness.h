/*
 * fitness.h - what a node knows about its own ability to lead, and about that of the other members
 * (Raft rule 18).
 *
 * Each node sends every member a report (struct peer_fitness) several times a second. A report
 * counts for one stall timeout. Without one, a node's condition is unknown: it is no witness, but
 * it is not unfit either.
 */
#ifndef NODE_CORE_FITNESS_H
#define NODE_CORE_FITNESS_H

#include "base/limits.h"
#include "raft/replica.h"

struct core;

#define FITNESS_REPORT_MS 250

/* The numbers are part of the peer protocol. */
enum step_down_reason {
    STEP_DOWN_NONE = 0,
    STEP_DOWN_STATE = 1, /* the leader's state was stalled */
    STEP_DOWN_PORT = 2,  /* no other voter could reach the leader's client port */
};

struct step_down {
    enum step_down_reason reason;
    uint64_t node_id;
    uint64_t at_ms;
};

/* Counts for how long an index has stood still although it should have advanced. */
struct standstill {
    uint64_t index;
    uint64_t ms;
};

struct fitness {
    struct fitness_report {
        uint64_t peer_id; /* 0 if the slot is free */
        uint64_t received_ms;
        struct peer_fitness content;
    } reports[LIMIT_NODES];
    struct peer_probes probes; /* this node's own; set by the core's owner */
    uint64_t witnessed_index;  /* the highest applied index that another voter has reported */
    uint64_t upkeep_ms;
    /* Two samples of the commit index. A member that keeps up has reported the older one. */
    uint64_t older_commit_index;
    uint64_t newer_commit_index;
    uint64_t sampled_ms;
    struct standstill state;    /* the applied index, while committed entries wait */
    struct standstill commands; /* the applied index of a leader, while any entries wait */
    uint64_t sent_ms;
    enum peer_condition sent_condition;
    struct step_down last_step_down; /* of any member */
};

void fitness_receive(struct core *core, uint64_t peer_id, const struct peer_fitness *report);
/* Detects a stalled state, updates the replica, and sends the reports that are due. */
void fitness_upkeep(struct core *core);
/* The core's owner stores the results of its probes here. */
struct peer_probes *fitness_probes(struct core *core);
const struct step_down *fitness_last_step_down(const struct core *core);

/* Returns how long the state has applied nothing, or 0 unless it is stalled. */
uint64_t fitness_state_stalled_ms(const struct core *core);
/* Returns how long this leader has applied none of its pending entries, whatever the cause, or 0 if
 * that is less than REPLICA_STALLED_TIMEOUTS. */
uint64_t fitness_commands_stalled_ms(const struct core *core);
/* Returns the number of unapplied entries up to older_commit_index. */
uint64_t fitness_backlog(const struct core *core);

/* Returns the member's current report, or NULL if there is none. */
const struct peer_fitness *fitness_of(const struct core *core, uint64_t id);
/* Returns false, and sets `why`, if the member reports that it is unfit. */
[[nodiscard]] bool fitness_may_lead(const struct core *core, uint64_t id, struct error *why);
/* Returns true if the member reports that its records do not match their digest. */
bool fitness_has_mismatch(const struct core *core, uint64_t id);
/* Ranks a member as this leader's successor, which serves only once it has applied the whole log.
 * Returns the applied index of a member that reports a backlog. Otherwise returns the match index,
 * which reveals a member that has failed since its last report. */
uint64_t fitness_progress(const struct core *core, uint64_t id);

enum reachability { REACHABILITY_UNKNOWN, REACHABLE, UNREACHABLE };
/* Returns REACHABLE if any other voter reaches the node's client port, and UNREACHABLE if all
 * that have probed it have failed. */
enum reachability fitness_reachability(const struct core *core, uint64_t id);

#endif
