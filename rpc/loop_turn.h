/*
 * loop_turn.h - defers work to the end of the event-loop iteration, so that all output that an
 * iteration produces for a connection is sent with one write.
 *
 * An item added in any phase of the loop runs before the loop blocks again: after this iteration's
 * I/O events (uv_check), or before polling (uv_prepare). A uv_idle handle keeps the loop from
 * blocking while items are queued. An item added by a running item runs in the next pass.
 */
#ifndef RPC_LOOP_TURN_H
#define RPC_LOOP_TURN_H

#include <stdbool.h>
#include <stdint.h>
#include <uv.h>

struct turn_item {
    void (*run)(struct turn_item *item);
    struct turn_item *next;
    struct turn_item *previous;
    uint64_t pass; /* the pass in which the item was added */
    bool queued;
};

struct loop_turn {
    uv_prepare_t prepare;
    uv_check_t check;
    uv_idle_t idle;
    struct turn_item *first;
    struct turn_item *last;
    uint64_t pass;
    bool closing;
    unsigned handles;
    void (*closed)(void *context);
    void *context;
};

void loop_turn_open(struct loop_turn *turn, uv_loop_t *loop);
void loop_turn_add(struct loop_turn *turn, struct turn_item *item);    /* no-op if already queued */
void loop_turn_remove(struct loop_turn *turn, struct turn_item *item); /* no-op if not queued */
/* Closes the handles, then calls `closed`. Queued items are dropped without running. */
void loop_turn_close(struct loop_turn *turn, void (*closed)(void *context), void *context);

#endif
