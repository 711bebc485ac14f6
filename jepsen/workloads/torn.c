/*
 * torn.c - a workload that detects partially applied orders. Each order takes the same quantity of
 * three SKUs, and each read covers all three. An order changes the three SKUs at the same log
 * index, so a read must never show only some of its changes. The witness checker verifies this,
 * because it knows the state at every index.
 */
#include "trade.h"

#define GROUP 3

static void *torn_open(const struct workload_options *options)
{
    static const struct shop_shape shape = {.stock_count = 30,
                                            .hot_permille = 200,
                                            .max_quantity = 4,
                                            .on_hand = 200,
                                            .group = GROUP,
                                            .max_open = 8};
    return shop_open(&shape, options);
}

static void read_group(struct shop *shop, struct client *client)
{
    struct random *random = client_random(client);
    /* Round down to the first SKU of the group. */
    uint32_t sku = shop_draw_sku(shop, random) / GROUP * GROUP;
    hf_line lines[GROUP];
    uint32_t count = 0;
    while (count < GROUP && sku + count < shop_stock_count(shop)) {
        lines[count] = (hf_line){.sku = shop_sku(shop, sku + count)};
        count++;
    }
    hf_call_options options = {.consistency = HF_STALE, .min_log_index = client_log_index(client)};
    /* 50% linearizable reads, 30% stale reads, and 10% each of linearizable and stale
     * availability checks. */
    uint32_t draw = draw_below(random, 10);
    if (draw < 5) {
        client_read_stock(client, lines, count, NULL, NULL);
    } else if (draw < 8) {
        client_read_stock(client, lines, count, &options, NULL);
    } else {
        for (uint32_t i = 0; i < count; i++) {
            lines[i].quantity = 1 + draw_below(random, 60);
        }
        client_check_stock(client, lines, count, draw < 9 ? NULL : &options, NULL);
    }
}

/* Executes one step. SKUs are restocked one at a time, so often only some SKUs of a group have
 * enough stock. An order is then refused although some of its three lines are available. */
static void torn_step(void *shared, struct client *client, uint32_t client_number)
{
    static const struct trade_mix mix = {.make = 42, .finish = 40, .race = 8, .restock = 10};
    struct shop *shop = shared;
    if (draw_permille(client_random(client), 300)) {
        read_group(shop, client);
    } else {
        trade_step(shop, client, client_number, &mix);
    }
}

const struct workload workload_torn = {
    .name = "torn",
    .help = "orders over three SKUs that belong together, and reads across the three",
    .open = torn_open,
    .close = shop_close,
    .begin = shop_begin,
    .step = torn_step,
    .end = shop_end,
};
