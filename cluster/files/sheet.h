/*
 * sheet.h - rows of named columns for other programs: CSV that spreadsheets open and `import` reads
 * again, or JSON lines with the same names.
 *
 *     static const char *const columns[] = {"sku", "on_hand", NULL};
 *     struct sheet sheet;
 *     sheet_begin(&sheet, out, as_json, columns);
 *     sheet_text(&sheet, "apple"); sheet_int(&sheet, 10);      a row, complete with its last cell
 *     sheet_end(&sheet);
 *
 * CSV is UTF-8 with commas and line feeds (RFC 4180). A text that a spreadsheet would take for a
 * formula gets a guard (cell.h). Errors are those of `out`: ferror tells.
 */
#ifndef CLUSTER_SHEET_H
#define CLUSTER_SHEET_H

#include <stdio.h>

#include "output/json.h"

struct sheet {
    FILE *out;
    bool as_json;
    const char *const *columns; /* NULL-terminated */
    size_t column;              /* of the next cell */
    struct buffer line;
    struct json json;
};

/* Writes the header, which JSON has none of. */
void sheet_begin(struct sheet *sheet, FILE *out, bool as_json, const char *const *columns);
void sheet_text(struct sheet *sheet, const char *text);
void sheet_int(struct sheet *sheet, int64_t value);
void sheet_uint(struct sheet *sheet, uint64_t value);
/* A number that is already formatted, such as 12.50. */
void sheet_number(struct sheet *sheet, const char *digits);
/* An empty cell, and no member of JSON. */
void sheet_none(struct sheet *sheet);
/* 2026-11-20T07:35:00.125Z; 0: as sheet_none. */
void sheet_time(struct sheet *sheet, int64_t time_ms);
void sheet_end(struct sheet *sheet);

#endif
