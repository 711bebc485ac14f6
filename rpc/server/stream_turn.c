/* stream_turn.c - the FIFO queue of stream tasks. */
#include "stream_turn.h"

#include "call_registry.h"

void stream_turn_add(struct call_registry *registry, struct stream_turn *turn)
{
    if (turn->is_queued) {
        return;
    }
    turn->is_queued = true;
    turn->next = NULL;
    turn->previous = registry->last_turn;
    if (turn->previous != NULL) {
        turn->previous->next = turn;
    } else {
        registry->first_turn = turn;
    }
    registry->last_turn = turn;
    if (registry->on_turns != NULL) {
        registry->on_turns(registry->turns_context);
    }
}

void stream_turn_remove(struct call_registry *registry, struct stream_turn *turn)
{
    if (!turn->is_queued) {
        return;
    }
    turn->is_queued = false;
    if (turn->previous != NULL) {
        turn->previous->next = turn->next;
    } else {
        registry->first_turn = turn->next;
    }
    if (turn->next != NULL) {
        turn->next->previous = turn->previous;
    } else {
        registry->last_turn = turn->previous;
    }
}

bool stream_turn_run_next(struct call_registry *registry)
{
    struct stream_turn *turn = registry->first_turn;
    if (turn == NULL) {
        return false;
    }
    stream_turn_remove(registry, turn);
    turn->run(turn);
    return true;
}
