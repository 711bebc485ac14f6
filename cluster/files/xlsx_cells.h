/*
 * xlsx_cells.h - converts the cells of a sheet to CSV, using the workbook's shared strings and
 * number formats. Each set of handlers takes a struct xlsx_cells as its `user`.
 */
#ifndef CLUSTER_XLSX_CELLS_H
#define CLUSTER_XLSX_CELLS_H

#include "csv.h"
#include "xlsx.h"
#include "xlsx_ranges.h"

/* A cell that is merged over several rows. */
struct merged_cell {
    uint64_t top;
    uint64_t bottom;
    struct buffer field; /* its value as CSV; empty if it has none */
    struct xlsx_cell description;
};

struct xlsx_cells {
    bool counts_from_1904; /* true if the workbook uses the 1904 date system */
    /* True if the program that wrote the workbook may have stored 0 in place of each formula's
     * result. */
    bool is_uncalculated;
    struct buffer csv; /* the output, which the caller consumes and clears */
    /* The sheet's merged cells and its rows of totals. The caller may fill this in after
     * xlsx_cells_rewind. */
    struct xlsx_ranges ranges;

    /* private */
    struct buffer strings;     /* the shared strings, concatenated */
    struct buffer string_ends; /* one uint32_t per string: its end offset in `strings` */
    struct buffer formats;     /* the workbook's custom number formats */
    struct buffer codes;       /* the NUL-terminated format strings, such as "0.00" */
    struct buffer styles;      /* the number format of each cell style */
    unsigned long exact_style; /* the number of the named style XLSX_EXACT_STYLE, or 0 */
    /* Whether the parser is inside the list of cell styles, a phonetic annotation, or an element
     * whose text is collected. */
    bool in_styles;
    bool in_phonetics;
    bool in_text;
    struct buffer text;    /* the text of the current cell or shared string */
    struct buffer decoded; /* that text without its escapes */
    uint64_t row;          /* the current row, counted from 1 */
    /* The size of the current row's CSV so far. */
    size_t row_bytes;
    size_t column; /* the current column, counted from 1 */
    /* The column that `csv` has reached in this row: the number of commas written, plus 1. */
    size_t written_column;
    /* The cell's type: 'n' for a number, 'b' for a boolean, 's' for a shared string. A cell of any
     * other type, such as 'i' for an inline string, holds its own text. */
    char type;
    /* How to print the cell's number: as a date if negative, or else with this minimum width. */
    int8_t style;
    /* The cell's number format string, or NULL. */
    const char *format;
    bool has_formula;
    bool is_exact;        /* true if the cell has XLSX_EXACT_STYLE */
    size_t filled_column; /* the last column of the row that has its value in `csv`; 0 if none */
    size_t next_range;    /* the first entry of ranges.merged below the current row */
    struct merged_cell merged[CSV_FIELDS]; /* the latest merged cell of each column */
    size_t merged_columns;                 /* the last column that has had a merged cell */
    /* The data for xlsx_cells_describe, in sheet order. There is one struct described_cell for each
     * cell that holds a number or a date, or that repeats a merged cell's value. */
    struct buffer described;
    size_t first_described; /* the first entry of `described` in or after `entered_row` */
    uint64_t entered_row;   /* the row that xlsx_cells_enter_row selected */
};

extern const struct xml_handlers xlsx_string_handlers;
extern const struct xml_handlers xlsx_style_handlers;
extern const struct xml_handlers xlsx_sheet_handlers;

/* Resets the state. Call this before parsing each sheet. */
void xlsx_cells_rewind(struct xlsx_cells *cells);
/* xlsx_cells_enter_row selects a row, and xlsx_cells_describe then describes a cell of that row.
 * See xlsx_enter_row and xlsx_cell_at. Columns are counted from 1. */
void xlsx_cells_enter_row(struct xlsx_cells *cells, uint64_t row);
struct xlsx_cell xlsx_cells_describe(const struct xlsx_cells *cells, size_t column);
void xlsx_cells_free(struct xlsx_cells *cells);

#endif
