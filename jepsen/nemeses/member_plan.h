/*
 * member_plan.h - carries out a series of membership changes as an operator would, while other
 * faults may be active.
 *
 * A plan is a list of steps that run in order. Each call of member_plan_advance works on the
 * current step for a limited time. The cluster may refuse the step, for example because it has no
 * quorum or the new node is still catching up. The next call then retries it.
 *
 * A leaving node is removed from the cluster and then wiped, unless it was wiped earlier. In
 * between it runs for two seconds, in which it must not serve its clients outdated data. A joining
 * node gets a new id and a new disk, and becomes a voter when it has caught up. Once it has a
 * state, it first serves readers as a standby for two seconds.
 *
 * Only the nemesis thread may call these functions. They fail on testbed errors. Only
 * member_plan_finish also fails if the cluster keeps refusing a step.
 */
#ifndef JEPSEN_MEMBER_PLAN_H
#define JEPSEN_MEMBER_PLAN_H

#include "nemesis_helpers.h"

#define MEMBER_PLAN_STEPS 16

struct member_plan {
    struct {
        bool joins;  /* true for a join, false for a removal */
        uint32_t id; /* node id; 0 for a join whose node has not been created yet */
    } steps[MEMBER_PLAN_STEPS];
    uint32_t count;
    uint32_t done;         /* number of completed steps */
    int64_t promote_at_ms; /* when to promote the joining node; 0 until it has a state */
    int64_t wipe_at_ms;    /* when to wipe the currently leaving node; 0 until it is removed */
    char refusal[256];     /* the cluster's most recent error message */
};

/* Returns true if there are hosts for `joins` more nodes. Otherwise notes that the fault is skipped
 * in `value`, the text of the fault's history event. A long run can use up all hosts
 * (nodes_max_id), because each joining node gets a new id, and each id has its own host. */
bool member_plan_has_hosts(struct nemesis_context *context, uint32_t joins, struct buffer *value);
/* These two functions append a step to the plan. */
void member_plan_join(struct member_plan *plan);
void member_plan_leave(struct member_plan *plan, uint32_t id);
/* Works on the plan until `until` steps are done or about `timeout_ms` has passed. A timeout is not
 * an error. */
[[nodiscard]] bool member_plan_advance(struct nemesis_context *context, struct member_plan *plan,
                                       uint32_t until, uint32_t timeout_ms, struct error *error);
/* Time limit of member_plan_finish, which completes the plan after all faults have stopped. */
#define MEMBER_PLAN_FINISH_MS 120000
[[nodiscard]] bool member_plan_finish(struct nemesis_context *context, struct member_plan *plan,
                                      struct error *error);
/* Writes the nodes that have left and joined, and the number of remaining steps (:open). Example:
 *   {:left ["n1"] :joined ["n4"] :open 1} */
void member_plan_write(struct buffer *out, const struct nemesis_context *context,
                       const struct member_plan *plan);

#endif
