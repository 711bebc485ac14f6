/*
 * xlsx_cells.h - converts the cells of a sheet to CSV, using the workbook's shared strings and
 * number formats. Each set of handlers takes a struct xlsx_cells as its `user`.
 */
#ifndef CLUSTER_XLSX_CELLS_H
#define CLUSTER_XLSX_CELLS_H

#include "xlsx_part.h"

struct xlsx_cells {
    bool counts_from_1904; /* dates do */
    bool is_uncalculated;  /* the writer stored 0 in place of the results of formulas */
    struct buffer csv;     /* output; the caller takes it away */

    /* private */
    struct buffer strings;     /* the shared strings, concatenated */
    struct buffer string_ends; /* uint32_t each */
    struct buffer formats;     /* the workbook's own number formats */
    struct buffer styles;      /* int8_t for each cell style: how it shows a number */
    bool in_styles;
    bool in_phonetics;
    bool in_text;
    struct buffer text; /* of the current cell or shared string */
    uint64_t row;       /* the current one, from 1 */
    size_t row_bytes;
    size_t column;         /* of the current cell, from 1 */
    size_t written_column; /* the last one in the output */
    char type;
    int8_t style;
    bool has_formula;
};

extern const struct xml_handlers xlsx_string_handlers;
extern const struct xml_handlers xlsx_style_handlers;
extern const struct xml_handlers xlsx_sheet_handlers;

/* Before each sheet. */
void xlsx_cells_rewind(struct xlsx_cells *cells);
void xlsx_cells_free(struct xlsx_cells *cells);

#endif
