/*
 * restore_source.h - what --restore reads: a plain backup, or a base backup of an archive and the
 * log after it. The source is never modified.
 */
#ifndef NODE_RESTORE_SOURCE_H
#define NODE_RESTORE_SOURCE_H

#include "archive/base.h"
#include "backup_copy.h"
#include "config/options.h"

struct restore_source {
    struct backup_copy copy; /* of a base backup, only the description is set */
    uint64_t highest_index;  /* of any timeline that the source knows */

    struct archive_store *store; /* NULL: a plain backup */
    struct archive_catalog catalog;
    struct archive_point point;
    struct archive_manifest manifest;
    size_t skipped_bases; /* by restore_source_fall_back */
};

/* Opens options->restore and chooses the restore point. The caller closes the source, also after a
 * failure. Requests to a bucket fail once *cancelled is set. */
bool restore_source_open(struct restore_source *source, const struct node_options *options,
                         const atomic_bool *cancelled, struct error *error);
void restore_source_close(struct restore_source *source);

/* Loads copy.description of the chosen base backup. */
bool restore_source_describe(struct restore_source *source, struct error *error);
/* Reads and verifies the files of the description, in order. */
bool restore_source_read(const struct restore_source *source, backup_take take, void *context,
                         struct error *error);
/* After a base backup has failed: names it in the error, chooses an earlier one that reaches the
 * same point, and logs a warning. False if there is no such backup. */
bool restore_source_fall_back(struct restore_source *source, struct error *error);

/* Applies the archived log to the state of the base backup, and compares the result with the
 * digests that were archived with it. Does nothing for a plain backup. Sets *index to the last
 * entry that the state should then contain. *may_be_base is false if the log could not be read. */
bool restore_source_replay(const struct restore_source *source, const struct state_store *state,
                           uint64_t *index, bool *may_be_base, struct error *error);

#endif
