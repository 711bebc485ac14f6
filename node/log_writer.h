/*
 * log_writer.h - the thread that writes the Raft log.
 *
 * Only this thread appends to the log, and it does so in the order in which the writes were queued
 * (rule 4 in docs/internals/replication.md). Writes that are queued during a sync share the next
 * sync.
 *
 * Threads: open, queue and close must be called on the event loop's thread. The `written` and
 * `failed` callbacks run on that thread too.
 * Ownership: the writer takes its own references to the queued entries.
 * Errors: after a failed write, `failed` is called once, nothing more is written, and the node must
 * stop.
 */
#ifndef NODE_LOG_WRITER_H
#define NODE_LOG_WRITER_H

#include <uv.h>

#include "base/durations.h"
#include "base/error.h"
#include "raft/entry.h"
#include "storage/log_store.h"

struct log_writer;

struct log_writer_events {
    void *context;
    void (*written)(void *context, uint64_t generation, uint64_t last_index);
    void (*failed)(void *context, const struct error *error);
};

struct log_writer *log_writer_open(uv_loop_t *loop, struct log_store *store,
                                   const struct log_writer_events *events, struct error *error);
/* Queues a write of `count` entries from `first_index` on. `generation` is a tag that the caller
 * (the Raft replica) chooses. It is passed back to `written`. Returns false if the queue is full,
 * which cannot happen while the replica respects its in-flight limits. */
bool log_writer_queue(struct log_writer *writer, uint64_t generation, uint64_t first_index,
                      struct entry *const *entries, size_t count);
/* Returns the histogram of write durations, which include the sync. */
struct durations log_writer_times(struct log_writer *writer);
/* Finishes the queued writes and joins the thread. Once the event loop has closed the writer's
 * handle, the writer is freed and `closed` is called. */
void log_writer_close(struct log_writer *writer, void (*closed)(void *context), void *context);

#endif
