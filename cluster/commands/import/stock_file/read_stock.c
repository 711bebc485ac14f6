/*
 * read_stock.c - reads and validates the rows of a stock list.
 *
 * The file has either the quantity on hand or the available quantity. Held units are added to an
 * available quantity, from another column or from the --held file. A row gives one stock level, or
 * one for each location column. If the file has a row for each lot ("by lot"), the rows of a stock
 * level are added up. Rows that are skipped or adjusted are reported at the end.
 *
 * The file is refused for an invalid cell, or for a stock level that occurs twice without
 * --sum-duplicates. An invalid name or barcode is left out, and does not cause a refusal.
 *
 * Terms:
 * - Feed: a file whose quantities were observed at a stated time (--as-of or an as_of column).
 * - Marks: the numbers of damaged units and of units in inspection.
 * - Shortfall: the units by which a stock level would be below zero.
 * - Spilling: moving a sorted run of rows to a temporary file, to limit memory use.
 */
#include "commands/import/stock_list.h"

#include <inttypes.h>
#include <stdlib.h>

#include "base/event_time.h"
#include "base/limits.h"
#include "commands/import/held_units.h"
#include "commands/import/rules/predict_level.h"
#include "commands/import/sorted_rows.h"
#include "commands/import/stock_layouts.h"
#include "exported_rows.h"
#include "stock_header.h"
#include "stock_totals.h"
#include "unsellable.h"

#define SHOWN_SKU_BYTES 60

/* ---- one stock level ---- */

/* Parses a number. An empty cell leaves *number unchanged. */
static bool take_optional(const struct table_file *file, enum stock_column column, int64_t max,
                          int64_t *number, struct error *error)
{
    return table_file_text(file, column).len == 0 ||
           table_file_number(file, column, 0, max, number, error);
}

/* Hashes a row. A row without a policy must keep the hash that it has in releases without policy
 * support. Otherwise an import started by such a release could not be resumed. For the same
 * reason, a clamped row is hashed as 0: with another hash, repeating an earlier release's
 * --overwrite would put sold units back on sale. */
static struct hash128 hash_of_row(const struct stock_row *row, struct bytes key)
{
    const int64_t numbers[] = {row->on_hand, row->version, row->policy.low_stock_threshold,
                               row->policy.safety_stock, row->policy.backorder_limit};
    /* Hash all five numbers, or only on_hand and version. */
    size_t count = import_policy_is_nonzero(row->policy) ? 5 : 2;
    struct hash128 hash = hash128_of_pair(key, bytes_of(numbers, count * sizeof *numbers));
    /* A feed row also hashes its time and all policy values, because clearing a policy differs from
     * omitting it. */
    const uint64_t hash_and_time[] = {hash.low, hash.high, (uint64_t)row->as_of_ms};
    return row->as_of_ms == 0 ? hash
                              : hash128_of_pair(bytes_of(hash_and_time, sizeof hash_and_time),
                                                bytes_of(numbers, sizeof numbers));
}

static struct hash128 hash_with_marks(const struct stock_row *row, struct hash128 hash)
{
    const int64_t marks[] = {row->damaged, row->inspection};
    return hash128_of_pair(bytes_of(&hash, sizeof hash), bytes_of(marks, sizeof marks));
}

static bool is_blank(struct bytes quantity)
{
    return quantity.len == 0 || cell_is_name(quantity, "not_stocked");
}

static enum stock_column quantity_column(const struct table_file *file)
{
    return is_blank(table_file_text(file, STOCK_NEW_QUANTITY)) ? STOCK_QUANTITY
                                                               : STOCK_NEW_QUANTITY;
}

/* Returns whether a negative quantity is sent to the ledger unchanged. With --net-of confirmed,
 * a quantity is negative if the confirmed orders exceed the stock. Importing that quantity as 0
 * would create units. */
static bool keeps_negative(const struct import *import)
{
    return import->net.confirmed && !import->negative_as_zero;
}

/* Returns whether the current row is a remainder: the row of an export by lot that gives the units
 * in no lot. Its quantity may be negative, and it carries the marks of the whole stock level.
 * check_lot_totals therefore validates the quantity and marks after the rows are added up. */
static bool is_exported_remainder(const struct stock_reader *reader)
{
    return is_export_by_lot(reader) && table_file_lacks_id(reader->file, STOCK_LOT);
}

