/*
 * order_line.c - changes the quantities of an order line, and posts the matching change to its
 * stock level. A posting is one change of a stock level, with its history row.
 */
#include "commands/orders/order_line.h"

#include <assert.h>

#include "base/planted.h"
#include "commands/allocation/purchase_limits.h"
#include "commands/allocation/quotas.h"
#include "commands/lots/pins.h"
#include "commands/orders/backorder.h"
#include "commands/stock/arrival.h"
#include "commands/stock/departure.h"
#include "commands/stock/movement.h"

static void update_line(struct order_line *line, const struct line_change *change)
{
    assert(change->deducted >= 0 && change->returned >= 0);
    line->reserved += change->ordered;
    line->deducted += change->deducted;
    line->released += change->released;
    line->expired += change->expired;
    line->returned += change->returned;
    line->backordered += change->backordered;
    /* A late payment (the `reacquire` flag) can take back the units of the most recent release, but
     * not of earlier ones. released_last counts those units. change->released is negative when they
     * are taken back. */
    line->released_last =
        change->released > 0 ? change->released : line->released_last + change->released;
    assert(line->reserved <= LIMIT_QUANTITY && line->returned <= line->deducted);
    assert(line->released_last >= 0 && line->released_last <= line->released);
    assert(line->backordered >= 0 && order_line_held(line) >= 0);
}

/* Adds the details that postings have from ledger version 5 on: when the order was confirmed, and
 * when the line's units left the warehouse. */
static inline void add_order_details(const struct ledger *ledger, const struct order_slot *order,
                                     struct order_line *line, const struct line_change *change,
                                     struct posting *posting)
{
    if ((posting->change.confirmed | posting->change.backordered) != 0) {
        posting->confirmed_ms =
            change->confirmed_ms != 0 ? change->confirmed_ms : order->record.confirmed_ms;
    }
    if (change->deducted != 0) {
        departure_begin(&line->departure, &posting->stock->record,
                        line->deducted == change->deducted,
                        ledger_movement_ms(ledger, change->command, &posting->stock->record));
    }
    if ((change->deducted | change->occurred_ms) != 0) {
        posting->departure = &line->departure;
    }
}

/* Returns whether a return brings the line's units back to its own stock level as sellable. */
static bool restocks_line(const struct ledger_command *command, const struct order_line *line)
{
    return ledger_destination(command, line->warehouse) == line->warehouse &&
           command->condition <= LEDGER_SELLABLE && !command->discard;
}

/* Updates the used units of the channel's quota, and the counters of the order's purchase limits.
 * Selling held units changes neither. */
static void update_quota_and_limits(struct ledger *ledger, const struct order_terms *terms,
                                    struct order_line *line, const struct line_change *change)
{
    int64_t kept_change = change->ordered - change->released - change->expired - change->returned;
    int64_t purchased_change =
        PLANTED(PURCHASE_NOT_COUNTED) ? kept_change - change->deducted : kept_change;
    if (terms->channel.len != 0 && kept_change != 0) {
        bool stays_used = change->returned != 0 && !restocks_line(change->command, line);
        ledger_count_in_quota(ledger, terms->channel, line, kept_change, stays_used);
    }
    if (terms->limits.len != 0 && purchased_change != 0) {
        ledger_count_purchase(ledger, terms->limits, bytes_of(NULL, 0), line->sku,
                              purchased_change);
    }
}

/* Posts returned units. `away` is the number of units that customers had just before this return.
 * For example, if 5 were sold, 1 was returned earlier and 2 are returned now, `away` is 4.
 * line->returned already includes the 2, so the formula adds them back (change.on_hand). */
static void post_return(struct ledger *ledger, struct order_line *line,
                        const struct posting *posting)
{
    ledger_post_arrival(ledger, (struct arrival){.posting = *posting,
                                                 .condition = posting->command->condition,
                                                 .departure = &line->departure,
                                                 .source = STOCK_KEY_OF(line),
                                                 .away = line->deducted - line->returned +
                                                         posting->change.on_hand});
}

/* A release does not depend on the state of any lot, unless it is backdated. Like an expiry, it
 * leaves outdated totals to the sweep, so that an order of any size can be released. */
static struct stock_slot *load_level(struct ledger *ledger, struct stock_key level,
                                     const struct line_change *change)
{
    bool skips_lots = change->op == HISTORY_RELEASE && ledger_has(ledger, FEATURE_BOUNDED_LOTS) &&
                      !ledger_is_backdated(ledger, change->command);
    return skips_lots ? ledger_load_stock_as_stored(ledger, level)
                      : ledger_load_stock(ledger, level);
}

void ledger_change_line(struct ledger *ledger, const struct order_slot *order,
                        struct order_line *line, const struct line_change *change)
{
    assert(history_op_is_of_order(change->op));
    assert(line >= order->lines && line < order->lines + order->record.line_count);
    int64_t held_before = order_line_held(line);
    update_line(line, change);
    if ((order->record.terms.channel.len | order->record.terms.limits.len) != 0) {
        update_quota_and_limits(ledger, &order->record.terms, line, change);
    }
    if (change->backordered < 0 && line->backordered == 0) {
        ledger_leave_queue(ledger, order, line);
    }

    /* If the order is confirmed, the stock level's `confirmed` changes along with the held
     * units. */
    int64_t held_change = order_line_held(line) - held_before;
    struct stock_key level = STOCK_KEY_OF(line);
    if (change->returned != 0) {
        level.warehouse = ledger_destination(change->command, level.warehouse);
    }
    struct posting posting = {
        .stock = change->stock != NULL ? change->stock : load_level(ledger, level, change),
        .op = change->op,
        .change = {.on_hand = change->returned - change->deducted,
                   .reserved = held_change,
                   .backordered = change->backordered,
                   .confirmed =
                       change->confirmed + (order->record.confirmed_ms != 0 ? held_change : 0)},
        .document = order->id,
        .channel = &order->record.terms.channel,
        .line_lots = &line->lots,
        .command = change->command,
        .occurred_ms = change->occurred_ms,
        .more_follows = change->more_follows,
    };
    assert(!quantities_are_zero(posting.change));
    if (ledger_has(ledger, FEATURE_SIGNED_STOCK)) {
        add_order_details(ledger, order, line, change, &posting);
    }
    if (change->returned != 0) {
        post_return(ledger, line, &posting);
        return;
    }
    ledger_post(ledger, &posting);
    if (line->lots.len != 0 && (held_change < 0 || change->deducted != 0)) {
        ledger_limit_pins(ledger, line, order_line_held(line));
    }
    if (change->deducted != 0) {
        departure_end(&line->departure, line->deducted - line->returned);
    }
}
