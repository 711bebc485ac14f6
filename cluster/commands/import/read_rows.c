/*
 * read_rows.c - the code that all kinds of import share. It reports how the file is read, loops
 * over the rows within the row and memory limits, applies the options that skip rows, and formats
 * error messages. It also runs the guards, which are checks that detect a misread file.
 */
#include <inttypes.h>
#include <malloc.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>

#include "base/limits.h"
#include "column_survey.h"
#include "commands/import/guards/mixed_units.h"
#include "commands/import/guards/total_rows.h"
#include "files/exported_cell.h"
#include "import.h"
#include "output/readable.h"

/* Reading stops after this many invalid lines. */
#define ERRORS_MAX 1000
/* The maximum memory for a file's rows. A large stock list saves memory by sorting its rows on disk
 * (sorted_rows.h). Other kinds of file must fit in memory. */
#define MEMORY_BYTES_MAX  (UINT64_C(4) << 30)
#define MEMORY_CHECK_ROWS 64
#define SHOWN_NAME_BYTES  60
#define NOTE_BYTES        1500

/* ---- the report ---- */

static void append_heading(struct buffer *text, struct bytes name)
{
    buffer_append(text, name.data, (size_t)bytes_shown_len(name, SHOWN_NAME_BYTES));
}

/* Lists the columns that are read, or those that are not. A list longer than NOTE_BYTES is split
 * into several notes. */
static void report_names(const struct import *import, const struct table_file *file, bool read)
{
    struct column_names names = table_file_names(file);
    struct buffer text = {0};
    for (size_t i = 0; i < names.count; i++) {
        if (table_file_is_read(file, i) == read && names.each[i].len > 0) {
            buffer_printf(&text, "%s", text.len > 0 ? ", " : "");
            append_heading(&text, names.each[i]);
        }
        if (text.len > NOTE_BYTES || (text.len > 0 && i + 1 == names.count)) {
            cli_note(import->cli, "columns %s: %.*s", read ? "read" : "not read", (int)text.len,
                     (const char *)text.data);
            buffer_clear(&text);
        }
    }
    buffer_free(&text);
}

void import_report_columns(const struct import *import, const struct table_file *file,
                           const char *more)
{
    const struct table_layout *layout = table_file_layout(file);
    const char *separator = ", with ";
    struct buffer text = {0};
    buffer_printf(&text, "%s", import->name);
    if (table_file_sheet(file) != NULL) {
        buffer_printf(&text, " (sheet \"%s\")", table_file_sheet(file));
    }
    buffer_printf(&text, " is read as %s", layout->name);
    for (size_t i = 0; layout->columns[i].name != NULL; i++) {
        if (table_file_column_name(file, i) == NULL) {
            continue;
        }
        struct bytes heading = table_file_names(file).each[table_file_position(file, i)];
        struct bytes mapped;
        if (column_is_mapped(&import->form->choices, layout->columns[i].name, &mapped) &&
            memchr(mapped.data, '+', mapped.len) != NULL) {
            heading = mapped;
        }
        if (!column_is_named(heading, layout->columns[i].name)) {
            buffer_printf(&text, "%s", separator);
            append_heading(&text, heading);
            buffer_printf(&text, " as %s", layout->columns[i].name);
            separator = ", ";
        }
    }
    cli_note(import->cli, "%.*s%s%s", (int)text.len, (const char *)text.data,
             more != NULL ? "; " : "", more != NULL ? more : "");
    buffer_free(&text);
    report_names(import, file, true);
    report_names(import, file, false);
}

void noted_rows_add(struct noted_rows *rows, const struct table_file *file)
{
    noted_rows_add_line(rows, table_file_line(file));
}

void noted_rows_add_line(struct noted_rows *rows, uint64_t line)
{
    if (rows->count < NOTED_LINES) {
        rows->lines[rows->count] = line;
    }
    rows->count++;
}

