/*
 * goods_service.c - the Inventory service. Sell deducts an order's goods immediately, or holds
 * them with --sell-holds. Reback puts goods back in stock.
 */
#include "failure_log.h"
#include "proto/goods_service.pb-c.h"
#include "refused_cancel.h"
#include "services.h"
#include "shop_orders.h"
#include "shop_reback.h"
#include "shop_stocks.h"
#include "shop_values.h"

static void set_inv(struct job *job, const void *input)
{
    const GoodsInvInfo *in = input;
    const hf_stock_key key = {shop_sku(job, in->goodsid), 0};
    shop_set_stock(job, key, in->num, NULL, shop_reply_done);
}

static void on_detail(struct job *job, const hf_stock_list *stocks)
{
    GoodsInvInfo out = GOODS_INV_INFO__INIT;
    if (shop_check_stocks(job, stocks)) {
        out.goodsid = shop_int32(shop_id(stocks->items[0].stock.sku));
        out.num = shop_int32(stocks->items[0].stock.available);
        job_reply(job, &out);
    }
}

static void inv_detail(struct job *job, const void *input)
{
    const GoodsInvInfo *in = input;
    const hf_stock_key key = {shop_sku(job, in->goodsid), 0};
    job_read(job, &key, 1, on_detail);
}

static void on_sold(struct job *job, const hf_results *results)
{
    shop_reply_order(job, &results->items[0], HF_STATE_DEDUCTED);
}

static void sell(struct job *job, const void *input)
{
    const SellInfo *in = input;
    hf_line *lines = job_alloc(job, in->n_goodsinfo * sizeof *lines);
    for (size_t i = 0; i < in->n_goodsinfo; i++) {
        lines[i].sku = shop_sku(job, in->goodsinfo[i]->goodsid);
        lines[i].quantity = in->goodsinfo[i]->num;
    }
    if (!job_service_options(job)->sell_holds) {
        shop_sell(job, in->ordersn, lines, in->n_goodsinfo, on_sold);
        return;
    }
    hf_request request = HF_REQUEST(HF_RESERVE);
    request.command.order_id = in->ordersn;
    request.command.lines = lines;
    request.command.line_count = in->n_goodsinfo;
    job_set_request_id(job, &request.command, "hold");
    job_send(job, &request, shop_reply_held_or_sold);
}

static void cancel(struct job *job)
{
    const SellInfo *in = job_input(job);
    hf_request request = HF_REQUEST(HF_CANCEL);
    request.command.order_id = in->ordersn;
    job_set_request_id(job, &request.command, "reback");
    const hf_results *results = job_execute(job, &request);
    if (results == NULL) {
        return;
    }
    hf_result result = results->items[0];
    void *reply = nullptr;
    if (cancel_is_refused(&request.command, &result)) {
        const struct refused_cancel refused = {.client = job_client(job),
                                               .options = job_options(job),
                                               .cause = job_method_name(job),
                                               .request = &request,
                                               .order_state = result.order_state,
                                               .restocks_shipped = true};
        result = refused_cancel_complete(&refused, &reply);
        job_log_warnings(job, &(hf_results){.count = 1, .items = &result});
    }
    failure_log(job_method_name(job), &request.command, &result);
    if (result.verdict == HF_OK) {
        job_reply_empty(job);
    } else {
        job_refuse_result(job, &result);
    }
    hf_free(reply);
}

static void reback_goods(struct job *job, const hf_results *)
{
    const SellInfo *in = job_input(job);
    struct reback reback = {.order_id = in->ordersn,
                            .goods.items = job_alloc(job, in->n_goodsinfo * sizeof(hf_line)),
                            .returns_sold = true,
                            .undo_order = cancel};
    for (size_t i = 0; i < in->n_goodsinfo; i++) {
        shop_goods_add(job, &reback.goods, in->goodsinfo[i]->goodsid, in->goodsinfo[i]->num, 0);
    }
    shop_reback(job, &reback);
}

/* The method is not marked as blocking, because a burst of those is refused. Nothing expires in
 * this API, so the goods of a refused Reback would stay sold. */
static void reback(struct job *job, const void *)
{
    job_continue(job, reback_goods);
}

static const struct service_method methods[] = {
    {.name = "SetInv", .handler = set_inv, .not_null = "num"},
    {.name = "InvDetail", .handler = inv_detail, .reads = true, .may_be_stale = true},
    {.name = "Sell", .handler = sell},
    {.name = "Reback", .handler = reback},
};

const struct service goods_service = {
    .descriptor = &inventory__descriptor,
    .methods = methods,
    .method_count = sizeof methods / sizeof *methods,
};
