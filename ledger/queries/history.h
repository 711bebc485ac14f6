/*
 * history.h - finding rows of the history: by time, by order, in the order of the log. Private to
 * the files that read it.
 *
 * All changes of an entry have its ledger time, which never runs back: so a time has a place among
 * log indexes, and is found there by halving.
 */
#ifndef LEDGER_HISTORY_H
#define LEDGER_HISTORY_H

#include "state.h"

/* Where a time lies in the log. Entries up to `before` were made before it, and those from `from`
 * on at that time or later; those in between are not known yet. Each row that is seen on the way
 * narrows it, whatever its stock: who looks for one time in many stocks keeps it. */
struct time_place {
    int64_t time_ms;
    uint64_t before;
    uint64_t from;
};

struct time_place ledger_time_place(const struct ledger *ledger, int64_t time_ms);
/* Narrows it until no row of the stock lies in between, or no change at all. */
bool ledger_place_in_stock(struct ledger *ledger, struct stock_key level, struct time_place *place,
                           struct error *error);
bool ledger_place_in_changes(struct ledger *ledger, struct time_place *place, struct error *error);

/* Does the row belong to the answer? Its time is the caller's to look at. */
bool ledger_history_is_meant(const struct ledger_history_filter *filter,
                             const struct history_record *row);

/* A search under way, by the one file or the other. */
struct history_search {
    struct ledger *ledger;
    const struct ledger_history_filter *filter;
    ledger_found_visit visit;
    void *context;
    struct buffer *stopped; /* the cursor of the last row that was looked at */
    uint32_t looked;        /* rows */
    uint32_t looked_most;
    bool ended;  /* by the visitor */
    bool failed; /* with words in the error */
    struct error *error;
};

/* Shows the row if it is meant; its cursor is in search->stopped. False: the search ends here. */
bool ledger_search_looks(struct history_search *search, struct stock_key level,
                         const struct history_record *row);
/* Of one stock; of all, or of an order, in the order of the log. False: it has failed. */
bool ledger_search_stock(struct history_search *search, struct bytes cursor);
bool ledger_search_changes(struct history_search *search, struct bytes cursor);

/* ---- stock_walk.c: what is asked of many stocks, one after the other ---- */

/* May call the store. False: the walk ends after this stock. */
typedef bool (*stock_walk_visit)(void *context, struct bytes sku, uint32_t warehouse,
                                 const struct stock_record *stock, struct bytes cursor);
struct stock_walk {
    struct ledger *ledger;
    stock_walk_visit visit;
    void *context;
    bool ended; /* by the visitor */
    struct error *error;
};
/* From after the cursor on; its letter is the list's. */
bool ledger_walk_stocks(struct stock_walk *walk, uint8_t letter, struct bytes cursor);

#endif
