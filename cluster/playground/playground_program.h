/* playground_program.h - locates the executables that a playground (a local trial cluster) runs. */
#ifndef CLUSTER_PLAYGROUND_PROGRAM_H
#define CLUSTER_PLAYGROUND_PROGRAM_H

#include <limits.h>

#include "base/error.h"

enum playground_program { PLAYGROUND_HOLDFASTD, PLAYGROUND_GATEWAY };

/* Stores the absolute path of an executable in `program`. Uses `given` if it is not NULL. Otherwise
 * searches the directory of the running program, then the build tree, then the PATH. */
[[nodiscard]] bool playground_find_program(enum playground_program which, const char *given,
                                           char program[PATH_MAX], struct error *error);

#endif
