/*
 * table_file.c - see table_file.h.
 *
 * A file passes through these stages:
 * 1. input_file.c reads the bytes.
 * 2. text_reader.c converts them to UTF-8. For a workbook, xlsx.c converts them to CSV instead.
 * 3. table_header.c finds the header.
 * 4. csv.c splits the rest into rows and cells.
 *
 * If the text begins with a brace, json_lines.c parses it instead of csv.c, and each object
 * supplies its own column names.
 *
 * A layout is a list of columns that the caller accepts. In this file, a `column` is an index into
 * the layout's columns, and a `position` is the index of a cell in a row of the file. To "offer" a
 * command-line option is to add it to form->offered, as a way to get past an error.
 */
#include "table_file.h"

#include <assert.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "base/limits.h"
#include "cell_time.h"
#include "decimal_marks.h"
#include "encoding_hint.h"
#include "input_file.h"
#include "json_lines.h"
#include "xlsx.h"
#include "xlsx_format.h"

/* The size of the first block of text, which must contain the header. The block is large enough for
 * the longest allowed line. */
#define HEAD_BYTES ((size_t)2 * LIMIT_CSV_RECORD_BYTES)

/* The maximum lengths of a path, a value and a row in an error message. A long path is shortened at
 * the front, because its end is the most informative part. */
#define SHOWN_PATH_BYTES  200
#define SHOWN_VALUE_BYTES 60
#define SHOWN_LINE_BYTES  120

struct table_file {
    const char *name;
    const struct table_column *columns;
    const struct table_form *form;
    struct table_layout single_layout; /* the single layout, if the caller passed only columns */
    struct table_header header;
    struct column_places places; /* the positions of the columns in the current row */
    /* For each column, true if table_file_move has turned it off. */
    bool is_dropped[TABLE_FILE_COLUMNS_MAX];
    /* For each position, true if table_file_move has moved a column there. */
    bool is_move_target[CSV_FIELDS];

    struct bytes names[CSV_FIELDS]; /* point into name_text */
    size_t name_count;
    struct buffer name_text;
    /* How often a JSON object had different member names than the previous object. */
    uint64_t name_changes;
    /* True if Holdfast exported the file, which is recognized by a column named log_index. */
    bool is_export;
    /* The decimal mark of each position, inferred from the values in the first block. */
    enum decimal_mark decimal_marks[CSV_FIELDS];
    /* One buffer per column, for an id that differs from its cell (apply_format and join_sku). */
    struct buffer *shown_ids;

    struct input_file *input; /* NULL if the caller supplied the source */
    text_source source;
    void *user;
    uint8_t magic[4];          /* the first bytes of the file, which identify a workbook */
    struct bytes unread_magic; /* the part of `magic` that read_source has yet to return */
    struct text_reader *text;
    struct xlsx *workbook; /* if set, supplies the text instead of `text` */
    size_t sheet;
    uint8_t *head; /* the first block of text; bytes before head_at are consumed */
    size_t head_at;
    size_t head_len;
    bool is_json; /* true if `json` parses the text, false if `csv` does */
    struct csv_reader csv;
    struct json_lines json;
};

/* ---- error messages ---- */

static bool fail(const struct table_file *file, struct error *error)
{
    size_t len = strlen(file->name);
    const char *end = file->name + (len > SHOWN_PATH_BYTES ? len - SHOWN_PATH_BYTES : 0);
    return error_wrap(error, "%s%s", end == file->name ? "" : "...", end);
}

static bool fail_at(const struct table_file *file, uint64_t line, struct error *error)
{
    error_wrap(error, "line %" PRIu64, line);
    return fail(file, error);
}

/* ---- the header ---- */

static long read_decoded(struct table_file *file, void *into, size_t size, struct error *error)
{
    return file->workbook != NULL ? xlsx_read(file->workbook, into, size, error)
                                  : text_reader_read(file->text, into, size, error);
}

/* A text_source that returns the unread part of the first block, and then the rest of the text. */
static long read_text(void *user, void *into, size_t size, struct error *error)
{
    struct table_file *file = user;
    size_t left = file->head_len - file->head_at;
    if (left == 0) {
        return read_decoded(file, into, size, error);
    }
    size_t len = left < size ? left : size;
    memcpy(into, file->head + file->head_at, len);
    file->head_at += len;
    return (long)len;
}

static bool fill_head(struct table_file *file, struct error *error)
{
    long len = 1;
    file->head_at = 0;
    file->head_len = 0;
    while (len > 0 && file->head_len < HEAD_BYTES) {
        len = read_decoded(file, file->head + file->head_len, HEAD_BYTES - file->head_len, error);
        file->head_len += len > 0 ? (size_t)len : 0;
    }
    return len >= 0;
}

static struct bytes head_of(const struct table_file *file)
{
    return bytes_of(file->head, file->head_len);
}

/* Returns the first block. If the block is full, its last line may be cut off, and is left out. */
static struct bytes complete_lines(const struct table_file *file)
{
    struct bytes head = head_of(file);
    while (file->head_len == HEAD_BYTES && head.len > 0 && head.data[head.len - 1] != '\n' &&
           head.data[head.len - 1] != '\r') {
        head.len--;
    }
    return head;
}

/* Returns advice on the encoding, given `text`, a piece of the file that is not UTF-8. Also adds
 * the suggested options to form->offered. */
