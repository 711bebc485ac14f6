/*
 * xlsx_grid.h - builds the XML of one worksheet (ECMA-376), cell by cell.
 *
 * Texts are inline strings, so that nothing grows with the number of rows, and no text can become a
 * formula. A text that CSV would guard (see cell.h) has the cell style XLSX_EXACT_STYLE instead,
 * which spreadsheet programs keep and the reader takes for a guard.
 */
#ifndef CLUSTER_XLSX_GRID_H
#define CLUSTER_XLSX_GRID_H

#include "base/bytes.h"

constexpr size_t XLSX_GRID_COLUMNS = 64;

/* The part xl/styles.xml, to which the cells refer. */
extern const char xlsx_grid_styles[];

/* Must be zero-initialized. */
struct xlsx_grid {
    struct buffer xml;   /* the rows; the caller may consume and clear it between two rows */
    uint64_t rows;       /* the number of complete rows */
    uint64_t text_bytes; /* what its texts take as shared strings, at most */
    const char *problem; /* the exceeded limit of a spreadsheet, or nullptr */

    /* private */
    size_t column;
    struct buffer row_number; /* empty until the row has a cell */
    struct {
        uint8_t width;
        bool has_text;
        bool has_numbers;
    } columns[XLSX_GRID_COLUMNS];
};

enum xlsx_number_style : uint8_t { XLSX_WHOLE, XLSX_DECIMAL, XLSX_PERCENT };

/* Each of these adds one cell. A row has at most XLSX_GRID_COLUMNS. */
void xlsx_grid_heading(struct xlsx_grid *grid, const char *text);
void xlsx_grid_text(struct xlsx_grid *grid, struct bytes text);
/* `digits` is a number in the syntax of JSON. A whole number with more digits than a spreadsheet
 * keeps becomes text. */
void xlsx_grid_number(struct xlsx_grid *grid, const char *digits, enum xlsx_number_style style);
/* A date cell has no zone, so it gets the local time, rounded down to a second. */
void xlsx_grid_time(struct xlsx_grid *grid, int64_t time_ms);
/* Anything but a day such as 2026-12-31 becomes text. */
void xlsx_grid_date(struct xlsx_grid *grid, const char *text);
void xlsx_grid_blank(struct xlsx_grid *grid);

void xlsx_grid_end_row(struct xlsx_grid *grid);

/* Append the XML that precedes and follows the rows. The columns fit the rows added so far. */
void xlsx_grid_append_start(const struct xlsx_grid *grid, bool has_header, struct buffer *out);
void xlsx_grid_append_end(struct buffer *out);

void xlsx_grid_free(struct xlsx_grid *grid);

#endif
