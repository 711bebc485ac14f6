/*
 * change.c - sends one command and prints its result.
 *
 * The verdict is printed as a result even if it is a refusal. If the cluster does not answer, the
 * exit code is 3. If the outcome is unknown, the exit code is 4, and the error shows the request
 * id.
 */
#include "change.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "commands/admin/user_syntax.h"
#include "commands/counts/count_missing.h"
#include "commands/lots/lot_warnings.h"
#include "commands/stock/warehouse.h"
#include "hint.h"
#include "output/partial_order.h"
#include "output/readable.h"
#include "output/render.h"
#include "output/tabulate.h"
#include "output/tabulate_lots.h"
#include "warnings.h"

/* Returns true if a SetStock created the stock level. The output points this out, because a typo in
 * a SKU silently creates an unwanted stock level. */
static bool is_new_stock(const hf_command *command, const hf_result *result)
{
    const hf_stock *stock = result->stock;
    /* The stock level is new if it is still in its first version, and this command wrote that
     * version. The test of last_index is needed because a SetStock that repeats the current
     * quantity writes nothing, so an older stock level can also have version 1. */
    return command->kind == HF_SET_STOCK && result->verdict == HF_OK && !result->replayed &&
           stock != NULL && stock->version == 1 && stock->created_at_ms == stock->updated_at_ms &&
           stock->last_index == result->log_index;
}

/* Prints the stock levels that a transfer created in the destination warehouse, to reveal typos.
 * This is only a hint, so nothing is printed if the lookup fails. */
static void print_new_stocks(struct cli *cli, const hf_request *request, const hf_result *result)
{
    const hf_command *command = &request->command;
    hf_stock_list *list;
    hf_stock_key *keys = memory_alloc(command->line_count * sizeof *keys);
    for (size_t i = 0; i < command->line_count; i++) {
        keys[i] = (hf_stock_key){command->lines[i].sku, request->to_warehouse};
    }
    hf_verdict verdict =
        CLI_CALL(cli, hf_get_stocks(cli->client, keys, command->line_count, NULL, &list));
    struct buffer line = {0};
    for (size_t i = 0; verdict == HF_OK && i < list->count; i++) {
        const hf_stock_item *item = &list->items[i];
        /* The same test as in is_new_stock. */
        if (item->verdict == HF_OK && item->stock.version == 1 &&
            item->stock.created_at_ms == item->stock.updated_at_ms &&
            item->stock.last_index == result->log_index) {
            buffer_printf(&line, "new stock level in warehouse %" PRIu32 ": ",
                          item->stock.warehouse);
            append_name(&line, bytes_of_string(item->stock.sku));
            cli_print_line(&line);
        }
    }
    buffer_free(&line);
    hf_free(list);
    free(keys);
}

/* Looks up and appends the number of SKUs that a stock count still has to cover. The command's
 * result omits this number if the count covers a whole warehouse. This is only a hint, so errors
 * are ignored. */
static void append_skus_to_count(struct buffer *line, struct cli *cli, const char *count_id)
{
    char number[READABLE_BYTES];
    struct missing_skus missing;
    struct error ignored;
    if (count_missing(cli, count_id, false, &missing, &ignored) == HF_OK) {
        buffer_printf(line, ", SKUs to count: %s", count_missing_text(&missing, number));
    }
}

/* Returns true if the verdict already names the order's state. The verdict names the last action on
 * the order, which is not always its state. For example, an order that was partly sold and then
 * released has the verdict ORDER_RELEASED but the state DEDUCTED. */
static bool verdict_implies_state(hf_verdict verdict, hf_order_state state)
{
    return (verdict == HF_ORDER_EXPIRED && state == HF_STATE_EXPIRED) ||
           (verdict == HF_ORDER_RELEASED && state == HF_STATE_RELEASED) ||
           (verdict == HF_ORDER_DEDUCTED && state == HF_STATE_DEDUCTED) ||
           (verdict == HF_ORDER_RETURNED && state == HF_STATE_RETURNED);
}

