/*
 * deadline_queue.h - a min-heap of deadlines, which lets one timer serve all calls. Each entry is
 * embedded in its call.
 */
#ifndef RPC_DEADLINE_QUEUE_H
#define RPC_DEADLINE_QUEUE_H

#include <stddef.h>
#include <stdint.h>

struct deadline_entry {
    uint64_t due_ms;
    size_t heap_position; /* 1-based position in the heap; 0 if not queued */
};

struct deadline_queue {
    struct deadline_entry **heap;
    size_t count;
    size_t capacity;
};

void deadline_queue_add(struct deadline_queue *queue, struct deadline_entry *entry,
                        uint64_t due_ms);
void deadline_queue_remove(struct deadline_queue *queue,
                           struct deadline_entry *entry); /* no-op if not queued */
/* Returns the earliest entry without removing it, or NULL if the queue is empty. */
struct deadline_entry *deadline_queue_first(const struct deadline_queue *queue);
void deadline_queue_free(struct deadline_queue *queue); /* must be empty */

#endif
