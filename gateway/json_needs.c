/*
 * json_needs.c - the numeric fields that are mandatory in JSON requests. Each of them sets the
 * quantity of a stock level. If such a field were optional, a request that misspelled its name
 * would get the default value of 0, and wipe out the stock.
 */
#include "json_needs.h"

#include "proto/inventory_service.pb-c.h"
#include "proto/product_service.pb-c.h"

const struct json_requirement json_needs[] = {
    {&inventory__set_inventory_request__descriptor, NULL, "stock"},
    {&inventory__set_stock_request__descriptor, NULL, "count"},
    {&update_inventory_request__descriptor, NULL, "quantity"},
    {0},
};