void noted_rows_report(const struct noted_rows *rows, const struct import *import, const char *what)
{
    char count[READABLE_BYTES];
    struct buffer lines = {0};
    for (size_t i = 0; i < rows->count && i < NOTED_LINES; i++) {
        buffer_printf(&lines, "%s%" PRIu64, i > 0 ? ", " : "", rows->lines[i]);
    }
    if (rows->count > NOTED_LINES) {
        buffer_printf(&lines, " and %s more",
                      readable_number((int64_t)(rows->count - NOTED_LINES), count));
    }
    if (rows->count > 0) {
        cli_note(import->cli, "%s: %s %.*s: %s", import->name,
                 readable_plural(rows->count, "line", "lines"), (int)lines.len,
                 (const char *)lines.data, what);
    }
    buffer_free(&lines);
}

/* ---- memory ---- */

static uint64_t container_memory_bytes(void)
{
    char text[32] = "";
    FILE *file = fopen("/sys/fs/cgroup/memory.max", "re");
    bool is_read = file != NULL && fgets(text, sizeof text, file) != NULL;
    if (file != NULL) {
        fclose(file);
    }
    /* The text "max", which means no limit, is parsed as 0. */
    uint64_t bytes = is_read ? strtoull(text, NULL, 10) : 0;
    return bytes > 0 ? bytes : UINT64_MAX;
}

/* Returns the memory limit for the rows, which is at most a third of what the process may use.
 * While an array doubles, its old and new copies together need three times its size. */
static uint64_t memory_budget(void)
{
    static const unsigned resources[] = {RLIMIT_AS, RLIMIT_DATA};
    uint64_t allowed = container_memory_bytes();
    for (size_t i = 0; i < sizeof resources / sizeof *resources; i++) {
        struct rlimit limit;
        if (getrlimit(resources[i], &limit) == 0 && limit.rlim_cur < allowed) {
            allowed = limit.rlim_cur;
        }
    }
    return allowed / 3 < MEMORY_BYTES_MAX ? allowed / 3 : MEMORY_BYTES_MAX;
}

static bool check_limits(const struct table_file *file, uint32_t rows, uint64_t budget,
                         struct error *error)
{
    if (rows > LIMIT_CSV_ROWS) {
        error_set(error, "the file exceeds the limit of %u rows; split it", LIMIT_CSV_ROWS);
        return table_file_add_location(file, error);
    }
    if (rows % MEMORY_CHECK_ROWS != 0) {
        return true;
    }
    struct mallinfo2 heap = mallinfo2();
    /* The bytes in use on the heap, plus those in blocks that malloc mapped separately. */
    if (heap.uordblks + heap.hblkhd > budget) {
        error_set(error,
                  "the rows exceed the limit of %" PRIu64 " MiB of memory (a third of what the "
                  "process may use, at most 4 GiB); split the file",
                  budget >> 20);
        return table_file_add_location(file, error);
    }
    return true;
}

/* ---- rows ---- */

struct reading_state {
    const struct import *import;
    const struct table_file *file;
    const struct row_reader *reader;
    /* Each of these is TABLE_NO_CELL if the layout has no such column. */
    size_t sku_column;
    size_t quantity_column;
    size_t warehouse_column;
    size_t exported_column;
    size_t deleted_column;
    bool may_have_totals;
    struct unread_columns unread;
    struct mixed_units units;
    struct total_rows totals;
    struct column_survey *survey;
    struct noted_rows skipped_by_option;
    struct noted_rows without_sku;
    struct noted_rows without_quantity;
};

static size_t quantity_column_of(const struct table_layout *layout)
{
    static const char *const names[] = {"on_hand", "available", "counted", "quantity"};
    size_t column = TABLE_NO_CELL;
    for (size_t i = 0; column == TABLE_NO_CELL && i < sizeof names / sizeof *names; i++) {
        column = layout_column(layout, names[i]);
    }
    return column;
}

static void begin_reading(struct reading_state *state)
{
    const struct table_form *form = state->import->form;
    const struct table_layout *layout = table_file_layout(state->file);
    state->sku_column =
        layout->kind != FILE_WAREHOUSES ? layout_column(layout, "sku") : TABLE_NO_CELL;
    state->quantity_column = quantity_column_of(layout);
    state->warehouse_column = layout_column(layout, "warehouse");
    state->exported_column = layout_column(layout, "exported");
    state->deleted_column = layout_column(layout, "deleted_at");
    state->may_have_totals =
        (layout->kind == FILE_STOCK || layout->kind == FILE_COUNT) && !form->exact_ids;
    state->totals = (struct total_rows){.sku_column = state->sku_column,
                                        .quantity_column = state->quantity_column};
    state->unread.confirms_orders = state->import->confirm && layout->kind == FILE_HOLDS;
    state->survey = column_survey_begin(state->file, &form->choices, state->quantity_column);
}

