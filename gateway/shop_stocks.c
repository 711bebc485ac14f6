/* shop_stocks.c - operations on stock levels that several services share. */
#include "shop_stocks.h"

bool shop_check_stocks(struct job *job, const hf_stock_list *stocks)
{
    for (size_t i = 0; i < stocks->count; i++) {
        const hf_stock *stock = &stocks->items[i].stock;
        if (stocks->items[i].verdict != HF_OK) {
            job_fail(job, RPC_NOT_FOUND, "there is no stock of product %s in warehouse %u",
                     stock->sku, stock->warehouse);
            return false;
        }
    }
    return true;
}

const char *shop_actor(const char *operator_name)
{
    return operator_name != NULL && *operator_name != '\0' ? operator_name : "gateway";
}

void shop_set_stock(struct job *job, hf_stock_key key, int64_t on_hand, const char *operator_name,
                    job_answer answer)
{
    hf_request request = HF_REQUEST(HF_SET_STOCK);
    request.command.sku = key.sku;
    request.command.warehouse = key.warehouse;
    request.command.quantity = on_hand;
    request.command.actor = shop_actor(operator_name);
    job_set_request_id(job, &request.command, NULL);
    job_send(job, &request, answer);
}

void shop_reply_done(struct job *job, const hf_results *results)
{
    if (results->verdict == HF_OK) {
        job_reply_empty(job);
    } else {
        job_refuse_result(job, &results->items[0]);
    }
}
