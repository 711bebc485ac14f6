/*
 * limits.c - charges stock changes (postings) against the limits on creating or destroying units.
 * See limits.h.
 *
 * Terms:
 * - Observation: a report of the units on hand, such as a physical count. It "includes" a movement
 *   that occurred earlier but is booked later. The ledger cancels out ("offsets") such a movement,
 *   so that it does not change the quantity twice.
 * - Departure, arrival: units leave a stock level, as in a sale, or enter one, as in a return.
 * - Unmatched units: their departure or their arrival changed the recorded quantity, but not both.
 * - Allowance: how many unmatched units a stock level accepts between two observations.
 * - Explained units: units of a late movement that account for a difference found by an
 *   observation. For example, a late sale of 3 units explains 3 units that were found missing.
 * - Marked units: units that are damaged or in inspection.
 */
#include "commands/stock/limits.h"
#include "base/planted.h"
#include "commands/stock/departure.h"

#include <assert.h>
#include <stdlib.h>

void limits_note_excess(struct ledger *ledger, enum excess_kind kind, struct stock_key level,
                        int64_t change, int64_t allowed)
{
    struct limit_excess *excess = &ledger->excess;
    assert(change != 0 || kind == EXCESS_UNBLOCKING);
    assert(ledger->undo.is_open); /* see ledger_may_exceed_limits */
    if (excess->kind == EXCESS_NONE || llabs(change) > llabs(excess->change)) {
        excess->kind = kind;
        excess->change = clamp(change, -LIMIT_QUANTITY, LIMIT_QUANTITY);
        excess->allowed = allowed;
        ledger_key_stock(&excess->level, level);
    }
}

void limits_count_adjustment(struct ledger *ledger, const struct ledger_command *command,
                             struct stock_key level, int64_t change)
{
    int64_t limit = ledger->state.settings.largest_adjustment;
    if (ledger_limits_effects(ledger) && command->approved_by.len == 0 && llabs(change) > limit) {
        limits_note_excess(ledger, EXCESS_SIZE, level, change, limit);
    }
}

/* ---- unmatched units ---- */

int64_t limits_allowance_left(const struct ledger *ledger, const struct ledger_command *command,
                              const struct stock_record *stock)
{
    bool needs_approvals = ledger_limits_effects(ledger);
    if (command->approved_by.len != 0 || !(needs_approvals || command->lacks_stock_role)) {
        return INT64_MAX;
    }
    int64_t allowance = needs_approvals
                            ? ledger->state.settings.largest_adjustment
                            : larger(stock->allowance.observed, LIMIT_SMALLEST_ALLOWANCE);
    return larger(allowance - stock->allowance.used, 0);
}

void limits_count_unmatched(struct ledger *ledger, const struct ledger_command *command,
                            struct stock_slot *level, int64_t change)
{
    int64_t left = limits_allowance_left(ledger, command, &level->record);
    if (llabs(change) > left) {
        limits_note_excess(ledger, EXCESS_UNMATCHED, level->key, change, left);
    } else if (left != INT64_MAX && !PLANTED(ALLOWANCE_PER_COMMAND)) {
        level->record.allowance.used += llabs(change);
    }
}

int64_t limits_explained_units(const struct stock_record *stock, int64_t offset_change,
                               int64_t time_ms)
{
    int64_t unexplained = stock->allowance.unexplained;
    bool has_same_direction = (unexplained < 0) == (offset_change < 0);
    bool is_in_period = time_ms > stock->allowance.unexplained_since_ms &&
                        time_ms <= stock->allowance.unexplained_ms;
    return has_same_direction && is_in_period ? smaller(llabs(unexplained), llabs(offset_change))
                                              : 0;
}

void limits_use_explanation(struct stock_record *stock, int64_t units)
{
    struct stock_allowance *allowance = &stock->allowance;
    assert(units >= 0 && units <= llabs(allowance->unexplained));
    allowance->unexplained -= allowance->unexplained < 0 ? -units : units;
    if (allowance->unexplained == 0) {
        allowance->unexplained_ms = 0;
        allowance->unexplained_since_ms = 0;
    }
}

/* Returns the side effect of a movement: the change of on_hand or of the sellable units that is not
 * caused by units arriving or leaving. For example, marking units as damaged at a time before the
 * last count still reduces the sellable units. */
static int64_t side_effect_of(const struct posting *posting, struct movement_effect effect)
{
    int64_t sellable = effect.quantity - effect.marked;
    if (!effect.is_included) {
        /* No observation includes the movement. It can have a side effect only if the ledger had to
         * assume that more units were marked (signed_stock.c). */
        return posting->change.on_hand == 0 ? effect.quantity : 0;
    }
    if (posting->change.on_hand == 0) { /* a change of condition, or a released hold */
        return llabs(effect.quantity) > llabs(sellable) ? effect.quantity : sellable;
    }
    return effect.quantity != posting->change.on_hand ? -effect.marked : 0;
}

void limits_count_movement(struct ledger *ledger, const struct posting *posting,
                           const struct movement_plan *plan)
{
    struct stock_record *stock = &posting->stock->record;
    struct departure *departure = posting->departure;
    int64_t offsetting_change = plan->effect.quantity - posting->change.on_hand;
    int64_t occurred_ms = plan->movement.time_ms;
    /* A posting that leaves on_hand unchanged may be the release of a confirmed order. The release
     * cannot have occurred before the confirmation, so use the later of the two times. */
    if (posting->change.on_hand == 0) {
        occurred_ms = larger(occurred_ms, posting->confirmed_ms);
    }
    int64_t explained = limits_explained_units(stock, -offsetting_change, occurred_ms);
    limits_use_explanation(stock, explained);
    if (departure != NULL) {
        int64_t shortfall = plan->observed.shortfall - stock->observed.shortfall;
        int64_t marked =
            observed_hidden_marks(&plan->observed) - observed_hidden_marks(&stock->observed);
        departure->unmatched += larger(offsetting_change - explained, 0);
        departure->marked += larger(marked, 0);
        departure_add_debt(departure, stock, larger(shortfall, 0), plan->movement.time_ms);
    }
    if (departure != NULL && !quantities_have_marks(posting->change)) {
        return; /* these units count against the limit only when they arrive */
    }
    int64_t side_effect = side_effect_of(posting, plan->effect);
    int64_t unmatched = larger(llabs(side_effect) - explained, 0);
    limits_count_unmatched(ledger, posting->command, posting->stock,
                           side_effect < 0 ? -unmatched : unmatched);
}

void limits_renew_allowance(struct stock_slot *level, const struct observation *observation)
{
    struct stock_record *stock = &level->record;
    struct stock_allowance *allowance = &stock->allowance;
    allowance->observed = clamp(observation->found, 0, LIMIT_QUANTITY);
    if (level->found && observation->signed_change != 0) {
        /* Record the difference that late movements may explain. First subtract `used`, the
         * unmatched units booked since the last observation, because they caused part of the
         * difference. Otherwise a client could book unmatched units, wait for an observation to
         * correct them, and book them again as "explained", without using the allowance. */
        int64_t units =
            clamp(llabs(observation->signed_change) - allowance->used, 0, LIMIT_QUANTITY);
        allowance->unexplained = observation->signed_change < 0 ? -units : units;
        allowance->unexplained_ms = units != 0 ? observation->time_ms : 0;
        allowance->unexplained_since_ms = units != 0 ? stock_observed_ms(stock) : 0;
    }
    allowance->used = 0;
}
