/*
 * history.h - internal interfaces for searching the history by time, by order, or in log order.
 *
 * All changes of a log entry have the entry's ledger time, which never decreases along the log. A
 * binary search can therefore map a time to a log index.
 */
#ifndef LEDGER_HISTORY_H
#define LEDGER_HISTORY_H

#include "state.h"

/*
 * The bounds of a binary search for a time in the log. `before` and `from` are log indexes. Entries
 * up to `before` are earlier than time_ms. Entries from `from` on are at or after time_ms. The
 * entries in between are undecided.
 *
 * Bounds that were found from one stock level's rows are valid for all stock levels. To look up the
 * same time in many stock levels, reuse the struct, so that each search starts with narrower
 * bounds.
 */
struct time_bounds {
    int64_t time_ms;
    uint64_t before;
    uint64_t from;
};

struct time_bounds ledger_time_bounds(const struct ledger *ledger, int64_t time_ms);
/* These functions narrow the bounds. ledger_narrow_by_stock continues until no undecided entry has
 * a history row for `level`. ledger_narrow_by_changes continues until no undecided entry has any
 * history row. Both return false on error. */
[[nodiscard]] bool ledger_narrow_by_stock(struct ledger *ledger, struct stock_key level,
                                          struct time_bounds *bounds, struct error *error);
[[nodiscard]] bool ledger_narrow_by_changes(struct ledger *ledger, struct time_bounds *bounds,
                                            struct error *error);

/* Returns whether the row matches the filter's order id and actor. Rows that record a change to a
 * warehouse itself never match. The caller must check the time range and the filter's warehouse. */
bool ledger_history_matches(const struct ledger_history_filter *filter,
                            const struct history_record *row);

/* Returns false if the stock level's record shows that it has no rows in the filter's range. */
static inline bool ledger_history_may_match(const struct ledger_history_filter *filter,
                                            const struct stock_record *stock)
{
    return stock->updated_ms >= filter->since_ms && stock->created_ms < filter->until_ms;
}

/* The state of a search, shared by history.c, change_search.c and level_search.c. */
struct history_search {
    struct ledger *ledger;
    const struct ledger_history_filter *filter;
    ledger_found_visit visit;
    void *context;
    struct buffer *next_cursor; /* the cursor of the last row examined */
    uint32_t examined;          /* rows examined so far */
    uint32_t max_examined;
    bool ended;  /* the visitor stopped the search */
    bool failed; /* `error` is set */
    struct error *error;
};

/* Counts the row, and passes it to the visitor if it matches. The row's cursor must be in
 * search->next_cursor. Returns false if the search must stop. */
bool ledger_search_examine_row(struct history_search *search, struct stock_key level,
                               const struct history_record *row);
/* ledger_search_stock searches one stock level. ledger_search_changes searches all stock levels, or
 * one order, in log order. ledger_search_levels searches all stock levels in key order, and leaves
 * next_cursor empty unless it reached its work limit. They return false on error. */
bool ledger_search_stock(struct history_search *search, struct bytes cursor);
bool ledger_search_changes(struct history_search *search, struct bytes cursor);
bool ledger_search_levels(struct history_search *search, struct bytes cursor);

#endif
