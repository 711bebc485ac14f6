/*
 * allowances.c - limits on the effect of a command, from ledger version 5 on. The ledger lists the
 * commands that can exceed one. The model is ready to take back any command of a limited caller.
 */
#include <assert.h>
#include <stdlib.h>

#include "lots.h"
#include "state.h"

bool limits_need_approval(const struct model *model)
{
    return model_version(model) >= 5 && model->settings.larger_adjustments_wait != 0 &&
           model->settings.largest_adjustment != 0;
}

void limits_exceed(struct model *model, struct ledger_failed_line excess)
{
    assert(model->has_savepoint);
    if (model->excess.sku.len == 0 || llabs(excess.requested) > llabs(model->excess.requested)) {
        model->excess = excess;
        model->excess.sku = state_text(model, excess.sku);
        model->excess.requested = within_limit(excess.requested);
    }
}

void limits_count_size(struct model *model, const struct ledger_command *command, struct bytes sku,
                       uint32_t warehouse, int64_t change)
{
    if (limits_need_approval(model) && command->approved_by.len == 0 &&
        adjustments_is_too_large(model, change)) {
        limits_exceed(model, (struct ledger_failed_line){sku, warehouse, change,
                                                         model->settings.largest_adjustment,
                                                         LEDGER_LIMIT_EXCEEDED});
    }
}

/* ---- the allowance for unmatched units ---- */

int64_t limits_left(const struct model *model, const struct ledger_command *command,
                    const struct stock_allowance *allowance)
{
    if (command->approved_by.len != 0) {
        return INT64_MAX;
    }
    if (limits_need_approval(model)) {
        return greater(model->settings.largest_adjustment - allowance->used, 0);
    }
    return command->lacks_stock_role
               ? greater(greater(allowance->observed, 100) - allowance->used, 0)
               : INT64_MAX;
}

void limits_spend(struct model *model, const struct ledger_command *command, struct bytes sku,
                  uint32_t warehouse, struct stock_allowance *allowance, int64_t change)
{
    int64_t left = limits_left(model, command, allowance);
    if (llabs(change) > left) {
        limits_exceed(model, (struct ledger_failed_line){sku, warehouse, change, left,
                                                         LEDGER_LIMIT_EXCEEDED});
    } else if (left != INT64_MAX) {
        allowance->used += llabs(change);
    }
}

int64_t limits_explain(struct stock_allowance *allowance, int64_t not_booked, int64_t time_ms)
{
    int64_t explained = 0;
    if (allowance->unexplained_since_ms < time_ms && time_ms <= allowance->unexplained_ms) {
        explained = allowance->unexplained > 0
                        ? lesser(greater(not_booked, 0), allowance->unexplained)
                        : greater(lesser(not_booked, 0), allowance->unexplained);
    }
    allowance->unexplained -= explained;
    allowance->unexplained_ms *= allowance->unexplained != 0;
    allowance->unexplained_since_ms *= allowance->unexplained != 0;
    return llabs(explained);
}

/* ---- a command that exceeds a limit ---- */

static void wait_or_refuse(struct model *model, const struct ledger_command *command,
                           struct ledger_result *result)
{
    struct ledger_failed_line excess = model->excess;
    if (command->order_id.len == 0 && limits_need_approval(model)) {
        result->verdict =
            adjustments_wait(model, command, excess.sku, excess.warehouse, excess.requested);
        result->adjustment = result->verdict == LEDGER_AWAITS_APPROVAL ? model->last_adjustment : 0;
        if (command->kind == LEDGER_MARK_STOCK || command->kind == LEDGER_ADJUST_STOCK) {
            rules_show_stock(model, command, result);
        }
        return;
    }
    excess.requested = llabs(excess.requested);
    *array_add(&model->failed) = excess;
    result->verdict = excess.reason;
}

static void refuse_for_lots(struct model *model, const struct ledger_command *command,
                            struct ledger_result *result)
{
    result->verdict = model->lot_refusal.reason;
    if (model->lot_refusal.sku.len != 0) {
        *array_add(&model->failed) = model->lot_refusal;
    }
    rules_show_stock(model, command, result);
    counts_show(model, command, result);
}

static void replace_result(struct model *model, const struct ledger_command *command,
                           struct ledger_result *result)
{
    *result = (struct ledger_result){.log_index = result->log_index,
                                     .log_position = result->log_position};
    model->failed.count = 0;
    model->is_to_be_kept = false;
    (lots_is_refused(model) ? refuse_for_lots : wait_or_refuse)(model, command, result);
    const struct order_record *order = state_order_now(state_order(model, command->order_id));
    if (order != NULL) {
        model->worked_lines += order->line_count;
        result->order_state = state_outcome(order, model_version(model));
    }
}

void limits_judge(struct model *model, const struct ledger_command *command,
                  struct ledger_result *result)
{
    bool is_limited = limits_need_approval(model) || command->lacks_stock_role ||
                      command->hold_again.len != 0 || command->kind == LEDGER_RECEIVE_TRANSFER ||
                      command->kind == LEDGER_APPROVE_ADJUSTMENT;
    model->uses_lots = model->uses_lots || lots_are_used(command);
    bool needs_savepoint = (is_limited || model->uses_lots || command->dry_run) && !model->in_batch;
    struct savepoint *savepoint = needs_savepoint ? savepoint_set(model) : NULL;
    model->excess = (struct ledger_failed_line){0};
    judge_by_kind(model, command, result);
    lots_end_command(model, result);
    result->lots = model->reported_lots;
    bool is_exceeded = (model->excess.sku.len != 0 || lots_is_refused(model)) && !command->dry_run;
    if (savepoint != NULL) {
        savepoint_end(model, savepoint, is_exceeded || command->dry_run);
    }
    if (is_exceeded) {
        replace_result(model, command, result);
    }
}
