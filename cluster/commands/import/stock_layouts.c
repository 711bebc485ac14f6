/*
 * stock_layouts.c - the layouts of stock lists. See stock_layouts.h. The column names are also
 * listed in docs/reference/file-formats.md.
 *
 * A layout describes the columns of one kind of file. Its `marks` are the column names that
 * identify the program that wrote the file. They are unrelated to the option --marks, which
 * concerns units that are marked as unsellable.
 */
#include "stock_layouts.h"

#include <strings.h>

#include "files/cell.h"
#include "import.h"
#include "lot_columns.h"
#include "shop_columns.h"

/* clang-format off */
/* Column definitions. `own` is Holdfast's name for the column, and any further arguments are other
 * systems' names. NONE is a column that the layout does not have. */
#define NONE                {.name = "", .optional = true}
#define REQUIRED(own, ...)  {.name = (own), SHOP_COLUMN(__VA_ARGS__)}
#define OPTIONAL(own, ...)  {.name = (own), .optional = true, SHOP_COLUMN(__VA_ARGS__)}
#define HELD(...)           {.name = "held", .map_name = "committed", .optional = true,            \
                             SHOP_COLUMN(__VA_ARGS__)}
#define PLAIN(own)          {.name = (own), .optional = true}
#define SKU                 {.name = "sku"}

/* Builds a layout's array of columns. `required` is the policy column, such as STOCK_SAFETY_STOCK,
 * that the file must have. Pass STOCK_SKU to make all policy columns optional.
 *
 * The remaining arguments are eight columns, in this order: SKU, quantity, warehouse, version, held
 * units, new quantity, STOCK_EXTRA and STOCK_OTHER_EXTRA. Each layout gives the last two its own
 * meaning. */
#define COLUMNS_WITH(required, ...)                                                                \
    (const struct table_column[]){                                                                 \
        __VA_ARGS__,                                                                               \
        [STOCK_LOW_STOCK_THRESHOLD] = {.name = "low_stock_threshold",                              \
                                       .optional = (required) != STOCK_LOW_STOCK_THRESHOLD,        \
                                       SHOP_COLUMN("alert_threshold", "low_from")},                \
        [STOCK_SAFETY_STOCK] = {.name = "safety_stock",                                            \
                                .optional = (required) != STOCK_SAFETY_STOCK,                      \
                                SHOP_COLUMN("kept_back")},                                         \
        [STOCK_BACKORDER_LIMIT] = {.name = "backorder_limit",                                      \
                                   .optional = (required) != STOCK_BACKORDER_LIMIT},               \
        [STOCK_DAMAGED] = PLAIN("damaged"),                                                        \
        [STOCK_INSPECTION] = PLAIN("inspection"),                                                  \
        [STOCK_RETIRED] = PLAIN("retired"),                                                        \
        [STOCK_DELETED] = SHOP_DELETED,                                                            \
        [STOCK_AS_OF] = PLAIN("as_of"),                                                            \
        [STOCK_SHORTFALL] = PLAIN("shortfall"),                                                    \
        [STOCK_ITEM_NAME] = ITEM_NAME(.optional = true, .is_auxiliary = true),                     \
        [STOCK_BARCODE] = ITEM_BARCODE(.optional = true, .is_auxiliary = true),                    \
        [STOCK_EXPORTED] = {.name = "exported", .optional = true, .is_auxiliary = true},           \
        [STOCK_LOT] = STOCK_LOT_COLUMNS,                                                           \
        {.name = NULL}}
#define COLUMNS(...)       COLUMNS_WITH(STOCK_SKU, __VA_ARGS__)
#define THREE_COLUMNS(...) COLUMNS(__VA_ARGS__, NONE, NONE, NONE, NONE, NONE)
/* clang-format on */

static bool is_one_of(struct bytes text, const char *const *words)
{
    while (*words != NULL && !column_is_named(text, *words)) {
        words++;
    }
    return *words != NULL;
}

static bool has_units(const struct table_file *file, enum stock_column column)
{
    struct error ignored;
    int64_t units;
    return cell_number(table_file_text(file, column), 1, INT64_MAX, &units, &ignored);
}

/* ---- Holdfast and shop databases ---- */

static const struct stock_layout our_stock_list = {
    .table = {.name = "a stock list",
              .columns = COLUMNS(OUR_SKU,
                                 {.name = "on_hand",
                                  .also = COLUMN_NAMES("quantity", "qty", "stock"),
                                  SHOP_COLUMN("in_stock")},
                                 SHOP_WAREHOUSE, PLAIN("version"), NONE, NONE, NONE, NONE)}};

