/*
 * shop_columns.h - column definitions that several import formats share. Each lists the header
 * names that other systems use for the column. The names are also listed in
 * docs/reference/file-formats.md.
 *
 * A column (struct table_column) has two lists of aliases. A header that matches two names in
 * `also` is ambiguous. The names in `ranked` are tried last, and the first match wins.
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

#define ITEM_NAMES       "name", "product_name", "sku_name", "goods_name", "title", "商品名称", \
                         "产品名称", "物料名称", "货品名称", "存货名称", "sku名称", "品名", "名称", \
                         "商品名稱"
#define BARCODE_NAMES    "variant_barcode", "ean", "ean13", "gtin", "upc", "条码", "条形码", \
                         "商品条码", "條碼"
#define ITEM_NAME(...)   {.name = "item_name", .map_name = "name", SHOP_COLUMN(ITEM_NAMES), __VA_ARGS__}
#define ITEM_BARCODE(...) {.name = "barcode", SHOP_COLUMN(BARCODE_NAMES), __VA_ARGS__}

/* Chinese systems use these names for product styles as well as for SKUs. A header that has two
 * of the names is therefore ambiguous. */
#define CHINESE_SKU_NAMES "货号", "商品编码", "商品编号", "商品代码", "商品货号", "产品编码", \
                          "产品编号", "产品代码", "物料编码", "物料编号", "物料代码", "存货编码", \
                          "货品编码", "货品编号", "商家编码", "规格编码", "sku编码", "sku编号", \
                          "料号", "貨號", "料號", "商品編號", "商品編碼"
#define CHINESE_SKU       {.name = "sku", .also = COLUMN_NAMES(CHINESE_SKU_NAMES), \
                           SHOP_COLUMN("sku_id", "sku_code")}
#define CHINESE_WAREHOUSE {.name = "warehouse", .optional = true, \
                           SHOP_COLUMN("warehouse_id", "仓库", "仓库名称", "仓库名", "所在仓库", \
                                       "仓库编码", "仓库编号", "仓库id", "倉庫")}
/* clang-format on */

#endif
