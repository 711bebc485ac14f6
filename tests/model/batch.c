/*
 * batch.c - commands that are all done, or none: each is judged as if it were alone, and after the
 * first refusal everything is taken back.
 */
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
        results->items[i].lots = state_text(model, results->items[i].lots);
        results->items[i].ended_limits = state_text(model, results->items[i].ended_limits);
    }
}

static void judge_batch(struct model *model, const struct ledger_command *command,
                        struct results *results, struct ledger_result *whole)
{
    struct savepoint *savepoint = savepoint_set(model);
    model->in_batch = true;
    struct ledger_command last = judge_members(model, command, results, whole);
    model->in_batch = false;
    model->is_to_be_kept = false;
    savepoint_end(model, savepoint, whole->verdict != LEDGER_OK);
    if (whole->verdict != LEDGER_OK) {
        whole->refused = (uint32_t)results->count;
        refusals_tell(model, &last, model->failed.items, model->failed.count);
    } else {
        model->failed.count = 0; /* lines of a member that was granted are not the batch's */
    }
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
