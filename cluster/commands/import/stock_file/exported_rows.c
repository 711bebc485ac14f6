/* exported_rows.c - see exported_rows.h. */
#include "exported_rows.h"

#include <stdckdint.h>
#include <string.h>

#include "files/altered_id.h"

#define SHOWN_SKU_BYTES 60
#define DAMAGED_CELL "is damaged; copy the cell from the original export, or empty it in a new row"

/* ---- the SKU ---- */

/* Replaces a SKU that a spreadsheet has changed. A feed needs the exported one in order to refuse
 * that stock level, instead of finding it missing. */
static bool restore_sku(struct stock_reader *reader, struct bytes *sku, struct error *error)
{
    const struct table_file *file = reader->file;
    struct bytes original = reader->exported.sku;
    remedies_free(table_file_remedies(file));
    if (!reader->import->restore_skus && !reader->list->is_feed) {
        remedies_add(table_file_remedies(file), "restore-skus", NULL);
        return table_file_refuse(
            file, STOCK_SKU, error,
            "was exported as \"%.*s\", and a spreadsheet may have changed it; " EXPORTED_SKU_ADVICE,
            bytes_shown_len(original, SHOWN_SKU_BYTES), (const char *)original.data);
    }
    if (!reader->import->restore_skus && reader->exported_fault == EXPORTED_INTACT) {
        reader->exported_fault = EXPORTED_ALTERED_SKU;
    }
    if (reader->list->rows_cover_skus && import_zeroing_option(reader->import) != NULL) {
        id_table_add(&reader->list->skus, original);
    }
    *sku = original;
    return true;
}

/* The start of the cell may be damaged, even in every row. */
static bool resembles_exported(struct bytes text)
{
    const struct bytes key = BYTES_LITERAL("&warehouse=");
    return cell_is_exported(text) ||
           (text.len > 0 && memmem(text.data, text.len, key.data, key.len) != NULL);
}

bool exported_rows_read_sku(struct stock_reader *reader, struct bytes *sku, struct error *error)
{
    const struct table_file *file = reader->file;
    struct bytes text = table_file_text(file, STOCK_EXPORTED);
    bool is_valid = table_file_id(file, STOCK_SKU, sku, error);
    reader->is_exported_row = resembles_exported(text);
    if (!reader->is_exported_row) {
        return is_valid;
    }
    bool is_intact = exported_cell_parse(text, &reader->exported_texts, &reader->exported);
    if (!is_intact && !reader->list->is_feed) {
        return table_file_refuse(file, STOCK_EXPORTED, error, DAMAGED_CELL);
    }
    reader->exported_fault = is_intact ? EXPORTED_INTACT : EXPORTED_DAMAGED;
    struct bytes original = reader->exported.sku;
    struct bytes cell = is_valid ? *sku : table_file_free_text(file, STOCK_SKU);
    if (cell.len == 0 || original.len == 0 || bytes_equal(cell, original) ||
        !id_is_altered_form(cell, original)) {
        return is_valid;
    }
    return restore_sku(reader, sku, error);
}

/* ---- the other cells ---- */

static bool is_edited(const struct stock_reader *reader, enum stock_column column, int64_t value,
                      int64_t exported)
{
    return value != exported && table_file_text(reader->file, column).len > 0;
}

static size_t find_available(const struct stock_reader *reader)
{
    struct column_names names = table_file_names(reader->file);
    for (size_t i = 0; i < names.count; i++) {
        if (column_is_named(names.each[i], "available") && !table_file_is_read(reader->file, i) &&
            !column_is_ignored(&reader->import->form->choices, names.each[i])) {
            return i;
        }
    }
    return TABLE_NO_CELL;
}

/* A spreadsheet may have added a thousands separator. */
static bool shows_number(struct bytes text, int64_t number)
{
    struct error ignored;
    int64_t shown;
    return cell_number_with(text, DECIMAL_POINT, number, number, &shown, &ignored) ||
           cell_number_with(text, DECIMAL_COMMA, number, number, &shown, &ignored);
}

static bool has_edited_available(struct stock_reader *reader)
{
    const struct exported_cell *cell = &reader->exported;
    if (reader->available_search != table_file_name_changes(reader->file) + 1) {
        reader->available_search = table_file_name_changes(reader->file) + 1;
        reader->available_position = find_available(reader);
    }
    if (reader->available_position == TABLE_NO_CELL) {
        return false;
    }
    struct bytes text = table_file_text_at(reader->file, reader->available_position);
    /* The row of a lot is exported with an empty cell, which is equivalent to 0. */
    return text.len > 0 && (cell->has_available || cell->lot.len > 0) &&
           !shows_number(text, cell->has_available ? cell->available : 0);
}

