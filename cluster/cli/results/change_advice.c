/* change_advice.c - see change_advice.h. */
#include "change_advice.h"

#include "base/phrases.h"
#include "commands/lots/lot_warnings.h"
#include "commands/stock/warehouse.h"
#include "output/readable.h"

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

void change_append_advice(struct buffer *line, const hf_request *request, const hf_result *result)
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
         "to see the transfer, use holdfast transfer list, with --closed if it was received"},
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
                     strstr(result->message, PHRASE_ORDER_REPLACED) != NULL);
    /* is_plain means that the user gave none of the options that change how the command is
     * evaluated. The table's advice is right only for a plain command. */
    bool is_plain = !command->add_lines && !command->reacquire && !request->force &&
                    request->replaces == NULL && request->fill == HF_V1_FILL_ALL;
    /* An order's channel cannot be changed, so --add-lines and --set-lines would not resolve a
     * conflict about the channel. The ledger's message already has the right advice. */
    bool is_about_channel =
        result->verdict == HF_ORDER_CONFLICT && strstr(result->message, PHRASE_CHANNEL) != NULL;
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
    bool is_about_quotas = strstr(result->message, PHRASE_LIST_QUOTAS) != NULL;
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
