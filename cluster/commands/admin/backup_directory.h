/*
 * backup_directory.h - where a backup is written (base/backup_layout.h): beside its place, in
 * "DIR.part", and renamed to DIR when it is whole, checked and on the disk. So whatever cuts it
 * short, nothing is called DIR that is not good.
 *
 * Errors: one line with the path. What an earlier backup to the same place has left is removed;
 * that of one that runs is not touched.
 */
#ifndef CLUSTER_BACKUP_DIRECTORY_H
#define CLUSTER_BACKUP_DIRECTORY_H

#include "base/bytes.h"
#include "base/error.h"

struct backup_directory {
    char *path; /* DIR */
    char *part; /* DIR.part */
    int fd;     /* of DIR.part, locked */
    int state_fd;
    int file_fd; /* the file that is being written; -1: none */
    char *file;  /* its path */
};

/* DIR must not be there. On failure nothing is left to close. */
bool backup_directory_open(struct backup_directory *directory, const char *path,
                           struct error *error);
/* Removes what was written, unless it was kept. */
void backup_directory_close(struct backup_directory *directory);

/* Begins with nothing again. */
bool backup_directory_clear(struct backup_directory *directory, struct error *error);

/* A file of the state. Refuses a name that would lead out of the directory. */
bool backup_directory_begin(struct backup_directory *directory, const char *name,
                            struct error *error);
bool backup_directory_write(struct backup_directory *directory, struct bytes data,
                            struct error *error);
/* It is on the disk. */
bool backup_directory_end(struct backup_directory *directory, struct error *error);
/* The description, when all files are there. */
bool backup_directory_describe(struct backup_directory *directory, struct bytes description,
                               struct error *error);

/* It is good, and gets its name. */
bool backup_directory_keep(struct backup_directory *directory, struct error *error);

#endif
