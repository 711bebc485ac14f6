/*
 * hold_list.h - the open holds of another system: the rows of a table, joined to orders. A row is a
 * line of an order, or a whole order with its lines as a list in a cell.
 *
 * Ownership: the list owns all of it until hold_list_free.
 */
#ifndef CLUSTER_HOLD_LIST_H
#define CLUSTER_HOLD_LIST_H

#include "files/id_table.h"
#include "import.h"

struct held_order {
    uint64_t line; /* of the file: its first */
    size_t first_line;
    size_t line_count;
    uint32_t row_count;
    int64_t end_ms;       /* when the last of its lines ends, of those that tell; 0: none does */
    int64_t ttl_ms;       /* of the others, from the import on; 0: there is none */
    bool is_assumed;      /* the file does not tell the end of some: --ttl does */
    bool may_wait;        /* it did where it comes from, for units that were not there */
    bool may_be_old;      /* the file tells who waits: then it may have, and was held for longer */
    bool is_confirmed;    /* then it has no end */
    bool needs_restoring; /* by restore_holds.c; only an export's orders do */
};

/* What an export says of a line besides its quantity, and how far its import has come. */
struct exported_line {
    int64_t backordered;
    uint64_t queue_index; /* with queue_sub, its place among the backorders */
    uint64_t queue_sub;
    int64_t overcommitted; /* of its stock level */
    int64_t restored;      /* units that the order has in this ledger */
    int64_t planned;       /* the same, once the batch that is being built is applied */
};

struct hold_list {
    struct id_table ids; /* of orders, in the order of the file */
    struct held_order *orders;
    struct id_table skus;
    hf_line *lines;                 /* by order, SKU and warehouse, each there once */
    struct exported_line *exported; /* one for each line; NULL unless the file is our export */
    size_t line_count;
    size_t row_count;
    uint64_t left_out; /* rows of the file that hold nothing any more */
};

/* When the order ends, if it is held from `now_ms` on. */
int64_t held_order_end_ms(const struct held_order *order, int64_t now_ms);

/* False: there are complaints, and nothing is left to free. */
bool hold_list_read(struct hold_list *list, const struct import *import, struct table_file *file,
                    struct complaints *complaints);
void hold_list_free(struct hold_list *list);

#endif
