/*
 * unread_columns.c - see unread_columns.h. The rules are also listed in
 * docs/reference/file-formats.md.
 */
#include "unread_columns.h"

#include <fnmatch.h>

#include "files/cell.h"

#define SHOWN_BYTES 40

enum {
    IN_STOCK = 1 << FILE_STOCK,
    IN_HOLDS = 1 << FILE_HOLDS,
    IN_COUNT = 1 << FILE_COUNT,
    IN_ALL = IN_STOCK | IN_HOLDS | IN_COUNT,
};

/* The condition under which a non-empty value stops the import. */
enum trigger {
    IF_PRESENT,
    IF_SET,           /* cell_is_set is true for the value */
    IF_CLOSED_STATUS, /* the value is a word such as "cancelled" */
    IF_VARYING,       /* the value differs from an earlier row's, and the file has no `column` */
    IF_DIFFERENT,     /* the value differs from `column`, which was matched by an ambiguous name */
};

static const struct rule {
    const char *const *patterns; /* fnmatch patterns for the column's key (column_key) */
    unsigned kinds;
    enum trigger trigger;
    const char *meaning;
    const char *column;   /* the column that the user could map it to, or NULL */
    bool also_in_exports; /* true if the rule also applies to shop platforms' exports */
} rules[] = {
    {COLUMN_NAMES("location", "locationid", "locationname", "locationcode", "stocklocation*",
                  "inventorylocation*", "warehousename", "warehousecode", "warehouseno",
                  "warehousenumber", "wh", "whse", "sourcecode", "source", "store", "storeid",
                  "storename", "storecode", "site", "siteid", "branch", "branchid", "depot",
                  "plant", "outlet", "facility", "fulfillmentcenter*", "lager"),
     IN_ALL, IF_VARYING, "indicates a second location", "warehouse", true},
    {COLUMN_NAMES("orderid", "orderno", "ordernumber", "ordersn", "ordernr", "ordernum",
                  "orderref*", "ordercode", "ordername", "amazonorderid", "salesorder",
                  "salesorder[in]*", "cartid", "reservationid"),
     IN_STOCK, IF_SET, "indicates a file of orders", "order", true},
    {COLUMN_NAMES("op", "operationtype", "changetype", "movementtype", "transactiontype",
                  "onhandchange", "onhandbefore", "onhandafter"),
     IN_STOCK | IN_COUNT, IF_PRESENT, "indicates a history of changes", NULL, false},
    {COLUMN_NAMES("deleted", "isdeleted", "deleted[ao][tn]", "deletetime", "deletedtime",
                  "deleteflag", "delflag", "isdel", "isdelete", "removed", "isremoved", "archived",
                  "isarchived", "archivedat", "cancel*ed", "iscancel*ed", "cancel*edat", "void",
                  "voided"),
     IN_ALL, IF_SET, "marks the row as deleted or cancelled", "deleted_at", false},
    {COLUMN_NAMES("*status", "state", "orderstate"), IN_HOLDS, IF_CLOSED_STATUS,
     "indicates an order that is no longer open", "status", false},
    {COLUMN_NAMES("status", "state"), IN_STOCK | IN_COUNT, IF_CLOSED_STATUS,
     "marks the row as deleted or cancelled", NULL, false},
    {COLUMN_NAMES("expir*", "validuntil", "validto", "holduntil", "helduntil", "reserveduntil",
                  "deadline"),
     IN_HOLDS, IF_DIFFERENT, "may be the expiry time", "until", false},
    {COLUMN_NAMES("skucode", "*sku", "productcode", "itemcode", "itemnumber", "itemno",
                  "articlenumber", "articleno", "partnumber", "partno"),
     IN_ALL, IF_DIFFERENT, "may be the SKU", "sku", false},
    {COLUMN_NAMES("reference", "referenceno"), IN_STOCK | IN_COUNT, IF_DIFFERENT, "may be the SKU",
     "sku", false},
    {COLUMN_NAMES("onhandq*", "q*onhand", "stockonhand", "newq*ty", "counted", "countedq*"),
     IN_STOCK, IF_DIFFERENT, "may be the quantity on hand", "on_hand", false},
    {COLUMN_NAMES("counted[qsu]*", "[qsu]*counted", "actual", "actual[qcs]*", "physical",
                  "physical[qcs]*", "recount*", "newq*ty"),
     IN_COUNT, IF_DIFFERENT, "may be the counted quantity", "counted", false},
};

struct suspect {
    const struct rule *rule;
    size_t position;
    size_t column; /* the index of rule->column in the file's layout, or TABLE_NO_CELL */
};

static bool matches(const char *const *patterns, struct bytes name)
{
    char key[COLUMN_KEY_BYTES];
    column_key(name, key);
    while (*patterns != NULL && fnmatch(*patterns, key, 0) != 0) {
        patterns++;
    }
    return *patterns != NULL;
}

