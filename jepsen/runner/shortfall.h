/*
 * shortfall.h - finds out, while clients still run, whether a history is too small for a verdict.
 *
 * It runs the checkers `enough` and `recovery` on the history so far, so that the decision to
 * extend a run and the final analysis apply the same rules.
 */
#ifndef JEPSEN_SHORTFALL_H
#define JEPSEN_SHORTFALL_H

#include "check.h"

struct shortfall {
    bool found;          /* one of the two checkers would report unknown, and neither invalid */
    bool needs_quiet;    /* the share of answered operations is too low; faults would lower it */
    struct error reason; /* the checker's message, if found */
};

/* Reads the history file at `path`, which may still grow. Returns false if it cannot be read. */
bool shortfall_find(struct shortfall *shortfall, const char *path,
                    const struct check_options *options, struct error *error);

#endif
