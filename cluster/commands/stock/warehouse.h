/*
 * warehouse.h - the one way to name a warehouse, for every verb that takes SKUs: --warehouse W. A
 * line of an order may name its own after the quantity, SKU=QTY@W.
 *
 * A SKU is never split: "apple@2" is a name like any other, and such names are in use. But most who
 * write it mean warehouse 2, so where no SKU has that name, they are told how to say it.
 */
#ifndef CLUSTER_WAREHOUSE_H
#define CLUSTER_WAREHOUSE_H

#include "base/limits.h"
#include "cli/arguments.h"

/* Does the SKU end as if it named a warehouse? */
bool warehouse_seems_named(const char *sku);

/* "; for warehouse 2 of apple: --warehouse 2" where it does, else nothing. */
void warehouse_append_hint(struct buffer *out, const char *sku);
/* "; for warehouse 2 of apple: apple=1@2" */
void warehouse_append_line_hint(struct buffer *out, const char *sku, int64_t quantity);

#endif
