/* hot_skus.c - finds the most ordered SKUs with a fixed number of counters (the Space-Saving
 * algorithm). The counters are in a set-associative table, like a CPU cache: the low half of a
 * SKU's hash selects a set, and the high half identifies the SKU within it. */
#include "hot_skus.h"

#include <assert.h>
#include <stdlib.h>

#include "base/hash.h"

enum { SETS = 128, SLOTS_PER_SET = 4 };

struct slot {
    uint64_t hash;
    uint64_t orders;    /* 0 if the slot is free */
    uint64_t inherited; /* the part of `orders` that was inherited from evicted SKUs */
    uint8_t length;
    char sku[LIMIT_ID_BYTES];
};

struct hot_skus {
    struct slot slots[SETS][SLOTS_PER_SET];
    uint64_t window_start_ms;
    struct hot_sku hottest[HOT_SKUS]; /* the result of the last full window */
    size_t count;
    uint64_t random; /* the state of a linear congruential generator */
};

struct hot_skus *hot_skus_new(void)
{
    return memory_zalloc(sizeof(struct hot_skus));
}

void hot_skus_free(struct hot_skus *hot)
{
    free(hot);
}

bool hot_skus_sample(struct hot_skus *hot)
{
    hot->random = hot->random * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
    return hot->random < UINT64_MAX / HOT_SKUS_SAMPLING;
}

void hot_skus_add(struct hot_skus *hot, struct bytes sku)
{
    assert(sku.len <= LIMIT_ID_BYTES);
    struct hash128 hash = hash128_of(sku);
    struct slot *set = hot->slots[hash.low % SETS];
    struct slot *coldest = set;
    for (struct slot *slot = set; slot < set + SLOTS_PER_SET; slot++) {
        if (slot->hash == hash.high && slot->orders != 0) {
            slot->orders++;
            return;
        }
        if (slot->orders < coldest->orders) {
            coldest = slot;
        }
    }
    /* The SKU has no slot, so it takes over the one with the lowest count. It continues from that
     * count, which keeps it from being evicted at once. The inherited part is subtracted when the
     * SKU is reported. */
    coldest->hash = hash.high;
    coldest->inherited = coldest->orders;
    coldest->orders++;
    coldest->length = (uint8_t)sku.len;
    memcpy(coldest->sku, sku.data, sku.len);
}

/* Inserts a SKU into the sorted list `hottest` if it is among the top HOT_SKUS. */
static void insert_if_hot(struct hot_skus *hot, const struct slot *slot)
{
    uint64_t orders = slot->orders - slot->inherited;
    size_t at = hot->count;
    if (orders < HOT_SKU_MIN_ORDERS) {
        return;
    }
    while (at > 0 && hot->hottest[at - 1].orders < orders) {
        at--;
    }
    if (at == HOT_SKUS) {
        return;
    }
    if (hot->count < HOT_SKUS) {
        hot->count++;
    }
    /* Make room at `at`. If the list was full, its last SKU drops out. */
    memmove(&hot->hottest[at + 1], &hot->hottest[at],
            (hot->count - 1 - at) * sizeof hot->hottest[0]);
    struct hot_sku *found = &hot->hottest[at];
    memcpy(found->sku, slot->sku, slot->length);
    found->sku[slot->length] = '\0';
    found->orders = orders;
}

void hot_skus_upkeep(struct hot_skus *hot, uint64_t now_ms)
{
    if (now_ms - hot->window_start_ms < HOT_SKUS_WINDOW_MS) {
        return;
    }
    hot->window_start_ms = now_ms;
    hot->count = 0;
    for (size_t i = 0; i < SETS; i++) {
        for (size_t j = 0; j < SLOTS_PER_SET; j++) {
            insert_if_hot(hot, &hot->slots[i][j]);
            hot->slots[i][j].orders = 0;
        }
    }
}

size_t hot_skus_get(const struct hot_skus *hot, const struct hot_sku **skus)
{
    *skus = hot->hottest;
    return hot->count;
}
