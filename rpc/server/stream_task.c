/* stream_task.c - the FIFO queue of stream tasks. */
#include "stream_task.h"

#include "call_registry.h"

void stream_task_add(struct call_registry *registry, struct stream_task *task)
{
    if (task->is_queued) {
        return;
    }
    task->is_queued = true;
    task->next = NULL;
    task->previous = registry->last_task;
    if (task->previous != NULL) {
        task->previous->next = task;
    } else {
        registry->first_task = task;
    }
    registry->last_task = task;
    if (registry->on_task_queued != NULL) {
        registry->on_task_queued(registry->task_context);
    }
}

void stream_task_remove(struct call_registry *registry, struct stream_task *task)
{
    if (!task->is_queued) {
        return;
    }
    task->is_queued = false;
    if (task->previous != NULL) {
        task->previous->next = task->next;
    } else {
        registry->first_task = task->next;
    }
    if (task->next != NULL) {
        task->next->previous = task->previous;
    } else {
        registry->last_task = task->previous;
    }
}

bool stream_task_run_next(struct call_registry *registry)
{
    struct stream_task *task = registry->first_task;
    if (task == NULL) {
        return false;
    }
    stream_task_remove(registry, task);
    task->run(task);
    return true;
}
