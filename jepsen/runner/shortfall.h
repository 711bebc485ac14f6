/*
 * shortfall.h - determines, while the clients are still running, whether the recorded history is
 * too small for a verdict. Such a lack of test data is called a shortfall here.
 *
 * It runs the checkers `enough` and `recovery` on the history so far, so that the decision to
 * extend a run and the final analysis apply the same rules.
 */
#ifndef JEPSEN_SHORTFALL_H
#define JEPSEN_SHORTFALL_H

#include "check.h"

struct shortfall {
    /* True if the history is too small: at least one of the two checkers reports "unknown", and
     * neither reports "invalid". */
    bool found;
    /* True if the share of answered operations is too low. More faults would lower that share
     * further, so the run needs a period without faults. */
    bool needs_quiet;
    struct error reason; /* the checker's message, if `found` is true */
};

/* Reads the history file at `path`, which may still grow. Returns false if it cannot be read. */
[[nodiscard]] bool shortfall_find(struct shortfall *shortfall, const char *path,
                                  const struct check_options *options, struct error *error);

#endif
