/*
 * late_check.h - asks the order service about a hold that has already expired.
 *
 * The ledger cannot tell an order that only expired from one that was cancelled afterwards, because
 * that cancellation changes nothing. So the order service decides, and it is asked twice:
 *
 * 1. If it says that the order is paid, the order is confirmed with `reacquire` (late_payment.h).
 * 2. The shop may have cancelled the order between that answer and the command. The second answer
 *    shows that, and decides whether the units are released, deducted or left confirmed. Any later
 *    cancellation finds the units in the ledger.
 *
 * Without a payment event, the first step leaves an order alone if the shop may have settled it:
 * if it was answered before (answers.h), declined (late_payment.h), or sold in part since it
 * expired.
 *
 * A check that was interrupted between the steps resumes at the second one, on any gateway. That
 * includes an order that a payment event has deducted meanwhile. If it was cancelled, it is
 * reported and not returned, because its units may have shipped.
 */
#ifndef GATEWAY_EXPIRY_LATE_CHECK_H
#define GATEWAY_EXPIRY_LATE_CHECK_H

#include "expiry/check.h"
#include "expiry/late_orders.h"

/* Blocks until the check has finished, and updates `order`. Returns the time at which to check
 * again, or 0. Sets *is_abandoned if the window has ended without a result. */
int64_t late_check(const struct expiry_worker *worker, struct late_order *order, int64_t window_ms,
                   bool *is_abandoned);

/* The late check that a payment call runs itself. */
struct call_check {
    const char *order_id;
    int64_t deadline_ms; /* of the call, on the monotonic clock */
    int64_t waited_ms;   /* how long the call has waited for a thread */
    int64_t units;       /* in the call's lines; 0 if it is for the whole order */
    /* Results */
    int64_t expired_units;
    int64_t expired_at_ms; /* 0 unless the expiry is known to lie within the window */
    bool is_cancelled;     /* the second answer was "release" */
};

/* Makes one attempt, if the order expired within the window. No step takes more than a quarter of
 * the call's remaining time. Uses neither the worker's schedule nor its connection. Returns false
 * if the check is unfinished. */
bool late_check_in_call(const struct expiry_worker *worker, struct call_check *call);

#endif
