/* coverage.c - counts the duplicates and expiries in a history (see coverage.h). */
#include "coverage.h"

#include <stdlib.h>

#include "faults.h"
#include "linearizability/order_rules.h"
#include "log_order.h"

struct counting {
    const struct history *history;
    struct fault_window *windows;
    uint32_t window_count;
    struct coverage coverage;
};

/* ---- duplicates ---- */

static bool restarts_all_nodes(const struct fault_window *window)
{
    return bytes_equal(window->name, BYTES_LITERAL("kill-all")) ||
           bytes_equal(window->name, BYTES_LITERAL("restart-all")) ||
           bytes_equal(window->name, BYTES_LITERAL("power-cut-all"));
}

static void count_duplicate(struct counting *counting, const struct operation *original,
                            const struct operation *duplicate)
{
    bool is_after_restart = false;
    for (uint32_t i = 0; i < counting->window_count; i++) {
        const struct fault_window *window = &counting->windows[i];
        is_after_restart |= original->completed_ns < window->from_ns &&
                            window->until_ns < duplicate->completed_ns &&
                            restarts_all_nodes(window);
    }
    counting->coverage.duplicates++;
    counting->coverage.duplicates_in_entry += original->log_index == duplicate->log_index ? 1 : 0;
    counting->coverage.duplicates_after_restart += is_after_restart ? 1 : 0;
}

/* The originals that have the same request id or order id form a linked list. */
static void count_duplicates(struct counting *counting)
{
    const struct history *history = counting->history;
    const struct operation *operations = history->operations.items;
    uint32_t count;
    uint32_t *sorted = log_order(history, &count);
    uint32_t *newest = memory_alloc((history->texts.count + 1u) * sizeof *newest);
    uint32_t *older = memory_alloc((history->operations.count + 1u) * sizeof *older);
    memset(newest, 0xff, history->texts.count * sizeof *newest); /* NAME_NONE */
    for (uint32_t i = 0; i < count; i++) {
        const struct operation *command = &operations[sorted[i]];
        uint32_t id = command_needs_request(command) ? command->request : command->order;
        if (!operation_is_command(command) || id == NAME_NONE) {
            continue;
        }
        uint32_t original = newest[id];
        while (original != NAME_NONE && !commands_equal(history, &operations[original], command)) {
            original = older[original];
        }
        if (original != NAME_NONE) {
            count_duplicate(counting, &operations[original], command);
        } else if (command->outcome == OUTCOME_OK) {
            older[sorted[i]] = newest[id];
            newest[id] = sorted[i];
        }
    }
    free(older);
    free(newest);
    free(sorted);
}

/* ---- expiries ---- */

/* Returns the highest log index of the commands that were answered before `time_ns`. */
static uint64_t index_at(const struct history *history, const struct log_progress *progress,
                         int64_t time_ns)
{
    uint32_t at = log_progress_before(history, progress, time_ns);
    return at != NAME_NONE ? history->operations.items[at].log_index : 0;
}

static bool is_during_fault(const struct counting *counting, const struct log_progress *progress,
                            uint64_t log_index)
{
    for (uint32_t i = 0; i < counting->window_count; i++) {
        const struct fault_window *window = &counting->windows[i];
        if (index_at(counting->history, progress, window->from_ns) < log_index &&
            log_index <= index_at(counting->history, progress, window->until_ns)) {
            return true;
        }
    }
    return false;
}

/* An expiry has a row for each line of its order, in each read that includes it. */
static void count_expiries(struct counting *counting)
{
    const struct history *history = counting->history;
    struct log_progress progress = log_progress(history);
    bool *is_counted = memory_zalloc((history->texts.count + 1u) * sizeof *is_counted);
    for (uint32_t i = 0; i < history->rows.count; i++) {
        const struct history_row *row = &history->rows.items[i];
        if (row->op == HF_OP_EXPIRE && row->order != NAME_NONE && !is_counted[row->order]) {
            is_counted[row->order] = true;
            counting->coverage.expiries++;
            counting->coverage.expiries_during_faults +=
                is_during_fault(counting, &progress, row->log_index) ? 1 : 0;
        }
    }
    free(is_counted);
    free(progress.operations);
}

struct coverage coverage_count(const struct history *history)
{
    struct counting counting = {.history = history};
    counting.windows = fault_windows(history, &counting.window_count);
    count_duplicates(&counting);
    count_expiries(&counting);
    free(counting.windows);
    return counting.coverage;
}
