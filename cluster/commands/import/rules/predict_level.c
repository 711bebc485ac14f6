/*
 * predict_level.c - predicts how one row of an imported stock list would change a stock level.
 *
 * `stock` is the current stock level, `observed` is the row, and `level` is the prediction.
 * - Marked units are those that are damaged or under inspection.
 * - The shortfall is the amount by which the stock is below zero while on_hand shows 0.
 * - observed->net says which units the file's sender has already subtracted (--net-of).
 *   level->found is the row's quantity with those units added back.
 */
#include "predict_level.h"

#include <stdlib.h>

#include "base/quantities.h"

static int64_t positive_part(int64_t number)
{
    return number > 0 ? number : 0;
}

/* Returns NULL if the new quantity can be predicted. Otherwise the ledger would correct the
 * quantity by an amount that `stock` does not show, and the result describes that correction for
 * the user. */
static const char *describe_unknown_correction(const hf_v1_stock *stock,
                                               const struct observed_level *observed,
                                               int64_t marked)
{
    const struct net_figure *net = &observed->net;
    if (observed->as_of_ms != 0 && stock->updated_at_ms > observed->as_of_ms) {
        return "plus the movements since";
    }
    if (net->backordered && stock->backordered > 0) {
        return "plus the backorders that are confirmed";
    }
    if (net->orders_until_ms != 0 && stock->updated_at_ms > net->orders_until_ms &&
        stock->confirmed > 0) {
        return "minus the orders confirmed after --orders-until";
    }
    if (net->unsellable && stock->has_lots &&
        ((stock->blocked > 0 && marked > 0) || marked < STOCK_UNSELLABLE(stock))) {
        return "corrected for the marked units of blocked lots";
    }
    return NULL;
}

/* Subtracts as many units as possible from both *mark and *missing, without making either
 * negative. */
static void shrink_mark(int64_t *mark, int64_t *missing)
{
    int64_t units = *mark < *missing ? *mark : *missing;
    *mark -= units;
    *missing -= units;
}

/* Lowers the damaged and inspection quantities until their sum is at most on_hand. This takes two
 * steps:
 * 1. Lower the quantities that the row does not state. These units lose their marks.
 * 2. Lower the quantities that the row states. The ledger only hides these units, and remembers
 *    their marks.
 *
 * Returns the number of units that lose their marks in step 1. */
static int64_t fit_marks(struct level_prediction *level, const struct observed_level *observed)
{
    const int64_t excess = positive_part(STOCK_UNSELLABLE(level) - level->on_hand);
    int64_t missing = excess;
#define X(name, unused)                                                                            \
    if (observed->name == MARK_NOT_STATED) {                                                       \
        shrink_mark(&level->name, &missing);                                                       \
    }
    STOCK_MARKS(X, )
#undef X
    int64_t removed = excess - missing;
#define X(name, unused) shrink_mark(&level->name, &missing);
    STOCK_MARKS(X, )
#undef X
    return removed;
}

static hf_verdict verdict_of(const struct ledger_rules *rules, const hf_v1_stock *stock,
                             const struct observed_level *observed,
                             const struct level_prediction *level)
{
    bool is_large =
        rules->largest_adjustment != 0 && llabs(level->size) > rules->largest_adjustment;
    if (is_large && !rules->larger_adjustments_wait) {
        return HF_LIMIT_EXCEEDED;
    }
    if (observed->as_of_ms == 0 &&
        (level->on_hand != stock->on_hand || level->blocked > stock->blocked) &&
        positive_part(STOCK_SELLABLE(level) - level->blocked) < stock->reserved) {
        return HF_BELOW_RESERVED;
    }
    return is_large ? HF_AWAITS_APPROVAL : HF_OK;
}

static struct level_prediction unchanged_level(const hf_v1_stock *stock)
{
    struct level_prediction level = {.verdict = HF_OK,
                                     .found = stock->on_hand - stock->shortfall,
                                     .on_hand = stock->on_hand,
                                     .shortfall = stock->shortfall};
#define X(name, unused) level.name = stock->name;
    STOCK_MARKS(X, )
#undef X
    return level;
}

/* Derives the new quantities from level->found. */
static void apply_found(const struct ledger_rules *rules, const hf_v1_stock *stock,
                        const struct observed_level *observed, struct level_prediction *level)
{
    const struct lot_prediction *lots = level->lots;
    level->on_hand = positive_part(level->found);
    level->shortfall = positive_part(-level->found);
    level->size = level->on_hand - stock->on_hand;
    level->removed_marks = fit_marks(level, observed);
    level->changes = level->size != 0 || lots->differs || level->damaged != stock->damaged ||
                     level->inspection != stock->inspection || level->shortfall != stock->shortfall;
    if (rules->larger_adjustments_wait) { /* going from -5 to 0 counts as 5 units */
        level->size += stock->shortfall - level->shortfall;
        if (llabs(lots->largest_change) > llabs(level->size)) {
            level->size = lots->largest_change;
        }
    }
}

struct level_prediction predict_level(const struct ledger_rules *rules, const hf_v1_stock *stock,
                                      const struct observed_level *observed)
{
    static const struct lot_prediction no_lots;
    const struct lot_prediction *lots = observed->lots != NULL ? observed->lots : &no_lots;
    struct level_prediction level = {.verdict = HF_OK,
                                     .lots = lots,
                                     .blocked = lots->is_by_lot ? lots->blocked : stock->blocked};
    if (observed->as_of_ms != 0 && stock->observed_at_ms > observed->as_of_ms) {
        return (struct level_prediction){.verdict = HF_COUNT_STALE};
    }
    if (lots->conflict[0] != '\0') {
        return (struct level_prediction){.verdict = HF_LOT_CONFLICT, .lots = lots};
    }
#define X(name, unused)                                                                            \
    level.name = observed->name != MARK_NOT_STATED ? observed->name : stock->name;
    STOCK_MARKS(X, )
#undef X
    level.found = observed->quantity + (observed->net.confirmed ? stock->confirmed : 0) +
                  (observed->net.unsellable ? STOCK_UNSELLABLE(&level) + stock->blocked : 0) +
                  lots->kept;
    level.unknown = describe_unknown_correction(stock, observed, STOCK_UNSELLABLE(&level));
    if (level.unknown != NULL) {
        return level;
    }
    /* A sender may report 0 instead of a negative quantity. For example, with 2 units in stock and
     * 5 confirmed, it reports 0 instead of -3. Adding the 5 back would invent 3 units. A row that
     * may have been clamped in this way therefore never raises the level. */
    bool may_be_clamped = observed->quantity == 0 && observed->net.confirmed &&
                          !observed->net.backordered && stock->confirmed != 0;
    if (may_be_clamped && level.found > stock->on_hand - stock->shortfall) {
        return unchanged_level(stock);
    }
    apply_found(rules, stock, observed, &level);
    level.verdict = verdict_of(rules, stock, observed, &level);
    return level;
}