static bool take_quantity(struct stock_reader *reader, enum stock_column column, int64_t *quantity,
                          struct error *error)
{
    const struct table_file *file = reader->file;
    struct decimal decimal;
    struct error ignored;
    if (table_file_quantity(file, column, -LIMIT_QUANTITY, LIMIT_QUANTITY, quantity, error)) {
        return true;
    }
    if (table_file_is_repeated(file, column) ||
        !cell_decimal(table_file_text(file, column), table_file_decimal_mark(file, column),
                      -LIMIT_QUANTITY, LIMIT_QUANTITY, &decimal, &ignored)) {
        return false; /* a fraction is not the cause */
    }
    if (!reader->import->round_down) {
        remedies_add(table_file_remedies(file), "round-down", NULL);
        return table_file_refuse(file, column, error,
                                 "is not a whole number; round it, or use a smaller unit, such as "
                                 "grams; to round all fractions down, use --round-down");
    }
    noted_rows_add(decimal.millionths != 0 ? &reader->rounded : &reader->nearly_whole, file);
    *quantity = decimal.whole;
    return true;
}

/* Reads the row's quantity, and adds the held units if the file excludes them. */
static bool take_on_hand(struct stock_reader *reader, struct bytes sku, uint32_t warehouse,
                         struct stock_row *row, struct error *error)
{
    int64_t *on_hand = &row->on_hand;
    const struct table_file *file = reader->file;
    enum stock_column column = quantity_column(file);
    int64_t held = 0;
    if (!take_quantity(reader, column, on_hand, error) ||
        (reader->adds_held && !take_optional(file, STOCK_HELD, LIMIT_QUANTITY, &held, error))) {
        return false;
    }
    if (reader->held != NULL) {
        held += held_units_mark_listed(reader->held, sku, warehouse);
    }
    *on_hand += held;
    if (*on_hand < 0 && (keeps_negative(reader->import) ||
                         (is_exported_remainder(reader) && !reader->list->is_feed))) {
        return true;
    }
    if (*on_hand < 0 && (reader->is_platform_export || reader->import->negative_as_zero)) {
        noted_rows_add(&reader->negative, file);
        row->clamped_units = -*on_hand;
        *on_hand = 0;
    }
    if (*on_hand < 0 && held == 0) {
        remedies_add(table_file_remedies(file), "negative-as-zero", NULL);
        return table_file_refuse(file, column, error,
                                 "is negative; correct it, or use --negative-as-zero to import "
                                 "oversold stock as 0");
    }
    return (*on_hand >= 0 && *on_hand <= LIMIT_QUANTITY) ||
           table_file_refuse(file, column, error,
                             "plus %" PRId64 " reserved gives %" PRId64
                             " on hand, which is out of range; correct the quantity",
                             held, *on_hand);
}

/* A platform may report more unavailable units than are on hand. */
static void cap_inspection(struct stock_row *row)
{
    if (row->inspection > row->on_hand) {
        row->capped_inspection = row->inspection - row->on_hand;
        row->inspection = row->on_hand;
    }
}

/* Reads the damaged and inspection units of a feed's row. The row's quantity must include these
 * units, unless --net-of says that the sender has subtracted units. */
static bool take_stated_marks(const struct stock_reader *reader, struct stock_row *row,
                              struct error *error)
{
    const struct import *import = reader->import;
    const struct table_file *file = reader->file;
    row->damaged = MARK_NOT_STATED;
    row->inspection = MARK_NOT_STATED;
    if (!import->marks) {
        return true;
    }
    if (!take_optional(file, STOCK_DAMAGED, LIMIT_QUANTITY, &row->damaged, error) ||
        !take_optional(file, inspection_column(reader), LIMIT_QUANTITY, &row->inspection, error)) {
        return false;
    }
    if (reader->layout->has_unavailable && !import->net.confirmed && !import->net.unsellable) {
        cap_inspection(row);
    }
    int64_t marked =
        (row->damaged > 0 ? row->damaged : 0) + (row->inspection > 0 ? row->inspection : 0);
    return marked <= row->on_hand || is_exported_remainder(reader) || import->net.confirmed ||
           import->net.unsellable ||
           table_file_refuse(file, quantity_column(file), error,
                             "is less than the %" PRId64 " damaged and inspection units; if it "
                             "leaves them out, use --net-of unsellable",
                             marked);
}

