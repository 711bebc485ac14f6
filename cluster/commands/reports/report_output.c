/*
 * report_output.c - see report_output.h.
 */
#include "report_output.h"

#include <assert.h>
#include <ctype.h>
#include <sys/stat.h>

#include "commands/export/export.h"
#include "output/readable.h"
#include "unit_costs.h"

/* Returns the second sheet of a workbook, or nullptr for the other formats. */
static struct xlsx_grid *summary_of(const struct report_output *output)
{
    bool is_workbook = output->sheet != nullptr && output->sheet->workbook != nullptr;
    return is_workbook ? &output->sheet->workbook->summary : nullptr;
}

void report_fact(struct report_output *output, const char *label, const char *text)
{
    struct xlsx_grid *summary = summary_of(output);
    if (summary != nullptr) {
        xlsx_grid_heading(summary, label);
        xlsx_grid_text(summary, bytes_of_string(text));
        xlsx_grid_end_row(summary);
    }
}

static void add_time_fact(struct report_output *output, const char *label, int64_t time_ms)
{
    struct xlsx_grid *summary = summary_of(output);
    char text[READABLE_BYTES];
    if (summary != nullptr) {
        char zone[READABLE_BYTES];
        snprintf(zone, sizeof zone, "UTC%s", strrchr(readable_time(time_ms, text), ' ') + 1);
        xlsx_grid_heading(summary, label);
        xlsx_grid_time(summary, time_ms);
        xlsx_grid_text(summary, bytes_of_string(zone));
        xlsx_grid_end_row(summary);
    }
}

bool report_begin_totals(struct report_output *output, bool replaces_rows)
{
    struct xlsx_grid *summary = summary_of(output);
    if (summary == nullptr || replaces_rows) {
        return replaces_rows || output->table != nullptr;
    }
    xlsx_grid_end_row(summary);
    report_fact(output, "Totals", "");
    sheet_begin_totals(output->sheet);
    return true;
}

/* The caller's callback, passed through the export to write_sheet. */
struct writer {
    void (*write)(struct report_output *output, void *context);
    void *context;
};

static void write_sheet(struct export *export)
{
    const struct writer *writer = export->user;
    struct report_output output = {
        .cli = export->cli, .sheet = &export->sheet, .out = export->sheet.out};
    struct buffer notes = {};
    report_fact(&output, "Command", export->cli->syntax->name);
    export->cli->transcript = summary_of(&output) != nullptr ? &notes : nullptr;
    writer->write(&output, writer->context);
    export->cli->transcript = nullptr;
    for (size_t at = 0; at < notes.len; at += strlen((const char *)notes.data + at) + 1) {
        report_fact(&output, "Note", (const char *)notes.data + at);
    }
    buffer_free(&notes);
}

enum header_place { NOWHERE, IN_FIRST_LINE, IN_LATER_LINE };

static enum header_place find_header(const char *path, const struct table_column *columns)
{
    const struct table_form form = {0};
    struct error ignored;
    struct table_file *file = table_file_open(path, columns, &form, &ignored);
    if (file == NULL) {
        return NOWHERE;
    }
    enum header_place place = table_file_title(file).len == 0 ? IN_FIRST_LINE : IN_LATER_LINE;
    for (size_t i = 0; columns[i].name != NULL; i++) {
        place = table_file_column_name(file, i) != NULL ? place : NOWHERE;
    }
    table_file_close(file);
    return place;
}

static bool is_file_of_costs(const char *path)
{
    static const struct table_column any_report[] = {{.name = "sku"}, {.name = NULL}};
    static const struct table_column value_report[] = {{.name = "warehouse"},
                                                       {.name = "on_hand"},
                                                       {.name = "unit_cost"},
                                                       {.name = "value"},
                                                       {.name = NULL}};
    static const struct table_column movement_report[] = {{.name = "warehouse"},
                                                          {.name = "unit_cost"},
                                                          {.name = "adjustments_value"},
                                                          {.name = NULL}};
    const struct table_layout *layout = cost_layouts[0];
    const struct table_column costs[] = {layout->columns[layout_column(layout, "unit_cost")],
                                         {.name = NULL}};
    enum header_place place = find_header(path, costs);
    /* Below a report's header, "Cost" is an item's name. Only two reports have such a column. */
    if (place == IN_LATER_LINE) {
        return find_header(path, any_report) != IN_FIRST_LINE;
    }
    return place == IN_FIRST_LINE && find_header(path, value_report) != IN_FIRST_LINE &&
           find_header(path, movement_report) != IN_FIRST_LINE;
}

