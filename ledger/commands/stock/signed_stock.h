/*
 * signed_stock.h - the arithmetic of a stock level from ledger version 5 on.
 *
 * Terms:
 * - An observation is a report of the units on hand, such as a stock count.
 * - A feed row is an observation imported from another system. It "makes a correction" if it
 *   differs from the ledger's quantity.
 * - A movement adds or removes units, as a sale does.
 * - A mark is the number of units in one unsellable condition, such as `damaged`.
 * - The shortfall is the amount by which the quantity is below zero.
 *
 * The quantity of a stock level is its newest observation plus the movements that occurred after
 * it, and may be negative. Each mark, such as `damaged`, is the sum of its own movements. Readers
 * see these numbers capped: on_hand is the positive part of the quantity, and the marks never
 * exceed on_hand. The stock record keeps the parts that the caps hide in struct stock_observed.
 *
 * The functions here are pure. A command converts a stock record to a struct signed_stock, applies
 * a movement or an observation to it, and caps the result again.
 */
#ifndef LEDGER_COMMANDS_STOCK_SIGNED_STOCK_H
#define LEDGER_COMMANDS_STOCK_SIGNED_STOCK_H

#include "ledger/record.h"
#include "numbers.h"

struct signed_stock {
    int64_t quantity;
    int64_t marks[STOCK_MARK_COUNT];
    struct stock_observed observed;
    /* The time of the newest observation, as stock_observed_ms returns it. Unlike observed.time_ms,
     * which may be 0, it is always filled in. */
    int64_t observed_ms;
};

struct movement {
    struct stock_quantities change;
    int64_t time_ms; /* when it occurred */
    bool is_late;    /* it is being recorded later than time_ms */
    /* True if the movement was approved. It then changes the quantity even if it occurred before a
     * feed row that made no correction. */
    bool is_approved;
    int64_t confirmed_ms; /* when the movement's order was confirmed (see history_record) */
};

/* What a movement did to a stock level. */
struct movement_effect {
    bool is_included; /* an observation already reflected the movement */
    int64_t quantity; /* the change of the signed quantity */
    int64_t marked;   /* the change of all marks together */
    /* True if the movement shows that a later feed row did make a correction. For example, the
     * ledger and a feed row both had 10 units at noon. Then a sale of 2 units at 11:00 is reported.
     * The ledger should have had 8 at noon, so the row now counts as a correction from 8 to 10. */
    bool promotes_feed;
};

/* Returns whether the caps hide a part of the stock level's quantity or marks. */
static inline bool stock_has_hidden_units(const struct stock_record *stock)
{
#define X(name, unused) | stock->observed.marks[STOCK_MARK_##name].hidden
    return (stock->observed.shortfall STOCK_MARKS(X, )) != 0;
#undef X
}

/* Returns whether on_hand is based on an observation that excluded the units of a confirmed order.
 * In that case, the ledger has added those units to the reported quantity. confirmed_ms is when the
 * order was confirmed. */
bool stock_observation_added_order(const struct stock_record *stock, int64_t confirmed_ms);

/* Builds a signed_stock from the capped quantities in `visible` and the hidden parts in
 * `observed`. */
struct signed_stock signed_stock_from(struct stock_quantities visible,
                                      const struct stock_observed *observed, int64_t observed_ms);
struct signed_stock signed_stock_of(const struct stock_record *stock);

/* Applies a movement, except for the part that an observation already includes. */
struct movement_effect signed_stock_move(struct signed_stock *stock,
                                         const struct movement *movement);

/* Returns the terms of the observation that on_hand is based on. */
struct net_terms observed_net_terms(const struct stock_observed *observed);
/* Returns how a movement that an observation included changes the units that were added to that
 * observation. Ignores blocked lots and assumed marks. */
int64_t net_terms_revision(const struct net_terms *terms, int64_t observed_ms,
                           const struct movement *movement);

/* Raises negative marks to 0. `net_of` has the observation's NET_OF flags, which name the kinds of
 * units that it excluded. If it excluded unsellable units, the quantity is raised by the same
 * amount as the marks. Returns the increase of the quantity. */
int64_t signed_stock_assume_marks(struct signed_stock *stock, int64_t net_of);
/* Caps the stock level for readers. Sets on_hand and the marks in `visible`, and stores the hidden
 * parts in stock->observed. The shortfall is at least minimum_shortfall. */
void signed_stock_cap(struct signed_stock *stock, int64_t minimum_shortfall, int64_t now_ms,
                      struct stock_quantities *visible);

/* Returns the units that were removed from the marks because observations found too few units. */
int64_t signed_stock_missing_marks(const struct signed_stock *stock);

/* Adds up to `units` of the removed units (see signed_stock_missing_marks) back to the marks. Adds
 * the resulting changes to `effect`. */
void signed_stock_restore_marks(struct signed_stock *stock, int64_t units,
                                struct movement_effect *effect);

/* Resolves the conflict that arises if a feed row agreed with the ledger, and a movement from
 * before that row is reported afterwards. If feed_wins is set, the row is treated as an observation
 * that made a correction. Otherwise on_hand is no longer based on the row. */
void observed_resolve_feed_conflict(struct stock_observed *observed, bool feed_wins);

/* Returns the marked units that exceed on_hand. */
static inline int64_t observed_hidden_marks(const struct stock_observed *observed)
{
    int64_t units = 0;
    for (int i = 0; i < STOCK_MARK_COUNT; i++) {
        units += observed->marks[i].hidden;
    }
    return units;
}

static inline bool observed_assumptions_differ(const struct stock_observed *a,
                                               const struct stock_observed *b)
{
    bool differ = false;
    for (int i = 0; i < STOCK_MARK_COUNT; i++) {
        differ = differ || a->marks[i].assumed != b->marks[i].assumed;
    }
    return differ;
}

/* Returns a mark without the units that the ledger added to keep it from becoming negative. */
static inline int64_t signed_stock_reported_mark(const struct signed_stock *stock, int mark)
{
    return stock->marks[mark] - larger(stock->observed.marks[mark].assumed, 0);
}

#endif