static bool lacks_sku(const struct reading_state *state)
{
    return state->sku_column != TABLE_NO_CELL &&
           table_file_lacks_id(state->file, state->sku_column);
}

/* Returns true if the row's quantity cell is empty, or is merged with the cell above. Always
 * returns false for a stock list, which may have several quantity columns. read_stock.c checks
 * those. */
static bool lacks_quantity(const struct reading_state *state)
{
    size_t column = state->quantity_column;
    return column != TABLE_NO_CELL && table_file_layout(state->file)->kind != FILE_STOCK &&
           (table_file_text(state->file, column).len == 0 ||
            table_file_is_repeated(state->file, column));
}

/* If several cells form the SKU, --skip-rows may name the first, all of them, or a label such as
 * "Total" in any of them. */
static bool is_in_skip_rows(const struct reading_state *state)
{
    const char *list = state->import->skip_rows;
    struct bytes cells[SKU_CELLS_MAX];
    size_t count = table_file_sku_cells(state->file, state->sku_column, cells);
    for (size_t i = 0; i < count; i++) {
        if ((i == 0 || cell_is_total_label(cells[i])) && column_list_has(list, cells[i])) {
            return true;
        }
    }
    return count > 1 && column_list_has(list, table_file_row_name(state->file, state->sku_column));
}

/* If an option skips the current row, returns the list of the rows skipped for that reason.
 * Otherwise returns NULL. */
static struct noted_rows *reason_to_skip(struct reading_state *state)
{
    const struct import *import = state->import;
    if (import->skip_rows != NULL && state->sku_column != TABLE_NO_CELL && is_in_skip_rows(state)) {
        return &state->skipped_by_option;
    }
    if (import->skip_no_sku && lacks_sku(state)) {
        return &state->without_sku;
    }
    return import->skip_empty && lacks_quantity(state) ? &state->without_quantity : NULL;
}

/* If an option would skip the invalid row, appends a hint about that option to the error. */
static void offer_to_skip(const struct reading_state *state, struct error *error)
{
    const char *option = NULL;
    if (lacks_sku(state)) {
        option = "skip-no-sku";
    } else if (lacks_quantity(state) &&
               table_file_text(state->file, state->quantity_column).len == 0) {
        option = "skip-empty";
    }
    if (option != NULL && error->kind != ERROR_BROKEN) {
        struct error first = *error;
        error_set(error, "%s; to skip such rows, use --%s", first.text, option);
        remedies_add(table_file_remedies(state->file), option, NULL);
    }
}

/* Marks the error as ERROR_BROKEN, which makes read_all_rows stop. Returns false. */
static bool stop_reading(struct error *error)
{
    error->kind = ERROR_BROKEN;
    return false;
}

static bool repeats_header(const struct table_file *file)
{
    struct column_names names = table_file_names(file);
    for (size_t i = 0; i < names.count; i++) {
        if (!bytes_equal(table_file_text_at(file, i), names.each[i])) {
            return false;
        }
    }
    return !table_file_is_json(file);
}

/* Refuses a row that repeats the header, as happens on each page of a printed report. Returns
 * false. */
static bool refuse_repeated_header(const struct reading_state *state, struct error *error)
{
    struct bytes heading = table_file_text(state->file, state->sku_column);
    remedies_add_item(table_file_remedies(state->file), "skip-rows", NULL, heading);
    error_set(error,
              "the row repeats the header; skip it with --skip-rows %s, or split the file "
              "if the rows below are for another warehouse",
              remedy_word(heading).text);
    return table_file_add_location(state->file, error);
}

static bool is_exported_row(const struct reading_state *state)
{
    return state->exported_column != TABLE_NO_CELL &&
           cell_is_exported(table_file_text(state->file, state->exported_column));
}

