/* refused_cancel.c - see refused_cancel.h. */
#include "refused_cancel.h"

#include <stdio.h>

#include "base/derived_id.h"
#include "daemon/log.h"
#include "expiry/late_payment.h"
#include "order_scope.h"

#define HOLDER_PREFIX "restock-"
#define SHIPPED_MESSAGE                                                                            \
    "the order has shipped, so its units stay sold; return them if they come back"
#define CANNOT_FORCE_MESSAGE                                                                       \
    "the order has units without a lot, and their stock level has the policy lots_required; "      \
    "grant "                                                                                       \
    "the caller the role record, or return the units with their lots"

static hf_result result_of(hf_verdict verdict)
{
    return (hf_result){.verdict = verdict, .message = hf_verdict_text(verdict)};
}

static hf_request follow_up(const struct refused_cancel *cancel, hf_command_kind kind)
{
    hf_request request = *cancel->request;
    request.command.kind = kind;
    request.command.request_id = nullptr;
    request.command.requested_at_ms = 0;
    return request;
}

/* No read shows which command has closed an order. But Confirm, which does not change a confirmed
 * order, is refused if a Release has left units of it unshipped. */
static hf_verdict check_closed_by_deduct(const struct refused_cancel *cancel, bool *is_deducted)
{
    hf_request request = HF_REQUEST(HF_CONFIRM);
    request.command.order_id = cancel->request->command.order_id;
    request.command.trace_id = cancel->request->command.trace_id;
    hf_result *result;
    hf_verdict verdict = hf_call_request(cancel->client, &request, cancel->options, &result);
    *is_deducted = verdict == HF_OK && result->order_state == HF_STATE_DEDUCTED;
    hf_free(result);
    return verdict;
}

/* Sets *is_shipped only if the history proves that the order was not confirmed to reacquire it. */
static hf_verdict check_shipped(const struct refused_cancel *cancel, bool *is_shipped)
{
    const char *order_id = cancel->request->command.order_id;
    hf_order *order;
    bool may_be_reacquired = true;
    hf_verdict verdict = hf_get_order(cancel->client, order_id, cancel->options, &order);
    if (verdict == HF_OK) {
        verdict = late_payment_may_be_reacquired(cancel->client, cancel->options, order,
                                                 &may_be_reacquired);
    }
    hf_free(order);
    *is_shipped = verdict == HF_OK && !may_be_reacquired;
    bool is_hidden =
        verdict == HF_DENIED && order_is_out_of_scope(cancel->client, cancel->options, order_id);
    return is_hidden ? HF_OK : verdict;
}

static hf_result release_rest(const struct refused_cancel *cancel, void **reply)
{
    hf_request request = follow_up(cancel, HF_RELEASE);
    request.command.reason = "CANCEL_REST";
    hf_result *result;
    hf_verdict verdict = hf_call_request(cancel->client, &request, cancel->options, &result);
    *reply = result;
    if (verdict > 0 && result->order_state == HF_STATE_DEDUCTED) {
        log_warning("partly shipped order cancelled", LOG_TEXT("cause", cancel->cause),
                    LOG_TEXT("order", request.command.order_id),
                    LOG_TEXT("message", "the units that had not shipped were released. The shipped "
                                        "units stay sold; return them if they come back"));
    }
    bool is_closed = verdict == HF_ORDER_DEDUCTED || verdict == HF_ORDER_RETURNED;
    return is_closed ? result_of(HF_OK) : *result;
}

static hf_result keep_sold(const struct refused_cancel *cancel, hf_result refusal)
{
    log_warning("shipped order cancelled", LOG_TEXT("cause", cancel->cause),
                LOG_TEXT("order", cancel->request->command.order_id),
                LOG_TEXT("message", refusal.message));
    return refusal;
}

/* Unlike Cancel, ReturnOrder obeys lots_required unless it is forced, and `force` needs hold_again.
 * So this returns the units to a new order, and releases that in the same atomic batch. *reply has
 * the refusal of the plain return. A user who may not force gets that verdict. */
static hf_result return_without_lots(const struct refused_cancel *cancel, const hf_request *plain,
                                     const hf_result *refusal, void **reply)
{
    /* The log index makes the id unique, even if the order is sold and cancelled again. */
    const struct hash128 hash =
        hash128_of_pair(bytes_of_string(plain->command.order_id),
                        bytes_of(&refusal->log_index, sizeof refusal->log_index));
    char holder[sizeof HOLDER_PREFIX + DERIVED_ID_DIGITS];
    snprintf(holder, sizeof holder, HOLDER_PREFIX "%s", derived_id_digits(hash).text);
    hf_request requests[] = {*plain, follow_up(cancel, HF_RELEASE)};
    requests[0].force = true;
    requests[0].hold_again = requests[1].command.order_id = holder;
    requests[1].occurred_at_ms = 0;
    hf_results *results;
    hf_verdict verdict =
        hf_execute_atomic(cancel->client, requests, 2, nullptr, 0, cancel->options, &results);
    if (verdict == HF_DENIED) {
        hf_free(results);
        return (hf_result){.verdict = HF_LOT_REQUIRED, .message = CANNOT_FORCE_MESSAGE};
    }
    hf_free(*reply);
    *reply = results;
    if (results->count == 0) {
        return result_of(verdict);
    }
    hf_result result = results->items[results->items[0].verdict == HF_BATCH_REFUSED ? 1 : 0];
    result.expires_at_ms = 0; /* that of the new order */
    return result;
}

static hf_result restock(const struct refused_cancel *cancel, void **reply)
{
    hf_request request = follow_up(cancel, HF_RETURN_ORDER);
    request.all = true;
    hf_result *plain;
    hf_verdict verdict = hf_call_request(cancel->client, &request, cancel->options, &plain);
    *reply = plain;
    const hf_result result =
        verdict == HF_LOT_REQUIRED ? return_without_lots(cancel, &request, plain, reply) : *plain;
    if (result.verdict == HF_ORDER_RETURNED) {
        return result_of(HF_OK);
    }
    return result.verdict > 0 && result.verdict != HF_OK ? keep_sold(cancel, result) : result;
}

hf_result refused_cancel_complete(const struct refused_cancel *cancel, void **reply)
{
    hf_verdict verdict = HF_OK;
    bool is_deducted = false;
    bool is_shipped = false;
    *reply = nullptr;
    if (cancel->order_state != HF_STATE_ACTIVE) {
        verdict = check_closed_by_deduct(cancel, &is_deducted);
    }
    if (is_deducted && !cancel->restocks_shipped) {
        verdict = check_shipped(cancel, &is_shipped);
    }
    if (verdict < 0) {
        return result_of(verdict);
    }
    if (!is_deducted) {
        return release_rest(cancel, reply);
    }
    const hf_result conflict = {.verdict = HF_ORDER_CONFLICT, .message = SHIPPED_MESSAGE};
    return is_shipped ? keep_sold(cancel, conflict) : restock(cancel, reply);
}
