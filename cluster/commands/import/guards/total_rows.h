/*
 * total_rows.h - stops a stock list or a count if a row is a total rather than a SKU.
 *
 * A total is recognized by its label, such as "Total". In any language, it is also recognized by
 * its structure: its quantity is the sum of the rows above or below it, or the number of rows above
 * it, and it looks unlike the other rows.
 */
#ifndef CLUSTER_TOTAL_ROWS_H
#define CLUSTER_TOTAL_ROWS_H

#include "files/line_errors.h"
#include "files/table_file.h"

struct seen_traits {
    uint64_t present; /* in some row */
    uint64_t absent;  /* from some row */
};

/* Set the two columns, and zero the other members. */
struct total_rows {
    size_t sku_column;
    size_t quantity_column;

    /* private */
    /* Three sums that a total row may equal. `all` covers every row so far. `ordinary` omits the
     * rows that look like totals. `section` covers the ordinary rows since the last total or
     * skipped row. */
    struct running_sum {
        uint64_t units;
        uint64_t rows; /* the number of rows whose quantity is not 0 */
    } all, ordinary, section;
    struct seen_traits ordinary_traits;
    struct buffer suspects;
    uint64_t last_line;

    /* For totals above their rows. A head is a row that may be the sum of the members below it. */
    struct buffer heads;
    uint64_t open_head_units; /* 0 if the members of the last head are complete */
    struct running_sum members;
    struct seen_traits member_traits;
    bool has_group; /* true if some head is the sum of several members */

    /* For a footer such as "Number of items". */
    uint64_t ordinary_rows;
    struct buffer footer; /* at most one suspect */
    struct seen_traits traits_above_footer;
};

/* Returns false and sets `error` if the current row's SKU is a label such as "Total". */
bool total_rows_check_label(struct total_rows *totals, const struct table_file *file,
                            struct error *error);
/* Examines the structure of the current row. */
void total_rows_add(struct total_rows *totals, const struct table_file *file);
/* Call this for a row that --skip-rows names, so that the heads of later groups are still found. */
void total_rows_add_skipped(struct total_rows *totals, const struct table_file *file);
/* Call this for a row that is skipped, because it may be a subtotal. */
void total_rows_end_section(struct total_rows *totals);
/* After the last row, adds an error for each row that looks like a total. */
void total_rows_report(const struct total_rows *totals, const struct table_file *file,
                       struct line_errors *line_errors);
void total_rows_free(struct total_rows *totals);

#endif
