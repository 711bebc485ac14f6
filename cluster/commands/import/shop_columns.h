/*
 * shop_columns.h - other systems' names for the columns that several kinds of file have in common.
 * They are also listed in docs/reference/file-formats.md.
 */
#ifndef CLUSTER_SHOP_COLUMNS_H
#define CLUSTER_SHOP_COLUMNS_H

#include "files/table_columns.h"

/* clang-format off */
#define SHOP_COLUMN(...) .ranked = COLUMN_NAMES(__VA_ARGS__)
#define SKU_NAMES        "stock_code", "item", "article"
#define RARE_SKU_NAMES   "sku_code", "product_sku", "item_sku", "variant_sku", "seller_sku", \
                         "product_code", "item_code", "item_number", "item_no", "article_number", \
                         "article_no", "part_number", "part_no"
#define OUR_SKU          {.name = "sku", .also = COLUMN_NAMES(SKU_NAMES)}
#define SHOP_SKU         {.name = "sku", SHOP_COLUMN("sku_id", "product_id", "goods_id", "goods", \
                                                     SKU_NAMES, RARE_SKU_NAMES)}
#define SHOP_WAREHOUSE   {.name = "warehouse", .optional = true, SHOP_COLUMN("warehouse_id")}
#define SHOP_DELETED     {.name = "deleted_at", .optional = true}
/* clang-format on */

#endif
