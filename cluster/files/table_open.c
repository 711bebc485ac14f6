/* table_open.c - opens a table: detects its format, selects a sheet and reads the header. */
#include <inttypes.h>
#include <stdlib.h>
#include <strings.h>

#include "encoding_hint.h"
#include "table_state.h"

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
                             file->header.line, encoding_advice(file->form->offered));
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
    struct bytes head = table_head(file);
    if (file->form->columns != NULL) {
        return error_set(error, "--columns cannot be used with JSON lines");
    }
    json_lines_open(json, bytes_source, &head);
    if (json_lines_read(json, error) != JSON_LINE) {
        return error_wrap(error, "line %" PRIu64, json->line);
    }
    table_store_names(file, json->names, json->count);
    publish_names(file);
    if (!table_header_of_object(table_file_names(file), json->text, layouts, &file->form->choices,
                                &file->header, error)) {
        error_wrap(error, "line %" PRIu64, json->line);
        return refuse_header(file, error);
    }
    /* The first object is also the first row, so start again from the beginning. */
    json_lines_close(json);
    json_lines_open(json, read_text, file);
    json->has_any_size = file->form->has_any_size;
    return true;
}

static bool find_header(struct table_file *file, const struct table_layout *const *layouts,
                        struct error *error)
{
    const struct table_form *form = file->form;
    return form->columns != NULL
               ? table_header_make(form->columns, table_head(file), layouts, &form->choices,
                                   &file->header, error)
               : table_header_find(table_head(file), layouts, &form->choices, &file->header, error);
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
    table_store_names(file, csv->field, is_read ? header->width : 0);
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
    csv->has_any_size = file->form->has_any_size;
    csv->is_unquoted = is_text && (file->form->unquoted || is_unquoted_export);
}

static void find_decimal_marks(struct table_file *file)
{
    struct bytes text = table_complete_lines(file);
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
    file->is_json = json_lines_detect(table_head(file));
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
    file->shown_ids = memory_zalloc((TABLE_FILE_COLUMNS_MAX + 1) * sizeof *file->shown_ids);
    if (!column_choices_check(&form->choices, layouts, error)) {
        table_file_close(file);
        return NULL;
    }
    if (!read_magic(file, error) || !detect_format_and_begin(file, layouts, error)) {
        table_fail(file, error);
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
        for (size_t i = 0; i <= TABLE_FILE_COLUMNS_MAX; i++) {
            buffer_free(&file->shown_ids[i]);
        }
        free(file->shown_ids);
        buffer_free(&file->name_text);
        free(file->head);
        free(file);
    }
}
