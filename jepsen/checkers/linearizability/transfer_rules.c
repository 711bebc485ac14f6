/*
 * transfer_rules.c - models transfers between warehouses (see order_rules.h).
 *
 * Shipped units leave the source, and count as incoming at the destination until they are
 * received or the transfer is cancelled. A transfer exists only while it has units in transit.
 * After that, its id can be reused.
 *
 * A transfer is stored in a struct order_state. In each of its lines, `stock` is the source,
 * `to` is the destination, and `reserved` is the number of units in transit.
 */
#include "order_internal.h"

static void clear_transfer(struct order_state *transfer)
{
    *transfer = (struct order_state){.state = HF_STATE_NONE};
}

/* Records that the stock level `from` loses `quantity` units, which must be available beforehand
 * (`need`). Does nothing for a delivery from an outside supplier. */
static void remove_from_source(struct order_effects *effects, const struct operation *command,
                               uint32_t from, int64_t quantity)
{
    if (!command->from_outside) {
        order_add_effect(
            effects, (struct order_effect){.stock = from, .on_hand = -quantity, .need = quantity});
    }
}

static void transfer_immediately(const struct history *history, const struct operation *command,
                                 struct order_answer *answer, struct order_effects *effects)
{
    for (uint32_t i = 0; i < command->asked_count; i++) {
        const struct history_line *line = &history->lines.items[command->asked + i];
        /* Find the stock level of this line's SKU in the destination warehouse. A transfer stores
         * its destination at index 0 of the command's list of warehouses. */
        uint32_t to = operation_stock_at(history, command, 0, i);
        remove_from_source(effects, command, line->stock, line->quantity);
        order_add_effect(effects, (struct order_effect){.stock = to, .on_hand = line->quantity});
    }
    answer->verdict = HF_OK;
    answer->on_stock = true; /* the verdict holds only if the source has enough stock */
}

static void ship(struct order_state *transfer, const struct history *history,
                 const struct operation *command, struct order_answer *answer,
                 struct order_effects *effects)
{
    if (transfer->shipped) {
        answer->verdict = HF_ALREADY_EXISTS;
        return;
    }
    transfer->shipped = true;
    transfer->from_outside = command->from_outside;
    for (uint32_t i = 0; i < command->asked_count; i++) {
        const struct history_line *line = &history->lines.items[command->asked + i];
        uint32_t to = operation_stock_at(history, command, 0, i);
        transfer->lines[transfer->line_count++] =
            (struct order_line_state){.stock = line->stock, .to = to, .reserved = line->quantity};
        remove_from_source(effects, command, line->stock, line->quantity);
        order_add_effect(effects, (struct order_effect){.stock = to, .incoming = line->quantity});
    }
    answer->verdict = HF_OK;
    answer->on_stock = !command->from_outside;
}

static void receive(struct order_state *transfer, const struct order_request_lines *requested,
                    struct order_answer *answer, struct order_effects *effects)
{
    int64_t left = 0;
    for (uint32_t i = 0; i < requested->count; i++) {
        const struct order_line_state *line = order_line(transfer, requested->items[i].stock);
        if (line == NULL || requested->items[i].quantity > line->reserved) {
            answer->verdict = HF_QUANTITY_EXCEEDS_OPEN;
            return;
        }
    }
    for (uint32_t i = 0; i < transfer->line_count; i++) {
        struct order_line_state *line = &transfer->lines[i];
        /* A command without lines receives everything that is in transit. */
        int64_t received = requested->count == 0 ? line->reserved : 0;
        for (uint32_t k = 0; k < requested->count; k++) {
            received += requested->items[k].stock == line->stock ? requested->items[k].quantity : 0;
        }
        if (received > 0) {
            order_add_effect(effects, (struct order_effect){.stock = line->to,
                                                            .on_hand = received,
                                                            .incoming = -received});
        }
        line->reserved -= received;
        left += line->reserved;
    }
    answer->verdict = HF_OK;
    if (left == 0) {
        clear_transfer(transfer);
    }
}

static void cancel_transfer(struct order_state *transfer, struct order_answer *answer,
                            struct order_effects *effects)
{
    for (uint32_t i = 0; i < transfer->line_count; i++) {
        const struct order_line_state *line = &transfer->lines[i];
        if (line->reserved == 0) {
            continue;
        }
        if (!transfer->from_outside) {
            order_add_effect(
                effects, (struct order_effect){.stock = line->stock, .on_hand = line->reserved});
        }
        order_add_effect(effects,
                         (struct order_effect){.stock = line->to, .incoming = -line->reserved});
    }
    answer->verdict = HF_OK;
    clear_transfer(transfer);
}

bool transfer_apply(struct order_state *transfer, const struct history *history,
                    const struct operation *command, struct order_answer *answer,
                    struct order_effects *effects)
{
    struct order_request_lines requested;
    *answer = (struct order_answer){.verdict = 0};
    effects->count = 0;
    if (!order_merge_request_lines(&requested, history, command, 0)) {
        return false;
    }
    if (command->function == FUNCTION_TRANSFER) {
        transfer_immediately(history, command, answer, effects);
    } else if (command->function == FUNCTION_SHIP_TRANSFER) {
        /* The model holds at most ORDER_LINES lines. Returning false means that the command cannot
         * be modeled, not that the ledger would refuse it. */
        if (!transfer->shipped && transfer->line_count + command->asked_count > ORDER_LINES) {
            return false;
        }
        ship(transfer, history, command, answer, effects);
    } else if (!transfer->shipped) {
        answer->verdict = HF_TRANSFER_STATE;
    } else if (command->function == FUNCTION_RECEIVE_TRANSFER) {
        receive(transfer, &requested, answer, effects);
    } else {
        cancel_transfer(transfer, answer, effects);
    }
    return true;
}
