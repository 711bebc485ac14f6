/*
 * stock_common.h - argument checks and errors that the stock subcommands share.
 */
#ifndef CLUSTER_STOCK_COMMON_H
#define CLUSTER_STOCK_COMMON_H

#include "cli/verb.h"

/* Validates all operands as SKUs. */
bool check_skus(struct verb *verb);
/* Parses the value of --net-of, which may be NULL. */
bool take_net_of(struct verb *verb, const char *text, bool *confirmed, bool *unsellable);

/* Reports that a stock level does not exist, with a hint about other warehouses. */
void fail_missing_stock(struct verb *verb, const char *sku, hf_verdict verdict);

/* Reads an operand as a quantity of at least `min`. */
bool take_quantity(struct verb *verb, int operand, int64_t min, int64_t *quantity);

#endif
