/*
 * shop_orders.h - what several services do alike with orders.
 */
#ifndef GATEWAY_SHOP_ORDERS_H
#define GATEWAY_SHOP_ORDERS_H

#include "job.h"

/* Sells lines that nobody has held before, all of them or none. Who asks for the same again gets
 * the first answer. */
void shop_sell(struct job *job, const char *order_id, const hf_line *lines, size_t count,
               job_answer answer);

/* MarkPaid of every service that holds goods: confirms the order. The reply is Empty. */
void shop_mark_paid(struct job *job, const char *order_id);

/* The ledger says OK to a repetition, whatever has become of the order since. HF_OK here: it is in
 * the state that the caller is told. Else why it is not. */
hf_verdict shop_order_verdict(const hf_result *result, hf_order_state wanted);

/* Answers a call whose reply is Empty. */
void shop_reply_order(struct job *job, const hf_result *result, hf_order_state wanted);

#endif
