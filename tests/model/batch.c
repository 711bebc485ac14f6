/*
 * batch.c - commands that are all done, or none: each is judged as if it were alone, and after the
 * first refusal everything is taken back.
 */
#include <stdlib.h>

#include "ledger/results.h"
#include "state.h"

/* What they answer while nothing is refused. Returns the last one, without its lines. */
static struct ledger_command judge_members(struct model *model, const struct ledger_command *batch,
                                           struct results *results, struct ledger_result *whole)
{
    struct ledger_entry_reader reader = ledger_batch_open(&batch->commands);
    struct ledger_command_lines room = {0};
    struct ledger_command command = {0};
    struct error damage;
    uint32_t worked_before = model->worked_lines;
    uint64_t most = (uint64_t)LIMIT_BATCH_ENTRIES * model->entry_lines;
    whole->verdict = LEDGER_OK;
    while (whole->verdict == LEDGER_OK && ledger_entry_next(&reader, &command, &room, &damage)) {
        struct ledger_result one = {0};
        command.request_id = batch->request_id;
        command.requested_at_ms = batch->requested_at_ms;
        if (model->worked_lines - worked_before >= most) {
            model->failed.count = 0;
            one.verdict = LEDGER_LIMIT_EXCEEDED;
        } else {
            model->worked_lines += 1 + command.line_count;
            judge_alone(model, &command, &one);
        }
        one.failed_lines = model->failed.items;
        one.failed_line_count = model->failed.count;
        results_add(results, 0, &one);
        whole->verdict = one.verdict;
    }
    ledger_command_lines_free(&room);
    command.line_count = 0;
    return command;
}

/* SKUs that outlast the results: the model's other answers have such ones, too. */
static void keep_skus(struct model *model, struct results *results)
{
    results_settle(results);
    for (size_t i = 0; i < results->line_count; i++) {
        results->lines[i].sku = state_text(model, results->lines[i].sku);
    }
    for (size_t i = 0; i < results->order_line_count; i++) {
        results->order_lines[i].sku = state_text(model, results->order_lines[i].sku);
    }
    for (size_t i = 0; i < results->count; i++) {
        results->items[i].stock_sku = state_text(model, results->items[i].stock_sku);
    }
}

static void judge_batch(struct model *model, const struct ledger_command *command,
                        struct results *results, struct ledger_result *whole)
{
    uint32_t sub = model->sub;
    int64_t no_expiry_before_hold_ms = model->no_expiry_before_hold_ms;
    int64_t no_trimming_before_ms = model->no_trimming_before_ms;
    struct shipments shipments = shipments_copy(model);
    struct countings countings = counts_copy(model);
    uint32_t warehouse_count = model->warehouses.count;
    struct ledger_settings settings = model->settings;
    uint32_t eras_of_requests = model->eras_of_requests.count;
    uint64_t users_changed = model->users_changed;
    uint32_t item_changes = model->items.count;
    uint32_t user_count = model->users.count;
    struct user_record *users = memory_copy(model->users.items, user_count * sizeof *users);
    uint32_t switches = model->switches.count;
    uint32_t ordered = model->ordered.count;
    uint32_t pages = model->pages.count;
    uint32_t paged = model->paged;
    struct warehouse *warehouses =
        memory_copy(model->warehouses.items, warehouse_count * sizeof *warehouses);
    struct imports_copy imports = imports_copy(model);
    struct adjustment *adjustments =
        memory_copy(model->adjustments.items, model->adjustments.count * sizeof *adjustments);
    model->deeds.count = 0;
    model->in_batch = true;
    struct ledger_command last = judge_members(model, command, results, whole);
    model->in_batch = false;
    model->is_to_be_kept = false;
    if (whole->verdict != LEDGER_OK) {
        whole->refused = (uint32_t)results->count;
        state_undo(model);
        adjustments_put_back(model, adjustments);
        shipments_put_back(model, &shipments);
        counts_put_back(model, &countings);
        if (warehouse_count > 0) {
            memcpy(model->warehouses.items, warehouses, warehouse_count * sizeof *warehouses);
        }
        model->warehouses.count = warehouse_count;
        if (user_count > 0) {
            memcpy(model->users.items, users, user_count * sizeof *users);
        }
        model->items.count = item_changes;
        model->users.count = user_count;
        model->users_changed = users_changed;
        model->settings = settings;
        model->eras_of_requests.count = eras_of_requests;
        model->switches.count = switches;
        model->ordered.count = ordered;
        model->pages.count = pages;
        model->paged = paged;
        model->sub = sub;
        model->no_expiry_before_hold_ms = no_expiry_before_hold_ms;
        model->no_trimming_before_ms = no_trimming_before_ms;
        refusals_tell(model, &last, model->failed.items, model->failed.count);
    } else {
        model->failed.count = 0; /* lines of a member that was granted are not the batch's */
        shipments_forget(&shipments);
        counts_forget(&countings);
    }
    imports_settle(model, &imports, whole->verdict != LEDGER_OK);
    free(adjustments);
    free(warehouses);
    free(users);
}

uint32_t rules_batch(struct model *model, const struct ledger_command *command,
                     struct ledger_result *whole, uint32_t position, ledger_result_visit visit,
                     void *context)
{
    struct results results = {0};
    uint32_t count = command->commands.count;
    if (whole->verdict == LEDGER_VERDICT_UNSPECIFIED) { /* nothing has decided it yet */
        judge_batch(model, command, &results, whole);
        wants_take(&model->wants, NULL, 0); /* it names no lines itself */
        requests_remember(model, command, whole);
    }
    keep_skus(model, &results);
    for (uint32_t i = 0; visit != NULL && i < count; i++) {
        struct ledger_result one = *whole;
        if (whole->refused != 0 && whole->refused != i + 1) {
            one = (struct ledger_result){.verdict = LEDGER_BATCH_REFUSED,
                                         .replayed = whole->replayed};
        } else if (whole->refused != 0) {
            one.failed_lines =
                results.count != 0 ? results.items[i].failed_lines : whole->failed_lines;
            one.failed_line_count =
                results.count != 0 ? results.items[i].failed_line_count : whole->failed_line_count;
        } else if (results.count != 0) {
            one = results.items[i];
        }
        one.log_index = model->last_index;
        one.log_position = whole->log_position + i;
        visit(context, position, &one);
    }
    results_free(&results);
    return count;
}
