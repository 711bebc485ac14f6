/*
 * stream_task.h - the run queue of streams. A stream that can continue waits in the registry's
 * queue until the server has time for it. This keeps one handler and its client from monopolizing
 * the event loop.
 */
#ifndef RPC_STREAM_TASK_H
#define RPC_STREAM_TASK_H

struct call_registry;

/* A queue entry. It is embedded in its stream, which must remove it from the queue before being
 * freed. */
struct stream_task {
    void (*run)(struct stream_task *task);
    struct stream_task *next;
    struct stream_task *previous;
    bool is_queued;
};

/* Adding an entry that is already queued, or removing one that is not, does nothing. */
void stream_task_add(struct call_registry *registry, struct stream_task *task);
void stream_task_remove(struct call_registry *registry, struct stream_task *task);

/* Runs the first queued task. Returns false if the queue is empty. The server calls this after
 * registry->on_task_queued has signalled work. */
bool stream_task_run_next(struct call_registry *registry);

#endif
