/*
 * unread_columns.c - stops an import if a column that it does not read would change the result. See
 * unread_columns.h. The rules are also listed in docs/reference/file-formats.md.
 */
#include "unread_columns.h"

#include "commands/lots/dates/expiry_date.h"
#include "files/encoding_hint.h"

#define SHOWN_BYTES 40

enum {
    IN_STOCK = 1 << FILE_STOCK,
    IN_HOLDS = 1 << FILE_HOLDS,
    IN_COUNT = 1 << FILE_COUNT,
    IN_COSTS = 1 << FILE_COSTS,
    IN_ALL = IN_STOCK | IN_HOLDS | IN_COUNT,
    IN_CONFIRMED = IN_COSTS << 1, /* holds that are read with --confirm */
};

/* The condition under which a non-empty value in an unread column stops the import. Below, "the
 * target" is the import's own column that rule->column names, such as "sku". */
enum trigger {
    ALWAYS, /* even if the value is empty */
    IF_PRESENT,
    IF_SET,            /* cell_is_set is true for the value */
    IF_UNSET,          /* the opposite, even for an empty value, if the file has no status column */
    IF_SET_WHILE_OPEN, /* cell_is_set is true for the value, but the row's status is open */
    IF_UNPAID_STATUS,  /* the value is a word such as "open", and the file has no status column */
    IF_CLOSED_STATUS,  /* the value is a word such as "cancelled" */
    IF_VARYING,        /* the value differs from an earlier row's, and the file lacks the target */
    IF_MIXED,          /* the value differs from an earlier row's */
    IF_MIXED_CURRENCY, /* like IF_MIXED, but only currency codes are compared */
    IF_ALIAS_DIFFERS,  /* the value differs from the target's, whose heading is an alias */
    IF_AMBIGUOUS_DIFFERS, /* the value differs from the target's, whose heading is ambiguous */
    IF_CONTRADICTING,     /* the value differs from the target's, whatever its heading is */
    /* These two apply to a row with a lot, if the file lacks the target. */
    IF_LOT_DATE,
    IF_LOT_BLOCKED,
};

#define PAID_NAMES                                                                                 \
    "paid", "ispaid", "paid[ao][tn]", "paytime", "paymenttime", "是否付款", "是否支付",            \
        "付款时间", "支付时间"

