/* shop_orders.h - order operations that several services share. */
#ifndef GATEWAY_SHOP_ORDERS_H
#define GATEWAY_SHOP_ORDERS_H

#include "job.h"

/* Sells all of the lines or none, without a prior hold. An identical retry gets the original
 * result. */
void shop_sell(struct job *job, const char *order_id, const hf_line *lines, size_t count,
               job_answer answer);

/* Implements MarkPaid for every service that holds goods. Confirms the order and replies with
 * Empty. */
void shop_mark_paid(struct job *job, const char *order_id);

/* Returns the verdict to report for a command that should leave the order in the state `wanted`.
 * The ledger answers a retry with HF_OK even if the order has changed state since. In that case,
 * this function returns a verdict that describes the current state, such as HF_ORDER_EXPIRED. */
hf_verdict shop_order_verdict(const hf_result *result, hf_order_state wanted);

/* Replies with Empty if shop_order_verdict returns HF_OK, and fails the job otherwise. */
void shop_reply_order(struct job *job, const hf_result *result, hf_order_state wanted);
/* The same for a command that holds or confirms an order. Its retry may arrive after the sale. */
void shop_reply_held_or_sold(struct job *job, const hf_results *results);

#endif
