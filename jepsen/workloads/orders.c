/*
 * orders.c - the general order workload. One hot SKU appears in about a third of all lines, and
 * demand for the others follows Zipf's law. Supply is slightly below demand, so about as many
 * orders are refused as succeed.
 */
#include "trade.h"

static void *orders_open(const struct workload_options *options)
{
    static const struct shop_shape shape = {.stock_count = 50,
                                            .hot_permille = 300,
                                            .max_lines = 3,
                                            .max_quantity = 3,
                                            .on_hand = 40,
                                            .max_open = 8};
    return shop_open(&shape, options);
}

static void orders_step(void *shared, struct client *client, uint32_t client_number)
{
    /* These numbers are percentages; see struct trade_mix. */
    static const struct trade_mix mix = {
        .make = 35, .finish = 33, .race = 10, .restock = 5, .parts = 25, .edits = 10};
    trade_step(shared, client, client_number, &mix);
}

const struct workload workload_orders = {
    .name = "orders",
    .help =
        "orders of one to three lines, reserved, deducted, released; one hot SKU, others by Zipf",
    .open = orders_open,
    .close = shop_close,
    .begin = shop_begin,
    .step = orders_step,
    .read = trade_read,
    .end = shop_end,
};
