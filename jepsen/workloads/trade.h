/*
 * trade.h - a general mix of shop activity, used by several workloads. Clients reserve, pay for and
 * release orders, restock SKUs, and read stock levels and orders.
 *
 * Each client finishes the orders that it has reserved, so that holds do not accumulate. It also
 * occasionally acts on other clients' orders, so that commands on one order race.
 */
#ifndef JEPSEN_TRADE_H
#define JEPSEN_TRADE_H

#include "shop.h"

/* The first four members are percentages of all steps. The remaining steps are reads. */
struct trade_mix {
    uint32_t make;    /* create an order */
    uint32_t finish;  /* deduct or release one of the client's open orders */
    uint32_t race;    /* send a command for any client's recent order */
    uint32_t restock; /* adjust the stock of a SKU */
    uint32_t parts;   /* percentage of orders that are finished with partial commands */
    /* Percentage of orders that are edited or cancelled before they are finished. The same
     * percentage of new orders is sold without a hold. */
    uint32_t edits;
};

/* Executes one step: if one of the client's commands has an unknown outcome, tries to resolve that
 * command. Otherwise picks an action from `mix`. */
void trade_step(struct shop *shop, struct client *client, uint32_t client_number,
                const struct trade_mix *mix);

void trade_make_order(struct shop *shop, struct client *client, uint32_t client_number);
/* Finishes one of the client's open orders, if it has any. `parts` and `edits` are as in struct
 * trade_mix. */
void trade_finish_order(struct shop *shop, struct client *client, uint32_t client_number,
                        uint32_t parts, uint32_t edits);
/* Reads a stock level or a recent order. `shared` is the shop, as in workload.read. */
void trade_read(void *shared, struct client *client);

#endif
