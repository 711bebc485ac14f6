/*
 * pool_work.h - runs jobs that would block the event loop in libuv's thread pool. Only a few run at
 * once, because other components share the pool.
 *
 * Ownership: the caller owns a job, and must keep it valid until its `done` callback, which is
 * always called.
 *
 * Threads: `run` executes in the pool, and everything else on the loop thread.
 */
#ifndef RPC_POOL_WORK_H
#define RPC_POOL_WORK_H

#include <stddef.h>
#include <uv.h>

struct pool_queue;

struct pool_work {
    void (*run)(struct pool_work *work);
    void (*done)(struct pool_work *work); /* may free the job */
    bool is_cancelled; /* set by the caller: `run` is skipped if the job is still queued */
    bool is_skipped;   /* the value of is_cancelled when the job was passed to the pool */
    struct pool_queue *queue;
    struct pool_work *next;
    uv_work_t request;
};

struct pool_queue {
    uv_loop_t *loop;
    struct pool_work *first; /* list of jobs not yet started */
    struct pool_work *last;
    size_t running;
    /* Called after each `done`. */
    void (*after)(void *context);
    void *context;
};

void pool_queue_add(struct pool_queue *queue, struct pool_work *work);

#endif
