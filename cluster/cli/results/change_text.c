/* change_text.c - see change_text.h. */
#include "change_text.h"

#include <inttypes.h>

#include "change_advice.h"
#include "cli/hint.h"
#include "commands/admin/user_syntax.h"
#include "commands/lots/lot_warnings.h"
#include "commands/stock/warehouse.h"
#include "output/readable.h"
#include "output/tabulate_lots.h"

#define WITH_NEW_ID " (and change --request-id, if you gave one)"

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
        buffer_printf(line, ", retired; to sell it again, use holdfast stock set --reactivate");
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
        {"see \"available\"", "see the column IN ORDER"},
        {"ends_at is in the past", "--until is in the past"},
        {"set backorder_limit to 0", "run holdfast stock policy SKU --backorder-limit 0"},
        {"reactivate it", "add --reactivate" WITH_NEW_ID},
        {"send it with reuse_id and a new request id", "add --yes" WITH_NEW_ID},
        {"or create the pool", "or create the pool with holdfast pool put"},
    };
    if (command->kind == HF_SUBMIT_COUNT) {
        change_append_count_message(line, result->message, false);
    } else if (command->kind == HF_CANCEL && result->verdict == HF_ORDER_CONFLICT) {
        /* This is the only cause. A replay has the verdict's general message, which names another.
         */
        buffer_printf(line, "the order has shipped units, which would go back on sale");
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
    if (message->revived) {
        buffer_printf(line, ", the stock level was retired and is on sale again");
    }
    if (command->kind == HF_SET_STOCK && result->verdict == HF_OK && message->stock != nullptr &&
        message->stock->retired && !change_has_note(result)) {
        buffer_printf(line, ", the stock level is retired, so its units are not on sale");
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
    change_append_advice(line, request, result);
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
