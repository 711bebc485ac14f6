/*
 * stock_totals.c - adds up the rows of each stock level. See stock_totals.h.
 *
 * A negative row arrives here clamped to 0, and the units that this added are summed separately.
 * They are subtracted only after the last row, so the total depends neither on the order of the
 * rows nor on where the list was spilled.
 */
#include "stock_totals.h"

#include <inttypes.h>
#include <stdlib.h>

#include "base/limits.h"
#include "commands/import/rules/predict_level.h"
#include "exported_rows.h"
#include "output/readable.h"
#include "unsellable.h"

static int64_t smaller(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

/* ---- adding a row ---- */

static bool refuse_duplicate(const struct stock_reader *reader, uint64_t first_line,
                             struct error *error)
{
    const struct table_file *file = reader->file;
    bool may_map = layout_column(&reader->layout->table, "warehouse") != TABLE_NO_CELL &&
                   table_file_position(file, STOCK_WAREHOUSE) == TABLE_NO_CELL;
    remedies_add(table_file_remedies(file), "sum-duplicates", NULL);
    if (may_map) {
        remedies_add_blank(table_file_remedies(file), "map", BYTES_LITERAL("warehouse"),
                           REMEDY_NEEDS_COLUMN);
    }
    bool has_lots = reader->list->lots.columns.has_unread_lots;
    if (has_lots) {
        remedies_add(table_file_remedies(file), "by-lot", NULL);
    }
    return error_set(
        error,
        "is a duplicate of line %" PRIu64 "; keep only one row, or use --sum-duplicates if the "
        "rows are for different lots or shelves, or --map sku=COLUMN+COLUMN if for different sizes "
        "or colors%s%s%s",
        first_line, may_map ? ", or --map warehouse=COLUMN if for different warehouses" : "",
        has_lots ? "; " : "", has_lots ? lot_columns_advice(reader->import) : "");
}

/* Merges a value that duplicate rows must agree on, such as a version. A negative value means
 * that the row has none. Returns false if both rows have a value, and the values differ. */
static bool merge_value(int64_t *merged, int64_t value)
{
    if (*merged < 0) {
        *merged = value;
    }
    return value < 0 || value == *merged;
}

static void add_marks(int64_t *sum, int64_t units)
{
    if (units != MARK_NOT_STATED) {
        *sum = *sum == MARK_NOT_STATED ? units : *sum + units;
    }
}

static bool add_to_row(struct stock_row *sum, const struct stock_row *row, struct error *error)
{
    if (!merge_value(&sum->version, row->version) ||
        !merge_value(&sum->policy.low_stock_threshold, row->policy.low_stock_threshold) ||
        !merge_value(&sum->policy.safety_stock, row->policy.safety_stock) ||
        !merge_value(&sum->policy.backorder_limit, row->policy.backorder_limit) ||
        sum->as_of_ms != row->as_of_ms || sum->retired != row->retired ||
        sum->exported_shortfall != 0 || row->exported_shortfall != 0) {
        return error_set(error,
                         "cannot be added to line %" PRIu64 ", because their time, version, "
                         "policy, retirement or shortfall differs; make them agree",
                         sum->line);
    }
    if (llabs(sum->on_hand + row->on_hand) > LIMIT_QUANTITY ||
        sum->damaged + row->damaged > LIMIT_QUANTITY ||
        sum->inspection + row->inspection > LIMIT_QUANTITY) {
        return error_set(error, "exceeds the maximum quantity when added to line %" PRIu64,
                         sum->line);
    }
    sum->on_hand += row->on_hand;
    /* Saturating these does not change the result, because on_hand has the same limit. */
    sum->clamped_units = smaller(sum->clamped_units + row->clamped_units, LIMIT_QUANTITY);
    sum->capped_inspection =
        smaller(sum->capped_inspection + row->capped_inspection, LIMIT_QUANTITY);
    sum->lacks_quantity = sum->lacks_quantity && row->lacks_quantity;
    sum->states_damaged = sum->states_damaged || row->states_damaged;
    sum->states_inspection = sum->states_inspection || row->states_inspection;
    unsellable_merge(sum, row);
    add_marks(&sum->damaged, row->damaged);
    add_marks(&sum->inspection, row->inspection);
    return true;
}

static bool add_lots_to_row(struct stock_reader *reader, struct stock_row *sum,
                            struct stock_row row, struct error *why)
{
    /* add_to_row refuses rows with a shortfall, so set the shortfall aside. Restore it only if the
     * summed quantity is 0, because a stock level with units has no shortfall. */
    int64_t shortfall =
        sum->exported_shortfall != 0 ? sum->exported_shortfall : row.exported_shortfall;
    sum->exported_shortfall = 0;
    row.exported_shortfall = 0;
    if (add_to_row(sum, &row, why) && lot_rows_merge(&reader->list->lots, &sum->lots, row.lots,
                                                     reader->import->sum_duplicates, why)) {
        sum->exported_shortfall = sum->on_hand == 0 ? shortfall : 0;
        return true;
    }
    if (why->kind == ERROR_PRECONDITION) {
        remedies_add(table_file_remedies(reader->file), "sum-duplicates", NULL);
    }
    return false;
}

bool stock_totals_add(struct stock_reader *reader, struct stock_row *first,
                      const struct stock_row *duplicate, struct error *why)
{
    exported_rows_merge(reader->list, first, duplicate);
    if (reader->list->lots.columns.is_by_lot) {
        return add_lots_to_row(reader, first, *duplicate, why);
    }
    const struct exported_level *exported = stock_list_exported(reader->list, first);
    if (exported != NULL && exported->fault >= EXPORTED_ALTERED_SKU) {
        return true; /* the feed refuses the stock level anyway */
    }
    noted_rows_add_line(&reader->summed, duplicate->line);
    return reader->import->sum_duplicates ? add_to_row(first, duplicate, why)
                                          : refuse_duplicate(reader, first->line, why);
}

/* ---- after the last row ---- */

static void check_lot_totals(struct stock_reader *reader)
{
    const struct stock_list *list = reader->list;
    for (size_t i = 0; i < stock_list_count(list); i++) {
        struct stock_row *row = stock_list_row(list, i);
        hf_stock_key key = stock_list_key(list, i);
        uint32_t number;
        int64_t marked =
            (row->damaged > 0 ? row->damaged : 0) + (row->inspection > 0 ? row->inspection : 0);
        if (!row->lacks_quantity &&
            stock_keys_find(&list->lots.incomplete, key.sku, key.warehouse, &number)) {
            lot_rows_refuse_incomplete(&list->lots, reader->import, number, reader->line_errors);
        } else if (row->on_hand < marked) {
            stock_list_add_error(list, reader->import, reader->line_errors, i,
                                 "adds up to %" PRId64 " on hand, with %" PRId64
                                 " damaged or in inspection; correct the quantities",
                                 row->on_hand, marked);
        } else if (!is_export_by_lot(reader) && !unsellable_take_subtotal(reader, row)) {
            lot_rows_note_subtotal(&list->lots, row->lots, &reader->subtotals);
        }
    }
}

/* Clamps the stock level's total in place of its rows, and caps its marks at that total. */
static void clamp_total(const struct import *import, struct stock_row *sum)
{
    sum->clamped_units = smaller(sum->clamped_units, sum->on_hand);
    sum->on_hand -= sum->clamped_units;
    if (import->net.confirmed || import->net.unsellable) {
        return; /* a net quantity need not cover its marks */
    }
    static_assert(MARK_NOT_STATED < 0, "capping must not state a mark");
    sum->damaged = smaller(sum->damaged, sum->on_hand);
    sum->inspection = smaller(sum->inspection + sum->capped_inspection,
                              sum->on_hand - (sum->damaged > 0 ? sum->damaged : 0));
}

void stock_totals_finish(struct stock_reader *reader)
{
    const struct stock_list *list = reader->list;
    if (list->lots.columns.is_by_lot) {
        /* Each row stays clamped, because the file does not say which lot lacks the units. */
        check_lot_totals(reader);
        return;
    }
    for (size_t i = 0; reader->negative.count > 0 && i < stock_list_count(list); i++) {
        struct stock_row *sum = stock_list_row(list, i);
        if (sum->clamped_units > 0) {
            reader->has_subtracted_rows = reader->has_subtracted_rows || sum->on_hand > 0;
            clamp_total(reader->import, sum);
        }
    }
}

void stock_totals_report_negative(const struct stock_reader *reader)
{
    const struct stock_list *list = reader->list;
    noted_rows_report(&reader->negative, reader->import,
                      reader->has_subtracted_rows
                          ? "a negative quantity is subtracted from the other rows of its stock "
                            "level, and a negative total is imported as 0"
                          : "a negative quantity is imported as 0");
    if (reader->negative.count == 0 || !list->lots.columns.is_by_lot) {
        return;
    }
    char number[READABLE_BYTES];
    int64_t added = 0;
    for (size_t i = 0; i < stock_list_count(list); i++) {
        added = smaller(added + stock_list_row(list, i)->clamped_units, LIMIT_QUANTITY);
    }
    cli_note(reader->import->cli,
             "%s: warning: that adds %s %s to the file's total, because a file by lot does not "
             "subtract negative rows; correct those rows, or count their stock levels by lot",
             reader->import->name, readable_number(added, number),
             readable_plural((uint64_t)added, "unit", "units"));
}
