/*
 * catalog.h - the contents of an archive, and the points that can be restored from it.
 *
 * A timeline is the history of one cluster, and has that cluster's id. A point can be restored if
 * the timeline has a base backup at or before it, and every log entry in between. The log is stored
 * in segments, which may overlap. Each timeline also has an origin object, which identifies its
 * cluster and gives its position among the timelines. docs/internals/archive.md describes the
 * objects.
 *
 * Times are ledger times in Unix milliseconds, unless noted. Errors are reported as described in
 * store.h.
 */
#ifndef ARCHIVE_CATALOG_H
#define ARCHIVE_CATALOG_H

#include "archive/store.h"

struct archive_base {
    uint64_t index;   /* the last log entry in the backup */
    int64_t time_ms;  /* an upper bound on the time of that entry */
    int64_t taken_ms; /* when the backup was taken, by the archiver's wall clock */
    uint64_t node_id; /* the node that the backup was copied from */
    uint64_t bytes;   /* total size of the files, including shared ones */
};

struct archive_segment {
    uint64_t first_index;
    uint64_t last_index;
    uint64_t last_term;
    int64_t last_ms;
    uint64_t writer; /* random id of the archiver process that wrote the segment */
    bool is_start;   /* true if the archiver did not have the preceding entry */
    uint64_t bytes;  /* size of the stored object */
};

/* A step is a place in the log where an operator set ledger time back. */
struct archive_step {
    uint64_t index; /* the first entry with the new time */
    int64_t from_ms;
    int64_t to_ms;
};

/* Consecutive indexes that can all be restored. */
struct archive_range {
    uint64_t first_index;
    uint64_t last_index;
    int64_t first_ms;
    int64_t last_ms;
    /* The last index of the gap that follows this range, or 0 if no gap follows. The indexes in a
     * gap cannot be restored. */
    uint64_t gap_last_index;
    /* True if a lost segment caused the gap, false if the archiver fell behind. */
    bool is_log_missing;
};

struct archive_timeline {
    uint64_t id;
    /* The order in which the timeline was added to the archive, starting at 1. It is 0 if the
     * timeline's origin object is lost. */
    uint64_t sequence;
    /* The timeline that this one was created from by a restore or a forced recovery, or 0. */
    uint64_t predecessor;
    /* The id and the incarnation (the random id of a data directory) of one node, as registered in
     * the ledger. This pair, called the witness, distinguishes this cluster from a re-created
     * cluster with the same id. */
    uint64_t witness_node_id;
    uint64_t witness_incarnation;
    uint64_t creator;    /* random id of the archiver process that stored the origin */
    uint64_t last_index; /* highest index in any base backup or segment, or 0 */
    bool is_abandoned;   /* if true, a restore uses this timeline only on request */
    bool has_fork;       /* true if the timeline has a fork object (see divergence.c) */
    /* The id of a later timeline that this one diverges from, or 0. This timeline diverges if it
     * accepted commands after the later one was created. Set only by archive_divergence_find. */
    uint64_t diverges_from;
    /* The time when a later timeline was created, or 0. Set only by archive_divergence_find. */
    int64_t replaced_ms;

    struct archive_base *bases; /* sorted by index */
    size_t base_count;
    struct archive_segment *segments; /* sorted by first index, then longest first */
    size_t segment_count;
    struct archive_range *ranges; /* sorted by index */
    size_t range_count;
    struct archive_step *steps; /* sorted by index; excludes steps outside the ranges */
    size_t step_count;
    /* Nonzero if a step object is lost and the step's position is unknown. Ledger time was set back
     * at or before this index. */
    uint64_t lost_step_index;
};

struct archive_catalog {
    struct archive_timeline *timelines; /* sorted by sequence */
    size_t timeline_count;
    uint64_t last_index; /* the highest index in any timeline */
};

/* Builds the catalog by listing the archive. Fails with ERROR_PRECONDITION if the destination is
 * not an archive. The caller frees the catalog, even after a failure. */
[[nodiscard]] bool archive_catalog_load(struct archive_store *store,
                                        struct archive_catalog *catalog, struct error *error);
void archive_catalog_free(struct archive_catalog *catalog);
/* Returns the timeline with this id, or NULL. */
const struct archive_timeline *archive_catalog_find(const struct archive_catalog *catalog,
                                                    uint64_t id);

bool archive_lists_base(const struct archive_timeline *timeline, const struct archive_base *base);
bool archive_has_diverged(const struct archive_catalog *catalog);
/* Returns the latest timeline that is not abandoned, or NULL if there is none. */
const struct archive_timeline *archive_current_timeline(const struct archive_catalog *catalog);

/* ---- restore points ---- */

/* Fails with ERROR_ARGUMENT if the archive has no such timeline. */
[[nodiscard]] bool archive_require_timeline(const struct archive_catalog *catalog, uint64_t id,
                                            struct error *error);
/* Fails if a restore cannot choose a timeline by default. That is the case if the archive is empty,
 * all timelines are abandoned, timelines have diverged, or a lost origin leaves their order
 * unknown. */
[[nodiscard]] bool archive_require_default(const struct archive_catalog *catalog,
                                           struct error *error);

/* The point that a restore asks for. At most one of index and time_ms is set. A zero-initialized
 * target means the end of the current timeline. */
struct archive_target {
    uint64_t timeline; /* 0 selects the latest timeline that can restore the target */
    uint64_t index;    /* restore up to and including this entry */
    int64_t time_ms;   /* restore all entries up to and including this time */
};

/* A resolved target: the base backup to load and the entries to replay. The pointers refer to the
 * catalog. */
struct archive_point {
    const struct archive_timeline *timeline;
    const struct archive_base *base;
    uint64_t last_index; /* the last entry to replay; only an upper bound if until_ms is set */
    int64_t until_ms;    /* replay stops before any entry with a later time; 0 for no limit */
};

/* Resolves a target to a restore point. Fails with ERROR_ARGUMENT if the target is outside the
 * archive or in a gap, and with ERROR_DAMAGED if a missing object is the reason. The error message
 * says what can be restored. If the target names no timeline, call archive_divergence_find
 * first. */
[[nodiscard]] bool archive_choose(const struct archive_catalog *catalog,
                                  const struct archive_target *target, struct archive_point *point,
                                  struct error *error);
/* Like archive_choose, for a target with a time, but also handles timelines whose ledger time was
 * set back. For those, it has to download segments. Fails with ERROR_ARGUMENT if the time is
 * ambiguous. */
[[nodiscard]] bool archive_choose_time(struct archive_store *store,
                                       const struct archive_catalog *catalog,
                                       const struct archive_target *target,
                                       struct archive_point *point, struct error *error);
/* Switches the point to the previous base backup, as a fallback if the current one is damaged.
 * Returns false if there is no previous base backup, or if the log between the two is
 * incomplete. */
bool archive_point_use_earlier_base(struct archive_point *point);

#define ARCHIVE_TIME_TEXT_BYTES 40
/* Formats a time as 2026-01-31T08:00:00.000Z. Returns `text`. */
const char *archive_time_text(int64_t time_ms, char text[ARCHIVE_TIME_TEXT_BYTES]);

#endif
