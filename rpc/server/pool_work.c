/*
 * pool_work.c - a list of what waits, and a count of what runs. Nothing here can fail: libuv takes
 * any work for a loop that lives.
 */
#include "pool_work.h"

#include <assert.h>

#include "base/limits.h"

static void start_next(struct pool_queue *queue);

static void end(struct pool_queue *queue, struct pool_work *work)
{
    work->done(work);
    queue->after(queue->context); /* the queue may be gone now */
}

static void run(uv_work_t *request)
{
    struct pool_work *work = request->data;
    if (!work->is_skipped) {
        work->run(work);
    }
}

static void after_run(uv_work_t *request, int status)
{
    struct pool_work *work = request->data;
    struct pool_queue *queue = work->queue;
    (void)status; /* nothing is ever cancelled */
    queue->running--;
    start_next(queue);
    end(queue, work);
}

static void start_next(struct pool_queue *queue)
{
    while (queue->first != NULL && queue->running < LIMIT_POOL_WORKS) {
        struct pool_work *work = queue->first;
        queue->first = work->next;
        work->request.data = work;
        work->is_skipped = work->given_up; /* which may change from now on */
        int result = uv_queue_work(queue->loop, &work->request, run, after_run);
        assert(result == 0);
        queue->running++;
    }
}

void pool_queue_add(struct pool_queue *queue, struct pool_work *work)
{
    work->queue = queue;
    work->next = NULL;
    if (queue->first != NULL) {
        queue->last->next = work;
    } else {
        queue->first = work;
    }
    queue->last = work;
    start_next(queue);
}
