/*
 * progress.h - shows the progress of a long operation as one line on stderr, which is overwritten
 * by each update and erased at the end. Nothing is shown if stderr is not a terminal.
 */
#ifndef CLUSTER_PROGRESS_H
#define CLUSTER_PROGRESS_H

#include <stdatomic.h>
#include <stdint.h>

#include "cli/completion.h"

/* Returns true if stderr is a terminal. */
bool progress_is_visible(void);
/* Replaces the progress line. The text is truncated to the width of the terminal. */
void progress_line(const char *format, ...) __attribute__((format(printf, 1, 2)));
/* Shows a progress line such as "12,345 of 25,900 invoices". */
void progress_show(uint64_t done, uint64_t total, const char *what);
void progress_clear(void);

/*
 * A background thread that updates the progress line while the calling thread is blocked. After the
 * first second, it shows a line such as "45 s: 1 of 3 nodes have finished". Without a total, the
 * line has the elapsed time, `what` and `target`.
 *
 *     struct ticker ticker = {.what = "nodes have finished", .total = 3};
 *     ticker_begin(&ticker);
 *     ... ticker.done++ ...
 *     ticker_end(&ticker);
 *
 * Nothing else may write to the terminal while a ticker runs.
 */
struct ticker {
    const char *what;
    const char *target; /* printed after `what`; may be NULL */
    uint64_t total;     /* 0 if there is nothing to count */
    _Atomic uint64_t done;
    /* Called on the ticker's thread a few times per second, but only if stderr is a terminal. May
     * be NULL. */
    void (*on_tick)(void *user);
    /* Called once on the ticker's thread after the first second, even if stderr is not a terminal.
     * May be NULL. */
    void (*on_delay)(void *user);
    void *user;
    /* private */
    struct completion completion;
    pthread_t thread;
    bool has_thread;
};
void ticker_begin(struct ticker *ticker);
void ticker_end(struct ticker *ticker);

#endif
