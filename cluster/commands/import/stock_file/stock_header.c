/*
 * stock_header.c - chooses the columns of a stock list, checks them against the import's options,
 * and reports the choice. read_stock.c reads the rows, and defines the terms used here.
 */
#include "stock_header.h"

#include "commands/import/guards/own_views.h"
#include "output/readable.h"

/* A quantity column with one of these names already includes the held units. */
static const char *const on_hand_names[] = {
    "on_hand",     "total_quantity",   "total_stock", "on hand (current)", "quantity_on_hand",
    "qty_on_hand", "on_hand_quantity", "on_hand_qty", "stock_on_hand",     NULL};

static void find_locations(struct stock_reader *reader)
{
    struct column_names names = table_file_names(reader->file);
    if (reader->layout->is_location == NULL ||
        table_file_column_name(reader->file, STOCK_QUANTITY) != NULL) {
        return;
    }
    reader->locations = memory_alloc(names.count * sizeof *reader->locations);
    for (size_t i = 0; i < names.count; i++) {
        struct location_column column = {.position = i, .new_position = TABLE_NO_CELL};
        if (!table_file_is_read(reader->file, i) &&
            !column_is_ignored(&reader->import->form->choices, names.each[i]) &&
            reader->layout->is_location(names, &column)) {
            if (column.new_position != TABLE_NO_CELL &&
                column_is_ignored(&reader->import->form->choices,
                                  names.each[column.new_position])) {
                column.new_position = TABLE_NO_CELL;
            }
            select_location(reader, &column);
            reader->locations[reader->location_count++] = column;
        }
    }
}

static bool has_column_named(const struct table_file *file, const char *name)
{
    struct column_names names = table_file_names(file);
    for (size_t i = 0; i < names.count; i++) {
        if (column_is_named(names.each[i], name)) {
            return true;
        }
    }
    return false;
}

/* Returns true if the version column is a shop's own row version. Such a table is recognized by an
 * id column and a quantity column that is not named on_hand. */
static bool has_foreign_version(const struct stock_reader *reader)
{
    struct column_names names = table_file_names(reader->file);
    struct bytes heading;
    return has_column_named(reader->file, "id") &&
           table_file_position(reader->file, STOCK_QUANTITY) != TABLE_NO_CELL &&
           !column_is_mapped(&reader->import->form->choices, "version", &heading) &&
           table_file_column_name(reader->file, STOCK_VERSION) != NULL &&
           !column_is_named(names.each[table_file_position(reader->file, STOCK_QUANTITY)],
                            "on_hand");
}

/* A feed's damaged and inspection columns are applied only with --marks. Many systems export these
 * columns but leave them at 0. Importing those zeros would put all damaged units on sale. */
static void choose_mark_columns(struct stock_reader *reader)
{
    struct table_file *file = reader->file;
    bool has_damaged = table_file_column_name(file, STOCK_DAMAGED) != NULL;
    bool has_inspection = table_file_column_name(file, inspection_column(reader)) != NULL;
    if (reader->import->marks) {
        reader->list->states_damaged = has_damaged;
        reader->list->states_inspection = has_inspection;
    } else {
        reader->ignores_mark_columns = has_damaged || has_inspection;
    }
}

/* Without the column exported, a policy in the console's export may be older than the ledger's. */
static void drop_console_policies(struct table_file *file)
{
    static const enum stock_column columns[] = {STOCK_LOW_STOCK_THRESHOLD, STOCK_SAFETY_STOCK};
    for (size_t i = 0; i < sizeof columns / sizeof *columns; i++) {
        const char *name = table_file_column_name(file, columns[i]);
        if (name != NULL && (strcmp(name, "low_from") == 0 || strcmp(name, "kept_back") == 0)) {
            table_file_move(file, columns[i], TABLE_NO_CELL);
        }
    }
}

/* Moving a column to TABLE_NO_CELL turns it off. */
void stock_header_choose_columns(struct stock_reader *reader)
{
    struct bytes heading;
    const struct column_choices *choices = &reader->import->form->choices;
    reader->list->is_feed =
        reader->import->as_of_ms != 0 || table_file_column_name(reader->file, STOCK_AS_OF) != NULL;
    if (table_file_column_name(reader->file, STOCK_EXPORTED) == NULL &&
        !reader->layout->is_policy_list) {
        drop_console_policies(reader->file);
    }
    if (reader->list->is_feed || reader->import->marks) {
        choose_mark_columns(reader);
    }
    if (reader->list->is_feed) {
        table_file_move(reader->file, STOCK_RETIRED, TABLE_NO_CELL);
        for (size_t i = LOT_COLUMN_MARKED; i < LOT_COLUMNS; i++) {
            table_file_move(reader->file, STOCK_LOT + i, TABLE_NO_CELL);
        }
    }
    if (reader->list->is_feed && !reader->import->edits_catalog) {
        table_file_move(reader->file, STOCK_ITEM_NAME, TABLE_NO_CELL);
        table_file_move(reader->file, STOCK_BARCODE, TABLE_NO_CELL);
    }
    if (reader->list->is_feed || has_foreign_version(reader)) {
        table_file_move(reader->file, STOCK_VERSION, TABLE_NO_CELL);
    }
    /* In other systems' files, a shortfall is usually the quantity to reorder. The column is
     * therefore read only if --map names it, or if a log_index column shows that the file is
     * Holdfast's export. A feed never reads it. */
    if (reader->list->is_feed || !(has_column_named(reader->file, "log_index") ||
                                   column_is_mapped(choices, "shortfall", &heading))) {
        table_file_move(reader->file, STOCK_SHORTFALL, TABLE_NO_CELL);
    }
    if (column_is_mapped(choices, "on_hand", &heading) &&
        !column_is_mapped(choices, "new_quantity", &heading)) {
        table_file_move(reader->file, STOCK_NEW_QUANTITY, TABLE_NO_CELL);
    }
    find_locations(reader);
    reader->list->rows_cover_skus = !reader->import->complete || reader->location_count > 0;
}

