/*
 * order_rules.c - models the commands on an existing order, and dispatches all order commands.
 *
 * As in the specification, the order's state is checked first, then its lines, and then the stock
 * levels.
 *
 * A "late payment" is a Deduct with `reacquire` on an order that has expired or was released. It
 * takes back the units that were freed when the order was closed. Each line records the number of
 * those units in `last`.
 *
 * `whole` means that a command has no lines, and so applies to the whole order.
 *
 * A "replay" is a successful command that changes nothing, such as a retry.
 *
 * An "effect" is a change to one stock level. Some effects below are initialized by position:
 * {stock, on_hand, reserved, need, incoming}. `need` is the number of units that must be available
 * before the command.
 */
#include "order_internal.h"

/* ---- Deduct and Release ---- */

/* Returns the units that a Deduct or Release can take from the line. */
static int64_t eligible_units(const struct order_line_state *line, bool reacquire)
{
    return reacquire ? line->last : order_open_units(line);
}

static bool has_requested_units(struct order_state *order,
                                const struct order_request_lines *requested, bool reacquire)
{
    for (uint32_t i = 0; i < requested->count; i++) {
        const struct order_line_state *line = order_line(order, requested->items[i].stock);
        if (line == NULL || eligible_units(line, reacquire) < requested->items[i].quantity) {
            return false;
        }
    }
    return true;
}

static void request_all_units(struct order_state *order, struct order_request_lines *requested,
                              bool reacquire)
{
    requested->count = 0;
    for (uint32_t i = 0; i < order->line_count; i++) {
        int64_t quantity = eligible_units(&order->lines[i], reacquire);
        if (quantity > 0) {
            requested->items[requested->count].stock = order->lines[i].stock;
            requested->items[requested->count++].quantity = quantity;
        }
    }
}

/* Returns HF_ORDER_EXPIRED or HF_ORDER_RELEASED if the order is closed and has units that a late
 * payment could reacquire. Otherwise returns 0. */
static int reacquirable_verdict(const struct order_state *order)
{
    if (order->state == HF_STATE_ACTIVE) {
        return 0;
    }
    for (uint32_t i = 0; i < order->line_count; i++) {
        if (order->lines[i].last > 0) {
            return order->lines[i].expired > 0 ? HF_ORDER_EXPIRED : HF_ORDER_RELEASED;
        }
    }
    return 0;
}

static void deduct(struct order_state *order, struct order_request_lines *requested, bool whole,
                   const struct operation *command, struct order_answer *answer,
                   struct order_effects *effects)
{
    if (order->state == HF_STATE_NONE) {
        answer->verdict = HF_ORDER_NOT_FOUND;
        return;
    }
    /* A late payment is refused once all sold units have been returned. */
    if (command->reacquire && order_reported_state(order) == HF_STATE_RETURNED &&
        reacquirable_verdict(order) != 0) {
        answer->verdict = HF_ORDER_RETURNED;
        return;
    }
    int late_verdict = reacquirable_verdict(order);
    bool reacquire = late_verdict != 0 && command->reacquire;
    /* The order is already sold and nothing is left to take back, so this is a replay. */
    if (whole && order->state == HF_STATE_DEDUCTED && late_verdict == 0) {
        answer->verdict = HF_OK;
        answer->replayed = true;
        return;
    }
    if (order->state != HF_STATE_ACTIVE && !reacquire) {
        answer->verdict = late_verdict != 0 ? late_verdict : order_closed_verdict(order);
        return;
    }
    if (whole) {
        request_all_units(order, requested, reacquire);
    }
    if (!has_requested_units(order, requested, reacquire)) {
        answer->verdict = HF_QUANTITY_EXCEEDS_OPEN;
        return;
    }
    for (uint32_t i = 0; i < requested->count; i++) {
        int64_t quantity = requested->items[i].quantity;
        struct order_line_state *line = order_line(order, requested->items[i].stock);
        line->deducted += quantity;
        struct order_effect effect = {.stock = line->stock, .on_hand = -quantity};
        if (reacquire) { /* the units are no longer held, so they must be available */
            int64_t *given_up = line->expired > 0 ? &line->expired : &line->released;
            *given_up -= quantity;
            line->last -= quantity;
            effect.need = quantity;
        } else {
            effect.reserved = -quantity;
        }
        order_add_effect(effects, effect);
    }
    /* A final Deduct releases the units that it did not sell. */
    if (command->final && !reacquire) {
        order_release_open(order, false, effects);
    }
    order_close_if_empty(order, HF_STATE_DEDUCTED);
    answer->verdict = HF_OK;
    answer->on_stock = reacquire;
}

static void release(struct order_state *order, const struct order_request_lines *requested,
                    bool whole, struct order_answer *answer, struct order_effects *effects)
{
    answer->existed = order->state != HF_STATE_NONE && !order->tombstone;
    if (order->state == HF_STATE_NONE) {
        /* Releasing the whole of an unknown order succeeds, and leaves a tombstone that blocks its
         * id. */
        answer->verdict = whole ? HF_OK : HF_ORDER_NOT_FOUND;
        order->tombstone = whole;
        order->state = whole ? HF_STATE_RELEASED : HF_STATE_NONE;
        return;
    }
    if (whole && (order->state == HF_STATE_RELEASED || order->state == HF_STATE_EXPIRED)) {
        answer->verdict = HF_OK;
        answer->replayed = true;
        return;
    }
    if (order->state != HF_STATE_ACTIVE) {
        answer->verdict = order_closed_verdict(order);
        return;
    }
    if (!has_requested_units(order, requested, false)) {
        answer->verdict = HF_QUANTITY_EXCEEDS_OPEN;
        return;
    }
    answer->verdict = HF_OK;
    if (whole) {
        order_release_and_close(order, false, effects);
        return;
    }
    for (uint32_t i = 0; i < requested->count; i++) {
        struct order_line_state *line = order_line(order, requested->items[i].stock);
        line->released += requested->items[i].quantity;
        line->last = requested->items[i].quantity;
        order_add_effect(
            effects, (struct order_effect){line->stock, 0, -requested->items[i].quantity, 0, 0});
    }
    order_close_if_empty(order, HF_STATE_RELEASED);
}

