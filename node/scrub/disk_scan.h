/*
 * disk_scan.h - one pass over a node's files that verifies their checksums on the disk and reports
 * damage to the core (core/damage.h). The scrubber paces one; Verify runs one at full speed.
 *
 * A scan covers the files that were in use when it began. Each step reads a few megabytes in the
 * pool. It uses paths only, so the log may be trimmed and the state replaced meanwhile.
 *
 * Threads: the loop's. Errors: nothing that a scan meets ends the node.
 */
#ifndef NODE_SCRUB_DISK_SCAN_H
#define NODE_SCRUB_DISK_SCAN_H

#include "scan_plan.h"

struct scan_position {
    uint64_t state_generation;
    enum file_kind kind;
    uint64_t number;
    uint64_t offset;
};

struct disk_scan {
    struct pool_work work; /* first */
    struct core *core;
    /* Called after each step, with `result`, `error` and `step_bytes` set. It may start the next
     * step, or free the scan. */
    void (*stepped)(struct disk_scan *scan);
    enum check_result result;
    struct error error;
    uint64_t step_bytes;

    uint64_t read_bytes;
    uint64_t damaged_files;
    uint64_t unchecked_files;

    struct scan_plan plan;
    size_t index; /* of the current target */
    char *path;
    struct file_check check;
};

/* `from` is a position of an earlier scan, or NULL to check everything. */
void disk_scan_begin(struct disk_scan *scan, struct core *core, const struct scan_position *from,
                     void (*stepped)(struct disk_scan *scan));
/* No step may be running. A zeroed scan is allowed. */
void disk_scan_free(struct disk_scan *scan);

bool disk_scan_is_finished(const struct disk_scan *scan);
/* The following two require a scan that is not finished. */
struct scan_position disk_scan_position(const struct disk_scan *scan);
/* Returns false if the pool refuses the step; `stepped` is then not called. */
bool disk_scan_step(struct disk_scan *scan, struct error *error);

#endif
