/*
 * stock_list.c - from the rows of a table to stocks.
 *
 * The happy path: the table tells what is on hand; or what is left of it, and then what orders hold
 * is added, from a column beside it or from another file.
 * What can fail: a cell; a stock that stands on two lines.
 */
#include "stock_list.h"

#include <inttypes.h>
#include <stdlib.h>

#include "base/limits.h"
#include "commands/import/held_units.h"
#include "commands/import/shop_columns.h"
#include "files/cell.h"

enum column {
    COLUMN_SKU,
    COLUMN_ON_HAND,
    COLUMN_WAREHOUSE,
    COLUMN_LOW_STOCK_THRESHOLD,
    COLUMN_SAFETY_STOCK,
    COLUMN_BACKORDER_LIMIT,
    COLUMN_VERSION,                  /* of our stocks, where an export tells it; */
    COLUMN_DELETED = COLUMN_VERSION, /* shops' tables have these: */
    COLUMN_HELD
};

/* The aliases are also listed in docs/reference/file-formats.md. */
static const struct table_column stock_list_columns[] = {
    [COLUMN_SKU] = {.name = "sku", .also = COLUMN_NAMES("stock_code", "item", "article")},
    [COLUMN_ON_HAND] = {.name = "on_hand",
                        .also = COLUMN_NAMES("quantity", "qty", "stock", "in_stock")},
    [COLUMN_WAREHOUSE] = {.name = "warehouse", .optional = true},
    [COLUMN_LOW_STOCK_THRESHOLD] = {.name = "low_stock_threshold", .optional = true},
    [COLUMN_SAFETY_STOCK] = {.name = "safety_stock", .optional = true},
    [COLUMN_BACKORDER_LIMIT] = {.name = "backorder_limit", .optional = true},
    [COLUMN_VERSION] = {.name = "version", .optional = true},
    {.name = NULL},
};

/* The same as shops' databases call it, where a version is that of their own row: */
#define SHOP_ROW                                                                                   \
    [COLUMN_SKU] = SHOP_SKU, [COLUMN_WAREHOUSE] = SHOP_WAREHOUSE,                                  \
    [COLUMN_LOW_STOCK_THRESHOLD] = {.name = "low_stock_threshold",                                 \
                                    .optional = true,                                              \
                                    SHOP_COLUMN("alert_threshold")},                               \
    [COLUMN_SAFETY_STOCK] = {.name = "safety_stock", .optional = true},                            \
    [COLUMN_BACKORDER_LIMIT] = {.name = "backorder_limit", .optional = true},                      \
    [COLUMN_DELETED] = SHOP_DELETED

/* a table that tells what is there, */
static const struct table_column shop_stock_columns[] = {
    [COLUMN_ON_HAND] = {.name = "on_hand",
                        SHOP_COLUMN("total_quantity", "total_stock", "stocks", "quantity",
                                    "stock")},
    SHOP_ROW,
    {.name = NULL},
};
/* or only what is left for sale, and what is held beside it. */
static const struct table_column shop_available_columns[] = {
    [COLUMN_ON_HAND] = {.name = "available", SHOP_COLUMN("available_stock", "available_quantity")},
    SHOP_ROW,
    [COLUMN_HELD] = {.name = "held",
                     .optional = true,
                     SHOP_COLUMN("reserved_stock", "reserved_quantity", "locked_stock",
                                 "lock_stocks")},
    {.name = NULL},
};

const struct table_column *const stock_kinds[IMPORT_TABLES_MOST] = {
    stock_list_columns, shop_stock_columns, shop_available_columns};

/* Of these names each says that what orders hold is in the number. */
static const char *const whole_names[] = {"on_hand", "total_quantity", "total_stock", NULL};

/* While rows are read. */
struct reader {
    struct stock_list *list;
    size_t capacity;
    bool exact_ids;
    bool is_shops;           /* a table of a shop's database */
    bool adds_held;          /* its column of what is held is to be added */
    struct held_units *held; /* to be added; NULL: nothing is */
};

/* An empty cell leaves the number as it is. */
static bool take_optional(const struct table_file *file, enum column column, int64_t max,
                          int64_t *number, struct error *error)
{
    return table_file_text(file, column).len == 0 ||
           table_file_number(file, column, 0, max, number, error);
}

/* A row without a policy has the hash that programs before there were any gave it: an import that
 * one of them began is known. */
static struct hash128 hash_of_row(const struct stock_row *row, struct bytes key)
{
    const int64_t numbers[] = {row->on_hand, row->version, row->policy.low_stock_threshold,
                               row->policy.safety_stock, row->policy.backorder_limit};
    size_t count = import_policy_is_set(row->policy) ? 5 : 2;
    return hash128_of_pair(key, bytes_of(numbers, count * sizeof *numbers));
}

/* What is there, held units included, however the list tells it. */
static bool take_on_hand(const struct reader *reader, const struct table_file *file,
                         struct bytes sku, uint32_t warehouse, int64_t *on_hand,
                         struct error *error)
{
    bool is_left = reader->adds_held || reader->held != NULL;
    int64_t held = 0;
    /* More may be held than there is: then less than nothing is left. */
    if (!table_file_number(file, COLUMN_ON_HAND, is_left ? -LIMIT_QUANTITY : 0, LIMIT_QUANTITY,
                           on_hand, error) ||
        (reader->adds_held && !take_optional(file, COLUMN_HELD, LIMIT_QUANTITY, &held, error))) {
        return false;
    }
    held += reader->held != NULL ? held_units_of(reader->held, sku, warehouse) : 0;
    *on_hand += held;
    return (*on_hand >= 0 && *on_hand <= LIMIT_QUANTITY) ||
           table_file_refuse(file, COLUMN_ON_HAND, error,
                             "plus %" PRId64 " reserved gives %" PRId64
                             " on hand, which is out of range; correct the quantity",
                             held, *on_hand);
}

