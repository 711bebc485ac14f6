/* unusual.c - the changes that are reported as UNUSUAL. */
#include <stdlib.h>

#include "state.h"

bool unusual_is_large(const struct model *model, int64_t units, int64_t on_hand)
{
    const struct ledger_settings *settings = &model->settings;
    return settings->unusual_units != 0 && units > settings->unusual_units &&
           100 * units > settings->unusual_percent * within_limit(on_hand);
}

static void judge_as_version_5(const struct model *model, struct change *change, bool is_undo)
{
    const struct history_record *row = &change->row;
    int64_t units = row->on_hand_after - row->on_hand_before;
    bool is_adjustment = row->op == HISTORY_SET || row->op == HISTORY_COUNT ||
                         row->op == HISTORY_ADJUST || row->op == HISTORY_WRITE_OFF ||
                         (row->op == HISTORY_CORRECTION && is_undo);
    if (is_adjustment && unusual_is_large(model, llabs(units), row->on_hand_before)) {
        change->unusual = units;
    }
}

static void add_to_import(const struct model *model, struct import *import, struct change *change,
                          int64_t loss)
{
    if (import == NULL || import->losses.is_reported || loss <= 0) {
        return;
    }
    import->losses.units = within_limit(import->losses.units + loss);
    import->losses.on_hand = within_limit(import->losses.on_hand + change->row.on_hand_before);
    if (unusual_is_large(model, import->losses.units, import->losses.on_hand)) {
        import->losses.is_reported = true;
        change->unusual = -import->losses.units;
    }
}

static bool removes_units(const struct ledger_command *command)
{
    return command != NULL && (command->kind == LEDGER_MARK_STOCK ||
                               (command->kind == LEDGER_ADJUST_STOCK && command->quantity < 0));
}

void unusual_judge_row(struct model *model, struct stock *stock,
                       const struct ledger_command *command, bool more_follows)
{
    struct change *change = &stock->changes.items[stock->changes.count - 1];
    bool is_undo = command != NULL && command->kind == LEDGER_UNDO_IMPORT;
    if (stock->changes.count == 1) {
        change->is_unjudged = more_follows && removes_units(command);
        return;
    }
    if (model->settings.unusual_units == 0) {
        return;
    }
    if (model_version(model) < 6) {
        judge_as_version_5(model, change, is_undo);
        return;
    }
    enum history_op op = change->row.op;
    bool is_seen = op == HISTORY_SET || op == HISTORY_COUNT;
    bool is_removal = !is_seen && op != HISTORY_LOT && removes_units(command);
    change->is_unjudged = is_removal && more_follows;
    const struct change *before = change - 1;
    while (before->is_unjudged) {
        if (before == stock->changes.items) {
            return; /* the movement created the stock level, so there was nothing to lose */
        }
        before--;
    }
    int64_t loss = conditions_sellable(&before->after) - conditions_sellable(&change->after);
    if (is_seen && change->row.import_id.len != 0) {
        add_to_import(model, imports_find(model, imports_tag(command)), change, loss);
    } else if ((is_seen || is_undo || op == HISTORY_LOT || (is_removal && !more_follows)) &&
               unusual_is_large(model, is_seen ? llabs(loss) : loss, before->after.on_hand)) {
        change->unusual = -loss;
    }
}