/* Returns true if the result is a replay that has the order's state at the first attempt. */
static bool has_stored_state(const hf_command *command, const hf_result *result)
{
    bool is_for_lines =
        (command->kind == HF_DEDUCT || command->kind == HF_RELEASE) && command->line_count > 0;
    return result->replayed && (result->verdict != HF_OK || is_for_lines ||
                                command->kind == HF_CANCEL || command->kind == HF_RETURN_ORDER);
}

static void append_order_state(struct buffer *line, const hf_command *command,
                               const hf_result *result)
{
    hf_order_state state = result->order_state;
    if (state == HF_STATE_NONE || verdict_implies_state(result->verdict, state)) {
        return;
    }
    if (has_stored_state(command, result)) {
        buffer_printf(line, " (order state at the first attempt: %s)", hf_order_state_name(state));
    } else if (result->verdict != HF_OK) {
        buffer_printf(line, " (order state: %s)", hf_order_state_name(state));
    } else if (command->kind == HF_RETURN_ORDER && state != HF_STATE_RETURNED) {
        buffer_printf(line, ", units returned; the rest of the order is still %s",
                      hf_order_state_name(state));
    } else {
        buffer_printf(line, ", the order is %s", hf_order_state_name(state));
    }
}

/* Describes the quota that a PutQuota created or updated. Its start and end are printed with their
 * dates, so that the user sees which day a value such as "18:00" was read as. */
static void append_quota(struct buffer *line, const hf_request *request)
{
    char text[READABLE_BYTES];
    buffer_printf(line, ", quota of %s for channel ",
                  readable_number(request->command.quantity, text));
    append_name(line, bytes_of_string(request->channel));
    if (request->starts_at_ms != 0) {
        buffer_printf(line, " from %s", readable_time(request->starts_at_ms, text));
    }
    if (request->ends_at_ms != 0) {
        buffer_printf(line, " until %s", readable_time(request->ends_at_ms, text));
    }
}

/* Describes the lot that a PutLot created or updated. The exact time of expiry is printed, so that
 * the user sees which time zone was used. */
static void append_lot(struct buffer *line, const hf_request *request, const hf_result *result)
{
    char time[READABLE_BYTES];
    buffer_printf(line, ", lot %s; ", result->existed ? "updated" : "created");
    if (request->expires_at_ms == 0) {
        buffer_printf(line, "it does not expire");
    } else {
        buffer_printf(line, "it %s after %s",
                      request->expires_at_ms > clock_wall_ms() ? "expires" : "expired",
                      readable_time(request->expires_at_ms - 1, time));
    }
}

