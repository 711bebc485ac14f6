/*
 * fulfilment.c - a workload for commands that involve two orders or let the ledger choose the
 * warehouse. It covers three cases:
 * - An order replaces a cart, which is an earlier order that holds units.
 * - An order takes its units from any warehouse that has stock.
 * - The units of a failed shipment are held again for a second attempt.
 *
 * Meanwhile, other clients pay for or release the same carts, or take the last unit.
 */
#include <stdlib.h>

#include "trade.h"

#define WAREHOUSES 3

static void *fulfilment_open(const struct workload_options *options)
{
    static const struct shop_shape shape = {.stock_count = 30,
                                            .hot_permille = 150,
                                            .max_lines = 3,
                                            .max_quantity = 3,
                                            .on_hand = 12,
                                            .warehouses = WAREHOUSES,
                                            .max_open = 10};
    return shop_open(&shape, options);
}

/* Lets the ledger choose the warehouses. Clears the warehouse of each line, and lists two or three
 * warehouses as sources. */
static void use_sources(struct client *client, hf_request *request, struct shop_order *desired,
                        uint32_t *sources)
{
    struct random *random = client_random(client);
    uint32_t first = draw_below(random, WAREHOUSES);
    request->source_count = 2 + draw_below(random, WAREHOUSES - 1);
    request->sources = sources;
    request->split = draw_permille(random, 500);
    for (uint32_t i = 0; i < request->source_count; i++) {
        sources[i] = 1 + (first + i) % WAREHOUSES;
    }
    for (uint32_t i = 0; i < desired->line_count; i++) {
        desired->lines[i].warehouse = 0;
    }
}

/* Places a new order. If `cart` is not NULL, the order replaces that cart. */
static enum client_outcome place_order(struct shop *shop, struct client *client,
                                       uint32_t client_number, struct shop_order *order,
                                       const struct shop_order *cart)
{
    struct random *random = client_random(client);
    uint32_t sources[WAREHOUSES];
    shop_new_order(shop, order);
    hf_request request = HF_REQUEST(draw_permille(random, 250) ? HF_DEDUCT_NOW : HF_RESERVE);
    struct shop_order desired = *order;
    if (cart != NULL) {
        /* Order the cart's contents, usually plus one unit. If stock is scarce, this succeeds only
         * because the order takes over the cart's units. */
        request.replaces = cart->id;
        desired.line_count = cart->line_count;
        for (uint32_t i = 0; i < cart->line_count; i++) {
            desired.lines[i] = cart->lines[i];
        }
        if (draw_permille(random, 700)) {
            desired.lines[0].quantity++;
        }
    } else if (draw_permille(random, 700)) {
        use_sources(client, &request, &desired, sources);
    }
    request.command.lines = desired.lines;
    request.command.line_count = desired.line_count;
    return shop_request(shop, client, client_number, order, request);
}

static void fill_cart(struct shop *shop, struct client *client, uint32_t client_number)
{
    struct shop_order order;
    if (place_order(shop, client, client_number, &order, NULL) == CLIENT_OK &&
        !shop_keep_open(shop, client_number, &order, 0)) {
        shop_release(shop, client, client_number, &order);
    }
}

/* Simulates a failed shipment. Sends a ReturnOrder that takes back the order's sold units and holds
 * them for a second order. Then deducts the second order. */
static void ship_again(struct shop *shop, struct client *client, uint32_t client_number,
                       const struct shop_order *order)
{
    struct shop_order second;
    const hf_order *read;
    hf_line lines[SHOP_LINES];
    hf_request request = HF_REQUEST(HF_RETURN_ORDER);
    if (client_read_order(client, order->id, NULL, &read) != CLIENT_OK || read == NULL) {
        return;
    }
    for (size_t i = 0; i < read->line_count && request.command.line_count < SHOP_LINES; i++) {
        const hf_order_line *line = &read->lines[i];
        if (line->deducted > line->returned) {
            lines[request.command.line_count++] = (hf_line){
                shop_known_sku(shop, line->sku), line->warehouse, line->deducted - line->returned};
        }
    }
    if (request.command.line_count == 0) {
        return;
    }
    shop_new_order(shop, &second);
    request.command.lines = lines;
    request.hold_again = second.id;
    if (shop_request(shop, client, client_number, order, request) == CLIENT_OK) {
        shop_deduct(shop, client, client_number, &second);
    }
}

static void continue_order(struct shop *shop, struct client *client, uint32_t client_number)
{
    struct random *random = client_random(client);
    struct shop_order order;
    if (!shop_take_open(shop, client_number, &order, 0)) {
        fill_cart(shop, client, client_number);
        return;
    }
    uint32_t draw = draw_below(random, 100);
    if (draw < 40) {
        struct shop_order bought;
        if (place_order(shop, client, client_number, &bought, &order) == CLIENT_OK) {
            shop_keep_open(shop, client_number, &bought, 0);
        }
    } else if (draw < 85) {
        /* Some of the paid orders then have a failed shipment. */
        if (shop_deduct(shop, client, client_number, &order) == CLIENT_OK && draw < 60) {
            ship_again(shop, client, client_number, &order);
        }
    } else {
        shop_release(shop, client, client_number, &order);
    }
}

/* Picks a recent cart of any client, and pays for, releases or replaces it. The command races
 * with the cart's owner. */
static void race(struct shop *shop, struct client *client, uint32_t client_number)
{
    struct random *random = client_random(client);
    struct shop_order cart;
    struct shop_order bought;
    if (!shop_recent_order(shop, random, &cart)) {
        return;
    }
    uint32_t draw = draw_below(random, 100);
    if (draw < 40) {
        shop_deduct(shop, client, client_number, &cart);
    } else if (draw < 60) {
        shop_release(shop, client, client_number, &cart);
    } else {
        place_order(shop, client, client_number, &bought, &cart);
    }
}

static void fulfilment_step(void *shared, struct client *client, uint32_t client_number)
{
    struct shop *shop = shared;
    struct random *random = client_random(client);
    if (shop_resolve_in_doubt(shop, client, client_number)) {
        return;
    }
    uint32_t draw = draw_below(random, 100);
    if (draw < 25) {
        fill_cart(shop, client, client_number);
    } else if (draw < 65) {
        continue_order(shop, client, client_number);
    } else if (draw < 75) {
        race(shop, client, client_number);
    } else if (draw < 85) {
        hf_request adjust = HF_REQUEST(HF_ADJUST_STOCK);
        adjust.command.sku = shop_sku(shop, shop_draw_sku(shop, random));
        adjust.command.warehouse = 1 + draw_below(random, WAREHOUSES);
        adjust.command.quantity = 1 + draw_below(random, 10);
        adjust.command.reason = "RECEIVE";
        shop_send_requests(shop, client, client_number, &adjust, 1, NULL);
    } else if (draw < 92) {
        shop_read_all_warehouses(shop, client, shop_draw_sku(shop, random));
    } else {
        trade_read(shop, client);
    }
}

const struct workload workload_fulfilment = {
    .name = "fulfilment",
    .help =
        "carts become orders, from whichever warehouse has them; failed shipments are held again",
    .rate = 1500,
    .open = fulfilment_open,
    .close = shop_close,
    .begin = shop_begin,
    .step = fulfilment_step,
    .end = shop_end,
};
