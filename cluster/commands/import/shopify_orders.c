/*
 * shopify_orders.c - see shopify_orders.h. The statuses are also listed in
 * docs/reference/file-formats.md.
 */
#include "shopify_orders.h"

#include <strings.h>

#include "import.h"
#include "shop_columns.h"

/* ---- the header ---- */

#define FINANCIAL_STATUS   "Financial Status"
#define FULFILLMENT_STATUS "Fulfillment Status"
#define CANCELLED_AT       "Cancelled at"
#define LINEITEM_SKU       "Lineitem sku"
#define LINEITEM_QUANTITY  "Lineitem quantity"
#define LINEITEM_STATUS    "Lineitem fulfillment status"

enum { ORDER_FULFILLMENT = HOLD_LINE + LINE_BACKORDERED + 1, LINE_FULFILLMENT, ORDER_BALANCE };

/* clang-format off */
#define UNUSED {.name = "", .optional = true}
/* clang-format on */

/* All statuses are required, because without one of them a closed order would be confirmed. */
static const struct table_column columns[] = {
    [HOLD_ORDER] = {.name = "order", SHOP_COLUMN("Name")},
    [HOLD_SINCE] = UNUSED,
    [HOLD_UNTIL] = UNUSED,
    [HOLD_TTL] = UNUSED,
    [HOLD_STATUS] = {.name = FINANCIAL_STATUS, .map_name = "status"},
    [HOLD_DELETED] = {.name = CANCELLED_AT,
                      .map_name = "deleted_at",
                      .also = COLUMN_NAMES("Canceled at")},
    [HOLD_CHANGE] = UNUSED,
    [HOLD_LINE + LINE_SKU] = {.name = "sku", SHOP_COLUMN(LINEITEM_SKU)},
    [HOLD_LINE + LINE_QUANTITY] = {.name = "quantity", SHOP_COLUMN(LINEITEM_QUANTITY)},
    [HOLD_LINE + LINE_WAREHOUSE] = SHOP_WAREHOUSE,
    [HOLD_LINE + LINE_BACKORDERED] = UNUSED,
    [ORDER_FULFILLMENT] = {.name = FULFILLMENT_STATUS},
    [LINE_FULFILLMENT] = {.name = LINEITEM_STATUS},
    [ORDER_BALANCE] = {.name = "Outstanding Balance",
                       .optional = true,
                       .is_auxiliary = true,
                       .accepts_anything = true},
    {.name = NULL},
};

const struct table_layout shopify_orders_layout = {
    .name = "a Shopify order export",
    .columns = columns,
    .kind = FILE_HOLDS,
    .marks = COLUMN_NAMES(LINEITEM_SKU, LINEITEM_QUANTITY)};

/* Returns the heading of a column, which is empty if the column is missing or ignored. */
static struct bytes find_heading(struct column_names names, const struct column_choices *choices,
                                 const char *name)
{
    for (size_t i = 0; i < names.count; i++) {
        if (column_is_named(names.each[i], name) && !column_is_ignored(choices, names.each[i])) {
            return bytes_trim(names.each[i]);
        }
    }
    return BYTES_LITERAL("");
}

static bool has_shopify_spelling(struct bytes heading)
{
    static const char prefix[] = "Lineitem ";
    return heading.len > strlen(prefix) &&
           strncasecmp((const char *)heading.data, prefix, strlen(prefix)) == 0;
}

/* Other systems have columns such as line_item_sku too, so those two names are not enough. One of
 * the two may be ignored, because a shop can take its SKUs from another column. */
static bool is_export_header(struct column_names names, const struct column_choices *choices)
{
    const struct column_choices all = {0};
    struct bytes sku = find_heading(names, &all, LINEITEM_SKU);
    struct bytes quantity = find_heading(names, &all, LINEITEM_QUANTITY);
    bool are_ignored = find_heading(names, choices, LINEITEM_SKU).len == 0 &&
                       find_heading(names, choices, LINEITEM_QUANTITY).len == 0;
    return sku.len > 0 && quantity.len > 0 && !are_ignored &&
           ((has_shopify_spelling(sku) && has_shopify_spelling(quantity)) ||
            find_heading(names, choices, FINANCIAL_STATUS).len > 0 ||
            find_heading(names, choices, LINEITEM_STATUS).len > 0);
}

bool shopify_orders_detect(const struct table_file *file, const struct column_choices *choices)
{
    return table_file_layout(file) == &shopify_orders_layout ||
           (!hold_table_is_export(file) && is_export_header(table_file_names(file), choices));
}

/* Returns true if the user has chosen columns that make sense in an order export. The quantities of
 * order lines are never stock levels or counts, and `Name` is not the name of an item. */
static bool is_deliberate(const struct table_file *file, const struct column_choices *choices)
{
    struct bytes heading;
    if (file == NULL) {
        return column_is_mapped(choices, "order", &heading);
    }
    int kind = table_file_layout(file)->kind;
    if (kind == FILE_ITEMS) {
        return column_is_mapped(choices, "name", &heading) ||
               column_is_mapped(choices, "item_name", &heading);
    }
    return kind != FILE_STOCK && kind != FILE_COUNT;
}

