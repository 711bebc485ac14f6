/*
 * late_payment.h - takes the units of a paid order again after its hold has expired. The late check
 * (expiry/late_check.h) and payment events (queue/executor.h) share these steps.
 *
 * All gateways use one request id for an order. The ledger therefore decides only once, and an
 * order whose units were gone is not sold later, after its refund.
 *
 * To decline an order, a gateway sends the same command under that id with OUTDATED_REQUEST_MS.
 * Whichever arrives first, the other gets its stored verdict. Another command would not do, because
 * it conflicts only with requests of the same user. A payment event can still reacquire a declined
 * order, once, under a second id.
 *
 * Threads: any. The functions that take a client block.
 */
#ifndef GATEWAY_LATE_PAYMENT_H
#define GATEWAY_LATE_PAYMENT_H

#include <holdfast/holdfast.h>

#include "base/error.h"
#include "base/metrics_text.h"

/* The ledger never executes a request with this requested_at. It replays the verdict that is stored
 * under the request's id, or else stores and returns REQUEST_EXPIRED. It stores that refusal only
 * because of the flag `resent`, which libholdfast sets whenever the caller supplies the id. */
#define OUTDATED_REQUEST_MS 1000

bool late_payment_has_expired_units(const hf_order *order);
/* Returns true if the order was found, and has expired units that it may take again. */
bool late_payment_is_expired(const hf_order *order);

/* Lowers *window_ms to the time for which the ledger safely remembers a decision. */
[[nodiscard]] bool late_payment_limit_window(hf_client *client, const hf_call_options *options,
                                             int64_t *window_ms, struct error *error);

/* Confirms the order with `reacquire`. Returns a negative verdict if the call should be repeated.
 * Otherwise only a new read shows the order's state, because the verdict may be a replay. Sets
 * `why` unless the verdict is HF_OK. Without a payment event, a declined order gets
 * HF_REQUEST_EXPIRED. */
hf_verdict late_payment_reacquire(hf_client *client, const hf_call_options *options,
                                  const hf_order *order, bool has_payment_event, struct error *why);

/* Prevents any reacquisition without a payment event. Returns HF_OK if one has already succeeded,
 * and a negative verdict, with `why`, if the call should be repeated. */
hf_verdict late_payment_decline(hf_client *client, const hf_call_options *options,
                                const hf_order *order, struct error *why);

/* Sets *is_sold if a part of an expired order was deducted after the expiry. Returns the verdict of
 * the read that this needs. */
hf_verdict late_payment_was_sold_late(hf_client *client, const hf_call_options *options,
                                      const hf_order *order, bool *is_sold);

/* Sets *is_reacquired if it was late_payment_reacquire that confirmed the order. Returns the
 * verdict of the read that this needs. */
hf_verdict late_payment_was_reacquired(hf_client *client, const hf_call_options *options,
                                       const hf_order *order, bool *is_reacquired);

/* Like late_payment_was_reacquired, but also sets *may_be if that part of the history is purged. */
hf_verdict late_payment_may_be_reacquired(hf_client *client, const hf_call_options *options,
                                          const hf_order *order, bool *may_be);

/* Sets *is_sold if units of a reacquired order were deducted afterwards. Returns the verdict of the
 * read that this needs. */
hf_verdict late_payment_was_sold(hf_client *client, const hf_call_options *options,
                                 const hf_order *order, bool *is_sold);

/* Returns true if late_payment_reacquire has written this row. */
bool late_payment_is_reacquisition(const hf_history_row *row);

/* Logs and counts a reacquired order that keeps units although the shop has cancelled it. */
void late_payment_report_cancelled_sale(const char *order_id);
/* Logs and counts a paid order that does not get its units. */
void late_payment_report_loss(const char *order_id, const char *reason);
/* Likewise, for a paid order that was declined. */
void late_payment_report_declined(const char *order_id);
void late_payment_write_metrics(struct metrics_text *text);

#endif