/* Reads the row's marks. Outside a feed, also reads the retired flag and the shortfall, if the
 * layout has them. */
static bool take_conditions(const struct stock_reader *reader, struct stock_row *row,
                            struct error *error)
{
    const struct table_file *file = reader->file;
    if (reader->import->marks) {
        row->states_damaged = table_file_text(file, STOCK_DAMAGED).len > 0;
        row->states_inspection = table_file_text(file, inspection_column(reader)).len > 0;
    }
    if (reader->list->is_feed) {
        return take_stated_marks(reader, row, error);
    }
    if (reader->layout->has_unavailable) {
        bool good = take_optional(file, STOCK_OTHER_EXTRA, LIMIT_QUANTITY, &row->inspection, error);
        cap_inspection(row);
        return good;
    }
    row->retired = cell_is_set(table_file_text(file, STOCK_RETIRED));
    /* Read the shortfall only if on_hand is 0. A level with a shortfall is exported with 0 on hand,
     * so any other quantity means that the user has edited the row. The edited quantity then
     * replaces the shortfall. */
    if (row->on_hand == 0 &&
        !take_optional(file, STOCK_SHORTFALL, LIMIT_QUANTITY, &row->exported_shortfall, error)) {
        return false;
    }
    int64_t max_marks = is_exported_remainder(reader) ? LIMIT_QUANTITY : row->on_hand;
    return take_optional(file, STOCK_DAMAGED, max_marks, &row->damaged, error) &&
           take_optional(file, STOCK_INSPECTION, max_marks - row->damaged, &row->inspection, error);
}

static bool take_as_of(const struct stock_reader *reader, int64_t *as_of_ms, struct error *error)
{
    const struct table_file *file = reader->file;
    struct bytes cell = table_file_text(file, STOCK_AS_OF);
    *as_of_ms = reader->import->as_of_ms;
    if (cell.len == 0) {
        return *as_of_ms != 0 || !reader->list->is_feed ||
               table_file_refuse(file, STOCK_SKU, error,
                                 "has no as_of; fill it in, or use --as-of");
    }
    if (!reader->list->is_feed) {
        return table_file_refuse(file, STOCK_AS_OF, error,
                                 "makes this a feed, but the first object has none; use --as-of");
    }
    if (!table_file_time(file, STOCK_AS_OF, as_of_ms, error)) {
        return false;
    }
    return (*as_of_ms >= EARLIEST_EVENT_MS &&
            *as_of_ms <= reader->import->now_ms + IMPORT_AHEAD_MS) ||
           table_file_refuse(file, STOCK_AS_OF, error,
                             "is in the future or before 2000; check the time zone (--zone)");
}

/* Fails the command because the rows cannot be sorted on disk. No line of the file is at fault, so
 * no further line errors are printed. The exit code also suppresses their summary. */
static void report_sort_failure(const struct stock_reader *reader, const struct error *error)
{
    cli_fail(reader->import->cli, EXIT_CODE_USAGE, "%s; nothing was changed", error->text);
    reader->line_errors->printer = NULL;
}

/* Spills the buffered rows once they reach import->run_bytes. If there is no usable temporary
 * directory, as in a read-only container, warns and keeps all rows in memory. */
static bool spill_if_full(struct stock_reader *reader, struct error *error)
{
    if (!reader->may_spill || reader->buffered_bytes < reader->import->run_bytes) {
        return true;
    }
    reader->buffered_bytes = 0;
    if (stock_list_spill(reader->list, error)) {
        return true;
    }
    if (reader->list->spilled != NULL) {
        report_sort_failure(reader, error);
        table_file_add_location(reader->file, error);
        error->kind = ERROR_BROKEN;
        return false;
    }
    cli_note(reader->import->cli, "warning: sorting in memory: %s", error->text);
    reader->may_spill = false;
    return true;
}

