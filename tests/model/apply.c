/*
 * apply.c - one log entry: the clock moves, what is due ends, then the commands are judged one by
 * one in the order of the checks: form, limits, overflow, request id, then what the kind asks.
 */
#include <assert.h>
#include <stdlib.h>

#include "base/limits.h"
#include "lots.h"
#include "state.h"

void rules_register_node(struct model *model, const struct ledger_command *command,
                         struct ledger_result *result)
{
    uint64_t registered;
    if (!model_node_incarnation(model, command->node_id, &registered)) {
        *array_add(&model->nodes) = (struct node){command->node_id, command->incarnation};
        result->verdict = LEDGER_OK;
    } else if (registered == command->incarnation) {
        result->verdict = LEDGER_OK;
        result->replayed = true;
    } else {
        result->verdict = LEDGER_ALREADY_EXISTS;
    }
}

/* Up only. That a program does not know the version it is raised to is no verdict, and no matter
 * for the model, which knows all. */
static void rules_raise_version(struct model *model, const struct ledger_command *command,
                                struct ledger_result *result)
{
    unsigned now = model_version(model);
    result->verdict = command->version < now ? LEDGER_VERSION_MISMATCH : LEDGER_OK;
    result->replayed = command->version == now;
    if (command->version > now) {
        if (now < 2) {
            old_changes_begin(model);
        }
        if (now < 5 && command->version >= 5 && model->stocks.count == 0) {
            model->born_ms = model->retention_ms;
            model->is_born_empty = true;
        }
        model->version = command->version;
    }
}

void judge_by_kind(struct model *model, const struct ledger_command *command,
                   struct ledger_result *result)
{
    const struct order *order = state_order(model, command->order_id);
    const struct order_record *now = order != NULL ? state_order_now(order) : NULL;
    model->worked_lines += now != NULL ? now->line_count : 0;
    lots_begin_command(model, command);
    switch (command->kind) {
    case LEDGER_SET_STOCK:
    case LEDGER_ADJUST_STOCK:
        rules_stock(model, command, result);
        return;
    case LEDGER_SET_POLICY:
    case LEDGER_RETIRE_SKU:
    case LEDGER_MARK_STOCK:
    case LEDGER_PUT_WAREHOUSE:
    case LEDGER_TRANSFER:
    case LEDGER_SHIP_TRANSFER:
    case LEDGER_RECEIVE_TRANSFER:
    case LEDGER_CANCEL_TRANSFER:
        stocks_judge(model, command, result);
        return;
    case LEDGER_OPEN_COUNT:
    case LEDGER_SUBMIT_COUNT:
    case LEDGER_POST_COUNT:
    case LEDGER_CANCEL_COUNT:
        counts_judge(model, command, result);
        return;
    case LEDGER_APPROVE_ADJUSTMENT:
    case LEDGER_REJECT_ADJUSTMENT:
        adjustments_judge(model, command, result);
        return;
    case LEDGER_PUT_QUOTA:
    case LEDGER_REMOVE_QUOTA:
        quotas_judge(model, command, result);
        return;
    case LEDGER_PUT_POOL:
    case LEDGER_REMOVE_POOL:
        pools_judge(model, command, result);
        return;
    case LEDGER_PUT_LOT:
    case LEDGER_BLOCK_LOT:
    case LEDGER_UNBLOCK_LOT:
        lots_judge(model, command, result);
        return;
    case LEDGER_PUT_ITEM:
        items_put(model, command, result);
        return;
    case LEDGER_COMPLETE_IMPORT:
        cutoffs_complete(model, command, result);
        return;
    case LEDGER_UNDO_IMPORT:
        imports_undo(model, command, result);
        return;
    case LEDGER_SET_USER:
    case LEDGER_REMOVE_USER:
    case LEDGER_ADD_TOKEN:
    case LEDGER_REMOVE_TOKEN:
        users_judge(model, command, result);
        return;
    case LEDGER_CHANGE_SETTINGS:
        settings_change(model, command, result);
        return;
    case LEDGER_RESERVE:
        rules_reserve(model, command, result);
        return;
    case LEDGER_DEDUCT:
        rules_deduct(model, command, result);
        return;
    case LEDGER_RELEASE:
        rules_release(model, command, result);
        return;
    case LEDGER_DEDUCT_NOW:
        rules_deduct_now(model, command, result);
        return;
    case LEDGER_CANCEL:
        rules_cancel(model, command, result);
        return;
    case LEDGER_CONFIRM:
        rules_confirm(model, command, result);
        return;
    case LEDGER_EXTEND:
        rules_extend(model, command, result);
        return;
    case LEDGER_RETURN_ORDER:
        rules_return_order(model, command, result);
        return;
    case LEDGER_BATCH:
        break; /* rules_batch */
    case LEDGER_REGISTER_NODE:
        rules_register_node(model, command, result);
        return;
    case LEDGER_RAISE_VERSION:
        rules_raise_version(model, command, result);
        return;
    }
    assert(false && "form_is_good let an unknown kind through");
}

