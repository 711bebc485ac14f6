/* partial_order.h - shows what an order with --fill was granted, and what was dropped. */
#ifndef CLUSTER_PARTIAL_ORDER_H
#define CLUSTER_PARTIAL_ORDER_H

#include <holdfast/messages.h>

/* Prints a row for each SKU that was not granted in full, with its units summed over all
 * warehouses, or else a note that nothing was dropped. `result` must have the granted lines. */
void print_dropped_units(const hf_command *order, const hf_v1_command_result *result);

#endif
