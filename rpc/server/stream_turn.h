/*
 * stream_turn.h - whose turn it is: a stream that may go on waits in the registry's queue until the
 * server has time for it. Without this a handler and its client could keep the loop for themselves.
 */
#ifndef RPC_STREAM_TURN_H
#define RPC_STREAM_TURN_H

#include <stdbool.h>

struct call_registry;

/* Part of what goes on, which takes it out of the queue before it is freed. */
struct stream_turn {
    void (*run)(struct stream_turn *turn);
    struct stream_turn *next;
    struct stream_turn *previous;
    bool is_queued;
};

void stream_turn_add(struct call_registry *registry, struct stream_turn *turn);    /* or queued */
void stream_turn_remove(struct call_registry *registry, struct stream_turn *turn); /* or not */

/* For the server, when registry->on_turns has been called: runs the first one. False: there is
 * none. */
bool stream_turn_run_next(struct call_registry *registry);

#endif
