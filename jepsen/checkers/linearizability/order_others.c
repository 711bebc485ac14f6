/*
 * order_others.c - what a command makes of another order that it names beside its own.
 *
 * An order that is replaced ends in the same step, and what it holds is there for the new one: here
 * that is a release in front of the new hold. One of which anything was ever sold can't be
 * replaced. What comes back from a shipment that failed is held again by a new order.
 */
#include "order_parts.h"

static void replace(struct order_state *order, struct order_answer *answer,
                    struct order_effects *effects)
{
    for (uint32_t i = 0; i < order->line_count; i++) {
        if (order->lines[i].deducted > 0) {
            answer->verdict = HF_ORDER_DEDUCTED;
            return;
        }
    }
    answer->verdict = HF_OK;
    if (order->state == HF_STATE_NONE) {
        order->tombstone = true;
        order->state = HF_STATE_RELEASED;
    } else if (order->state == HF_STATE_ACTIVE) {
        order_give_back(order, false, effects);
    }
    /* A late payment cannot reacquire the units of a replaced order. */
    for (uint32_t i = 0; i < order->line_count; i++) {
        order->lines[i].last = 0;
    }
}

/* The units have just come back, so they are there. */
static bool hold_again(struct order_state *order, const struct order_wish *wish,
                       struct order_answer *answer, struct order_effects *effects)
{
    if (order->state != HF_STATE_NONE) {
        answer->verdict = HF_ALREADY_EXISTS;
        return true;
    }
    if (!order_hold_new_lines(order, wish, effects)) {
        return false;
    }
    for (uint32_t i = 0; i < effects->count; i++) {
        effects->items[i].need = 0;
    }
    answer->verdict = HF_OK;
    order->state = HF_STATE_ACTIVE;
    return true;
}

bool order_apply_other(struct order_state *order, const struct history *history,
                       const struct operation *command, struct order_answer *answer,
                       struct order_effects *effects)
{
    struct order_wish wish;
    *answer = (struct order_answer){.verdict = 0};
    effects->count = 0;
    if (command->function != FUNCTION_RETURN_ORDER) {
        replace(order, answer, effects);
        return true;
    }
    return order_take_lines(&wish, history, command, 0) &&
           hold_again(order, &wish, answer, effects);
}
