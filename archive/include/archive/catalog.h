/*
 * catalog.h - what an archive contains, and which points of it can be restored.
 *
 * A timeline is the history of one cluster, and has that cluster's id. A point can be restored if
 * the timeline has a base backup at or before it, and every log entry in between. Segments may
 * overlap. docs/internals/archive.md describes the objects.
 *
 * Times are ledger times in Unix milliseconds, unless noted. Errors: as in store.h.
 */
#ifndef ARCHIVE_CATALOG_H
#define ARCHIVE_CATALOG_H

#include "archive/store.h"

struct archive_base {
    uint64_t index;   /* the last entry that it contains */
    int64_t time_ms;  /* it contains no later entry */
    int64_t taken_ms; /* by the archiver's clock */
    uint64_t node_id; /* whose state it is */
    uint64_t bytes;   /* of its files, shared or not */
};

struct archive_segment {
    uint64_t first_index;
    uint64_t last_index;
    uint64_t last_term;
    int64_t last_ms;
    uint64_t writer; /* random; identifies the archiver process */
    bool is_start;   /* the archiver did not have the entry before it */
    uint64_t bytes;  /* of the object */
};

/* An operator has set ledger time back. */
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
    /* The indexes after last_index, up to this one, cannot be restored: a gap. 0: no gap. */
    uint64_t gap_last_index;
    bool is_log_missing; /* the gap is due to a lost object, not to an archiver that fell behind */
};

struct archive_timeline {
    uint64_t id;
    uint64_t sequence;    /* from 1, in the order in which timelines were added; 0: origin lost */
    uint64_t predecessor; /* the timeline that it was restored or forced from; 0: none */
    /* A registration in the ledger, which tells this cluster from another with the same id. */
    uint64_t witness_node_id;
    uint64_t witness_incarnation;
    uint64_t creator;    /* random; the archiver process that stored the origin */
    uint64_t last_index; /* the highest in any base backup or segment; 0: it has none */
    bool is_abandoned;   /* it is restored only if it is named */
    bool has_fork;       /* the object that divergence.c reads */
    /* The later timeline after whose creation it took commands; 0: none. Set only by
     * archive_divergence_find. */
    uint64_t diverges_from;
    int64_t replaced_ms; /* when a later timeline was created; 0: none. Set likewise. */

    struct archive_base *bases; /* by index */
    size_t base_count;
    struct archive_segment *segments; /* by first index; the longer one first */
    size_t segment_count;
    struct archive_range *ranges; /* by index */
    size_t range_count;
    struct archive_step *steps; /* by index; only those within the ranges */
    size_t step_count;
    /* Ledger time was set back at this entry or before it, and it is unknown where. 0: no. */
    uint64_t lost_step_index;
};

struct archive_catalog {
    struct archive_timeline *timelines; /* by sequence */
    size_t timeline_count;
    uint64_t last_index; /* the highest of any timeline */
};

/* Lists the archive. Fails with ERROR_PRECONDITION if the destination is not an archive. The caller
 * frees the catalog, also after a failure. */
bool archive_catalog_load(struct archive_store *store, struct archive_catalog *catalog,
                          struct error *error);
void archive_catalog_free(struct archive_catalog *catalog);
/* NULL if there is none. */
const struct archive_timeline *archive_catalog_find(const struct archive_catalog *catalog,
                                                    uint64_t id);

bool archive_lists_base(const struct archive_timeline *timeline, const struct archive_base *base);
bool archive_has_diverged(const struct archive_catalog *catalog);
/* The latest timeline that is not abandoned; NULL if there is none. */
const struct archive_timeline *archive_current_timeline(const struct archive_catalog *catalog);

/* ---- restore points ---- */

/* Fails with ERROR_ARGUMENT if the archive has no such timeline. */
bool archive_require_timeline(const struct archive_catalog *catalog, uint64_t id,
                              struct error *error);
/* Fails if a restore must name its timeline, because the current one is in doubt. */
bool archive_require_default(const struct archive_catalog *catalog, struct error *error);

/* Zero-initialized: the end of the current timeline. At most one of index and time_ms is set. */
struct archive_target {
    uint64_t timeline; /* 0: the latest one that can restore the index or time */
    uint64_t index;    /* up to and including this entry */
    int64_t time_ms;   /* up to and including the last entry with this time or an earlier one */
};

/* Points into the catalog. */
struct archive_point {
    const struct archive_timeline *timeline;
    const struct archive_base *base;
    uint64_t last_index; /* to replay; for a time, an upper bound */
    int64_t until_ms;    /* 0: no limit */
};

/* Fails with ERROR_ARGUMENT if the target is outside the archive or in a gap, and with
 * ERROR_DAMAGED if a missing object is the reason. The message says what can be restored.
 * A target without a timeline requires archive_divergence_find first. */
bool archive_choose(const struct archive_catalog *catalog, const struct archive_target *target,
                    struct archive_point *point, struct error *error);
/* The same for a target with a time, in any timeline. If ledger time was set back, names do not
 * suffice, and this reads segments. An ambiguous time fails with ERROR_ARGUMENT. */
bool archive_choose_time(struct archive_store *store, const struct archive_catalog *catalog,
                         const struct archive_target *target, struct archive_point *point,
                         struct error *error);
/* Moves to the previous base backup from which the point can be reached, for use if its own is
 * damaged. False if there is none. */
bool archive_point_use_earlier_base(struct archive_point *point);

#define ARCHIVE_TIME_TEXT_BYTES 40
/* Formats a time as 2026-01-31T08:00:00.000Z. Returns `text`. */
const char *archive_time_text(int64_t time_ms, char text[ARCHIVE_TIME_TEXT_BYTES]);

#endif