static bool add_level(struct stock_reader *reader, struct bytes sku, uint32_t warehouse,
                      const struct stock_row *row, struct error *error)
{
    struct stock_list *list = reader->list;
    struct error why;
    uint32_t previous_count = list->keys.count;
    uint32_t number = stock_keys_add(&list->keys, sku, warehouse);
    if (number == previous_count) {
        stock_list_append(list, number, row);
        reader->buffered_bytes += sizeof *row + sku.len;
    } else if (!stock_totals_add(reader, &list->rows[number], row, &why)) {
        return table_file_refuse(reader->file, STOCK_SKU, error, "%s", why.text);
    }
    struct hash128 hash = hash_of_row(row, bytes_of_string(id_table_text(&list->keys, number)));
    if (reader->is_exported_row) { /* the same edit of a later export is a new import */
        hash = hash128_of_pair(bytes_of(&hash, sizeof hash),
                               table_file_text(reader->file, STOCK_EXPORTED));
    }
    list->content =
        hash128_add(list->content, reader->import->marks ? hash_with_marks(row, hash) : hash);
    return spill_if_full(reader, error);
}

static bool take_warehouse(const struct stock_reader *reader,
                           const struct location_column *location, uint32_t *warehouse,
                           struct error *error)
{
    struct locations *locations = reader->import->locations;
    if (location != NULL) {
        return locations_find(locations, reader->file, location->name, warehouse, error);
    }
    return locations_read_level(locations, reader->file, STOCK_WAREHOUSE, warehouse, error);
}

static bool take_policy(const struct table_file *file, struct import_policy *policy,
                        struct error *error)
{
    return take_optional(file, STOCK_LOW_STOCK_THRESHOLD, LIMIT_QUANTITY,
                         &policy->low_stock_threshold, error) &&
           take_optional(file, STOCK_SAFETY_STOCK, LIMIT_QUANTITY, &policy->safety_stock, error) &&
           take_optional(file, STOCK_BACKORDER_LIMIT, LIMIT_QUANTITY, &policy->backorder_limit,
                         error);
}

static void take_item(struct stock_reader *reader, struct bytes sku)
{
    struct error error;
    if (reader->is_exported_row && !table_file_lacks_id(reader->file, STOCK_ITEM_NAME)) {
        /* Without its own exported name, a row can only name an item that has no name. */
        bool is_own =
            reader->exported_fault == EXPORTED_INTACT && bytes_equal(sku, reader->exported.sku);
        item_list_expect_name(&reader->list->items, sku, reader->file,
                              is_own ? reader->exported.name
                                     : table_file_free_text(reader->file, STOCK_ITEM_NAME));
    }
    if (item_list_take(&reader->list->items, sku, reader->file, STOCK_ITEM_NAME, &error)) {
        return;
    }
    if (reader->with_invalid_item.count == 0) {
        reader->first_item_error = error;
    }
    noted_rows_add(&reader->with_invalid_item, reader->file);
    remedies_free(table_file_remedies(reader->file));
}

/* Hashes the row's lot together with its stock level and quantity, so that two files differ if they
 * swap the quantities of two lots. */
static void hash_lot(struct stock_list *list, const struct lot_row *lot, uint32_t warehouse)
{
    const uint64_t parts[] = {lot->hash.low, lot->hash.high, warehouse, (uint64_t)lot->quantity};
    list->content =
        hash128_add(list->content, hash128_of_pair(lot->sku, bytes_of(parts, sizeof parts)));
}

static bool take_lot(struct stock_reader *reader, struct bytes sku, uint32_t warehouse,
                     struct stock_row *row, struct error *error)
{
    struct stock_list *list = reader->list;
    struct lot_row lot = {.sku = sku,
                          .quantity = row->on_hand,
                          .marked = list->is_feed ? 0 : row->damaged + row->inspection};
    if (!lot_rows_take(&list->lots, reader->import, reader->file, &lot, error)) {
        return false;
    }
    row->lots = lot.group;
    hash_lot(list, &lot, warehouse);
    return true;
}

/* Returns whether the current row describes only a lot, without a warehouse or a quantity. An
 * export ends with such rows, for the lots that are in no stock level. */
static bool is_lot_record(const struct stock_reader *reader)
{
    return is_export_by_lot(reader) && !table_file_lacks_id(reader->file, STOCK_LOT) &&
           table_file_text(reader->file, STOCK_WAREHOUSE).len == 0 &&
           table_file_text(reader->file, STOCK_QUANTITY).len == 0;
}

/* Such a row has no stock level that a feed could refuse, so its exported SKU is used. */
static bool take_lot_record(struct stock_reader *reader, struct error *error)
{
    struct lot_row lot = {.quantity = 0};
    if (!exported_rows_read_sku(reader, &lot.sku, error) ||
        !lot_rows_take_record(&reader->list->lots, reader->file, &lot, error)) {
        return false;
    }
    exported_rows_take_recall(reader, lot.lot);
    hash_lot(reader->list, &lot, 0);
    return true;
}

