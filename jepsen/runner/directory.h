/*
 * directory.h - the directory of a run, STORE/<name>/<time>/. The symlinks STORE/<name>/latest and
 * STORE/latest point to the newest run.
 *
 * Paths are limited to PATH_MAX. Error messages include the path that caused the failure.
 */
#ifndef JEPSEN_DIRECTORY_H
#define JEPSEN_DIRECTORY_H

#include <limits.h>

#include "base/error.h"

/*
 * Creates a run's directory and its parents, and stores its absolute path in `path`. `name`
 * identifies the workload and the nemeses (fault injectors), as in "orders-all".
 */
[[nodiscard]] bool directory_make(const char *store, const char *name, char path[PATH_MAX],
                                  struct error *error);
/* Removes a directory recursively, without following symlinks. */
[[nodiscard]] bool directory_remove(const char *path, struct error *error);

#endif
