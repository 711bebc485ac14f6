/*
 * programs.h - locates the node binary and the libraries that a run needs. Unless the options give
 * their paths, they are searched for in the build directory or in the system's library directories.
 *
 * It is an error if the node binary, or a file named in the options, does not exist.
 */
#ifndef JEPSEN_PROGRAMS_H
#define JEPSEN_PROGRAMS_H

#include <limits.h>

#include "run_options.h"

struct programs {
    char node[PATH_MAX];        /* all three paths are absolute */
    char disk_faults[PATH_MAX]; /* empty if the library was not found */
    char faketime[PATH_MAX];
};

[[nodiscard]] bool programs_find(struct programs *programs, const struct chaos_options *options,
                                 struct error *error);
/* Finds the nemeses that cannot run, because a library is missing or the cluster has too few
 * nodes. With `--nemesis all`, removes them from `options`. If such a nemesis was selected by
 * name, returns false. */
[[nodiscard]] bool programs_check_nemeses(struct chaos_options *options,
                                          const struct programs *programs, struct error *error);

#endif
