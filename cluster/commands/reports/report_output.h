/*
 * report_output.h - the rows of a report, as a table for people or as CSV or JSON lines. A report
 * describes its columns once and writes the same cells to either.
 */
#ifndef CLUSTER_REPORT_OUTPUT_H
#define CLUSTER_REPORT_OUTPUT_H

#include "cli/verb.h"
#include "files/sheet.h"
#include "output/table.h"

#define REPORT_FILE_HELP                                                                           \
    "With FILE, the rows are written there as CSV, or as JSON lines with -o json; - is standard "  \
    "output."

/* An array of them ends with a NULL key. */
struct report_column {
    const char *key;     /* in CSV and JSON */
    const char *heading; /* as table.h describes */
};

/* Exactly one of `table` and `sheet` is set. */
struct report_output {
    struct verb *verb;
    struct table *table;
    struct sheet *sheet;
    FILE *out;
};

/* Opens the output that the subcommand's FILE and -o select, calls `write`, and closes it. `write`
 * flushes the table. */
void report_output_run(struct verb *verb, const struct report_column *columns,
                       void (*write)(struct report_output *output, void *context), void *context);

void report_text(struct report_output *output, const char *text);
void report_int(struct report_output *output, int64_t value);
/* Empty for 0, which means all warehouses. */
void report_warehouse(struct report_output *output, uint32_t warehouse);
void report_real(struct report_output *output, double value);
/* 0 to 1; a table shows it in percent. */
void report_rate(struct report_output *output, double rate);
/* Decimal digits that must stay exact. */
void report_decimal(struct report_output *output, const char *digits);
void report_none(struct report_output *output);

#endif
