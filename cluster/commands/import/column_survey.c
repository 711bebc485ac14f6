/*
 * column_survey.c - see column_survey.h. Examines the columns that an import does not read
 * ("unread" columns), and stops the import if one of them seems to hold the quantity or the
 * warehouse. The rules are also listed in docs/reference/file-formats.md.
 */
#include "column_survey.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/hash.h"
#include "commands/import/guards/unread_columns.h"
#include "files/cell_time.h"
#include "files/encoding_hint.h"
#include "stock_layouts.h"

#define SHOWN_BYTES 40
/* The number of distinct texts of a column that are compared with the names of the warehouses. */
#define SAMPLE_TEXTS 32
/* check_repetition remembers the first row of at most this many keys. A key is a SKU, together with
 * the order id if the file has orders. */
#define SAMPLE_KEYS 4096
/* A number above this is assumed to be a barcode, an id or a date, and not a quantity. */
#define LIKELY_QUANTITY_MAX 9999999

/* Name patterns of detail columns, such as a lot number or a price. A detail column is not
 * suspected of being the quantity, and may differ between rows with the same SKU. If a pattern is
 * missing here, the only harm is that an import stops needlessly. */
static const char *const details[] = {
    "id",     "*id",     "no",       "nr",          "line*",  "row*",    "pos*",     "seq*",
    "*lot*",  "*batch*", "*serial*", "*shelf*",     "bin*",   "aisle*",  "rack*",    "slot*",
    "zone",   "*note*",  "comment*", "remark*",     "*edby",  "user*",   "counter",  "*time*",
    "*date*", "*edat",   "expir*",   "*price*",     "*cost*", "*value*", "*weight*", "*grams",
    "*size*", "*year*",  "version",  "description", "序号",   "行号",    "*批*",     "*库位*",
    "*货位*", "*货架*",  "*备注*",   "*人",         "*时间*", "*日期*",  "*价*",     "*金额*",
    "*重量*", "*规格*",  NULL};
/* Name patterns of columns that hold a quantity, but clearly not the quantity to import. */
static const char *const other_quantities[] = {
    "*avail*", "*reserv*", "*commit*", "*alloc*",   "*sellable*", "*expect*", "book*",
    "system*", "*onhand*", "stock",    "instock",   "*diff*",     "varian*",  "min*",
    "max*",    "*order*",  "*pack*",   "incoming*", "*可用*",     "*可售*",   "*锁定*",
    "*账面*",  "*系统*",   "*差异*",   "库存",      "库存数*",    "库存量",   NULL};
/* More patterns like other_quantities, which apply only to stock lists. On a count sheet, a column
 * such as "Found stock" or "Inventur 2026" may well hold the counted quantity. */
static const char *const other_stock_quantities[] = {"*stock", "*[0-9][0-9]*", "库存*", NULL};
/* Name patterns of columns that hold no quantity. Like detail columns, they may be empty on a count
 * sheet. */
static const char *const annotations[] = {
    "*name",      "*barcode",   "ean",        "gtin",   "upc",       "unit",     "uom",
    "location",   "category",   "reason",     "status", "sign*",     "initials", "memo",
    "bemerkung*", "anmerkung*", "kommentar*", "notiz*", "remarque*", "observa*", "nota",
    "notas",      "coment*",    "opmerking*", "uwagi",  "*名称",     "*条码",    "单位",
    "说明",       "*備註*",     "備考",       NULL};

/* The statistics of one unread column. The members from `filled` to `different` are numbers of
 * cells. */
struct surveyed {
    size_t position;
    uint32_t heading;    /* its number in survey.headings */
    bool is_detail;      /* true if its name matches `details` */
    uint64_t first_line; /* the line of its first non-empty cell */
    uint64_t filled;
    uint64_t numeric;      /* cells that begin with a digit or '-' and are not too large */
    uint64_t whole;        /* numeric cells that are whole numbers */
    uint64_t equal;        /* whole numbers above 1 that equal the row's quantity */
    uint64_t different;    /* whole numbers that differ from the row's quantity */
    struct id_table texts; /* a sample of the cells that contain letters */
};

struct column_survey {
    const struct table_file *file;
    struct id_table headings;
    size_t quantity_column;
    size_t sku_column;
    size_t order_column;
    bool lacks_warehouse; /* the layout has a warehouse column, but the file does not */
    struct surveyed columns[SURVEY_COLUMNS];
    size_t count;
    /* The number of rows with a quantity above 1. Such a row shows that the quantity column is not
     * a yes/no flag. */
    uint64_t rows_above_one;
    /* The SKU cells of skipped rows, which may be section headings. At most SAMPLE_TEXTS are
     * kept. */
    struct id_table skipped_skus;
    struct id_table keys;
    /* The first row of each entry of `keys`, stored as one uint64_t hash per surveyed column. */
    struct buffer first_rows;
};

