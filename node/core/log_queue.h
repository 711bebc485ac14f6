/*
 * log_queue.h - the FIFO queue of writes for the log writer thread, and their completions (Raft
 * rule 4).
 *
 * The event loop pushes writes. The writer takes a run of consecutive writes, appends it to the
 * log, and marks it complete. The event loop then collects the completions. One run is in flight at
 * a time. Writes that arrive during a sync form the next run, and share one write and one sync.
 *
 * The queue holds references to the entries, and a run owns the writes that it has taken. The queue
 * has no lock: node/log_writer.c guards it with a mutex, and the simulator needs none. Only
 * log_run_append does I/O, and it does not touch the queue. The queue holds up to LIMIT_LOG_WRITES
 * writes.
 *
 * A generation is a number that the replica gives to each write and gets back with its completion.
 * It lets the replica recognize completions of entries that have since been overwritten.
 */
#ifndef NODE_CORE_LOG_QUEUE_H
#define NODE_CORE_LOG_QUEUE_H

#include "base/limits.h"
#include "raft/entry.h"
#include "storage/log_store.h"

struct log_write {
    uint64_t generation;
    uint64_t first_index;
    struct entry **entries;
    size_t count;
};

/* Reports that all entries of this generation up to last_index are durable. */
struct log_completion {
    uint64_t generation;
    uint64_t last_index;
};

/* A zero-initialized queue is empty. */
struct log_queue {
    struct log_write writes[LIMIT_LOG_WRITES]; /* ring buffer */
    size_t head;
    size_t length;
    struct log_completion done[LIMIT_LOG_WRITES];
    size_t done_count;
};

/* Consecutive writes that are appended as one batch. Zero-initialize it once, and reuse it. */
struct log_run {
    struct log_write *writes;
    size_t count;
    struct log_record *records;
    size_t record_count;
    size_t record_capacity;
};

/* Creates a write that holds its own references to the entries. Call it before taking the lock,
 * because it allocates. */
struct log_write log_write_make(uint64_t generation, uint64_t first_index,
                                struct entry *const *entries, size_t count);
void log_write_free(struct log_write *write);
/* Appends a write and takes ownership of it. If the queue is full, frees the write and returns
 * false. The replica's limits normally prevent this. */
bool log_queue_push(struct log_queue *queue, struct log_write *write);
/* Moves the longest possible run from the head of the queue into `run`. Returns false if the queue
 * is empty. */
bool log_queue_take(struct log_queue *queue, struct log_run *run);
/* Records that the run is durable. */
void log_queue_complete(struct log_queue *queue, const struct log_run *run);
/* Moves the completions into `done`, in order, and returns their number. `done` must hold
 * LIMIT_LOG_WRITES elements. */
size_t log_queue_take_done(struct log_queue *queue, struct log_completion *done);
/* Discards all queued writes and completions, after a failure or a simulated crash. */
void log_queue_clear(struct log_queue *queue);

/* Writes and syncs the run. Returns false on a fatal error. */
[[nodiscard]] bool log_run_append(struct log_run *run, struct log_store *log, struct error *error);
/* Releases the run's entries, so that the run can be reused. */
void log_run_clear(struct log_run *run);
void log_run_free(struct log_run *run);

#endif
