/*
 * late_movement.c - see late_movement.h.
 */
#include "commands/stock/late_movement.h"

#include <assert.h>

#include "commands/stock/adjustments.h"

/* Returns whether the command's movement is already included in the observation that on_hand is
 * based on. */
static bool is_included(const struct ledger *ledger, const struct ledger_command *command,
                        const struct stock_record *stock)
{
    int64_t occurred_ms = command->occurred_at_ms;
    /* A feed row that made no correction does not supersede an approved adjustment. */
    int64_t basis_ms =
        command->approved_by.len != 0 ? stock_observed_ms(stock) : stock_basis_ms(stock);
    return occurred_ms != 0 && occurred_ms < ledger_now_ms(ledger) && occurred_ms <= basis_ms;
}

bool ledger_departure_is_observed(const struct ledger *ledger, const struct ledger_command *command,
                                  const struct stock_slot *stock, int64_t units)
{
    return is_included(ledger, command, &stock->record) &&
           units <= LIMIT_QUANTITY - stock->record.on_hand;
}

void ledger_allow_observed_departure(const struct ledger *ledger,
                                     const struct ledger_command *command, struct summed_line *line)
{
    if (line->reason == LEDGER_INSUFFICIENT_STOCK &&
        ledger_departure_is_observed(ledger, command, line->stock, line->quantity)) {
        line->reason = LEDGER_VERDICT_UNSPECIFIED;
    }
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

/* Returns whether the movement precedes a feed row that is the basis of on_hand but made no
 * correction. Such a movement shows that the feed row did differ from the ledger. */
static bool contradicts_feed(const struct stock_observed *observed, int64_t occurred_ms,
                             int64_t net)
{
    return net != 0 && occurred_ms > observed->time_ms && occurred_ms <= observed->basis_ms;
}

/* Resolves a conflict between a feed row and a late movement. If feed_wins is set, the row becomes
 * a full observation. Otherwise the row stops being the basis of on_hand. */
static void resolve_feed_conflict(struct stock_observed *observed, bool feed_wins)
{
    assert(observed->basis_ms > observed->time_ms);
    observed->time_ms = feed_wins ? observed->basis_ms : observed->time_ms;
    observed->newest_ms = observed->newest_ms > observed->time_ms ? observed->newest_ms : 0;
    observed->basis_ms = 0;
}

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
    correction_fit_marks(&correction);
    ledger_post(ledger, &correction);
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
    ledger_post(ledger, &movement);
    if (offset_last) {
        post_offset(ledger, &movement, offset, more_follows);
    }
}

void ledger_post_late_movement(struct ledger *ledger, struct posting movement)
{
    const struct ledger_command *command = movement.command;
    struct stock_record *stock = &movement.stock->record;
    struct stock_observed *observed = &stock->observed;
    assert(posting_kind(&movement) == POSTING_MOVEMENT && ledger_is_backdated(ledger, command));
    movement.occurred_ms =
        command->pending_since_ms != 0 ? command->pending_since_ms : command->occurred_at_ms;
    int64_t net = net_quantity(observed->net_of, movement.change);
    int64_t already_booked = is_included(ledger, command, stock)
                                 ? net
                                 : repay_shortfall(observed, movement.occurred_ms, net);
    bool feed_wins = false;
    if (contradicts_feed(observed, movement.occurred_ms, net)) {
        feed_wins = command->approved_by.len == 0; /* an approval overrules the feed row */
        resolve_feed_conflict(observed, feed_wins);
    }
    post_with_offset(ledger, movement, -already_booked);
    if (feed_wins) {
        ledger_supersede_pending(ledger, movement.stock, observed->time_ms, false, command);
    }
}
