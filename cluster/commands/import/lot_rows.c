/*
 * lot_rows.c - collects the lots (production batches) in the rows of an imported file.
 *
 * A share is the quantity that one stock level has in one lot. The units without a lot
 * ("unassigned") form a share too. A group is the linked list of a stock level's shares, sorted by
 * lot. Shares are numbered from 1, and a group is identified by the number of its first share.
 *
 * rows->ids assigns a number to each pair of lot and SKU. It borrows the table type of
 * stock_keys.h, whose key members therefore have other meanings here:
 * - key.sku is the lot's name.
 * - key.warehouse is 1 + the SKU's number in rows->skus.
 */
#include "lot_rows.h"

#include <assert.h>
#include <inttypes.h>

#include "files/stock_keys.h"

/* ---- lots and groups ---- */

struct file_lot *lot_rows_lot(const struct lot_rows *rows, uint32_t lot)
{
    return (struct file_lot *)(void *)rows->lots.data + lot;
}

struct file_lot *lot_rows_find(const struct lot_rows *rows, const char *sku, const char *lot)
{
    uint32_t number;
    return id_table_find(&rows->skus, bytes_of_string(sku), &number) &&
                   stock_keys_find(&rows->ids, lot, number + 1, &number)
               ? lot_rows_lot(rows, number)
               : NULL;
}

hf_named_lot lot_rows_name(const struct lot_rows *rows, uint32_t lot)
{
    hf_stock_key key = stock_keys_at(&rows->ids, lot);
    const struct expiry_date *date = &lot_rows_lot(rows, lot)->date;
    return (hf_named_lot){.sku = id_table_text(&rows->skus, key.warehouse - 1),
                          .lot = key.sku,
                          .expires = date->ends_at_ms != 0 ? date->text : NULL,
                          .expires_at_ms = date->ends_at_ms};
}

struct lot_share *lot_rows_share(const struct lot_rows *rows, uint32_t number)
{
    return number != 0 && rows->columns.is_by_lot
               ? (struct lot_share *)(void *)rows->shares.data + (number - 1)
               : NULL;
}

void lot_rows_append(const struct lot_rows *rows, uint32_t group, struct buffer *named)
{
    for (const struct lot_share *share = lot_rows_share(rows, group); share != NULL;
         share = lot_rows_share(rows, share->next)) {
        if (share->lot != LOT_UNASSIGNED) {
            hf_named_lot lot = lot_rows_name(rows, share->lot);
            lot.quantity = share->quantity;
            buffer_append(named, &lot, sizeof lot);
        }
    }
}

struct lot_totals lot_rows_totals(const struct lot_rows *rows, uint32_t group)
{
    const struct lot_share *share = lot_rows_share(rows, group);
    struct lot_totals totals = {.policy = share != NULL ? share->policy : (struct lot_policy){0}};
    for (; share != NULL; share = lot_rows_share(rows, share->next)) {
        if (share->lot == LOT_UNASSIGNED) {
            totals.unassigned = share->quantity;
        } else {
            totals.lots++;
            totals.lots_with_units += share->quantity > 0;
            totals.in_lots += share->quantity;
            totals.marked += share->marked;
        }
    }
    return totals;
}

/* ---- one row ---- */

static uint32_t find_or_add_lot(struct lot_rows *rows, struct bytes sku, struct bytes lot,
                                uint64_t line)
{
    uint32_t previous_count = rows->ids.count;
    uint32_t number = stock_keys_add(&rows->ids, lot, id_table_add(&rows->skus, sku) + 1);
    if (number == previous_count) {
        const struct file_lot added = {.line = line};
        buffer_append(&rows->lots, &added, sizeof added);
    }
    return number;
}

/* Finds or adds the row's lot, and stores the lot's number in *number. Fails if an earlier row gave
 * the lot a different expiry date. */
