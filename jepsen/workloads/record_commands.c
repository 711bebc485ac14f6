/*
 * record_commands.c - implements client_command and client_request, which send a command and record
 * it in the history.
 *
 * Without `resends`, the library's no_resend option is set. The library then retries only
 * attempts that were certainly not executed, so the history records a single attempt.
 *
 * A command without a response is recorded as :info if it may have been executed, and as :fail
 * otherwise.
 */
#include <assert.h>
#include <inttypes.h>
#include <stdio.h>

#include "recording.h"

static enum event_function function_of(hf_command_kind kind)
{
    switch (kind) {
    case HF_SET_STOCK:
        return FUNCTION_SET_STOCK;
    case HF_ADJUST_STOCK:
        return FUNCTION_ADJUST_STOCK;
    case HF_RESERVE:
        return FUNCTION_RESERVE;
    case HF_DEDUCT:
        return FUNCTION_DEDUCT;
    case HF_RELEASE:
        return FUNCTION_RELEASE;
    case HF_RETURN_ORDER:
        return FUNCTION_RETURN_ORDER;
    case HF_DEDUCT_NOW:
        return FUNCTION_DEDUCT_NOW;
    case HF_CANCEL:
        return FUNCTION_CANCEL;
    case HF_EXTEND:
        return FUNCTION_EXTEND;
    case HF_TRANSFER:
        return FUNCTION_TRANSFER;
    case HF_SHIP_TRANSFER:
        return FUNCTION_SHIP_TRANSFER;
    case HF_RECEIVE_TRANSFER:
        return FUNCTION_RECEIVE_TRANSFER;
    case HF_CANCEL_TRANSFER:
        return FUNCTION_CANCEL_TRANSFER;
    case HF_SET_POLICY:
        return FUNCTION_SET_POLICY;
    case HF_RETIRE_SKU:
        return FUNCTION_RETIRE_SKU;
    case HF_PUT_WAREHOUSE:
        return FUNCTION_PUT_WAREHOUSE;
    case HF_OPEN_COUNT:
        return FUNCTION_OPEN_COUNT;
    case HF_SUBMIT_COUNT:
        return FUNCTION_SUBMIT_COUNT;
    case HF_POST_COUNT:
        return FUNCTION_POST_COUNT;
    case HF_CANCEL_COUNT:
        return FUNCTION_CANCEL_COUNT;
    case HF_CHANGE_SETTINGS:
        return FUNCTION_CHANGE_SETTINGS;
    case HF_PUT_QUOTA:
        return FUNCTION_PUT_QUOTA;
    case HF_CONFIRM:
        return FUNCTION_CONFIRM;
    case HF_MARK_STOCK:
        return FUNCTION_MARK_STOCK;
    case HF_UNDO_IMPORT:
        return FUNCTION_UNDO_IMPORT;
    case HF_COMPLETE_IMPORT:
        return FUNCTION_COMPLETE_IMPORT;
    case HF_PUT_ITEM:
        return FUNCTION_PUT_ITEM;
    case HF_APPROVE_ADJUSTMENT: /* no workload sends these commands */
    case HF_REJECT_ADJUSTMENT:
    case HF_SET_USER:
    case HF_REMOVE_USER:
    case HF_ADD_TOKEN:
    case HF_REMOVE_TOKEN:
    case HF_REMOVE_QUOTA:
    case HF_PUT_LOT:
    case HF_BLOCK_LOT:
    case HF_UNBLOCK_LOT:
    case HF_PUT_POOL:
    case HF_REMOVE_POOL:
        break;
    }
    assert(false && "there is no such command");
    return FUNCTION_COUNT;
}

/* Returns the id of the order, transfer, count, setting, import, item or channel that the request
 * refers to. */
static const char *name_of(const hf_request *request)
{
    if (request->command.kind == HF_PUT_ITEM) {
        return request->command.sku;
    }
    if (request->command.kind == HF_PUT_QUOTA) {
        return request->channel;
    }
    if (request->transfer_id != NULL) {
        return request->transfer_id;
    }
    if (request->import_id != NULL) {
        return request->import_id;
    }
    if (request->count_id != NULL) {
        return request->count_id;
    }
    if (request->setting_count != 0) {
        return request->settings[0].name;
    }
    return request->command.order_id;
}

/* Returns whether the command needs a request id to be idempotent. The order id alone is enough
 * for a DeductNow, for a Reserve that is not an edit, and for a Deduct or Release of a whole
 * order. */
