/*
 * warehouse.h - hints for users who try to name a warehouse as part of a SKU.
 *
 * Subcommands take the warehouse from --warehouse W, or from an order line of the form SKU=QTY@W. A
 * SKU is never split at "@", because names such as "apple@2" are valid and in use. But most users
 * who type that name mean warehouse 2. If no such SKU exists, the error therefore shows the right
 * syntax.
 */
#ifndef CLUSTER_WAREHOUSE_H
#define CLUSTER_WAREHOUSE_H

#include "base/limits.h"
#include "cli/arguments.h"

/* Returns true if the SKU ends in "@" and a number. */
bool sku_has_warehouse_suffix(const char *sku);

/* For a SKU such as "apple@2", appends "; for apple in warehouse 2, use --warehouse 2". Appends
 * nothing for other SKUs. */
void warehouse_append_hint(struct buffer *out, const char *sku);
/* Like warehouse_append_hint, but for an order line: "; for apple in warehouse 2, use
 * apple=1@2". */
void warehouse_append_line_hint(struct buffer *out, const char *sku, int64_t quantity);

#endif
