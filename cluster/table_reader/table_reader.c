/* table_reader.c - parses an uploaded table file, and prints the result as JSON. See
 * table_reader.h.
 *
 * A "column" is a field of Holdfast's own layout, such as sku. A "heading" is the name that the
 * file uses, such as "Article". */
#include "table_reader.h"

#include <assert.h>

#include "commands/counts/count_list.h"
#include "commands/import/stock_layouts.h"
#include "commands/reports/unit_costs.h"
#include "reader_request.h"
#include "reader_rows.h"
#include "reader_text.h"
#include "reader_workbook.h"

/* ---- the header ---- */

/* The heading from which each column of the layout is read; empty if it is not read. */
struct sources {
    struct buffer headings[TABLE_FILE_COLUMNS_MAX];
    /* True if the column is read from several headings, such as one for each location. */
    bool has_several[TABLE_FILE_COLUMNS_MAX];
};

/* Copies the heading of each column. Call it before the rows are read, because in JSON Lines each
 * row replaces the headings with its own keys. */
static void copy_sources(struct sources *sources, const struct table_file *file)
{
    for (size_t i = 0; table_file_layout(file)->columns[i].name != NULL; i++) {
        size_t position = table_file_position(file, i);
        if (position != TABLE_NO_CELL) {
            buffer_append_bytes(&sources->headings[i], table_file_names(file).each[position]);
        }
    }
}

/* Updates `sources` after the rows are read, because reading can drop or move columns
 * (table_file_move). For example, the version column of a feed is dropped. If a column had no
 * heading at first but has a position now, it was read from several headings in turn, such as one
 * for each location. */
static void update_sources(struct sources *sources, const struct table_file *file)
{
    if (table_file_name_changes(file) > 0) {
        /* The JSON objects had different members, so the positions describe only the last
         * object. */
        return;
    }
    for (size_t i = 0; table_file_layout(file)->columns[i].name != NULL; i++) {
        if (table_file_position(file, i) == TABLE_NO_CELL) {
            buffer_clear(&sources->headings[i]);
        } else {
            sources->has_several[i] = sources->headings[i].len == 0;
        }
    }
}

static void write_columns(struct json *json, const struct table_layout *layout,
                          const struct sources *sources)
{
    json_key(json, "columns");
    json_array_begin(json);
    for (size_t i = 0; layout->columns[i].name != NULL; i++) {
        const struct table_column *column = &layout->columns[i];
        if (column->name[0] == '\0' || sources->has_several[i]) {
            continue;
        }
        json_object_begin(json);
        json_field_text(json, "name", column->name);
        if (sources->headings[i].len > 0) {
            json_key(json, "heading");
            reader_put_text(json, buffer_bytes(&sources->headings[i]));
        }
        json_object_end(json);
    }
    json_array_end(json);
}

static void write_headings(struct json *json, const struct id_table *headings)
{
    json_key(json, "headings");
    json_array_begin(json);
    for (uint32_t i = 0; i < headings->count; i++) {
        reader_put_text(json, bytes_of_string(id_table_text(headings, i)));
    }
    json_array_end(json);
}

/* ---- messages ---- */

static void write_notes(struct json *json, struct bytes lines)
{
    json_key(json, "notes");
    json_array_begin(json);
    size_t start = 0;
    for (size_t i = 0; i < lines.len; i++) {
        if (lines.data[i] == '\n') {
            reader_put_text(json, bytes_of(lines.data + start, i - start));
            start = i + 1;
        }
    }
    json_array_end(json);
}

/* Writes the errors, which the output format calls "stops". */
static void write_stops(struct json *json, const struct line_errors *errors)
{
    json_field_uint(json, "stopCount", errors->count);
    json_key(json, "stops");
    json_array_begin(json);
    for (size_t i = 0; i < errors->count && i < LINE_ERRORS_SHOWN; i++) {
        reader_write_stop(json, errors->first[i].text, &errors->first[i].remedies);
    }
    json_array_end(json);
}

/* ---- reading ---- */

#define MAX_LAYOUTS 64

static void append_layouts(const struct table_layout **layouts, size_t *count,
                           const struct table_layout *const *more)
{
    for (; *more != NULL; more++) {
        assert(*count < MAX_LAYOUTS);
        layouts[(*count)++] = *more;
    }
}

static const struct table_layout *const *layouts_for(enum reader_purpose purpose)
{
    static const struct table_layout *layouts[MAX_LAYOUTS + 1];
    size_t count = 0;
    if (purpose != READER_IMPORT) {
        return purpose == READER_COUNT ? count_layouts : cost_layouts;
    }
    append_layouts(layouts, &count, import_layouts());
    append_layouts(layouts, &count, policy_layouts);
    return layouts;
}

static void read_file(struct json *json, struct table_input *input, enum reader_purpose purpose,
                      struct line_errors *errors)
{
    const struct table_layout *const *layouts = layouts_for(purpose);
    struct sources sources = {0};
    struct table_file *file = table_input_open(input, layouts, errors);
    if (file == NULL) {
        write_columns(json, layouts[0], &sources);
        return;
    }
    copy_sources(&sources, file);
    reader_rows_write(json, &input->import, file, errors);
    update_sources(&sources, file);
    write_columns(json, table_file_layout(file), &sources);
    table_file_close(file);
    for (size_t i = 0; i < TABLE_FILE_COLUMNS_MAX; i++) {
        buffer_free(&sources.headings[i]);
    }
}

int table_reader_run(void)
{
    struct table_input input = TABLE_INPUT_DEFAULTS;
    struct reader_request request = {0};
    struct line_errors errors = {0};
    struct buffer notes = {0};
    struct buffer workbook = {};
    struct error error;
    const struct command_syntax syntax = {.name = "import", .operands = ""};
    struct cli cli = {.syntax = &syntax, .messages = &notes, .endpoints = ""};
    struct json *json = json_line_begin();
    json_object_begin(json);
    if (!reader_request_read(&request, &input, &error)) {
        line_errors_add(&errors, 0, error.text);
    } else if (request.purpose == READER_WORKBOOK) {
        if (!reader_workbook_write(request.summary, &workbook, &error)) {
            line_errors_add(&errors, 0, error.text);
        }
    } else if (!table_input_begin(&input, &cli, "-")) {
        /* table_input_begin wrote its error to `notes` as the only line. Replace the newline with a
         * NUL. */
        notes.data[notes.len - 1] = '\0';
        line_errors_add(&errors, 0, (const char *)notes.data);
    } else {
        input.import.name = request.name;
        input.import.edits_catalog = true;
        read_file(json, &input, request.purpose, &errors);
    }
    if (errors.count > 0) {
        buffer_clear(&notes); /* the notes would repeat the errors */
    }
    write_headings(json, &input.headings);
    write_notes(json, buffer_bytes(&notes));
    write_stops(json, &errors);
    json_object_end(json);
    json_line_end();
    if (workbook.len > 0) {
        fwrite(workbook.data, 1, workbook.len, stdout);
    }
    buffer_free(&workbook);
    buffer_free(&notes);
    line_errors_free(&errors);
    table_input_end(&input);
    reader_request_free(&request);
    return (int)stdout_end("", EXIT_CODE_DONE);
}
