/*
 * search_orders.c - narrows the optional items by analyzing each order before the main search.
 *
 * The evidence about an optional item may come thousands of operations after the point at which the
 * main search must decide on it. For example, an order's last read may show that a Reserve with an
 * unknown outcome never took effect. This pass therefore enumerates all linearizations of each
 * order on its own, assuming that there is always enough stock. It then applies three rules:
 * - An optional item that appears in no linearization is dropped.
 * - An optional item that never precedes a required item cannot begin before that item begins.
 * - An optional item that always precedes a required item must end when that item ends.
 *
 * These rules never exclude a linearization that the main search could find.
 */
#include <stdlib.h>

#include "order_rules.h"
#include "search.h"

#define ITEMS 40   /* an order with more items is not narrowed */
#define WORK  4000 /* an order that needs more configurations is not narrowed */

struct alone {
    const struct history *history;
    struct search_item *items; /* all items of the main search */
    uint32_t places[ITEMS];    /* indexes into `items` of this order's items */
    uint32_t count;
    uint32_t must; /* number of required items */
    uint64_t done; /* items linearized so far; bit i stands for places[i] */
    uint32_t work;
    uint64_t ever;          /* items that appear in at least one linearization */
    uint64_t always;        /* items that appear in every linearization */
    uint64_t before[ITEMS]; /* [i]: items that precede item i in some linearization */
    uint64_t after[ITEMS]; /* [i]: items that follow item i, or are absent, in some linearization */
    bool found;
    bool given_up;
};

static bool is_on_stock(int verdict)
{
    return verdict == HF_INSUFFICIENT_STOCK || verdict == HF_SKU_NOT_FOUND;
}

/* Applies the item to `order`, assuming that there is enough stock. Returns whether the item can be
 * linearized at this point. */
static bool try_item(struct alone *alone, const struct search_item *item, struct order_state *order)
{
    const struct operation *operation = &alone->history->operations.items[item->operation];
    struct order_state after;
    struct order_answer expected;
    struct order_effects effects;
    if (item->kind == SEARCH_ORDER) {
        return order_matches(order, alone->history, operation);
    }
    if (item->kind == SEARCH_EXPIRE) {
        if (order->state != HF_STATE_ACTIVE) {
            return false;
        }
        order_expire(order, &effects);
        return true;
    }
    order_copy(&after, order);
    if (!order_apply(&after, alone->history, operation, &expected, &effects)) {
        alone->given_up = true;
        return false;
    }
    if (item->optional) {
        order_copy(order, &after);
        return expected.verdict == HF_OK && (!expected.replayed || expected.is_first);
    }
    if (!order_answer_matches_replayed(&expected, operation)) {
        return false;
    }
    if (is_on_stock(operation->verdict)) {
        return expected.on_stock;
    }
    order_copy(order, &after);
    return expected.verdict == operation->verdict &&
           (operation->state == HF_STATE_NONE || expected.state == operation->state) &&
           order_answer_matches_existed(&expected, operation);
}

/* Records a linearization that contains all required items. in_front[i] is the set of items that
 * precede item i. */
static void note_found(struct alone *alone, const uint64_t *in_front)
{
    for (uint32_t i = 0; i < alone->count; i++) {
        bool here = (alone->done >> i & 1) != 0;
        alone->before[i] |= here ? in_front[i] : 0;
        for (uint32_t k = 0; k < alone->count; k++) {
            /* If item i is absent or does not precede item k, it does not always precede k. */
            if (!here || (in_front[k] >> i & 1) == 0) {
                alone->after[k] |= UINT64_C(1) << i;
            }
        }
    }
    alone->ever |= alone->done;
    alone->always &= alone->done;
    alone->found = true;
}