static bool needs_request_id(const hf_request *request)
{
    switch (request->command.kind) {
    case HF_RESERVE:
        return request->set_lines;
    case HF_DEDUCT:
    case HF_RELEASE:
        return request->command.line_count > 0;
    case HF_DEDUCT_NOW:
        return false;
    default:
        return true;
    }
}

/* Returns the request's target warehouse. Commands that require a target default to warehouse 1. */
static uint32_t target_of(const hf_request *request)
{
    if (request->command.kind == HF_PUT_WAREHOUSE) {
        return request->command.warehouse != 0 ? request->command.warehouse : 1;
    }
    if (request->has_destination) {
        return request->destination;
    }
    bool needs_target =
        request->command.kind == HF_TRANSFER || request->command.kind == HF_SHIP_TRANSFER;
    return needs_target && request->to_warehouse == 0 ? 1 : request->to_warehouse;
}

static enum event_condition condition_of(hf_v1_condition condition)
{
    switch (condition) {
    case HF_V1_CONDITION_SELLABLE:
        return CONDITION_SELLABLE;
    case HF_V1_CONDITION_DAMAGED:
        return CONDITION_DAMAGED;
    case HF_V1_CONDITION_INSPECTION:
        return CONDITION_INSPECTION;
    default:
        return CONDITION_NONE;
    }
}

static struct event_terms terms_of(const hf_request *request)
{
    struct event_terms terms = {.limit = 0};
    assert(request->purchase_limits_count <= 1);
    if (request->command.kind != HF_PUT_QUOTA) {
        terms.channel = bytes_of_string(request->channel);
    }
    if (request->purchase_limits_count == 1) {
        terms.limit_key = bytes_of_string(request->purchase_limits[0].key);
        terms.limit = request->purchase_limits[0].maximum;
    }
    return terms;
}

struct event recording_invocation(struct client *client, const hf_request *request)
{
    const hf_command *command = &request->command;
    bool is_return = command->kind == HF_RETURN_ORDER;
    bool completes_import = command->kind == HF_COMPLETE_IMPORT;
    struct event invocation = {
        .function = function_of(command->kind),
        .order = bytes_of_string(name_of(request)),
        .other = bytes_of_string(is_return ? request->hold_again : request->replaces),
        .sources = request->sources,
        .source_count = (uint32_t)request->source_count,
        .split = request->split,
        .to_warehouse = target_of(request),
        .from_outside = request->from_outside,
        .disabled = command->kind == HF_PUT_WAREHOUSE && !request->enabled,
        .allow_backorder = request->allow_backorder,
        .strict = request->strict,
        .setting = request->setting_count != 0 ? request->settings[0].value : 0,
        .request = bytes_of_string(command->request_id),
        .line_count = (uint32_t)command->line_count,
        .ttl_ms = command->ttl_ms,
        .add_lines = command->add_lines,
        .set_lines = request->set_lines,
        .final = command->final,
        .reacquire = command->reacquire,
        .has_expected_version = command->has_expected_version,
        .expected_version = command->expected_version,
        .at_ms = command->kind == HF_SET_STOCK || completes_import ? request->as_of_ms
                                                                   : request->occurred_at_ms,
        .confirm = request->confirm,
        .split_lines = request->split_lines,
        .net_of_confirmed = request->net_of_confirmed,
        .net_of_unsellable = request->net_of_unsellable,
        .force = request->force,
        .dry_run = request->dry_run,
        .terms = terms_of(request),
        .priority = request->priority,
        .from_condition = condition_of(request->from_condition),
        .condition = request->discard || request->lost ? CONDITION_DISCARDED
                                                       : condition_of(request->condition),
    };
    /* Most commands have lines. The others name a single stock level in their own fields, and
     * the history stores that as one line. */
    if (!function_is_stock_command(invocation.function) &&
        invocation.function != FUNCTION_MARK_STOCK && invocation.function != FUNCTION_PUT_QUOTA &&
        !completes_import) {
        invocation.lines = recording_lines(client, command->lines, command->line_count);
    } else {
        bool policy = command->kind == HF_SET_POLICY;
        hf_line stock = {completes_import ? request->sku_prefix : command->sku, command->warehouse,
                         policy ? request->safety_stock : command->quantity};
        invocation.lines = recording_lines(client, &stock, 1);
        invocation.line_count = 1;
    }
    return invocation;
}

/* Returns the hold's remaining duration, measured from the time of the request on the client's
 * clock. Returns 0 if there is no hold. */
