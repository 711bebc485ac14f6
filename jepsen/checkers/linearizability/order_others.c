/*
 * order_others.c - models the effect of a command on its second order (operation.other).
 *
 * A command has a second order in two cases:
 * - The command replaces an existing order. The replaced order is closed atomically, and its units
 *   become available to the new order. The model treats this as a release just before the new hold.
 *   An order that has ever sold units cannot be replaced.
 * - The command is a return that creates a new order to hold the returned units. This is used after
 *   a failed shipment, for example.
 */
#include "order_internal.h"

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
        order->tombstone = true; /* an unknown id is blocked, so that it cannot be reserved later */
        order->state = HF_STATE_RELEASED;
    } else if (order->state == HF_STATE_ACTIVE) {
        order_release_and_close(order, false, effects);
    }
    /* A late payment can normally reacquire the units that an order held when it was closed
     * (`last`). That is not allowed for a replaced order. */
    for (uint32_t i = 0; i < order->line_count; i++) {
        order->lines[i].last = 0;
    }
}

/* Creates the order that holds returned units. It needs no available stock, because the same
 * command has just returned those units. */
static bool hold_again(struct order_state *order, const struct order_request_lines *requested,
                       struct order_answer *answer, struct order_effects *effects)
{
    if (order->state != HF_STATE_NONE) {
        answer->verdict = HF_ALREADY_EXISTS;
        return true;
    }
    if (!order_hold_new_lines(order, requested, effects)) {
        return false;
    }
    for (uint32_t i = 0; i < effects->count; i++) {
        effects->items[i].need = 0; /* the units that must be available beforehand */
    }
    answer->verdict = HF_OK;
    order->state = HF_STATE_ACTIVE;
    return true;
}

bool order_apply_other(struct order_state *order, const struct history *history,
                       const struct operation *command, struct order_answer *answer,
                       struct order_effects *effects)
{
    struct order_request_lines requested;
    *answer = (struct order_answer){.verdict = 0};
    effects->count = 0;
    if (command->function != FUNCTION_RETURN_ORDER) {
        replace(order, answer, effects);
        return true;
    }
    return order_merge_request_lines(&requested, history, command, 0) &&
           hold_again(order, &requested, answer, effects);
}
