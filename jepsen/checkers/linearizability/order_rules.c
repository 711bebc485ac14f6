/*
 * order_rules.c - models the commands on an existing order, and dispatches all order commands.
 *
 * As in the specification, the order's state is checked first, then its lines, and then the stock
 * levels.
 */
#include "order_parts.h"

/* ---- Deduct and Release ---- */

static int64_t takeable(const struct order_line_state *line, bool reacquire)
{
    return reacquire ? line->last : order_open_units(line);
}

static bool has_all(struct order_state *order, const struct order_wish *wish, bool reacquire)
{
    for (uint32_t i = 0; i < wish->count; i++) {
        const struct order_line_state *line = order_line(order, wish->items[i].stock);
        if (line == NULL || takeable(line, reacquire) < wish->items[i].quantity) {
            return false;
        }
    }
    return true;
}

static void want_all(struct order_state *order, struct order_wish *wish, bool reacquire)
{
    wish->count = 0;
    for (uint32_t i = 0; i < order->line_count; i++) {
        int64_t quantity = takeable(&order->lines[i], reacquire);
        if (quantity > 0) {
            wish->items[wish->count].stock = order->lines[i].stock;
            wish->items[wish->count++].quantity = quantity;
        }
    }
}

/* Returns HF_ORDER_EXPIRED or HF_ORDER_RELEASED if the order is closed and has units that a late
 * payment could reacquire. Otherwise returns 0. */
static int rest_of(const struct order_state *order)
{
    for (uint32_t i = 0; order->state != HF_STATE_ACTIVE && i < order->line_count; i++) {
        if (order->lines[i].last > 0) {
            return order->lines[i].expired > 0 ? HF_ORDER_EXPIRED : HF_ORDER_RELEASED;
        }
    }
    return 0;
}

static void deduct(struct order_state *order, struct order_wish *wish, bool whole,
                   const struct operation *command, struct order_answer *answer,
                   struct order_effects *effects)
{
    if (order->state == HF_STATE_NONE) {
        answer->verdict = HF_ORDER_NOT_FOUND;
        return;
    }
    if (command->reacquire && order_shown_state(order) == HF_STATE_RETURNED &&
        rest_of(order) != 0) {
        answer->verdict = HF_ORDER_RETURNED;
        return;
    }
    int rest = rest_of(order);
    bool reacquire = rest != 0 && command->reacquire;
    if (whole && order->state == HF_STATE_DEDUCTED && rest == 0) {
        answer->verdict = HF_OK;
        answer->replayed = true;
        return;
    }
    if (order->state != HF_STATE_ACTIVE && !reacquire) {
        answer->verdict = rest != 0 ? rest : order_closed_verdict(order);
        return;
    }
    if (whole) {
        want_all(order, wish, reacquire);
    }
    if (!has_all(order, wish, reacquire)) {
        answer->verdict = HF_QUANTITY_EXCEEDS_OPEN;
        return;
    }
    for (uint32_t i = 0; i < wish->count; i++) {
        int64_t quantity = wish->items[i].quantity;
        struct order_line_state *line = order_line(order, wish->items[i].stock);
        line->deducted += quantity;
        *(line->expired > 0 ? &line->expired : &line->released) -= reacquire ? quantity : 0;
        line->last -= reacquire ? quantity : 0;
        order_add_effect(effects,
                         (struct order_effect){line->stock, -quantity, reacquire ? 0 : -quantity,
                                               reacquire ? quantity : 0, 0});
    }
    if (command->final && !reacquire) {
        order_give_back_open(order, false, effects);
    }
    order_settle(order, HF_STATE_DEDUCTED);
    answer->verdict = HF_OK;
    answer->on_stock = reacquire;
}

