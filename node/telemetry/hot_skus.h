/*
 * hot_skus.h - which SKUs most orders ask for just now: ten at most, of the last whole minute.
 *
 * A shop may have millions of SKUs, and an order must not pay for the question. So there are places
 * for some hundred, four for each hash; where these are taken, the SKU that was asked for least
 * makes room, and leaves its count to the newcomer ("space-saving"). What is told is the least that
 * it can have been: of a SKU that gets a hundredth of all orders nearly all, and none is made hot
 * that is not.
 *
 * Not replicated: a leader counts the orders that come to it. Threads: one at a time.
 */
#ifndef NODE_HOT_SKUS_H
#define NODE_HOT_SKUS_H

#include <stddef.h>
#include <stdint.h>

#include "base/bytes.h"
#include "base/limits.h"

#define HOT_SKUS           10
#define HOT_SKUS_WINDOW_MS 60000
/* With fewer orders it is not hot, and not told: each SKU that ever is becomes a series of
 * Prometheus'. */
#define HOT_SKU_LEAST_ORDERS 10

struct hot_sku {
    char sku[LIMIT_ID_BYTES + 1];
    uint64_t orders; /* at least so many lines of orders */
};

struct hot_skus;

struct hot_skus *hot_skus_new(void);
void hot_skus_free(struct hot_skus *hot);

/* An order asks for it. The SKU's form is good. */
void hot_skus_add(struct hot_skus *hot, struct bytes sku);
/* Now and then: begins a new minute when it is time. */
void hot_skus_upkeep(struct hot_skus *hot, uint64_t now_ms);
/* Of the last whole minute, the hottest first; returns how many there are. */
size_t hot_skus_get(const struct hot_skus *hot, const struct hot_sku **skus);

#endif
