/* shop_orders.c - order operations that several services share. */
#include "shop_orders.h"

void shop_sell(struct job *job, const char *order_id, const hf_line *lines, size_t count,
               job_answer answer)
{
    hf_request request = HF_REQUEST(HF_DEDUCT_NOW);
    request.command.order_id = order_id;
    request.command.lines = lines;
    request.command.line_count = count;
    job_set_request_id(job, &request.command, "sell");
    job_send(job, &request, answer);
}

void shop_reply_held_or_sold(struct job *job, const hf_results *results)
{
    const hf_result *result = &results->items[0];
    hf_order_state wanted =
        result->order_state == HF_STATE_DEDUCTED ? HF_STATE_DEDUCTED : HF_STATE_ACTIVE;
    shop_reply_order(job, result, wanted);
}

void shop_mark_paid(struct job *job, const char *order_id)
{
    hf_request request = HF_REQUEST(HF_CONFIRM);
    request.command.order_id = order_id;
    job_set_request_id(job, &request.command, NULL);
    job_send(job, &request, shop_reply_held_or_sold);
}

hf_verdict shop_order_verdict(const hf_result *result, hf_order_state wanted)
{
    if (result->verdict != HF_OK || result->order_state == wanted) {
        return result->verdict;
    }
    switch (result->order_state) {
    case HF_STATE_DEDUCTED:
        return HF_ORDER_DEDUCTED;
    case HF_STATE_RELEASED:
        return HF_ORDER_RELEASED;
    case HF_STATE_EXPIRED:
        return HF_ORDER_EXPIRED;
    case HF_STATE_RETURNED:
        return HF_ORDER_RETURNED;
    default:
        return HF_ORDER_CONFLICT;
    }
}

void shop_reply_order(struct job *job, const hf_result *result, hf_order_state wanted)
{
    hf_verdict verdict = shop_order_verdict(result, wanted);
    if (verdict == HF_OK) {
        job_reply_empty(job);
    } else if (verdict == result->verdict) {
        job_refuse_result(job, result);
    } else {
        job_refuse(job, verdict, hf_verdict_text(verdict));
    }
}
