/*
 * confirm.c - confirmed orders: paid, not yet shipped, and never expiring. When units are missing
 * they come first, so whatever becomes confirmed must be on the shelf besides the confirmed units
 * of other orders.
 */
#include "state.h"

static const struct order_record *order_now(const struct model *model, struct bytes id)
{
    return state_order_now(state_order(model, id));
}

bool confirm_is_confirmed(const struct model *model, struct bytes order_id)
{
    const struct order_record *order = order_now(model, order_id);
    return order != NULL && order->confirmed_ms != 0;
}

int64_t confirm_sold_late(const struct model *model, const struct want *want)
{
    bool is_late = model->occurred_at_ms != 0 && model->occurred_at_ms < model->time_ms;
    int64_t held = is_late && confirm_is_confirmed(model, model->replaced)
                       ? places_freed(model, want->sku, want->warehouse).held
                       : 0;
    return held < want->quantity ? held : want->quantity;
}

int64_t confirm_shippable(const struct model *model, const struct want *want, bool is_confirmed)
{
    const struct stock_record *now =
        state_stock_now(state_stock(model, want->sku, want->warehouse));
    int64_t units = conditions_sellable(now) - (is_confirmed ? 0 : now->confirmed);
    return units > 0 ? units : 0;
}

void confirm_look(struct model *model, const struct ledger_command *command)
{
    const struct order_record *order = order_now(model, command->order_id);
    const struct order_record *other = order_now(model, command->replaces);
    model->confirmed_ms = command->confirm || command->kind == LEDGER_CONFIRM ? model->time_ms : 0;
    if (other != NULL && other->state == ORDER_ACTIVE && other->confirmed_ms != 0) {
        model->confirmed_ms = other->confirmed_ms;
    }
    if (order != NULL && order->confirmed_ms != 0) {
        model->confirmed_ms = order->confirmed_ms;
    }
}

/* The most that can be held as confirmed, if the order has `own` confirmed units already. */
static int64_t most_confirmed(const struct model *model, const struct want *want, int64_t own)
{
    if (confirm_is_confirmed(model, model->replaced)) {
        own += places_freed(model, want->sku, want->warehouse).held;
    }
    return own + confirm_shippable(model, want, false);
}

enum ledger_verdict confirm_judge(const struct model *model, const struct want *want,
                                  const struct order_record *order, bool may_wait,
                                  int64_t *available, int64_t *lacking)
{
    const struct order_line *line =
        order != NULL
            ? state_order_line(order, (struct order_line *)order->lines, want->sku, want->warehouse)
            : NULL;
    struct part own = line != NULL ? waiting_part(line) : (struct part){0};
    *lacking = 0;
    enum ledger_verdict reason = may_wait ? waiting_judge(model, want, own, available, lacking)
                                          : stocks_judge_hold(model, want, own, available);
    if (reason != LEDGER_OK && model->keeps_waiting && want->quantity <= *available + own.waiting) {
        *lacking = want->quantity - *available;
        reason = LEDGER_OK;
    }
    if (reason != LEDGER_OK || model->confirmed_ms == 0) {
        return reason;
    }
    int64_t most =
        most_confirmed(model, want, line != NULL && order->confirmed_ms != 0 ? own.held : 0);
    if (want->quantity - *lacking <= most) {
        return LEDGER_OK;
    }
    *available = most;
    return LEDGER_INSUFFICIENT_STOCK;
}

bool confirm_is_all_there(struct model *model, const struct order_record *order,
                          struct ledger_result *result)
{
    for (uint32_t i = 0; i < order->line_count; i++) {
        const struct order_line *line = &order->lines[i];
        const struct want held = {line->sku, line->warehouse, waiting_part(line).held, i};
        if (held.quantity > most_confirmed(model, &held, 0)) {
            rules_fail_line(model, result, &held, most_confirmed(model, &held, 0),
                            LEDGER_INSUFFICIENT_STOCK);
        }
    }
    return model->failed.count == 0;
}

void confirm_order(struct model *model, const struct ledger_command *command,
                   struct order_version *version, int64_t confirmed_ms)
{
    version->record.confirmed_ms = confirmed_ms;
    version->record.expires_hold_ms = times_confirmed_row(model, confirmed_ms);
    for (uint32_t i = 0; i < version->record.line_count; i++) {
        const struct order_line *line = &version->lines[i];
        struct moved by = {.confirmed = waiting_part(line).held};
        if (by.confirmed > 0) {
            state_move(model, line->sku, line->warehouse, HISTORY_CONFIRM, by, command->order_id,
                       command);
        }
    }
}

static void hold_anew(struct model *model, const struct order_record *order,
                      const struct ledger_command *command, struct ledger_result *result)
{
    rules_want_everything(model, order, true);
    terms_keep(model, command);
    if (!rules_all_available(model, command, result)) {
        return;
    }
    struct order_version *version = state_change_order(model, command->order_id, order->line_count);
    confirm_order(model, command, version, model->time_ms); /* it holds nothing yet */
    version->record.state = ORDER_ACTIVE;
    version->record.closed_ms = 0;
    version->record.released_ms = 0;
    version->record.purge_ms = 0;
    version->record.expires_ms = 0;
    for (uint32_t i = 0; i < version->record.line_count; i++) {
        struct order_line *line = &version->lines[i];
        int64_t units = line->expired + line->released_last;
        line->released -= line->released_last;
        line->released_last = 0;
        line->expired = 0;
        if (units > 0) {
            terms_count(model, &version->record, line, units);
            rules_count_held(model, line, units);
            state_change_stock(model, line->sku, line->warehouse, HISTORY_RESERVE, 0, units,
                               command->order_id, command);
        }
    }
    result->verdict = LEDGER_OK;
}

void rules_confirm(struct model *model, const struct ledger_command *command,
                   struct ledger_result *result)
{
    const struct order_record *order = order_now(model, command->order_id);
    if (order == NULL) {
        result->verdict = LEDGER_ORDER_NOT_FOUND;
        return;
    }
    confirm_look(model, command);
    if (order->state == ORDER_ACTIVE && order->confirmed_ms != 0) {
        result->verdict = LEDGER_OK;
        result->replayed = true;
    } else if (!rules_may_go_on(model, order, command, order->confirmed_ms != 0, result)) {
        /* the verdict is there */
    } else if (order->state != ORDER_ACTIVE) {
        hold_anew(model, order, command, result);
    } else if (confirm_is_all_there(model, order, result)) {
        confirm_order(model, command,
                      state_change_order(model, command->order_id, order->line_count),
                      model->time_ms);
        result->verdict = LEDGER_OK;
    }
    rules_show_hold(model, command, result);
}
