/*
 * scan_plan.h - a list of the files that a node is using, in the order in which a scan checks them
 * for damage: the node's manifest, the log segments, the state's manifest and the state's tables.
 *
 * Threads: event loop only. Making a plan does no I/O.
 */
#ifndef NODE_SCRUB_SCAN_PLAN_H
#define NODE_SCRUB_SCAN_PLAN_H

#include "core/core.h"
#include "storage/file_check.h"

struct scan_target {
    enum file_kind kind;
    uint64_t number; /* number of the segment or table; 0 for a manifest */
    /* These three are passed on to struct file_check. For a log segment, written_bytes is the
     * length of its data, and is_growing is true if more may be appended. For a table,
     * last_sequence is its sequence number in the state database. */
    uint64_t written_bytes;
    bool is_growing;
    uint64_t last_sequence;
};

struct scan_plan {
    struct scan_target *targets; /* sorted by kind, then by number */
    size_t count;
    size_t capacity;
    uint64_t state_generation;
    char *state_path; /* NULL if the state is not open; its files are then left out */
};

void scan_plan_make(struct scan_plan *plan, const struct core *core);
void scan_plan_free(struct scan_plan *plan);

/* Returns the index of the first target at or after this file, or plan->count if there is none. */
size_t scan_plan_seek(const struct scan_plan *plan, enum file_kind kind, uint64_t number);
/* Returns the target's path for struct file_check. The caller frees it. */
char *scan_plan_path(const struct scan_plan *plan, const struct core *core, size_t index);
/* Returns true if the node still uses the target's file. Compaction, log trimming and snapshots may
 * have deleted it since the plan was made. */
bool scan_plan_is_live(const struct scan_plan *plan, const struct core *core, size_t index);

static inline bool scan_target_is_state(const struct scan_target *target)
{
    return target->kind == FILE_KIND_STATE_MANIFEST || target->kind == FILE_KIND_STATE_TABLE;
}

#endif
