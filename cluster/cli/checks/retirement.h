/* retirement.h - checks that retiring a SKU leaves it on sale nowhere by mistake. */
#ifndef CLUSTER_CHECKS_RETIREMENT_H
#define CLUSTER_CHECKS_RETIREMENT_H

#include "subject.h"

/* Objects to a retirement that names no warehouse, if the SKU is active in one other than 1. */
void check_retirement(struct subject *subject);

/* Reads the SKU's stock levels in all warehouses. If that succeeds, the reply has one sum. */
[[nodiscard]] hf_verdict read_sku_levels(struct cli *cli, const char *sku,
                                         hf_v1_sum_stock_response **reply);
/* Returns the first warehouse other than `excluded` whose stock level is not retired, or 0. */
uint32_t find_active_warehouse(const hf_v1_stock_sum *levels, uint32_t excluded);

#endif
