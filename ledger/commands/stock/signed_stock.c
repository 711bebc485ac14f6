/*
 * signed_stock.c - the arithmetic of quantities and marks (see signed_stock.h).
 *
 * An observation is a report of the units on hand, such as a count. A movement is a change, such as
 * a sale. A mark is a number of unsellable units, such as `damaged`.
 *
 * A mark equals the value that an observation last stated, plus the movements since then. If a
 * movement has not been reported yet, that sum can be impossible: it may be negative, or exceed the
 * units that an observation found. The ledger then adjusts the mark to a possible value. This
 * adjustment is called an assumption, and is stored in `assumed`. The mark minus `assumed` is
 * always the exact sum.
 *
 * When the missing movement is reported, it replaces the assumption and does not change the mark
 * again. Correct reports therefore give the same marks in whatever order they arrive.
 *
 * For example, 5 units are damaged, and a count finds only 3 units in total. The mark becomes 3,
 * and `assumed` becomes -2. Later, a client reports that 2 damaged units were discarded before the
 * count. The mark stays 3, and `assumed` returns to 0.
 *
 * basis_ms is the time of the observation on which on_hand is based. The net_of flags name the
 * kinds of units that this observation excluded, and that the ledger added back.
 */
#include "commands/stock/signed_stock.h"

#include <assert.h>

/* Returns whether the observation excluded an order that was confirmed at confirmed_ms, so that the
 * ledger added the order's units back. */
static bool order_was_added_back(const struct stock_observed *observed, int64_t basis_ms,
                                 int64_t confirmed_ms)
{
    int64_t until_ms = observed->orders_until_ms != 0 ? observed->orders_until_ms : basis_ms;
    return (observed->net_of & NET_OF_CONFIRMED) != 0 && confirmed_ms <= until_ms;
}

bool stock_observation_added_order(const struct stock_record *stock, int64_t confirmed_ms)
{
    return confirmed_ms != 0 &&
           order_was_added_back(&stock->observed, stock_basis_ms(stock), confirmed_ms);
}

struct signed_stock signed_stock_from(struct stock_quantities visible,
                                      const struct stock_observed *observed, int64_t observed_ms)
{
    struct signed_stock stock = {.quantity = visible.on_hand - observed->shortfall,
                                 .observed = *observed,
                                 .observed_ms = observed_ms};
    for (int i = 0; i < STOCK_MARK_COUNT; i++) {
        stock.marks[i] = *quantities_mark(&visible, i) + observed->marks[i].hidden;
    }
    return stock;
}

struct signed_stock signed_stock_of(const struct stock_record *stock)
{
    return signed_stock_from(stock_quantities_of(stock), &stock->observed,
                             stock_observed_ms(stock));
}

int64_t signed_stock_missing_marks(const struct signed_stock *stock)
{
    int64_t missing = 0;
    for (int i = 0; i < STOCK_MARK_COUNT; i++) {
        missing += larger(-stock->observed.marks[i].assumed, 0);
    }
    return missing;
}

void observed_resolve_feed_conflict(struct stock_observed *observed, bool feed_wins)
{
    assert(observed->basis_ms > observed->time_ms);
    if (feed_wins) {
        observed->time_ms = observed->basis_ms;
    }
    if (observed->newest_ms <= observed->time_ms) {
        observed->newest_ms = 0;
    }
    observed->basis_ms = 0;
}

/* ---- movements ---- */

static int64_t marked_units(const struct signed_stock *stock)
{
    int64_t units = 0;
    for (int i = 0; i < STOCK_MARK_COUNT; i++) {
        units += stock->marks[i];
    }
    return units;
}

/* Adjusts a mark, and records the adjustment as an assumption. */
static void assume(struct signed_stock *stock, int mark, int64_t change)
{
    stock->marks[mark] += change;
    stock->observed.marks[mark].assumed += change;
}

/* Withdraws the assumptions that a late movement makes unnecessary. changes[i] is the amount by
 * which the movement changed mark i. The caller has already applied these changes.
 *
 * An observation that finds too few units does not show which mark lost them, so the ledger had to
 * guess. The units that are still missing after this movement are therefore distributed over the
 * marks again. */
static void withdraw_explained_assumptions(struct signed_stock *stock, const int64_t *changes)
{
    int64_t missing = signed_stock_missing_marks(stock);
    int64_t total_change = 0;
    for (int i = 0; i < STOCK_MARK_COUNT; i++) {
        int64_t withdrawn = clamp(changes[i], 0, larger(stock->observed.marks[i].assumed, 0));
        total_change += changes[i] - withdrawn;
    }
    missing = larger(missing + smaller(total_change, 0), 0);
    for (int i = 0; i < STOCK_MARK_COUNT; i++) {
        int64_t assumed = stock->observed.marks[i].assumed;
        if (assumed > 0) {
            assume(stock, i, -clamp(changes[i], 0, assumed));
            continue;
        }
        int64_t share = clamp(stock->marks[i] - assumed, 0, missing);
        assume(stock, i, -assumed - share);
        missing -= share;
    }
}