static const struct stock_layout our_history = {
    .table = {.name = "a history export",
              .marks = COLUMN_NAMES("op", "on_hand_change"),
              .columns = THREE_COLUMNS(SKU, PLAIN("on_hand"), NONE)},
    .refusal = "this is a history export, which lists changes and cannot be imported; use a file "
               "from holdfast export stock"};

/* The shop layouts ignore any version column. Such a column holds the shop's own row version, which
 * is unrelated to the ledger's. */
static const struct stock_layout shop_total = {
    .table = {.name = "a stock list",
              .columns = THREE_COLUMNS(SHOP_SKU,
                                       REQUIRED("on_hand", "total_quantity", "total_stock",
                                                "stocks", "quantity", "stock", "qty",
                                                "quantity_on_hand", "qty_on_hand",
                                                "on_hand_quantity", "on_hand_qty", "stock_on_hand"),
                                       SHOP_WAREHOUSE)}};

static const struct stock_layout shop_available = {
    .table = {.name = "a stock list",
              .columns =
                  COLUMNS(SHOP_SKU, REQUIRED("available", "available_stock", "available_quantity"),
                          SHOP_WAREHOUSE, NONE,
                          HELD("reserved_stock", "reserved_quantity", "locked_stock", "lock_stocks",
                               "reserved", "reserved_qty", "committed", "allocated"),
                          NONE, NONE, NONE)}};

/* ---- Chinese headings ---- */

static const struct stock_layout chinese_total = {
    .table = {.name = "a stock list",
              .columns = THREE_COLUMNS(
                  CHINESE_SKU,
                  {.name = "on_hand",
                   .also = COLUMN_NAMES("库存数量", "库存数", "库存量", "库存", "现存量",
                                        "现有库存", "当前库存", "实际库存", "总库存", "在库数量",
                                        "结存数量", "期末数量", "数量", "庫存數量", "庫存", "數量",
                                        "quantity", "qty", "stock")},
                  CHINESE_WAREHOUSE)}};

static const struct stock_layout chinese_available = {
    .table = {.name = "a stock list",
              .columns = COLUMNS(
                  CHINESE_SKU,
                  REQUIRED("available", "可用库存", "可用数量", "可用量", "可售库存", "可售数量"),
                  CHINESE_WAREHOUSE, NONE,
                  HELD("锁定库存", "锁定数量", "占用库存", "占用数量", "预留数量", "预占库存"),
                  NONE, NONE, NONE)}};

/* ---- Shopify ---- */

static bool has_committed(const struct table_file *file)
{
    return has_units(file, STOCK_EXTRA);
}

#define SHOPIFY_STATES(...)                                                                        \
    {.table = {.name = "a Shopify inventory export",                                               \
               .marks = COLUMN_NAMES(__VA_ARGS__),                                                 \
               .columns = COLUMNS(SKU, REQUIRED("on_hand", "on hand (current)"),                   \
                                  OPTIONAL("warehouse", "location"), NONE, NONE,                   \
                                  OPTIONAL("new_quantity", "on hand (new)"),                       \
                                  OPTIONAL("committed", "committed (not editable)"),               \
                                  OPTIONAL("unavailable", "unavailable (not editable)"))},         \
     .has_unavailable = true,                                                                      \
     .warning = {.applies = has_committed,                                                         \
                 .text = "on_hand includes Committed units, which are for sale until you "         \
                         "import the order export with --confirm (see " PAID_ORDERS_GUIDE ")"}}
static const struct stock_layout shopify_states = SHOPIFY_STATES("on hand (current)");
static const struct stock_layout shopify_older_states = SHOPIFY_STATES("handle", "location");

static const struct stock_layout shopify_available = {
    .table = {.name = "a Shopify inventory export",
              .marks = COLUMN_NAMES("handle", "location"),
              .columns = COLUMNS(SKU, REQUIRED("available", "available (not editable)"),
                                 OPTIONAL("warehouse", "location"), NONE,
                                 HELD("committed", "committed (not editable)"), NONE, NONE, NONE)}};

/* The location columns follow the column COO (country of origin). */
static bool is_shopify_location(struct column_names names, struct location_column *column)
{
    size_t origin = 0;
    while (origin < names.count && !column_is_named(names.each[origin], "coo")) {
        origin++;
    }
    column->name = names.each[column->position];
    return column->position > origin && column->name.len > 0 &&
           !bytes_begin_with(column->name, BYTES_LITERAL("Variant "));
}

