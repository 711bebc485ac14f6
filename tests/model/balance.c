/*
 * balance.c - the signed quantity and the uncapped marks of a stock level, from ledger version 5
 * on. docs/internals/observations.md has the rules.
 */
#include "base/limits.h"
#include "state.h"

struct balance balance_of(const struct stock_record *now)
{
    struct balance balance = {
        .quantity = now->on_hand - now->observed.shortfall,
        .marks = {now->damaged + now->observed.marks[DAMAGED].hidden,
                  now->inspection + now->observed.marks[INSPECTION].hidden},
        .observed = now->observed,
    };
    balance.observed.time_ms = stock_observed_ms(now);
    return balance;
}

bool balance_added_order(const struct balance *balance, int64_t confirmed_ms)
{
    const struct stock_observed *observed = &balance->observed;
    int64_t known_until_ms = observed->orders_until_ms != 0
                                 ? observed->orders_until_ms
                                 : greater(observed->time_ms, observed->basis_ms);
    return (observed->net_of & NET_OF_CONFIRMED) != 0 && confirmed_ms <= known_until_ms;
}

/* The marks that observations removed because they found too few units. */
static int64_t removed_marks(const struct balance *balance)
{
    return -lesser(balance->observed.marks[DAMAGED].assumed, 0) -
           lesser(balance->observed.marks[INSPECTION].assumed, 0);
}

/* Works on the true sum of each mark's movements, and then makes the assumptions that are still
 * needed. `changes` are the marks that a late movement has just added. */
static void revise_assumptions(struct balance *balance, const int64_t changes[MARKS])
{
    int64_t confirmed[MARKS]; /* marks that had been assumed, and are now reported */
    int64_t fewer = 0;
    for (int i = 0; i < MARKS; i++) {
        confirmed[i] = greater(lesser(changes[i], balance->observed.marks[i].assumed), 0);
        fewer += confirmed[i] - changes[i];
    }
    int64_t still_missing = greater(removed_marks(balance) - greater(fewer, 0), 0);
    for (int i = 0; i < MARKS; i++) {
        int64_t *assumed = &balance->observed.marks[i].assumed;
        int64_t sum = balance->marks[i] - *assumed;
        if (*assumed > 0) {
            *assumed -= confirmed[i];
        } else {
            *assumed = -lesser(greater(sum, 0), still_missing);
            still_missing += *assumed;
        }
        balance->marks[i] = sum + *assumed;
    }
}

/* A negative sum means that a report is missing. Returns the marks that are assumed for it. Until
 * balance_show dates the assumption, any late movement may revise it. */
static int64_t assume_missing_reports(struct balance *balance)
{
    int64_t assumed = 0;
    for (int i = 0; i < MARKS; i++) {
        if (balance->marks[i] < 0) {
            assumed -= balance->marks[i];
            balance->observed.marks[i].assumed -= balance->marks[i];
            balance->observed.assumed_ms = INT64_MAX;
            balance->marks[i] = 0;
        }
    }
    return assumed;
}

int64_t balance_assume_marks(struct balance *balance, int64_t net_of)
{
    int64_t added = assume_missing_reports(balance) * ((net_of & NET_OF_UNSELLABLE) != 0);
    balance->quantity += added;
    return added;
}

/* What the movement changes if the newest observation has seen it: only the units that were added
 * to a net figure. */
static int64_t change_if_seen(const struct balance *balance, const struct moved *by, int64_t marked)
{
    int64_t net_of = balance->observed.net_of;
    int64_t of_order = by->confirmed;
    if ((net_of & NET_OF_BACKORDERED) != 0 && by->confirmed_ms != 0) {
        of_order += by->backordered;
    }
    return (balance_added_order(balance, by->confirmed_ms) ? of_order : 0) +
           ((net_of & NET_OF_UNSELLABLE) != 0 ? marked : 0);
}

