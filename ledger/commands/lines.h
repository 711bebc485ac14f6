/*
 * lines.h - the normalized form of a command's lines. A line requests a quantity of a stock level
 * (one SKU in one warehouse). The normalized form has one item for each stock level, with the
 * quantities summed. The items are sorted by SKU and then by warehouse. Lines are compared, hashed,
 * checked and stored in this form.
 *
 * The items borrow their SKUs from the original lines. The set owns the array and reuses it.
 * Zero-initialize a set, and free it with line_set_free.
 */
#ifndef LEDGER_LINES_H
#define LEDGER_LINES_H

#include "ledger/command.h"
#include "ledger/record.h"

struct stock_slot;

struct summed_line {
    struct bytes sku;
    uint32_t warehouse; /* never 0 */
    uint32_t first;     /* index of its first occurrence in the command */
    int64_t quantity;
    /* The refusal reason, set by the checks. UNSPECIFIED if the line is not refused. */
    enum ledger_verdict reason;
    bool keeps_place;          /* inherits the replaced order's position in the backorder queue */
    bool is_over_cap;          /* exceeds a quota's cap, which applies even to a backdated sale */
    bool is_subject_to_quotas; /* was checked against quotas, whether or not it passed */
    /* The SKU was split across warehouses, and at least one of its parts was refused (fill.c). */
    bool is_incomplete;
    /* The number of units that the checks found available for this line. */
    int64_t available;
    int64_t backordered;         /* the part of `quantity` that is to be backordered */
    int64_t confirmed;           /* units a backdated sale takes from a confirmed order */
    struct stock_slot *stock;    /* NULL until ledger_load_stocks */
    struct order_line *selected; /* the order's line for the same stock level, once matched */
};

/* The minimum encoded sizes of a command and of a line (entry_codec.c). They bound the number of
 * commands and lines in a log entry. */
enum { LEDGER_COMMAND_MIN_BYTES = 1 + 1 + 2 + 8 + 4 * 2 + 2 /* a RaiseVersion */ };
enum { LEDGER_LINE_MIN_BYTES = 2 + 4 + 8 };

struct line_set {
    struct summed_line *items;
    uint32_t count;
    uint32_t capacity;
};

/* Fills the set with the lines, summed and sorted. Returns false if a sum exceeds LIMIT_QUANTITY,
 * and sets such a sum to LIMIT_QUANTITY + 1. Each input quantity must be at most LIMIT_QUANTITY. */
bool line_set_sum(struct line_set *set, const struct ledger_line *lines, uint32_t count);
/* Empties the set and allocates space for `count` items. The caller adds them in sorted order. */
void line_set_start(struct line_set *set, uint32_t count);
void line_set_add(struct line_set *set, struct bytes sku, uint32_t warehouse, int64_t quantity);
/* Returns the item for a stock level, or NULL if there is none. The set must be sorted. */
struct summed_line *line_set_find(const struct line_set *set, struct stock_key level);
/* Sorts the items by first appearance in the command, the order in which refusals list them. */
void line_set_sort_by_appearance(struct line_set *set);
void line_set_free(struct line_set *set);

/* Returns true if line `i` is the first of its SKU. The lines of a SKU are adjacent. */
static inline bool line_set_begins_sku(const struct line_set *set, uint32_t i)
{
    return i == 0 || !bytes_equal(set->items[i].sku, set->items[i - 1].sku);
}

/* Refuses a line with OVERFLOW if its quantity exceeds `headroom`, the number of units that the
 * stock level can still take. Returns the headroom that remains after the line. A refused line uses
 * no headroom. */
int64_t line_check_capacity(struct summed_line *line, int64_t headroom);

/* Compares stock keys by SKU and then by warehouse. Returns <0, 0 or >0, like strcmp. */
int stock_compare(struct stock_key a, struct stock_key b);

/* Grows an array to hold at least `min_capacity` items. Updates *capacity and returns the new
 * address. */
void *array_grow(void *items, uint32_t *capacity, uint32_t min_capacity, size_t item_bytes);

#endif
