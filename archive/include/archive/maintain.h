/*
 * maintain.h - creates an archive and its timelines, and verifies an archive.
 *
 * No function here needs a lock, because objects with the same name are interchangeable. An
 * interrupted call leaves a valid archive. Errors are reported as described in store.h.
 */
#ifndef ARCHIVE_MAINTAIN_H
#define ARCHIVE_MAINTAIN_H

#include "archive/catalog.h"

/* Initializes an empty destination as an archive. Does nothing if it already is one. Fails with
 * ERROR_PRECONDITION if the destination contains anything else. */
[[nodiscard]] bool archive_create(struct archive_store *store, struct error *error);
/* Like archive_create, but fails with ERROR_PRECONDITION for a directory that has no archive yet,
 * because it could be the mount point of a missing volume. */
[[nodiscard]] bool archive_resume(struct archive_store *store, struct error *error);
/* Adds a timeline to the archive by storing its origin object. That object records the id,
 * sequence, predecessor, witness and creator from struct archive_timeline (catalog.h). */
[[nodiscard]] bool archive_timeline_create(struct archive_store *store,
                                           const struct archive_timeline *timeline,
                                           struct error *error);
/* Confirms that the timeline is still in the archive, normally with a single read. If the origin is
 * lost but a base backup remains, stores the origin again. Fails with ERROR_DAMAGED if the timeline
 * is gone. */
[[nodiscard]] bool archive_timeline_confirm(struct archive_store *store,
                                            const struct archive_timeline *timeline,
                                            struct error *error);
/* Records a step, which is a log entry at which ledger time was set back. Call this before storing
 * that entry. */
[[nodiscard]] bool archive_step_store(struct archive_store *store, uint64_t timeline,
                                      const struct archive_step *step, struct error *error);

struct archive_findings {
    void (*damage)(void *context, const char *message);
    void (*progress)(void *context, uint64_t bytes_read);
    void *context;
    size_t damage_count;
    uint64_t bytes_read;
};

/* Reads every object that a restore could need, and reports each missing or damaged one to
 * `findings`. Returns false only if the destination cannot be read. */
[[nodiscard]] bool archive_verify(struct archive_store *store,
                                  const struct archive_catalog *catalog,
                                  struct archive_findings *findings, struct error *error);

/* Records the time of a successful check, and removes the records of all other checks. */
[[nodiscard]] bool archive_check_record(struct archive_store *store, int64_t now_ms,
                                        struct error *error);
/* Sets *time_ms to the time of the last successful check, or to 0 if none is recorded. */
[[nodiscard]] bool archive_last_check_time(struct archive_store *store, int64_t *time_ms,
                                           struct error *error);

#endif