static const struct rule {
    const char *const *patterns; /* fnmatch patterns for the column's key (column_key) */
    /* The kinds of file that the rule applies to, as IN_* bits. */
    unsigned kinds;
    enum trigger trigger;
    const char *meaning;
    const char *column;   /* the target to suggest for --map, or NULL */
    bool also_in_exports; /* true if the rule also applies to shop platforms' exports */
} rules[] = {
    {COLUMN_NAMES("location", "locationid", "locationname", "locationcode", "stocklocation*",
                  "inventorylocation*", "warehousename", "warehousecode", "warehouseno",
                  "warehousenumber", "wh", "whno", "whid", "whcode", "whse", "whseno", "whseid",
                  "whsecode", "wareid", "wareno", "warecode", "sourcecode", "source", "store",
                  "storeid", "storename", "storecode", "site", "siteid", "branch", "branchid",
                  "depot", "plant", "outlet", "facility", "fulfillmentcenter*", "lager", "filiale",
                  "standort", "almacen", "almacén", "bodega", "sucursal", "magazzino", "entrepot",
                  "entrepôt", "仓库", "仓库名*", "仓库编*", "仓库id", "所在仓库", "仓别", "库房",
                  "门店", "门店名称", "店铺", "倉庫", "Склад"),
     IN_ALL, IF_VARYING, "indicates a second location", "warehouse", true},
    {COLUMN_NAMES("orderid", "orderno", "ordernumber", "ordersn", "ordernr", "ordernum",
                  "orderref*", "ordercode", "ordername", "amazonorderid", "salesorder",
                  "salesorder[in]*", "cartid", "reservationid", "订单号", "订单编号", "訂單編號"),
     IN_STOCK, IF_SET, "indicates a file of orders", "order", true},
    {COLUMN_NAMES("op", "operationtype", "changetype", "movementtype", "transactiontype",
                  "onhandchange", "onhandbefore", "onhandafter", "操作类型", "变动类型",
                  "出入库类型", "入库单号", "出库单号"),
     IN_STOCK | IN_COUNT, IF_PRESENT, "indicates a history of changes", NULL, false},
    {COLUMN_NAMES("deleted", "isdeleted", "deleted[ao][tn]", "deletetime", "deletedtime",
                  "deleteflag", "delflag", "isdel", "isdelete", "removed", "isremoved", "archived",
                  "isarchived", "archivedat", "cancel*ed", "iscancel*ed", "cancel*edat", "void",
                  "voided", "是否删除", "已删除", "删除时间", "删除标[记志]"),
     IN_ALL, IF_SET, "marks the row as deleted or cancelled", "deleted_at", false},
    /* A confirmed order never expires, so --confirm does not guess at any status. */
    {COLUMN_NAMES("*status*", "state", "orderstate", "paymentstate", "*状态", "*狀態"),
     IN_CONFIRMED, ALWAYS, "may be the order's status, which decides whether it is confirmed",
     "status", false},
    {COLUMN_NAMES(PAID_NAMES, "confirmed", "isconfirmed", "confirmedat"), IN_CONFIRMED, IF_UNSET,
     "indicates an order that is not paid", NULL, false},
    /* In many systems, "open" means unshipped. Such a paid order would become a hold and expire. */
    {COLUMN_NAMES(PAID_NAMES), IN_CONFIRMED, IF_SET_WHILE_OPEN,
     "indicates a paid order, although its status is open", NULL, false},
    {COLUMN_NAMES("*"), IN_CONFIRMED, IF_UNPAID_STATUS, "may be the order's status", "status",
     false},
    {COLUMN_NAMES("shipped*", "isshipped", "q*shipped", "fulfilled*", "q*fulfilled", "refunded*",
                  "q*refunded", "是否发货", "发货时间"),
     IN_CONFIRMED, IF_SET, "indicates units that are no longer to be shipped", NULL, false},
    {COLUMN_NAMES("*status", "state", "orderstate", "*状态"), IN_HOLDS, IF_CLOSED_STATUS,
     "indicates an order that is no longer open", "status", false},
    {COLUMN_NAMES("status", "state", "状态"), IN_STOCK | IN_COUNT, IF_CLOSED_STATUS,
     "marks the row as deleted or cancelled", NULL, false},
    {COLUMN_NAMES("expir*", "validuntil", "validto", "holduntil", "helduntil", "reserveduntil",
                  "deadline", "过期时间", "到期时间"),
     IN_HOLDS, IF_AMBIGUOUS_DIFFERS, "may be the expiry time", "until", false},
    {COLUMN_NAMES("skucode", "*sku", "productcode", "itemcode", "itemnumber", "itemno",
                  "articlenumber", "articleno", "partnumber", "partno", "货号", "商品编码",
                  "sku编码"),
     IN_ALL, IF_AMBIGUOUS_DIFFERS, "may be the SKU", "sku", false},
    {COLUMN_NAMES("*(sku)", "customlabel"), IN_ALL, IF_ALIAS_DIFFERS, "may be the SKU", "sku",
     false},
    {COLUMN_NAMES("reference", "referenceno"), IN_STOCK | IN_COUNT, IF_AMBIGUOUS_DIFFERS,
     "may be the SKU", "sku", false},
    {COLUMN_NAMES("onhandq*", "q*onhand", "stockonhand", "newq*ty", "counted", "countedq*",
                  "countq*", "stockq*ty", "stocklevel", "库存数量", "实际库存", "现存量", "实盘*",
                  "盘点数*", "结存", "结存数*", "期末数*"),
     IN_STOCK, IF_AMBIGUOUS_DIFFERS, "may be the quantity on hand", "on_hand", false},
    {COLUMN_NAMES("counted", "countedq*", "实盘", "实盘数*", "盘点数*"), IN_STOCK, IF_CONTRADICTING,
     "may be the quantity on hand", "on_hand", false},
    {COLUMN_NAMES("recount", "recounted", "recountq*", "复盘", "复盘数*"), IN_COUNT,
     IF_CONTRADICTING, "may be the counted quantity", "counted", false},
    {COLUMN_NAMES("counted[qsu]*", "[qsu]*counted", "actual", "actual[qcs]*", "physical",
                  "physical[qcs]*", "count[0-9]*", "shelfcount*", "recount*", "newq*ty", "实盘*",
                  "盘点数*", "实际数*"),
     IN_COUNT, IF_AMBIGUOUS_DIFFERS, "may be the counted quantity", "counted", false},
    {COLUMN_NAMES("avgcost", "averagecost", "*unitcost", "costperunit", "costeach"), IN_COSTS,
     IF_AMBIGUOUS_DIFFERS, "may be the unit cost", "unit_cost", false},
    {COLUMN_NAMES("currency*", "*currency", "币种", "币别", "货币", "幣別"), IN_COSTS, IF_MIXED,
     "indicates a second currency", NULL, true},
    {COLUMN_NAMES("*"), IN_COSTS, IF_MIXED_CURRENCY, "indicates a second currency", NULL, false},
    {COLUMN_NAMES("*"), IN_STOCK | IN_COUNT, IF_LOT_DATE, "may be the lot's expiry date", "expires",
     false},
    {COLUMN_NAMES("*"), IN_STOCK, IF_LOT_BLOCKED, "says that the lot must not be sold", "recalled",
     false},
};

