/*
 * sheet.h - writes a table for other programs: as CSV, as JSON Lines with the column names as keys,
 * or as a workbook. All three can be read back by `holdfast import`.
 *
 *     static const char *const columns[] = {"sku", "on_hand", NULL};
 *     struct sheet sheet;
 *     sheet_begin(&sheet, out, as_json, columns);
 *     sheet_text(&sheet, "apple");
 *     sheet_int(&sheet, 10);          // the last cell ends the row
 *     sheet_end(&sheet);
 *
 * The CSV is UTF-8, with commas, line feeds and RFC 4180 quoting. Text that a spreadsheet program
 * would treat as a formula gets a leading apostrophe (see cell_needs_guard). To detect write
 * errors, call ferror on `out`.
 */
#ifndef CLUSTER_SHEET_H
#define CLUSTER_SHEET_H

#include <stdio.h>

#include "output/json.h"
#include "xlsx_writer.h"

struct sheet {
    FILE *out;
    bool as_json;
    const char *const *columns; /* NULL-terminated */
    size_t column;              /* the column of the next cell */
    struct buffer line;
    struct json json;
    struct xlsx_writer *workbook; /* nullptr for CSV and JSON */
    bool is_in_totals;
};

/* Starts a table. Writes the header row if the format is CSV. */
void sheet_begin(struct sheet *sheet, FILE *out, bool as_json, const char *const *columns);
/* Starts the table of a workbook that has begun. The sheet's `out` is its scratch file. */
void sheet_begin_workbook(struct sheet *sheet, struct xlsx_writer *workbook,
                          const char *const *columns);
/* Sends the following rows of a workbook to its summary, with a labelled line for each cell. */
void sheet_begin_totals(struct sheet *sheet);
void sheet_text(struct sheet *sheet, const char *text);
void sheet_int(struct sheet *sheet, int64_t value);
void sheet_uint(struct sheet *sheet, uint64_t value);
/* Writes a number that is already formatted, such as 12.50. */
void sheet_number(struct sheet *sheet, const char *digits);
/* The same for a fraction, which a workbook shows as a percentage. */
void sheet_rate(struct sheet *sheet, const char *digits);
/* Writes a text such as 2026-12-31, which a workbook stores as a date. */
void sheet_date(struct sheet *sheet, const char *date);
/* Writes an empty cell. In JSON, the member is omitted. */
void sheet_none(struct sheet *sheet);
/* Writes a time such as 2026-11-20T07:35:00.125Z, or an empty cell if time_ms is 0. A workbook
 * gets a date cell with the local time. */
void sheet_time(struct sheet *sheet, int64_t time_ms);
/* The same for a time that an import must read back exactly. A workbook gets the text too. */
void sheet_exact_time(struct sheet *sheet, int64_t time_ms);
void sheet_end(struct sheet *sheet);

#endif