static bool check_unit(struct reading_state *state, struct error *error)
{
    const struct table_file *file = state->file;
    bool has_units = state->sku_column != TABLE_NO_CELL && !lacks_sku(state) &&
                     state->quantity_column != TABLE_NO_CELL &&
                     table_file_text(file, state->quantity_column).len > 0;
    bool is_deleted = state->deleted_column != TABLE_NO_CELL &&
                      cell_is_set(table_file_text(file, state->deleted_column));
    return !has_units || is_deleted ||
           mixed_units_check(&state->units, file, &state->import->form->choices, state->sku_column,
                             error);
}

static bool take_row(struct reading_state *state, struct error *error)
{
    const struct table_file *file = state->file;
    const struct row_reader *reader = state->reader;
    uint64_t left_out = *reader->left_out;
    if (state->sku_column != TABLE_NO_CELL && !lacks_sku(state) && repeats_header(file)) {
        return refuse_repeated_header(state, error);
    }
    if (!unread_columns_check(&state->unread, file, &state->import->form->choices, error)) {
        return stop_reading(error);
    }
    if (!check_unit(state, error)) {
        return false;
    }
    if (!reader->take(reader->user, file, error)) {
        offer_to_skip(state, error);
        return false;
    }
    /* The reader skipped this row, so the remaining checks do not apply. */
    if (*reader->left_out > left_out) {
        column_survey_add_skipped(state->survey);
        return true;
    }
    if (state->may_have_totals && !total_rows_check_label(&state->totals, file, error)) {
        return false;
    }
    /* Look for rows of totals only in files that a person may have made. A program's export or a
     * JSON file has none. A layout has `marks` (identifying column names) if it describes a
     * specific program's export. */
    if (state->may_have_totals && table_file_layout(file)->marks == NULL &&
        !table_file_is_export(file) && !table_file_is_json(file) && !is_exported_row(state)) {
        total_rows_add(&state->totals, file);
    }
    return column_survey_add(state->survey, error) || stop_reading(error);
}

static bool read_row(struct reading_state *state, struct error *error)
{
    const struct row_reader *reader = state->reader;
    if (state->warehouse_column != TABLE_NO_CELL) {
        locations_enter_row(state->import->locations, state->file, state->warehouse_column);
    }
    struct noted_rows *reason = reason_to_skip(state);
    if (reason == NULL) {
        return take_row(state, error);
    }
    noted_rows_add(reason, state->file);
    if (reason == &state->skipped_by_option && state->may_have_totals) {
        total_rows_add_skipped(&state->totals, state->file);
    }
    total_rows_end_section(&state->totals);
    (*reader->left_out)++;
    return reader->skip == NULL || reader->skip(reader->user, state->file, error);
}

/* Returns false if reading stopped before the end of the file. */
static bool read_all_rows(struct reading_state *state, struct table_file *file,
                          struct line_errors *line_errors)
{
    const struct import *import = state->import;
    uint64_t budget = memory_budget();
    struct error error;
    uint32_t rows = 0;
    bool stop = false;
    while (!stop) {
        enum table_outcome outcome = table_file_next(file, &error);
        if (outcome == TABLE_FILE_END) {
            break;
        }
        rows++;
        stop = outcome == TABLE_FILE_FAILED || !check_limits(file, rows, budget, &error);
        if (!stop && outcome == TABLE_FILE_ROW && read_row(state, &error)) {
            continue;
        }
        if (import->cli->exit_code != EXIT_CODE_DONE) {
            /* A call to the cluster failed, and was already reported. Stop printing line errors,
             * because they would blame the file. */
            line_errors->printer = NULL;
        }
        stop = stop || error.kind == ERROR_BROKEN;
        if (stop) { /* the reason for stopping must always be shown */
            line_errors_add_major(line_errors, table_file_line(file), error.text,
                                  import->form->offered);
        } else {
            line_errors_add_with(line_errors, table_file_line(file), error.text,
                                 import->form->offered);
            stop = line_errors->count == ERRORS_MAX;
        }
    }
    return !stop;
}