static const struct stock_layout shopify_locations = {
    .table = {.name = "a Shopify inventory export with a column per location",
              .marks = COLUMN_NAMES("handle", "coo"),
              .is_fallback = true,
              .columns = THREE_COLUMNS(SKU, PLAIN("available"), NONE)},
    .is_location = is_shopify_location};

/* Returns true if Shopify does not track the row's stock. STOCK_EXTRA is inventory_tracker. */
static bool has_no_tracker(const struct table_file *file)
{
    return table_file_column_name(file, STOCK_EXTRA) != NULL &&
           table_file_text(file, STOCK_EXTRA).len == 0;
}

#define SHOPIFY_PRODUCTS(handle)                                                                   \
    {.table = {.name = "a Shopify product export",                                                 \
               .marks = COLUMN_NAMES(handle),                                                      \
               .columns =                                                                          \
                   COLUMNS(REQUIRED("sku", "variant_sku"),                                         \
                           {.name = "available",                                                   \
                            SHOP_COLUMN("variant_inventory_qty", "inventory_quantity")},           \
                           SHOP_WAREHOUSE, NONE, NONE, NONE,                                       \
                           OPTIONAL("inventory_tracker", "variant_inventory_tracker"), NONE)},     \
     .is_untracked = has_no_tracker}
static const struct stock_layout shopify_products = SHOPIFY_PRODUCTS("url_handle");
static const struct stock_layout shopify_older_products = SHOPIFY_PRODUCTS("variant_sku");

/* ---- Magento ---- */

static bool has_status_zero(const struct table_file *file)
{
    return bytes_equal(table_file_text(file, STOCK_EXTRA), BYTES_LITERAL("0"));
}

static const struct stock_layout magento_sources = {
    .table = {.name = "a Magento stock sources export",
              .marks = COLUMN_NAMES("source_code"),
              .columns = COLUMNS(SKU, REQUIRED("on_hand", "quantity"),
                                 OPTIONAL("warehouse", "warehouse_id", "source_code"), NONE, NONE,
                                 NONE, PLAIN("status"), NONE)},
    .is_out_of_stock = has_status_zero};

/* Returns true if the row has no stock of its own. Such a row either repeats a product for one
 * store view, or describes a parent product. STOCK_EXTRA is store_view_code, and STOCK_OTHER_EXTRA
 * is product_type. */
static bool is_view_or_parent(const struct table_file *file)
{
    return (table_file_text(file, STOCK_EXTRA).len > 0 &&
            table_file_text(file, STOCK_QUANTITY).len == 0) ||
           is_one_of(table_file_text(file, STOCK_OTHER_EXTRA),
                     COLUMN_NAMES("configurable", "bundle", "grouped"));
}

static const struct stock_layout magento_products = {
    .table = {.name = "a Magento product export",
              .marks = COLUMN_NAMES("attribute_set_code"),
              .columns = COLUMNS(SKU, REQUIRED("on_hand", "qty"), SHOP_WAREHOUSE, NONE, NONE, NONE,
                                 PLAIN("store_view_code"), PLAIN("product_type"))},
    .is_untracked = is_view_or_parent};

/* ---- WooCommerce ---- */

static bool uses_parent_stock(const struct table_file *file)
{
    return column_is_named(table_file_text(file, STOCK_QUANTITY), "parent");
}

static const struct stock_layout woocommerce = {
    .table = {.name = "a WooCommerce product export",
              .marks = COLUMN_NAMES("in stock?"),
              .columns = THREE_COLUMNS(SKU, REQUIRED("on_hand", "stock"), SHOP_WAREHOUSE)},
    .is_untracked = uses_parent_stock};

/* ---- Square ---- */

static bool strip_prefix(struct bytes *name, const char *prefix)
{
    size_t len = strlen(prefix);
    if (name->len <= len || strncasecmp((const char *)name->data, prefix, len) != 0) {
        return false;
    }
    *name = bytes_trim(bytes_of(name->data + len, name->len - len));
    return true;
}

static bool is_square_location(struct column_names names, struct location_column *column)
{
    column->name = names.each[column->position];
    if (!strip_prefix(&column->name, "Current Quantity ")) {
        return false;
    }
    for (size_t i = 0; i < names.count; i++) {
        struct bytes name = names.each[i];
        if (strip_prefix(&name, "New Quantity ") && bytes_equal(name, column->name)) {
            column->new_position = i;
        }
    }
    return true;
}

