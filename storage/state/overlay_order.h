/*
 * overlay_order.h - a sorted index of an overlay's entries of one kind, designed to make insertion
 * nearly free.
 *
 * New entries are appended to an unsorted list. The list is turned into a run, a sorted array, when
 * it has a few thousand entries, or when a scan begins. Small runs of similar size are merged. A
 * run whose keys all follow those of the previous run is simply appended to it, which is typical
 * for keys that begin with a timestamp.
 *
 * Ownership: the entries belong to the overlay, and must outlive the index.
 *
 * Threads: one at a time, including walks. Any change invalidates a walk.
 */
#ifndef STORAGE_OVERLAY_ORDER_H
#define STORAGE_OVERLAY_ORDER_H

#include <stdbool.h>

#include "base/bytes.h"

struct overlay_entry;

/* An entry with its sort key. `prefix` holds the eight key bytes after the common prefix, as a
 * big-endian number. It decides most comparisons without reading the entry. */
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
/* Sorts the unsorted entries. Until the next change, walks then modify nothing. */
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
