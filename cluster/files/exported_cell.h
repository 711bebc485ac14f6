/*
 * exported_cell.h - the column `exported` of a stock export. It records the row's values at the
 * time of the export, so that an import can tell which cells were edited.
 *
 * The cell is a URL query string that begins with the SKU and omits zeros and empty texts, such as
 * sku=MUG&warehouse=1&version=3&on_hand=40&available=0. Only `available` is written if it is 0,
 * because older exports lack it. console/imports/exported.js writes it too.
 */
#ifndef CLUSTER_EXPORTED_CELL_H
#define CLUSTER_EXPORTED_CELL_H

#include "base/bytes.h"

#define EXPORTED_NUMBERS(X)                                                                        \
    X(warehouse)                                                                                   \
    X(created)  /* the stock level's creation time, which differs in another ledger */             \
    X(observed) /* the time of its newest observation */                                           \
    X(version)                                                                                     \
    X(on_hand)                                                                                     \
    X(other_rows) /* in an export by lot, the units in the stock level's other rows */             \
    X(low_stock_threshold)                                                                         \
    X(safety_stock)                                                                                \
    X(backorder_limit)                                                                             \
    X(damaged)                                                                                     \
    X(inspection)                                                                                  \
    X(retired)                                                                                     \
    X(shortfall)                                                                                   \
    X(recalled)                                                                                    \
    X(min_shelf_life)                                                                              \
    X(shipping_window)                                                                             \
    X(lots_required)

struct exported_cell {
    struct bytes sku;
    struct bytes lot;
    struct bytes name;
#define X(key) int64_t key;
    EXPORTED_NUMBERS(X)
#undef X
    bool has_available;
    int64_t available;
};

/* Returns false for an empty cell, and for another system's column of the same name. */
static inline bool cell_is_exported(struct bytes text)
{
    return bytes_begin_with(text, BYTES_LITERAL("sku="));
}

void exported_cell_append(struct buffer *out, const struct exported_cell *cell);

/* Returns false if the text is damaged; `cell` then has the values before the damage. Its texts are
 * stored in `texts`, and are valid until its next use. Unknown keys are skipped. */
bool exported_cell_parse(struct bytes text, struct buffer *texts, struct exported_cell *cell);

#endif