static const char *advise_encoding(const struct table_file *file, struct bytes text)
{
    bool fits_gbk = encoding_fits_gbk(text) && encoding_fits_gbk(complete_lines(file));
    return encoding_advice(fits_gbk, file->form->offered);
}

static void store_names(struct table_file *file, const struct bytes *names, size_t count)
{
    buffer_clear(&file->name_text);
    file->is_export = false;
    for (size_t i = 0; i < count; i++) {
        file->is_export = file->is_export || column_is_named(names[i], "log_index");
        buffer_append_bytes(&file->name_text, bytes_trim(names[i]));
    }
    /* The extra byte keeps name_text.data from being NULL if all names are empty. */
    buffer_append(&file->name_text, "", 1);
    const uint8_t *at = file->name_text.data;
    for (size_t i = 0; i < count; i++) {
        file->names[i] = bytes_of(at, bytes_trim(names[i]).len);
        at += file->names[i].len;
    }
    file->name_count = count;
}

/* Adds the header's names to form->headings, if the caller asked for them. */
static void publish_names(const struct table_file *file)
{
    for (size_t i = 0; file->form->headings != NULL && i < file->name_count; i++) {
        if (file->names[i].len > 0) {
            id_table_add(file->form->headings, file->names[i]);
        }
    }
}

/* Handles a header that fits no layout, and returns false. If a name is not UTF-8, the encoding is
 * the likely cause, so an error about the encoding replaces `error`. Otherwise, adds the options
 * that would make the header fit to form->offered. */
static bool refuse_header(const struct table_file *file, struct error *error)
{
    for (size_t i = 0; i < file->name_count; i++) {
        if (!bytes_is_utf8(file->names[i])) {
            return error_set(error, "line %" PRIu64 ": the header is not valid UTF-8; %s",
                             file->header.line, advise_encoding(file, file->names[i]));
        }
    }
    if (file->name_count > 0) {
        layout_match_offer(&file->header.match, table_file_names(file), &file->form->choices,
                           file->form->offered);
    }
    return false;
}

static bool begin_json(struct table_file *file, const struct table_layout *const *layouts,
                       struct error *error)
{
    struct json_lines *json = &file->json;
    struct bytes head = head_of(file);
    if (file->form->columns != NULL) {
        return error_set(error, "--columns cannot be used with JSON lines");
    }
    json_lines_open(json, bytes_source, &head);
    if (json_lines_read(json, error) != JSON_LINE) {
        return error_wrap(error, "line %" PRIu64, json->line);
    }
    store_names(file, json->names, json->count);
    publish_names(file);
    if (!table_header_of_object(table_file_names(file), json->text, layouts, &file->form->choices,
                                &file->header, error)) {
        error_wrap(error, "line %" PRIu64, json->line);
        return refuse_header(file, error);
    }
    /* The first object is also the first row, so start again from the beginning. */
    json_lines_close(json);
    json_lines_open(json, read_text, file);
    return true;
}

static bool find_header(struct table_file *file, const struct table_layout *const *layouts,
                        struct error *error)
{
    const struct table_form *form = file->form;
    return form->columns != NULL
               ? table_header_make(form->columns, head_of(file), layouts, &form->choices,
                                   &file->header, error)
               : table_header_find(head_of(file), layouts, &form->choices, &file->header, error);
}

static bool read_names(struct table_file *file, struct error *error)
{
    const struct table_header *header = &file->header;
    struct bytes text = bytes_of(file->head + header->offset, file->head_len - header->offset);
    struct csv_reader *csv = &file->csv;
    if (file->form->columns != NULL) {
        text = bytes_of_string(file->form->columns);
        csv_open(csv, bytes_source, &text, ',');
    } else {
        csv_open(csv, bytes_source, &text, header->separator);
    }
    bool is_read = csv_read(csv, error) == CSV_RECORD;
    store_names(file, csv->field, is_read ? header->width : 0);
    csv_close(csv);
    return is_read;
}

/* Opens a reader for the text from the header on. */
static void open_records(const struct table_file *file, struct csv_reader *csv, text_source source,
                         void *user)
{
    const struct table_header *header = &file->header;
    bool is_text = file->workbook == NULL;
    /* A header that begins with a quote shows that this file uses quotes after all. */
    bool is_unquoted_export = header->match.layout->is_unquoted && header->separator == '\t' &&
                              file->head[header->offset] != '"';
    csv_open(csv, source, user, header->separator);
    csv->next_line = header->line;
    /* With --columns, a text file has no header. It is then read as a database dump, which has
     * backslash escapes.
     * */
    csv->has_escapes = is_text && file->form->columns != NULL;
    csv->counts_records = !is_text;
    csv->is_unquoted = is_text && (file->form->unquoted || is_unquoted_export);
}

static void find_decimal_marks(struct table_file *file)
{
    struct bytes text = complete_lines(file);
    if (text.len > file->header.offset) {
        text = bytes_of(text.data + file->header.offset, text.len - file->header.offset);
        open_records(file, &file->csv, bytes_source, &text);
        decimal_marks_find(&file->csv, file->decimal_marks);
        csv_close(&file->csv);
    }
}