static bool add_lot(struct lot_rows *rows, const struct table_file *file, struct bytes sku,
                    const struct lot_cells *cells, uint32_t *number, struct error *error)
{
    *number = find_or_add_lot(rows, sku, cells->lot, table_file_line(file));
    struct file_lot *lot = lot_rows_lot(rows, *number);
    lot->is_recalled = lot->is_recalled || cells->is_recalled;
    if (cells->is_recalled) {
        id_table_add(&rows->recalled_skus, sku);
    }
    if (cells->date.ends_at_ms == 0) {
        return true;
    }
    if (lot->date.ends_at_ms == 0) {
        lot->date = cells->date;
        lot->line = table_file_line(file);
    }
    if (cells->date.ends_at_ms < lot->date.ends_at_ms) {
        lot->date.ends_at_ms = cells->date.ends_at_ms;
    }
    return strcmp(lot->date.text, cells->date.text) == 0 ||
           table_file_refuse(file, rows->columns.first, error,
                             "expires on %s, but on %s in line %" PRIu64
                             "; a lot has one date in all warehouses",
                             cells->date.text, lot->date.text, lot->line);
}

static struct hash128 hash_of_cells(const struct lot_cells *cells)
{
    const int64_t numbers[] = {cells->date.ends_at_ms,
                               cells->is_recalled,
                               cells->marked,
                               cells->policy.min_shelf_life_ms,
                               cells->policy.shipping_window_ms,
                               cells->policy.lots_required};
    return hash128_of_pair(cells->lot, bytes_of(numbers, sizeof numbers));
}

bool lot_rows_take_record(struct lot_rows *rows, const struct table_file *file, struct lot_row *row,
                          struct error *error)
{
    struct lot_cells cells;
    if (!lot_cells_read(&rows->columns, file, &rows->dates, &cells, error)) {
        return false;
    }
    row->hash = hash_of_cells(&cells);
    return add_lot(rows, file, row->sku, &cells, &row->lot, error);
}

static bool may_be_totals(const struct lot_rows *rows)
{
    return rows->columns.is_tentative && lot_rows_count(rows) == 0;
}

static bool read_cells(struct lot_rows *rows, const struct table_file *file,
                       struct lot_cells *cells, struct error *error)
{
    bool has_deferred = rows->deferred.text[0] != '\0';
    if (may_be_totals(rows) && table_file_lacks_id(file, rows->columns.first)) {
        struct error why = {0};
        if (has_deferred || !lot_cells_read(&rows->columns, file, &rows->dates, cells, &why)) {
            rows->deferred = has_deferred ? rows->deferred : why;
            *cells = (struct lot_cells){.marked = 0};
        }
        return true;
    }
    if (has_deferred) {
        *error = rows->deferred;
        rows->deferred = (struct error){0};
        return false;
    }
    return lot_cells_read(&rows->columns, file, &rows->dates, cells, error);
}

void lot_rows_end(struct lot_rows *rows)
{
    if (may_be_totals(rows)) {
        rows->columns.is_by_lot = false;
        rows->columns.has_unread_lots = rows->incomplete.count != 0;
        rows->columns.has_unread_dates = rows->deferred.text[0] != '\0';
    }
}

bool lot_rows_take(struct lot_rows *rows, const struct import *import,
                   const struct table_file *file, struct lot_row *row, struct error *error)
{
    struct lot_cells cells;
    if (!read_cells(rows, file, &cells, error)) {
        return false;
    }
    if (cell_is_total_label(cells.lot) && !import->form->exact_ids && !table_file_is_export(file)) {
        remedies_add(table_file_remedies(file), "exact-ids", NULL);
        return table_file_refuse(
            file, rows->columns.first, error,
            "looks like a total; remove the row; if it is a lot, use --exact-ids");
    }
    cells.marked = cells.marked > row->marked ? cells.marked : row->marked;
    struct lot_share share = {.line = table_file_line(file),
                              .quantity = row->quantity,
                              .policy = cells.policy,
                              .lot = LOT_UNASSIGNED};
    if (cells.lot.len > 0) {
        if (!add_lot(rows, file, row->sku, &cells, &share.lot, error)) {
            return false;
        }
        lot_rows_lot(rows, share.lot)->is_in_group = true;
        share.marked = cells.marked < row->quantity ? cells.marked : row->quantity;
    }
    buffer_append(&rows->shares, &share, sizeof share);
    row->group = (uint32_t)(rows->shares.len / sizeof share);
    row->hash = hash_of_cells(&cells);
    return true;
}

