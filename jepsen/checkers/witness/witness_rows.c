/*
 * witness_rows.c - uses the ledger's history rows to find an effect's log position when no response
 * reports it.
 *
 * An "effect" is a change to a stock level. A "key" is a log position packed into 64 bits. Each
 * effect has an interval of keys, `from` to `until`, in which it may have taken place.
 *
 * An expiry has no response, and the response to a Deduct with `reacquire` does not show whether
 * the order had expired. Both write history rows, which are available if a client read the stock
 * level's history.
 *
 * The rows are not trusted. A row can only narrow an effect within the interval that the order's
 * responses allow, and the replay then verifies the result. If that replay fails, the stock level
 * is replayed without the rows (see witness_stocks.c). Only a failure of this second replay makes
 * the test's verdict invalid.
 *
 * The ledger expires holds at the start of a log entry, so an expiry is placed before the commands
 * of its entry. For any other effect, a row determines only the entry.
 */
#include <stdlib.h>

#include "witness.h"

/* A history row that belongs to an order. */
struct recorded {
    uint32_t order;
    uint32_t stock;
    const struct history_row *row;
    bool matched; /* the row has been matched with an effect */
};

struct recorded_rows {
    struct recorded *items;
    uint32_t count;
    uint64_t *read_up_to; /* stock level -> key up to which its history was read */
};

/* ---- rows ---- */

static int by_order(const void *left, const void *right)
{
    const struct recorded *a = left;
    const struct recorded *b = right;
    if (a->order != b->order) {
        return a->order < b->order ? -1 : 1;
    }
    if (a->stock != b->stock) {
        return a->stock < b->stock ? -1 : 1;
    }
    return a->row < b->row ? -1 : a->row > b->row;
}

static void add_rows_of_read(struct recorded_rows *recorded, const struct history *history,
                             const struct operation *read, uint32_t stock)
{
    recorded->read_up_to[stock] = key_of(read);
    for (uint32_t i = 0; i < read->answered_count; i++) {
        const struct history_row *row = &history->rows.items[read->answered + i];
        if (row->order != NAME_NONE && row->log_index > 0 && row->log_index <= read->log_index) {
            recorded->items[recorded->count++] =
                (struct recorded){.order = row->order, .stock = stock, .row = row};
        }
    }
}

static void collect_rows(struct recorded_rows *recorded, const struct witness *witness)
{
    const struct history *history = witness->history;
    uint32_t stocks = history_stock_count(history);
    recorded->items = memory_alloc((history->rows.count + 1u) * sizeof *recorded->items);
    recorded->read_up_to = memory_zalloc((stocks + 1u) * sizeof *recorded->read_up_to);
    recorded->count = 0;
    for (uint32_t stock = 0; stock < stocks; stock++) {
        uint32_t reading = witness->stocks[stock].reading;
        if (reading != NAME_NONE) {
            add_rows_of_read(recorded, history, &history->operations.items[reading], stock);
        }
    }
    qsort(recorded->items, recorded->count, sizeof *recorded->items, by_order);
}

/* Returns the index of the first row for this order and stock level. If there is none, returns the
 * index at which it would be. */
static uint32_t find_first_row(const struct recorded_rows *recorded, uint32_t order, uint32_t stock)
{
    uint32_t low = 0;
    uint32_t high = recorded->count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        const struct recorded *one = &recorded->items[middle];
        if (one->order < order || (one->order == order && one->stock < stock)) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

/* ---- effects ---- */

/* Returns whether the row matches the effect. If it does, narrows the effect to the row's log
 * entry. */
static bool narrow_to_row(struct witness_effect *effect, const struct history_row *row)
{
    /* The commands of the row's log entry have keys after `head` and up to `end`. `head` is the
     * end of the previous entry. */
    uint64_t head = key_of_index(row->log_index - 1);
    uint64_t end = key_of_index(row->log_index);
    if (row->on_hand_change != effect->on_hand || row->reserved_change != effect->reserved ||
        (row->op == HF_OP_EXPIRE) != effect->expiry) {
        return false;
    }
    if (effect->from == effect->until) {
        return head < effect->from && effect->from <= end;
    }
    /* An expiry moves to exactly `head`. If `head` is outside its interval, the effect is left with
     * a wrong `until`. That is harmless, because the caller passes a copy and discards it. */
    if (effect->expiry) {
        bool fits = effect->from <= head && head < effect->until;
        if (fits) {
            effect->from = head;
        }
        effect->until = effect->from;
        return fits;
    }
    if (effect->from >= end || effect->until <= head) {
        return false;
    }
    if (effect->from < head) {
        effect->from = head;
    }
    if (effect->until > end) {
        effect->until = end;
    }
    return true;
}

/* Moves the effect to a matching row, if there is one. Returns false if the rows show that the
 * effect never took place. */
static bool place_at_matching_row(struct recorded_rows *recorded, struct witness_effect *effect,
                                  uint32_t order)
{
    uint64_t end = recorded->read_up_to[effect->stock];
    for (uint32_t i = find_first_row(recorded, order, effect->stock);
         i < recorded->count && recorded->items[i].order == order &&
         recorded->items[i].stock == effect->stock;
         i++) {
        struct witness_effect moved = *effect;
        if (!recorded->items[i].matched && narrow_to_row(&moved, recorded->items[i].row)) {
            recorded->items[i].matched = true;
            *effect = moved;
            effect->sure = true;
            return true;
        }
    }
    /* Without a matching row, an effect stays unchanged if it is certain, or if it lies after
     * `end`, where the rows that were read stop. */
    if (effect->sure || effect->from >= end) {
        return true;
    }
    /* Otherwise the missing row shows that the effect did not take place up to `end`. */
    if (effect->until <= end) {
        return false;
    }
    effect->from = end;
    return true;
}

/* Returns whether the effect is uncertain and a row could resolve it. An effect that changes only
 * the incoming units has no row. */
static bool is_undecided(const struct witness_effect *effect)
{
    return effect->kind == EFFECT_ADD && (effect->on_hand != 0 || effect->reserved != 0) &&
           (effect->from != effect->until || !effect->sure);
}

struct witness_effect *witness_effects_from_rows(const struct witness *witness, uint32_t *count)
{
    struct recorded_rows recorded;
    struct witness_effect *effects = memory_alloc((witness->effects.count + 1u) * sizeof *effects);
    collect_rows(&recorded, witness);
    *count = 0;
    for (uint32_t i = 0; i < witness->effects.count; i++) {
        struct witness_effect effect = witness->effects.items[i];
        if (effect.order == NAME_NONE || !is_undecided(&effect) ||
            place_at_matching_row(&recorded, &effect, effect.order)) {
            effects[(*count)++] = effect;
        }
    }
    free(recorded.items);
    free(recorded.read_up_to);
    return effects;
}
