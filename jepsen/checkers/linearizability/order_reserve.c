/*
 * order_reserve.c - models the commands that can create an order: Reserve and DeductNow. Reserve
 * can also add lines to an existing order, or edit it.
 *
 * This model does not track stock. Instead, each effect's `need` is the number of units that must
 * be available for the command to succeed. answer->on_stock is true if the verdict depends on that
 * condition. A "replay" is a successful response to a command whose work was already done.
 */
#include "order_internal.h"

/* ---- granted requests ---- */

/* Returns a number that identifies the request. All attempts of one call share it, and so do all
 * calls with the same request id. */
static uint32_t request_of(const struct history *history, const struct operation *command)
{
    /* Request ids are indexes into history.texts. A call without one gets a unique number above
     * that range. */
    return command->request != NAME_NONE
               ? command->request
               : history->texts.count + (uint32_t)(command - history->operations.items);
}

/* Records a granted request in the order, so that the model can recognize a retry. Skips a request
 * that cannot be retried. Also skips a command whose retries the ledger can recognize only by
 * request id (command_needs_request), because the checker tracks those retries itself. Returns
 * false if the order already has ORDER_REQUESTS requests. */
static bool note_request(struct order_state *order, const struct history *history,
                         const struct operation *command)
{
    bool may_be_retried =
        command->request != NAME_NONE || (operation_answered(command) && command->attempts > 1);
    if (!may_be_retried || command_needs_request(command)) {
        return true;
    }
    if (order->request_count == ORDER_REQUESTS) {
        return false;
    }
    order->requests[order->request_count++] = request_of(history, command);
    return true;
}

/* ---- lines ---- */

/* Returns whether the requested lines or quantities differ from the order's. With `add_lines`, only
 * the lines that the order already has are compared. */
static bool conflicts(struct order_state *order, const struct order_request_lines *requested,
                      bool add_lines)
{
    uint32_t remaining_lines = 0;
    for (uint32_t i = 0; i < order->line_count; i++) {
        if (order_units_left(&order->lines[i]) > 0) {
            remaining_lines++;
        }
    }
    if (!add_lines && requested->count != remaining_lines) {
        return true;
    }
    for (uint32_t i = 0; i < requested->count; i++) {
        const struct order_line_state *line = order_line(order, requested->items[i].stock);
        if (line == NULL && !add_lines) {
            return true;
        }
        if (line != NULL && order_units_left(line) != requested->items[i].quantity) {
            return true;
        }
    }
    return false;
}

bool order_hold_new_lines(struct order_state *order, const struct order_request_lines *requested,
                          struct order_effects *effects)
{
    for (uint32_t i = 0; i < requested->count; i++) {
        uint32_t stock = requested->items[i].stock;
        int64_t quantity = requested->items[i].quantity;
        if (order_line(order, stock) != NULL) {
            continue;
        }
        if (order->line_count == ORDER_LINES) {
            return false;
        }
        order->lines[order->line_count++] =
            (struct order_line_state){.stock = stock, .reserved = quantity};
        order_add_effect(
            effects, (struct order_effect){.stock = stock, .reserved = quantity, .need = quantity});
    }
    return true;
}

static int64_t requested_units(const struct order_request_lines *requested, uint32_t stock)
{
    for (uint32_t i = 0; i < requested->count; i++) {
        if (requested->items[i].stock == stock) {
            return requested->items[i].quantity;
        }
    }
    return 0;
}

/* Sets the units held by each existing line to the requested quantity. A line that drops to 0 is
 * removed, unless some of its units were deducted, released or expired. */
static void edit_lines(struct order_state *order, const struct order_request_lines *requested,
                       struct order_effects *effects)
{
    uint8_t kept = 0;
    for (uint32_t i = 0; i < order->line_count; i++) {
        struct order_line_state line = order->lines[i];
        int64_t delta = requested_units(requested, line.stock) - order_open_units(&line);
        line.reserved += delta;
        if (delta != 0) {
            int64_t need = delta > 0 ? delta : 0;
            order_add_effect(effects, (struct order_effect){
                                          .stock = line.stock, .reserved = delta, .need = need});
        }
        if (line.reserved > 0) {
            order->lines[kept++] = line;
        }
    }
    order->line_count = kept;
}

static bool needs_stock(const struct order_effects *effects)
{
    for (uint32_t i = 0; i < effects->count; i++) {
        if (effects->items[i].need > 0) {
            return true;
        }
    }
    return false;
}

/* ---- commands ---- */

bool order_reserve(struct order_state *order, const struct order_request_lines *requested,
                   const struct history *history, const struct operation *command,
                   struct order_answer *answer, struct order_effects *effects)
{
    bool exists = order->state != HF_STATE_NONE;
    if (order_knows_request(order, request_of(history, command))) {
        answer->verdict = HF_OK;
        answer->replayed = true;
        return true;
    }
    if (exists && order->state != HF_STATE_ACTIVE) {
        answer->verdict = order_closed_verdict(order);
        return true;
    }
    if (exists && command->set_lines) {
        edit_lines(order, requested, effects);
    } else if (exists && conflicts(order, requested, command->add_lines)) {
        answer->verdict = HF_ORDER_CONFLICT;
        return true;
    }
    if (!order_hold_new_lines(order, requested, effects)) {
        return false;
    }
    answer->verdict = HF_OK;
    answer->replayed = effects->count == 0;
    answer->on_stock = needs_stock(effects);
    /* may_extend_hold makes the checker accept either value of `replayed`. A command that changes
     * no line might still change something else: its TTL (command->number) can extend the hold, or
     * it can replace another order (command->other). */
    answer->may_extend_hold =
        answer->replayed && (command->number != 0 || command->other != NAME_NONE);
    answer->is_first = true;
    order->state = HF_STATE_ACTIVE;
    return note_request(order, history, command);
}

/* Creates an order that is sold at once. It adds the lines as holds, and then converts each hold
 * into a sale. */
static bool sell(struct order_state *order, const struct order_request_lines *requested,
                 struct order_effects *effects)
{
    if (!order_hold_new_lines(order, requested, effects)) {
        return false;
    }
    for (uint32_t i = 0; i < order->line_count; i++) {
        order->lines[i].deducted = order->lines[i].reserved;
    }
    for (uint32_t i = 0; i < effects->count; i++) {
        effects->items[i].on_hand = -effects->items[i].need;
        effects->items[i].reserved = 0;
    }
    order->state = HF_STATE_DEDUCTED;
    return true;
}

bool order_deduct_now(struct order_state *order, const struct order_request_lines *requested,
                      const struct history *history, const struct operation *command,
                      struct order_answer *answer, struct order_effects *effects)
{
    if (order_knows_request(order, request_of(history, command))) {
        answer->verdict = HF_OK;
        answer->replayed = true;
        return true;
    }
    if (order->state == HF_STATE_ACTIVE) {
        answer->verdict = HF_ORDER_CONFLICT;
        return true;
    }
    /* On a closed order, a DeductNow is a replay if the same lines were sold, and is refused
     * otherwise. */
    answer->replayed = order->state != HF_STATE_NONE;
    if (answer->replayed &&
        (order_reported_state(order) != HF_STATE_DEDUCTED || conflicts(order, requested, false))) {
        answer->verdict = order_closed_verdict(order);
        answer->replayed = false;
        return true;
    }
    if (!answer->replayed && !sell(order, requested, effects)) {
        return false;
    }
    answer->verdict = HF_OK;
    answer->on_stock = !answer->replayed;
    answer->is_first = true;
    return note_request(order, history, command);
}