struct column_survey *column_survey_begin(const struct table_file *file,
                                          const struct column_choices *choices,
                                          size_t quantity_column)
{
    const struct table_layout *layout = table_file_layout(file);
    struct column_names names = table_file_names(file);
    size_t warehouse_column = layout_column(layout, "warehouse");
    struct column_survey *survey = memory_zalloc(sizeof *survey);
    survey->file = file;
    survey->quantity_column = quantity_column;
    survey->sku_column = layout_column(layout, "sku");
    survey->order_column = layout_column(layout, "order");
    survey->lacks_warehouse = warehouse_column != TABLE_NO_CELL &&
                              table_file_position(file, warehouse_column) == TABLE_NO_CELL;
    /* Survey each named column that is neither read nor ignored. If layout->marks is set, the file
     * was recognized as the export of a known program. The meaning of every column is then known,
     * so none is surveyed. */
    for (size_t i = 0; layout->marks == NULL && i < names.count && survey->count < SURVEY_COLUMNS;
         i++) {
        if (names.each[i].len > 0 && !table_file_is_read(file, i) &&
            !column_is_ignored(choices, names.each[i])) {
            survey->columns[survey->count++] =
                (struct surveyed){.position = i,
                                  .heading = id_table_add(&survey->headings, names.each[i]),
                                  .is_detail = column_matches(names.each[i], details)};
        }
    }
    return survey;
}

void column_survey_free(struct column_survey *survey)
{
    for (size_t i = 0; i < survey->count; i++) {
        id_table_free(&survey->columns[i].texts);
    }
    id_table_free(&survey->headings);
    id_table_free(&survey->skipped_skus);
    id_table_free(&survey->keys);
    buffer_free(&survey->first_rows);
    free(survey);
}

/* ---- errors ---- */

static struct bytes heading_of(const struct column_survey *survey, const struct surveyed *column)
{
    return bytes_of_string(id_table_text(&survey->headings, column->heading));
}

/* Sets the error for an unread column, and returns false. `meaning` says why the column matters.
 * `target` is the column that the error suggests for --map. */
static bool refuse(const struct column_survey *survey, const struct surveyed *column,
                   const char *meaning, const char *target, struct error *error)
{
    struct bytes name = heading_of(survey, column);
    struct remedies *remedies = table_file_remedies(survey->file);
    int len = bytes_shown_len(name, SHOWN_BYTES);
    const char *text = (const char *)name.data;
    if (!bytes_is_utf8(name)) {
        return error_set(error, "a column that is not read %s, but its name is not valid UTF-8; %s",
                         meaning, encoding_advice(remedies));
    }
    remedies_add_item(remedies, "map", target, name);
    remedies_add_item(remedies, "ignore", NULL, name);
    return error_set(error,
                     "the column \"%.*s\" is not read, but %s; read it with --map %s=%s, or "
                     "use --ignore %s",
                     len, text, meaning, target, remedy_word(name).text, remedy_word(name).text);
}

/* ---- rows ---- */

static bool has_letter(struct bytes text)
{
    for (size_t i = 0; i < text.len; i++) {
        if (text.data[i] >= 0x80 || isalpha(text.data[i])) {
            return true;
        }
    }
    return false;
}

static void add_cell(const struct column_survey *survey, struct surveyed *column, int64_t quantity)
{
    struct bytes cell = table_file_text_at(survey->file, column->position);
    struct error ignored;
    int64_t number = 0;
    if (cell.len == 0) {
        return;
    }
    if (column->filled++ == 0) {
        column->first_line = table_file_line(survey->file);
    }
    if (survey->lacks_warehouse && column->texts.count < SAMPLE_TEXTS &&
        cell.len <= LIMIT_TEXT_BYTES && has_letter(cell)) {
        id_table_add(&column->texts, cell);
    }
    if (column->is_detail || !(isdigit(cell.data[0]) || cell.data[0] == '-')) {
        return;
    }
    bool is_whole = cell_number(cell, INT64_MIN, INT64_MAX, &number, &ignored);
    if (number > LIKELY_QUANTITY_MAX) {
        return;
    }
    column->numeric++;
    column->whole += is_whole ? 1 : 0;
    column->equal += is_whole && number == quantity && quantity > 1 ? 1 : 0;
    column->different += is_whole && number != quantity ? 1 : 0;
}

