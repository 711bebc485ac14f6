/*
 * late_call.h - decides a payment call that has found its hold expired.
 *
 * The call first runs the order's late check, if the expiry check covers the order. If the order is
 * still expired, the call then declines it (late_payment.h): a shop that is told "expired" refunds
 * the order or takes the units in another way, so no late check may sell it afterwards. A gateway
 * without the expiry check declines the order too, because another gateway may have the check.
 */
#ifndef GATEWAY_EXPIRY_LATE_CALL_H
#define GATEWAY_EXPIRY_LATE_CALL_H

#include <holdfast/holdfast.h>

#include "expiry/late_check.h"

enum late_call {
    LATE_CALL_EXPIRED,    /* only a payment event can still make a gateway sell the order */
    LATE_CALL_REACQUIRED, /* the refusal is out of date, so the command must be repeated */
    LATE_CALL_UNKNOWN,
};

/* Without the expiry check, `orders` and worker.service are NULL. */
struct late_calls {
    struct expiry_worker worker; /* its client has the gateway's own identity */
    struct late_orders *orders;
};

/* Blocks. `caller` has the identity of the call, which may be the gateway's own. */
enum late_call late_call_decide(const struct late_calls *calls, hf_client *caller,
                                struct call_check call);

#endif