static bool begin_csv(struct table_file *file, const struct table_layout *const *layouts,
                      struct error *error)
{
    struct error ignored;
    bool is_found = find_header(file, layouts, error);
    /* Read the names even if the header does not fit, because refuse_header needs them. In that
     * case, keep the error from find_header. */
    bool has_names = file->header.line > 0 && read_names(file, is_found ? error : &ignored);
    publish_names(file);
    if (!is_found || !has_names) {
        return refuse_header(file, error);
    }
    find_decimal_marks(file);
    file->head_at = file->header.offset;
    open_records(file, &file->csv, read_text, file);
    /* Skip the header line. With --columns, the file has none. */
    return file->form->columns != NULL || csv_read(&file->csv, error) == CSV_RECORD;
}

/* ---- workbooks ---- */

static bool select_sheet(struct table_file *file, size_t sheet, enum xlsx_reading reading,
                         struct error *error)
{
    file->sheet = sheet;
    return xlsx_select(file->workbook, sheet, reading, error) && fill_head(file, error);
}

/* Appends the sheet's name to `list`, and offers it as a value for --sheet. If the caller then
 * finds the right sheet, it discards the offered values with remedies_free. */
static void append_sheet(struct buffer *list, const struct table_file *file, size_t sheet)
{
    buffer_printf(list, "%s\"%s\"", list->len > 0 ? ", " : "",
                  xlsx_sheet_name(file->workbook, sheet));
    remedies_add(file->form->offered, "sheet", xlsx_sheet_name(file->workbook, sheet));
}

static bool select_named_sheet(struct table_file *file, struct error *error)
{
    struct buffer list = {0};
    for (size_t i = 0; i < xlsx_sheet_count(file->workbook); i++) {
        if (strcasecmp(xlsx_sheet_name(file->workbook, i), file->form->sheet) == 0) {
            buffer_free(&list);
            remedies_free(file->form->offered);
            return select_sheet(file, i, XLSX_READ_ALL, error);
        }
        append_sheet(&list, file, i);
    }
    error_set(error, "the workbook has no sheet \"%.60s\"; its sheets are %.*s", file->form->sheet,
              (int)list.len, (const char *)list.data);
    buffer_free(&list);
    return false;
}

/* Rates the header of the selected sheet. Lower is better: 0 if it fits a layout, 1 if it fits only
 * a fallback layout, and otherwise 1 plus the number of missing columns. Returns SIZE_MAX if the
 * sheet is blank or no layout is a candidate. */
static size_t sheet_mismatch_score(struct table_file *file,
                                   const struct table_layout *const *layouts)
{
    struct error ignored;
    const struct layout_match *match = &file->header.match;
    find_header(file, layouts, &ignored);
    if (file->head_len == 0 || file->header.line == 0 || match->places.lacking == SIZE_MAX) {
        return SIZE_MAX;
    }
    if (match->places.lacking > 0) {
        return 1 + match->places.lacking;
    }
    return match->layout->is_fallback ? 1 : 0;
}

/* Selects the visible sheet whose header fits best. Fails if several fit equally. */
static bool select_fitting_sheet(struct table_file *file, const struct table_layout *const *layouts,
                                 struct error *error)
{
    struct buffer list = {0};
    size_t fitting = 0;
    size_t best = 0;
    size_t best_score = SIZE_MAX;
    bool good = true;
    for (size_t i = 0; good && i < xlsx_sheet_count(file->workbook); i++) {
        if (xlsx_sheet_is_hidden(file->workbook, i)) {
            continue;
        }
        good = select_sheet(file, i, XLSX_READ_GLANCE, error);
        size_t score = sheet_mismatch_score(file, layouts);
        if (score < best_score) {
            best = i;
            best_score = score;
            fitting = 0;
            buffer_clear(&list);
            remedies_free(file->form->offered);
        }
        /* Only sheets that fit a layout (score 0 or 1) can tie. */
        if (score == best_score && score <= 1) {
            fitting++;
            append_sheet(&list, file, i);
        }
    }
    if (good && fitting > 1) {
        good = error_set(error, "several sheets contain a table; choose one with --sheet: %.*s",
                         (int)list.len, (const char *)list.data);
    } else {
        remedies_free(file->form->offered);
    }
    buffer_free(&list);
    return good && select_sheet(file, best, XLSX_READ_ALL, error);
}

/* ---- opening ---- */

/* A text_source for the raw file. It first replays the bytes that read_magic consumed to detect a
 * workbook. */
static long read_source(void *user, void *into, size_t size, struct error *error)
{
    struct table_file *file = user;
    long replayed = bytes_source(&file->unread_magic, into, size, error);
    if ((size_t)replayed == size) {
        return replayed;
    }
    /* Fill the same block, so that it does not end inside the file's second character. */
    long len = file->source(file->user, (uint8_t *)into + replayed, size - (size_t)replayed, error);
    return len < 0 ? len : replayed + len;
}

static bool read_magic(struct table_file *file, struct error *error)
{
    long len = 1;
    size_t taken = 0;
    while (len > 0 && taken < sizeof file->magic) {
        len = file->source(file->user, file->magic + taken, sizeof file->magic - taken, error);
        taken += len > 0 ? (size_t)len : 0;
    }
    file->unread_magic = bytes_of(file->magic, taken);
    return len >= 0;
}

