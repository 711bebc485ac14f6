/*
 * stock_common.h - argument checks and errors that the stock subcommands share.
 */
#ifndef CLUSTER_STOCK_COMMON_H
#define CLUSTER_STOCK_COMMON_H

#include "cli/cli.h"

/* Validates all operands as SKUs. */
bool check_skus(struct cli *cli);

/* Reports that a stock level does not exist, with a hint about other warehouses. */
void fail_missing_stock(struct cli *cli, const char *sku, hf_verdict verdict);

/* Parses the operand with index `operand` as a quantity of at least `min`. Returns false after
 * reporting a usage error. */
bool take_quantity(struct cli *cli, int operand, int64_t min, int64_t *quantity);

#endif
