/*
 * shopify_orders.h - the layout and the statuses of Shopify's order export.
 *
 * The export has a row for each order line. The statuses of the order are filled in only on its
 * first row, and order_statuses.h applies them to the others.
 */
#ifndef CLUSTER_SHOPIFY_ORDERS_H
#define CLUSTER_SHOPIFY_ORDERS_H

#include "hold_tables.h"

/* Returns true if the file is an order export, whichever layout it is read with. */
bool shopify_orders_detect(const struct table_file *file, const struct column_choices *choices);

/*
 * Returns false and sets `error` if the file is an order export that is about to be misread, for
 * example as a stock list. Call it after opening the file `name` with `form`, whose `headings` must
 * be set. `file` is NULL if no layout fits, and `error` then replaces the advice to use --map.
 */
[[nodiscard]] bool shopify_orders_check_use(const struct table_file *file, const char *name,
                                            const struct table_form *form, bool confirm,
                                            struct error *error);

/* Returns true if the column is read from a cell that only an order's first row fills in. */
bool shopify_orders_is_order_status(const struct table_file *file, enum hold_column column);

enum shopify_order_status {
    SHOPIFY_NO_STATUS, /* the row is not the order's first */
    SHOPIFY_PAID,
    SHOPIFY_NOT_YET_PAID,
    SHOPIFY_PAYMENT_EXPIRED, /* Shopify keeps the units committed until the order is cancelled */
    SHOPIFY_PARTLY_REFUNDED,
    SHOPIFY_CLOSED
};
enum shopify_line_status { SHOPIFY_LINE_PENDING, SHOPIFY_LINE_PARTIAL, SHOPIFY_LINE_CLOSED };

/* These two read the current row of a file with shopify_orders_layout. An unknown status is an
 * error. */
[[nodiscard]] bool shopify_orders_read_order(const struct table_file *file,
                                             enum shopify_order_status *status,
                                             struct error *error);
[[nodiscard]] bool shopify_orders_read_line(const struct table_file *file,
                                            enum shopify_line_status *status, struct error *error);

/* Returns true if the current row has a positive outstanding balance. A line that was removed from
 * a paid order seems to stay pending in the export, and its price becomes that balance. */
bool shopify_orders_has_balance(const struct table_file *file);

#endif