/* ---- merging ---- */

/* Merges one policy setting, for which 0 means "not stated". Returns false if both values are
 * stated and differ. */
static bool merge_value(int64_t *merged, int64_t value)
{
    if (*merged == 0) {
        *merged = value;
    }
    return value == 0 || value == *merged;
}

static const char *sort_key(const struct lot_rows *rows, const struct lot_share *share)
{
    return share->lot != LOT_UNASSIGNED ? id_table_text(&rows->ids, share->lot) : "";
}

/* Inserts the share `number` into the sorted list that starts at *link. If the list already has
 * that lot, adds up the two shares, or fails if `may_sum` is false. */
static bool insert_share(struct lot_rows *rows, uint32_t *link, uint32_t number, bool may_sum,
                         struct error *why)
{
    struct lot_share *share = lot_rows_share(rows, number);
    struct lot_share *present = lot_rows_share(rows, *link);
    assert(share != NULL);
    while (present != NULL && strcmp(sort_key(rows, present), sort_key(rows, share)) < 0) {
        link = &present->next;
        present = lot_rows_share(rows, *link);
    }
    if (present == NULL || present->lot != share->lot) {
        share->next = *link;
        *link = number;
        return true;
    }
    if (!may_sum) {
        return error_refuse(
            why, ERROR_PRECONDITION,
            "repeats the %s of line %" PRIu64 "; keep only one row; if they are for "
            "different shelves, use --by-lot --sum-duplicates",
            share->lot != LOT_UNASSIGNED ? "lot" : "unassigned units", present->line);
    }
    present->quantity += share->quantity;
    present->exported += share->exported;
    present->marked += share->marked;
    return true;
}

bool lot_rows_merge(struct lot_rows *rows, uint32_t *group, uint32_t other, bool may_sum,
                    struct error *why)
{
    const struct lot_totals added = lot_rows_totals(rows, other);
    struct lot_totals totals = lot_rows_totals(rows, *group);
    struct lot_policy policy = totals.policy;
    if (!merge_value(&policy.min_shelf_life_ms, added.policy.min_shelf_life_ms) ||
        !merge_value(&policy.shipping_window_ms, added.policy.shipping_window_ms) ||
        !merge_value(&policy.lots_required, added.policy.lots_required)) {
        return error_set(why, "has another policy for lots in an earlier row; make them agree");
    }
    if (totals.in_lots + added.in_lots > LIMIT_QUANTITY) {
        return error_set(why, "exceeds the maximum quantity when its lots are added up");
    }
    while (other != 0) {
        uint32_t next = lot_rows_share(rows, other)->next;
        if (!insert_share(rows, group, other, may_sum, why)) {
            return false;
        }
        lot_rows_share(rows, *group)->policy = policy;
        other = next;
    }
    totals = lot_rows_totals(rows, *group);
    return (totals.lots_with_units <= LIMIT_LEVEL_LOTS && totals.lots <= LIMIT_LISTED_LOTS) ||
           error_set(
               why, "has too many lots in one warehouse; the limit is %d with units, and %d in all",
               LIMIT_LEVEL_LOTS, LIMIT_LISTED_LOTS);
}