/* Sets the error for an export that --confirm could not read with its own layout. */
static void explain_mismatch(struct column_names names, const struct column_choices *choices,
                             struct error *error)
{
    struct column_places places = columns_find(columns, choices, names);
    for (size_t i = 0; columns[i].name != NULL; i++) {
        if (!columns[i].optional && places.at[i] == TABLE_NO_CELL) {
            error_set(error,
                      "--confirm needs the column \"%s\" of a Shopify order export; import the "
                      "unedited export%s",
                      columns[i].ranked != NULL ? columns[i].ranked[0] : columns[i].name,
                      choices->map != NULL || choices->ignore != NULL
                          ? ", without --map or --ignore"
                          : "");
            return;
        }
    }
    error_set(error, "--confirm cannot read this Shopify order export, because a column occurs "
                     "twice or --map does not fit; import the unedited export, without --map");
}

bool shopify_orders_check_use(const struct table_file *file, const char *name,
                              const struct table_form *form, bool confirm, struct error *error)
{
    struct bytes each[CSV_FIELDS];
    struct column_names names = {each, 0};
    for (; names.count < form->headings->count && names.count < CSV_FIELDS; names.count++) {
        each[names.count] = bytes_of_string(id_table_text(form->headings, (uint32_t)names.count));
    }
    bool is_read_correctly = confirm
                                 ? file != NULL && table_file_layout(file) == &shopify_orders_layout
                                 : is_deliberate(file, &form->choices);
    if (is_read_correctly || !is_export_header(names, &form->choices)) {
        return true;
    }
    remedies_free(form->offered);
    if (confirm) {
        explain_mismatch(names, &form->choices, error);
    } else {
        error_set(error, "this is a Shopify order export, whose quantities are ordered units and "
                         "not stock; to hold its unshipped orders, use holdfast import with "
                         "--confirm (see " PAID_ORDERS_GUIDE ")");
    }
    return error_wrap(error, "%.300s", name);
}

bool shopify_orders_is_order_status(const struct table_file *file, enum hold_column column)
{
    size_t position = table_file_position(file, column);
    if (position == TABLE_NO_CELL) {
        return false;
    }
    struct bytes heading = table_file_names(file).each[position];
    return column_is_named(heading, FINANCIAL_STATUS) ||
           column_is_named(heading, FULFILLMENT_STATUS) || column_is_named(heading, CANCELLED_AT) ||
           column_is_named(heading, "Canceled at");
}

/* ---- statuses ---- */

static bool is_one_of(const struct table_file *file, size_t column, const char *const *words)
{
    while (*words != NULL && !cell_is_name(table_file_text(file, column), *words)) {
        words++;
    }
    return *words != NULL;
}

static bool refuse_status(const struct table_file *file, size_t column, struct error *error)
{
    return table_file_refuse(file, column, error,
                             "is not a known status; import the unedited export, or replace the "
                             "status with one from the manual's docs/reference/file-formats.md");
}

bool shopify_orders_read_order(const struct table_file *file, enum shopify_order_status *status,
                               struct error *error)
{
    bool has_fulfillment = table_file_text(file, ORDER_FULFILLMENT).len > 0;
    bool is_cancelled = cell_is_set(table_file_text(file, HOLD_DELETED));
    if (table_file_text(file, HOLD_STATUS).len == 0 && !has_fulfillment && !is_cancelled) {
        *status = SHOPIFY_NO_STATUS;
        return true;
    }
    if (is_one_of(file, HOLD_STATUS, COLUMN_NAMES("paid"))) {
        *status = SHOPIFY_PAID;
    } else if (is_one_of(file, HOLD_STATUS,
                         COLUMN_NAMES("authorized", "partially_paid", "pending"))) {
        *status = SHOPIFY_NOT_YET_PAID;
    } else if (is_one_of(file, HOLD_STATUS, COLUMN_NAMES("expired"))) {
        *status = SHOPIFY_PAYMENT_EXPIRED;
    } else if (is_one_of(file, HOLD_STATUS, COLUMN_NAMES("partially_refunded"))) {
        *status = SHOPIFY_PARTLY_REFUNDED;
    } else if (is_one_of(file, HOLD_STATUS, COLUMN_NAMES("refunded", "voided"))) {
        *status = SHOPIFY_CLOSED;
    } else {
        return refuse_status(file, HOLD_STATUS, error);
    }
    bool is_finished = is_one_of(file, ORDER_FULFILLMENT, COLUMN_NAMES("fulfilled", "restocked"));
    if (is_finished || is_cancelled) {
        *status = SHOPIFY_CLOSED;
    }
    return is_finished || !has_fulfillment ||
           is_one_of(file, ORDER_FULFILLMENT, COLUMN_NAMES("unfulfilled", "partial")) ||
           refuse_status(file, ORDER_FULFILLMENT, error);
}

bool shopify_orders_has_balance(const struct table_file *file)
{
    return cell_is_positive(table_file_text(file, ORDER_BALANCE));
}

bool shopify_orders_read_line(const struct table_file *file, enum shopify_line_status *status,
                              struct error *error)
{
    if (is_one_of(file, LINE_FULFILLMENT, COLUMN_NAMES("pending", "unfulfilled"))) {
        *status = SHOPIFY_LINE_PENDING;
    } else if (is_one_of(file, LINE_FULFILLMENT, COLUMN_NAMES("partial"))) {
        *status = SHOPIFY_LINE_PARTIAL;
    } else if (is_one_of(file, LINE_FULFILLMENT,
                         COLUMN_NAMES("fulfilled", "not_eligible", "restocked"))) {
        *status = SHOPIFY_LINE_CLOSED;
    } else {
        return refuse_status(file, LINE_FULFILLMENT, error);
    }
    return true;
}
