/*
 * xlsx_cells.h - converts the cells of a sheet to CSV, using the workbook's shared strings and
 * number formats. Each set of handlers takes a struct xlsx_cells as its `user`.
 */
#ifndef CLUSTER_XLSX_CELLS_H
#define CLUSTER_XLSX_CELLS_H

#include "xlsx_part.h"

struct xlsx_cells {
    bool counts_from_1904; /* true if the workbook uses the 1904 date system */
    /* True if the program that wrote the workbook stored 0 in place of each formula's result. */
    bool is_uncalculated;
    struct buffer csv; /* the output, which the caller consumes and clears */

    /* private */
    struct buffer strings;     /* the shared strings, concatenated */
    struct buffer string_ends; /* one uint32_t per string: its end offset in `strings` */
    struct buffer formats;     /* the workbook's custom number formats */
    struct buffer styles;      /* one int8_t per cell style: how it formats a number */
    bool in_styles;
    bool in_phonetics;
    bool in_text;
    struct buffer text; /* the text of the current cell or shared string */
    uint64_t row;       /* the current row, counted from 1 */
    size_t row_bytes;
    size_t column;         /* the current column, counted from 1 */
    size_t written_column; /* the last column that was written to `csv` */
    /* The cell's type: 'n' for a number, 'b' for a boolean, 's' for a shared string. A cell of any
     * other type, such as 'i' for an inline string, holds its own text. */
    char type;
    int8_t style;
    bool has_formula;
};

extern const struct xml_handlers xlsx_string_handlers;
extern const struct xml_handlers xlsx_style_handlers;
extern const struct xml_handlers xlsx_sheet_handlers;

/* Resets the state. Call this before parsing each sheet. */
void xlsx_cells_rewind(struct xlsx_cells *cells);
void xlsx_cells_free(struct xlsx_cells *cells);

#endif
