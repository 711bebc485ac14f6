/*
 * hold_list.h - reads a file of open holds and groups its rows into orders. A row is either one
 * order line, or a whole order with a JSON array of its lines in one cell.
 *
 * Ownership: the list owns its orders, lines and ids until hold_list_free.
 */
#ifndef CLUSTER_HOLD_LIST_H
#define CLUSTER_HOLD_LIST_H

#include "base/id_table.h"
#include "import.h"
#include "order_statuses.h"

struct hold_terms;

struct held_order {
    uint64_t line;     /* the file line of the order's first row */
    size_t first_line; /* the index of the order's first line in hold_list.lines */
    size_t line_count;
    uint32_t row_count;
    int64_t end_ms; /* the latest expiry time of its rows; 0 if none has one */
    /* The longest time to live among the rows that have no expiry time, or 0 if there are no such
     * rows. It starts at the time of the import. */
    int64_t ttl_ms;
    bool is_assumed;       /* true if --ttl determines the expiry of some row */
    bool allows_backorder; /* true if some row has backordered units */
    /* True if some row has a `backordered` value, even 0. The order may then once have been a
     * backorder. Its maximum duration comes from the ledger setting `longest_hold`, whereas other
     * orders use the setting `longest_ttl`. */
    bool may_have_backordered;
    bool is_confirmed;    /* a confirmed order does not expire */
    bool is_not_yet_paid; /* true if it is confirmed although its payment is outstanding */
    /* The import resets this if the order turns out to be refused, closed or already corrected. */
    enum order_doubt doubt;
    /* Why the units that remain to be shipped are unknown, or NULL. Such an order is never sent. */
    const char *unknown_remainder;
    /* True if restore_holds.c must send the order. Set only if the file is an export. */
    bool needs_restoring;
    struct hold_terms *terms; /* the channel and purchase limits; NULL if it has none */
};

/* The additional columns that an export has for an order line, and the line's import progress. */
struct exported_line {
    int64_t backordered;
    uint64_t queue_index; /* with queue_sub, the position in the backorder queue */
    uint64_t queue_sub;
    int64_t overcommitted; /* the overcommitted units of the line's stock level */
    int64_t restored;      /* the units that the order already has in this ledger */
    int64_t planned;       /* the value of `restored` after the current batch is applied */
};

struct hold_list {
    struct id_table ids; /* the order ids, in file order */
    struct held_order *orders;
    struct id_table skus;
    hf_line *lines;                 /* sorted by order, SKU and warehouse, without duplicates */
    struct exported_line *exported; /* one for each line; NULL unless the file is an export */
    size_t line_count;
    size_t row_count;
    uint64_t left_out;      /* the number of skipped rows, which hold no units */
    struct noted_rows paid; /* the skipped rows that may be paid but not shipped */
    /* With --confirm: the orders of which all rows are skipped, and the units of all skipped rows.
     */
    uint64_t skipped_orders;
    double skipped_units;
};

/* Returns the order's expiry time if it is imported at `now_ms`. */
int64_t held_order_end_ms(const struct held_order *order, int64_t now_ms);

/* Reads and validates the file. On failure, adds the errors to `line_errors` and returns false,
 * with nothing left to free. */
bool hold_list_read(struct hold_list *list, const struct import *import, struct table_file *file,
                    struct line_errors *line_errors);
void hold_list_free(struct hold_list *list);

#endif
