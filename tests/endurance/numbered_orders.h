/*
 * numbered_orders.h - orders that follow from their numbers, and the stocks that they lead to.
 *
 * Order n is a Reserve of 1 + n % 3 units of one SKU, and what becomes of it follows from n: a
 * quarter is deducted, a quarter released, the rest stays held.
 */
#ifndef ENDURANCE_NUMBERED_ORDERS_H
#define ENDURANCE_NUMBERED_ORDERS_H

#include <stdint.h>

#include "cli/cli.h"

#define ORDER_NAME_BYTES 96

enum fate { FATE_DEDUCTED, FATE_RELEASED, FATE_HELD };

struct numbered_orders {
    const char *prefix; /* of the ids of orders and SKUs */
    int64_t sku_count;
};

enum fate order_fate(int64_t order);
int64_t order_quantity(int64_t order);
int64_t order_sku(const struct numbered_orders *orders, int64_t order);
void order_name(const struct numbered_orders *orders, int64_t order, char *name);
void order_name_sku(const struct numbered_orders *orders, int64_t sku, char *name);

/* Enough of each SKU for all of them. False: the verb has failed. */
bool orders_set_stocks(const struct numbered_orders *orders, struct cli *cli);
/* Are the stocks what the orders from 0 on make of them? False: the verb has failed. */
bool orders_check_stocks(const struct numbered_orders *orders, struct cli *cli,
                         int64_t order_count);

#endif
