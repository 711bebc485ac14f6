/*
 * report_output.h - writes the rows of a report as a terminal table, CSV, JSON lines or a workbook.
 * A report describes its columns once, and writes its cells in the same way for every format.
 */
#ifndef CLUSTER_REPORT_OUTPUT_H
#define CLUSTER_REPORT_OUTPUT_H

#include "cli/cli.h"
#include "files/sheet.h"
#include "output/table.h"

#define REPORT_FILE_HELP                                                                           \
    "With FILE, the rows are written there: as a workbook if its name ends with .xlsx, and "       \
    "otherwise as CSV, or as JSON lines with -o json; - is standard output. A file of unit costs " \
    "is not overwritten."

#define REPORT_MAX_COLUMNS 40 /* in a file; a table has at most TABLE_COLUMNS */

/* A column of a report. An array of columns ends with a NULL key. */
struct report_column {
    const char *key;     /* the column's name in CSV and JSON */
    const char *heading; /* the table heading, in the syntax of table.h */
};

/*
 * The destination of the rows. Exactly one of `table` (for a terminal table) and `sheet` (for the
 * other formats) is set.
 */
struct report_output {
    struct cli *cli;
    struct table *table;
    struct sheet *sheet;
    FILE *out;
};

/* Returns whether the output is a table. The only operand is FILE, which never receives one. */
static inline bool report_is_table(const struct cli *cli)
{
    return cli->output == OUTPUT_TABLE && cli->arguments.operand_count == 0;
}

/* Opens the output that the FILE operand and the -o option select, calls `write`, and closes the
 * output. If the output is a table, `write` must flush it. */
void report_output_run(struct cli *cli, const struct report_column *columns,
                       void (*write)(struct report_output *output, void *context), void *context);

/* Returns true if the rows of totals must follow now. They end a table, and go into a workbook's
 * summary. In CSV and JSON, they appear only if they replace the other rows. */
bool report_begin_totals(struct report_output *output, bool replaces_rows);
/* Adds a line to a workbook's summary, which also gets every note that `write` prints. */
void report_fact(struct report_output *output, const char *label, const char *text);

/* These print the instants that a report used: below a table, which must have been flushed, and
 * otherwise as a note. A workbook's summary gets them too. */
void report_print_period(struct report_output *output, int64_t since_ms, int64_t until_ms,
                         bool by_occurred);
void report_print_instant(struct report_output *output, int64_t at_ms, bool by_occurred);

void report_text(struct report_output *output, const char *text);
/* Writes a day such as 2026-12-31. */
void report_date(struct report_output *output, const char *date);
void report_int(struct report_output *output, int64_t value);
/* Writes a warehouse number. For 0, which means all warehouses, the cell is empty. */
void report_warehouse(struct report_output *output, uint32_t warehouse);
void report_real(struct report_output *output, double value);
/* Writes a fraction between 0 and 1. A table shows it as a percentage. */
void report_rate(struct report_output *output, double rate);
/* Writes a number that is already formatted as decimal text, so that it stays exact. */
void report_decimal(struct report_output *output, const char *digits);
/* Writes a cell that has no value. */
void report_none(struct report_output *output);

#endif