static bool detect_format_and_begin(struct table_file *file,
                                    const struct table_layout *const *layouts, struct error *error)
{
    if (bytes_equal(file->unread_magic, BYTES_LITERAL("\xd0\xcf\x11\xe0"))) {
        return error_set(error, "the file is an .xls or password-protected workbook; save the "
                                "sheet as CSV, or as .xlsx without a password");
    }
    if (bytes_equal(file->unread_magic, BYTES_LITERAL("PK\x03\x04"))) { /* a zip archive */
        file->workbook = xlsx_open(read_source, file, error);
        if (file->workbook == NULL) {
            return false;
        }
        bool is_selected = file->form->sheet != NULL ? select_named_sheet(file, error)
                                                     : select_fitting_sheet(file, layouts, error);
        return is_selected && begin_csv(file, layouts, error);
    }
    if (file->form->sheet != NULL) {
        return error_set(error, "--sheet applies only to an .xlsx file");
    }
    file->text = text_reader_open(read_source, file, file->form->encoding, error);
    if (file->text == NULL || !fill_head(file, error)) {
        return false;
    }
    file->is_json = json_lines_detect(head_of(file));
    return file->is_json ? begin_json(file, layouts, error) : begin_csv(file, layouts, error);
}

/* Opens a table. If `layouts` is NULL, `columns` is the only layout. */
static struct table_file *open_source(text_source source, void *user, const char *name,
                                      const struct table_layout *const *layouts,
                                      const struct table_column *columns,
                                      const struct table_form *form, struct error *error)
{
    struct table_file *file = memory_zalloc(sizeof *file);
    const struct table_layout *const single_layout[] = {&file->single_layout, NULL};
    if (layouts == NULL) {
        layouts = single_layout;
    }
    file->single_layout.columns = columns;
    file->name = name;
    file->form = form;
    file->source = source;
    file->user = user;
    file->head = memory_alloc(HEAD_BYTES);
    file->shown_ids = memory_zalloc(TABLE_FILE_COLUMNS_MAX * sizeof *file->shown_ids);
    if (!column_choices_check(&form->choices, layouts, error)) {
        table_file_close(file);
        return NULL;
    }
    if (!read_magic(file, error) || !detect_format_and_begin(file, layouts, error)) {
        fail(file, error);
        table_file_close(file);
        return NULL;
    }
    file->columns = file->header.match.layout->columns;
    file->places = file->header.match.places;
    return file;
}

static const char *name_of_path(const char *path)
{
    return strcmp(path, "-") == 0 ? "standard input" : path;
}

static struct table_file *open_path(const char *path, const char *name,
                                    const struct table_layout *const *layouts,
                                    const struct table_column *columns,
                                    const struct table_form *form, struct error *error)
{
    struct input_file *input = input_file_open(path, error);
    if (input == NULL) {
        error_wrap(error, "%.300s", name);
        return NULL;
    }
    struct table_file *file =
        open_source(input_file_read, input, name, layouts, columns, form, error);
    if (file == NULL) {
        input_file_close(input);
        return NULL;
    }
    file->input = input;
    return file;
}

struct table_file *table_file_open_source(text_source source, void *user, const char *name,
                                          const struct table_column *columns,
                                          const struct table_form *form, struct error *error)
{
    return open_source(source, user, name, NULL, columns, form, error);
}

struct table_file *table_file_open_any_source(text_source source, void *user, const char *name,
                                              const struct table_layout *const *layouts,
                                              const struct table_form *form, struct error *error)
{
    return open_source(source, user, name, layouts, NULL, form, error);
}

struct table_file *table_file_open(const char *path, const struct table_column *columns,
                                   const struct table_form *form, struct error *error)
{
    return open_path(path, name_of_path(path), NULL, columns, form, error);
}

struct table_file *table_file_open_as(const char *path, const char *name,
                                      const struct table_layout *const *layouts,
                                      const struct table_form *form, struct error *error)
{
    return open_path(path, name, layouts, NULL, form, error);
}

void table_file_close(struct table_file *file)
{
    if (file != NULL) {
        csv_close(&file->csv);
        json_lines_close(&file->json);
        text_reader_close(file->text);
        input_file_close(file->input);
        xlsx_close(file->workbook);
        for (size_t i = 0; i < TABLE_FILE_COLUMNS_MAX; i++) {
            buffer_free(&file->shown_ids[i]);
        }
        free(file->shown_ids);
        buffer_free(&file->name_text);
        free(file->head);
        free(file);
    }
}

const struct table_layout *table_file_layout(const struct table_file *file)
{
    return file->header.match.layout;
}

const char *table_file_sheet(const struct table_file *file)
{
    return file->workbook != NULL ? xlsx_sheet_name(file->workbook, file->sheet) : NULL;
}

struct bytes table_file_title(const struct table_file *file)
{
    return bytes_of(file->head, file->header.offset);
}

bool table_file_is_export(const struct table_file *file)
{
    return file->is_export;
}

bool table_file_is_json(const struct table_file *file)
{
    return file->is_json;
}

struct remedies *table_file_remedies(const struct table_file *file)
{
    return file->form->offered;
}

const char *table_file_column_name(const struct table_file *file, size_t column)
{
    const struct column_places *places = &file->header.match.places;
    bool is_read = places->at[column] != TABLE_NO_CELL && !file->is_dropped[column];
    return is_read ? places->name[column] : NULL;
}

/* ---- positions ---- */

struct column_names table_file_names(const struct table_file *file)
{
    return (struct column_names){file->names, file->name_count};
}

