/*
 * stock_keys.h - numbers for stocks, as id_table.h gives them to ids: each SKU in each warehouse is
 * one.
 */
#ifndef CLUSTER_STOCK_KEYS_H
#define CLUSTER_STOCK_KEYS_H

#include <holdfast/holdfast.h>

#include "id_table.h"

/* Warehouse 0 is the first one. */
uint32_t stock_keys_add(struct id_table *keys, struct bytes sku, uint32_t warehouse);
bool stock_keys_find(const struct id_table *keys, const char *sku, uint32_t warehouse,
                     uint32_t *number);
/* Its SKU is valid until the next stock_keys_add. */
hf_stock_key stock_keys_at(const struct id_table *keys, uint32_t number);

#endif