/* Reads one stock level from the current row. `location` is NULL unless the file has a column per
 * location. */
static bool take_level(struct stock_reader *reader, const struct location_column *location,
                       struct error *error)
{
    const struct table_file *file = reader->file;
    struct stock_row row = {
        .line = table_file_line(file), .version = -1, .policy = IMPORT_POLICY_NONE};
    struct bytes sku;
    uint32_t warehouse;
    if (!exported_rows_read_sku(reader, &sku, error) ||
        !take_warehouse(reader, location, &warehouse, error) ||
        !take_on_hand(reader, sku, warehouse, &row, error) ||
        !take_conditions(reader, &row, error) || !take_as_of(reader, &row.as_of_ms, error) ||
        !take_optional(file, STOCK_VERSION, INT64_MAX, &row.version, error) ||
        !take_policy(file, &row.policy, error) || !unsellable_take(reader, sku, &row, error)) {
        return false;
    }
    if (reader->list->lots.columns.is_by_lot && !take_lot(reader, sku, warehouse, &row, error)) {
        return false;
    }
    exported_rows_take(reader, sku, warehouse, &row);
    take_item(reader, sku);
    return add_level(reader, sku, warehouse, &row, error);
}

/* Returns true if the current row should be imported even without a quantity, because it has a
 * policy, a name or a barcode. */
static bool is_catalog_row(const struct stock_reader *reader)
{
    static const enum stock_column columns[] = {STOCK_LOW_STOCK_THRESHOLD, STOCK_SAFETY_STOCK,
                                                STOCK_BACKORDER_LIMIT, STOCK_ITEM_NAME,
                                                STOCK_BARCODE};
    bool has_value = false;
    for (size_t i = 0; i < sizeof columns / sizeof *columns; i++) {
        has_value = has_value || table_file_text(reader->file, columns[i]).len > 0;
    }
    return has_value && reader->import->edits_catalog && !reader->is_platform_export &&
           (reader->import->skip_empty || reader->layout->is_policy_list);
}

static bool take_catalog_row(struct stock_reader *reader, struct error *error)
{
    const struct table_file *file = reader->file;
    struct stock_row row = {.line = table_file_line(file),
                            .version = -1,
                            .policy = IMPORT_POLICY_NONE,
                            .lacks_quantity = true};
    struct bytes sku;
    uint32_t warehouse;
    if (!exported_rows_read_sku(reader, &sku, error) ||
        !lot_rows_skip(&reader->list->lots, reader->import, file, error) ||
        !take_warehouse(reader, NULL, &warehouse, error) ||
        !take_optional(file, STOCK_VERSION, INT64_MAX, &row.version, error) ||
        !take_policy(file, &row.policy, error)) {
        return false;
    }
    exported_rows_take(reader, sku, warehouse, &row);
    take_item(reader, sku);
    return add_level(reader, sku, warehouse, &row, error);
}

/* ---- one row ---- */

static bool has_quantity(const struct table_file *file)
{
    return !is_blank(table_file_text(file, quantity_column(file)));
}

/* Returns true if the row has a quantity and a stock level of its own (see is_untracked in
 * stock_layouts.h). If the file has a column per location, this also selects the first location
 * with a quantity. If no location has a quantity, the last location stays selected. */
static bool has_any_quantity(struct stock_reader *reader)
{
    for (size_t i = 0; i < reader->location_count; i++) {
        select_location(reader, &reader->locations[i]);
        if (has_quantity(reader->file)) {
            break;
        }
    }
    return has_quantity(reader->file) &&
           (reader->layout->is_untracked == NULL || !reader->layout->is_untracked(reader->file));
}

/* With --complete, records the stock level of a skipped row, so that the level is not treated as
 * missing and set to 0. */
static bool remember_skipped(struct stock_reader *reader, struct error *error)
{
    struct error ignored;
    struct bytes sku;
    uint32_t warehouse;
    if (!reader->import->complete || reader->location_count > 0 ||
        !table_file_id(reader->file, STOCK_SKU, &sku, &ignored)) {
        return true;
    }
    if (!locations_read(reader->import->locations, reader->file, STOCK_WAREHOUSE, &warehouse,
                        error)) {
        return false;
    }
    stock_keys_add(&reader->list->skipped, sku, warehouse);
    return true;
}