uint64_t table_file_name_changes(const struct table_file *file)
{
    return file->name_changes;
}

size_t table_file_position(const struct table_file *file, size_t column)
{
    assert(column < TABLE_FILE_COLUMNS_MAX);
    return file->is_dropped[column] ? TABLE_NO_CELL : file->places.at[column];
}

void table_file_move(struct table_file *file, size_t column, size_t position)
{
    assert(column < TABLE_FILE_COLUMNS_MAX && (position < CSV_FIELDS || position == TABLE_NO_CELL));
    file->places.at[column] = position;
    file->is_dropped[column] = position == TABLE_NO_CELL;
    if (position != TABLE_NO_CELL) {
        file->is_move_target[position] = true;
    }
}

bool table_file_is_read(const struct table_file *file, size_t position)
{
    bool is_read = file->is_move_target[position];
    for (size_t i = 0; i < file->places.sku_part_count; i++) {
        is_read = is_read || file->places.sku_parts[i] == position;
    }
    for (size_t i = 0; i < TABLE_FILE_COLUMNS_MAX; i++) {
        is_read = is_read || table_file_position(file, i) == position;
    }
    return is_read;
}

/* ---- rows ---- */

uint64_t table_file_line(const struct table_file *file)
{
    return file->is_json ? file->json.line : file->csv.line;
}

/* Returns the number of cells up to the last one that is not blank. */
static size_t used_cells(const struct csv_reader *csv)
{
    size_t count = csv->field_count;
    while (count > 0 && bytes_trim(csv->field[count - 1]).len == 0) {
        count--;
    }
    return count;
}

/* Formats the current row for an error message, such as "Total,,9", truncated to SHOWN_LINE_BYTES.
 * The result points into `row`, which the caller frees. */
static struct bytes row_text(const struct table_file *file, struct buffer *row)
{
    const struct csv_reader *csv = &file->csv;
    if (file->is_json) {
        buffer_append_bytes(row, file->json.text);
    } else {
        for (size_t i = 0; i < csv->field_count; i++) {
            buffer_printf(row, "%s", i > 0 ? "," : "");
            buffer_append_bytes(row, bytes_trim(csv->field[i]));
        }
    }
    return bytes_of(row->data, (size_t)bytes_shown_len(buffer_bytes(row), SHOWN_LINE_BYTES));
}

static bool refuse_row(const struct table_file *file, struct error *error, const char *advice)
{
    struct buffer row = {0};
    struct bytes text = row_text(file, &row);
    size_t count = file->csv.field_count;
    error_set(error, "the row has %zu cell%s, but the header has %zu: \"%.*s\"%s", count,
              count == 1 ? "" : "s", file->header.width, (int)text.len, (const char *)text.data,
              advice);
    buffer_free(&row);
    return fail_at(file, table_file_line(file), error);
}

/* Returns true if each line of a multi-line record would be a complete row if quotes were ordinary
 * text. A line is a complete row if it has as many cells as the record. Unless the separator is a
 * tab, the line must also have a number wherever the record has one. */
static bool lines_are_rows(const struct table_file *file)
{
    const struct csv_reader *csv = &file->csv;
    struct buffer text = {0};
    struct error ignored;
    int64_t number;
    for (size_t i = 0; i < csv->field_count; i++) {
        if (i > 0) {
            buffer_append(&text, &csv->separator, 1);
        }
        buffer_append_bytes(&text, csv->field[i]);
    }
    struct bytes left = buffer_bytes(&text);
    struct csv_reader line;
    csv_open(&line, bytes_source, &left, csv->separator);
    line.is_unquoted = true;
    enum csv_outcome outcome = CSV_END;
    bool are_rows = true;
    size_t count = 0;
    for (; are_rows && (outcome = csv_read(&line, &ignored)) == CSV_RECORD; count++) {
        are_rows = line.field_count == csv->field_count;
        for (size_t i = 0; are_rows && csv->separator != '\t' && i < line.field_count; i++) {
            are_rows = !cell_number(csv->field[i], INT64_MIN, INT64_MAX, &number, &ignored) ||
                       cell_number(line.field[i], INT64_MIN, INT64_MAX, &number, &ignored);
        }
    }
    csv_close(&line);
    buffer_free(&text);
    return are_rows && outcome == CSV_END && count > 1;
}

/* Rejects a record in which a stray quote has swallowed the following rows. Some programs do not
 * quote their values, so a value that begins with a quote appears to extend to the next quote in
 * the file. */
static bool check_quotes(const struct table_file *file, struct error *error)
{
    const struct csv_reader *csv = &file->csv;
    for (size_t i = 0; csv->spans_lines && i < csv->field_count; i++) {
        struct bytes value = csv->field[i];
        bool has_break = memchr(value.data, '\n', value.len) != NULL ||
                         memchr(value.data, '\r', value.len) != NULL;
        /* Unless the file is tab-separated, check only the cells that the caller does not read. The
         * caller handles line breaks in the cells that it reads. */
        if (has_break && (csv->separator == '\t' || !table_file_is_read(file, i)) &&
            lines_are_rows(file)) {
            error_set(error,
                      "the quote that opens cell %zu is not closed on this line, and would hide "
                      "the following rows; use --unquoted if the file's quotes are ordinary text, "
                      "or quote the value and double the quote",
                      i + 1);
            remedies_add(file->form->offered, "unquoted", NULL);
            return fail_at(file, csv->line, error);
        }
    }
    return true;
}

