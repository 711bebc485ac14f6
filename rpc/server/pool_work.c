/*
 * pool_work.c - a FIFO queue in front of libuv's thread pool. The queue lets at most
 * LIMIT_POOL_JOBS jobs run at once. Submitting cannot fail while the loop is alive.
 */
#include "pool_work.h"

#include <assert.h>

#include "base/limits.h"

static void start_next(struct pool_queue *queue);

static void finish_job(struct pool_queue *queue, struct pool_work *work)
{
    work->done(work);
    queue->after(queue->context); /* this may free the queue */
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
    (void)status; /* uv_cancel is never used */
    queue->running--;
    start_next(queue);
    finish_job(queue, work);
}

static void start_next(struct pool_queue *queue)
{
    while (queue->first != NULL && queue->running < LIMIT_POOL_JOBS) {
        struct pool_work *work = queue->first;
        queue->first = work->next;
        work->request.data = work;
        /* The pool thread reads this copy, because the loop thread can still change
         * is_cancelled. */
        work->is_skipped = work->is_cancelled;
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
