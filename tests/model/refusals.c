/*
 * refusals.c - an order that lacked stock is told of once, in the history of the first SKU that was
 * not enough, if somebody wants to know.
 */
#include "state.h"

const struct ledger_failed_line *refusals_line(const struct model *model,
                                               enum ledger_command_kind kind,
                                               const struct ledger_failed_line *lines,
                                               uint32_t count)
{
    if (!model->settings.reserve_failed_events ||
        (kind != LEDGER_RESERVE && kind != LEDGER_DEDUCT_NOW)) {
        return NULL;
    }
    for (uint32_t i = 0; i < count; i++) {
        if (lines[i].reason == LEDGER_INSUFFICIENT_STOCK) {
            return &lines[i];
        }
    }
    return NULL;
}

void refusals_tell(struct model *model, const struct ledger_command *command,
                   const struct ledger_failed_line *lines, uint32_t count)
{
    const struct ledger_failed_line *line = refusals_line(model, command->kind, lines, count);
    struct stock *stock = line != NULL ? state_stock(model, line->sku, line->warehouse) : NULL;
    if (stock == NULL) { /* or it was made by the batch that was undone */
        return;
    }
    state_change_stock(model, line->sku, line->warehouse, HISTORY_RESERVE_FAILED, 0, 0,
                       command->order_id, command);
    struct history_record *row = &stock->changes.items[stock->changes.count - 1].row;
    row->requested = line->requested;
    row->available = line->available;
    if (model_version(model) >= 6) {
        row->channel = state_text(model, command->channel);
    }
}
