/*
 * prune.h - removes the objects that an archive no longer needs.
 *
 * An object is removed only after its replacement has been read and verified. A base backup
 * replaces earlier base backups, and a merged segment replaces the segments that it was made from.
 * An interrupted call leaves a valid archive. Errors are reported as described in store.h.
 */
#ifndef ARCHIVE_PRUNE_H
#define ARCHIVE_PRUNE_H

#include "archive/ages.h"
#include "archive/catalog.h"

struct archive_retention {
    /* The retention period. If it is 0, only duplicate segments and the remains of interrupted
     * uploads are removed. */
    int64_t keep_ms;

    /* An archiver passes the ages that it has measured and the id of its own timeline, which is
     * always pruned. Another timeline is pruned only if it is abandoned or superseded, and has not
     * been written for keep_ms. */
    struct archive_ages *ages;
    uint64_t timeline;

    /* The current time, used if `ages` is NULL (`holdfast archive prune`). Ages are then computed
     * from the objects' timestamps, and every timeline is pruned. */
    int64_t now_ms;

    /* Runs a trial restore of `point` before earlier base backups are removed. It must fail unless
     * the point's own base backup restores to a valid ledger. If NULL, pruning relies on checksums
     * alone. */
    bool (*try_restore)(void *context, const struct archive_point *point, struct error *error);
    void *context;
};

struct archive_pruned {
    size_t bases;
    size_t segments;
    size_t chunks;
};

/* Keeps the objects that are needed to restore any point within the last keep_ms, and the last
 * point of each timeline. Removes all others. Removes nothing if a base backup that would be kept
 * is incomplete, or if the base backup that replaces earlier ones is damaged or fails try_restore.
 * An archiver must first call archive_divergence_find on the catalog. */
[[nodiscard]] bool archive_prune(struct archive_store *store, const struct archive_catalog *catalog,
                                 const struct archive_retention *retention,
                                 struct archive_pruned *pruned, struct error *error);

/* Returns the most recent base backup, and sets *age_ms to its age. The timeline must have at least
 * one base backup. */
const struct archive_base *archive_latest_base(const struct archive_timeline *timeline,
                                               struct archive_ages *ages, int64_t *age_ms);

#endif
