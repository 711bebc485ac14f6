/*
 * disk_scan.h - one pass over a node's files that verifies their checksums on disk and reports
 * damage to the core (core/repair/damage.h). The scrubber runs a scan at a limited rate, and the
 * Verify method runs one at full speed.
 *
 * A scan covers the files that were in use when it began. Each step reads a few megabytes in the
 * thread pool. The scan refers to files only by path, so the log may be trimmed and the state
 * replaced while it runs.
 *
 * Threads: event loop only. Errors: no error during a scan stops the node.
 */
#ifndef NODE_SCRUB_DISK_SCAN_H
#define NODE_SCRUB_DISK_SCAN_H

#include "scan_plan.h"

/* A point at which a scan can resume. `kind` and `number` identify a file, and `offset` is a
 * position in that file. */
struct scan_position {
    uint64_t state_generation;
    enum file_kind kind;
    uint64_t number;
    uint64_t offset;
};

struct disk_scan {
    struct pool_work work; /* must be the first member */
    struct core *core;
    /* Called after each step, with `result`, `error` and `step_bytes` set. It may start the next
     * step, or free the scan. */
    void (*on_step)(struct disk_scan *scan);
    enum check_result result;
    struct error error;
    uint64_t step_bytes;

    uint64_t read_bytes;
    uint64_t damaged_files;
    /* The number of files whose check failed for a reason other than damage. */
    uint64_t unchecked_files;

    struct scan_plan plan;
    size_t index; /* index of the current file in plan.targets */
    char *path;
    struct file_check check;
};

/* Initializes a scan. `from` is a position at which to resume an earlier scan, or NULL to check all
 * files. */
void disk_scan_begin(struct disk_scan *scan, struct core *core, const struct scan_position *from,
                     void (*on_step)(struct disk_scan *scan));
/* Frees a scan, which must have no step running. A zeroed scan is allowed. */
void disk_scan_free(struct disk_scan *scan);

bool disk_scan_is_finished(const struct disk_scan *scan);
/* Returns the position at which the next step begins. The scan must not be finished. */
struct scan_position disk_scan_position(const struct disk_scan *scan);
/* Starts the next step of an unfinished scan. Returns false if the thread pool refuses the step, in
 * which case `on_step` is not called. */
[[nodiscard]] bool disk_scan_step(struct disk_scan *scan, struct error *error);

#endif
