/*
 * restore_source.h - reads the source of a restore. The source is either a plain backup or an
 * archive, which supplies a base backup and the log after it. The source is never modified.
 */
#ifndef NODE_RESTORE_SOURCE_H
#define NODE_RESTORE_SOURCE_H

#include "archive/base.h"
#include "backup_copy.h"
#include "config/options.h"

struct restore_source {
    struct backup_copy copy; /* for an archive, only the description is set */
    uint64_t highest_index;  /* highest log index of any timeline in the source */

    struct archive_store *store; /* NULL for a plain backup */
    struct archive_catalog catalog;
    struct archive_point point; /* the restore point */
    struct archive_manifest manifest;
    size_t skipped_bases; /* base backups skipped by restore_source_fall_back */
};

/* Opens options->restore and chooses the restore point. The caller must close the source, even
 * after a failure. Requests to a bucket fail once *cancelled is set. */
[[nodiscard]] bool restore_source_open(struct restore_source *source,
                                       const struct node_options *options,
                                       const atomic_bool *cancelled, struct error *error);
void restore_source_close(struct restore_source *source);

/* Loads the description of the chosen base backup into source->copy. Does nothing for a plain
 * backup. */
[[nodiscard]] bool restore_source_describe(struct restore_source *source, struct error *error);
/* Reads and verifies the backup's files in order, and passes their contents to `take`. */
[[nodiscard]] bool restore_source_read(const struct restore_source *source, backup_chunk_fn take,
                                       void *context, struct error *error);
/* Handles a base backup that could not be restored. Adds that backup's log index to `error`,
 * switches to an earlier base backup that leads to the same restore point, and logs a warning.
 * Returns false if there is no such backup. */
[[nodiscard]] bool restore_source_fall_back(struct restore_source *source, struct error *error);

/* Applies the archived log to the state of the base backup, and compares the result with the
 * archived digests. A plain backup has no log to apply. Sets *index to the last entry that the
 * state should then contain. After a failure, *is_base_suspect is true if the base backup could be
 * the cause, and false if the log could not be read. */
[[nodiscard]] bool restore_source_replay(const struct restore_source *source,
                                         const struct state_store *state, uint64_t *index,
                                         bool *is_base_suspect, struct error *error);

#endif
