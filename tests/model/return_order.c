/*
 * return_order.c - what was sold and comes back: the units are on hand again, and the order's lines
 * say so. A shipment that failed is held again, as an order of its own.
 */
#include "base/limits.h"
#include "state.h"

void rules_want_all_away(struct model *model, const struct order_record *order)
{
    struct wants *wants = &model->wants;
    wants->items = memory_realloc(wants->items, (order->line_count + 1) * sizeof *wants->items);
    wants->count = 0;
    for (uint32_t i = 0; i < order->line_count; i++) {
        const struct order_line *line = &order->lines[i];
        if (line->deducted != line->returned) {
            wants->items[wants->count++] =
                (struct want){line->sku, line->warehouse, line->deducted - line->returned, i};
        }
    }
}

bool rules_can_come_back(struct model *model, const struct order_record *order,
                         struct ledger_result *result)
{
    wants_sort_by_appearance(&model->wants);
    for (uint32_t i = 0; i < model->wants.count; i++) {
        const struct want *want = &model->wants.items[i];
        const struct order_line *line =
            state_order_line(order, (struct order_line *)order->lines, want->sku, want->warehouse);
        int64_t away = line != NULL ? line->deducted - line->returned : 0;
        if (want->quantity > away) {
            rules_fail_line(model, result, want, away, LEDGER_QUANTITY_EXCEEDS_OPEN);
            continue;
        }
        int64_t room = LIMIT_QUANTITY -
                       state_stock_now(state_stock(model, want->sku, want->warehouse))->on_hand;
        if (want->quantity > room) {
            rules_fail_line(model, result, want, room, LEDGER_OVERFLOW);
        }
    }
    return model->failed.count == 0;
}

void rules_bring_back(struct model *model, const struct ledger_command *command,
                      struct order_version *version)
{
    wants_sort_by_key(&model->wants);
    for (uint32_t i = 0; i < model->wants.count; i++) {
        const struct want *want = &model->wants.items[i];
        struct order_line *line =
            state_order_line(&version->record, version->lines, want->sku, want->warehouse);
        line->returned += want->quantity;
        state_change_stock(model, line->sku, line->warehouse, HISTORY_RETURN, want->quantity, 0,
                           command->order_id, command);
    }
}

void rules_return_order(struct model *model, const struct ledger_command *command,
                        struct ledger_result *result)
{
    const struct order_record *order = state_order_now(state_order(model, command->order_id));
    if (order == NULL) {
        result->verdict = LEDGER_ORDER_NOT_FOUND;
        return;
    }
    result->order_state = state_outcome(order, model_version(model));
    if (command->line_count == 0) {
        rules_want_all_away(model, order);
    }
    if (model->wants.count == 0) {
        result->verdict = order->state == ORDER_ACTIVE ? LEDGER_QUANTITY_EXCEEDS_OPEN
                                                       : rules_closed_verdict(order);
        return;
    }
    if (!rules_can_come_back(model, order, result)) {
        return;
    }
    bool holds = command->hold_again.len != 0;
    if (holds && state_order_now(state_order(model, command->hold_again)) != NULL) {
        result->verdict = LEDGER_ALREADY_EXISTS;
        return;
    }
    struct order_version *version = state_change_order(model, command->order_id, order->line_count);
    model->holds_wants_next = holds;
    rules_bring_back(model, command, version);
    model->holds_wants_next = false;
    result->verdict = LEDGER_OK;
    result->order_state = state_outcome(&version->record, model_version(model));
    if (holds) {
        struct ledger_command again = *command;
        again.order_id = command->hold_again;
        confirm_look(model, &again);
        rules_hold(model, &again, NULL);
        result->expires_at_ms = command->confirm ? ORDER_NEVER_EXPIRES_MS
                                                 : model->time_ms + model->settings.default_ttl;
    }
}
