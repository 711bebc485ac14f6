/*
 * read_rows.c - the code that all kinds of import share. It reports how the file is read, loops
 * over the rows within the row and memory limits, and formats error messages.
 */
#include <inttypes.h>
#include <malloc.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>

#include "base/limits.h"
#include "import.h"
#include "output/readable.h"

/* Reading stops after this many invalid lines. */
#define ERRORS_MAX 1000
/* The maximum memory for a file's rows, which are all kept in memory. */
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

/* ---- memory ---- */

static uint64_t container_memory_bytes(void)
{
    char text[32] = "";
    FILE *file = fopen("/sys/fs/cgroup/memory.max", "re");
    bool is_read = file != NULL && fgets(text, sizeof text, file) != NULL;
    if (file != NULL) {
        fclose(file);
    }
    uint64_t bytes = is_read ? strtoull(text, NULL, 10) : 0; /* "max" gives 0 */
    return bytes > 0 ? bytes : UINT64_MAX;
}

/* Returns the memory limit for the rows. It is at most a third of what the process may use, because
 * arrays grow by doubling. */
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

bool import_read_rows(const struct import *import, struct table_file *file, row_taker take,
                      void *user, struct line_errors *line_errors)
{
    struct unread_columns unread = {.is_started = false};
    uint64_t budget = memory_budget();
    struct error error;
    uint32_t rows = 0;
    bool stop = false;
    line_errors->printer = import->cli;
    while (!stop) {
        enum table_outcome outcome = table_file_next(file, &error);
        if (outcome == TABLE_FILE_END) {
            break;
        }
        rows++;
        bool is_row = outcome == TABLE_FILE_ROW;
        stop = outcome == TABLE_FILE_FAILED || !check_limits(file, rows, budget, &error) ||
               (is_row && !unread_columns_check(&unread, file, &import->form->choices, &error));
        if (!stop && is_row && take(user, file, &error)) {
            continue;
        }
        if (import->cli->exit_code != EXIT_CODE_DONE) {
            /* A call to the cluster failed, so the file is not at fault. */
            line_errors->printer = NULL;
        }
        bool is_last_error = line_errors->count + 1 == ERRORS_MAX;
        stop = stop || error.kind == ERROR_BROKEN || is_last_error;
        /* Only the first LINE_ERRORS_SHOWN errors are printed, but an error that is itself the
         * reason for stopping must always be shown. */
        if (stop && line_errors->count >= LINE_ERRORS_SHOWN &&
            line_errors->count + 1 < ERRORS_MAX) {
            cli_note(import->cli, "%s", error.text);
        }
        line_errors_add_with(line_errors, table_file_line(file), error.text, import->form->offered);
    }
    line_errors->is_partial = stop;
    unread_columns_free(&unread);
    return line_errors->count == 0;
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
        return; /* a failed call to the cluster has already been reported */
    }
    line_errors_print(import->cli, line_errors);
    cli_fail(import->cli, EXIT_CODE_USAGE, "%s%s invalid %s; nothing was changed",
             line_errors->is_partial ? "stopped reading after " : "",
             readable_number((int64_t)line_errors->count, count),
             readable_plural(line_errors->count, "line", "lines"));
}

void import_report_refused(const struct import *import, const struct line_errors *line_errors)
{
    struct cli *cli = import->cli;
    enum exit_code before = cli->exit_code;
    char count[READABLE_BYTES];
    if (line_errors->count == 0) {
        return;
    }
    stdout_flush();
    line_errors_print(cli, line_errors);
    cli_fail(cli, before != EXIT_CODE_DONE ? before : EXIT_CODE_REFUSED,
             import->dry_run
                 ? "%s would be refused"
                 : "%s refused; lines that await approval need only that; fix any other errors and "
                   "import the same file again (imported lines are not applied twice)",
             readable_number((int64_t)line_errors->count, count));
}