static void judge_kind(struct model *model, const struct ledger_command *command,
                       struct ledger_result *result)
{
    const struct ledger_command converted = times_converted(model, command);
    model->sent = command;
    if (converted.as_of_ms > model->time_ms + 10000 ||
        converted.occurred_at_ms > model->time_ms + 10000) {
        result->verdict = LEDGER_TIME_OUT_OF_RANGE;
        return;
    }
    model->occurred_at_ms = converted.occurred_at_ms;
    limits_judge(model, &converted, result);
}

static bool is_of_version_2(const struct ledger_command *command)
{
    return (command->kind > LEDGER_RELEASE && command->kind < LEDGER_REGISTER_NODE) ||
           command->mode == LEDGER_RESERVE_SET_LINES || command->replaces.len != 0 ||
           command->sources.count != 0 || command->split || command->force ||
           command->allow_backorder;
}

static bool is_of_version_3(const struct ledger_command *command)
{
    return users_have(command->kind) || command->kind == LEDGER_APPROVE_ADJUSTMENT ||
           command->kind == LEDGER_REJECT_ADJUSTMENT || command->has_larger_adjustments_wait ||
           command->has_read_only;
}

static bool grants_role(const struct ledger_command *command, enum ledger_role role)
{
    struct ledger_grant each[LIMIT_GRANTS];
    bool found = false;
    if (command->kind == LEDGER_SET_USER && ledger_grants_read(&command->grants, each)) {
        for (uint32_t i = 0; i < command->grants.count; i++) {
            found |= each[i].role == role;
        }
    }
    return found;
}

static bool is_of_version_4(const struct ledger_command *command)
{
    return command->authenticated || command->kind == LEDGER_PUT_ITEM ||
           command->kind == LEDGER_CONFIRM || command->confirm || command->split_lines ||
           conditions_are_used(command) || observations_are_used(command) ||
           grants_role(command, LEDGER_ROLE_BACKUP);
}

static bool is_of_version_5(const struct ledger_command *command)
{
    bool is_mark = command->kind == LEDGER_MARK_STOCK;
    return (command->force && !is_mark && command->kind != LEDGER_SET_STOCK) ||
           (command->from_condition != 0 && !is_mark) || command->lacks_stock_role ||
           command->has_keep_missing_marks || command->has_larger_deliveries_wait ||
           allocation_is_used(command) || lots_are_used(command) ||
           observations_need_version_5(command) || grants_role(command, LEDGER_ROLE_RECORD);
}

static bool is_of_version_6(const struct ledger_command *command)
{
    return grants_role(command, LEDGER_ROLE_AVAILABILITY);
}

static bool is_of_version_7(const struct ledger_command *command)
{
    return command->lasting_id || command->has_expected_last_index;
}

static bool is_of_version_8(const struct ledger_command *command)
{
    return command->reactivate || command->reuse_id;
}

/* A batch is as new as its newest member. */
static bool is_or_has(const struct ledger_command *batch,
                      bool (*is_new)(const struct ledger_command *))
{
    if (is_new(batch) || batch->kind != LEDGER_BATCH) {
        return is_new(batch);
    }
    struct ledger_entry_reader reader = ledger_batch_open(&batch->commands);
    struct ledger_command_lines room = {0};
    struct ledger_command member;
    struct error damage = {0}; /* form_is_good finds it */
    bool found = false;
    while (!found && ledger_entry_next(&reader, &member, &room, &damage)) {
        found = is_new(&member);
    }
    ledger_command_lines_free(&room);
    return found;
}

/* False: its form decides, or a limit. */
static bool judge_form(struct model *model, const struct ledger_command *command,
                       struct ledger_result *result)
{
    model->failed.count = 0;
    model->promises.count = 0;
    model->is_to_be_kept = false;
    model->replaced = command->replaces;
    model->confirmed_ms = 0;
    model->keeps_waiting = model_version(model) >= 4 && !command->allow_backorder;
    model->is_forced = command->force;
    model->terms = (struct order_terms){0};
    model->used_counters.count = 0;
    bool is_early = (model_version(model) < 8 && is_or_has(command, is_of_version_8)) ||
                    (model_version(model) < 7 && is_or_has(command, is_of_version_7)) ||
                    (model_version(model) < 6 && is_or_has(command, is_of_version_6)) ||
                    (model_version(model) < 5 && is_or_has(command, is_of_version_5)) ||
                    (model_version(model) < 4 && is_or_has(command, is_of_version_4)) ||
                    (model_version(model) < 2 && is_of_version_2(command)) ||
                    (model_version(model) < 3 && is_or_has(command, is_of_version_3));
    if (is_early || !form_is_good(command)) {
        result->verdict = LEDGER_MALFORMED_COMMAND;
        return false;
    }
    if (command->has_ttl && command->ttl_ms > model->settings.longest_ttl &&
        model_version(model) < 2) {
        result->verdict = LEDGER_LIMIT_EXCEEDED;
        return false;
    }
    wants_take(&model->wants, command->lines, command->line_count);
    if (model->wants.overflow ||
        (ledger_command_has_sources(command) && !wants_fit_together(&model->wants))) {
        result->verdict = LEDGER_OVERFLOW;
        return false;
    }
    return true;
}