/* Describes the effect of a successful command whose result shows no stock level or order. */
static void append_effect(struct buffer *line, const hf_request *request, const hf_result *result)
{
    switch ((int)request->command.kind) {
    case HF_TRANSFER:
        buffer_printf(line, ", moved to warehouse %" PRIu32, request->to_warehouse);
        break;
    case HF_SHIP_TRANSFER:
        buffer_printf(
            line, ", %s warehouse %" PRIu32 " (complete it with holdfast transfer receive)",
            request->from_outside ? "incoming to" : "in transit to", request->to_warehouse);
        if (request->expected_at_ms != 0) { /* show which day a time such as "18:00" was read as */
            char time[READABLE_BYTES];
            buffer_printf(line, "; due %s%s", readable_time(request->expected_at_ms, time),
                          request->expected_at_ms < clock_wall_ms()
                              ? " (overdue, so its units cannot be promised)"
                              : "");
        }
        break;
    case HF_RECEIVE_TRANSFER:
        buffer_printf(line, ", received");
        break;
    case HF_CANCEL_TRANSFER:
        buffer_printf(line, ", cancelled; outstanding units are %s",
                      request->lost ? "written off as lost"
                                    : "back in their source warehouse, if they had one");
        break;
    case HF_RETIRE_SKU:
        buffer_printf(line, ", retired; to reactivate it, use holdfast stock set");
        break;
    case HF_APPROVE_ADJUSTMENT:
        if (result->stock == NULL) {
            buffer_printf(line, ", adjustment approved");
        }
        break;
    case HF_REJECT_ADJUSTMENT:
        buffer_printf(line, ", adjustment rejected");
        break;
    case HF_CHANGE_SETTINGS:
        buffer_printf(line, ", effective on all nodes from log index %" PRIu64, result->log_index);
        break;
    case HF_SET_USER:
        buffer_printf(line, ", ");
        append_name(line, bytes_of_string(request->user));
        buffer_printf(line, " has roles: ");
        append_grants(line, request->grants, request->grant_channels, request->grant_count);
        if (request->limit_count > 0) {
            buffer_printf(line, "; limits: ");
            append_limits(line, request->limits, request->limit_count);
        }
        break;
    case HF_PUT_QUOTA:
        append_quota(line, request);
        break;
    case HF_REMOVE_QUOTA:
        buffer_printf(
            line,
            result->existed
                ? ", quota removed"
                : ", but the channel had no quota; to list the quotas, run: holdfast quota list");
        break;
    case HF_PUT_LOT:
        append_lot(line, request, result);
        break;
    case HF_BLOCK_LOT:
        buffer_printf(
            line,
            ", blocked in all warehouses; to find the orders that got it, use holdfast lot trace");
        break;
    case HF_UNBLOCK_LOT:
        buffer_printf(line, ", the lot is no longer recalled; its expiry date still applies");
        break;
    case HF_PUT_POOL:
        buffer_printf(line, ", the pool has %zu %s", request->warehouses_count,
                      readable_plural(request->warehouses_count, "warehouse", "warehouses"));
        break;
    case HF_REMOVE_POOL:
        buffer_printf(
            line, result->existed
                      ? ", pool removed"
                      : ", but the pool did not exist; to list the pools, run: holdfast pool list");
        break;
    case HF_PUT_WAREHOUSE:
        if (request->has_enabled) {
            buffer_printf(line, ", new holds are %s", request->enabled ? "enabled" : "disabled");
        }
        break;
    default:
        break;
    }
}

static void append_sources_advice(struct buffer *line, const hf_request *request)
{
    const char *sources = request->pool != NULL ? "the pool" : "--sources";
    if (request->split_lines || request->fill == HF_V1_FILL_UNITS) {
        buffer_printf(line,
                      "; the warehouses in %s together have too little stock (the shortfall is "
                      "shown at the first)",
                      sources);
    } else if (request->split || request->fill == HF_V1_FILL_LINES ||
               request->command.line_count == 1) {
        buffer_printf(line,
                      "; no warehouse in %s has enough stock (the first is shown); use "
                      "--split-lines to divide a line among them",
                      sources);
    } else {
        buffer_printf(
            line,
            "; no warehouse in %s can fill all lines (the first is shown); use --split to allow a "
            "different warehouse for each line, or --split-lines to also divide a line",
            sources);
    }
}

/* Returns the advice for a lack of stock that --force would override, or NULL. */
static const char *force_advice(const hf_request *request)
{
    switch ((int)request->command.kind) {
    case HF_RESERVE:
        return request->confirm ? "if the order is already paid, use --force" : NULL;
    case HF_DEDUCT_NOW:
        return "if the sale has already been made, use --force";
    case HF_DEDUCT:
    case HF_ADJUST_STOCK:
        return "if the units have already left, use --force";
    case HF_TRANSFER:
    case HF_SHIP_TRANSFER:
        /* A condition above SELLABLE means that --from already selects unsellable units. */
        return request->from_condition > HF_V1_CONDITION_SELLABLE
                   ? "if the units have already left, use --force"
                   : "if the units have already left, use --force; to move unsellable units, use "
                     "--from";
    case HF_MARK_STOCK:
        return request->occurred_at_ms != 0 ? "if their arrival is not recorded yet, use --force"
                                            : NULL;
    default:
        return NULL;
    }
}

