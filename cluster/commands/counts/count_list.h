/*
 * count_list.h - the validated rows of a count sheet, the file with the results of a stocktake.
 *
 * A SKU that is stored in several places may have several rows in the file. Their quantities are
 * summed, and the earliest of their times of counting applies.
 */
#ifndef CLUSTER_COUNT_LIST_H
#define CLUSTER_COUNT_LIST_H

#include "commands/import/lot_rows.h"

struct count_row {
    uint32_t sku;    /* the index in count_list.skus */
    uint64_t line;   /* the line number in the file */
    int64_t counted; /* the quantity that was found */
    int64_t blocked; /* of those, the units whose unread lot is blocked (count_blocked.h) */
    int64_t counted_at_ms;
    uint32_t warehouse; /* 0 if the row has none */
    uint32_t lots;      /* identifies this SKU's group of lots in count_list.lots */
};

struct count_list {
    struct id_table skus;
    struct count_row *rows; /* one for each SKU */
    size_t row_count;
    size_t capacity;
    struct lot_rows lots;
    char blocked_heading[COLUMN_KEY_BYTES]; /* the first column that named a blocked lot */
};

extern const struct table_layout *const count_layouts[];

/* Reads and validates the file. A row without a time of counting gets import->as_of_ms. If as_of_ms
 * is 0, such a row is an error. On failure, adds the errors to `line_errors` and returns false,
 * with nothing left to free. */
bool count_list_read(struct count_list *list, const struct import *import, struct table_file *file,
                     struct line_errors *line_errors);
void count_list_free(struct count_list *list);

#endif
