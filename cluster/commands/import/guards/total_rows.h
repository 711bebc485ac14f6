/*
 * total_rows.h - detects rows of totals in a stock list or a count sheet, so that they are not
 * imported as SKUs.
 *
 * A total is recognized by its label, such as "Total". A total with an unknown label is recognized
 * if both of these hold:
 * - Its quantity equals the sum of the rows above it, the sum of the rows below it, or the number
 *   of rows above it.
 * - Its traits differ from those of the other rows. A row's traits are the kinds of character in
 *   its SKU, and which of its cells are filled.
 */
#ifndef CLUSTER_TOTAL_ROWS_H
#define CLUSTER_TOTAL_ROWS_H

#include "files/line_errors.h"
#include "files/table_file.h"

struct seen_traits {
    uint64_t present; /* a bit mask of the traits that at least one row has */
    uint64_t absent;  /* a bit mask of the traits that at least one row lacks */
};

/* The detector's state. To initialize it, set the two columns and zero the rest. */
struct total_rows {
    size_t sku_column;
    size_t quantity_column;

    /* private */
    /* Three sums that a total row may equal. `all` covers every row so far. `ordinary` omits the
     * rows that look like totals. `section` covers the ordinary rows since the last total or
     * skipped row. */
    struct running_sum {
        uint64_t units; /* in millionths */
        uint64_t rows;  /* the number of rows whose quantity is not 0 */
    } all, ordinary, section;
    struct seen_traits ordinary_traits;
    /* The rows that may be totals. total_rows_report makes the final decision. */
    struct buffer suspects;
    uint64_t last_line;

    /* The state for finding totals that are placed above their rows, as in a pivot table. A head is
     * a row that may be such a total, and its members are the rows below that add up to it. */
    struct buffer heads;
    /* The quantity of the last head, or 0 once its members add up to that quantity. */
    uint64_t open_head_units;
    struct running_sum members;
    struct seen_traits member_traits;
    bool has_group; /* true if some head is the sum of several members */

    /* The state for finding a footer that gives the number of rows, such as "Number of items". */
    uint64_t ordinary_rows;
    struct buffer footer; /* the suspected footer row, if there is one */
    struct seen_traits traits_above_footer;
};

/* Returns false and sets `error` if the current row's SKU is a label such as "Total". */
[[nodiscard]] bool total_rows_check_label(struct total_rows *totals, const struct table_file *file,
                                          struct error *error);
/* Examines the structure of the current row. */
void total_rows_add(struct total_rows *totals, const struct table_file *file);
/* Call this for a row that --skip-rows names, so that the heads of later groups are still found. */
void total_rows_add_skipped(struct total_rows *totals, const struct table_file *file);
/* Starts a new section. Call this for each skipped row, because that row may be a subtotal. */
void total_rows_end_section(struct total_rows *totals);
/* After the last row, adds an error for each row that looks like a total. */
void total_rows_report(const struct total_rows *totals, const struct table_file *file,
                       struct line_errors *line_errors);
void total_rows_free(struct total_rows *totals);

#endif
