/*
 * stock_keys.c - stores each stock level in the id_table as the string "WAREHOUSE/SKU". Warehouse 0
 * means the default warehouse, and is stored as 1.
 */
#include "stock_keys.h"

#include <inttypes.h>
#include <stdlib.h>

uint32_t stock_keys_add(struct id_table *keys, struct bytes sku, uint32_t warehouse)
{
    struct buffer key = {0};
    buffer_printf(&key, "%" PRIu32 "/", warehouse == 0 ? 1 : warehouse);
    buffer_append_bytes(&key, sku);
    uint32_t number = id_table_add(keys, buffer_bytes(&key));
    buffer_free(&key);
    return number;
}

bool stock_keys_find(const struct id_table *keys, const char *sku, uint32_t warehouse,
                     uint32_t *number)
{
    struct buffer key = {0};
    buffer_printf(&key, "%" PRIu32 "/%s", warehouse == 0 ? 1 : warehouse, sku);
    bool found = id_table_find(keys, buffer_bytes(&key), number);
    buffer_free(&key);
    return found;
}

hf_stock_key stock_keys_at(const struct id_table *keys, uint32_t number)
{
    return stock_keys_parse(id_table_text(keys, number));
}

hf_stock_key stock_keys_parse(const char *text)
{
    char *slash;
    unsigned long warehouse = strtoul(text, &slash, 10);
    return (hf_stock_key){.sku = slash + 1, .warehouse = (uint32_t)warehouse};
}
