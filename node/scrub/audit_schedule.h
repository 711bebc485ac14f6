/*
 * audit_schedule.h - decides when the scrubber audits the records (core/repair/digest_audit.h), and
 * limits the audit to --scrub-rate.
 *
 * The members of a cluster delay their audits by different amounts, so that a quorum is rarely
 * auditing at once. An audit that is cancelled stays due, and begins again.
 *
 * Threads: event loop only.
 */
#ifndef NODE_SCRUB_AUDIT_SCHEDULE_H
#define NODE_SCRUB_AUDIT_SCHEDULE_H

#include "core/core.h"

/* Zero-initialized. */
struct audit_schedule {
    struct digest_audit audit;   /* must be the first member */
    _Atomic uint64_t rate_bytes; /* per second; also read in the pool */
    _Atomic uint64_t read_bytes; /* total since the node started; written in the pool */
    uint64_t begun_bytes;        /* read_bytes when the latest audit began */
    uint64_t planned_generation; /* the state for which an audit was last planned, or 0 */
    bool is_planned;
    /* Times on the monotonic clock. */
    uint64_t due_ms;
    uint64_t begun_ms;
};

/* Plans an audit, unless one is planned already. The state must be open. */
void audit_schedule_plan(struct audit_schedule *schedule, const struct core *core,
                         uint64_t interval_ms, uint64_t rate_bytes);
/* Starts the audit if it is due and can run. Returns true while it is running. */
bool audit_schedule_run(struct audit_schedule *schedule, struct core *core, uint64_t rate_bytes);

#endif