static size_t column_of(const struct table_file *file, const char *name)
{
    const struct table_column *columns = table_file_layout(file)->columns;
    for (size_t i = 0; name != NULL && columns[i].name != NULL; i++) {
        if (strcmp(columns[i].name, name) == 0) {
            return i;
        }
    }
    return TABLE_NO_CELL;
}

/* Returns true if the file has the column under an unambiguous name, so that no unread column can
 * be the intended one. */
static bool is_unambiguous(const struct table_file *file, size_t column)
{
    const char *name = table_file_column_name(file, column);
    return name != NULL && !matches(COLUMN_NAMES("item", "article", "productid", "goods*",
                                                 "quantity", "qty", "stock", "count"),
                                    bytes_of_string(name));
}

/* Returns true if the suspect's rule applies to this file. A rule that proposes an alternative for
 * a column applies only if the layout has that column, and the file does not name it unambiguously.
 */
static bool rule_applies(const struct table_file *file, const struct suspect *suspect)
{
    const struct table_layout *layout = table_file_layout(file);
    const struct rule *rule = suspect->rule;
    if ((rule->kinds & (1u << layout->kind)) == 0) {
        return false;
    }
    if (layout_is_platform(layout) && !rule->also_in_exports) {
        return false;
    }
    if (rule->trigger == IF_VARYING || rule->trigger == IF_DIFFERENT) {
        return suspect->column != TABLE_NO_CELL && !is_unambiguous(file, suspect->column);
    }
    return true;
}

static void find_suspects(struct unread_columns *unread, const struct table_file *file,
                          const struct column_choices *choices)
{
    struct column_names names = table_file_names(file);
    buffer_clear(&unread->suspects);
    for (size_t position = 0; position < names.count; position++) {
        if (table_file_is_read(file, position) ||
            column_is_ignored(choices, names.each[position])) {
            continue;
        }
        for (const struct rule *rule = rules; rule < rules + sizeof rules / sizeof *rules; rule++) {
            struct suspect suspect = {rule, position, column_of(file, rule->column)};
            if (rule_applies(file, &suspect) && matches(rule->patterns, names.each[position])) {
                buffer_append(&unread->suspects, &suspect, sizeof suspect);
            }
        }
    }
}

/* Returns true if `value` is new for the column `name`, and is not that column's first value. */
static bool is_second_value(struct unread_columns *unread, struct bytes name, struct bytes value)
{
    uint32_t previous_count = unread->location_columns.count;
    uint32_t pairs = unread->locations.count;
    struct buffer pair = {0};
    buffer_printf(&pair, "%u ", id_table_add(&unread->location_columns, name));
    buffer_append_bytes(&pair, value);
    bool is_new = id_table_add(&unread->locations, buffer_bytes(&pair)) == pairs;
    buffer_free(&pair);
    return is_new && unread->location_columns.count == previous_count;
}

static bool is_closed_status(const struct table_file *file, struct bytes value)
{
    return matches(COLUMN_NAMES("cancel*", "deleted", "removed", "void*"), value) ||
           (table_file_layout(file)->kind == FILE_HOLDS &&
            matches(COLUMN_NAMES("refunded", "returned", "released", "expired", "closed",
                                 "complete*", "shipped", "fulfilled", "delivered", "deducted",
                                 "failed"),
                    value));
}

static bool changes_result(struct unread_columns *unread, const struct table_file *file,
                           const struct suspect *suspect, struct bytes value)
{
    switch (suspect->rule->trigger) {
    case IF_PRESENT:
        return true;
    case IF_SET:
        return cell_is_set(value);
    case IF_CLOSED_STATUS:
        return is_closed_status(file, value);
    case IF_VARYING:
        return is_second_value(unread, table_file_names(file).each[suspect->position], value);
    case IF_DIFFERENT:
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
    size_t chosen =
        rule->trigger == IF_DIFFERENT ? table_file_position(file, suspect->column) : TABLE_NO_CELL;
    struct buffer text = {0};
    buffer_printf(&text, "the column \"%.*s\" is not read, but its value \"%.*s\" %s", len,
                  (const char *)name.data, bytes_shown_len(value, SHOWN_BYTES),
                  (const char *)value.data, rule->meaning);
    if (chosen != TABLE_NO_CELL) {
        buffer_printf(&text, ", in place of \"%.*s\"",
                      bytes_shown_len(names.each[chosen], SHOWN_BYTES),
                      (const char *)names.each[chosen].data);
    }
    /* A stock layout has no order column, but mapping one makes the file a file of holds. */
    if (suspect->column != TABLE_NO_CELL || (rule->column != NULL && rule->kinds == IN_STOCK)) {
        buffer_printf(&text, "; read it with --map %s=\"%.*s\",", rule->column, len,
                      (const char *)name.data);
    } else {
        buffer_printf(&text, "; remove such rows,");
    }
    error_set(error, "%.*s or use --ignore \"%.*s\"", (int)text.len, (const char *)text.data, len,
              (const char *)name.data);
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
        if (value.len > 0 && changes_result(unread, file, &suspects[i], value)) {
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
