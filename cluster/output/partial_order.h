/*
 * partial_order.h - prints the result of a partly filled order. With --fill, the ledger may grant
 * only part of an order if stock is short. The remaining units are "dropped".
 */
#ifndef CLUSTER_PARTIAL_ORDER_H
#define CLUSTER_PARTIAL_ORDER_H

#include <holdfast/messages.h>

/*
 * Prints a row for each SKU that was not granted in full, with its units summed over all
 * warehouses. If the whole order was granted, prints a note instead. `result` must include the
 * granted lines.
 */
void print_dropped_units(const hf_command *order, const hf_v1_command_result *result);

#endif