static void walk(struct alone *alone, const struct order_state *order, uint64_t *in_front,
                 uint32_t left)
{
    uint32_t first_end = HISTORY_NEVER;
    if (alone->work++ >= WORK) {
        alone->given_up = true;
    }
    if (alone->given_up) {
        return;
    }
    if (left == 0) {
        note_found(alone, in_front);
    }
    for (uint32_t i = 0; i < alone->count; i++) {
        const struct search_item *item = &alone->items[alone->places[i]];
        if ((alone->done >> i & 1) == 0 && !item->optional && item->ends < first_end) {
            first_end = item->ends;
        }
    }
    for (uint32_t i = 0; i < alone->count; i++) {
        const struct search_item *item = &alone->items[alone->places[i]];
        struct order_state next;
        bool late = false;
        if ((alone->done >> i & 1) != 0 || item->begins > first_end) {
            continue;
        }
        for (uint32_t k = 0; item->optional && item->before != NAME_NONE && k < alone->count; k++) {
            late |= alone->places[k] == item->before && (alone->done >> k & 1) != 0;
        }
        order_copy(&next, order);
        if (late || !try_item(alone, item, &next)) {
            continue;
        }
        in_front[i] = alone->done;
        alone->done |= UINT64_C(1) << i;
        walk(alone, &next, in_front, left - !item->optional);
        alone->done &= ~(UINT64_C(1) << i);
        in_front[i] = 0;
    }
}

static void narrow(struct alone *alone)
{
    for (uint32_t i = 0; i < alone->count; i++) {
        struct search_item *item = &alone->items[alone->places[i]];
        if (!item->optional) {
            continue;
        }
        if ((alone->ever >> i & 1) == 0) {
            item->never = true;
            continue;
        }
        for (uint32_t k = 0; k < alone->count; k++) {
            const struct search_item *other = &alone->items[alone->places[k]];
            if (other->optional) {
                continue;
            }
            if ((alone->before[k] >> i & 1) == 0 && other->begins > item->begins) {
                item->begins = other->begins;
            }
            if ((alone->always >> i & 1) != 0 && (alone->after[k] >> i & 1) == 0 &&
                other->ends < item->ends) {
                item->ends = other->ends;
            }
        }
    }
}

static void refine_order(struct alone *alone)
{
    struct order_state order = {0};
    uint64_t in_front[ITEMS] = {0};
    alone->done = 0;
    alone->work = 0;
    alone->ever = 0;
    alone->always = UINT64_MAX;
    alone->found = false;
    alone->given_up = false;
    memset(alone->before, 0, sizeof alone->before);
    memset(alone->after, 0, sizeof alone->after);
    walk(alone, &order, in_front, alone->must);
    if (alone->found && !alone->given_up) {
        narrow(alone);
    }
}

struct of_order {
    uint32_t order;
    uint32_t place;
};

static int by_order(const void *left, const void *right)
{
    const struct of_order *a = left;
    const struct of_order *b = right;
    if (a->order != b->order) {
        return a->order < b->order ? -1 : 1;
    }
    return a->place < b->place ? -1 : a->place > b->place;
}

void search_refine(const struct history *history, struct search_item *items, uint32_t count)
{
    struct alone *alone = memory_zalloc(sizeof *alone);
    struct of_order *sorted = memory_alloc((count + 1u) * sizeof *sorted);
    uint32_t found = 0;
    alone->history = history;
    alone->items = items;
    for (uint32_t i = 0; i < count; i++) {
        uint32_t order = history->operations.items[items[i].operation].order;
        if (order != NAME_NONE) {
            sorted[found++] = (struct of_order){order, i};
        }
    }
    qsort(sorted, found, sizeof *sorted, by_order);
    for (uint32_t i = 0; i < found;) {
        uint32_t end = i;
        alone->count = 0;
        alone->must = 0;
        for (; end < found && sorted[end].order == sorted[i].order; end++) {
            if (alone->count < ITEMS) {
                alone->places[alone->count++] = sorted[end].place;
            }
            alone->must += !items[sorted[end].place].optional;
        }
        if (end - i <= ITEMS && alone->must < alone->count) {
            refine_order(alone);
        }
        i = end;
    }
    free(sorted);
    free(alone);
}
