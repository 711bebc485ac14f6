/*
 * deferred_queue.c - a list of deferred items, and the three libuv handles that run them. The
 * handles are active only while the list is not empty.
 *
 * Nothing here can fail: these handles always start and stop, and items are embedded in their
 * owners.
 */
#include "deferred_queue.h"

#include <assert.h>

static void run_items(struct deferred_queue *queue, bool is_after_io)
{
    /* Run only the items that are already queued. Otherwise two items that add each other would
     * block the loop forever. */
    queue->pass++;
    queue->is_after_io = is_after_io;
    while (queue->first != NULL && queue->first->pass < queue->pass) {
        struct deferred_item *item = queue->first;
        deferred_queue_remove(queue, item);
        item->run(item);
    }
}

static void on_prepare(uv_prepare_t *handle)
{
    run_items(handle->data, false);
}

static void on_check(uv_check_t *handle)
{
    run_items(handle->data, true);
}

static void on_idle(uv_idle_t *)
{
    /* An active idle handle keeps the loop from blocking; there is nothing else to do. */
}

void deferred_queue_open(struct deferred_queue *queue, uv_loop_t *loop)
{
    *queue = (struct deferred_queue){.open_handles = 3};
    uv_prepare_init(loop, &queue->prepare);
    uv_check_init(loop, &queue->check);
    uv_idle_init(loop, &queue->idle);
    queue->prepare.data = queue;
    queue->check.data = queue;
    queue->idle.data = queue;
}

void deferred_queue_add(struct deferred_queue *queue, struct deferred_item *item)
{
    if (item->queued || queue->closing) {
        return;
    }
    if (queue->first == NULL) {
        uv_prepare_start(&queue->prepare, on_prepare);
        uv_check_start(&queue->check, on_check);
        uv_idle_start(&queue->idle, on_idle);
    }
    item->queued = true;
    item->pass = queue->pass;
    item->next = NULL;
    item->previous = queue->last;
    if (queue->last != NULL) {
        queue->last->next = item;
    } else {
        queue->first = item;
    }
    queue->last = item;
}

void deferred_queue_remove(struct deferred_queue *queue, struct deferred_item *item)
{
    if (!item->queued) {
        return;
    }
    item->queued = false;
    if (item->previous != NULL) {
        item->previous->next = item->next;
    } else {
        queue->first = item->next;
    }
    if (item->next != NULL) {
        item->next->previous = item->previous;
    } else {
        queue->last = item->previous;
    }
    if (queue->first == NULL && !queue->closing) {
        uv_prepare_stop(&queue->prepare);
        uv_check_stop(&queue->check);
        uv_idle_stop(&queue->idle);
    }
}

static void on_closed(uv_handle_t *handle)
{
    struct deferred_queue *queue = handle->data;
    assert(queue->open_handles > 0);
    queue->open_handles--;
    if (queue->open_handles == 0) {
        queue->closed(queue->context);
    }
}

void deferred_queue_close(struct deferred_queue *queue, void (*closed)(void *context),
                          void *context)
{
    assert(!queue->closing);
    queue->closing = true;
    queue->closed = closed;
    queue->context = context;
    while (queue->first != NULL) {
        deferred_queue_remove(queue, queue->first);
    }
    uv_close((uv_handle_t *)&queue->prepare, on_closed);
    uv_close((uv_handle_t *)&queue->check, on_closed);
    uv_close((uv_handle_t *)&queue->idle, on_closed);
}
