/*
 * report_output.c - see report_output.h.
 */
#include "report_output.h"

#include <assert.h>

#include "commands/export/export.h"
#include "output/readable.h"

/* The caller's callback, passed through export_run to write_sheet. A sheet is the output for CSV
 * and JSON lines. */
struct writer {
    void (*write)(struct report_output *output, void *context);
    void *context;
};

static void write_sheet(struct export *export)
{
    const struct writer *writer = export->user;
    struct report_output output = {
        .cli = export->cli, .sheet = &export->sheet, .out = export->sheet.out};
    writer->write(&output, writer->context);
}

void report_output_run(struct cli *cli, const struct report_column *columns,
                       void (*write)(struct report_output *output, void *context), void *context)
{
    /* The only operand is FILE, which never receives a table. */
    bool as_table = cli->output == OUTPUT_TABLE && cli->arguments.operand_count == 0;
    const char *names[TABLE_COLUMNS + 1] = {0};
    for (size_t i = 0; columns[i].key != NULL; i++) {
        assert(i < TABLE_COLUMNS);
        names[i] = as_table ? columns[i].heading : columns[i].key;
    }
    if (!as_table) {
        export_run(cli, &(struct writer){write, context}, names, write_sheet);
        return;
    }
    struct table table;
    table_begin(&table, stdout, names);
    write(&(struct report_output){.cli = cli, .table = &table, .out = stdout}, context);
    table_free(&table);
}

void report_text(struct report_output *output, const char *text)
{
    if (output->table != NULL) {
        table_text(output->table, text);
    } else {
        sheet_text(output->sheet, text);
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
    } else {
        snprintf(text, sizeof text, "%.4f", rate);
    }
    report_decimal(output, text);
}

void report_none(struct report_output *output)
{
    if (output->table != NULL) {
        table_text(output->table, "");
    } else {
        sheet_none(output->sheet);
    }
}