/* Raises negative marks to 0, and returns the total increase. A negative mark would cancel out the
 * next damaged units, which would then count as sellable. assumed_ms is set to INT64_MAX as a
 * placeholder, which signed_stock_cap replaces with the current time. */
static int64_t raise_negative_marks(struct signed_stock *stock)
{
    int64_t units = 0;
    for (int i = 0; i < STOCK_MARK_COUNT; i++) {
        if (stock->marks[i] < 0) {
            units -= stock->marks[i];
            assume(stock, i, -stock->marks[i]);
            stock->observed.assumed_ms = INT64_MAX;
        }
    }
    return units;
}

int64_t signed_stock_assume_marks(struct signed_stock *stock, int64_t net_of)
{
    int64_t assumed = raise_negative_marks(stock);
    int64_t added = (net_of & NET_OF_UNSELLABLE) != 0 ? assumed : 0;
    stock->quantity += added;
    return added;
}

/* Applies the movement to the marks, and returns their total change. `is_included` means that an
 * observation already reflects the movement. In that case, a mark is skipped if an observation
 * stated its value at or after the time of the movement. */
static int64_t move_marks(struct signed_stock *stock, const struct movement *movement,
                          bool is_included)
{
    struct stock_quantities change = movement->change;
    int64_t changes[STOCK_MARK_COUNT];
    int64_t before = marked_units(stock);
    for (int i = 0; i < STOCK_MARK_COUNT; i++) {
        bool is_stated = is_included && movement->time_ms <= stock->observed.marks[i].stated_ms;
        changes[i] = is_stated ? 0 : *quantities_mark(&change, i);
        stock->marks[i] += changes[i];
    }
    if (movement->is_late && movement->time_ms <= stock->observed.assumed_ms &&
        quantities_have_marks(change)) {
        withdraw_explained_assumptions(stock, changes);
    }
    (void)raise_negative_marks(stock);
    return marked_units(stock) - before;
}

/* Returns how much a movement changes the quantity if an observation already includes the movement.
 * Normally this is 0. However, the reported figure may have excluded unsellable or confirmed units,
 * which the ledger then added back. The movement can change the number of those units. */
static int64_t change_of_added_units(const struct stock_observed *observed, int64_t basis_ms,
                                     const struct movement *movement, int64_t marked)
{
    int64_t change = (observed->net_of & NET_OF_UNSELLABLE) != 0 ? marked : 0;
    if (order_was_added_back(observed, basis_ms, movement->confirmed_ms)) {
        change += movement->change.confirmed;
        if ((observed->net_of & NET_OF_BACKORDERED) != 0 && movement->confirmed_ms != 0) {
            change += movement->change.backordered;
        }
    }
    return change;
}

struct net_terms observed_net_terms(const struct stock_observed *observed)
{
    struct net_terms terms = {.net_of = observed->net_of};
    if ((observed->net_of & NET_OF_CONFIRMED) != 0) {
        terms.orders_until_ms = observed->orders_until_ms;
    }
    if ((observed->net_of & NET_OF_UNSELLABLE) != 0) {
        terms.guesses = observed->overlap_units != 0 ? NET_GUESSED_OVERLAP : 0;
        terms.assumed_units = -observed->overlap_units;
        terms.assumed_ms = observed->assumed_ms;
        for (int i = 0; i < STOCK_MARK_COUNT; i++) {
            const struct mark_state *mark = &observed->marks[i];
            terms.stated_ms[i] = mark->stated_ms;
            terms.assumed_units += mark->assumed;
        }
    } else if (observed->unnamed_units != 0) {
        terms.guesses = NET_UNNAMED_UNITS;
        terms.assumed_units = observed->unnamed_units - observed->omitted_units;
    }
    return terms;
}

int64_t net_terms_revision(const struct net_terms *terms, int64_t observed_ms,
                           const struct movement *movement)
{
    const struct stock_observed observed = {.net_of = terms->net_of,
                                            .orders_until_ms = terms->orders_until_ms};
    struct stock_quantities change = movement->change;
    int64_t marked = 0;
    for (int i = 0; i < STOCK_MARK_COUNT; i++) {
        marked += movement->time_ms > terms->stated_ms[i] ? *quantities_mark(&change, i) : 0;
    }
    return change_of_added_units(&observed, observed_ms, movement, marked);
}

