/*
 * backup_directory.h - writes a backup directory (base/backup_layout.h) atomically. The files go
 * into DIR.part, which is renamed to DIR once the backup is complete, verified and synced. An
 * interrupted backup therefore never leaves an invalid DIR.
 *
 * Files that an earlier, interrupted backup left in DIR.part are deleted. A running backup holds a
 * lock on DIR.part, so its files are safe.
 *
 * On failure, the functions return false and set a one-line error that names the path.
 */
#ifndef CLUSTER_BACKUP_DIRECTORY_H
#define CLUSTER_BACKUP_DIRECTORY_H

#include "base/bytes.h"
#include "base/error.h"

struct backup_directory {
    char *path;   /* DIR */
    char *part;   /* DIR.part */
    int fd;       /* DIR.part, open and locked */
    int state_fd; /* the subdirectory of DIR.part that holds the database files */
    int file_fd;  /* the file that is being written; -1 if there is none */
    char *file;   /* the path of that file */
};

/* Creates and locks DIR.part. Fails if `path` (DIR) already exists. After a failure, do not call
 * backup_directory_close. */
[[nodiscard]] bool backup_directory_open(struct backup_directory *directory, const char *path,
                                         struct error *error);
/* Frees the struct's resources. Also deletes DIR.part, unless backup_directory_commit has renamed
 * it. */
void backup_directory_close(struct backup_directory *directory);

/* Deletes all files written so far, so that the backup can start over. */
[[nodiscard]] bool backup_directory_clear(struct backup_directory *directory, struct error *error);

/* Creates a file in the state subdirectory, for the following writes. Rejects a name that could
 * refer to a file outside that directory. */
[[nodiscard]] bool backup_directory_begin(struct backup_directory *directory, const char *name,
                                          struct error *error);
[[nodiscard]] bool backup_directory_write(struct backup_directory *directory, struct bytes data,
                                          struct error *error);
/* Syncs and closes the current file. */
[[nodiscard]] bool backup_directory_end(struct backup_directory *directory, struct error *error);
/* Writes the backup's description file. Call it after all state files have been written. */
[[nodiscard]] bool backup_directory_describe(struct backup_directory *directory,
                                             struct bytes description, struct error *error);

/* Syncs DIR.part and renames it to DIR. Call it after the backup has been verified. */
[[nodiscard]] bool backup_directory_commit(struct backup_directory *directory, struct error *error);

#endif
