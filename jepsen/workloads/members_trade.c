/*
 * members_trade.c - a moderate order workload for runs with membership changes and snapshots. The
 * rate is high enough for a stopped node to fall behind the logs that the other nodes keep. It is
 * also low enough for a joining node to catch up. There are no partial Deducts or Releases, so the
 * final state of every order is known exactly and the totals can be checked.
 */
#include "trade.h"

static void *membership_open(const struct workload_options *options)
{
    static const struct shop_shape shape = {.stock_count = 200,
                                            .hot_permille = 100,
                                            .max_lines = 4,
                                            .max_quantity = 3,
                                            .on_hand = 60,
                                            .max_open = 16};
    return shop_open(&shape, options);
}

static void membership_step(void *shared, struct client *client, uint32_t client_number)
{
    static const struct trade_mix mix = {.make = 40, .finish = 36, .race = 4, .restock = 8};
    trade_step(shared, client, client_number, &mix);
}

const struct workload workload_membership = {
    .name = "membership",
    .help = "a moderate order load over 200 SKUs, for membership changes and snapshots",
    .rate = 1500,
    .open = membership_open,
    .close = shop_close,
    .begin = shop_begin,
    .step = membership_step,
    .read = trade_read,
    .end = shop_end,
};