/* Applies a ReturnOrder. Only units that were sold and not yet returned can be returned. */
static void return_units(struct order_state *order, struct order_request_lines *requested,
                         bool whole, struct order_answer *answer, struct order_effects *effects)
{
    if (order->state == HF_STATE_NONE) {
        answer->verdict = HF_ORDER_NOT_FOUND;
        return;
    }
    if (whole) {
        for (uint32_t i = 0; i < order->line_count; i++) {
            int64_t returnable = order->lines[i].deducted - order->lines[i].returned;
            if (returnable > 0) {
                requested->items[requested->count].stock = order->lines[i].stock;
                requested->items[requested->count++].quantity = returnable;
            }
        }
    }
    /* Start with a refusal, which stands if a line asks for too much or there is nothing to return.
     * Otherwise the second loop below replaces it with HF_OK. */
    answer->verdict = requested->count > 0 || order->state == HF_STATE_ACTIVE
                          ? HF_QUANTITY_EXCEEDS_OPEN
                          : order_closed_verdict(order);
    for (uint32_t i = 0; i < requested->count; i++) {
        const struct order_line_state *line = order_line(order, requested->items[i].stock);
        if (line == NULL || requested->items[i].quantity > line->deducted - line->returned) {
            return;
        }
    }
    for (uint32_t i = 0; i < requested->count; i++) {
        struct order_line_state *line = order_line(order, requested->items[i].stock);
        line->returned += requested->items[i].quantity;
        order_add_effect(effects,
                         (struct order_effect){line->stock, requested->items[i].quantity, 0, 0, 0});
        answer->verdict = HF_OK;
    }
}

/* Applies a Cancel, which returns the sold units and releases the held ones. */
static void cancel(struct order_state *order, struct order_answer *answer,
                   struct order_effects *effects)
{
    answer->verdict = HF_OK;
    answer->existed = order->state != HF_STATE_NONE && !order->tombstone;
    if (order->state == HF_STATE_NONE) {
        order->tombstone = true;
        order->state = HF_STATE_RELEASED;
        return;
    }
    for (uint32_t i = 0; i < order->line_count; i++) {
        struct order_line_state *line = &order->lines[i];
        int64_t returnable = line->deducted - line->returned;
        line->returned += returnable;
        if (returnable > 0) {
            order_add_effect(effects, (struct order_effect){line->stock, returnable, 0, 0, 0});
        }
    }
    if (order->state == HF_STATE_ACTIVE) {
        order_release_and_close(order, false, effects);
    }
    answer->replayed = effects->count == 0;
}

/* Applies an Extend. Whether it lengthens the hold depends on ledger time, which the model does not
 * know. may_extend_hold therefore makes the checker accept either value of `replayed`. */
static void extend(const struct order_state *order, struct order_answer *answer)
{
    if (order->state == HF_STATE_NONE) {
        answer->verdict = HF_ORDER_NOT_FOUND;
    } else if (order->state != HF_STATE_ACTIVE) {
        answer->verdict = order_closed_verdict(order);
    } else {
        answer->verdict = HF_OK;
        answer->replayed = true;
        answer->may_extend_hold = true;
        answer->is_first = true;
    }
}

bool order_apply_choice(struct order_state *order, const struct history *history,
                        const struct operation *command, uint32_t choice,
                        struct order_answer *answer, struct order_effects *effects)
{
    struct order_request_lines requested;
    bool fits = true;
    *answer = (struct order_answer){.verdict = 0};
    effects->count = 0;
    if (!order_merge_request_lines(&requested, history, command, choice)) {
        return false;
    }
    bool whole = requested.count == 0; /* a command without lines covers the whole order */
    switch (command->function) {
    case FUNCTION_RESERVE:
        fits = order_reserve(order, &requested, history, command, answer, effects);
        break;
    case FUNCTION_DEDUCT_NOW:
        fits = order_deduct_now(order, &requested, history, command, answer, effects);
        break;
    case FUNCTION_DEDUCT:
        deduct(order, &requested, whole, command, answer, effects);
        break;
    case FUNCTION_RETURN_ORDER:
        return_units(order, &requested, whole, answer, effects);
        break;
    case FUNCTION_CANCEL:
        cancel(order, answer, effects);
        break;
    case FUNCTION_EXTEND:
        extend(order, answer);
        break;
    default:
        release(order, &requested, whole, answer, effects);
        break;
    }
    answer->state = order_reported_state(order);
    return fits;
}

bool order_apply(struct order_state *order, const struct history *history,
                 const struct operation *command, struct order_answer *answer,
                 struct order_effects *effects)
{
    return order_apply_choice(order, history, command, 0, answer, effects);
}
