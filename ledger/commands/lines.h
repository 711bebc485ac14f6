/*
 * lines.h - the lines of a command, summed: one item for each SKU and warehouse, sorted by SKU,
 * then warehouse. The form in which lines are compared, hashed, checked and stored.
 *
 * Ownership: items view the SKUs of the lines they were made from; the array belongs to the set and
 * is reused. Zero-initialise; free with line_set_free.
 */
#ifndef LEDGER_LINES_H
#define LEDGER_LINES_H

#include "ledger/command.h"
#include "ledger/record.h"

struct stock_slot;

struct summed_line {
    struct bytes sku;
    uint32_t warehouse; /* never 0 */
    uint32_t first;     /* where it first appeared among the lines */
    int64_t quantity;
    /* judged by whoever checks the lines: UNSPECIFIED is fine */
    enum ledger_verdict reason;
    bool keeps_place; /* among those that wait, of an order that is replaced */
    int64_t available;
    int64_t backordered;      /* of the quantity: is not there, and may be promised */
    int64_t confirmed;        /* of the quantity: stays confirmed until it is sold (deduct_now.c) */
    struct stock_slot *stock; /* NULL until ledger_load_stocks */
    struct order_line *selected; /* set by ledger_select_units and ledger_merge_lines */
};

/* A command and a line in a log entry take at least this (entry_codec.c): how many an entry can
 * carry. */
enum { LEDGER_COMMAND_LEAST_BYTES = 1 + 1 + 2 + 8 + 4 * 2 + 2 /* a RaiseVersion */ };
enum { LEDGER_LINE_LEAST_BYTES = 2 + 4 + 8 };

struct line_set {
    struct summed_line *items;
    uint32_t count;
    uint32_t capacity;
};

/* Sums and sorts. False if a sum lies above LIMIT_QUANTITY; such items then stand at
 * LIMIT_QUANTITY + 1. Quantities must be at most LIMIT_QUANTITY. */
bool line_set_sum(struct line_set *set, const struct ledger_line *lines, uint32_t count);
/* An empty set with room for `count` items, to be filled in sorted order by the caller. */
void line_set_start(struct line_set *set, uint32_t count);
void line_set_add(struct line_set *set, struct bytes sku, uint32_t warehouse, int64_t quantity);
/* Returns the item of a sorted set, or NULL. */
struct summed_line *line_set_find(const struct line_set *set, struct stock_key level);
/* Puts the items into order of first appearance, which is how refusals list them. */
void line_set_sort_by_appearance(struct line_set *set);
void line_set_free(struct line_set *set);

/* Whether line `i` is the first of its SKU. The lines of a SKU are adjacent. */
static inline bool line_set_begins_sku(const struct line_set *set, uint32_t i)
{
    return i == 0 || !bytes_equal(set->items[i].sku, set->items[i - 1].sku);
}

/* Refuses a line with OVERFLOW if it adds more than `room` units to a stock level. Returns the room
 * that is left. A line that was refused already takes none. */
int64_t line_check_room(struct summed_line *line, int64_t room);

/* The order of stock: by SKU, then warehouse. <0, 0, >0. */
int stock_compare(struct stock_key a, struct stock_key b);

/* An array that may grow to `need` items: the new address; *capacity follows. */
void *array_grow(void *items, uint32_t *capacity, uint32_t need, size_t item_bytes);

#endif
