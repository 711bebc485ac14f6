/*
 * restore_progress.h - progress reporting and interruption for a restore.
 *
 * A "progress" line is printed when a step begins, and every few seconds during the step. SIGINT or
 * SIGTERM interrupts the restore, and a second signal terminates the process.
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
/* Returns false, with an error, once a signal has arrived. */
[[nodiscard]] bool restore_may_continue(struct error *error);

/* Starts a step, and prints its first line. `total` may be an upper bound. */
struct restore_progress restore_progress_begin(const char *step, uint64_t total, const char *unit);
/* Adds `amount` to the completed work, and prints a line if one is due. Returns false if the
 * restore was interrupted. */
[[nodiscard]] bool restore_progress_add(struct restore_progress *progress, uint64_t amount,
                                        struct error *error);
double restore_progress_seconds(const struct restore_progress *progress);

#endif