/* Returns true if the cell could name a warehouse: it is not empty, and is not a time. */
static bool could_be_location(struct bytes cell)
{
    struct error ignored;
    struct time_readings time;
    return cell.len > 0 && !cell_time_readings(cell, &time, &ignored);
}

/* Checks that rows with the same SKU and order can be added up, as the import will do. For the
 * first such row, stores the hashes of its unread cells. Returns false if a later row differs from
 * the first in an unread column, because that column may be the warehouse. */
static bool check_repetition(struct column_survey *survey, struct error *error)
{
    const struct table_file *file = survey->file;
    struct buffer key = {0};
    uint32_t number = 0;
    if (survey->order_column != TABLE_NO_CELL) {
        buffer_append_bytes(&key, table_file_text(file, survey->order_column));
    }
    buffer_append(&key, "\t", 1);
    buffer_append_bytes(&key, table_file_row_name(file, survey->sku_column));
    bool is_repeated = id_table_find(&survey->keys, buffer_bytes(&key), &number);
    bool is_sampled = !is_repeated && survey->keys.count < SAMPLE_KEYS;
    if (is_sampled) {
        id_table_add(&survey->keys, buffer_bytes(&key));
    }
    buffer_free(&key);
    const uint64_t *first_rows = (const void *)survey->first_rows.data;
    for (size_t i = 0; (is_repeated || is_sampled) && i < survey->count; i++) {
        const struct surveyed *column = &survey->columns[i];
        struct bytes cell = table_file_text_at(file, column->position);
        uint64_t hash = hash128_of(cell).low;
        if (is_sampled) {
            buffer_append(&survey->first_rows, &hash, sizeof hash);
        } else if (!column->is_detail && hash != first_rows[number * survey->count + i] &&
                   could_be_location(cell)) {
            refuse(survey, column, "separates rows with the same SKU, which would be added up",
                   "warehouse", error);
            return table_file_add_location(file, error);
        }
    }
    return true;
}

bool column_survey_add(struct column_survey *survey, struct error *error)
{
    const struct table_file *file = survey->file;
    struct error ignored;
    int64_t quantity = 0;
    if (survey->count == 0 || table_file_name_changes(file) > 0) {
        return true;
    }
    if (survey->quantity_column != TABLE_NO_CELL &&
        cell_number(table_file_text(file, survey->quantity_column), 0, INT64_MAX, &quantity,
                    &ignored)) {
        survey->rows_above_one += quantity > 1 ? 1 : 0;
    }
    for (size_t i = 0; i < survey->count; i++) {
        add_cell(survey, &survey->columns[i], quantity);
    }
    return !survey->lacks_warehouse || survey->sku_column == TABLE_NO_CELL ||
           check_repetition(survey, error);
}

void column_survey_add_skipped(struct column_survey *survey)
{
    if (survey->sku_column == TABLE_NO_CELL || survey->skipped_skus.count == SAMPLE_TEXTS) {
        return;
    }
    struct bytes sku = table_file_text(survey->file, survey->sku_column);
    if (sku.len <= LIMIT_TEXT_BYTES && has_letter(sku)) {
        id_table_add(&survey->skipped_skus, sku);
    }
}

/* ---- the names of warehouses ---- */

static bool names_other_warehouse(const struct locations *locations, const char *text)
{
    uint32_t warehouse;
    return locations_is_name(locations, text, &warehouse) && warehouse != 1;
}

/* Returns true if the quantity was read with --map from a column that is named after a warehouse
 * other than 1. */
static bool find_mapped_warehouse(const struct column_survey *survey,
                                  const struct locations *locations,
                                  char name[LIMIT_TEXT_BYTES + 1])
{
    const char *alias = table_file_column_name(survey->file, survey->quantity_column);
    if (alias == NULL) {
        return false;
    }
    struct bytes heading = table_file_names(survey->file)
                               .each[table_file_position(survey->file, survey->quantity_column)];
    snprintf(name, LIMIT_TEXT_BYTES + 1, "%.*s", (int)heading.len, (const char *)heading.data);
    return !column_is_named(heading, alias) && names_other_warehouse(locations, name);
}

/* Searches the headings of quantity columns and of sections for the name of a warehouse other than
 * 1. Returns that heading, or NULL. */
