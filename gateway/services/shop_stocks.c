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

static bool is_unknown(const hf_v1_get_availability_response *reply, const char *sku)
{
    for (size_t i = 0; i < reply->unknown_skus_count; i++) {
        if (strcmp(reply->unknown_skus[i], sku) == 0) {
            return true;
        }
    }
    return false;
}

void shop_read_available(struct job *job, const hf_stock_key *keys, size_t count, job_stocks answer)
{
    /* BatchGetStock needs no thread, and nodes of every release have it. */
    if (!job_has_only_availability(job)) {
        job_read(job, keys, count, answer);
        return;
    }
    const char **skus = (const char **)job_alloc(job, count * sizeof *skus);
    for (size_t i = 0; i < count; i++) {
        skus[i] = keys[i].sku;
    }
    const hf_v1_get_availability_request request = {
        .size = sizeof request, .skus = skus, .skus_count = count};
    hf_v1_get_availability_response *reply;
    hf_verdict verdict =
        hf_v1_get_availability(job_client(job), &request, job_options(job), &reply);
    if (verdict != HF_OK) {
        job_refuse(job, verdict, reply->message);
    } else if (reply->available_count != count) {
        job_fail(job, RPC_INTERNAL, "the node returned %zu quantities for %zu products",
                 reply->available_count, count);
    } else {
        hf_stock_item *items = job_alloc(job, count * sizeof *items);
        for (size_t i = 0; i < count; i++) {
            items[i].verdict = is_unknown(reply, skus[i]) ? HF_SKU_NOT_FOUND : HF_OK;
            items[i].stock =
                (hf_stock){.sku = skus[i], .warehouse = 1, .available = reply->available[i]};
        }
        answer(job, &(hf_stock_list){.verdict = HF_OK, .count = count, .items = items});
    }
    hf_free(reply);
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
