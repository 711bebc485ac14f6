/*
 * legacy_movement.c - late movements at ledger version 4, before FEATURE_SIGNED_STOCK.
 *
 * A movement is a change of stock, such as a sale or a receipt. It is late if it is booked after it
 * occurred. An observation is a report of the units on hand at some time, such as a count or a row
 * of a stock feed. Marks are the numbers of unsellable units, such as `damaged`.
 *
 * If an observation already includes a late movement, booking the movement would count its units
 * twice. The ledger therefore also posts one correction that cancels the movement out. The amount
 * of this correction is called the offset.
 *
 * on_hand never becomes negative. The units by which it would fall below zero are recorded as a
 * shortfall. A late movement repays a shortfall only if the movement occurred before the shortfall
 * was recorded.
 */
#include <assert.h>

#include "commands/stock/adjustments.h"
#include "commands/stock/movement.h"

void legacy_fit_marks(const struct stock_record *stock, struct stock_quantities *change)
{
    const struct stock_quantities after = quantities_add(stock_quantities_of(stock), *change);
    int64_t missing = larger(-STOCK_SELLABLE(&after), 0);
    assert(after.on_hand >= 0);
#define X(name, unused)                                                                            \
    change->name -= smaller(missing, after.name);                                                  \
    missing -= smaller(missing, after.name);
    STOCK_MARKS(X, )
#undef X
    assert(missing == 0);
}

/* Subtracts late-booked units from the shortfall if they arrived before the shortfall was recorded.
 * The shortfall arose only because those units had not been booked yet. Returns the number of units
 * subtracted. */
static int64_t repay_shortfall(struct stock_observed *observed, int64_t occurred_ms, int64_t net)
{
    if (net <= 0 || occurred_ms > observed->shortfall_ms) {
        return 0;
    }
    int64_t repaid = smaller(net, observed->shortfall);
    observed->shortfall -= repaid;
    observed->shortfall_ms = observed->shortfall != 0 ? observed->shortfall_ms : 0;
    return repaid;
}

/* Returns whether the movement contradicts the feed row on which on_hand is based. It does if the
 * row made no correction, and the movement occurred before the row. Such a row agreed with the
 * ledger only because the movement had not been booked yet.
 *
 * basis_ms is the time of that row. time_ms is the time of the newest observation, ignoring feed
 * rows that made no correction. `net` is the movement's change of on_hand, without the kinds of
 * units that the observation excludes. */
static bool contradicts_feed(const struct stock_observed *observed, int64_t occurred_ms,
                             int64_t net)
{
    return net != 0 && occurred_ms > observed->time_ms && occurred_ms <= observed->basis_ms;
}

/* Posts the correction that adds `offset` units, keeping on_hand between 0 and LIMIT_QUANTITY. */
static void post_offset(struct ledger *ledger, const struct posting *movement, int64_t offset,
                        bool more_follows)
{
    int64_t on_hand = movement->stock->record.on_hand;
    struct posting correction = *movement;
    assert(offset != 0 && movement->occurred_ms != 0);
    correction.op = HISTORY_CORRECTION;
    correction.change = (struct stock_quantities){
        .on_hand = larger(smaller(offset, LIMIT_QUANTITY - on_hand), -on_hand)};
    correction.more_follows = more_follows;
    legacy_fit_marks(&movement->stock->record, &correction.change);
    ledger_apply_posting(ledger, &correction);
}

/* Posts a movement and its offsetting correction, if any. The posting that adds units comes first,
 * so that on_hand is never negative in between. */
static void post_with_offset(struct ledger *ledger, struct posting movement, int64_t offset)
{
    int64_t headroom = LIMIT_QUANTITY - movement.stock->record.on_hand;
    bool more_follows = movement.more_follows;
    bool offset_first = offset > 0 && offset <= headroom;
    bool offset_last = offset < 0 || (offset > headroom && movement.change.on_hand < headroom);
    if (offset_first) {
        post_offset(ledger, &movement, offset, true);
    }
    movement.more_follows = more_follows || offset_last;
    ledger_apply_posting(ledger, &movement);
    if (offset_last) {
        post_offset(ledger, &movement, offset, more_follows);
    }
}

void legacy_post_movement(struct ledger *ledger, struct posting movement)
{
    const struct ledger_command *command = movement.command;
    struct stock_record *stock = &movement.stock->record;
    struct stock_observed *observed = &stock->observed;
    assert(posting_kind(&movement) == POSTING_MOVEMENT);
    if (!ledger_is_backdated(ledger, command)) {
        ledger_apply_posting(ledger, &movement);
        return;
    }
    movement.occurred_ms =
        command->pending_since_ms != 0 ? command->pending_since_ms : command->occurred_at_ms;
    int64_t net = net_quantity(observed->net_of, movement.change);
    int64_t already_booked = ledger_movement_is_included(ledger, command, stock)
                                 ? net
                                 : repay_shortfall(observed, movement.occurred_ms, net);
    bool feed_wins = false;
    if (contradicts_feed(observed, movement.occurred_ms, net)) {
        feed_wins = command->approved_by.len == 0; /* an approval overrules the feed row */
        observed_resolve_feed_conflict(observed, feed_wins);
    }
    post_with_offset(ledger, movement, -already_booked);
    if (feed_wins) {
        ledger_supersede_pending(ledger, movement.stock, observed->time_ms, false, command);
    }
}
