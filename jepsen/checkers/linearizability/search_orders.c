/*
 * search_orders.c - narrows the optional items by analyzing each order before the main search.
 *
 * A required item is an operation with a response. An optional item, such as a command with an
 * unknown outcome, may never have taken effect. "Order" always means a customer order.
 *
 * The evidence about an optional item may come thousands of operations after the point at which the
 * main search must decide on it. For example, an order's last read may show that a Reserve with an
 * unknown outcome never took effect. This pass therefore enumerates all linearizations of each
 * order on its own, assuming that there is always enough stock. It then applies three rules:
 * - An optional item that appears in no linearization is dropped.
 * - An optional item that never precedes a required item cannot begin before the required item
 *   begins.
 * - An optional item that always precedes a required item must end no later than the required
 *   item.
 *
 * These rules never exclude a linearization that the main search could find.
 */
#include <stdlib.h>

#include "order_rules.h"
#include "search.h"

#define MAX_ITEMS          40   /* an order with more items is not narrowed */
#define MAX_CONFIGURATIONS 4000 /* an order that needs more configurations is not narrowed */

struct order_search {
    const struct history *history;
    struct search_item *items;        /* all items of the main search */
    uint32_t item_indexes[MAX_ITEMS]; /* indexes into `items` of this order's items */
    uint32_t count;
    uint32_t required_count; /* number of required items */
    uint64_t done;           /* items linearized so far; bit i stands for item_indexes[i] */
    /* The number of configurations (partial linearizations) visited so far. */
    uint32_t configuration_count;
    uint64_t in_some;           /* items that appear in at least one linearization */
    uint64_t in_all;            /* items that appear in every linearization */
    uint64_t before[MAX_ITEMS]; /* [i]: items that precede item i in some linearization */
    /* [i]: items that follow item i, or are absent, in some linearization */
    uint64_t after[MAX_ITEMS];
    bool found;
    bool given_up;
};

static bool is_stock_refusal(int verdict)
{
    return verdict == HF_INSUFFICIENT_STOCK || verdict == HF_SKU_NOT_FOUND;
}

/* Applies the item to `order`, assuming that there is enough stock. Returns whether the item can be
 * linearized at this point. */
static bool try_item(struct order_search *order_search, const struct search_item *item,
                     struct order_state *order)
{
    const struct operation *operation = &order_search->history->operations.items[item->operation];
    struct order_state after;
    struct order_answer expected;
    struct order_effects effects;
    if (item->kind == SEARCH_ORDER) {
        return order_matches(order, order_search->history, operation);
    }
    if (item->kind == SEARCH_EXPIRE) {
        if (order->state != HF_STATE_ACTIVE) {
            return false;
        }
        order_expire(order, &effects);
        return true;
    }
    order_copy(&after, order);
    if (!order_apply(&after, order_search->history, operation, &expected, &effects)) {
        order_search->given_up = true;
        return false;
    }
    /* An optional item has no response to match. It is worth placing only if it has an effect. */
    if (item->optional) {
        order_copy(order, &after);
        return expected.verdict == HF_OK && (!expected.replayed || expected.is_first);
    }
    if (!order_answer_matches_replayed(&expected, operation)) {
        return false;
    }
    /* A refusal for lack of stock leaves the order unchanged. It is possible only if the command
     * needed stock. */
    if (is_stock_refusal(operation->verdict)) {
        return expected.on_stock;
    }
    order_copy(order, &after);
    return expected.verdict == operation->verdict &&
           (operation->state == HF_STATE_NONE || expected.state == operation->state) &&
           order_answer_matches_existed(&expected, operation);
}

/* Records a linearization that contains all required items. predecessors[i] is the set of items
 * that precede item i. */
static void record_linearization(struct order_search *order_search, const uint64_t *predecessors)
{
    for (uint32_t i = 0; i < order_search->count; i++) {
        bool present = (order_search->done >> i & 1) != 0;
        order_search->before[i] |= present ? predecessors[i] : 0;
        for (uint32_t k = 0; k < order_search->count; k++) {
            /* If item i is absent or does not precede item k, it does not always precede k. */
            if (!present || (predecessors[k] >> i & 1) == 0) {
                order_search->after[k] |= UINT64_C(1) << i;
            }
        }
    }
    order_search->in_some |= order_search->done;
    order_search->in_all &= order_search->done;
    order_search->found = true;
}

/* Returns whether the item is an earlier attempt of a retried command, and the command's final
 * attempt (item->before) is already linearized. */
static bool is_too_late(const struct order_search *order_search, const struct search_item *item)
{
    if (!item->optional || item->before == NAME_NONE) {
        return false;
    }
    for (uint32_t k = 0; k < order_search->count; k++) {
        if (order_search->item_indexes[k] == item->before && (order_search->done >> k & 1) != 0) {
            return true;
        }
    }
    return false;
}

