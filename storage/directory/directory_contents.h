/*
 * directory_contents.h - classifies the names in a data directory as the manifest, the log, state
 * generations, checkpoints or foreign files. Also builds the paths within the directory.
 *
 * The caller frees returned paths. Zero-initialize a struct directory_contents, and release it with
 * directory_contents_free.
 */
#ifndef STORAGE_DIRECTORY_CONTENTS_H
#define STORAGE_DIRECTORY_CONTENTS_H

#include <stddef.h>
#include <stdint.h>

#include "storage/file.h"

/* File name of the enrollment plan, which records the identity that a joining node has agreed to
 * take. The plan is written before the manifest exists (empty_directory.h). */
#define ENROLLMENT_PLAN_NAME "enrollment"
#define REPLACED_STATE_NAME  "replaced-state"

struct directory_contents {
    bool manifest;
    bool log;
    bool replaced_state;
    /* The numbers of the state directories that were found. Each holds one generation of the state
     * database. */
    uint64_t *generations;
    size_t generation_count;
    char **checkpoints; /* directory names */
    size_t checkpoint_count;
    char *foreign; /* the first name that a node would not create, or NULL */
};

/* Classifies one name. This is a visitor for file_system.list, and `context` is a struct
 * directory_contents. */
bool directory_contents_add(void *context, const char *name);
void directory_contents_free(struct directory_contents *contents);
/* Returns true if a state directory of this generation exists. */
bool directory_contents_has(const struct directory_contents *contents, uint64_t generation);
/* Sets the error for a directory that has a log or a state but no manifest. Returns false. */
bool directory_contents_refuse_orphan(const struct directory_contents *contents,
                                      const struct file_system *files, const char *directory,
                                      struct error *error);

char *directory_join(const char *directory, const char *name);
char *directory_state_path(const char *directory, uint64_t generation);
char *directory_checkpoint_path(const char *directory, uint64_t index);
char *directory_backup_path(const char *directory);

#endif
