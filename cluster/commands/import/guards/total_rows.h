/*
 * total_rows.h - stops a stock list or a count if a row is a total rather than a SKU.
 *
 * A total is recognized by its label, such as "Total". In any language, it is also recognized by
 * its structure: its quantity is the sum of the rows above it, and it looks unlike the other rows.
 */
#ifndef CLUSTER_TOTAL_ROWS_H
#define CLUSTER_TOTAL_ROWS_H

#include "files/line_errors.h"
#include "files/table_file.h"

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
    uint64_t some_traits;   /* the traits that some ordinary row has */
    uint64_t absent_traits; /* the traits that some ordinary row lacks */
    struct buffer suspects;
    uint64_t last_line;
};

/* Returns false and sets `error` if the current row's SKU is a label such as "Total". */
bool total_rows_check_label(struct total_rows *totals, const struct table_file *file,
                            struct error *error);
/* Examines the structure of the current row. */
void total_rows_add(struct total_rows *totals, const struct table_file *file);
/* Call this for a row that is skipped, because it may be a subtotal. */
void total_rows_end_section(struct total_rows *totals);
/* After the last row, adds an error for each row that looks like a total. */
void total_rows_report(const struct total_rows *totals, const struct table_file *file,
                       struct line_errors *line_errors);
void total_rows_free(struct total_rows *totals);

#endif