/* Appends advice on what to do about a refusal. */
static void append_advice(struct buffer *line, const hf_request *request, const hf_result *result)
{
    const hf_command *command = &request->command;
    static const struct {
        hf_command_kind kind;
        hf_verdict verdict;
        const char *text;
    } advice[] = {
        {HF_ADJUST_STOCK, HF_SKU_NOT_FOUND, "to create the stock level, use holdfast stock set"},
        {HF_PUT_QUOTA, HF_SKU_NOT_FOUND, "to create the stock level, use holdfast stock set"},
        {HF_DEDUCT, HF_ORDER_EXPIRED, "to sell it anyway if stock is available, use --reacquire"},
        {HF_DEDUCT, HF_ORDER_RELEASED, "to sell it anyway if stock is available, use --reacquire"},
        {HF_CONFIRM, HF_ORDER_EXPIRED, "to hold it again if stock is available, use --reacquire"},
        {HF_CONFIRM, HF_ORDER_RELEASED, "to hold it again if stock is available, use --reacquire"},
        {HF_RELEASE, HF_ORDER_DEDUCTED, "to return sold units, use holdfast order return"},
        {HF_RESERVE, HF_ORDER_CONFLICT,
         "use --add-lines to add other SKUs, or --set-lines to replace its lines"},
        {HF_EXTEND, HF_ORDER_EXPIRED,
         "to hold its lines again, use holdfast order reserve with a new order id"},
        {HF_DEDUCT_NOW, HF_ORDER_DEDUCTED, "to sell more, use a new order id"},
        {HF_SET_STOCK, HF_BELOW_RESERVED, "to set it anyway, use --force"},
        {HF_MARK_STOCK, HF_BELOW_RESERVED, "to mark them anyway, use --force"},
        {HF_SUBMIT_COUNT, HF_COUNT_CLOSED, "to list the counts, run: holdfast count list"},
        {HF_POST_COUNT, HF_COUNT_CLOSED, "to list the counts, run: holdfast count list"},
        {HF_CANCEL_COUNT, HF_COUNT_CLOSED, "to list the counts, run: holdfast count list"},
        {HF_APPROVE_ADJUSTMENT, HF_ADJUSTMENT_NOT_FOUND,
         "to list pending adjustments, run: holdfast stock waiting"},
        {HF_REJECT_ADJUSTMENT, HF_ADJUSTMENT_NOT_FOUND,
         "to list pending adjustments, run: holdfast stock waiting"},
        {HF_SHIP_TRANSFER, HF_ALREADY_EXISTS,
         "to list open transfers, run: holdfast transfer list"},
        {HF_RECEIVE_TRANSFER, HF_TRANSFER_STATE,
         "to list open transfers, run: holdfast transfer list"},
        {HF_CANCEL_TRANSFER, HF_TRANSFER_STATE,
         "to list open transfers, run: holdfast transfer list"},
        {HF_BLOCK_LOT, HF_LOT_NOT_FOUND, "to list the lots, run: holdfast lot list SKU --all"},
        {HF_UNBLOCK_LOT, HF_LOT_NOT_FOUND, "to list the lots, run: holdfast lot list SKU --all"},
        {HF_ADD_TOKEN, HF_USER_NOT_FOUND, "to create the user, use holdfast user set"},
        {HF_REMOVE_TOKEN, HF_USER_NOT_FOUND, "to list the users, run: holdfast user list"},
        {HF_REMOVE_USER, HF_USER_NOT_FOUND, "to list the users, run: holdfast user list"},
    };
    /* is_final means that the order was returned or replaced. The `advice` table would suggest
     * --reacquire, but the ledger would refuse that too. */
    bool is_final = (command->kind == HF_DEDUCT || command->kind == HF_CONFIRM) &&
                    (result->order_state == HF_STATE_RETURNED ||
                     strstr(result->message, "was replaced by") != NULL);
    /* is_plain means that the user gave none of the options that change how the command is
     * evaluated. The table's advice is right only for a plain command. */
    bool is_plain = !command->add_lines && !command->reacquire && !request->force &&
                    request->replaces == NULL && request->fill == HF_V1_FILL_ALL;
    /* An order's channel cannot be changed, so --add-lines and --set-lines would not resolve a
     * conflict about the channel. The ledger's message already has the right advice. */
    bool is_about_channel =
        result->verdict == HF_ORDER_CONFLICT && strstr(result->message, " channel") != NULL;
    for (size_t i = 0; i < sizeof advice / sizeof *advice; i++) {
        if (is_plain && !is_final && !is_about_channel && command->kind == advice[i].kind &&
            result->verdict == advice[i].verdict) {
            buffer_printf(line, "; %s", advice[i].text);
        }
    }
    bool lacks_stock =
        result->verdict == HF_INSUFFICIENT_STOCK || result->verdict == HF_WAREHOUSE_DISABLED;
    /* Do not suggest --force if a quota caused the refusal, because --force would take units that
     * the quota protects for another channel. */
    bool is_about_quotas = strstr(result->message, "holdfast quota list") != NULL;
    if (lacks_stock && !is_about_quotas && !refusal_asks_for_lot_count(result->message) &&
        !request->force && request->fill == HF_V1_FILL_ALL && force_advice(request) != NULL) {
        buffer_printf(line, "; %s", force_advice(request));
    }
    if (command->add_lines && result->verdict == HF_ORDER_CONFLICT && !is_about_channel) {
        buffer_printf(line, "; to change existing lines, use --set-lines");
    }
    if (result->verdict == HF_COUNT_STALE && request->counted_at_ms != 0) {
        /* Show the date that was assumed. For example, "21:10" entered at 21:07 means yesterday. */
        char time[READABLE_BYTES];
        buffer_printf(line, "; --counted-at was read as %s",
                      readable_time(request->counted_at_ms, time));
    }
    /* No command has both --as-of and --occurred-at. At least one of the times is therefore 0, and
     * the bitwise OR yields the other. */
    int64_t given_ms = request->as_of_ms | request->occurred_at_ms;
    if ((result->verdict == HF_COUNT_STALE || result->verdict == HF_TIME_OUT_OF_RANGE) &&
        given_ms != 0) {
        char time[READABLE_BYTES];
        buffer_printf(line, "; --%s was read as %s",
                      request->as_of_ms != 0 ? "as-of" : "occurred-at",
                      readable_time(given_ms, time));
    }
    if (command->kind == HF_RECEIVE_TRANSFER && result->verdict == HF_QUANTITY_EXCEEDS_OPEN &&
        result->failed_line_count > 0) {
        buffer_printf(
            line,
            result->failed_lines[0].available == 0
                ? "; each line must name its source warehouse (see holdfast transfer list TRANSFER)"
                : "; to record surplus units, use holdfast stock adjust");
    }
    bool has_choice = request->source_count > 1 || request->pool != NULL;
    if (has_choice && result->failed_line_count > 0 && result->verdict != HF_LIMIT_EXCEEDED) {
        append_sources_advice(line, request);
    }
    if (result->verdict == HF_VERSION_MISMATCH && result->stock == NULL) {
        buffer_printf(line, "; the stock level does not exist");
    }
    if (result->verdict == HF_SKU_NOT_FOUND && command->sku != NULL) {
        warehouse_append_hint(line, command->sku);
    }
}

