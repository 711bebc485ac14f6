/*
 * level_gap.h - remembers one range of keys without stock levels.
 *
 * Creating a stock level needs the SKU's other ones, and a scan for them searches every file. An
 * import creates levels in key order, so one scan shows that many of the following SKUs are new.
 *
 * The gap records only what is absent. It stays true if a write is rolled back, and store_access.c
 * reports every write to it.
 */
#ifndef LEDGER_RECORDS_LEVEL_GAP_H
#define LEDGER_RECORDS_LEVEL_GAP_H

#include "base/limits.h"
#include "records/key.h"

/* Zero-initialize before use. */
struct level_gap {
    uint8_t sku[LIMIT_ID_BYTES];
    size_t sku_len;  /* 0 if no gap is known */
    uint32_t lowest; /* as level_gap_lowest returns it for `sku` */
    /* The SKUs after `sku` and before this one have no stock levels. */
    uint8_t next_sku[LIMIT_ID_BYTES];
    size_t next_len; /* 0 for no upper bound */
};

/* Returns the lowest warehouse in which the SKU may have a stock level, or 0 if it has none. */
uint32_t level_gap_lowest(const struct level_gap *gap, struct bytes sku);
/* Records the first stock level of `sku` or of a later SKU. first.sku is empty if there is none. */
void level_gap_learn(struct level_gap *gap, struct bytes sku, struct stock_key first);
/* Records that a stock level was written. `key` lacks the kind. */
void level_gap_note_put(struct level_gap *gap, struct bytes key);

#endif
