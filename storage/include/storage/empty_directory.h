/*
 * empty_directory.h - a data directory that has no manifest yet. It may hold one file, the
 * enrollment plan, which records the identity that the node has agreed to take. The plan is stored
 * as a "note", a small auxiliary file (data_directory.h). This note is not tied to a cluster id or
 * incarnation. Like any note, it is replaced atomically and counts as absent if it is damaged.
 */
#ifndef STORAGE_EMPTY_DIRECTORY_H
#define STORAGE_EMPTY_DIRECTORY_H

#include "storage/file.h"

/* Succeeds if the directory is absent, or contains neither a node's data nor foreign files. */
[[nodiscard]] bool empty_directory_check(const char *path, struct error *error);

/* Stores the plan, and creates the directory if it is absent. */
[[nodiscard]] bool empty_directory_store_plan(const char *path, struct bytes plan,
                                              struct error *error);
/* These load and remove the plan. Both also work after the manifest has been created. */
[[nodiscard]] bool empty_directory_load_plan(const char *path, struct buffer *plan, bool *found,
                                             struct error *error);
[[nodiscard]] bool empty_directory_remove_plan(const char *path, struct error *error);

#endif