void judge_alone(struct model *model, const struct ledger_command *command,
                 struct ledger_result *result)
{
    if (judge_form(model, command, result)) {
        judge_kind(model, command, result);
    }
    model->replaced = (struct bytes){0};
}

static void judge(struct model *model, const struct ledger_command *command,
                  struct ledger_result *result)
{
    if (!judge_form(model, command, result)) {
        return;
    }
    if (command->request_id.len == 0) {
        judge_kind(model, command, result);
        return;
    }
    if (requests_answer(model, command, result)) {
        return;
    }
    bool by_id = form_needs_request_id(command);
    if (command->kind == LEDGER_BATCH && requests_in_time(model, command)) {
        return; /* undecided: rules_batch */
    }
    if (by_id && !requests_in_time(model, command)) {
        result->verdict = LEDGER_REQUEST_EXPIRED;
    } else {
        judge_kind(model, command, result);
    }
    if (result->verdict == LEDGER_IDEMPOTENCY_MISMATCH) {
        return; /* whoever uses the id of the request that made an order must not take its place */
    }
    if (command->dry_run) {
        return;
    }
    bool is_far_ahead = result->verdict == LEDGER_OK && times_outlasts_order(model, command);
    if (command->kind == LEDGER_SET_STOCK && command->as_of_ms != 0 &&
        command->import_id.len != 0 && result->verdict == LEDGER_OK && result->correction == 0 &&
        !is_far_ahead) {
        return; /* an unchanged feed row is remembered by its import */
    }
    if ((model->is_to_be_kept && !by_id) || (by_id && result->verdict != LEDGER_REQUEST_EXPIRED) ||
        (command->resent && result->verdict != LEDGER_OK) || is_far_ahead ||
        refusals_line(model, command->kind, model->failed.items, model->failed.count) != NULL) {
        wants_take(&model->wants, command->lines, command->line_count); /* a rule may change them */
        requests_remember(model, command, result);
    }
}

void model_bound_entries(struct model *model, uint32_t lines)
{
    model->entry_lines = lines;
}

bool model_apply(struct model *model, uint64_t index, struct bytes entry, ledger_result_visit visit,
                 void *context)
{
    struct ledger_entry_reader reader;
    struct ledger_command command;
    struct ledger_command_lines lines = {0};
    struct error error;
    assert(index > model->last_index);
    if (!ledger_entry_open(&reader, entry, &error)) {
        return false;
    }
    model->last_index = index;
    model->sub = 0;
    model->touched_stocks.count = 0;
    model->touched_orders.count = 0;
    times_move(model, &reader.header);
    bool is_bounded = model_version(model) >= 2;
    uint32_t count = reader.header.count;
    size_t most_bytes = (size_t)14 * LIMIT_LINES;
    if (is_bounded) {
        size_t most = reader.rest.len / 22; /* bytes that a command has at least */
        count = most < LIMIT_BATCH_COMMANDS ? (uint32_t)most : LIMIT_BATCH_COMMANDS;
        due_sweep(model, count, entry.len < most_bytes ? entry.len : most_bytes);
    } else {
        due_sweep(model, count, entry.len);
    }
    model->worked_lines = 0;
    uint32_t log_position = 0;
    for (uint32_t position = 0; ledger_entry_next(&reader, &command, &lines, &error); position++) {
        struct ledger_result result = {.log_index = index, .log_position = log_position};
        if (is_bounded && position > 0 && model->worked_lines >= model->entry_lines) {
            break; /* what is left is not executed */
        }
        model->worked_lines += 1 + command.line_count;
        judge(model, &command, &result);
        model->replaced = (struct bytes){0};
        if (command.kind == LEDGER_BATCH) {
            log_position += rules_batch(model, &command, &result, position, visit, context);
            continue;
        }
        log_position++;
        refusals_tell(model, &command, model->failed.items, model->failed.count);
        if (model->failed.count != 0) {
            result.failed_lines = model->failed.items;
            result.failed_line_count = model->failed.count;
        }
        if (visit != NULL) {
            visit(context, position, &result);
        }
    }
    waiting_serve(model);
    settings_end_page(model, 16);
    state_note_era(model);
    ledger_command_lines_free(&lines);
    return error.text[0] == '\0';
}