/* An unread column, at `position` in the file, whose name matches a rule. */
struct suspect {
    const struct rule *rule;
    size_t position;
    size_t column; /* the index of rule->column in the file's layout, or TABLE_NO_CELL */
};

/* Returns true if the file has the column under an unambiguous name, so that no unread column can
 * be the intended one. */
static bool is_unambiguous(const struct table_file *file, size_t column)
{
    const char *name = table_file_column_name(file, column);
    return name != NULL &&
           !column_matches(bytes_of_string(name),
                           COLUMN_NAMES("item", "article", "productid", "goods*", "quantity", "qty",
                                        "stock", "instock", "count", "cost", "数量", "數量"));
}

/* With --confirm, a status column says which orders are paid. Without one, all orders are confirmed
 * and none expires. */
static bool is_irrelevant_to_confirm(const struct table_file *file, const struct rule *rule)
{
    size_t status = layout_column(table_file_layout(file), "status");
    if (status != TABLE_NO_CELL && table_file_position(file, status) != TABLE_NO_CELL) {
        return rule->trigger == IF_UNSET || rule->trigger == IF_UNPAID_STATUS;
    }
    return rule->column != NULL && strcmp(rule->column, "until") == 0;
}

/* Returns true if the suspect's rule applies to this file. Some rules suggest that the unread
 * column should be read as rule->column. Those rules apply only if the layout has rule->column, and
 * the file does not already provide it under an unambiguous name. */
static bool rule_applies(const struct unread_columns *unread, const struct table_file *file,
                         const struct suspect *suspect)
{
    const struct table_layout *layout = table_file_layout(file);
    const struct rule *rule = suspect->rule;
    unsigned kinds = 1u << layout->kind | (unread->confirms_orders ? IN_CONFIRMED : 0u);
    if ((rule->kinds & kinds) == 0) {
        return false;
    }
    if (unread->confirms_orders && is_irrelevant_to_confirm(file, rule)) {
        return false;
    }
    if (layout_is_platform(layout) && !rule->also_in_exports) {
        return false;
    }
    if (rule->trigger == IF_LOT_DATE || rule->trigger == IF_LOT_BLOCKED) {
        return suspect->column != TABLE_NO_CELL &&
               table_file_column_name(file, suspect->column) == NULL &&
               table_file_column_name(file, layout_column(layout, "lot")) != NULL;
    }
    if (rule->trigger == IF_ALIAS_DIFFERS) {
        return suspect->column != TABLE_NO_CELL &&
               table_file_column_name(file, suspect->column) != NULL &&
               strcmp(table_file_column_name(file, suspect->column), rule->column) != 0;
    }
    if (rule->trigger == IF_CONTRADICTING) {
        return suspect->column != TABLE_NO_CELL &&
               table_file_column_name(file, suspect->column) != NULL;
    }
    if (rule->trigger == IF_VARYING || rule->trigger == IF_AMBIGUOUS_DIFFERS) {
        return suspect->column != TABLE_NO_CELL && !is_unambiguous(file, suspect->column);
    }
    return true;
}

/* Returns true if the heading matches one of the patterns. The patterns are UTF-8, so a heading in
 * the Chinese encoding GBK is converted first. */
