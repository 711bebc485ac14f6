/* order_scope.h - interprets HF_DENIED from a read of an order. */
#ifndef GATEWAY_ORDER_SCOPE_H
#define GATEWAY_ORDER_SCOPE_H

#include <holdfast/holdfast.h>

/* An order that does not exist, and is therefore within every scope. */
#define PROBE_ORDER "holdfast-gateway-probe"

static inline hf_verdict order_try_reading(hf_client *client, const hf_call_options *options,
                                           const char *order_id)
{
    hf_order *order;
    hf_verdict verdict = hf_get_order(client, order_id, options, &order);
    hf_free(order);
    return verdict;
}

/* After a denial, tells an order that is partly outside the token's scope from a token that does
 * not work. The order is read again, because the token may have been renewed meanwhile. */
static inline bool order_is_out_of_scope(hf_client *client, const hf_call_options *options,
                                         const char *order_id)
{
    return order_try_reading(client, options, PROBE_ORDER) > 0 &&
           order_try_reading(client, options, order_id) == HF_DENIED;
}

#endif
