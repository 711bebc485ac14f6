/* late_call.c - see late_call.h. */
#include "expiry/late_call.h"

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

enum late_call late_call_decide(hf_client *own, hf_client *caller, const hf_call_options *options,
                                const char *order_id)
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