static const char *find_warehouse_heading(const struct column_survey *survey,
                                          const struct locations *locations)
{
    for (size_t i = 0; i < survey->count; i++) {
        const char *heading = id_table_text(&survey->headings, survey->columns[i].heading);
        if (survey->columns[i].whole > 0 && names_other_warehouse(locations, heading)) {
            return heading;
        }
    }
    for (uint32_t i = 0; i < survey->skipped_skus.count; i++) {
        const char *heading = id_table_text(&survey->skipped_skus, i);
        if (names_other_warehouse(locations, heading)) {
            return heading;
        }
    }
    return NULL;
}

/* Refuses a stock list that would go to warehouse 1 by default, although a heading names another.
 */
static bool check_headings(const struct column_survey *survey, const struct locations *locations,
                           struct error *error)
{
    const struct table_layout *layout = table_file_layout(survey->file);
    char mapped[LIMIT_TEXT_BYTES + 1];
    if (layout->kind != FILE_STOCK || layout->marks != NULL || !survey->lacks_warehouse ||
        locations_have_default(locations)) {
        return true;
    }
    const char *heading = find_mapped_warehouse(survey, locations, mapped)
                              ? mapped
                              : find_warehouse_heading(survey, locations);
    if (heading == NULL) {
        return true;
    }
    remedies_add_blank(table_file_remedies(survey->file), "empty-warehouse", bytes_of(NULL, 0),
                       REMEDY_NEEDS_WAREHOUSE);
    return error_set(
        error,
        "the heading \"%.*s\" names a warehouse, but the rows have none; add a warehouse column, "
        "or import one warehouse at a time with --empty-warehouse NUMBER",
        bytes_shown_len(bytes_of_string(heading), SHOWN_BYTES), heading);
}

/* Refuses a file that would go to warehouse 1 by default, although its title or the name of its
 * sheet mentions another. */
static bool check_title(const struct table_file *file, const struct locations *locations,
                        struct error *error)
{
    const struct table_layout *layout = table_file_layout(file);
    if ((layout->kind != FILE_STOCK && layout->kind != FILE_HOLDS) || layout->marks != NULL ||
        locations_are_stated(locations) || locations_have_default(locations)) {
        return true;
    }
    const char *place = "the title";
    struct bytes name = locations_find_mention(locations, table_file_title(file));
    if (name.len == 0 && table_file_sheet(file) != NULL) {
        place = "the sheet's name";
        name = locations_find_mention(locations, bytes_of_string(table_file_sheet(file)));
    }
    if (name.len == 0) {
        return true;
    }
    remedies_add_blank(table_file_remedies(file), "empty-warehouse", bytes_of(NULL, 0),
                       REMEDY_NEEDS_WAREHOUSE);
    return error_set(error,
                     "%s mentions the warehouse \"%.*s\", but the rows have none; add a warehouse "
                     "column, or use --empty-warehouse NUMBER",
                     place, bytes_shown_len(name, SHOWN_BYTES), (const char *)name.data);
}

/* Returns true if at least half of the column's sampled texts are names of warehouses, and one of
 * them differs from the expected warehouse. For most files, the expected warehouse is that of
 * --warehouse, or 1. A count sheet may be for any one warehouse, so the first name in the column
 * sets the expected warehouse. */
static bool holds_warehouses(const struct column_survey *survey, const struct surveyed *column,
                             const struct locations *locations)
{
    uint32_t expected = table_file_layout(survey->file)->kind == FILE_COUNT ? 0 : 1;
    expected = locations->only != 0 ? locations->only : expected;
    uint32_t names = 0;
    bool has_other = false;
    for (uint32_t i = 0; i < column->texts.count; i++) {
        uint32_t warehouse;
        if (locations_is_name(locations, id_table_text(&column->texts, i), &warehouse)) {
            names++;
            expected = expected == 0 ? warehouse : expected;
            has_other = has_other || warehouse != expected;
        }
    }
    return has_other && 2 * names >= column->texts.count;
}

/* ---- other quantities ---- */

/* Returns true if the quantity was found under one of these names, rather than with --map. */
static bool has_quantity_named(const struct column_survey *survey, const char *const *patterns)
{
    const char *name = table_file_column_name(survey->file, survey->quantity_column);
    return name != NULL && column_matches(bytes_of_string(name), patterns);
}

static bool has_generic_quantity(const struct column_survey *survey)
{
    return has_quantity_named(survey, COLUMN_NAMES("quantity", "qty", "stock", "数量", "數量"));
}

/* Returns true if the column comes after the quantity column. If the SKU column comes after the
 * quantity, the sheet may be written from right to left, and the result is true for every
 * column. */
