/*
 * possible_orders.h - lists the orders that took units without a lot while a lot may have been on
 * the shelf. console/lots/possible_orders.js has the same rule.
 */
#ifndef CLUSTER_POSSIBLE_ORDERS_H
#define CLUSTER_POSSIBLE_ORDERS_H

#include <holdfast/messages.h>

#include "cli/cli.h"

/* Prints a note for each order. If a read fails, warns and leaves the exit code alone. */
void note_possible_orders(struct cli *cli, hf_v1_trace_lot_request trace);

#endif
