/*
 * overlay_order.h - the entries of one kind in the order of their keys, for an overlay.
 *
 * Purpose: an order that costs a put next to nothing. Entries gather unsorted; each few thousand of
 * them, or whoever wants to read in order, have them sorted into a run of their own. Small runs of
 * like size are merged, and one that follows its neighbour altogether, as keys that begin with a
 * time do, is just appended to it.
 *
 * Ownership: entries are the overlay's, and outlive the order. Threads: one at a time, also for a
 * walk, which ends with the next change.
 */
#ifndef STORAGE_OVERLAY_ORDER_H
#define STORAGE_OVERLAY_ORDER_H

#include <stdbool.h>

#include "base/bytes.h"

struct overlay_entry;

/* The bytes after those that most keys have in common, as a number that compares as they do: most
 * comparisons end there, without a look at the entry. */
struct order_item {
    uint64_t prefix;
    const struct overlay_entry *entry;
};

struct order_run {
    struct order_item *items;
    size_t count;
    size_t capacity;
};

#define ORDER_RUNS 128u

#define ORDER_COMMON 48u

struct overlay_order {
    uint8_t common[ORDER_COMMON]; /* what the first run's keys begin with */
    size_t common_len;
    struct order_run fresh; /* not sorted yet; without prefixes while there is no run */
    struct order_run runs[ORDER_RUNS];
    size_t run_count;
};

struct overlay_order *order_new(void);
void order_free(struct overlay_order *order);
void order_clear(struct overlay_order *order);
/* Sorts what is not sorted yet; until the next change walks only read. */
void order_settle(struct overlay_order *order);
void order_add(struct overlay_order *order, const struct overlay_entry *entry);

/* A walk over the entries with from <= key, or from < key, and key < to unless `to` is empty. */
struct order_range {
    struct bytes from;
    struct bytes to;
    bool after_from;
    bool back; /* the last one first */
};

/* What is left of a run. */
struct order_rest {
    const struct order_item *first;
    const struct order_item *end;
};

struct order_walk {
    bool back;
    size_t rest_count;
    struct order_rest rests[ORDER_RUNS]; /* a heap: the one with the next entry is the first */
};

void order_walk_begin(struct order_walk *walk, struct overlay_order *order,
                      const struct order_range *range);
/* NULL at the end. */
const struct overlay_entry *order_walk_next(struct order_walk *walk);

#endif
