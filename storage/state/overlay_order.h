/*
 * overlay_order.h - a sorted index of the entries in an overlay, which buffers recent writes in
 * memory. Each kind of record has its own index. Insertion is nearly free. "Order" in these names
 * means sort order, and a "walk" is an iteration over a key range.
 *
 * New entries are appended to an unsorted list. When the list has many thousand entries, or when a
 * walk begins, it is sorted into an array called a "run". Small runs of similar size are merged. If
 * all keys of a new run follow those of the previous run, the two runs are simply concatenated.
 * This is typical for keys that begin with a timestamp.
 *
 * Ownership: the entries belong to the overlay, and must outlive the index.
 *
 * Threads: one at a time, including walks. Any change invalidates a walk.
 */
#ifndef STORAGE_OVERLAY_ORDER_H
#define STORAGE_OVERLAY_ORDER_H

#include "base/bytes.h"

struct overlay_entry;

/* An entry with its sort key. `prefix` holds the eight key bytes that follow overlay_order.common,
 * as a big-endian number. It decides most comparisons without reading the entry. */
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

#define MAX_COMMON_PREFIX_BYTES 48u

struct overlay_order {
    uint8_t common[MAX_COMMON_PREFIX_BYTES]; /* common prefix of the first run's keys */
    size_t common_len;
    struct order_run unsorted; /* unsorted; `prefix` is not set until the first run exists */
    struct order_run runs[ORDER_RUNS];
    size_t run_count;
};

struct overlay_order *order_new(void);
void order_free(struct overlay_order *order);
void order_clear(struct overlay_order *order);
/* Sorts the unsorted entries. After this call, walks are read-only until the index changes
 * again. */
void order_sort_pending(struct overlay_order *order);
void order_add(struct overlay_order *order, const struct overlay_entry *entry);

/* The key range of a walk. `from` is inclusive unless after_from is set. `to` is exclusive, and an
 * empty `to` means no upper bound. */
struct order_range {
    struct bytes from;
    struct bytes to;
    bool after_from;
    bool back; /* descending order */
};

/* The part of a run that a walk has yet to visit. */
struct run_cursor {
    const struct order_item *first;
    const struct order_item *end;
};

struct order_walk {
    bool back;
    size_t cursor_count;
    struct run_cursor cursors[ORDER_RUNS]; /* a heap; cursors[0] has the next entry */
};

void order_walk_begin(struct order_walk *walk, struct overlay_order *order,
                      const struct order_range *range);
/* Returns the next entry, or NULL at the end. */
const struct overlay_entry *order_walk_next(struct order_walk *walk);

#endif