/* Applies the guards that need to have seen all rows. */
static void check_whole_file(const struct reading_state *state, struct line_errors *line_errors)
{
    const struct import *import = state->import;
    struct error error;
    uint64_t line;
    total_rows_report(&state->totals, state->file, line_errors);
    if (line_errors->count > 0) {
        return;
    }
    /* With --held, --location may be meant for the stock list alone. */
    bool is_held_file = import->held != NULL && table_file_layout(state->file)->kind == FILE_HOLDS;
    if (!column_survey_check(state->survey, import->locations, &line, &error)) {
        line_errors_add_with(line_errors, line, error.text, import->form->offered);
    } else if (import->cli->exit_code != EXIT_CODE_DONE) {
        line_errors->printer = NULL; /* the failed call has been reported */
        import_add_error(import, line_errors, 0, "cannot read the names of the warehouses");
    } else if (!is_held_file && !locations_check_used(import->locations, state->file, &error)) {
        import_add_error(import, line_errors, 0, "%s", error.text);
    }
}

bool import_read_rows_with(const struct import *import, struct table_file *file,
                           const struct row_reader *reader, struct line_errors *line_errors)
{
    struct reading_state state = {.import = import, .file = file, .reader = reader};
    begin_reading(&state);
    line_errors->printer = import->cli;
    line_errors->is_partial = !read_all_rows(&state, file, line_errors);
    remedies_free(import->form->offered);
    locations_end_file(import->locations, file, import->name, line_errors);
    if (!line_errors->is_partial) {
        check_whole_file(&state, line_errors);
    }
    if (line_errors->count == 0) {
        noted_rows_report(&state.skipped_by_option, import, "skipped, because of --skip-rows");
        noted_rows_report(&state.without_sku, import, "skipped, because the row has no SKU");
        noted_rows_report(&state.without_quantity, import,
                          "skipped, because the row has no quantity");
    }
    unread_columns_free(&state.unread);
    mixed_units_free(&state.units);
    total_rows_free(&state.totals);
    column_survey_free(state.survey);
    return line_errors->count == 0;
}

bool import_read_rows(const struct import *import, struct table_file *file, row_taker take,
                      void *user, struct line_errors *line_errors)
{
    uint64_t left_out = 0;
    const struct row_reader reader = {.user = user, .take = take, .left_out = &left_out};
    return import_read_rows_with(import, file, &reader, line_errors);
}

/* ---- messages ---- */

void import_add_error(const struct import *import, struct line_errors *line_errors, uint64_t line,
                      const char *format, ...)
{
    struct error text;
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text.text, sizeof text.text, format, arguments);
    va_end(arguments);
    if (line > 0) {
        error_wrap(&text, "line %" PRIu64, line);
    }
    error_wrap(&text, "%s", import->name);
    line_errors_add_with(line_errors, line, text.text, import->form->offered);
}

void import_refuse_file(const struct import *import, const struct line_errors *line_errors)
{
    char count[READABLE_BYTES];
    if (import->cli->exit_code != EXIT_CODE_DONE) {
        return; /* another failure, such as a failed call, has already been reported */
    }
    line_errors_print(import->cli, line_errors);
    cli_fail(import->cli, EXIT_CODE_USAGE, "%s%s invalid %s; nothing was changed",
             line_errors->is_partial ? "stopped reading after " : "",
             readable_number((int64_t)line_errors->count, count),
             readable_plural(line_errors->count, "line", "lines"));
}

void import_report_unapplied(const struct import *import, const struct line_errors *line_errors,
                             uint64_t awaiting_approval)
{
    struct cli *cli = import->cli;
    enum exit_code code = cli->exit_code != EXIT_CODE_DONE ? cli->exit_code : EXIT_CODE_REFUSED;
    char count[READABLE_BYTES];
    if (line_errors->count == 0) {
        return;
    }
    stdout_flush();
    line_errors_print(cli, line_errors);
    if (awaiting_approval > 0) {
        cli_fail(cli, code,
                 import->dry_run ? "%s would wait for approval"
                                 : "%s pending approval, which need not be imported again; to list "
                                   "them, run: holdfast stock waiting",
                 readable_number((int64_t)awaiting_approval, count));
    }
    if (line_errors->count > awaiting_approval) {
        cli_fail(cli, code,
                 import->dry_run ? "%s would be refused"
                                 : "%s refused; fix the errors and import the same file again "
                                   "(imported lines are not applied twice)",
                 readable_number((int64_t)(line_errors->count - awaiting_approval), count));
    }
}

void import_report_refused(const struct import *import, const struct line_errors *line_errors)
{
    import_report_unapplied(import, line_errors, 0);
}
