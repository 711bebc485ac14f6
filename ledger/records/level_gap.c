/* level_gap.c - see level_gap.h. */
#include "records/level_gap.h"

static void set_start(struct level_gap *gap, struct bytes sku, uint32_t lowest)
{
    gap->sku_len = sku.len <= sizeof gap->sku ? sku.len : 0;
    gap->lowest = lowest;
    memcpy(gap->sku, sku.data, gap->sku_len);
}

uint32_t level_gap_lowest(const struct level_gap *gap, struct bytes sku)
{
    int order = gap->sku_len != 0 ? bytes_compare(sku, bytes_of(gap->sku, gap->sku_len)) : -1;
    if (order <= 0) {
        return order == 0 ? gap->lowest : 1;
    }
    bool is_in_gap =
        gap->next_len == 0 || bytes_compare(sku, bytes_of(gap->next_sku, gap->next_len)) < 0;
    return is_in_gap ? 0 : 1;
}

void level_gap_learn(struct level_gap *gap, struct bytes sku, struct stock_key first)
{
    if (first.sku.len > sizeof gap->next_sku) {
        return;
    }
    set_start(gap, sku, bytes_equal(first.sku, sku) ? first.warehouse : 0);
    gap->next_len = first.sku.len;
    if (first.sku.len != 0) {
        memcpy(gap->next_sku, first.sku.data, first.sku.len);
    }
}

void level_gap_note_put(struct level_gap *gap, struct bytes key)
{
    struct stock_key level;
    if (gap->sku_len == 0 || !ledger_key_read_stock(key, &level)) {
        return;
    }
    uint32_t lowest = level_gap_lowest(gap, level.sku);
    if (lowest == 0 || level.warehouse < lowest) {
        set_start(gap, level.sku, level.warehouse);
    }
}