/* Appends the progress of a count, and a note if posting it left SKUs overcommitted. */
static void append_count(struct buffer *line, const hf_request *request, const hf_result *result,
                         const hf_v1_count_totals *count)
{
    char counted[READABLE_BYTES];
    char posted[READABLE_BYTES];
    if (count == NULL || result->verdict != HF_OK) {
        return;
    }
    if (request->command.kind == HF_OPEN_COUNT) {
        if (count->lines > 0) { /* 0 for a count of a whole warehouse, which has no total */
            buffer_printf(line, ", SKUs to count: %s",
                          readable_number(count->lines - count->counted, counted));
        }
        return;
    }
    buffer_printf(line, ", SKUs counted: %s", readable_number(count->counted, counted));
    if (count->lines > count->counted) {
        buffer_printf(line, " of %s", readable_number(count->lines, counted));
    }
    buffer_printf(line, ", posted: %s", readable_number(count->posted, posted));
    if (request->command.kind == HF_POST_COUNT && result->failed_line_count > 0) {
        buffer_printf(line,
                      "; these SKUs are overcommitted (REQUESTED: reserved, AVAILABLE: on hand)");
    }
}

/* Appends the progress of an undo, and explains the lines that it lists. */
static void append_undo(struct buffer *line, const hf_v1_command_result *message)
{
    char restored[READABLE_BYTES];
    char skipped[READABLE_BYTES];
    const hf_v1_undo_totals *undo = message->undo;
    if (undo == NULL) {
        return;
    }
    buffer_printf(line, ", the undo is %s (stock levels restored: %s, skipped: %s)",
                  undo->done ? "complete" : "not complete yet",
                  readable_number((int64_t)undo->restored, restored),
                  readable_number((int64_t)undo->skipped, skipped));
    if (message->failed_lines_count > 0) {
        buffer_printf(line, "; these stock levels are overcommitted (INSUFFICIENT_STOCK), or "
                            "could not be restored and should be counted");
    }
}

