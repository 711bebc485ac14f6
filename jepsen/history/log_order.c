/*
 * log_order.c - sorts operations by log position (see log_order.h). An operation's "key" is its log
 * position, packed into 64 bits. Its "floor" is the highest key among the operations that had
 * completed when it was invoked.
 */
#include "log_order.h"

#include <stdlib.h>

struct keyed {
    uint64_t key;
    uint32_t operation;
};

static int compare_keys(const void *left, const void *right)
{
    const struct keyed *a = left;
    const struct keyed *b = right;
    if (a->key != b->key) {
        return a->key < b->key ? -1 : 1;
    }
    return a->operation < b->operation ? -1 : a->operation > b->operation;
}

uint32_t *log_order(const struct history *history, uint32_t *count)
{
    struct keyed *keyed = memory_alloc((history->operations.count + 1u) * sizeof *keyed);
    *count = 0;
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *operation = &history->operations.items[i];
        if (has_key(operation)) {
            keyed[(*count)++] = (struct keyed){key_of(operation), i};
        }
    }
    qsort(keyed, *count, sizeof *keyed, compare_keys);
    uint32_t *sorted = memory_alloc((*count + 1u) * sizeof *sorted);
    for (uint32_t i = 0; i < *count; i++) {
        sorted[i] = keyed[i].operation;
    }
    free(keyed);
    return sorted;
}

uint64_t *log_floors(const struct history *history)
{
    uint64_t *floors = memory_zalloc((history->operations.count + 1u) * sizeof *floors);
    uint64_t highest_key = 0;
    for (uint32_t event = 0; event < history->events; event++) {
        uint32_t at = history->event_operations.items[event];
        if (at == NAME_NONE) {
            continue;
        }
        const struct operation *operation = &history->operations.items[at];
        if (operation->invoked == event) {
            floors[at] = highest_key;
        } else if (has_key(operation) && key_of(operation) > highest_key) {
            highest_key = key_of(operation);
        }
    }
    return floors;
}

struct log_progress log_progress(const struct history *history)
{
    struct log_progress progress = {
        memory_alloc((history->operations.count + 1u) * sizeof *progress.operations), 0};
    uint64_t highest_index = 0;
    for (uint32_t event = 0; event < history->events; event++) {
        uint32_t at = history->event_operations.items[event];
        const struct operation *operation = at != NAME_NONE ? &history->operations.items[at] : NULL;
        if (operation != NULL && operation->completed == event && operation_is_command(operation) &&
            operation_answered(operation) && operation->log_index > highest_index) {
            highest_index = operation->log_index;
            progress.operations[progress.count++] = at;
        }
    }
    return progress;
}

uint32_t log_progress_before(const struct history *history, const struct log_progress *progress,
                             int64_t time_ns)
{
    /* Binary search for the first command that completed at or after `time_ns`. The result is
     * the one before it. */
    uint32_t low = 0;
    uint32_t high = progress->count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (history->operations.items[progress->operations[middle]].completed_ns < time_ns) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low > 0 ? progress->operations[low - 1] : NAME_NONE;
}