static const struct stock_layout square = {
    .table = {.name = "a Square item library",
              .marks = COLUMN_NAMES("item_name", "variation_name"),
              .is_fallback = true,
              .columns = COLUMNS(SKU, PLAIN("on_hand"), NONE, NONE, NONE, PLAIN("new_quantity"),
                                 NONE, NONE)},
    .is_location = is_square_location};

/* ---- Amazon ---- */

static const struct stock_layout amazon_listings = {
    .table = {.name = "an Amazon listings report",
              .marks = COLUMN_NAMES("seller-sku"),
              .is_unquoted = true,
              .columns = THREE_COLUMNS(REQUIRED("sku", "seller-sku"),
                                       REQUIRED("available", "quantity"), SHOP_WAREHOUSE)}};

static const struct stock_layout amazon_inventory = {
    .table = {.name = "an Amazon inventory report",
              .marks = COLUMN_NAMES("asin", "price", "quantity"),
              .is_unquoted = true,
              .columns = THREE_COLUMNS(SKU, REQUIRED("on_hand", "quantity"), SHOP_WAREHOUSE)}};

static bool is_unsellable(const struct table_file *file)
{
    return column_is_named(table_file_text(file, STOCK_EXTRA), "unsellable");
}

static const struct stock_layout amazon_fulfilled = {
    .table = {.name = "an Amazon fulfilled inventory report",
              .marks = COLUMN_NAMES("warehouse-condition-code"),
              .is_unquoted = true,
              .columns = COLUMNS(REQUIRED("sku", "seller-sku"),
                                 REQUIRED("available", "quantity available"), SHOP_WAREHOUSE, NONE,
                                 NONE, NONE, PLAIN("warehouse-condition-code"), NONE)},
    .is_untracked = is_unsellable};

/* The report has two locations: FBA (fulfilled by Amazon) and FBM (fulfilled by the merchant). */
static bool is_amazon_location(struct column_names names, struct location_column *column)
{
    bool is_amazon = column_is_named(names.each[column->position], "afn-fulfillable-quantity");
    column->name = bytes_of_string(is_amazon ? "FBA" : "FBM");
    return is_amazon || column_is_named(names.each[column->position], "mfn-fulfillable-quantity");
}

static const struct stock_layout amazon_fba = {
    .table = {.name = "an Amazon FBA inventory report",
              .marks = COLUMN_NAMES("afn-fulfillable-quantity"),
              .is_unquoted = true,
              .columns = THREE_COLUMNS(SKU, PLAIN("available"), NONE)},
    .is_location = is_amazon_location};

/* ---- eBay ---- */

static const struct stock_layout ebay_listings = {
    .table = {.name = "an eBay listings report",
              .marks = COLUMN_NAMES("custom label (sku)"),
              .columns =
                  THREE_COLUMNS(REQUIRED("sku", "custom label (sku)"),
                                REQUIRED("available", "available quantity"), SHOP_WAREHOUSE)}};

/* ---- policies without quantities ---- */

#define POLICY_LIST(policy)                                                                        \
    {.table = {.name = "a list of policies",                                                       \
               .is_fallback = true,                                                                \
               .columns = COLUMNS_WITH(policy, SHOP_SKU, PLAIN("on_hand"), SHOP_WAREHOUSE,         \
                                       PLAIN("version"), NONE, NONE, NONE, NONE)},                 \
     .is_policy_list = true}

static const struct stock_layout policy_lists[] = {POLICY_LIST(STOCK_LOW_STOCK_THRESHOLD),
                                                   POLICY_LIST(STOCK_SAFETY_STOCK),
                                                   POLICY_LIST(STOCK_BACKORDER_LIMIT)};

const struct table_layout *const policy_layouts[] = {&policy_lists[0].table, &policy_lists[1].table,
                                                     &policy_lists[2].table, NULL};

/* ---- all layouts ---- */

const struct table_layout *const stock_layouts[] = {
    &our_stock_list.table,    &our_history.table,
    &shop_total.table,        &shop_available.table,
    &chinese_total.table,     &chinese_available.table,
    &shopify_states.table,    &shopify_older_states.table,
    &shopify_available.table, &shopify_locations.table,
    &shopify_products.table,  &shopify_older_products.table,
    &magento_sources.table,   &magento_products.table,
    &woocommerce.table,       &square.table,
    &amazon_fulfilled.table,  &amazon_fba.table,
    &amazon_listings.table,   &amazon_inventory.table,
    &ebay_listings.table,     NULL,
};

static_assert(FILE_STOCK == 0, "the layouts above leave their kind at 0");

const struct stock_layout *stock_layout_of(const struct table_file *file)
{
    return (const struct stock_layout *)table_file_layout(file); /* `table` is the first member */
}
