/*
 * shortfall.h - determines, while the clients are still running, whether the history is too small
 * for a verdict.
 *
 * It runs the checkers `enough` and `recovery` on the history so far, so that the decision to
 * extend a run and the final analysis apply the same rules.
 */
#ifndef JEPSEN_SHORTFALL_H
#define JEPSEN_SHORTFALL_H

#include "check.h"

struct shortfall {
    bool found; /* true if either checker reports unknown and neither reports invalid */
    /* True if the share of answered operations is too low. More faults would lower that share
     * further, so the run needs a period without faults. */
    bool needs_quiet;
    struct error reason; /* the checker's message, if `found` is true */
};

/* Reads the history file at `path`, which may still grow. Returns false if it cannot be read. */
bool shortfall_find(struct shortfall *shortfall, const char *path,
                    const struct check_options *options, struct error *error);

#endif