static bool check_row(const struct table_file *file, size_t used, struct error *error)
{
    const struct csv_reader *csv = &file->csv;
    if (file->workbook != NULL) { /* a workbook's cells have addresses, so they cannot shift */
        return true;
    }
    if (used > file->header.width) {
        return refuse_row(file, error, "; quote any value that contains the separator");
    }
    /* A row may omit trailing cells that are not required. But a short last row without a line
     * ending suggests a truncated file. */
    if (csv->field_count < file->places.needed ||
        (csv->field_count < file->header.width && csv->ends_in_eof)) {
        return refuse_row(file, error, csv->ends_in_eof ? "; the file may be truncated" : "");
    }
    return check_quotes(file, error);
}

/* Validates the current JSON object. It is rejected only if two members map to the same column, or
 * if a column that expects a single value has a nested one. */
static bool check_members(const struct table_file *file, struct error *error)
{
    if (file->places.duplicate_column != NULL) {
        error_set(error, "two fields map to the column %s", file->places.duplicate_column);
        return fail_at(file, file->json.line, error);
    }
    for (size_t i = 0; file->columns[i].name != NULL; i++) {
        size_t place = table_file_position(file, i);
        if (place != TABLE_NO_CELL && file->json.values[place].is_nested &&
            !file->columns[i].is_list && !file->columns[i].is_auxiliary) {
            return table_file_refuse(file, i, error,
                                     "is an object or array; expected a single value");
        }
    }
    return true;
}

/* Maps the members of the current JSON object to columns. Most objects have the same names as the
 * previous one, and reuse its mapping. */
static void match_members(struct table_file *file)
{
    const struct json_lines *json = &file->json;
    bool are_same = json->count == file->name_count;
    for (size_t i = 0; are_same && i < json->count; i++) {
        are_same = bytes_equal(bytes_trim(json->names[i]), file->names[i]);
    }
    if (!are_same) {
        store_names(file, json->names, json->count);
        file->name_changes++;
        file->places = columns_find(file->columns, &file->form->choices, table_file_names(file));
    }
}

static enum table_outcome next_object(struct table_file *file, struct error *error)
{
    switch (json_lines_read(&file->json, error)) {
    case JSON_LINE:
        match_members(file);
        return check_members(file, error) ? TABLE_FILE_ROW : TABLE_FILE_BAD_ROW;
    case JSON_LINES_END:
        return TABLE_FILE_END;
    case JSON_BAD_LINE:
        fail_at(file, file->json.line, error);
        return TABLE_FILE_BAD_ROW;
    case JSON_LINES_FAILED:
        break;
    }
    fail_at(file, file->json.line, error);
    return TABLE_FILE_FAILED;
}

enum table_outcome table_file_next(struct table_file *file, struct error *error)
{
    remedies_free(file->form->offered);
    if (file->is_json) {
        return next_object(file, error);
    }
    enum csv_outcome outcome;
    while ((outcome = csv_read(&file->csv, error)) == CSV_RECORD) {
        size_t used = used_cells(&file->csv);
        if (file->workbook != NULL) {
            xlsx_enter_row(file->workbook, file->csv.line);
        }
        if (used > 0) {
            return check_row(file, used, error) ? TABLE_FILE_ROW : TABLE_FILE_BAD_ROW;
        }
    }
    if (outcome == CSV_END) {
        return TABLE_FILE_END;
    }
    /* csv_read uses this kind of error if the quotes are at fault. */
    if (error->kind == ERROR_PRECONDITION) {
        struct error why = *error;
        error_set(error, "%s; or use --unquoted if the file's quotes are ordinary text", why.text);
        remedies_add(file->form->offered, "unquoted", NULL);
    }
    fail(file, error);
    return TABLE_FILE_FAILED;
}

/* ---- cells ---- */

/* Returns the cell at `position` without trimming it. The result is empty if the row has no such
 * cell. */
static struct bytes raw_cell_at(const struct table_file *file, size_t position)
{
    if (file->is_json) {
        return position < file->json.count ? file->json.values[position].text : bytes_of(NULL, 0);
    }
    return position < file->csv.field_count ? file->csv.field[position] : bytes_of(NULL, 0);
}

static struct bytes raw_cell(const struct table_file *file, size_t column)
{
    size_t position = table_file_position(file, column);
    bool is_nested =
        file->is_json && position < file->json.count && file->json.values[position].is_nested;
    return is_nested ? bytes_of(NULL, 0) : raw_cell_at(file, position);
}

/* Describes a cell of a workbook. In any other file, all cells are text. */
static struct xlsx_cell workbook_cell(const struct table_file *file, size_t column)
{
    size_t position = table_file_position(file, column);
    return file->workbook != NULL && position != TABLE_NO_CELL
               ? xlsx_cell_at(file->workbook, position)
               : (struct xlsx_cell){.type = XLSX_TEXT};
}

struct bytes table_file_text(const struct table_file *file, size_t column)
{
    return table_file_text_at(file, table_file_position(file, column));
}

