/*
 * return_order.c - what was sold and comes back: the units are on hand again, and the order's lines
 * say so. A shipment that failed is held again, as an order of its own.
 */
#include <stdlib.h>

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

static int64_t away_of(const struct order_record *order, const struct want *want)
{
    const struct order_line *line =
        state_order_line(order, (struct order_line *)order->lines, want->sku, want->warehouse);
    return line != NULL ? line->deducted - line->returned : 0;
}

/* What fits where the line goes. Lines that go to one stock fill it in the order of their keys. */
static int64_t room_for(const struct model *model, const struct ledger_command *command,
                        const struct order_record *order, const struct want *by_key,
                        const struct want *want)
{
    const struct stock *stock =
        state_stock(model, want->sku, conditions_destination(command, want->warehouse));
    int64_t room = LIMIT_QUANTITY - (stock != NULL ? state_stock_now(stock)->on_hand : 0);
    for (const struct want *line = by_key; command->has_destination && line->first != want->first;
         line++) {
        if (bytes_equal(line->sku, want->sku) && line->quantity <= away_of(order, line) &&
            line->quantity <= room) {
            room -= line->quantity;
        }
    }
    return room;
}

bool rules_can_come_back(struct model *model, const struct ledger_command *command,
                         const struct order_record *order, struct ledger_result *result)
{
    wants_sort_by_key(&model->wants);
    struct want *by_key = memory_copy(model->wants.items, model->wants.count * sizeof *by_key);
    wants_sort_by_appearance(&model->wants);
    for (uint32_t i = 0; i < model->wants.count; i++) {
        const struct want *want = &model->wants.items[i];
        int64_t away = away_of(order, want);
        if (want->quantity > away) {
            rules_fail_line(model, result, want, away, LEDGER_QUANTITY_EXCEEDS_OPEN);
            continue;
        }
        int64_t room = room_for(model, command, order, by_key, want);
        if (want->quantity > room) {
            rules_fail_line(model, result, want, room, LEDGER_OVERFLOW);
        }
    }
    free(by_key);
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
        const struct origin origin = {line->warehouse, &line->departure,
                                      line->deducted - line->returned, &line->lots};
        stocks_inherit_retirement(model, command, line->sku, line->warehouse,
                                  conditions_destination(command, line->warehouse));
        line->returned += want->quantity;
        terms_count_return(model, command, &version->record, line, want->quantity);
        arrivals_arrive(model,
                        (struct booking){line->sku,
                                         conditions_destination(command, line->warehouse),
                                         HISTORY_RETURN,
                                         {.on_hand = want->quantity},
                                         command->order_id,
                                         command},
                        command->condition, &origin);
    }
}

static int64_t sellable_of(const struct model *model, const struct want *want)
{
    const struct stock_record now = state_record(model, want->sku, want->warehouse);
    return conditions_sellable(&now);
}

/* Brings the units back for a new order. False: too few became sellable for it to hold them. */
static bool bring_back_to_hold(struct model *model, const struct ledger_command *command,
                               struct order_version *version)
{
    int64_t *before = memory_alloc(model->wants.count * sizeof *before);
    bool can_hold = true;
    wants_sort_by_key(&model->wants);
    for (uint32_t i = 0; i < model->wants.count; i++) {
        before[i] = sellable_of(model, &model->wants.items[i]);
    }
    model->holds_wants_next = true;
    rules_bring_back(model, command, version);
    model->holds_wants_next = false;
    for (uint32_t i = 0; i < model->wants.count && model_version(model) >= 5; i++) {
        const struct want *want = &model->wants.items[i];
        int64_t reserved = state_record(model, want->sku, want->warehouse).reserved;
        int64_t most = LIMIT_QUANTITY - reserved;
        if (!command->force) {
            most = lesser(most, greater(sellable_of(model, want) - before[i], 0));
        }
        if (want->quantity > most) {
            limits_exceed(model,
                          (struct ledger_failed_line){want->sku, want->warehouse, want->quantity,
                                                      most, LEDGER_INSUFFICIENT_STOCK});
            can_hold = false;
        }
    }
    free(before);
    return can_hold;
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
    if (!rules_can_come_back(model, command, order, result)) {
        return;
    }
    bool holds = command->hold_again.len != 0;
    if (holds && state_order_now(state_order(model, command->hold_again)) != NULL) {
        result->verdict = LEDGER_ALREADY_EXISTS;
        return;
    }
    struct order_version *version = state_change_order(model, command->order_id, order->line_count);
    if (holds) {
        holds = bring_back_to_hold(model, command, version);
    } else {
        rules_bring_back(model, command, version);
    }
    result->verdict = LEDGER_OK;
    result->order_state = state_outcome(&version->record, model_version(model));
    if (holds) {
        struct ledger_command again = *command;
        again.order_id = command->hold_again;
        terms_keep(model, command);
        confirm_look(model, &again);
        rules_hold(model, &again, NULL);
        result->expires_at_ms = command->confirm ? ORDER_NEVER_EXPIRES_MS
                                                 : model->time_ms + model->settings.default_ttl;
    }
}
