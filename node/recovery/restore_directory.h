/*
 * restore_directory.h - manages the target directory of a restore.
 *
 * The directory contains a locked marker file from the first write until the restore has finished.
 * A node refuses to start from a directory with that marker. The next restore clears such a
 * directory.
 */
#ifndef NODE_RESTORE_DIRECTORY_H
#define NODE_RESTORE_DIRECTORY_H

#include "base/error.h"

struct restore_directory {
    const char *path; /* NULL if the directory is not claimed */
    /* True if the directory existed before the claim. An abandoned restore then keeps it. */
    bool has_existed;
    /* The file descriptor of the locked marker file. */
    int marker;
};

/* Creates and locks the marker. The directory must be new, empty, or left over from a restore that
 * was killed. */
[[nodiscard]] bool restore_directory_claim(struct restore_directory *directory, const char *path,
                                           struct error *error);
/* Durably removes the marker. */
[[nodiscard]] bool restore_directory_finish(struct restore_directory *directory,
                                            struct error *error);
/* Removes what the restore has created. Has no effect unless the directory is claimed. */
void restore_directory_abandon(struct restore_directory *directory);

/* Returns false, with an error, if a restore into `path` has not finished. A node checks this at
 * startup. */
[[nodiscard]] bool restore_directory_is_finished(const char *path, struct error *error);

#endif