static bool includes_held(const char *name)
{
    const char *const *candidate = on_hand_names;
    while (*candidate != NULL && strcmp(*candidate, name) != 0) {
        candidate++;
    }
    return *candidate != NULL;
}

static const char *quantity_name(const struct stock_reader *reader)
{
    const char *name = table_file_column_name(reader->file, STOCK_QUANTITY);
    return name != NULL ? name : reader->layout->table.columns[STOCK_QUANTITY].name;
}

void stock_header_report(const struct stock_reader *reader)
{
    const char *name = quantity_name(reader);
    bool is_own_layout = &reader->layout->table == stock_layouts[0];
    struct buffer text = {0};
    if (reader->held != NULL) {
        buffer_printf(&text, "on_hand is %s plus the units held in %s", name, reader->held->name);
        if (reader->import->confirm) {
            buffer_printf(&text, "; they are for sale until you import that file with --confirm");
        }
    } else if (reader->adds_held) {
        buffer_printf(&text, "on_hand is %s plus %s", name,
                      table_file_column_name(reader->file, STOCK_HELD));
    } else if (!includes_held(name) && !reader->list->is_feed && !is_own_layout) {
        buffer_printf(
            &text, "if %s excludes reserved units, pass the file of open holds with --held", name);
    }
    if (reader->list->is_feed) {
        char time[READABLE_BYTES];
        bool has_column = table_file_column_name(reader->file, STOCK_AS_OF) != NULL;
        /* With an as_of column, only the zone is shown, which is the last word of a formatted
         * time. */
        readable_time(has_column ? reader->import->now_ms : reader->import->as_of_ms, time);
        const char *separator = text.len > 0 ? "; " : "";
        if (has_column) {
            buffer_printf(&text, "%sit is a feed, and times without a zone are read as %s",
                          separator, strrchr(time, ' ') + 1);
        } else {
            buffer_printf(&text, "%sit is a feed as of %s", separator, time);
        }
    }
    if (reader->ignores_mark_columns) {
        buffer_printf(&text, "; damaged and inspection units are applied only with --marks");
    }
    buffer_append(&text, "", 1);
    import_report_columns(reader->import, reader->file, text.len > 1 ? (char *)text.data : NULL);
    buffer_free(&text);
}

/* Returns true if a feed has only available quantities, and no column or option says which units
 * they exclude. Setting on_hand to such a quantity would subtract the held units twice. */
static bool has_unexplained_available(const struct stock_reader *reader)
{
    const struct import *import = reader->import;
    return reader->list->is_feed &&
           layout_column(&reader->layout->table, "available") == STOCK_QUANTITY &&
           !reader->adds_held && import->held == NULL && !import->net.is_stated;
}

bool stock_header_check(const struct stock_reader *reader, struct line_errors *line_errors)
{
    const struct import *import = reader->import;
    const struct table_file *file = reader->file;
    uint64_t line = table_file_line(file) > 0 ? table_file_line(file) : 1;
    struct error error;
    if (reader->layout->refusal != NULL) {
        import_add_error(import, line_errors, line, "%s", reader->layout->refusal);
    } else if (!own_views_check(file, &import->form->choices, &error)) {
        import_add_error(import, line_errors, line, "%s", error.text);
    } else if (table_file_position(file, STOCK_QUANTITY) == TABLE_NO_CELL &&
               !reader->layout->is_policy_list) {
        remedies_add_blank(table_file_remedies(file), "map", BYTES_LITERAL("on_hand"),
                           REMEDY_NEEDS_COLUMN);
        import_add_error(import, line_errors, line,
                         "this looks like %s, but it has no quantities; use --map on_hand=COLUMN",
                         reader->layout->table.name);
    } else if ((import->net.confirmed || import->net.unsellable) && !reader->list->is_feed) {
        import_add_error(import, line_errors, 0, "--net-of needs --as-of or an as_of column");
    } else if (import->marks && !reader->list->is_feed && !import->overwrite &&
               !import->edits_catalog) {
        import_add_error(import, line_errors, 0,
                         "--marks needs --as-of, an as_of column or --overwrite");
    } else if (import->marks && !reader->list->states_damaged && !reader->list->states_inspection) {
        import_add_error(import, line_errors, line,
                         "--marks needs a column damaged or inspection; name one with --map "
                         "damaged=COLUMN or --map inspection=COLUMN");
    } else if (has_unexplained_available(reader)) {
        remedies_add(table_file_remedies(file), "net-of", "confirmed");
        remedies_add(table_file_remedies(file), "net-of", "none");
        import_add_error(import, line_errors, line,
                         "the feed has only available quantities, but sets the quantity on hand, "
                         "which includes held units; add them with --held FILE, or name what the "
                         "sender has subtracted, such as --net-of confirmed, or use --net-of none");
    } else if (import->net.confirmed && (reader->adds_held || import->held != NULL)) {
        import_add_error(import, line_errors, 0,
                         "--net-of confirmed would add held units twice; omit it, or %s",
                         reader->adds_held ? "--ignore the column of held units" : "--held");
    } else if (import->held != NULL &&
               (reader->adds_held || includes_held(quantity_name(reader)))) {
        import_add_error(
            import, line_errors, line, "%s already accounts for reserved units; omit --held",
            reader->adds_held ? table_file_column_name(file, STOCK_HELD) : quantity_name(reader));
    }
    return line_errors->count == 0;
}
