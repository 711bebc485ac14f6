/*
 * witness_groups.c - groups the operations by order or transfer, and replays each group with
 * witness_orders.c.
 *
 * Orders and transfers have separate id namespaces. An immediate transfer has no id, so its request
 * id identifies it. A command that names two orders belongs to both groups.
 */
#include <stdlib.h>

#include "linearizability/order_worlds.h"

/* Operations by group. Group g consists of items[starts[g]] to items[starts[g + 1] - 1]. */
struct groups {
    uint32_t *starts;
    uint32_t *items;
};

/* Group numbers form three ranges, each indexed like history.texts: orders by id, shipped transfers
 * by id, and immediate transfers by request id. */
enum { GROUP_ORDER, GROUP_SHIPPED_TRANSFER, GROUP_IMMEDIATE_TRANSFER, GROUP_KINDS };

/* Returns the number of the operation's own group, or NAME_NONE. The number is the GROUP_ kind
 * multiplied by the number of strings in history.texts, plus the index of the id in
 * history.texts. */
static uint32_t group_of(const struct history *history, const struct operation *operation)
{
    enum event_function function = (enum event_function)operation->function;
    uint32_t text_count = history->texts.count;
    if (function_is_order_command(function) || function == FUNCTION_READ_ORDER) {
        return operation->order;
    }
    if (!function_is_transfer(function)) {
        return NAME_NONE;
    }
    return function == FUNCTION_TRANSFER ? 2 * text_count + operation->request
                                         : text_count + operation->order;
}

/* Adds the operation with index `at` to its own group. If the operation names a second order, adds
 * it to that order's group too. The counting sort calls this in two passes:
 * - If `store` is false, next[group] only counts the group's operations.
 * - If `store` is true, the operation is stored at position next[group] of groups->items. */
static void add_to_groups(struct groups *groups, const struct history *history, uint32_t at,
                          uint32_t *next, bool store)
{
    const struct operation *operation = &history->operations.items[at];
    uint32_t own = group_of(history, operation);
    uint32_t group_numbers[] = {own, operation->other != own ? operation->other : NAME_NONE};
    for (int i = 0; i < 2; i++) {
        if (group_numbers[i] == NAME_NONE) {
            continue;
        }
        if (store) {
            groups->items[next[group_numbers[i]]] = at;
        }
        next[group_numbers[i]]++;
    }
}

/* Groups the operations with a counting sort, which preserves their order within each group. An
 * operation can be in two groups, so `items` has space for twice their number. */
static struct groups group(const struct history *history, const uint32_t *operations,
                           uint32_t count)
{
    size_t group_count = GROUP_KINDS * (size_t)history->texts.count;
    struct groups groups = {memory_alloc((group_count + 1) * sizeof *groups.starts),
                            memory_alloc((2 * (size_t)count + 1) * sizeof *groups.items)};
    uint32_t *next = memory_zalloc((group_count + 1) * sizeof *next);
    uint32_t at = 0;
    for (uint32_t i = 0; i < count; i++) {
        add_to_groups(&groups, history, operations[i], next, false);
    }
    /* Convert each group's size in `next` into its start position. */
    for (size_t i = 0; i < group_count; i++) {
        uint32_t size = next[i];
        groups.starts[i] = next[i] = at;
        at += size;
    }
    groups.starts[group_count] = at;
    for (uint32_t i = 0; i < count; i++) {
        add_to_groups(&groups, history, operations[i], next, true);
    }
    free(next);
    return groups;
}

static void free_groups(struct groups *groups)
{
    free(groups->starts);
    free(groups->items);
}

/* Groups the indeterminate commands. These may have taken effect, but no response reports their log
 * position. */
static struct groups group_indeterminate(const struct history *history)
{
    uint32_t *indeterminate =
        memory_alloc((history->operations.count + 1u) * sizeof *indeterminate);
    uint32_t count = 0;
    for (uint32_t i = 0; i < history->operations.count; i++) {
        if (operation_is_indeterminate(&history->operations.items[i])) {
            indeterminate[count++] = i;
        }
    }
    struct groups groups = group(history, indeterminate, count);
    free(indeterminate);
    return groups;
}

void witness_groups(struct witness *witness, const uint32_t *sorted, uint32_t count)
{
    const struct history *history = witness->history;
    uint32_t text_count = history->texts.count;
    struct orders *orders = memory_zalloc(sizeof *orders);
    struct groups answers = group(history, sorted, count);
    struct groups indeterminate = group_indeterminate(history);
    int64_t replayed_orders = 0;
    int64_t replayed_transfers = 0;
    orders->witness = witness;
    orders->history = history;
    for (uint32_t kind = 0; kind < GROUP_KINDS; kind++) {
        for (uint32_t name = 0; name < text_count; name++) {
            size_t group_index = kind * (size_t)text_count + name;
            orders->name = kind == GROUP_IMMEDIATE_TRANSFER ? NAME_NONE : name;
            orders->answers = answers.items + answers.starts[group_index];
            orders->answer_count = answers.starts[group_index + 1] - answers.starts[group_index];
            orders->indeterminate = indeterminate.items + indeterminate.starts[group_index];
            orders->indeterminate_count =
                indeterminate.starts[group_index + 1] - indeterminate.starts[group_index];
            if (orders->answer_count + orders->indeterminate_count == 0) {
                continue;
            }
            if (kind == GROUP_ORDER) {
                replayed_orders++;
            } else {
                replayed_transfers++;
            }
            orders_replay(orders);
        }
    }
    check_add_fact(witness->check, "orders", replayed_orders);
    check_add_fact(witness->check, "transfers", replayed_transfers);
    free_groups(&answers);
    free_groups(&indeterminate);
    free(orders->nodes.items);
    free(orders);
}