struct bytes table_file_text_at(const struct table_file *file, size_t position)
{
    struct bytes cell = bytes_trim(raw_cell_at(file, position));
    bool is_null =
        bytes_equal(cell, BYTES_LITERAL("\\N")) || bytes_equal(cell, BYTES_LITERAL("NULL"));
    return is_null && !file->is_json ? bytes_of(NULL, 0) : cell;
}

bool table_file_refuse(const struct table_file *file, size_t column, struct error *error,
                       const char *format, ...)
{
    struct error why;
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(why.text, sizeof why.text, format, arguments);
    va_end(arguments);
    struct bytes value = table_file_text(file, column);
    error_set(error, "%s \"%.*s\" %s", file->columns[column].name,
              bytes_shown_len(value, SHOWN_VALUE_BYTES), (const char *)value.data, why.text);
    return fail_at(file, table_file_line(file), error);
}

bool table_file_add_line(const struct table_file *file, uint64_t line, struct error *error)
{
    return fail_at(file, line, error);
}

bool table_file_add_location(const struct table_file *file, struct error *error)
{
    return fail_at(file, table_file_line(file), error);
}

/* Reports an empty cell. The message quotes the whole row, because the cause is often a row that
 * holds no data, such as a total. */
static bool refuse_empty(const struct table_file *file, size_t column, struct error *error)
{
    struct buffer row = {0};
    struct bytes text = row_text(file, &row);
    error_set(error, "missing %s in \"%.*s\"; fill it in, or remove the row if it is a total",
              file->columns[column].name, (int)text.len, (const char *)text.data);
    buffer_free(&row);
    return fail_at(file, table_file_line(file), error);
}

/* Removes the guard from *id. A guard is an apostrophe that an export put in front of the text (see
 * cell.h). Returns true if there was a guard. The rest of the id must then be used exactly as it
 * is. */
static bool strip_guard(const struct table_file *file, struct bytes *id)
{
    bool guarded = file->form->guarded_ids && !file->is_json && cell_is_guarded(*id);
    if (guarded) {
        *id = bytes_of(id->data + 1, id->len - 1);
    }
    return guarded;
}

bool table_file_lacks_id(const struct table_file *file, size_t column)
{
    struct bytes cell = raw_cell(file, column);
    if (file->form->exact_ids || file->is_export) {
        return cell.len == 0;
    }
    cell = bytes_trim(cell);
    return cell.len == 0 || (!file->is_json && cell_is_null(cell));
}

bool table_file_check_encoding(const struct table_file *file, size_t column, struct error *error)
{
    struct bytes cell = raw_cell(file, column);
    return bytes_is_utf8(cell) || table_file_refuse(file, column, error, "is not valid UTF-8; %s",
                                                    advise_encoding(file, cell));
}

struct bytes table_file_free_text(const struct table_file *file, size_t column)
{
    struct bytes cell = raw_cell(file, column);
    bool was_guarded = strip_guard(file, &cell);
    return was_guarded || file->is_json ? cell : bytes_trim(cell);
}

/* Returns true if an id in a tab-separated file contains two consecutive backslashes. This is
 * ambiguous, because MySQL writes one backslash as two in this format, and other programs do
 * not. */
static bool has_ambiguous_backslash(const struct table_file *file, struct bytes id)
{
    return !file->is_json && file->header.separator == '\t' && !file->csv.has_escapes &&
           id.len > 1 && memmem(id.data, id.len, "\\\\", 2) != NULL;
}

/* Refuses an id that --exact-ids would accept. */
static bool refuse_inexact(const struct table_file *file, size_t column, struct error *error,
                           const char *why)
{
    remedies_add(file->form->offered, "exact-ids", NULL);
    return table_file_refuse(file, column, error, "%s", why);
}

/* If the cell is a formatted number in a workbook, sets *id to the text that the format displays,
 * such as P-00417 for 417. Returns false if it is unclear whether the id is the displayed text or
 * the stored number (see xlsx_format.h). */
static bool apply_format(const struct table_file *file, size_t column, struct bytes *id)
{
    struct xlsx_cell cell = workbook_cell(file, column);
    if (cell.format == NULL) {
        return true;
    }
    struct buffer *shown = &file->shown_ids[column];
    buffer_clear(shown);
    enum xlsx_id_form form = xlsx_format_id(cell.format, cell.number, shown);
    if (form == XLSX_ID_SHOWN) {
        *id = bytes_trim(buffer_bytes(shown));
    }
    return form != XLSX_ID_UNCLEAR;
}

/* Trims an id, and refuses it if a program may have altered it. */
static bool check_inexact_id(const struct table_file *file, size_t column, struct bytes *id,
                             struct error *error)
{
    struct bytes trimmed = bytes_trim(*id);
    if (file->is_json && trimmed.len < id->len) {
        return refuse_inexact(
            file, column, error,
            "has leading or trailing spaces; remove them, or use --exact-ids to keep them");
    }
    *id = trimmed;
    if (has_ambiguous_backslash(file, *id)) {
        return refuse_inexact(file, column, error,
                              "may contain an escaped backslash; export with mysql --raw, or "
                              "use --exact-ids to keep both backslashes");
    }
    if (workbook_cell(file, column).type == XLSX_DATE) {
        return refuse_inexact(file, column, error,
                              "looks like an id that was converted to a date; format the column "
                              "as text and enter it again, or use --exact-ids to accept it");
    }
    if (layout_is_platform(table_file_layout(file)) && cell_is_marked_digits(*id)) {
        *id = bytes_of(id->data + 1, id->len - 1); /* the platform added ' to keep leading zeros */
    }
    return true;
}

