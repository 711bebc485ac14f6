/*
 * prune.h - removes what an archive no longer needs.
 *
 * Nothing is removed until the copy that replaces it has been read and verified: a base backup for
 * the earlier ones, and a merged segment for its parts. An interrupted call leaves a valid archive.
 * Errors: as in store.h.
 */
#ifndef ARCHIVE_PRUNE_H
#define ARCHIVE_PRUNE_H

#include "archive/ages.h"
#include "archive/catalog.h"

struct archive_retention {
    int64_t keep_ms; /* 0: remove only duplicates and the remains of interrupted uploads */

    /* An archiver measures ages itself, and prunes its own timeline. It prunes another only if that
     * is abandoned or superseded, and has not been written for keep_ms. */
    struct archive_ages *ages;
    uint64_t timeline;

    /* If `ages` is NULL, an operator has confirmed this time. Ages then follow from the times that
     * the objects carry, and every timeline is pruned. */
    int64_t now_ms;

    /* Restores a point before base backups are removed behind it. Fails unless the point's own base
     * backup gives a sound ledger. NULL: checksums must suffice. */
    bool (*try_restore)(void *context, const struct archive_point *point, struct error *error);
    void *context;
};

struct archive_pruned {
    size_t bases;
    size_t segments;
    size_t chunks;
};

/* Keeps what is needed to restore the last keep_ms, and the last point of every timeline. Removes
 * nothing if a base backup that it would keep is incomplete, or if the one that replaces earlier
 * ones is damaged or fails try_restore. An archiver's catalog must have passed
 * archive_divergence_find. */
bool archive_prune(struct archive_store *store, const struct archive_catalog *catalog,
                   const struct archive_retention *retention, struct archive_pruned *pruned,
                   struct error *error);

/* The base backup that was taken last, and its age. The timeline must have one. */
const struct archive_base *archive_latest_base(const struct archive_timeline *timeline,
                                               struct archive_ages *ages, int64_t *age_ms);

#endif
