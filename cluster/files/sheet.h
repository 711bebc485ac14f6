/*
 * sheet.h - writes a table for other programs, either as CSV or as JSON Lines with the column names
 * as keys. The CSV can be opened in a spreadsheet program and read back by `holdfast import`.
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

struct sheet {
    FILE *out;
    bool as_json;
    const char *const *columns; /* NULL-terminated */
    size_t column;              /* the column of the next cell */
    struct buffer line;
    struct json json;
};

/* Starts a table. Writes the header row if the format is CSV. */
void sheet_begin(struct sheet *sheet, FILE *out, bool as_json, const char *const *columns);
void sheet_text(struct sheet *sheet, const char *text);
void sheet_int(struct sheet *sheet, int64_t value);
void sheet_uint(struct sheet *sheet, uint64_t value);
/* Writes a number that is already formatted, such as 12.50. */
void sheet_number(struct sheet *sheet, const char *digits);
/* Writes an empty cell. In JSON, the member is omitted. */
void sheet_none(struct sheet *sheet);
/* Writes a time such as 2026-11-20T07:35:00.125Z, or an empty cell if time_ms is 0. */
void sheet_time(struct sheet *sheet, int64_t time_ms);
void sheet_end(struct sheet *sheet);

#endif
