/*
 * lot_queries.h - lists lots (production batches), their units in each stock level, and their
 * movements.
 *
 * Each list continues after `cursor` until the visitor returns false. One call examines a bounded
 * number of records, and sets `next_cursor` as ledger_list_orders does. A visitor must not call the
 * ledger. The visitor's arguments are valid only during the visit.
 */
#ifndef LEDGER_LOT_QUERIES_H
#define LEDGER_LOT_QUERIES_H

#include "ledger/ledger.h"
#include "ledger/lot.h"

/* Returns the cost of including an encoded list of lots in a page of results. A query has a budget
 * of records to examine per page, and each lot is charged as two records. This bounds both the work
 * for a page and the page's size. */
static inline uint32_t lot_list_page_cost(struct bytes list)
{
    struct lot_units item;
    uint32_t count = 0;
    for (struct reader in = reader_of(list); lot_units_next(&in, &item);) {
        count++;
    }
    return 2 * count;
}

/* A member that is 0 or empty does not restrict the list. */
struct lot_filter {
    struct bytes sku;
    struct bytes sku_prefix;
    uint32_t warehouse; /* ignored by ledger_list_lots */
    struct bytes lot;
    /* Lets ledger_list_lot_stock omit the stock levels that have no lot, which is much cheaper. */
    bool needs_lots;
    struct ledger_level_set levels; /* only for ledger_list_lot_stock */
};

[[nodiscard]] bool ledger_get_lot(struct ledger *ledger, struct bytes sku, struct bytes lot,
                                  struct lot_record *record, bool *found, struct error *error);

/* Lists lots by SKU and then by id, including those without units. */
typedef bool (*ledger_lot_visit)(void *context, struct bytes sku, struct bytes lot,
                                 const struct lot_record *record, struct bytes cursor);
[[nodiscard]] bool ledger_list_lots(struct ledger *ledger, const struct lot_filter *filter,
                                    struct bytes cursor, ledger_lot_visit visit, void *context,
                                    struct buffer *next_cursor, struct error *error);

struct stocked_lot {
    struct lot_balance balance;
    struct lot_record record;
};

/* A stock level, with those of its lots that match the filter. The lots are sorted by expiry,
 * earliest first. A lot is included only if it has units, or if orders hold units of that specific
 * lot. */
struct lot_stock {
    struct stock_key level;
    const struct stock_record *stock;
    uint32_t count;
    struct stocked_lot lots[LIMIT_LEVEL_LOTS];
};

/* Lists the stock levels that track lots (stock_record.has_lots). A level is listed even if none of
 * its lots matches the filter. */
typedef bool (*ledger_lot_stock_visit)(void *context, const struct lot_stock *stock,
                                       struct bytes cursor);
[[nodiscard]] bool ledger_list_lot_stock(struct ledger *ledger, const struct lot_filter *filter,
                                         struct bytes cursor, ledger_lot_stock_visit visit,
                                         void *context, struct buffer *next_cursor,
                                         struct error *error);

/* Lists the history rows that involve filter->lot, by stock level and then in log order. All other
 * lots are removed from each row's `lots`. */
[[nodiscard]] bool ledger_trace_lot(struct ledger *ledger, const struct lot_filter *filter,
                                    struct bytes cursor, ledger_found_visit visit, void *context,
                                    struct buffer *next_cursor, struct error *error);

#endif