/* Appends the details of a successful command's warnings, if the ledger's message omits them. */
static void append_warnings(struct buffer *line, const hf_command *command,
                            const hf_v1_command_result *message)
{
    char number[READABLE_BYTES];
    if ((command->kind == HF_RETURN_ORDER || command->kind == HF_CANCEL) &&
        message->failed_lines_count > 0) {
        buffer_printf(line, " (REQUESTED: returned, AVAILABLE: restocked)");
    }
    if (message->removed_marks > 0) {
        buffer_printf(line,
                      "; units no longer marked as damaged or in inspection: %s. If they turn up, "
                      "mark them again",
                      readable_number(message->removed_marks, number));
    }
}

bool change_has_note(const hf_result *result)
{
    return result->message[0] != '\0' && strcmp(result->message, hf_verdict_text(HF_OK)) != 0;
}

/* A phrase of the ledger's messages that names an API field, and its command-line equivalent. */
struct term {
    const char *api;
    const char *command_line;
};

/* Appends `message`, and replaces each API phrase in `terms` with its command-line equivalent. */
static void append_with_terms(struct buffer *line, const char *message, const struct term *terms,
                              size_t count)
{
    const char *copied = message; /* the text before this position has been appended */
    for (const char *at = message; *at != '\0'; at++) {
        for (size_t i = 0; i < count; i++) {
            if (at >= copied && strncmp(at, terms[i].api, strlen(terms[i].api)) == 0) {
                append_printable(line, bytes_of(copied, (size_t)(at - copied)));
                buffer_printf(line, "%s", terms[i].command_line);
                copied = at + strlen(terms[i].api);
            }
        }
    }
    append_printable(line, bytes_of_string(copied));
}

void change_append_count_message(struct buffer *line, const char *message, bool is_from_file)
{
    const struct term terms[] = {
        {"use add)", "use --add)"},
        {"check that it is in UTC", "check the date and the time zone"},
        {"counted_at ", is_from_file ? "counted_at " : "--counted-at "},
    };
    append_with_terms(line, message, terms, sizeof terms / sizeof *terms);
}

static void append_message(struct buffer *line, const hf_command *command, const hf_result *result)
{
    static const struct term terms[] = {
        {"occurred_at is before", "--occurred-at is before"},
        {"without occurred_at", "without --occurred-at"},
        {"set occurred_at to", "set --occurred-at to"},
        {"without hold_again, or set force", "without --hold-again, or use --force"},
        {"with MarkStock", "with holdfast stock mark --discard"},
        {"has the policy lots_required; name the lot of every unit",
         "requires lots; name the lot of every unit with --lot or --scan"},
        {"specify its SKU and warehouse", "write --lot SKU:LOT, or --lot SKU:LOT=N@WAREHOUSE"},
        {"name their condition", "name their condition, as in stock mark --from damaged"},
        {"more than on_hand", "more than is on hand"},
        {"set force if", "use --force if"},
        {"set actor to", "use --actor to"},
        {"`until` of a purchase limit", "--limit-until"},
        {"its \"available\" is the remaining", "AVAILABLE is the remaining"},
        {"ends_at is in the past", "--until is in the past"},
        {"set backorder_limit to 0", "run holdfast stock policy SKU --backorder-limit 0"},
        {"or create the pool", "or create the pool with holdfast pool put"},
    };
    if (command->kind == HF_SUBMIT_COUNT) {
        change_append_count_message(line, result->message, false);
    } else {
        append_with_terms(line, result->message, terms, sizeof terms / sizeof *terms);
    }
}

