/*
 * inventory_stocks.c - the methods of inventory.InventoryService that read stock levels. They fail
 * with NOT_FOUND if a product does not exist.
 */
#include "inventory_service.h"
#include "shop_stocks.h"
#include "shop_values.h"

static void fill_stock(const hf_stock *stock, Inventory__InventoryResponse *out,
                       Google__Protobuf__Timestamp *updated_at)
{
    inventory__inventory_response__init(out);
    out->product_id = shop_id(stock->sku);
    out->stock = shop_int32(stock->on_hand);
    out->locked = shop_int32(stock->reserved);
    out->available = shop_int32(stock->available);
    out->updated_at = shop_time(updated_at, stock->updated_at_ms);
}

/* Replies with the stock level as an InventoryResponse. */
void inventory_reply_stock(struct job *job, const hf_stock *stock)
{
    Inventory__InventoryResponse out;
    Google__Protobuf__Timestamp updated_at;
    fill_stock(stock, &out, &updated_at);
    job_reply(job, &out);
}

/* Replies with the stock level as a StockResponse, which has the quantities but no update time. */
void inventory_reply_count(struct job *job, const hf_stock *stock)
{
    Inventory__StockResponse out = INVENTORY__STOCK_RESPONSE__INIT;
    out.product_id = shop_id(stock->sku);
    out.stock = shop_int32(stock->on_hand);
    out.total = out.stock;
    out.locked = shop_int32(stock->reserved);
    out.available = shop_int32(stock->available);
    job_reply(job, &out);
}

/* ---- batches: the original service leaves out unknown products, and accepts an empty list ---- */

static void read_batch(struct job *job, const hf_stock_key *keys, size_t count, job_stocks answer)
{
    if (count == 0 && job_service_options(job)->original_defaults) {
        job_reply_empty(job);
    } else {
        job_read(job, keys, count, answer);
    }
}

static bool check_batch(struct job *job, const hf_stock_list *stocks)
{
    return job_service_options(job)->original_defaults || shop_check_stocks(job, stocks);
}

/* ---- methods that take a product id ---- */

static void on_inventory(struct job *job, const hf_stock_list *stocks)
{
    if (shop_check_stocks(job, stocks)) {
        inventory_reply_stock(job, &stocks->items[0].stock);
    }
}

void inventory_get_inventory(struct job *job, const void *input)
{
    const Inventory__GetInventoryRequest *in = input;
    const hf_stock_key key = {shop_sku(job, in->product_id), 0};
    job_read(job, &key, 1, on_inventory);
}

static void on_inventories(struct job *job, const hf_stock_list *stocks)
{
    if (!check_batch(job, stocks)) {
        return;
    }
    Inventory__BatchInventoryResponse out = INVENTORY__BATCH_INVENTORY_RESPONSE__INIT;
    struct {
        Inventory__InventoryResponse stock;
        Google__Protobuf__Timestamp updated_at;
    } *items = job_alloc(job, stocks->count * sizeof *items);
    out.inventories = job_alloc(job, stocks->count * sizeof(Inventory__InventoryResponse *));
    for (size_t i = 0; i < stocks->count; i++) {
        if (stocks->items[i].verdict == HF_OK) {
            fill_stock(&stocks->items[i].stock, &items[i].stock, &items[i].updated_at);
            out.inventories[out.n_inventories++] = &items[i].stock;
        }
    }
    job_reply(job, &out);
}

void inventory_batch_get_inventory(struct job *job, const void *input)
{
    const Inventory__BatchGetInventoryRequest *in = input;
    hf_stock_key *keys = job_alloc(job, in->n_product_ids * sizeof *keys);
    for (size_t i = 0; i < in->n_product_ids; i++) {
        keys[i].sku = shop_sku(job, in->product_ids[i]);
    }
    read_batch(job, keys, in->n_product_ids, on_inventories);
}

static void on_get_stock(struct job *job, const hf_stock_list *stocks)
{
    if (shop_check_stocks(job, stocks)) {
        inventory_reply_count(job, &stocks->items[0].stock);
    }
}

void inventory_get_stock(struct job *job, const void *input)
{
    const Inventory__GetStockRequest *in = input;
    const hf_stock_key key = {shop_sku(job, in->product_id), 0};
    job_read(job, &key, 1, on_get_stock);
}

/* ---- methods that take a goods id and a warehouse id ---- */

bool inventory_make_stock_key(struct job *job, int32_t id, int32_t warehouse, hf_stock_key *key)
{
    if (warehouse < 0) {
        job_fail(job, RPC_INVALID_ARGUMENT,
                 "warehouseId is %d; it must be at least 1, or 0 for the default warehouse",
                 warehouse);
        return false;
    }
    *key = (hf_stock_key){shop_sku(job, id), (uint32_t)warehouse};
    return true;
}

static void fill_goods(const hf_stock *stock, Inventory__GoodsInvInfo *out)
{
    inventory__goods_inv_info__init(out);
    out->goodsid = shop_int32(shop_id(stock->sku));
    out->num = shop_int32(stock->available);
    out->warehouseid = shop_int32(stock->warehouse);
    out->lockstocks = shop_int32(stock->reserved);
}

static void on_detail(struct job *job, const hf_stock_list *stocks)
{
    Inventory__GoodsInvInfo out;
    if (shop_check_stocks(job, stocks)) {
        fill_goods(&stocks->items[0].stock, &out);
        job_reply(job, &out);
    }
}

void inventory_inv_detail(struct job *job, const void *input)
{
    const Inventory__GoodsInvInfo *in = input;
    hf_stock_key key;
    if (inventory_make_stock_key(job, in->goodsid, in->warehouseid, &key)) {
        job_read(job, &key, 1, on_detail);
    }
}

static void on_details(struct job *job, const hf_stock_list *stocks)
{
    if (!check_batch(job, stocks)) {
        return;
    }
    Inventory__BatchGoodsInvInfo out = INVENTORY__BATCH_GOODS_INV_INFO__INIT;
    Inventory__GoodsInvInfo *items = job_alloc(job, stocks->count * sizeof *items);
    out.goodsinfo = job_alloc(job, stocks->count * sizeof(Inventory__GoodsInvInfo *));
    for (size_t i = 0; i < stocks->count; i++) {
        if (stocks->items[i].verdict == HF_OK) {
            fill_goods(&stocks->items[i].stock, &items[i]);
            out.goodsinfo[out.n_goodsinfo++] = &items[i];
        }
    }
    job_reply(job, &out);
}

void inventory_batch_inv_detail(struct job *job, const void *input)
{
    const Inventory__BatchGoodsInvInfo *in = input;
    hf_stock_key *keys = job_alloc(job, in->n_goodsinfo * sizeof *keys);
    for (size_t i = 0; i < in->n_goodsinfo; i++) {
        const Inventory__GoodsInvInfo *goods = in->goodsinfo[i];
        if (!inventory_make_stock_key(job, goods->goodsid, goods->warehouseid, &keys[i])) {
            return;
        }
    }
    read_batch(job, keys, in->n_goodsinfo, on_details);
}
