/*
 * restore_directory.h - the directory that a restore fills. It holds a locked marker file from the
 * first write until the restore has ended. A node refuses a directory with that marker, and the
 * next restore clears it.
 */
#ifndef NODE_RESTORE_DIRECTORY_H
#define NODE_RESTORE_DIRECTORY_H

#include "base/error.h"

struct restore_directory {
    const char *path; /* NULL: not claimed */
    bool has_existed;
    int marker;
};

/* The directory must be new, empty, or left by a restore that was killed. */
bool restore_directory_claim(struct restore_directory *directory, const char *path,
                             struct error *error);
/* Durably removes the marker. */
bool restore_directory_finish(struct restore_directory *directory, struct error *error);
/* Removes what the restore has created. Has no effect unless the directory is claimed. */
void restore_directory_abandon(struct restore_directory *directory);

/* For a node's start: fails if a restore into `path` has not finished. */
bool restore_directory_is_finished(const char *path, struct error *error);

#endif
