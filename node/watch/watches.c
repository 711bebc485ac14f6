/*
 * watches.c - the lists of watches. Each watch is in exactly one list from the start of its stream
 * to the end. Before the stream starts, the watch is in no list and is not included in `count`.
 */
#include <assert.h>
#include <stdlib.h>

#include "watch.h"

void watches_open(struct watches *watches, struct requests *requests)
{
    *watches = (struct watches){.requests = requests};
    TAILQ_INIT(&watches->reading);
    TAILQ_INIT(&watches->waiting);
    TAILQ_INIT(&watches->full);
}

void watches_close(struct watches *watches)
{
    assert(watches->count == 0);
    watch_batch_free(&watches->batch);
    buffer_free(&watches->position);
    buffer_free(&watches->event);
}

void watch_move_to(struct watch *watch, struct watch_list *list)
{
    if (watch->list != NULL) {
        TAILQ_REMOVE(watch->list, watch, link);
    }
    watch->list = list;
    if (list != NULL) {
        TAILQ_INSERT_TAIL(list, watch, link);
    }
}

void watch_free(struct watch *watch)
{
    if (watch->list != NULL) {
        watch->watches->count--;
        watch_move_to(watch, NULL);
    }
    holdfast__v1__watch_request__free_unpacked(watch->request, NULL);
    free(watch->expiring);
    free(watch->examined);
    free(watch);
}
