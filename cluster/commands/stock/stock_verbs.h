/*
 * stock_verbs.h - what the verbs on stocks share.
 */
#ifndef CLUSTER_STOCK_VERBS_H
#define CLUSTER_STOCK_VERBS_H

#include "cli/verb.h"

/* Validates all operands as SKUs. */
bool check_skus(struct verb *verb);
/* Parses the value of --net-of, which may be NULL. */
bool take_net_of(struct verb *verb, const char *text, bool *confirmed, bool *unsellable);

/* There is no such stock: says so, and what else may have been meant. */
void fail_missing_stock(struct verb *verb, const char *sku, hf_verdict verdict);

/* The SKUs of the operands, each in all warehouses, and in all of them together. promise_by_ms 0:
 * as they are now; else how many can be promised for then. */
void show_stock_sums(struct verb *verb, int64_t promise_by_ms);

/* Reads an operand as a quantity of at least `min`. */
bool take_quantity(struct verb *verb, int operand, int64_t min, int64_t *quantity);

#endif
