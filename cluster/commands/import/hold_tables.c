/*
 * hold_tables.c - describes the files from which open holds (stock reservations) can be imported:
 * their column layouts, and the values of their status column. See hold_tables.h.
 */
#include "hold_tables.h"

#include "files/cell.h"
#include "import.h"
#include "shop_columns.h"

/* The optional columns that describe an order, shared by several layouts. The alternative column
 * names (aliases) are also listed in docs/reference/file-formats.md. */
#define ORDER_DETAILS                                                                              \
    [HOLD_SINCE] = {.name = "since",                                                               \
                    .optional = true,                                                              \
                    SHOP_COLUMN("lock_time", "reserved_at", "created_at")},                        \
    [HOLD_UNTIL] = {.name = "until", .optional = true, SHOP_COLUMN("expires_at", "expire_time")},  \
    [HOLD_TTL] = {.name = "ttl", .optional = true},                                                \
    [HOLD_STATUS] = {.name = "status", .optional = true}, [HOLD_DELETED] = SHOP_DELETED,           \
    [HOLD_CHANGE] = {.name = "operation_type", .optional = true, SHOP_COLUMN("change_type")}

/* A file that uses Holdfast's own column names. */
static const struct table_column our_columns[] = {
    [HOLD_ORDER] = {.name = "order",
                    .also = COLUMN_NAMES("order_id", "order_number", "invoice", "invoice_no"),
                    SHOP_COLUMN("order_sn", "order_no")},
    ORDER_DETAILS,
    [HOLD_LINE + LINE_SKU] = OUR_SKU,
    [HOLD_LINE + LINE_QUANTITY] = {.name = "quantity",
                                   .also = COLUMN_NAMES("qty", "reserved", "held")},
    [HOLD_LINE + LINE_WAREHOUSE] = SHOP_WAREHOUSE,
    [HOLD_LINE + LINE_BACKORDERED] = {.name = "backordered", .optional = true},
    {.name = NULL},
};

/* A file written by `holdfast export`. It is recognized by the column names in `marks` below. */
static const struct table_column export_columns[] = {
    [HOLD_ORDER] = {.name = "order", .also = COLUMN_NAMES("order_id")},
    ORDER_DETAILS,
    [HOLD_LINE + LINE_SKU] = OUR_SKU,
    [HOLD_LINE + LINE_QUANTITY] = {.name = "quantity"},
    [HOLD_LINE + LINE_WAREHOUSE] = SHOP_WAREHOUSE,
    [HOLD_LINE + LINE_BACKORDERED] = {.name = "backordered"},
    [EXPORT_CONFIRMED] = {.name = "confirmed_at", .optional = true},
    [EXPORT_QUEUE_INDEX] = {.name = "backorder_index", .optional = true},
    [EXPORT_QUEUE_SUB] = {.name = "backorder_sub", .optional = true},
    [EXPORT_OVERCOMMITTED] = {.name = "overcommitted", .optional = true},
    [EXPORT_CHANNEL] = {.name = "channel", .optional = true},
    [EXPORT_LIMITS] = {.name = "purchase_limits", .optional = true},
    {.name = NULL},
};
static const struct table_layout export_layout = {
    .name = "open holds",
    .columns = export_columns,
    .kind = FILE_HOLDS,
    .is_own = true,
    .marks = COLUMN_NAMES("order_id", "deducted", "log_index")};

bool hold_table_is_export(const struct table_file *file)
{
    return table_file_layout(file) == &export_layout;
}

/* The column names that shop databases use. */
#define SHOP_ROW                                                                                   \
    [HOLD_ORDER] = {.name = "order",                                                               \
                    SHOP_COLUMN("order_id", "order_sn", "order_no", "order_number", "invoice",     \
                                "invoice_no")},                                                    \
    ORDER_DETAILS
#define SHOP_QUANTITY {.name = "quantity", SHOP_COLUMN("qty", "num")}

/* A shop's table of reservations, with a row for each order line. */
static const struct table_column reservation_columns[] = {
    SHOP_ROW,
    [HOLD_LINE + LINE_SKU] = SHOP_SKU,
    [HOLD_LINE + LINE_QUANTITY] = SHOP_QUANTITY,
    [HOLD_LINE + LINE_WAREHOUSE] = SHOP_WAREHOUSE,
    [HOLD_LINE + LINE_BACKORDERED] = {.name = "backordered", .optional = true},
    {.name = NULL},
};

/* A shop's table of orders, with an array of lines in each row. */
static const struct table_column order_columns[] = {
    SHOP_ROW,
    [HOLD_LIST] = {.name = "detail", .is_list = true, SHOP_COLUMN("details", "items")},
    {.name = NULL},
};
const struct table_column hold_line_columns[] = {
    [LINE_SKU] = SHOP_SKU,
    [LINE_QUANTITY] = SHOP_QUANTITY,
    [LINE_WAREHOUSE] = SHOP_WAREHOUSE,
    [LINE_BACKORDERED] = {.name = "backordered", .optional = true},
    {.name = NULL},
};