static bool skip_row(struct stock_reader *reader, struct noted_rows *reason, struct error *error)
{
    noted_rows_add(reason, reader->file);
    reader->list->left_out++;
    exported_rows_skip(reader);
    return remember_skipped(reader, error) &&
           (reason == &reader->deleted ||
            lot_rows_skip(&reader->list->lots, reader->import, reader->file, error));
}

static bool take_locations(struct stock_reader *reader, struct error *error)
{
    if (table_file_name_changes(reader->file) > 0) {
        error_refuse(error, ERROR_BROKEN,
                     "the object has other fields than the first; export the file as CSV");
        return table_file_add_location(reader->file, error);
    }
    for (size_t i = 0; i < reader->location_count; i++) {
        select_location(reader, &reader->locations[i]);
        if (has_quantity(reader->file) && !take_level(reader, &reader->locations[i], error)) {
            return false;
        }
    }
    return true;
}

/* Adds the row's SKU to list->skus, so that none of its stock levels counts as missing
 * (missing_levels.h). With --complete, a row covers only its own warehouse, so the SKU is added
 * only if the file has a column per location.
 *
 * If the SKU is unreadable, records the line of the first such row. Ignores a row that has
 * neither a SKU nor a quantity. */
static void remember_sku(struct stock_reader *reader)
{
    const struct table_file *file = reader->file;
    struct stock_list *list = reader->list;
    struct error ignored;
    struct bytes sku;
    if (table_file_id(file, STOCK_SKU, &sku, &ignored)) {
        if (list->rows_cover_skus) {
            id_table_add(&list->skus, sku);
        }
    } else if (list->unidentified_line == 0 &&
               (table_file_text(file, STOCK_SKU).len > 0 || has_any_quantity(reader))) {
        list->unidentified_line = table_file_line(file);
    }
}

/* The callback for rows that a command-line option excludes from the import. */
static bool take_skipped_row(void *user, const struct table_file *file, struct error *error)
{
    struct stock_reader *reader = user;
    if (import_zeroing_option(reader->import) != NULL) {
        remember_sku(reader);
    }
    exported_rows_skip(reader);
    return remember_skipped(reader, error) &&
           lot_rows_skip(&reader->list->lots, reader->import, file, error);
}

static bool take_stock_row(struct stock_reader *reader, const struct table_file *file,
                           struct error *error)
{
    bool has_sku = !table_file_lacks_id(file, STOCK_SKU);
    if (import_zeroing_option(reader->import) != NULL) {
        remember_sku(reader);
    }
    if (cell_is_set(table_file_text(file, STOCK_DELETED))) {
        return skip_row(reader, &reader->deleted, error);
    }
    if (reader->import->skip_empty && table_file_is_repeated(file, quantity_column(file))) {
        return skip_row(reader, &reader->without_quantity, error);
    }
    if (!has_any_quantity(reader)) {
        if (has_sku && is_catalog_row(reader)) {
            return take_catalog_row(reader, error);
        }
        if (reader->is_platform_export || reader->import->skip_empty ||
            reader->layout->is_policy_list) {
            return skip_row(reader, &reader->without_quantity, error);
        }
        if (has_sku) {
            remedies_add(table_file_remedies(file), "skip-empty", NULL);
            return table_file_refuse(
                file, STOCK_SKU, error,
                "has no quantity; fill it in, or use --skip-empty to leave out such rows");
        }
    }
    if (!has_sku && reader->is_platform_export) {
        return skip_row(reader, &reader->without_sku, error);
    }
    if (reader->layout->warning.applies != NULL && reader->layout->warning.applies(file)) {
        noted_rows_add(&reader->warned, file);
    }
    return reader->location_count > 0 ? take_locations(reader, error)
                                      : take_level(reader, NULL, error);
}

static bool take_row(void *user, const struct table_file *file, struct error *error)
{
    struct stock_reader *reader = user;
    lot_columns_watch(&reader->list->lots.columns, reader->import, file);
    return is_lot_record(reader) ? take_lot_record(reader, error)
                                 : take_stock_row(reader, file, error);
}

/* ---- the list ---- */

