/*
 * json_needs.c - the numeric fields that are mandatory in JSON requests. Each of them sets the
 * quantity of a stock level. If such a field were optional, a request that misspelled its name
 * would get the default value of 0, and wipe out the stock.
 *
 * Likewise, a request without a product or a quantity applies to all of them, so it must not list
 * its goods under other keys.
 */
#include "json_needs.h"

#include "proto/inventory_service.pb-c.h"
#include "proto/product_service.pb-c.h"
#include "proto/shelf_service.pb-c.h"
#include "queue/queues.h"

const struct json_requirement json_needs[] = {
    {&inventory__set_inventory_request__descriptor, NULL, "stock", NULL},
    {&inventory__set_stock_request__descriptor, NULL, "count", NULL},
    {&update_inventory_request__descriptor, NULL, "quantity", NULL},
    {&shelf__close_request__descriptor, NULL, "product_id", event_key_lists_goods},
    {&shelf__close_request__descriptor, NULL, "quantity", event_key_lists_goods},
    {&confirm_inventory_request__descriptor, NULL, "product_id", event_key_lists_goods},
    {0},
};
