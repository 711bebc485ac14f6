/* order_repeats.c - see order_repeats.h. */
#include "order_repeats.h"

#include <string.h>

bool order_may_be_repeat(const hf_command *command, const hf_result *result)
{
    bool is_replayed_success = result->verdict == HF_OK && result->replayed;
    bool is_refusal = result->verdict > 0 && result->verdict != HF_OK &&
                      result->verdict != HF_IDEMPOTENCY_MISMATCH;
    switch (command->kind) {
    case HF_RESERVE:
        return is_replayed_success && !command->add_lines && result->order_state != HF_STATE_ACTIVE;
    case HF_DEDUCT_NOW:
        return is_replayed_success;
    case HF_CONFIRM:
    case HF_DEDUCT:
        return is_replayed_success || is_refusal;
    case HF_RELEASE:
        return command->line_count > 0 && (is_replayed_success || is_refusal);
    default:
        return false;
    }
}

static hf_verdict verdict_for_order(const hf_order *order, hf_verdict verdict)
{
    bool has_returns = false;
    bool is_all_sold = order->line_count > 0;
    for (size_t i = 0; i < order->line_count; i++) {
        has_returns = has_returns || order->lines[i].returned > 0;
        is_all_sold = is_all_sold && order->lines[i].deducted == order->lines[i].reserved;
    }
    if (verdict != HF_OK && verdict != HF_ORDER_DEDUCTED && !is_all_sold) {
        return verdict;
    }
    if (order->state == HF_STATE_RELEASED || order->state == HF_STATE_EXPIRED) {
        return order->state == HF_STATE_RELEASED ? HF_ORDER_RELEASED : HF_ORDER_EXPIRED;
    }
    return has_returns ? HF_ORDER_RETURNED : HF_OK;
}

static const hf_order_line *find_line(const hf_order *order, const hf_line *wanted)
{
    uint32_t warehouse = wanted->warehouse != 0 ? wanted->warehouse : 1;
    for (size_t i = 0; i < order->line_count; i++) {
        const hf_order_line *line = &order->lines[i];
        if (line->warehouse == warehouse && strcmp(line->sku, wanted->sku) == 0) {
            return line;
        }
    }
    return NULL;
}

static bool is_settled(const hf_order_line *line, int64_t quantity, bool sells, hf_verdict verdict)
{
    int64_t units = sells ? line->deducted - line->returned : line->released + line->expired;
    if (verdict == HF_OK || units == line->reserved) {
        return quantity <= units;
    }
    /* Only a part of the line has ended as requested. The request must name exactly that part, and
     * the order must have closed in that way. Otherwise it may mean the other units. */
    return quantity == units &&
           (sells ? verdict == HF_ORDER_DEDUCTED
                  : verdict == HF_ORDER_RELEASED || verdict == HF_ORDER_EXPIRED);
}

static hf_verdict verdict_for_lines(const hf_order *order, const hf_command *command,
                                    hf_verdict verdict)
{
    bool sells = command->kind == HF_DEDUCT;
    hf_verdict overtaken = sells ? HF_ORDER_RETURNED : HF_ORDER_DEDUCTED;
    for (size_t i = 0; i < command->line_count; i++) {
        const hf_order_line *line = find_line(order, &command->lines[i]);
        if (line == NULL || !is_settled(line, command->lines[i].quantity, sells, verdict)) {
            return verdict == HF_OK ? overtaken : verdict;
        }
    }
    return HF_OK;
}

hf_result order_repeat_resolve(hf_client *client, const hf_call_options *options,
                               const hf_command *command, const hf_result *result)
{
    hf_result resolved = *result;
    if (!order_may_be_repeat(command, result)) {
        return resolved;
    }
    hf_order *order;
    hf_verdict read = hf_get_order(client, command->order_id, options, &order);
    if (read == HF_OK) {
        bool is_for_lines =
            command->line_count > 0 && (command->kind == HF_DEDUCT || command->kind == HF_RELEASE);
        resolved.order_state = order->state;
        resolved.verdict = is_for_lines ? verdict_for_lines(order, command, result->verdict)
                                        : verdict_for_order(order, result->verdict);
    } else if (read < 0 && read != HF_DENIED) {
        /* A caller whose scope covers only a part of the order gets the ledger's verdict. For the
         * others, the error must not claim that the command changed nothing. */
        resolved.verdict = HF_OUTCOME_UNKNOWN;
    }
    hf_free(order);
    if (resolved.verdict != result->verdict) {
        resolved.message = hf_verdict_text(resolved.verdict);
        resolved.failed_line_count = 0;
    }
    return resolved;
}