static bool take_row(void *user, const struct table_file *file, struct error *error)
{
    struct reader *reader = user;
    struct stock_list *list = reader->list;
    struct stock_row row = {
        .line = table_file_line(file), .version = -1, .policy = IMPORT_POLICY_NONE};
    struct bytes sku;
    int64_t warehouse = 0;
    if (reader->is_shops && table_file_text(file, COLUMN_DELETED).len > 0) {
        list->left_out++;
        return true;
    }
    if (!table_file_id(file, COLUMN_SKU, &sku, error) ||
        !take_optional(file, COLUMN_WAREHOUSE, UINT32_MAX, &warehouse, error) ||
        !take_on_hand(reader, file, sku, (uint32_t)warehouse, &row.on_hand, error) ||
        (!reader->is_shops &&
         !take_optional(file, COLUMN_VERSION, INT64_MAX, &row.version, error)) ||
        !take_optional(file, COLUMN_LOW_STOCK_THRESHOLD, LIMIT_QUANTITY,
                       &row.policy.low_stock_threshold, error) ||
        !take_optional(file, COLUMN_SAFETY_STOCK, LIMIT_QUANTITY, &row.policy.safety_stock,
                       error) ||
        !take_optional(file, COLUMN_BACKORDER_LIMIT, LIMIT_QUANTITY, &row.policy.backorder_limit,
                       error)) {
        return false;
    }
    if (cell_is_total(table_file_text(file, COLUMN_SKU)) && !reader->exact_ids) {
        return table_file_refuse(
            file, COLUMN_SKU, error,
            "looks like a total row; remove it, or use --exact-ids if it is a SKU");
    }
    uint32_t known = list->keys.count;
    uint32_t number = stock_keys_add(&list->keys, sku, (uint32_t)warehouse);
    bool is_new = number == known;
    if (is_new && number == reader->capacity) {
        reader->capacity = reader->capacity == 0 ? 4096 : reader->capacity * 2;
        list->rows = memory_realloc(list->rows, reader->capacity * sizeof *list->rows);
    }
    if (is_new) {
        list->rows[number] = row;
        list->content = hash128_add(
            list->content, hash_of_row(&row, bytes_of_string(id_table_text(&list->keys, number))));
    }
    return is_new || table_file_refuse(file, COLUMN_SKU, error,
                                       "is a duplicate of line %" PRIu64
                                       "; keep only one row. If the rows are for different "
                                       "shelves, add up their quantities",
                                       list->rows[number].line);
}

/* ---- what is held ---- */

static bool is_whole(const char *name)
{
    const char *const *whole = whole_names;
    while (*whole != NULL && strcmp(*whole, name) != 0) {
        whole++;
    }
    return *whole != NULL;
}

/* How on_hand comes about: whoever knows the shop sees whether that is right. */
static void tell(const struct reader *reader, const struct import *import,
                 const struct table_file *file)
{
    const char *name = table_file_column_name(file, COLUMN_ON_HAND);
    struct buffer text = {0};
    if (reader->held != NULL) {
        buffer_printf(&text, "on_hand is %s plus the units held in %s", name, reader->held->name);
    } else if (reader->adds_held) {
        buffer_printf(&text, "on_hand is %s plus %s", name,
                      table_file_column_name(file, COLUMN_HELD));
    } else if (!is_whole(name)) {
        buffer_printf(&text,
                      "on_hand is %s; if that excludes reserved units, pass the file of open holds "
                      "with --held",
                      name);
    }
    buffer_append(&text, "", 1);
    import_tell_columns(import, file, "a stock list", text.len > 1 ? (char *)text.data : NULL);
    buffer_free(&text);
}

/* What --held names would count twice. */
static bool refuse_held(const struct reader *reader, const struct import *import,
                        const struct table_file *file, struct complaints *complaints)
{
    const char *name = table_file_column_name(file, COLUMN_ON_HAND);
    if (!reader->adds_held && !is_whole(name)) {
        return false;
    }
    import_complain(import, complaints, table_file_line(file),
                    "%s already accounts for reserved units; omit --held",
                    reader->adds_held ? table_file_column_name(file, COLUMN_HELD) : name);
    return true;
}

bool stock_list_read(struct stock_list *list, const struct import *import, struct table_file *file,
                     struct complaints *complaints)
{
    const struct table_column *columns = table_file_columns(file);
    struct held_units held = {.name = NULL};
    struct reader reader = {
        .list = list,
        .exact_ids = import->form->exact_ids,
        .is_shops = columns != stock_list_columns,
        .adds_held =
            columns == shop_available_columns && table_file_column_name(file, COLUMN_HELD) != NULL,
    };
    *list = (struct stock_list){.rows = NULL};
    if (import->held == NULL || (!refuse_held(&reader, import, file, complaints) &&
                                 held_units_read(&held, import, import->held, complaints))) {
        reader.held = import->held != NULL ? &held : NULL;
        if (reader.is_shops || reader.held != NULL) {
            tell(&reader, import, file);
        }
        import_read_rows(file, take_row, &reader, complaints);
        held_units_check(&held, complaints);
    }
    held_units_free(&held);
    if (complaints->count > 0) {
        stock_list_free(list);
    }
    return complaints->count == 0;
}

void stock_list_free(struct stock_list *list)
{
    id_table_free(&list->keys);
    free(list->rows);
    *list = (struct stock_list){.rows = NULL};
}
