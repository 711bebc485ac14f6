/*
 * single.c - a workload of single-line orders over 20 SKUs, for the `linearizable` checker.
 *
 * That checker searches for a valid order of operations without using log positions. No order spans
 * two stock levels, so it can check each one separately. Its cost grows with the number of
 * concurrent operations and unknown outcomes, so the rate is low.
 */
#include "trade.h"

static void *single_open(const struct workload_options *options)
{
    static const struct shop_shape shape = {.stock_count = 20,
                                            .hot_permille = 200,
                                            .max_lines = 1,
                                            .max_quantity = 3,
                                            .on_hand = 30,
                                            .max_open = 6};
    return shop_open(&shape, options);
}

static void single_step(void *shared, struct client *client, uint32_t client_number)
{
    static const struct trade_mix mix = {
        .make = 32, .finish = 28, .race = 10, .restock = 6, .parts = 15, .edits = 5};
    trade_step(shared, client, client_number, &mix);
}

const struct workload workload_single = {
    .name = "single",
    .help = "single-line orders over 20 SKUs, for the linearizable checker",
    .rate = 500,
    .open = single_open,
    .close = shop_close,
    .begin = shop_begin,
    .step = single_step,
    .end = shop_end,
};
