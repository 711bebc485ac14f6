/*
 * playground_program.h - which programs a playground runs.
 */
#ifndef CLUSTER_PLAYGROUND_PROGRAM_H
#define CLUSTER_PLAYGROUND_PROGRAM_H

#include <limits.h>

#include "base/error.h"

enum playground_program { PLAYGROUND_HOLDFASTD, PLAYGROUND_GATEWAY };

/* The one that is given; else the one beside this program, where both are installed; in the build
 * tree; on the PATH. */
bool playground_find_program(enum playground_program which, const char *given,
                             char program[PATH_MAX], struct error *error);

#endif
