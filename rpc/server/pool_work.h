/*
 * pool_work.h - work that would keep the loop from its other clients, done in libuv's pool, a few
 * pieces at a time: others need the pool, too.
 *
 * Ownership: a piece belongs to whoever adds it, and must stay until its `done` is called, which
 * always happens. Threads: `run` in the pool, all else on the loop.
 */
#ifndef RPC_POOL_WORK_H
#define RPC_POOL_WORK_H

#include <stdbool.h>
#include <stddef.h>
#include <uv.h>

struct pool_queue;

struct pool_work {
    void (*run)(struct pool_work *work);
    void (*done)(struct pool_work *work); /* may free it */
    bool given_up; /* nobody wants it any more: if it still waits, it is not run */
    bool is_skipped;
    struct pool_queue *queue;
    struct pool_work *next;
    uv_work_t request;
};

struct pool_queue {
    uv_loop_t *loop;
    struct pool_work *first; /* of those that wait */
    struct pool_work *last;
    size_t running;
    /* Called after each `done`. */
    void (*after)(void *context);
    void *context;
};

void pool_queue_add(struct pool_queue *queue, struct pool_work *work);

#endif