/* Enumerates the linearizations that continue from `order`. `left` required items remain. */
static void walk(struct order_search *order_search, const struct order_state *order,
                 uint64_t *predecessors, uint32_t left)
{
    uint32_t earliest_required_end = HISTORY_NEVER;
    if (order_search->configuration_count++ >= MAX_CONFIGURATIONS) {
        order_search->given_up = true;
    }
    if (order_search->given_up) {
        return;
    }
    if (left == 0) {
        record_linearization(order_search, predecessors);
    }
    for (uint32_t i = 0; i < order_search->count; i++) {
        const struct search_item *item = &order_search->items[order_search->item_indexes[i]];
        if ((order_search->done >> i & 1) == 0 && !item->optional &&
            item->ends < earliest_required_end) {
            earliest_required_end = item->ends;
        }
    }
    for (uint32_t i = 0; i < order_search->count; i++) {
        const struct search_item *item = &order_search->items[order_search->item_indexes[i]];
        struct order_state next;
        if ((order_search->done >> i & 1) != 0 || item->begins > earliest_required_end) {
            continue;
        }
        order_copy(&next, order);
        if (is_too_late(order_search, item) || !try_item(order_search, item, &next)) {
            continue;
        }
        predecessors[i] = order_search->done;
        order_search->done |= UINT64_C(1) << i;
        uint32_t next_left = item->optional ? left : left - 1;
        walk(order_search, &next, predecessors, next_left);
        order_search->done &= ~(UINT64_C(1) << i);
        predecessors[i] = 0;
    }
}

/* Applies the three rules at the top of this file to the order's optional items. */
static void narrow(struct order_search *order_search)
{
    for (uint32_t i = 0; i < order_search->count; i++) {
        struct search_item *item = &order_search->items[order_search->item_indexes[i]];
        if (!item->optional) {
            continue;
        }
        if ((order_search->in_some >> i & 1) == 0) {
            item->never = true;
            continue;
        }
        for (uint32_t k = 0; k < order_search->count; k++) {
            const struct search_item *other = &order_search->items[order_search->item_indexes[k]];
            if (other->optional) {
                continue;
            }
            /* Item i never precedes the required item k, so it cannot begin before k does. */
            if ((order_search->before[k] >> i & 1) == 0 && other->begins > item->begins) {
                item->begins = other->begins;
            }
            /* Item i always precedes k, so it must have ended when k ends. */
            if ((order_search->in_all >> i & 1) != 0 && (order_search->after[k] >> i & 1) == 0 &&
                other->ends < item->ends) {
                item->ends = other->ends;
            }
        }
    }
}

static void refine_order(struct order_search *order_search)
{
    struct order_state order = {0};
    uint64_t predecessors[MAX_ITEMS] = {0};
    order_search->done = 0;
    order_search->configuration_count = 0;
    order_search->in_some = 0;
    order_search->in_all = UINT64_MAX;
    order_search->found = false;
    order_search->given_up = false;
    memset(order_search->before, 0, sizeof order_search->before);
    memset(order_search->after, 0, sizeof order_search->after);
    walk(order_search, &order, predecessors, order_search->required_count);
    if (order_search->found && !order_search->given_up) {
        narrow(order_search);
    }
}

struct order_item {
    uint32_t order;
    uint32_t item_index;
};

static int by_order(const void *left, const void *right)
{
    const struct order_item *a = left;
    const struct order_item *b = right;
    if (a->order != b->order) {
        return a->order < b->order ? -1 : 1;
    }
    return a->item_index < b->item_index ? -1 : a->item_index > b->item_index;
}

void search_refine(const struct history *history, struct search_item *items, uint32_t count)
{
    struct order_search *order_search = memory_zalloc(sizeof *order_search);
    struct order_item *sorted = memory_alloc((count + 1u) * sizeof *sorted);
    uint32_t found = 0;
    order_search->history = history;
    order_search->items = items;
    for (uint32_t i = 0; i < count; i++) {
        uint32_t order = history->operations.items[items[i].operation].order;
        if (order != NAME_NONE) {
            sorted[found++] = (struct order_item){order, i};
        }
    }
    qsort(sorted, found, sizeof *sorted, by_order);
    for (uint32_t i = 0; i < found;) {
        uint32_t end = i;
        order_search->count = 0;
        order_search->required_count = 0;
        for (; end < found && sorted[end].order == sorted[i].order; end++) {
            if (order_search->count < MAX_ITEMS) {
                order_search->item_indexes[order_search->count++] = sorted[end].item_index;
            }
            if (!items[sorted[end].item_index].optional) {
                order_search->required_count++;
            }
        }
        /* Skip an order that is too large, or has no optional items. */
        if (end - i <= MAX_ITEMS && order_search->required_count < order_search->count) {
            refine_order(order_search);
        }
        i = end;
    }
    free(sorted);
    free(order_search);
}
