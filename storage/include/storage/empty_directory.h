/*
 * empty_directory.h - a data directory that has no manifest yet. It may hold one file, the plan:
 * the identity that its node has agreed to take. The plan is a note without an owner; like any note
 * it is replaced atomically, and counts as absent if it is damaged.
 */
#ifndef STORAGE_EMPTY_DIRECTORY_H
#define STORAGE_EMPTY_DIRECTORY_H

#include "storage/file.h"

/* Fails unless the directory is absent, or holds nothing that would stop a new node. */
bool empty_directory_check(const char *path, struct error *error);

/* Creates the directory if it is absent. */
bool empty_directory_store_plan(const char *path, struct bytes plan, struct error *error);
/* These two also work once the manifest exists. */
bool empty_directory_load_plan(const char *path, struct buffer *plan, bool *found,
                               struct error *error);
bool empty_directory_remove_plan(const char *path, struct error *error);

#endif
