/*
 * refused_cancel.h - completes the cancellation of a confirmed order that has sold units. The
 * ledger refuses that Cancel, because it takes those units for shipped.
 *
 * - If the order still holds units, or a Release has closed it, it is partly shipped. The rest is
 *   released, and the cancellation succeeds.
 * - If a Deduct has closed it, it has shipped, and the cancellation fails with ORDER_CONFLICT.
 * - However, that Deduct may record only a payment if the gateway itself confirmed the order to
 *   reacquire it (expiry/late_payment.h). The units are returned unless the history rules that out.
 *
 * The further commands need no request id, because the order's state shows a duplicate.
 */
#ifndef GATEWAY_REFUSED_CANCEL_H
#define GATEWAY_REFUSED_CANCEL_H

#include <holdfast/holdfast.h>

struct refused_cancel {
    hf_client *client;
    const hf_call_options *options;
    const char *cause; /* the method or event, for the log */
    const hf_request *request;
    hf_order_state order_state; /* from the refusal */
    bool restocks_shipped;      /* returns the units even of an order that has shipped */
};

/* Cancel has no other conflict. */
static inline bool cancel_is_refused(const hf_command *command, const hf_result *result)
{
    return command->kind == HF_CANCEL && result->verdict == HF_ORDER_CONFLICT;
}

/* Returns the result of the cancellation, and logs it if units stay sold. The result may point into
 * *reply, which the caller frees with hf_free. It blocks. After a negative verdict, which is an
 * error of the client library, it can be repeated. */
hf_result refused_cancel_complete(const struct refused_cancel *cancel, void **reply);

#endif