struct effect balance_move(struct balance *balance, const struct moved *by, bool is_approved)
{
    struct stock_observed *observed = &balance->observed;
    bool is_late = by->occurred_ms != 0;
    bool precedes_observation = is_late && by->occurred_ms <= observed->time_ms;
    bool precedes_only_feed =
        is_late && !precedes_observation && by->occurred_ms <= observed->basis_ms;
    struct effect effect = {.was_seen =
                                precedes_observation || (precedes_only_feed && !is_approved)};
    int64_t changes[MARKS] = {by->damaged, by->inspection};
    effect.marked = -balance->marks[DAMAGED] - balance->marks[INSPECTION];
    for (int i = 0; i < MARKS; i++) {
        if (effect.was_seen && by->occurred_ms <= observed->marks[i].stated_ms) {
            changes[i] = 0;
        }
        balance->marks[i] += changes[i];
    }
    if (is_late && by->occurred_ms <= observed->assumed_ms &&
        (by->damaged != 0 || by->inspection != 0)) {
        revise_assumptions(balance, changes);
    }
    assume_missing_reports(balance);
    effect.marked += balance->marks[DAMAGED] + balance->marks[INSPECTION];

    int64_t if_seen = change_if_seen(balance, by, effect.marked);
    effect.quantity = effect.was_seen ? if_seen : by->on_hand;
    if (!effect.was_seen && (observed->net_of & NET_OF_UNSELLABLE) != 0) {
        effect.quantity += effect.marked - by->damaged - by->inspection; /* the assumed ones */
    }
    balance->quantity += effect.quantity;
    if (precedes_only_feed && if_seen != by->on_hand) {
        effect.feed_corrects = !is_approved;
        observed->time_ms = is_approved ? observed->time_ms : observed->basis_ms;
        observed->basis_ms = 0;
    }
    return effect;
}

struct moved balance_show(struct balance *balance, int64_t least_shortfall, int64_t now_ms)
{
    struct stock_observed *observed = &balance->observed;
    observed->shortfall = lesser(greater(-balance->quantity, least_shortfall), LIMIT_QUANTITY);
    observed->shortfall_ms = 0;
    observed->assumed_ms = lesser(observed->assumed_ms, now_ms);
    for (int i = 0; i < MARKS; i++) {
        observed->marks[i].assumed = within_limit(observed->marks[i].assumed);
    }
    if (observed->marks[DAMAGED].assumed == 0 && observed->marks[INSPECTION].assumed == 0) {
        observed->assumed_ms = 0;
    }
    observed->restorable_marks =
        within_limit(lesser(observed->restorable_marks, removed_marks(balance)));

    struct moved shown = {.on_hand =
                              within_limit(greater(balance->quantity + observed->shortfall, 0))};
    shown.inspection = lesser(balance->marks[INSPECTION], shown.on_hand);
    shown.damaged = lesser(balance->marks[DAMAGED], shown.on_hand - shown.inspection);
    observed->marks[DAMAGED].hidden = within_limit(balance->marks[DAMAGED] - shown.damaged);
    observed->marks[INSPECTION].hidden =
        within_limit(balance->marks[INSPECTION] - shown.inspection);
    return shown;
}

struct moved balance_add(struct moved a, int64_t times, struct moved b)
{
    return (struct moved){.on_hand = a.on_hand + (times * b.on_hand),
                          .damaged = a.damaged + (times * b.damaged),
                          .inspection = a.inspection + (times * b.inspection)};
}

struct moved balance_visible(const struct stock_record *now)
{
    return (struct moved){
        .on_hand = now->on_hand, .damaged = now->damaged, .inspection = now->inspection};
}

bool balance_has_units(struct moved units)
{
    return units.on_hand != 0 || units.damaged != 0 || units.inspection != 0;
}

bool balance_has_row(struct moved correction)
{
    return balance_has_units(correction) || correction.lots.len != 0;
}

int64_t balance_sellable(struct moved units)
{
    return units.on_hand - units.damaged - units.inspection;
}