void change_append_outcome(struct buffer *line, const hf_request *request, const hf_result *result,
                           const hf_v1_command_result *message)
{
    const hf_command *command = &request->command;
    buffer_printf(line, "%s", hf_verdict_name(result->verdict));
    if (result->verdict != HF_OK) {
        buffer_printf(line, "%s: ", result->replayed ? " (stored result for this request id)" : "");
        append_message(line, command, result);
    } else if (result->replayed) {
        /* If this call needed several attempts, one of its own earlier attempts may have applied
         * the command. If it needed only one, an earlier call applied the command. */
        buffer_printf(line, result->attempts > 1 ? " (already applied; confirmed by a retry)"
                                                 : " (already applied)");
    }
    if (command->kind == HF_ADJUST_STOCK && result->verdict == HF_OK && !result->replayed) {
        char change[READABLE_BYTES]; /* show the delta, in case the user meant a new total */
        buffer_printf(line, ", %s %s%s",
                      request->occurred_at_ms != 0 ? "recorded a movement of" : "changed by",
                      command->quantity > 0 ? "+" : "", readable_number(command->quantity, change));
    }
    if (request->as_of_ms != 0 && result->verdict == HF_OK && !result->replayed) {
        char change[READABLE_BYTES];
        int64_t correction = message->correction;
        buffer_printf(line, ", correction: %s%s", correction > 0 ? "+" : "",
                      readable_number(correction, change));
    }
    if (command->kind == HF_SET_POLICY && result->stock != NULL) {
        char amount[READABLE_BYTES];
        char low[READABLE_BYTES];
        buffer_printf(line, ", safety stock: %s, low-stock threshold: %s",
                      readable_number(hf_result_details(result)->safety_stock, amount),
                      readable_number(result->stock->low_stock_threshold, low));
        if (hf_result_details(result)->backorder_limit > 0) {
            buffer_printf(line, ", backorder limit: %s",
                          readable_number(hf_result_details(result)->backorder_limit, amount));
        }
        append_lot_policy(line, message->stock);
    }
    if (is_new_stock(command, result)) {
        buffer_printf(line, ", new stock level");
        if (command->warehouse == 0) {
            warehouse_append_hint(line, command->sku);
        }
    }
    append_order_state(line, command, result);
    if (result->verdict == HF_OK && !result->replayed) {
        append_effect(line, request, result);
    }
    append_count(line, request, result, message->count);
    append_undo(line, message);
    if (result->verdict == HF_OK && change_has_note(result)) {
        buffer_printf(line, "; ");
        append_message(line, command, result);
    }
    if (result->verdict == HF_OK) {
        append_warnings(line, command, message);
    }
    append_lot_advice(line, request, message);
    append_advice(line, request, result);
    if (result->verdict == HF_AWAITS_APPROVAL) {
        buffer_printf(line, "; to approve it, another user runs: holdfast stock approve %" PRIu64,
                      message->adjustment);
    }
    if ((command->kind == HF_RELEASE || command->kind == HF_CANCEL) && result->verdict == HF_OK &&
        !result->existed) {
        buffer_printf(
            line,
            "; the order was not reserved, and a later reservation with this id will be refused");
    }
    if (result->expires_at_ms == HF_NEVER_EXPIRES_MS && result->verdict == HF_OK) {
        buffer_printf(line, ", %sconfirmed; the hold does not expire",
                      command->kind == HF_RETURN_ORDER ? "its units are held again and " : "");
    } else if (result->expires_at_ms != 0 && result->verdict == HF_OK) {
        char time[READABLE_BYTES];
        buffer_printf(line, ", %s until %s",
                      command->kind == HF_RETURN_ORDER ? "its units are held again" : "held",
                      readable_time(result->expires_at_ms, time));
        if (message->backordered_lines_count > 0 && command->ttl_ms == 0) {
            buffer_printf(
                line, "; if the backorder may arrive later, run: %s",
                hint_command("order extend", HINT_OPERANDS(command->order_id), "--ttl TIME"));
        }
    }
}

