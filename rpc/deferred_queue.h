/*
 * deferred_queue.h - defers work to the end of the event-loop iteration. A connection can thus
 * collect its output during the iteration, and send it all with one write.
 *
 * An item added in any phase of the loop runs before the loop blocks again: after this iteration's
 * I/O events (uv_check), or before polling (uv_prepare). One run through the queue is called a
 * pass. An item added by a running item runs in the next pass. A uv_idle handle keeps the loop from
 * blocking while items are queued.
 */
#ifndef RPC_DEFERRED_QUEUE_H
#define RPC_DEFERRED_QUEUE_H

#include <stdint.h>
#include <uv.h>

struct deferred_item {
    void (*run)(struct deferred_item *item);
    struct deferred_item *next;
    struct deferred_item *previous;
    uint64_t pass; /* the pass in which the item was added */
    bool queued;
};

struct deferred_queue {
    uv_prepare_t prepare;
    uv_check_t check;
    uv_idle_t idle;
    struct deferred_item *first;
    struct deferred_item *last;
    uint64_t pass;
    bool is_after_io; /* the current pass follows the iteration's I/O events */
    bool closing;
    unsigned open_handles;
    void (*closed)(void *context);
    void *context;
};

void deferred_queue_open(struct deferred_queue *queue, uv_loop_t *loop);
void deferred_queue_add(struct deferred_queue *queue,
                        struct deferred_item *item); /* no-op if already queued */
void deferred_queue_remove(struct deferred_queue *queue,
                           struct deferred_item *item); /* no-op if not queued */
/* Closes the handles, then calls `closed`. Queued items are dropped without running. */
void deferred_queue_close(struct deferred_queue *queue, void (*closed)(void *context),
                          void *context);

#endif