void lot_rows_include(struct lot_rows *rows, uint32_t *group, const char *sku, const char *lot)
{
    struct lot_share share = {.lot = LOT_UNASSIGNED};
    struct error unused;
    if (lot[0] != '\0') {
        share.lot = find_or_add_lot(rows, bytes_of_string(sku), bytes_of_string(lot), 0);
        lot_rows_lot(rows, share.lot)->is_in_group = true;
    }
    buffer_append(&rows->shares, &share, sizeof share);
    insert_share(rows, group, (uint32_t)(rows->shares.len / sizeof share), true, &unused);
}

/* ---- checks for likely mistakes in the file ---- */

bool lot_rows_skip(struct lot_rows *rows, const struct import *import,
                   const struct table_file *file, struct error *error)
{
    const struct table_layout *layout = table_file_layout(file);
    size_t sku_column = layout_column(layout, "sku");
    size_t warehouse_column = layout_column(layout, "warehouse");
    uint64_t line = table_file_line(file);
    uint32_t warehouse = 0;
    struct bytes sku;
    if (!rows->columns.is_by_lot || table_file_lacks_id(file, rows->columns.first) ||
        cell_is_total_label(table_file_text(file, rows->columns.first))) {
        return true;
    }
    if (table_file_lacks_id(file, sku_column)) {
        return table_file_refuse(
            file, rows->columns.first, error,
            "has no SKU, and would become 0 if it were skipped; fill in the SKU");
    }
    /* Skipping only some rows of a stock level would set their lots to 0. --skip-rows is safe,
     * because it skips all rows of a SKU. */
    if (column_list_has(import->skip_rows, table_file_text(file, sku_column))) {
        return true;
    }
    if (!table_file_id(file, sku_column, &sku, error) ||
        (warehouse_column != TABLE_NO_CELL &&
         !locations_read(import->locations, file, warehouse_column, &warehouse, error))) {
        return false;
    }
    uint32_t previous_count = rows->incomplete.count;
    if (stock_keys_add(&rows->incomplete, sku, warehouse) == previous_count) {
        buffer_append(&rows->incomplete_lines, &line, sizeof line);
    }
    return true;
}

void lot_rows_refuse_incomplete(const struct lot_rows *rows, const struct import *import,
                                uint32_t number, struct line_errors *errors)
{
    import_add_error(import, errors,
                     ((const uint64_t *)(const void *)rows->incomplete_lines.data)[number],
                     "the lot has no quantity, and would become 0 if it were skipped; fill it in, "
                     "or leave all rows of the stock level empty");
}

void lot_rows_note_subtotal(const struct lot_rows *rows, uint32_t group, struct noted_rows *noted)
{
    const struct lot_totals totals = lot_rows_totals(rows, group);
    if (totals.in_lots > 0 && totals.unassigned == totals.in_lots) {
        noted_rows_add_line(noted, lot_rows_share(rows, group)->line);
    }
}

void lot_rows_report(const struct lot_rows *rows, const struct import *import,
                     const struct noted_rows *subtotals)
{
    struct noted_rows undated = {0};
    for (uint32_t i = 0; i < lot_rows_count(rows); i++) {
        if (lot_rows_lot(rows, i)->date.ends_at_ms == 0) {
            noted_rows_add_line(&undated, lot_rows_lot(rows, i)->line);
        }
    }
    lot_columns_report(&rows->columns, import);
    noted_rows_report(&undated, import, "the lot has no date; if it is new, it will not expire");
    noted_rows_report(subtotals, import,
                      "warning: the row without a lot equals the sum of the lots; if it is a "
                      "subtotal, remove it, because its units count twice");
}

void lot_rows_free(struct lot_rows *rows)
{
    id_table_free(&rows->incomplete);
    buffer_free(&rows->incomplete_lines);
    id_table_free(&rows->recalled_skus);
    expiry_dates_free(&rows->dates);
    id_table_free(&rows->skus);
    id_table_free(&rows->ids);
    buffer_free(&rows->lots);
    buffer_free(&rows->shares);
}
