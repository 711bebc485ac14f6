/*
 * backorders.c - a workload in which orders wait for stock. Deliveries arrive at random. A waiting
 * order may be cancelled, edited, replaced, paid once its units are in stock, or left to expire.
 *
 * Demand always exceeds supply, so every unit that becomes available goes to a waiting order.
 */
#include <stdlib.h>

#include "shop.h"

#define BACKORDER_LIMIT 60   /* backorder limit of each SKU */
#define SHORT_TTL_MS    4000 /* TTL of every eighth order */

static void *backorders_open(const struct workload_options *options)
{
    static const struct shop_shape shape = {.stock_count = 10,
                                            .hot_permille = 150,
                                            .max_lines = 2,
                                            .max_quantity = 4,
                                            .on_hand = 12,
                                            .max_open = 12};
    return shop_open(&shape, options);
}

static bool backorders_begin(void *shared, struct client *client, struct error *error)
{
    struct shop *shop = shared;
    if (!shop_begin(shop, client, error)) {
        return false;
    }
    for (uint32_t i = 0; i < shop_stock_count(shop); i++) {
        hf_request policy = HF_REQUEST(HF_SET_POLICY);
        policy.command.sku = shop_sku(shop, i);
        policy.has_backorder_limit = true;
        policy.backorder_limit = BACKORDER_LIMIT;
        if (client_request(client, &policy, NULL) != CLIENT_OK) {
            return error_set(error, "cannot set the backorder limit of %s", policy.command.sku);
        }
    }
    return true;
}

/* Reserves the order with backorders allowed. All clients send the same request for a given order.
 * If `cart` is not NULL, the order replaces that cart. */
static enum client_outcome reserve(struct shop *shop, struct client *client, uint32_t client_number,
                                   const struct shop_order *order, const struct shop_order *cart)
{
    hf_request reserve = HF_REQUEST(HF_RESERVE);
    reserve.allow_backorder = true;
    reserve.replaces = cart != NULL ? cart->id : NULL;
    reserve.command.lines = order->lines;
    reserve.command.line_count = order->line_count;
    reserve.command.ttl_ms = order->number % 8 == 0 ? SHORT_TTL_MS : 0;
    return shop_request(shop, client, client_number, order, reserve);
}

static void make_order(struct shop *shop, struct client *client, uint32_t client_number,
                       const struct shop_order *cart)
{
    struct shop_order order;
    shop_new_order(shop, &order);
    if (reserve(shop, client, client_number, &order, cart) == CLIENT_OK &&
        !shop_keep_open(shop, client_number, &order, 0)) {
        shop_cancel(shop, client, client_number, &order);
    }
}

/* Changes the quantity of one random line. */
static void edit(struct shop *shop, struct client *client, uint32_t client_number,
                 struct shop_order order)
{
    struct random *random = client_random(client);
    hf_request edit = HF_REQUEST(HF_RESERVE);
    order.lines[draw_below(random, order.line_count)].quantity = 1 + draw_below(random, 6);
    edit.set_lines = true;
    edit.allow_backorder = true;
    edit.command.lines = order.lines;
    edit.command.line_count = order.line_count;
    shop_request(shop, client, client_number, &order, edit);
}

/* Takes the next step with one of the client's open orders: pays for, edits, replaces, cancels or
 * releases it. If the ledger refuses the Deduct, the order stays open. */
static void continue_order(struct shop *shop, struct client *client, uint32_t client_number)
{
    struct random *random = client_random(client);
    struct shop_order order;
    if (!shop_take_open(shop, client_number, &order, 0)) {
        make_order(shop, client, client_number, NULL);
        return;
    }
    uint32_t draw = draw_below(random, 100);
    if (draw < 55) {
        if (shop_deduct(shop, client, client_number, &order) == CLIENT_REFUSED) {
            shop_keep_open(shop, client_number, &order, 0);
        }
    } else if (draw < 65) {
        /* Half of these partial Deducts are final, and so release the rest of the order. */
        shop_deduct_part(shop, client, client_number, &order, draw < 60);
    } else if (draw < 75) {
        edit(shop, client, client_number, order);
        shop_keep_open(shop, client_number, &order, 0);
    } else if (draw < 80) {
        make_order(shop, client, client_number, &order);
    } else if (draw < 90) {
        shop_cancel(shop, client, client_number, &order);
    } else {
        shop_release(shop, client, client_number, &order);
    }
}

/* Picks a recent order of any client, and sends a command that races with the order's owner. */
static void race(struct shop *shop, struct client *client, uint32_t client_number)
{
    struct random *random = client_random(client);
    struct shop_order order;
    if (!shop_recent_order(shop, random, &order)) {
        return;
    }
    uint32_t draw = draw_below(random, 100);
    if (draw < 40) {
        reserve(shop, client, client_number, &order, NULL);
    } else if (draw < 70) {
        shop_deduct(shop, client, client_number, &order);
    } else {
        shop_release(shop, client, client_number, &order);
    }
}

static void read_random(struct shop *shop, struct client *client)
{
    struct random *random = client_random(client);
    struct shop_order order;
    if (draw_permille(random, 500)) {
        shop_read_all_warehouses(shop, client, shop_draw_sku(shop, random));
    } else if (shop_recent_order(shop, random, &order)) {
        client_read_order(client, order.id, NULL, NULL);
    }
}

static void backorders_step(void *shared, struct client *client, uint32_t client_number)
{
    struct shop *shop = shared;
    struct random *random = client_random(client);
    if (shop_resolve_in_doubt(shop, client, client_number)) {
        return;
    }
    uint32_t draw = draw_below(random, 100);
    if (draw < 30) {
        make_order(shop, client, client_number, NULL);
    } else if (draw < 70) {
        continue_order(shop, client, client_number);
    } else if (draw < 75) {
        race(shop, client, client_number);
    } else if (draw < 85) {
        shop_adjust(shop, client, client_number, shop_draw_sku(shop, random),
                    1 + draw_below(random, 10), NULL);
    } else {
        read_random(shop, client);
    }
}

const struct workload workload_backorders = {
    .name = "backorders",
    .help = "backorders wait for stock; deliveries fill some, and many are abandoned",
    .rate = 1000,
    .open = backorders_open,
    .close = shop_close,
    .begin = backorders_begin,
    .step = backorders_step,
    .end = shop_end,
};