static bool heading_matches(struct bytes heading, const char *const *patterns)
{
    struct buffer decoded = {0};
    if (!bytes_is_utf8(heading) && encoding_decode_gbk(heading, &decoded)) {
        heading = buffer_bytes(&decoded);
    }
    bool matches = column_matches(heading, patterns);
    buffer_free(&decoded);
    return matches;
}

/* In Shopify's order export, these columns say where an order was placed, not where its units are.
 */
static bool is_place_of_sale(const struct table_file *file, struct bytes heading)
{
    const struct table_layout *layout = table_file_layout(file);
    return layout->kind == FILE_HOLDS && layout_is_platform(layout) &&
           column_matches(heading, COLUMN_NAMES("source", "location"));
}

static void find_suspects(struct unread_columns *unread, const struct table_file *file,
                          const struct column_choices *choices)
{
    struct column_names names = table_file_names(file);
    buffer_clear(&unread->suspects);
    for (size_t position = 0; position < names.count; position++) {
        if (table_file_is_read(file, position) ||
            column_is_ignored(choices, names.each[position]) ||
            is_place_of_sale(file, names.each[position])) {
            continue;
        }
        for (const struct rule *rule = rules; rule < rules + sizeof rules / sizeof *rules; rule++) {
            struct suspect suspect = {rule, position,
                                      layout_column(table_file_layout(file), rule->column)};
            if (rule_applies(unread, file, &suspect) &&
                heading_matches(names.each[position], rule->patterns)) {
                buffer_append(&unread->suspects, &suspect, sizeof suspect);
            }
        }
    }
}

/* Records that the column `name` has `value`. Returns true if the column had a value before, but
 * never this one. */
static bool is_second_value(struct unread_columns *unread, struct bytes name, struct bytes value)
{
    uint32_t previous_count = unread->location_columns.count;
    uint32_t previous_pair_count = unread->locations.count;
    struct buffer pair = {0};
    buffer_printf(&pair, "%u ", id_table_add(&unread->location_columns, name));
    buffer_append_bytes(&pair, value);
    bool is_new = id_table_add(&unread->locations, buffer_bytes(&pair)) == previous_pair_count;
    buffer_free(&pair);
    /* If the number of columns is unchanged, this column had a value in an earlier row. */
    return is_new && unread->location_columns.count == previous_count;
}

static bool is_closed_status(const struct table_file *file, struct bytes value)
{
    return column_matches(value, COLUMN_NAMES("cancel*", "deleted", "removed", "void*", "已删除",
                                              "删除", "已取消", "*作废")) ||
           (table_file_layout(file)->kind == FILE_HOLDS &&
            column_matches(value, COLUMN_NAMES("refunded", "returned", "released", "expired",
                                               "closed", "complete*", "shipped", "fulfilled",
                                               "delivered", "deducted", "failed", "已发货",
                                               "已完成", "*关闭", "已退*")));
}

static bool is_open_status(struct bytes value)
{
    return column_matches(value, COLUMN_NAMES("open", "pending", "unpaid", "reserved", "locked",
                                              "held", "待付款", "待支付", "已锁定"));
}

static bool is_open_row(const struct table_file *file)
{
    struct bytes status = table_file_text(file, layout_column(table_file_layout(file), "status"));
    return is_open_status(status) || column_matches(status, COLUMN_NAMES("active", "1"));
}

static bool is_currency(struct bytes value)
{
    return column_matches(
        value, COLUMN_NAMES("usd", "eur", "gbp", "jpy", "cny", "rmb", "hkd", "twd", "krw", "inr",
                            "chf", "cad", "aud", "nzd", "sgd", "sek", "nok", "dkk", "pln", "czk",
                            "huf", "rub", "brl", "mxn", "zar", "aed", "thb", "vnd", "idr", "myr",
                            "$", "€", "£", "¥", "￥", "人民币", "美元", "欧元", "日元", "港币"));
}

static bool has_lot(const struct table_file *file)
{
    return !table_file_lacks_id(file, layout_column(table_file_layout(file), "lot"));
}