static void release(struct order_state *order, const struct order_wish *wish, bool whole,
                    struct order_answer *answer, struct order_effects *effects)
{
    answer->existed = order->state != HF_STATE_NONE && !order->tombstone;
    if (order->state == HF_STATE_NONE) {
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
    if (!has_all(order, wish, false)) {
        answer->verdict = HF_QUANTITY_EXCEEDS_OPEN;
        return;
    }
    answer->verdict = HF_OK;
    if (whole) {
        order_give_back(order, false, effects);
        return;
    }
    for (uint32_t i = 0; i < wish->count; i++) {
        struct order_line_state *line = order_line(order, wish->items[i].stock);
        line->released += wish->items[i].quantity;
        line->last = wish->items[i].quantity;
        order_add_effect(effects,
                         (struct order_effect){line->stock, 0, -wish->items[i].quantity, 0, 0});
    }
    order_settle(order, HF_STATE_RELEASED);
}

/* Applies a ReturnOrder. Only units that were sold and not yet returned can be returned. */
static void return_units(struct order_state *order, struct order_wish *wish, bool whole,
                         struct order_answer *answer, struct order_effects *effects)
{
    if (order->state == HF_STATE_NONE) {
        answer->verdict = HF_ORDER_NOT_FOUND;
        return;
    }
    for (uint32_t i = 0; whole && i < order->line_count; i++) {
        int64_t away = order->lines[i].deducted - order->lines[i].returned;
        if (away > 0) {
            wish->items[wish->count].stock = order->lines[i].stock;
            wish->items[wish->count++].quantity = away;
        }
    }
    answer->verdict = wish->count > 0 || order->state == HF_STATE_ACTIVE
                          ? HF_QUANTITY_EXCEEDS_OPEN
                          : order_closed_verdict(order);
    for (uint32_t i = 0; i < wish->count; i++) {
        const struct order_line_state *line = order_line(order, wish->items[i].stock);
        if (line == NULL || wish->items[i].quantity > line->deducted - line->returned) {
            return;
        }
    }
    for (uint32_t i = 0; i < wish->count; i++) {
        struct order_line_state *line = order_line(order, wish->items[i].stock);
        line->returned += wish->items[i].quantity;
        order_add_effect(effects,
                         (struct order_effect){line->stock, wish->items[i].quantity, 0, 0, 0});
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
        int64_t away = line->deducted - line->returned;
        line->returned += away;
        if (away > 0) {
            order_add_effect(effects, (struct order_effect){line->stock, away, 0, 0, 0});
        }
    }
    if (order->state == HF_STATE_ACTIVE) {
        order_give_back(order, false, effects);
    }
    answer->replayed = effects->count == 0;
}

/* Applies an Extend. Whether it lengthens the hold depends on ledger time, so the answer allows
 * both a replay and a first execution. */
static void extend(const struct order_state *order, struct order_answer *answer)
{
    if (order->state == HF_STATE_NONE) {
        answer->verdict = HF_ORDER_NOT_FOUND;
    } else if (order->state != HF_STATE_ACTIVE) {
        answer->verdict = order_closed_verdict(order);
    } else {
        answer->verdict = HF_OK;
        answer->replayed = true;
        answer->may_prolong = true;
        answer->is_first = true;
    }
}

bool order_apply_way(struct order_state *order, const struct history *history,
                     const struct operation *command, uint32_t way, struct order_answer *answer,
                     struct order_effects *effects)
{
    struct order_wish wish;
    bool fits = true;
    *answer = (struct order_answer){.verdict = 0};
    effects->count = 0;
    if (!order_take_lines(&wish, history, command, way)) {
        return false;
    }
    bool whole = wish.count == 0;
    switch (command->function) {
    case FUNCTION_RESERVE:
        fits = order_reserve(order, &wish, history, command, answer, effects);
        break;
    case FUNCTION_DEDUCT_NOW:
        fits = order_deduct_now(order, &wish, history, command, answer, effects);
        break;
    case FUNCTION_DEDUCT:
        deduct(order, &wish, whole, command, answer, effects);
        break;
    case FUNCTION_RETURN_ORDER:
        return_units(order, &wish, whole, answer, effects);
        break;
    case FUNCTION_CANCEL:
        cancel(order, answer, effects);
        break;
    case FUNCTION_EXTEND:
        extend(order, answer);
        break;
    default:
        release(order, &wish, whole, answer, effects);
        break;
    }
    answer->state = order_shown_state(order);
    return fits;
}

bool order_apply(struct order_state *order, const struct history *history,
                 const struct operation *command, struct order_answer *answer,
                 struct order_effects *effects)
{
    return order_apply_way(order, history, command, 0, answer, effects);
}