static bool follows_quantity(const struct column_survey *survey, const struct surveyed *column)
{
    size_t quantity = table_file_position(survey->file, survey->quantity_column);
    return column->position > quantity ||
           table_file_position(survey->file, survey->sku_column) > quantity;
}

/* Returns true if this is an empty column of a count sheet that may have been meant for the counted
 * quantities. The column that the import reads would then hold the expected ("book") quantities,
 * and they would be mistaken for counted ones. */
static bool is_unfilled_count(const struct column_survey *survey, const struct surveyed *column)
{
    const struct table_file *file = survey->file;
    struct bytes heading = heading_of(survey, column);
    return table_file_layout(file)->kind == FILE_COUNT && !table_file_is_json(file) &&
           column->filled == 0 && has_generic_quantity(survey) &&
           follows_quantity(survey, column) && !column->is_detail &&
           !column_matches(heading, annotations) && !column_matches(heading, other_quantities);
}

static bool refuse_unfilled(const struct column_survey *survey, const struct surveyed *column,
                            struct error *error)
{
    struct bytes name = heading_of(survey, column);
    if (!bytes_is_utf8(name)) {
        return refuse(survey, column, "is empty", "counted", error);
    }
    int len = bytes_shown_len(name, SHOWN_BYTES);
    const char *text = (const char *)name.data;
    remedies_add_item(table_file_remedies(survey->file), "ignore", NULL, name);
    return error_set(error,
                     "the column \"%.*s\" is empty, so the quantity that is read may be the book "
                     "quantity; fill in the column, or use --ignore %s if that quantity was "
                     "counted",
                     len, text, remedy_word(name).text);
}

/* Returns true if the unread column may be the quantity that the user meant to import. */
static bool could_be_quantity(const struct column_survey *survey, const struct surveyed *column)
{
    int kind = table_file_layout(survey->file)->kind;
    /* A list of items or policies may be a stock list whose quantity was not recognized. */
    if (kind == FILE_ITEMS ||
        (kind == FILE_STOCK && stock_layout_of(survey->file)->is_policy_list)) {
        return 2 * column->numeric > column->filled;
    }
    /* Otherwise the file must be a stock list or a count. Most of the column's cells must be whole
     * numbers, and at least one must differ from the quantity that is read. */
    if ((kind != FILE_STOCK && kind != FILE_COUNT) || 2 * column->whole <= column->filled ||
        column->different == 0) {
        return false;
    }
    if (has_quantity_named(survey, COLUMN_NAMES("instock")) && survey->rows_above_one == 0) {
        return true; /* "in stock" is never above 1, so it may be a yes/no flag */
    }
    /* The unread column is not the intended quantity if the imported quantity column has a specific
     * name, or if the unread column's name matches other_quantities. */
    if (!has_generic_quantity(survey) ||
        column_matches(heading_of(survey, column), other_quantities)) {
        return false;
    }
    /* The column that is read has a generic name such as "quantity". On a count sheet, that is
     * often the book quantity, so the unread column may be the counted one. In a stock list, the
     * unread column is suspect only if it looks like a recount: it equals the quantity in at least
     * two rows, and in at least half of the rows with a quantity above 1. */
    if (kind == FILE_COUNT) {
        return true;
    }
    return !column_matches(heading_of(survey, column), other_stock_quantities) &&
           column->equal >= 2 && 2 * column->equal >= survey->rows_above_one;
}

bool column_survey_check(const struct column_survey *survey, const struct locations *locations,
                         uint64_t *line, struct error *error)
{
    bool is_count = table_file_layout(survey->file)->kind == FILE_COUNT;
    for (size_t i = 0; i < survey->count; i++) {
        const struct surveyed *column = &survey->columns[i];
        *line = column->first_line;
        if (could_be_quantity(survey, column)) {
            refuse(survey, column, "could be the quantity", is_count ? "counted" : "on_hand",
                   error);
            return table_file_add_line(survey->file, *line, error);
        }
        if (holds_warehouses(survey, column, locations)) {
            refuse(survey, column, "holds the names of warehouses", "warehouse", error);
            return table_file_add_line(survey->file, *line, error);
        }
    }
    *line = 1;
    for (size_t i = 0; i < survey->count; i++) {
        if (is_unfilled_count(survey, &survey->columns[i])) {
            refuse_unfilled(survey, &survey->columns[i], error);
            return table_file_add_line(survey->file, *line, error);
        }
    }
    if (check_headings(survey, locations, error) && check_title(survey->file, locations, error)) {
        return true;
    }
    return table_file_add_line(survey->file, *line, error);
}
