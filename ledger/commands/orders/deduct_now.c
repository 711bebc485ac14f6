/*
 * deduct_now.c - DeductNow: sells the lines of a new order in one step, all or nothing, without a
 * hold.
 *
 * As with Reserve, the order stores the request that created it, so a retry is recognized in any
 * later state.
 *
 * Any other DeductNow for an existing order changes nothing. It reports success if the order has
 * sold exactly the requested units and none were returned. If the order is ACTIVE, the command is
 * refused with ORDER_CONFLICT. Held units must be sold with Deduct, so that the meaning of
 * DeductNow never depends on the order's state.
 */
#include <assert.h>

#include "base/planted.h"
#include "commands/admin/settings.h"
#include "commands/command.h"
#include "commands/command_lines.h"
#include "commands/idempotency.h"
#include "commands/lots/named_lots.h"
#include "commands/lots/pins.h"
#include "commands/orders/hold.h"
#include "commands/orders/order.h"
#include "commands/orders/terms.h"
#include "commands/stock/movement.h"
#include "records/store_access.h"

static enum ledger_verdict check_existing(struct order_context *sale, struct order_request request)
{
    const struct order_record *order = &sale->order->record;
    if (ledger_repeats_partial_order(sale, request)) {
        sale->result->replayed = true;
        return LEDGER_OK;
    }
    sale->terms = order->terms;
    enum ledger_verdict verdict = ledger_place_lines(sale);
    if (verdict != LEDGER_OK) {
        return verdict;
    }
    if (order->state == ORDER_ACTIVE) {
        sale->result->message = "the order is already held; use Deduct to sell it";
        return LEDGER_ORDER_CONFLICT;
    }
    if (order_outcome(order) != ORDER_DEDUCTED || !ledger_order_has_lines(sale, true)) {
        return ledger_closed_verdict(sale);
    }
    sale->result->replayed = true;
    return LEDGER_OK;
}

/* For a backdated sale that replaces a confirmed order, returns how many of that order's held units
 * the sale takes. Returns 0 for any other sale.
 *
 * These units stopped being confirmed when the sale occurred, not now. The sale's backdated history
 * row therefore subtracts them from the stock level's `confirmed`, and the release of the replaced
 * order does not. */
static int64_t backdated_confirmed_units(const struct order_context *sale,
                                         const struct order_line *order_line, int64_t quantity)
{
    int64_t occurred_ms = sale->command->occurred_at_ms;
    if (sale->replaced->record.confirmed_ms == 0 || occurred_ms == 0 ||
        occurred_ms >= ledger_now_ms(sale->ledger)) {
        return 0;
    }
    return quantity < order_line_held(order_line) ? quantity : order_line_held(order_line);
}

/* Revises the outcome of ledger_check_availability for one line, using the rules that apply to a
 * sale but not to a hold. `replaced` is the replaced order's line, or NULL. */
static void check_line(const struct order_context *sale, struct summed_line *line,
                       const struct order_line *replaced)
{
    const struct stock_record *stock = &line->stock->record;
    ledger_allow_named_units(sale->ledger, line);
    if (replaced != NULL) {
        line->confirmed = backdated_confirmed_units(sale, replaced, line->quantity);
    }
    /* The replaced order's held units were treated as available, but a stocktake may have found
     * them missing. Only units that are present can be sold. */
    if (replaced != NULL && line->reason == LEDGER_VERDICT_UNSPECIFIED) {
        ledger_check_line_available(line, ledger_shippable(sale->replaced, stock));
    }
    /* If the units left before the last observation (a count or SetStock), on_hand already reflects
     * the sale, so they need not be in stock now.
     *
     * The exception is an observation that was reported net of confirmed orders, including the
     * replaced order. For example, if it reported 7 units while 3 were confirmed, the ledger set
     * on_hand to 10. The sale must still subtract those 3 units, so they must be in stock. */
    if (replaced == NULL || line->confirmed <= stock_sellable(stock) ||
        !ledger_observation_omits_order(sale->ledger, stock, sale->replaced->record.confirmed_ms)) {
        ledger_allow_observed_departure(sale->ledger, sale->command, line);
    }
}

static void check_lines(struct order_context *sale)
{
    ledger_check_availability(sale, NULL, false);
    for (uint32_t i = 0, at = 0; i < sale->lines->count; i++) {
        struct summed_line *line = &sale->lines->items[i];
        check_line(sale, line,
                   sale->replaced != NULL ? ledger_order_line(sale->replaced, &at, line) : NULL);
    }
    ledger_force_lines(sale->command, sale->lines, false);
    ledger_check_purchase_limits(sale, false);
}

