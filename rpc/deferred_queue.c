/*
 * deferred_queue.c - a list of deferred items, and the three libuv handles that run them. The
 * handles are active only while the list is not empty.
 *
 * Nothing here can fail: these handles always start and stop, and items are embedded in their
 * owners.
 */
#include "deferred_queue.h"

#include <assert.h>

static void run_items(struct deferred_queue *turn)
{
    /* Run only the items that are already queued. Otherwise two items that add each other would
     * block the loop forever. */
    turn->pass++;
    while (turn->first != NULL && turn->first->pass < turn->pass) {
        struct deferred_item *item = turn->first;
        deferred_queue_remove(turn, item);
        item->run(item);
    }
}

static void on_prepare(uv_prepare_t *handle)
{
    run_items(handle->data);
}

static void on_check(uv_check_t *handle)
{
    run_items(handle->data);
}

static void on_idle(uv_idle_t *handle)
{
    /* An active idle handle keeps the loop from blocking; there is nothing else to do. */
    (void)handle;
}

void deferred_queue_open(struct deferred_queue *turn, uv_loop_t *loop)
{
    *turn = (struct deferred_queue){.handles = 3};
    uv_prepare_init(loop, &turn->prepare);
    uv_check_init(loop, &turn->check);
    uv_idle_init(loop, &turn->idle);
    turn->prepare.data = turn;
    turn->check.data = turn;
    turn->idle.data = turn;
}

void deferred_queue_add(struct deferred_queue *turn, struct deferred_item *item)
{
    if (item->queued || turn->closing) {
        return;
    }
    if (turn->first == NULL) {
        uv_prepare_start(&turn->prepare, on_prepare);
        uv_check_start(&turn->check, on_check);
        uv_idle_start(&turn->idle, on_idle);
    }
    item->queued = true;
    item->pass = turn->pass;
    item->next = NULL;
    item->previous = turn->last;
    if (turn->last != NULL) {
        turn->last->next = item;
    } else {
        turn->first = item;
    }
    turn->last = item;
}

void deferred_queue_remove(struct deferred_queue *turn, struct deferred_item *item)
{
    if (!item->queued) {
        return;
    }
    item->queued = false;
    if (item->previous != NULL) {
        item->previous->next = item->next;
    } else {
        turn->first = item->next;
    }
    if (item->next != NULL) {
        item->next->previous = item->previous;
    } else {
        turn->last = item->previous;
    }
    if (turn->first == NULL && !turn->closing) {
        uv_prepare_stop(&turn->prepare);
        uv_check_stop(&turn->check);
        uv_idle_stop(&turn->idle);
    }
}

static void on_closed(uv_handle_t *handle)
{
    struct deferred_queue *turn = handle->data;
    assert(turn->handles > 0);
    turn->handles--;
    if (turn->handles == 0) {
        turn->closed(turn->context);
    }
}

void deferred_queue_close(struct deferred_queue *turn, void (*closed)(void *context), void *context)
{
    assert(!turn->closing);
    turn->closing = true;
    turn->closed = closed;
    turn->context = context;
    while (turn->first != NULL) {
        deferred_queue_remove(turn, turn->first);
    }
    uv_close((uv_handle_t *)&turn->prepare, on_closed);
    uv_close((uv_handle_t *)&turn->check, on_closed);
    uv_close((uv_handle_t *)&turn->idle, on_closed);
}
