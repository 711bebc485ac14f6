/*
 * stock_keys.h - assigns a sequential number to each stock level, using an id_table. A stock level
 * is identified by a SKU and a warehouse.
 */
#ifndef CLUSTER_STOCK_KEYS_H
#define CLUSTER_STOCK_KEYS_H

#include <holdfast/holdfast.h>

#include "base/id_table.h"

/* Returns the number assigned to a stock level, after adding the stock level if it is new. If
 * `warehouse` is 0, the default warehouse, 1, is used. */
uint32_t stock_keys_add(struct id_table *keys, struct bytes sku, uint32_t warehouse);
bool stock_keys_find(const struct id_table *keys, const char *sku, uint32_t warehouse,
                     uint32_t *number);
/* Returns the stock level with this number. The SKU is valid until the next stock_keys_add. */
hf_stock_key stock_keys_at(const struct id_table *keys, uint32_t number);
/* Decodes `text`, a key as stock_keys_add stores it in the id_table. The returned SKU points into
 * `text`. */
hf_stock_key stock_keys_parse(const char *text);

/* Orders stock levels by SKU, and then by warehouse. */
static inline int stock_keys_compare(hf_stock_key a, hf_stock_key b)
{
    int order = strcmp(a.sku, b.sku);
    return order != 0 ? order : (a.warehouse > b.warehouse) - (a.warehouse < b.warehouse);
}

#endif
