/* late_call.c - see late_call.h. */
#include "expiry/late_call.h"

#include "daemon/log.h"
#include "expiry/deadline.h"
#include "expiry/late_payment.h"
#include "order_scope.h"

/* Returns HF_OK if the order was reacquired, and a negative verdict if that is unknown. */
static hf_verdict decline(hf_client *client, const hf_call_options *options, const char *order_id)
{
    hf_order *order;
    hf_verdict verdict = hf_get_order(client, order_id, options, &order);
    if (late_payment_is_expired(order)) {
        struct error unused;
        verdict = late_payment_decline(client, options, order, &unused);
    } else if (verdict == HF_OK && late_payment_has_expired_units(order)) {
        verdict = HF_ORDER_EXPIRED; /* it was replaced or returned, which is final */
    }
    hf_free(order);
    return verdict;
}

static enum late_call decline_as_either(hf_client *own, hf_client *caller,
                                        const hf_call_options *options, const char *order_id)
{
    hf_verdict verdict = decline(own, options, order_id);
    if (verdict == HF_DENIED && caller != own) {
        verdict = decline(caller, options, order_id);
    }
    if (verdict == HF_DENIED && order_try_reading(own, options, PROBE_ORDER) > 0) {
        verdict = decline(own, options, order_id); /* the token may have been renewed just now */
        if (verdict == HF_DENIED) {
            return LATE_CALL_EXPIRED; /* the gateway's user may not reacquire the order either */
        }
    }
    if (verdict < 0) {
        return LATE_CALL_UNKNOWN;
    }
    return verdict == HF_OK ? LATE_CALL_REACQUIRED : LATE_CALL_EXPIRED;
}

enum late_call late_call_decide(const struct late_calls *calls, hf_client *caller,
                                struct call_check call)
{
    bool needs_check = late_orders_covers(calls->orders, call.order_id) &&
                       !late_orders_has_refusal(calls->orders, call.order_id);
    bool is_unfinished = needs_check && !late_check_in_call(&calls->worker, &call);

    /* A cancelled order is refused even if its reacquired units could not be released yet. */
    const hf_call_options options = {.timeout_ms = expiry_time_left_ms(call.deadline_ms)};
    enum late_call decision = call.is_cancelled ? LATE_CALL_EXPIRED
                                                : decline_as_either(calls->worker.client, caller,
                                                                    &options, call.order_id);

    if (decision == LATE_CALL_REACQUIRED && call.units != 0 && call.units < call.expired_units) {
        log_warning(
            "other units reacquired", LOG_TEXT("order", call.order_id),
            LOG_NUMBER("in_call", call.units), LOG_NUMBER("in_order", call.expired_units),
            LOG_TEXT("message",
                     "the payment call names only a part of the reacquired order. If the shop has "
                     "released other units since the expiry, release or return them again"));
    }

    /* An order that may lie outside the window is queued only if its check cannot sell it. */
    bool is_refused = decision == LATE_CALL_EXPIRED;
    bool is_in_window = call.expired_at_ms != 0;
    if (is_unfinished && (is_in_window || is_refused)) {
        late_orders_add_call(calls->orders, call.order_id,
                             is_in_window ? call.expired_at_ms : expiry_now_ms(), is_refused);
    }
    return decision;
}