struct movement_effect signed_stock_move(struct signed_stock *stock,
                                         const struct movement *movement)
{
    struct stock_observed *observed = &stock->observed;
    int64_t basis_ms = observed->basis_ms != 0 ? observed->basis_ms : stock->observed_ms;
    int64_t included_until_ms = movement->is_approved ? stock->observed_ms : basis_ms;
    struct movement_effect effect = {.is_included = movement->is_late &&
                                                    movement->time_ms <= included_until_ms};
    effect.marked = move_marks(stock, movement, effect.is_included);
    int64_t change_if_included = change_of_added_units(observed, basis_ms, movement, effect.marked);
    effect.quantity = effect.is_included ? change_if_included : movement->change.on_hand;
    if (!effect.is_included && (observed->net_of & NET_OF_UNSELLABLE) != 0) {
        /* The observation excluded unsellable units, so the quantity is the reported figure plus
         * the marks. A mark that changes by assumption therefore changes the quantity too. */
        effect.quantity += effect.marked - STOCK_UNSELLABLE(&movement->change);
    }
    stock->quantity += effect.quantity;

    /* A feed row (an imported observation) that made no correction may have agreed with the ledger
     * only because this movement was missing. The row wins such a conflict, unless the movement was
     * approved. */
    bool precedes_unchanged_feed = movement->is_late && movement->time_ms > stock->observed_ms &&
                                   movement->time_ms <= observed->basis_ms;
    if (precedes_unchanged_feed && change_if_included != movement->change.on_hand) {
        effect.promotes_feed = !movement->is_approved;
        observed_resolve_feed_conflict(observed, effect.promotes_feed);
        stock->observed_ms = observed->time_ms;
    }
    return effect;
}

void signed_stock_restore_marks(struct signed_stock *stock, int64_t units,
                                struct movement_effect *effect)
{
    for (int i = STOCK_MARK_COUNT - 1; i >= 0; i--) {
        int64_t restored = clamp(-stock->observed.marks[i].assumed, 0, units);
        int64_t added = (stock->observed.net_of & NET_OF_UNSELLABLE) != 0 ? restored : 0;
        assume(stock, i, restored);
        stock->quantity += added;
        effect->quantity += added;
        effect->marked += restored;
        units -= restored;
    }
}

/* ---- caps ---- */

/* Sets the marks in `visible`, limited so that their sum does not exceed on_hand. Stores each
 * mark's excess in `hidden`. */
static void cap_marks(struct signed_stock *stock, int64_t now_ms, struct stock_quantities *visible)
{
    struct stock_observed *observed = &stock->observed;
    int64_t unmarked = visible->on_hand;
    bool has_assumptions = false;
    (void)raise_negative_marks(stock);
    observed->assumed_ms = smaller(observed->assumed_ms, now_ms);
    /* If on_hand cannot cover all marks, the marks that come first in enum stock_mark are reduced
     * first. The loop therefore assigns units from the last mark to the first. */
    for (int i = STOCK_MARK_COUNT - 1; i >= 0; i--) {
        struct mark_state *state = &observed->marks[i];
        int64_t shown = smaller(stock->marks[i], unmarked);
        *quantities_mark(visible, i) = shown;
        unmarked -= shown;
        state->hidden = smaller(stock->marks[i] - shown, LIMIT_QUANTITY);
        state->assumed = clamp(state->assumed, -LIMIT_QUANTITY, LIMIT_QUANTITY);
        has_assumptions = has_assumptions || state->assumed != 0;
    }
    if (!has_assumptions) {
        observed->assumed_ms = 0;
    }
    observed->restorable_marks =
        smaller(observed->restorable_marks, signed_stock_missing_marks(stock));
    observed->restorable_marks = smaller(observed->restorable_marks, LIMIT_QUANTITY);
}

void signed_stock_cap(struct signed_stock *stock, int64_t minimum_shortfall, int64_t now_ms,
                      struct stock_quantities *visible)
{
    assert(minimum_shortfall >= 0 && minimum_shortfall <= LIMIT_QUANTITY);
    int64_t shortfall = clamp(-stock->quantity, minimum_shortfall, LIMIT_QUANTITY);
    visible->on_hand = clamp(stock->quantity + shortfall, 0, LIMIT_QUANTITY);
    stock->observed.shortfall = shortfall;
    stock->observed.shortfall_ms = 0;
    cap_marks(stock, now_ms, visible);
    assert(STOCK_SELLABLE(visible) >= 0);
}