/* Appends the further parts of a SKU, each after a hyphen. Empty ones are left out. */
static void join_sku(const struct table_file *file, size_t column, struct bytes *id)
{
    struct buffer joined = {0};
    assert(id->data != NULL);
    buffer_append_bytes(&joined, *id);
    for (size_t i = 0; i < file->places.sku_part_count; i++) {
        struct bytes part = table_file_text_at(file, file->places.sku_parts[i]);
        if (part.len != 0) {
            buffer_append(&joined, "-", 1);
            buffer_append_bytes(&joined, part);
        }
    }
    buffer_free(&file->shown_ids[column]);
    file->shown_ids[column] = joined;
    *id = buffer_bytes(&joined);
}

bool table_file_id(const struct table_file *file, size_t column, struct bytes *id,
                   struct error *error)
{
    struct error why;
    *id = raw_cell(file, column);
    /* An exact id is taken as it is, without trimming or plausibility checks. The ids in a JSON
     * export are exact even without guards, because spreadsheet programs do not edit JSON files. */
    bool exact =
        strip_guard(file, id) || file->form->exact_ids || (file->is_json && file->is_export);
    if (table_file_lacks_id(file, column) || (!exact && bytes_trim(*id).len == 0)) {
        return refuse_empty(file, column, error);
    }
    if (!apply_format(file, column, id) && !exact) {
        return refuse_inexact(file, column, error,
                              "is shown differently in the workbook; format the column as text and "
                              "enter it again, or use --exact-ids to accept the stored number");
    }
    if (!exact && !check_inexact_id(file, column, id, error)) {
        return false;
    }
    if (file->places.sku_part_count != 0 && strcmp(file->columns[column].name, "sku") == 0 &&
        cell_id(*id, exact, &why)) {
        join_sku(file, column, id);
    }
    if (cell_id(*id, exact, &why)) {
        return true;
    }
    if (!table_file_check_encoding(file, column, error)) {
        return false;
    }
    /* ERROR_PRECONDITION means that cell_id would accept the id if it were exact. */
    return why.kind == ERROR_PRECONDITION ? refuse_inexact(file, column, error, why.text)
                                          : table_file_refuse(file, column, error, "%s", why.text);
}

enum decimal_mark table_file_decimal_mark(const struct table_file *file, size_t column)
{
    size_t position = table_file_position(file, column);
    /* A workbook or JSON number always has a decimal point. For a number stored as text, --decimal
     * decides, or else the other values of the column. */
    bool is_stored_number = workbook_cell(file, column).type == XLSX_NUMBER;
    if (file->is_json && position < file->json.count) {
        is_stored_number = !file->json.values[position].is_string;
    }
    if (is_stored_number) {
        return DECIMAL_POINT;
    }
    if (file->form->decimal_mark != DECIMAL_UNKNOWN || position == TABLE_NO_CELL) {
        return (enum decimal_mark)file->form->decimal_mark;
    }
    return file->decimal_marks[position];
}

bool table_file_number(const struct table_file *file, size_t column, int64_t min, int64_t max,
                       int64_t *number, struct error *error)
{
    struct error why;
    struct bytes cell = table_file_text(file, column);
    if (cell.len == 0) {
        return refuse_empty(file, column, error);
    }
    if (cell_number_with(cell, table_file_decimal_mark(file, column), min, max, number, &why)) {
        return true;
    }
    if (why.kind != ERROR_PRECONDITION) {
        return table_file_refuse(file, column, error, "%s", why.text);
    }
    /* ERROR_PRECONDITION means that the number is ambiguous, as 1.200 is. */
    remedies_add(file->form->offered, "decimal", "point");
    remedies_add(file->form->offered, "decimal", "comma");
    return table_file_refuse(
        file, column, error,
        "%s; name the file's decimal mark with --decimal point or --decimal comma", why.text);
}

bool table_file_shows_month(const struct table_file *file, size_t column)
{
    return workbook_cell(file, column).hides_day;
}

bool table_file_is_repeated(const struct table_file *file, size_t column)
{
    return workbook_cell(file, column).is_repeated;
}

bool table_file_quantity(const struct table_file *file, size_t column, int64_t min, int64_t max,
                         int64_t *number, struct error *error)
{
    if (table_file_is_repeated(file, column)) {
        remedies_add(file->form->offered, "skip-empty", NULL);
        return table_file_refuse(file, column, error,
                                 "is merged with the row above; give each row its own quantity, or "
                                 "use --skip-empty to read it only for the first row");
    }
    return table_file_number(file, column, min, max, number, error);
}

bool table_file_time(const struct table_file *file, size_t column, int64_t *time_ms,
                     struct error *error)
{
    struct error why;
    if (cell_time(table_file_text(file, column), time_ms, &why)) {
        return true;
    }
    if (why.kind != ERROR_PRECONDITION) {
        return table_file_refuse(file, column, error, "%s", why.text);
    }
    /* ERROR_PRECONDITION means that the order of day and month is ambiguous. */
    remedies_add(file->form->offered, "dates", "day-first");
    remedies_add(file->form->offered, "dates", "month-first");
    return table_file_refuse(file, column, error,
                             "%s, or use --dates day-first or --dates month-first", why.text);
}