static enum ledger_verdict check(struct order_context *sale, struct order_request request)
{
    struct ledger *ledger = sale->ledger;
    if (sale->order->found) {
        return check_existing(sale, request);
    }
    if (!ledger_request_is_timely(ledger, sale->command)) {
        return LEDGER_REQUEST_EXPIRED;
    }
    ledger_load_replaced(sale);
    enum ledger_verdict verdict = ledger_check_replaced(sale);
    if (verdict == LEDGER_OK) {
        verdict = ledger_resolve_terms(sale);
    }
    if (verdict == LEDGER_OK) {
        verdict = ledger_place_lines(sale);
    }
    if (verdict == LEDGER_OK) {
        verdict = ledger_check_line_count(ledger, sale->lines->count, sale->result);
    }
    if (verdict != LEDGER_OK) {
        return verdict;
    }
    /* With `fill`, the order may be granted in part. Reduce its lines to the granted quantities
     * and check again, until no line is reduced. */
    do {
        check_lines(sale);
    } while (sale->command->fill != LEDGER_FILL_ALL && ledger_reduce_to_granted(sale));
    return ledger_lines_verdict(ledger, sale->lines, sale->result);
}

/* A sale that replaces a confirmed order records its shipment, so Cancel must not restock it. */
static void inherit_confirmation(const struct order_context *sale)
{
    int64_t confirmed_ms = ledger_confirmation_ms(sale);
    if (confirmed_ms == 0) {
        return;
    }
    if (ledger_has(sale->ledger, FEATURE_CANCEL_KEEPS_SALES)) {
        sale->order->record.confirmed_ms = confirmed_ms;
        sale->order->record.expires_ms = ORDER_NEVER_EXPIRES_MS;
    } else if (ledger_precedes(sale->ledger, FEATURE_CANCEL_KEEPS_SALES)) {
        /* The sale does not store what it replaced, so its Cancel cannot be reported. */
        ledger_note_upcoming(sale->ledger, UPCOMING_CANCEL);
    }
}

static void apply(struct order_context *sale, struct order_request request)
{
    struct ledger *ledger = sale->ledger;
    struct order_slot *order = sale->order;
    assert(!order->found);
    order->record = (struct order_record){
        .state = ORDER_DEDUCTED,
        .created_ms = ledger_now_ms(ledger),
        .closed_ms = ledger_now_ms(ledger),
        .purge_ms = ledger_retention_now_ms(ledger) + ledger->state.settings.order_retention,
        .request = request,
        .terms = sale->terms,
        .actor = sale->command->actor,
        .reason = sale->command->reason,
    };
    struct order_slot *pins = nullptr;
    if (sale->replaced != nullptr) {
        inherit_confirmation(sale);
        pins = ledger_copy_replaced_pins(sale);
    }
    ledger_release_replaced(sale, true);
    ledger_merge_lines(sale);
    assert(order->record.line_count == sale->lines->count);
    if (pins != NULL) {
        ledger_inherit_pins(sale, pins);
    }
    for (uint32_t i = 0; i < sale->lines->count; i++) {
        const struct summed_line *line = &sale->lines->items[i];
        const struct line_change change = {
            .op = HISTORY_DEDUCT,
            .command = sale->command,
            .stock = line->stock,
            .ordered = line->quantity,
            .deducted = line->quantity,
            .confirmed = -line->confirmed,
            .confirmed_ms = line->confirmed != 0 ? sale->replaced->record.confirmed_ms : 0};
        assert(line->reason == LEDGER_VERDICT_UNSPECIFIED && line->backordered == 0);
        if (PLANTED(SALE_STAYS_ON_HAND)) {
            order->lines[i].reserved = order->lines[i].deducted = line->quantity;
        } else {
            ledger_change_line(ledger, order, &order->lines[i], &change);
        }
    }
    ledger_save_closed_order(ledger, order);
}

void ledger_execute_deduct_now(struct ledger *ledger, const struct ledger_command *command,
                               struct ledger_result *result)
{
    struct order_context sale = ledger_order_context(ledger, command, result);
    sale.lines = ledger_command_lines(ledger, command);
    struct order_request request = ledger_order_request(&sale);
    if (ledger_replay_creating_request(&sale, request)) {
        return;
    }
    result->verdict = check(&sale, request);
    if (ledger_should_apply(ledger, result)) {
        apply(&sale, request);
    }
    if (sale.order->found) {
        ledger_report_hold(&sale);
    }
    if (result->replayed && request.id != 0) {
        ledger_store_order_request(ledger, command, result);
    }
}
