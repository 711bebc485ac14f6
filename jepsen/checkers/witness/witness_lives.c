/*
 * witness_lives.c - groups the operations by order or transfer, and replays each group with
 * witness_orders.c.
 *
 * Orders and transfers have separate id namespaces. An immediate transfer has no id, so its request
 * id identifies it. A command that names two orders belongs to both groups.
 */
#include <stdlib.h>

#include "linearizability/order_worlds.h"

/* Operations by group. Group g consists of items[firsts[g]] to items[firsts[g + 1] - 1]. */
struct lives {
    uint32_t *firsts;
    uint32_t *items;
};

/* Group numbers form three ranges, each indexed like history.texts: orders by id, shipped transfers
 * by id, and immediate transfers by request id. */
#define LIFE_KINDS 3
static uint32_t life_of(const struct history *history, const struct operation *operation)
{
    enum event_function function = (enum event_function)operation->function;
    uint32_t names = history->texts.count;
    if (function_is_order_command(function) || function == FUNCTION_READ_ORDER) {
        return operation->order;
    }
    if (!function_is_transfer(function)) {
        return NAME_NONE;
    }
    return function == FUNCTION_TRANSFER ? 2 * names + operation->request
                                         : names + operation->order;
}

static void count_in(struct lives *lives, const struct history *history, uint32_t at,
                     uint32_t *next, bool place)
{
    const struct operation *operation = &history->operations.items[at];
    uint32_t own = life_of(history, operation);
    uint32_t both[] = {own, operation->other != own ? operation->other : NAME_NONE};
    for (int i = 0; i < 2; i++) {
        if (both[i] == NAME_NONE) {
            continue;
        }
        if (place) {
            lives->items[next[both[i]]] = at;
        }
        next[both[i]]++;
    }
}

/* Groups the operations, and preserves their relative order within each group. */
static struct lives group(const struct history *history, const uint32_t *operations, uint32_t count)
{
    size_t life_count = LIFE_KINDS * (size_t)history->texts.count;
    struct lives lives = {memory_alloc((life_count + 1) * sizeof *lives.firsts),
                          memory_alloc((2 * (size_t)count + 1) * sizeof *lives.items)};
    uint32_t *next = memory_zalloc((life_count + 1) * sizeof *next);
    uint32_t at = 0;
    for (uint32_t i = 0; i < count; i++) {
        count_in(&lives, history, operations[i], next, false);
    }
    for (size_t i = 0; i < life_count; i++) {
        uint32_t here = next[i];
        lives.firsts[i] = next[i] = at;
        at += here;
    }
    lives.firsts[life_count] = at;
    for (uint32_t i = 0; i < count; i++) {
        count_in(&lives, history, operations[i], next, true);
    }
    free(next);
    return lives;
}

static void free_lives(struct lives *lives)
{
    free(lives->firsts);
    free(lives->items);
}

static struct lives group_hidden(const struct history *history)
{
    uint32_t *hidden = memory_alloc((history->operations.count + 1u) * sizeof *hidden);
    uint32_t count = 0;
    for (uint32_t i = 0; i < history->operations.count; i++) {
        if (operation_is_hidden(&history->operations.items[i])) {
            hidden[count++] = i;
        }
    }
    struct lives lives = group(history, hidden, count);
    free(hidden);
    return lives;
}

void witness_lives(struct witness *witness, const uint32_t *sorted, uint32_t count)
{
    const struct history *history = witness->history;
    uint32_t names = history->texts.count;
    struct orders *orders = memory_zalloc(sizeof *orders);
    struct lives answers = group(history, sorted, count);
    struct lives hidden = group_hidden(history);
    int64_t seen[2] = {0, 0};
    orders->witness = witness;
    orders->history = history;
    for (uint32_t kind = 0; kind < LIFE_KINDS; kind++) {
        for (uint32_t name = 0; name < names; name++) {
            size_t life = kind * (size_t)names + name;
            orders->name = kind < LIFE_KINDS - 1 ? name : NAME_NONE;
            orders->answers = answers.items + answers.firsts[life];
            orders->answer_count = answers.firsts[life + 1] - answers.firsts[life];
            orders->hidden = hidden.items + hidden.firsts[life];
            orders->hidden_count = hidden.firsts[life + 1] - hidden.firsts[life];
            if (orders->answer_count + orders->hidden_count > 0) {
                seen[kind > 0]++;
                orders_replay(orders);
            }
        }
    }
    check_add_fact(witness->check, "orders", seen[0]);
    check_add_fact(witness->check, "transfers", seen[1]);
    free_lives(&answers);
    free_lives(&hidden);
    free(orders->nodes.items);
    free(orders);
}
