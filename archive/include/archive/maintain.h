/*
 * maintain.h - creating an archive and its timelines, pruning it, and verifying it.
 *
 * Nothing here needs a lock. Objects with the same name are interchangeable, and an interrupted
 * call leaves a valid archive. Errors: as in store.h.
 */
#ifndef ARCHIVE_MAINTAIN_H
#define ARCHIVE_MAINTAIN_H

#include "archive/catalog.h"

/* Makes an empty destination an archive; has no effect on an archive. Fails with
 * ERROR_PRECONDITION if the destination contains anything else. */
bool archive_create(struct archive_store *store, struct error *error);
/* Stores the timeline's origin: its id, sequence, predecessor, witness and creator. */
bool archive_timeline_create(struct archive_store *store, const struct archive_timeline *timeline,
                             struct error *error);

struct archive_pruned {
    size_t bases;
    size_t segments;
    size_t chunks;
};

/* Removes what is not needed to restore any time from `now_ms - keep_ms` on, or the last point of
 * any timeline. With keep_ms 0, removes only duplicates and the remains of interrupted uploads.
 * Removes nothing if a base backup that would be kept is incomplete. Before it removes a base
 * backup, it reads the timeline's oldest remaining one, and removes nothing if that is damaged. */
bool archive_prune(struct archive_store *store, const struct archive_catalog *catalog,
                   int64_t now_ms, int64_t keep_ms, struct archive_pruned *pruned,
                   struct error *error);

struct archive_findings {
    void (*damage)(void *context, const char *message);
    void (*progress)(void *context, uint64_t bytes_read);
    void *context;
    size_t damage_count;
    uint64_t bytes_read;
};

/* Reads every object that a restore could need, and reports each that is missing or damaged.
 * Returns false only if the destination cannot be read. */
bool archive_verify(struct archive_store *store, const struct archive_catalog *catalog,
                    struct archive_findings *findings, struct error *error);

/* Records a successful check, in place of earlier ones. */
bool archive_check_record(struct archive_store *store, int64_t now_ms, struct error *error);
/* *time_ms is 0 if no check has been recorded. */
bool archive_check_time(struct archive_store *store, int64_t *time_ms, struct error *error);

#endif
