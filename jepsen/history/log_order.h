/*
 * log_order.h - orders operations by the log positions that their responses report.
 *
 * A "key" is a log position packed into 64 bits: the log index in the upper half, and the command's
 * position within the entry in the lower half. A read's key sorts after all commands at its log
 * index. Log indexes must be below 2^32.
 */
#ifndef JEPSEN_LOG_ORDER_H
#define JEPSEN_LOG_ORDER_H

#include "history.h"

#define LOG_INDEX_MAX UINT32_MAX
#define KEY_NEVER     UINT64_MAX

/* Returns the key that sorts after all commands of this log entry. */
static inline uint64_t key_of_index(uint64_t log_index)
{
    return log_index << 32 | UINT32_MAX;
}
static inline uint64_t key_of(const struct operation *operation)
{
    return operation_is_command(operation) ? operation->log_index << 32 | operation->log_position
                                           : key_of_index(operation->log_index);
}

/* Returns whether the operation has a key, which requires a response. Digest reads have none,
 * because the index of a digest does not show which entries were visible to clients. */
static inline bool has_key(const struct operation *operation)
{
    return operation_answered(operation) && operation->function != FUNCTION_READ_DIGEST;
}

/* Returns the operations that have a key, sorted by key. The caller frees the array. */
uint32_t *log_order(const struct history *history, uint32_t *count);
/* Returns the "floor" of each operation: the largest key among the operations that had completed
 * when it was invoked. A command's own log position must be after its floor. The caller frees the
 * array. */
uint64_t *log_floors(const struct history *history);

/* The commands that advanced the highest known log index, in completion order. Each reported a
 * higher log index than every command that completed before it. */
struct log_progress {
    uint32_t *operations; /* freed by the caller */
    uint32_t count;
};
struct log_progress log_progress(const struct history *history);
/* Returns the last command in `progress` that completed before `time_ns`, or NAME_NONE. */
uint32_t log_progress_before(const struct history *history, const struct log_progress *progress,
                             int64_t time_ns);

#endif
