/*
 * executor_parts.h - the functions that the executor's source files share. Those that return a bool
 * retry until the cluster answers, and return false if they were interrupted.
 */
#ifndef GATEWAY_QUEUE_EXECUTOR_PARTS_H
#define GATEWAY_QUEUE_EXECUTOR_PARTS_H

#include "executor.h"

/* ---- executor_lookups.c: what the executor asks the ledger ---- */

extern const hf_call_options executor_call_options;

/* Pauses before a request is retried. Returns false if the gateway is stopping. */
bool executor_wait_for_cluster(struct executor *executor, const char *why);
/* The same, followed by the executor's keep_alive. */
bool executor_may_retry(struct executor *executor, const char *why);

/* The verdict is HF_OK, HF_ORDER_NOT_FOUND, HF_DENIED for an order outside the token's scope, or
 * HF_INVALID_ARGUMENT for an invalid id. Returns NULL if it was interrupted. */
hf_order *executor_read_order(struct executor *executor, const char *order_id);
/* Reads the orders of up to EVENT_BATCH deliveries at once, each into its `comparison.read`. */
bool executor_read_orders(struct executor *executor, struct delivery *const *deliveries,
                          size_t count);
/* Sets *is_stocked if the SKU has an active stock level within the token's scope. */
bool executor_find_sku(struct executor *executor, const char *sku, bool *is_stocked);
/* Sets *is_booked if the event has changed its order under the id of STAGE_ORDER_FOUND. */
bool executor_find_second_attempt(struct executor *executor, const struct delivery *delivery,
                                  bool *is_booked);
/* Records in the ledger that the message's wait has ended as *has_failed says, unless an earlier
 * delivery has recorded its end. Sets *has_failed to the recorded end. */
bool executor_record_wait_end(struct executor *executor, const struct delivery *delivery,
                              bool *has_failed);

/* ---- comparison.c: compares an event's lines with its order ---- */

/* Completes delivery->comparison, whose `read` is set. The holds in the executor's batch count as
 * placed, unless `executor` is NULL. */
void comparison_begin(const struct executor *executor, struct delivery *delivery);
/* Sets *is_early if the event would fail, or do too little, only because it came before its order
 * or a line. */
bool comparison_check_early(struct executor *executor, struct delivery *delivery, bool *is_early);
/* Returns the lines that a cancellation leaves out. */
struct line_differences comparison_omitted(const struct delivery *delivery);
/* Logs and counts how a successful payment differs from its order, and sets delivery->missing. */
bool comparison_report_payment(struct executor *executor, struct delivery *delivery);
void comparison_report(struct executor *executor, const struct event *event,
                       const hf_failed_line *first, const char *message);

#endif
