/*
 * sku_search.h - finds the SKUs that have a stock level, however their case is spelled.
 */
#ifndef LEDGER_SKU_SEARCH_H
#define LEDGER_SKU_SEARCH_H

#include "ledger/ledger.h"

/* A SKU must match one of the terms. The case of ASCII letters is ignored. */
struct sku_filter {
    const struct bytes *terms;
    size_t term_count; /* at least 1 */
    /* If true, a term is a whole SKU, and only its letters, digits and non-ASCII characters count.
     * Otherwise it is a prefix. */
    bool is_whole;
    struct ledger_level_filter levels;
};

enum sku_step : uint8_t {
    SKU_LISTED, /* skips the SKU's other stock levels */
    SKU_HIDDEN, /* continues with the next stock level */
    SKU_STOP,
};

/* A search from `cursor` begins after the SKU. The visitor must not call the ledger. */
typedef enum sku_step (*ledger_sku_visit)(void *context, struct stock_key level,
                                          struct bytes cursor);

/* Visits the stock levels of the matching SKUs after `cursor`, in key order. If the search reaches
 * its work limit, `next_cursor` receives the cursor to continue from. Fails with ERROR_ARGUMENT if
 * the cursor is invalid. */
[[nodiscard]] bool ledger_search_skus(struct ledger *ledger, const struct sku_filter *filter,
                                      struct bytes cursor, ledger_sku_visit visit, void *context,
                                      struct buffer *next_cursor, struct error *error);

#endif