static int64_t held_ms(const hf_result *result)
{
    bool is_held = result->verdict == HF_OK && result->expires_at_ms > result->requested_at_ms;
    return is_held ? result->expires_at_ms - result->requested_at_ms : 0;
}

/* Stores the warehouse that the ledger chose for each requested line. Returns the number of lines,
 * or 0 if any line is missing from `placed`. */
static uint32_t find_placed(const struct event *invocation, const hf_line *placed, size_t count,
                            uint32_t *warehouses)
{
    uint32_t found = 0;
    for (uint32_t i = 0; i < invocation->line_count; i++) {
        for (size_t k = 0; k < count; k++) {
            if (bytes_equal(bytes_of_string(placed[k].sku), invocation->lines[i].sku)) {
                warehouses[found++] = placed[k].warehouse;
                break;
            }
        }
    }
    return found == invocation->line_count ? found : 0;
}

struct event recording_answer(struct client *client, const struct event *invocation,
                              const hf_result *result, const hf_line *placed, size_t placed_count,
                              struct recording_storage *storage)
{
    struct event answer = {
        .type = result->verdict == HF_OK ? EVENT_OK : EVENT_FAIL,
        .verdict = (int)result->verdict,
        .replayed = result->replayed,
        .existed = result->existed,
        .log_index = result->log_index,
        .log_position = result->log_position,
        .state = result->order_state,
        .held_ms = held_ms(result),
        .attempts = client->handle.resends ? result->attempts : 1,
        .failed = recording_failed(client, result->failed_lines, result->failed_line_count),
        .failed_count = (uint32_t)result->failed_line_count,
        .placed = storage->placed,
    };
    if (placed_count > 0) {
        answer.placed_count = find_placed(invocation, placed, placed_count, storage->placed);
    }
    if (result->stock != NULL && function_is_stock_command(invocation->function)) {
        storage->stock = recording_stock(result->stock, hf_result_details(result));
        answer.stocks = &storage->stock;
        answer.stock_count = 1;
    }
    return answer;
}

/* Returns the total change of on_hand that an UndoImport reports. */
static int64_t correction_of(const hf_result *result)
{
    const hf_v1_command_result *message = hf_result_message(result);
    int64_t units = 0;
    for (size_t i = 0; message != NULL && i < message->corrected_lines_count; i++) {
        units += message->corrected_lines[i]->quantity;
    }
    return units;
}

static enum client_outcome record_result(struct client *client, const struct event *invocation,
                                         const hf_result *result)
{
    struct recording_storage storage;
    size_t placed_count;
    const hf_line *placed = hf_placed_lines(result, &placed_count);
    struct event answer =
        recording_answer(client, invocation, result, placed, placed_count, &storage);
    if (invocation->function == FUNCTION_UNDO_IMPORT) {
        answer.correction = correction_of(result);
    }
    return recording_complete(client, invocation, &answer);
}

enum client_outcome client_request(struct client *client, const hf_request *given,
                                   const hf_result **answer)
{
    assert(given->command.line_count <= EVENT_LINES);
    assert(given->source_count <= EVENT_PLACES && given->setting_count <= 1);
    char id[64];
    hf_request request = *given;
    if (needs_request_id(&request) && request.command.request_id == NULL) {
        snprintf(id, sizeof id, "r%" PRIx64 "-%" PRIu32, client->seed, ++client->requests);
        request.command.request_id = id;
    }
    if (client->is_duplicating) {
        assert(answer == NULL);
        return recording_send_twice(client, &request);
    }
    struct event invocation = recording_invocation(client, &request);
    recording_invoke(client, &invocation);
    if (client->handle.resends) {
        /* Leave a missing id to the library, which must then keep its own in every retry. */
        request.command.request_id = given->command.request_id;
    }

    hf_result *result = NULL;
    hf_verdict verdict = hf_call_request(client->library, &request, NULL, &result);
    client->answer = result;
    if (answer != NULL) {
        *answer = verdict > 0 ? result : NULL;
    }
    /* A positive verdict is the ledger's response. A negative one means that there was none. */
    if (verdict > 0) {
        return record_result(client, &invocation, result);
    }
    return recording_no_response(client, &invocation, verdict, result->message,
                                 result->may_have_executed);
}

enum client_outcome client_command(struct client *client, const hf_command *command,
                                   const hf_result **answer)
{
    hf_request request = HF_REQUEST(command->kind);
    request.command = *command;
    return client_request(client, &request, answer);
}
