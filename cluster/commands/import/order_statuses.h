/*
 * order_statuses.h - decides from the statuses in a file of orders which rows are skipped, held or
 * confirmed.
 *
 * In most files, each row has its own status. In Shopify's order export, the first row of an order
 * has the statuses of all its rows, and sorting may have moved that row anywhere. The decision
 * therefore has two steps: one for each row as it is read, and one for each order at the end.
 */
#ifndef CLUSTER_ORDER_STATUSES_H
#define CLUSTER_ORDER_STATUSES_H

#include "import.h"

enum row_action { ROW_SKIP, ROW_HOLD, ROW_CONFIRM };

/* Why a confirmed order may hold units that will never ship. */
enum order_doubt { DOUBT_NONE, DOUBT_REMOVED_LINE, DOUBT_ABANDONED };

/* What applies to all rows of an order. */
struct order_decision {
    bool is_skipped;
    bool is_paid; /* skipped only because --confirm was not given */
    bool is_not_yet_paid;
    enum order_doubt doubt;
    /* Why the units that remain to be shipped are unknown, or NULL if they are known. */
    const char *unknown_remainder;
};

struct order_statuses {
    /* The file's orders, including skipped ones. Without --confirm, they may be missing. */
    struct id_table ids;
    struct noted_rows paid;        /* the rows that were skipped for lack of --confirm */
    struct noted_rows without_sku; /* the unshipped lines of a Shopify export that have no SKU */
    bool is_shopify;               /* only then does order_statuses_decide overrule a row */

    /* private */
    const struct import *import;
    bool has_status_column;
    uint64_t line_without_status; /* the first such line, or 0 */
    struct buffer orders;         /* a struct order_status for each of `ids` */
};

/* Returns false after adding an error if --confirm does not apply to the file. */
bool order_statuses_begin(struct order_statuses *statuses, const struct import *import,
                          const struct table_file *file, struct line_errors *line_errors);
/* Reads the statuses of the current row. */
[[nodiscard]] bool order_statuses_read_row(struct order_statuses *statuses,
                                           const struct table_file *file, enum row_action *action,
                                           struct error *error);
/* Call this instead for a row that an option skips, because it may have its order's statuses. */
[[nodiscard]] bool order_statuses_skip_row(struct order_statuses *statuses,
                                           const struct table_file *file, struct error *error);
/* After the last row, adds an error for each order whose status is missing. */
bool order_statuses_check(const struct order_statuses *statuses, struct line_errors *line_errors);
struct order_decision order_statuses_decide(const struct order_statuses *statuses, const char *id);
void order_statuses_free(struct order_statuses *statuses);

#endif
