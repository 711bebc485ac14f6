/*
 * storm.h - injects the faults of a schedule, records them in the history, and checks that the
 * cluster recovers. A storm is a period with one or more faults (schedule.h).
 *
 * The events :start-X and :stop-X are each recorded twice, before and after the action. The second
 * event describes what was done.
 *
 * A :not-healthy event is recorded, with a reason, in two cases:
 * - The cluster does not become healthy in time after all faults have stopped.
 * - A node exits on its own while no fault with `nodes_may_exit` is active.
 *
 * The run must then end, and the `recovery` checker reports it as invalid.
 *
 * storm_run always tries to stop all active faults before it returns.
 */
#ifndef JEPSEN_STORM_H
#define JEPSEN_STORM_H

#include "compare_digests.h"
#include "schedule.h"

enum storm_end {
    STORM_OVER,        /* completed normally */
    STORM_INTERRUPTED, /* a signal ended the wait early */
    STORM_NOT_HEALTHY, /* :not-healthy was recorded; `error` has the reason */
    STORM_BROKEN       /* the testbed failed; `error` has the reason */
};

struct storm {
    struct nemesis_context context;
    struct recorder *recorder;
    struct digests_options digests;
    uint32_t healthy_limit_ms; /* time allowed for recovery after all faults have stopped */
    struct active_fault {
        const struct nemesis *nemesis;
        void *state;
        struct random random; /* the fault's own random sequence */
    } active_fault[8];
    uint32_t active_count;
    /* Stopped faults whose `finish` must run before the next health check. */
    struct active_fault unfinished[8];
    uint32_t unfinished_count;
    /* A node that exited while no fault allowed that, or 0. */
    uint32_t exited_id;
    int exited_status;
    int64_t exited_at_ms; /* time at which that exit was noticed */
};

/* Executes `schedule`, starting now, and normally returns after at least `time_ms`. An interrupt or
 * a failure ends it earlier. */
enum storm_end storm_run(struct storm *storm, const struct schedule *schedule, int64_t time_ms,
                         struct error *error);
/* Waits until the cluster is healthy. No fault may be active. If `ignore_interrupt` is true, an
 * interrupt does not end the wait. */
enum storm_end storm_wait_healthy(struct storm *storm, bool ignore_interrupt, struct error *error);
/* Terminates all nodes at the end of a run. Records :not-healthy for each node that had already
 * exited or that does not exit cleanly. */
[[nodiscard]] bool storm_end_nodes(struct storm *storm, struct error *error);

#endif
