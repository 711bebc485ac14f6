/*
 * progress.h - how far long work is: one line on a terminal's stderr, written over and over, and
 * gone at the end. Where stderr is no terminal there is nothing of it.
 */
#ifndef CLUSTER_PROGRESS_H
#define CLUSTER_PROGRESS_H

#include <stdatomic.h>
#include <stdint.h>

#include "cli/completion.h"

/* Is stderr a terminal? */
bool progress_is_seen(void);
/* In place of what was shown before, as much of it as the terminal has columns for. */
void progress_line(const char *format, ...) __attribute__((format(printf, 1, 2)));
/* "12,345 of 25,900 invoices" */
void progress_show(uint64_t done, uint64_t total, const char *what);
void progress_clear(void);

/*
 * For work that is only waited for here: a thread shows "45 s: 1 of 3 nodes are through", or
 * without a total "45 s: what whom", from the first second on.
 *
 *     struct ticker ticker = {.what = "nodes are through", .total = 3};
 *     ticker_begin(&ticker);
 *     ... ticker.done++ ...
 *     ticker_end(&ticker);
 *
 * Nothing else may go to the terminal meanwhile.
 */
struct ticker {
    const char *what;
    const char *whom; /* may be NULL */
    uint64_t total;   /* 0: there is nothing to count */
    _Atomic uint64_t done;
    /* On the ticker's thread; may be NULL. A few times a second, on a terminal only. */
    void (*on_tick)(void *user);
    /* Once, when the first second is over; in pipes and files, too. */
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
