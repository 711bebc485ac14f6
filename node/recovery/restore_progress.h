/*
 * restore_progress.h - a restore prints a "progress" line when a step begins and every few seconds
 * during it, and can be interrupted by SIGINT or SIGTERM. A second signal ends the process.
 */
#ifndef NODE_RESTORE_PROGRESS_H
#define NODE_RESTORE_PROGRESS_H

#include <stdatomic.h>
#include <stdint.h>

#include "base/error.h"

struct restore_progress {
    const char *step;
    const char *unit;
    uint64_t total;
    uint64_t done;
    uint64_t begun_ns;
    uint64_t printed_ns;
};

/* Installs the signal handlers. Returns the flag that they set. */
const atomic_bool *restore_watch_signals(void);
/* False, with an error, once a signal has arrived. */
bool restore_may_continue(struct error *error);

/* `total` may be an upper bound. */
struct restore_progress restore_progress_begin(const char *step, uint64_t total, const char *unit);
/* Fails as restore_may_continue. */
bool restore_progress_add(struct restore_progress *progress, uint64_t amount, struct error *error);
double restore_progress_seconds(const struct restore_progress *progress);

#endif