static const struct table_column chinese_columns[] = {
    [HOLD_ORDER] = {.name = "order", SHOP_COLUMN("订单号", "订单编号", "訂單編號", "order_id")},
    [HOLD_SINCE] = {.name = "since", .optional = true, SHOP_COLUMN("锁定时间", "下单时间")},
    [HOLD_UNTIL] = {.name = "until", .optional = true, SHOP_COLUMN("过期时间", "到期时间")},
    [HOLD_TTL] = {.name = "ttl", .optional = true},
    [HOLD_STATUS] = {.name = "status", .optional = true, SHOP_COLUMN("订单状态", "状态")},
    [HOLD_DELETED] = SHOP_DELETED,
    [HOLD_CHANGE] = {.name = "operation_type", .optional = true, SHOP_COLUMN("操作类型")},
    [HOLD_LINE + LINE_SKU] = CHINESE_SKU,
    [HOLD_LINE + LINE_QUANTITY] = {.name = "quantity",
                                   .also = COLUMN_NAMES("数量", "购买数量", "商品数量", "锁定数量",
                                                        "數量", "qty")},
    [HOLD_LINE + LINE_WAREHOUSE] = CHINESE_WAREHOUSE,
    [HOLD_LINE + LINE_BACKORDERED] = {.name = "backordered", .optional = true},
    {.name = NULL},
};

#define HOLDS(its_columns)                                                                         \
    &(const struct table_layout){.name = "open holds", .columns = (its_columns), .kind = FILE_HOLDS}
#define HOLD_LAYOUTS                                                                               \
    HOLDS(our_columns), HOLDS(reservation_columns), HOLDS(order_columns), HOLDS(chinese_columns),  \
        &export_layout
const struct table_layout *const hold_layouts[] = {HOLD_LAYOUTS, NULL};
const struct table_layout *const paid_order_layouts[] = {&shopify_orders_layout, HOLD_LAYOUTS,
                                                         NULL};

bool hold_table_has_lists(const struct table_file *file)
{
    return table_file_layout(file)->columns == order_columns;
}

/* ---- status ---- */

/* The known values of the status column. Some shop databases use numbers: 1 is held, 2 is sold and
 * 3 is released. */
static const struct status {
    const char *word;
    enum row_state state;
} statuses[] = {
    {"1", ROW_OPEN},           {"active", ROW_OPEN},      {"locked", ROW_OPEN},
    {"reserved", ROW_OPEN},    {"pending", ROW_OPEN},     {"held", ROW_OPEN},
    {"open", ROW_OPEN},        {"待付款", ROW_OPEN},      {"待支付", ROW_OPEN},
    {"已锁定", ROW_OPEN},      {"2", ROW_PAID},           {"confirmed", ROW_PAID},
    {"sold", ROW_PAID},        {"paid", ROW_PAID},        {"已付款", ROW_PAID},
    {"已支付", ROW_PAID},      {"3", ROW_CLOSED},         {"deducted", ROW_CLOSED},
    {"completed", ROW_CLOSED}, {"cancelled", ROW_CLOSED}, {"canceled", ROW_CLOSED},
    {"released", ROW_CLOSED},  {"returned", ROW_CLOSED},  {"unlocked", ROW_CLOSED},
    {"expired", ROW_CLOSED},   {"shipped", ROW_CLOSED},   {"fulfilled", ROW_CLOSED},
    {"delivered", ROW_CLOSED}, {"refunded", ROW_CLOSED},  {"closed", ROW_CLOSED},
    {"已取消", ROW_CLOSED},    {"已发货", ROW_CLOSED},    {"已完成", ROW_CLOSED},
    {"已关闭", ROW_CLOSED},    {"已退款", ROW_CLOSED},
};

bool hold_table_find_status(struct bytes word, enum row_state *state)
{
    for (size_t i = 0; i < sizeof statuses / sizeof *statuses; i++) {
        if (cell_is_name(word, statuses[i].word)) {
            *state = statuses[i].state;
            return true;
        }
    }
    return false;
}

bool hold_table_row_state(const struct table_file *file, bool confirm, enum row_state *state,
                          struct error *error)
{
    struct bytes word = table_file_text(file, HOLD_STATUS);
    bool is_deleted = cell_is_set(table_file_text(file, HOLD_DELETED));
    *state = ROW_OPEN;
    bool is_known = hold_table_find_status(word, state);
    if (is_deleted) {
        *state = ROW_CLOSED;
    }
    if (table_file_text(file, HOLD_CHANGE).len > 0) {
        return table_file_refuse(file, HOLD_CHANGE, error,
                                 "indicates a change log, which does not show current holds; "
                                 "export the table of open holds instead");
    }
    return is_known || word.len == 0 || is_deleted ||
           table_file_refuse(file, HOLD_STATUS, error, "is not a known hold status; %s",
                             confirm ? "replace it with paid if the row is to be shipped, open if "
                                       "it awaits payment, or closed"
                                     : "export only the open holds, without this column");
}
