/*
 * hot_skus.h - finds the ten most frequently ordered, or read, SKUs of the last full minute.
 *
 * A shop may have millions of SKUs, and counting must not slow down orders. This module therefore
 * uses the Space-Saving algorithm with a few hundred counters, in sets of four that are selected by
 * hash. If a set is full, a new SKU replaces the one with the lowest count and inherits that count.
 *
 * The reported counts are lower bounds, so a SKU is never wrongly reported as hot. For a SKU that
 * gets 1 % of all orders, the count is nearly exact.
 *
 * The counts are not replicated. A leader counts the orders that it receives, and each node a
 * sample of the reads that it answers.
 * Threads: one at a time.
 */
#ifndef NODE_HOT_SKUS_H
#define NODE_HOT_SKUS_H

#include <stddef.h>
#include <stdint.h>

#include "base/bytes.h"
#include "base/limits.h"

#define HOT_SKUS           10
#define HOT_SKUS_WINDOW_MS 60000
/* A SKU with fewer orders is not reported, because every reported SKU creates a time series in
 * Prometheus. */
#define HOT_SKU_MIN_ORDERS 10
/* One read request in this many is counted, because counting them all would slow down product
 * pages. */
#define HOT_SKUS_SAMPLING 32

struct hot_sku {
    char sku[LIMIT_ID_BYTES + 1];
    uint64_t orders; /* lower bound on the number of order lines */
};

struct hot_skus;

struct hot_skus *hot_skus_new(void);
void hot_skus_free(struct hot_skus *hot);

/* Returns true for one call in HOT_SKUS_SAMPLING, at random. */
bool hot_skus_sample(struct hot_skus *hot);
/* Counts one order line or one read for the SKU, which must already be validated. */
void hot_skus_add(struct hot_skus *hot, struct bytes sku);
/* Starts a new window if the current one has ended. Call it periodically. */
void hot_skus_upkeep(struct hot_skus *hot, uint64_t now_ms);
/* Points *skus to the hot SKUs of the last full window, with the most ordered first. Returns their
 * number. */
size_t hot_skus_get(const struct hot_skus *hot, const struct hot_sku **skus);

#endif