static void print_failed_lines(const hf_v1_command_result *result)
{
    struct table table;
    struct buffer hints = {0};
    if (result->failed_lines_count == 0) {
        return;
    }
    table_begin(&table, stdout, failed_line_headings);
    for (size_t i = 0; i < result->failed_lines_count; i++) {
        const hf_v1_failed_line *line = result->failed_lines[i];
        tabulate_failed_line(&table, line);
        if (line->reason == HF_SKU_NOT_FOUND) {
            warehouse_append_line_hint(&hints, line->sku, line->requested);
        }
    }
    table_end(&table);
    /* Each hint begins with "; ". Skip those two characters of the first one. */
    if (hints.len > 0) {
        printf("%.*s\n", (int)hints.len - 2, (const char *)hints.data + 2);
    }
    buffer_free(&hints);
}

void change_print_line_table(const char *const *headings, const hf_v1_line *const *lines,
                             size_t count)
{
    struct table table;
    if (count == 0) {
        return;
    }
    table_begin(&table, stdout, headings);
    for (size_t i = 0; i < count; i++) {
        tabulate_line(&table, lines[i]);
    }
    table_end(&table);
}

void change_print_lines(const hf_v1_command_result *message)
{
    print_failed_lines(message);
    change_print_line_table(placed_line_headings, message->placed_lines,
                            message->placed_lines_count);
    change_print_line_table(backordered_line_headings, message->backordered_lines,
                            message->backordered_lines_count);
    print_result_lots(message);
}

static void print_table(struct cli *cli, const hf_request *request, const hf_result *result)
{
    struct table table;
    struct buffer line = {0};
    const hf_v1_command_result *message = hf_result_message(result);
    change_append_outcome(&line, request, result, message);
    if (request->command.kind == HF_OPEN_COUNT && result->verdict == HF_OK &&
        message->count != NULL && message->count->lines == 0) {
        append_skus_to_count(&line, cli, request->count_id);
    }
    cli_print_line(&line);
    buffer_free(&line);
    change_print_lines(message);
    if (request->fill != HF_V1_FILL_ALL && message->placed_lines_count > 0) {
        print_dropped_units(&request->command, message);
    }
    if (result->stock != NULL) {
        table_begin(&table, stdout, stock_headings);
        tabulate_stock(&table, message->stock);
        table_end(&table);
    }
}

void change_show(struct cli *cli, const hf_request *request, const hf_result *result)
{
    bool may_create_stocks =
        request->command.kind == HF_TRANSFER || request->command.kind == HF_SHIP_TRANSFER;
    cli->exit_code = exit_code_of(result->verdict);
    if (cli->output == OUTPUT_JSON) {
        const hf_v1_command_result *message = hf_result_message(result);
        PRINT_JSON(render_result, result, message);
    } else {
        print_table(cli, request, result);
        if (may_create_stocks && result->verdict == HF_OK && !result->replayed) {
            print_new_stocks(cli, request, result);
        }
    }
    warn_about_result(cli, request, result, hf_result_message(result));
}

struct change_outcome change_run_request(struct cli *cli, hf_request *request)
{
    struct change_outcome outcome = {.is_applied = false};
    if (cli->collector != NULL) {
        cli->collector->take(cli->collector->user, request);
        return outcome;
    }
    if (!cli_connect(cli)) {
        return outcome;
    }
    request->command.request_id = cli->request_id;
    hf_result *result; /* the library sets `result` even on failure */
    hf_verdict verdict = CLI_CALL(cli, hf_call_request(cli->client, request, NULL, &result));
    if (verdict < 0) {
        cli_fail_call(cli, verdict, result->message, result);
    } else {
        change_show(cli, request, result);
    }
    if (verdict == HF_OK) {
        const hf_count_totals *count = hf_result_count(result);
        const hf_v1_undo_totals *undo = hf_result_message(result)->undo;
        bool has_unposted_lines = count != NULL && request->command.kind == HF_POST_COUNT &&
                                  count->posted < count->counted;
        outcome.is_applied = !result->replayed;
        outcome.is_unfinished = has_unposted_lines || (undo != NULL && !undo->done);
    }
    hf_free(result);
    return outcome;
}