static bool changes_result(struct unread_columns *unread, const struct table_file *file,
                           const struct suspect *suspect, struct bytes value)
{
    struct bytes name = table_file_names(file).each[suspect->position];
    enum trigger trigger = suspect->rule->trigger;
    if (value.len == 0) {
        return trigger == ALWAYS || trigger == IF_UNSET;
    }
    switch (trigger) {
    case ALWAYS:
    case IF_PRESENT:
        return true;
    case IF_UNPAID_STATUS:
        return is_open_status(value) || is_closed_status(file, value);
    case IF_SET_WHILE_OPEN:
        return cell_is_set(value) && is_open_row(file);
    case IF_UNSET:
        return !cell_is_set(value);
    case IF_SET:
        return cell_is_set(value);
    case IF_LOT_DATE:
        return has_lot(file) && looks_like_date(value);
    case IF_LOT_BLOCKED:
        return has_lot(file) && column_matches(value, BLOCKED_LOT_WORDS);
    case IF_CLOSED_STATUS:
        return is_closed_status(file, value);
    case IF_VARYING:
    case IF_MIXED:
        return is_second_value(unread, name, value);
    case IF_MIXED_CURRENCY:
        return is_currency(value) && is_second_value(unread, name, value);
    case IF_ALIAS_DIFFERS:
    case IF_AMBIGUOUS_DIFFERS:
    case IF_CONTRADICTING:
        return !bytes_equal(value, table_file_text(file, suspect->column));
    }
    return false;
}

static bool refuse(const struct table_file *file, const struct suspect *suspect, struct bytes value,
                   struct error *error)
{
    const struct rule *rule = suspect->rule;
    struct column_names names = table_file_names(file);
    struct bytes name = names.each[suspect->position];
    int len = bytes_shown_len(name, SHOWN_BYTES);
    size_t chosen = rule->trigger == IF_AMBIGUOUS_DIFFERS
                        ? table_file_position(file, suspect->column)
                        : TABLE_NO_CELL;
    struct remedies *remedies = table_file_remedies(file);
    struct buffer text = {0};
    if (!bytes_is_utf8(name)) {
        error_set(error, "a column that is not read %s, but its name is not valid UTF-8; %s",
                  rule->meaning, encoding_advice(remedies));
        return table_file_add_location(file, error);
    }
    buffer_printf(&text, "the column \"%.*s\" is not read, but its value \"%.*s\" %s", len,
                  (const char *)name.data, bytes_shown_len(value, SHOWN_BYTES),
                  (const char *)value.data, rule->meaning);
    if (chosen != TABLE_NO_CELL) {
        buffer_printf(&text, ", in place of \"%.*s\"",
                      bytes_shown_len(names.each[chosen], SHOWN_BYTES),
                      (const char *)names.each[chosen].data);
    }
    /* Suggest --map if the layout has the rule's column. Also suggest it for an order column in a
     * stock list: with that column mapped, the file is read as a file of holds. */
    if (suspect->column != TABLE_NO_CELL || (rule->column != NULL && rule->kinds == IN_STOCK)) {
        buffer_printf(&text, "; read it with --map %s=%s,", rule->column, remedy_word(name).text);
        remedies_add_item(remedies, "map", rule->column, name);
    } else if (rule->kinds == IN_CONFIRMED) {
        /* Removing such a row could leave paid units on sale. */
        buffer_printf(&text, "; replace the column by listing only unshipped units, each with the "
                             "status paid or open,");
    } else {
        buffer_printf(&text, "; remove such rows,");
    }
    error_set(error, "%.*s or use --ignore %s", (int)text.len, (const char *)text.data,
              remedy_word(name).text);
    remedies_add_item(remedies, "ignore", NULL, name);
    buffer_free(&text);
    return table_file_add_location(file, error);
}

bool unread_columns_check(struct unread_columns *unread, const struct table_file *file,
                          const struct column_choices *choices, struct error *error)
{
    if (!unread->is_started || unread->name_changes != table_file_name_changes(file)) {
        unread->is_started = true;
        unread->name_changes = table_file_name_changes(file);
        find_suspects(unread, file, choices);
    }
    const struct suspect *suspects = (const void *)unread->suspects.data;
    for (size_t i = 0; i < unread->suspects.len / sizeof *suspects; i++) {
        struct bytes value = table_file_text_at(file, suspects[i].position);
        if (changes_result(unread, file, &suspects[i], value)) {
            return refuse(file, &suspects[i], value, error);
        }
    }
    return true;
}

void unread_columns_free(struct unread_columns *unread)
{
    buffer_free(&unread->suspects);
    id_table_free(&unread->location_columns);
    id_table_free(&unread->locations);
}
