/*
 * xlsx_ranges.h - finds a sheet's merged cells, and the rows in which its tables show totals.
 *
 * A cell does not state that it is merged or is a total. Tables are described in separate files
 * within the XLSX archive, and merged ranges are listed after the sheet's last row. The sheet is
 * therefore parsed one extra time, before its rows are read.
 */
#ifndef CLUSTER_XLSX_RANGES_H
#define CLUSTER_XLSX_RANGES_H

#include "xlsx_part.h"

/* Rows and columns are counted from 1. */
struct xlsx_range {
    uint32_t left;
    uint32_t top;
    uint32_t right;
    uint32_t bottom;
};

/* Each buffer is an array of struct xlsx_range. Zero-initialize this struct before use. */
struct xlsx_ranges {
    struct buffer merged; /* only ranges that span several rows, sorted by their top row */
    struct buffer totals;
};

[[nodiscard]] bool xlsx_ranges_read(struct xlsx_ranges *ranges, struct xlsx_archive *archive,
                                    const char *sheet_path, struct error *error);
bool xlsx_ranges_is_total(const struct xlsx_ranges *ranges, uint64_t row, size_t column);
void xlsx_ranges_free(struct xlsx_ranges *ranges); /* leaves it empty */

/* Consumes the letters of an address such as AB12, and returns their column: A is 1, and AA is 27.
 * Returns 0 if there are none. */
uint32_t xlsx_take_column(const char **address);

#endif
