/*
 * late_call.h - decides the race between a late check and a payment call that has found its hold
 * expired. A shop that is told "expired" refunds the order or takes the units in another way, so no
 * late check may sell the order afterwards.
 *
 * A gateway without the expiry check takes this step too, because another gateway may have it.
 */
#ifndef GATEWAY_EXPIRY_LATE_CALL_H
#define GATEWAY_EXPIRY_LATE_CALL_H

#include <holdfast/holdfast.h>

enum late_call {
    LATE_CALL_EXPIRED,    /* only a payment event can still make a gateway sell the order */
    LATE_CALL_REACQUIRED, /* the refusal is out of date, so the command must be repeated */
    LATE_CALL_UNKNOWN,
};

/* Blocks. `own` has the gateway's identity, and `caller` that of the call; they may be the same. */
enum late_call late_call_decide(hf_client *own, hf_client *caller, const hf_call_options *options,
                                const char *order_id);

#endif
