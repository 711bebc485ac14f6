/*
 * maintain.h - creating an archive and its timelines, and verifying it.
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
/* Confirms with one read that the timeline is still in the archive. Stores the origin again if it
 * alone is lost. Fails with ERROR_DAMAGED if the timeline is gone. */
bool archive_timeline_confirm(struct archive_store *store, const struct archive_timeline *timeline,
                              struct error *error);
/* Call it before the step's entry is stored. */
bool archive_step_store(struct archive_store *store, uint64_t timeline,
                        const struct archive_step *step, struct error *error);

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

/* Records a successful check, in place of all others. */
bool archive_check_record(struct archive_store *store, int64_t now_ms, struct error *error);
/* *time_ms is 0 if no check has been recorded. */
bool archive_check_time(struct archive_store *store, int64_t *time_ms, struct error *error);

#endif
