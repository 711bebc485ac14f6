/*
 * shop_columns.h - what shops' databases call the columns that stock lists and open holds have in
 * common. Of several such names the first one counts.
 */
#ifndef CLUSTER_SHOP_COLUMNS_H
#define CLUSTER_SHOP_COLUMNS_H

#include "files/table_header.h"

#define COLUMN_NAMES(...) ((const char *const[]){__VA_ARGS__, NULL})

/* clang-format off */
#define SHOP_COLUMN(...)   .also = COLUMN_NAMES(__VA_ARGS__), .is_ranked = true
#define SHOP_SKU           {.name = "sku", SHOP_COLUMN("sku_id", "product_id", "goods_id", "goods")}
#define SHOP_WAREHOUSE     {.name = "warehouse", .optional = true, SHOP_COLUMN("warehouse_id")}
#define SHOP_DELETED       {.name = "deleted_at", .optional = true}
/* clang-format on */

#endif
