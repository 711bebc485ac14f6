/* pool_work.h - a job for the thread pool. Its owner embeds it in a larger struct. */
#ifndef NODE_CORE_POOL_WORK_H
#define NODE_CORE_POOL_WORK_H

/* `run` is called on a pool thread, and then `done` on the event loop. */
struct pool_work {
    void (*run)(struct pool_work *work);
    void (*done)(struct pool_work *work);
};

#endif