static bool has_edited_units(const struct stock_reader *reader, const struct stock_row *row,
                             const struct exported_level *level)
{
    const struct exported_cell *cell = &reader->exported;
    return (!row->lacks_quantity && row->on_hand != cell->on_hand) || level->has_edited_marks ||
           level->has_other_edits ||
           is_edited(reader, STOCK_SAFETY_STOCK, row->policy.safety_stock, cell->safety_stock) ||
           is_edited(reader, STOCK_RETIRED, row->retired, cell->retired);
}

void exported_rows_take_recall(const struct stock_reader *reader, uint32_t lot)
{
    const struct lot_rows *lots = &reader->list->lots;
    if (reader->is_exported_row &&
        bytes_equal(reader->exported.lot, bytes_of_string(lot_rows_name(lots, lot).lot))) {
        struct file_lot *exported = lot_rows_lot(lots, lot);
        exported->is_exported = true;
        exported->has_unedited_recall =
            exported->has_unedited_recall || reader->exported.recalled != 0;
    }
}

/* Returns false if the row was copied from that of another lot. */
static bool take_lot(const struct stock_reader *reader, const struct stock_row *row,
                     struct exported_level *level)
{
    const struct exported_cell *cell = &reader->exported;
    const struct lot_rows *lots = &reader->list->lots;
    struct lot_share *share = lot_rows_share(lots, row->lots);
    if (share == NULL) {
        return true;
    }
    bool has_lot = share->lot != LOT_UNASSIGNED;
    if (!bytes_equal(bytes_of_string(has_lot ? lot_rows_name(lots, share->lot).lot : ""),
                     cell->lot)) {
        return false;
    }
    share->exported = cell->on_hand;
    if (has_lot) {
        exported_rows_take_recall(reader, share->lot);
    }
    level->has_other_edits = level->has_other_edits ||
                             share->policy.min_shelf_life_ms != cell->min_shelf_life ||
                             share->policy.shipping_window_ms != cell->shipping_window ||
                             share->policy.lots_required != cell->lots_required;
    return true;
}

/* Records that the current row has reader->exported, although it is not that stock level's row. */
static void note_stray_cell(struct stock_reader *reader)
{
    /* If the file has no warehouses, the console chooses one only after reading it. */
    bool has_warehouses = locations_are_stated(reader->import->locations);
    stock_keys_add(&reader->stray_cells, reader->exported.sku,
                   has_warehouses ? (uint32_t)reader->exported.warehouse : 0);
}

void exported_rows_skip(struct stock_reader *reader)
{
    struct bytes text = table_file_text(reader->file, STOCK_EXPORTED);
    if (cell_is_exported(text) &&
        exported_cell_parse(text, &reader->exported_texts, &reader->exported)) {
        note_stray_cell(reader);
    }
}

static void set_exported(struct stock_list *list, struct stock_row *row,
                         const struct exported_level *level)
{
    buffer_append(&list->exported, level, sizeof *level);
    row->exported = (uint32_t)(list->exported.len / sizeof *level);
}

void exported_rows_take(struct stock_reader *reader, struct bytes sku, uint32_t warehouse,
                        struct stock_row *row)
{
    const struct exported_cell *cell = &reader->exported;
    struct stock_list *list = reader->list;
    if (!reader->is_exported_row) {
        row->has_foreign_cell = table_file_text(reader->file, STOCK_EXPORTED).len > 0;
        if (row->has_foreign_cell && reader->foreign_cell_line == 0) {
            reader->foreign_cell_line = row->line;
        }
        return;
    }
    struct exported_level level = {
        .created_at_ms = cell->created,
        .observed_at_ms = cell->observed,
        .version = cell->version,
        .shortfall = cell->shortfall,
        .on_hand = cell->on_hand + cell->other_rows,
        .listed_units = cell->on_hand,
        .policy = {cell->low_stock_threshold, cell->safety_stock, cell->backorder_limit},
        .damaged = cell->damaged,
        .inspection = cell->inspection,
        .retired = cell->retired != 0,
        .has_edited_marks =
            is_edited(reader, STOCK_DAMAGED,
                      reader->list->is_feed ? shown_marks(reader, STOCK_DAMAGED) : row->damaged,
                      cell->damaged) ||
            is_edited(reader, STOCK_INSPECTION,
                      reader->list->is_feed ? shown_marks(reader, STOCK_INSPECTION)
                                            : row->inspection,
                      cell->inspection),
        .has_other_edits =
            !list->is_feed && is_edited(reader, STOCK_SHORTFALL, row->exported_shortfall,
                                        row->on_hand == 0 ? cell->shortfall : 0),
    };
    bool edits_units = has_edited_units(reader, row, &level);
    enum exported_fault fault = reader->exported_fault;
    if (fault == EXPORTED_INTACT &&
        (!bytes_equal(sku, cell->sku) || (warehouse != 0 ? warehouse : 1) != cell->warehouse)) {
        fault = EXPORTED_OTHER_LEVEL;
        note_stray_cell(reader);
    }
    if (fault != EXPORTED_INTACT) {
        level = (struct exported_level){.fault = fault};
    } else if (!take_lot(reader, row, &level)) {
        level = (struct exported_level){.fault = EXPORTED_OTHER_LOT};
    } else if (!list->is_feed && table_file_text(reader->file, STOCK_RETIRED).len == 0) {
        row->retired = level.retired; /* the console's exports have no such column */
    }
    /* A copied row has no exported value of its own to compare with. */
    level.has_edited_available = level.fault == EXPORTED_INTACT && has_edited_available(reader);
    level.has_edited_units = edits_units || level.fault == EXPORTED_OTHER_LOT;
    set_exported(list, row, &level);
}