static void report(const struct stock_reader *reader)
{
    lot_rows_report(&reader->list->lots, reader->import, &reader->subtotals);
    locations_report(reader->import->locations);
    noted_rows_report(&reader->deleted, reader->import,
                      "skipped, because the row is marked as deleted");
    noted_rows_report(&reader->without_quantity, reader->import,
                      "skipped, because the row has no stock quantity");
    noted_rows_report(&reader->without_sku, reader->import, "skipped, because the row has no SKU");
    stock_totals_report_negative(reader);
    noted_rows_report(&reader->rounded, reader->import, "the quantity is rounded down");
    noted_rows_report(&reader->nearly_whole, reader->import,
                      "the quantity is rounded to the whole number within a millionth of it");
    noted_rows_report(&reader->summed, reader->import,
                      "added to an earlier row of the same stock level");
    noted_rows_report(&reader->with_invalid_item, reader->import,
                      "warning: an invalid name or barcode is not imported");
    if (reader->with_invalid_item.count > 0) {
        cli_note(reader->import->cli, "%s", reader->first_item_error.text);
    }
    noted_rows_report(&reader->zeroed, reader->import,
                      "imported as 0, because of --zero-unsellable");
    noted_rows_report(&reader->warned, reader->import, reader->layout->warning.text);
}

static void take_spilled_duplicate(void *user, const char *sku, struct stock_row *first,
                                   const struct stock_row *duplicate)
{
    struct stock_reader *reader = user;
    struct error why;
    if (!stock_totals_add(reader, first, duplicate, &why)) {
        import_add_error(reader->import, reader->line_errors, duplicate->line, "sku \"%.*s\" %s",
                         bytes_shown_len(bytes_of_string(sku), SHOWN_SKU_BYTES), sku, why.text);
    }
}

/* Merges the runs on disk. Duplicates that are in different runs are found only now. */
static void merge_runs(struct stock_reader *reader)
{
    struct stock_list *list = reader->list;
    struct error error;
    if ((list->keys.count > 0 && !stock_list_spill(list, &error)) ||
        !sorted_rows_merge(list->spilled, take_spilled_duplicate, reader, &error)) {
        report_sort_failure(reader, &error);
        import_add_error(reader->import, reader->line_errors, 0, "%s", error.text);
        return;
    }
    free(list->rows);
    list->rows = NULL;
    list->capacity = 0;
    list->spilled_count = sorted_rows_count(list->spilled);
    list->is_sorted = true;
}

bool stock_list_read(struct stock_list *list, const struct import *import, struct table_file *file,
                     struct line_errors *line_errors)
{
    struct held_units held = {.name = NULL};
    struct stock_reader reader = {
        .list = list,
        .import = import,
        .file = file,
        .line_errors = line_errors,
        .may_spill = import->run_bytes > 0,
        .layout = stock_layout_of(file),
        /* A layout's `marks` are unrelated to damaged units. They are the column names that
         * identify the program that wrote the file. */
        .is_platform_export = table_file_layout(file)->marks != NULL,
        .adds_held = table_file_column_name(file, STOCK_HELD) != NULL,
    };
    *list = (struct stock_list){.rows = NULL};
    list->lots.columns = lot_columns_choose(import, file, line_errors);
    stock_header_choose_columns(&reader);
    if (stock_header_check(&reader, line_errors) &&
        (import->held == NULL || held_units_read(&held, import, import->held, line_errors))) {
        reader.held = import->held != NULL ? &held : NULL;
        stock_header_report(&reader);
        const struct row_reader rows = {&reader, take_row, take_skipped_row, &list->left_out};
        import_read_rows_with(import, file, &rows, line_errors);
        if (!line_errors->is_partial) {
            held_units_check(&held, line_errors);
        }
        if (!line_errors->is_partial && list->spilled != NULL) {
            merge_runs(&reader);
        }
        lot_rows_end(&list->lots);
        if (line_errors->count == 0) {
            stock_totals_finish(&reader);
            exported_rows_finish(&reader);
        }
    }
    if (line_errors->count > 0) {
        stock_list_free(list);
    } else {
        report(&reader);
        stock_list_sort(list);
    }
    held_units_free(&held);
    buffer_free(&reader.exported_texts);
    id_table_free(&reader.stray_cells);
    unsellable_free(&reader.unsellable);
    free(reader.locations);
    return line_errors->count == 0;
}
