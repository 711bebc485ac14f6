/*
 * completion.h - a countdown latch. The main thread uses it to wait until all tasks that run on the
 * client library's thread have finished.
 */
#ifndef CLUSTER_COMPLETION_H
#define CLUSTER_COMPLETION_H

#include <pthread.h>
#include <stddef.h>

struct completion {
    pthread_mutex_t lock; /* may also protect the owner's shared state */
    pthread_cond_t done;
    size_t running;
};

void completion_init(struct completion *completion, size_t running);
void completion_destroy(struct completion *completion);
/* Marks one task as finished. The caller must hold the lock. */
void completion_leave(struct completion *completion);
/* Waits for at most `ms`. Returns true if all tasks have finished. The caller must hold the
 * lock. */
bool completion_wait_ms(struct completion *completion, unsigned ms);

#endif