void exported_rows_finish(struct stock_reader *reader)
{
    struct stock_list *list = reader->list;
    /* In a file without any of our cells, the column is another system's. */
    bool has_damage = reader->foreign_cell_line != 0 && list->exported.len > 0;
    if (has_damage && !list->is_feed) {
        import_add_error(reader->import, reader->line_errors, reader->foreign_cell_line,
                         "the cell in the column exported " DAMAGED_CELL);
        return;
    }
    bool has_faults = has_damage || reader->stray_cells.count > 0;
    for (size_t i = 0; has_faults && i < stock_list_count(list); i++) {
        struct stock_row *row = stock_list_row(list, i);
        hf_stock_key key = stock_list_key(list, i);
        uint32_t number;
        if (has_damage && row->has_foreign_cell) {
            set_exported(list, row, &(struct exported_level){.fault = EXPORTED_DAMAGED});
        } else if (row->exported == 0 &&
                   stock_keys_find(&reader->stray_cells, key.sku, key.warehouse, &number)) {
            set_exported(list, row, &(struct exported_level){.fault = EXPORTED_DISPLACED});
        }
    }
}

/* Only one row of a stock level has a value other than 0. */
static void keep_stated(int64_t *merged, int64_t value)
{
    *merged = value != 0 ? value : *merged;
}

/* Either level may be the one that is kept, and either may be missing if the user added its row. */
static void share_edits(struct exported_level *a, struct exported_level *b)
{
    struct exported_level added_row = {.has_edited_units = true};
    a = a != nullptr ? a : &added_row;
    b = b != nullptr ? b : &added_row;
    a->has_edited_units = b->has_edited_units = a->has_edited_units || b->has_edited_units;
    a->has_edited_available = b->has_edited_available =
        a->has_edited_available || b->has_edited_available;
}

void exported_rows_merge(const struct stock_list *list, struct stock_row *sum,
                         const struct stock_row *row)
{
    struct exported_level *merged = stock_list_exported(list, sum);
    struct exported_level *added = stock_list_exported(list, row);
    share_edits(merged, added);
    sum->has_foreign_cell = sum->has_foreign_cell || row->has_foreign_cell;
    /* A row that was copied from another lot of the stock level adds a lot. Any other fault applies
     * to the whole stock level. */
    if (added == NULL || (added->fault == EXPORTED_OTHER_LOT && merged != NULL)) {
        return;
    }
    if (merged == NULL || merged->fault == EXPORTED_OTHER_LOT || added->fault > merged->fault) {
        sum->exported = row->exported;
        return;
    }
    if (ckd_add(&merged->listed_units, merged->listed_units, added->listed_units)) {
        merged->fault = EXPORTED_OTHER_LOT;
    }
    keep_stated(&merged->policy.low_stock_threshold, added->policy.low_stock_threshold);
    keep_stated(&merged->policy.safety_stock, added->policy.safety_stock);
    keep_stated(&merged->policy.backorder_limit, added->policy.backorder_limit);
    keep_stated(&merged->shortfall, added->shortfall);
    keep_stated(&merged->damaged, added->damaged);
    keep_stated(&merged->inspection, added->inspection);
    merged->has_edited_marks = merged->has_edited_marks || added->has_edited_marks;
    merged->has_other_edits = merged->has_other_edits || added->has_other_edits;
}