/* Refuses to overwrite a file that the user probably meant to pass to --costs. */
static bool check_destination(struct cli *cli)
{
    const char *path = cli->arguments.operands[0];
    struct stat status;
    if (stat(path, &status) != 0 || !S_ISREG(status.st_mode) || !is_file_of_costs(path)) {
        return true;
    }
    return cli_fail(
        cli, EXIT_CODE_USAGE,
        "%s has unit costs, which the report would overwrite; write it to another file%s", path,
        syntax_find_option(cli->syntax, "costs") != NULL ? ", and pass the costs with --costs"
                                                         : "");
}

void report_output_run(struct cli *cli, const struct report_column *columns,
                       void (*write)(struct report_output *output, void *context), void *context)
{
    bool as_table = report_is_table(cli);
    const char *names[REPORT_MAX_COLUMNS + 1] = {0};
    for (size_t i = 0; columns[i].key != NULL; i++) {
        assert(i < REPORT_MAX_COLUMNS);
        names[i] = as_table ? columns[i].heading : columns[i].key;
    }
    if (export_names_file(cli) && !check_destination(cli)) {
        return;
    }
    if (!as_table) {
        export_run_or_workbook(cli, &(struct writer){write, context}, names, write_sheet);
        return;
    }
    struct table table;
    table_begin(&table, stdout, names);
    write(&(struct report_output){.cli = cli, .table = &table, .out = stdout}, context);
    table_free(&table);
}

static void print_times(struct report_output *output, const char *times, bool by_occurred)
{
    const char *basis = by_occurred ? ", by time of occurrence" : "";
    if (output->table != NULL) {
        printf("\n%c%s%s\n", toupper((unsigned char)times[0]), times + 1, basis);
    } else {
        struct cli without_transcript = *output->cli; /* the summary has them as dates */
        without_transcript.transcript = nullptr;
        stdout_flush();
        cli_note(&without_transcript, "%s%s", times, basis);
        report_fact(output, "Time basis", by_occurred ? "time of occurrence" : "booking time");
    }
}

void report_print_period(struct report_output *output, int64_t since_ms, int64_t until_ms,
                         bool by_occurred)
{
    char since[READABLE_BYTES];
    char until[READABLE_BYTES];
    char times[3 * READABLE_BYTES];
    snprintf(times, sizeof times, "period: %s to %s", readable_time(since_ms, since),
             readable_time(until_ms, until));
    add_time_fact(output, "Period start", since_ms);
    add_time_fact(output, "Period end", until_ms);
    print_times(output, times, by_occurred);
}

void report_print_instant(struct report_output *output, int64_t at_ms, bool by_occurred)
{
    char at[READABLE_BYTES];
    char times[2 * READABLE_BYTES];
    snprintf(times, sizeof times, "as of %s", readable_time(at_ms, at));
    add_time_fact(output, "As of", at_ms);
    print_times(output, times, by_occurred);
}

void report_text(struct report_output *output, const char *text)
{
    if (output->table != NULL) {
        table_text(output->table, text);
    } else {
        sheet_text(output->sheet, text);
    }
}

void report_date(struct report_output *output, const char *date)
{
    if (output->table != nullptr) {
        table_text(output->table, date);
    } else {
        sheet_date(output->sheet, date);
    }
}

void report_int(struct report_output *output, int64_t value)
{
    if (output->table != NULL) {
        table_int(output->table, value);
    } else {
        sheet_int(output->sheet, value);
    }
}

void report_warehouse(struct report_output *output, uint32_t warehouse)
{
    if (warehouse == 0) {
        report_none(output);
    } else if (output->table != NULL) {
        table_uint(output->table, warehouse);
    } else {
        sheet_uint(output->sheet, warehouse);
    }
}

void report_decimal(struct report_output *output, const char *digits)
{
    if (output->table != NULL) {
        table_text(output->table, digits);
    } else {
        sheet_number(output->sheet, digits);
    }
}

void report_real(struct report_output *output, double value)
{
    char text[READABLE_BYTES];
    if (output->table != NULL) {
        /* Show two decimal places for a value below 10, and one otherwise. */
        readable_decimal(value, value < 10 ? 2 : 1, text);
    } else {
        snprintf(text, sizeof text, "%.4f", value);
    }
    report_decimal(output, text);
}

void report_rate(struct report_output *output, double rate)
{
    char text[READABLE_BYTES];
    if (output->table != NULL) {
        snprintf(text, sizeof text, "%.1f %%", 100 * rate);
        table_text(output->table, text);
    } else {
        snprintf(text, sizeof text, "%.4f", rate);
        sheet_rate(output->sheet, text);
    }
}

void report_none(struct report_output *output)
{
    if (output->table != NULL) {
        table_text(output->table, "");
    } else {
        sheet_none(output->sheet);
    }
}
