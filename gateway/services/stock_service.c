/*
 * stock_service.c - implements inventory.StockService. DeductStock sells an order's items
 * immediately, without a hold. RollbackStock is in stock_rollback.c.
 */
#include "stock_service.h"

#include "services.h"
#include "shop_orders.h"
#include "shop_stocks.h"
#include "shop_values.h"

/* ---- stock levels ---- */

static void fill_stock(const hf_stock *stock, Inventory__SkuStock *out)
{
    inventory__sku_stock__init(out);
    out->sku_id = shop_id(stock->sku);
    out->available_stock = shop_int32(stock->available);
    out->sellable = stock->available > 0;
}

static void on_stock(struct job *job, const hf_stock_list *stocks)
{
    Inventory__SkuStock out;
    if (shop_check_stocks(job, stocks)) {
        fill_stock(&stocks->items[0].stock, &out);
        job_reply(job, &out);
    }
}

static void get_stock(struct job *job, const void *input)
{
    const Inventory__SkuId *in = input;
    const hf_stock_key key = {shop_sku(job, in->sku_id), 0};
    job_read(job, &key, 1, on_stock);
}

static void on_stocks(struct job *job, const hf_stock_list *stocks)
{
    if (!shop_check_stocks(job, stocks)) {
        return;
    }
    Inventory__SkuStocks out = INVENTORY__SKU_STOCKS__INIT;
    Inventory__SkuStock *items = job_alloc(job, stocks->count * sizeof *items);
    out.n_stocks = stocks->count;
    out.stocks = job_alloc(job, stocks->count * sizeof(Inventory__SkuStock *));
    for (size_t i = 0; i < stocks->count; i++) {
        fill_stock(&stocks->items[i].stock, &items[i]);
        out.stocks[i] = &items[i];
    }
    job_reply(job, &out);
}

static void batch_get_stock(struct job *job, const void *input)
{
    const Inventory__SkuIds *in = input;
    hf_stock_key *keys = job_alloc(job, in->n_sku_ids * sizeof *keys);
    for (size_t i = 0; i < in->n_sku_ids; i++) {
        keys[i].sku = shop_sku(job, in->sku_ids[i]);
    }
    job_read(job, keys, in->n_sku_ids, on_stocks);
}

/* ---- orders ---- */

void stock_reply(struct job *job, hf_verdict verdict, const char *message,
                 const hf_failed_line *failed, size_t count)
{
    Inventory__OrderStockResponse out = INVENTORY__ORDER_STOCK_RESPONSE__INIT;
    Inventory__FailedStockItem *items = job_alloc(job, count * sizeof *items);
    out.success = verdict == HF_OK;
    out.message = job_text(job, "%s", message != NULL ? message : hf_verdict_text(verdict));
    out.n_fail_items = count;
    out.fail_items = job_alloc(job, count * sizeof(Inventory__FailedStockItem *));
    for (size_t i = 0; i < count; i++) {
        inventory__failed_stock_item__init(&items[i]);
        items[i].sku_id = shop_id(failed[i].sku);
        items[i].quantity = shop_int32(failed[i].requested);
        items[i].available = shop_int32(failed[i].available);
        items[i].reason = job_text(job, "%s", hf_verdict_text(failed[i].reason));
        out.fail_items[i] = &items[i];
    }
    job_set_http_status(job, out.success ? 200 : 409);
    job_reply(job, &out);
}

static hf_line *lines_of(struct job *job, Inventory__StockItem **items, size_t count)
{
    hf_line *lines = job_alloc(job, count * sizeof *lines);
    for (size_t i = 0; i < count; i++) {
        lines[i].sku = shop_sku(job, items[i]->sku_id);
        lines[i].quantity = items[i]->quantity;
    }
    return lines;
}

static void check_stock(struct job *job, const void *input)
{
    const Inventory__CheckSkusRequest *in = input;
    hf_availability *found;
    hf_verdict verdict = hf_check_stock(job_client(job), lines_of(job, in->items, in->n_items),
                                        in->n_items, job_options(job), &found);
    if (verdict < 0) { /* a client error, not a verdict of the ledger */
        job_refuse(job, verdict, found->message);
    } else {
        stock_reply(job, verdict, NULL, found->failed_lines, found->failed_line_count);
    }
    hf_free(found);
}

/* Reports a refusal by the ledger in a normal reply. The call fails only if the ledger gave no
 * verdict. */
static void on_deducted(struct job *job, const hf_results *results)
{
    const hf_result *result = &results->items[0];
    if (result->verdict < 0) {
        job_refuse_result(job, result);
    } else {
        stock_reply(job, shop_order_verdict(result, HF_STATE_DEDUCTED), NULL, result->failed_lines,
                    result->failed_line_count);
    }
}

static void deduct_stock(struct job *job, const void *input)
{
    const Inventory__OrderStockRequest *in = input;
    shop_sell(job, in->order_id, lines_of(job, in->items, in->n_items), in->n_items, on_deducted);
}

static const struct service_method methods[] = {
    {.name = "GetStock", .handler = get_stock, .reads = true, .may_be_stale = true},
    {.name = "BatchGetStock", .handler = batch_get_stock, .reads = true, .may_be_stale = true},
    {.name = "CheckStock",
     .handler = check_stock,
     .is_blocking = true,
     .reads = true,
     .may_be_stale = true},
    {.name = "DeductStock", .handler = deduct_stock},
    {.name = "RollbackStock", .handler = stock_rollback, .is_blocking = true},
};

const struct service stock_service = {
    .descriptor = &inventory__stock_service__descriptor,
    .methods = methods,
    .method_count = sizeof methods / sizeof *methods,
};
