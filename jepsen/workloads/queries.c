/*
 * queries.c - a workload that reads stock levels, availability, orders and histories while
 * orders are placed. Reads are linearizable, stale, or have a max_age. Some set a minimum log
 * index, which is either the highest that the client has seen or slightly beyond it.
 *
 * Every third client only reads, and never sets a minimum index. These clients keep getting
 * responses from a node that is partitioned from the others. A client that writes would block
 * there, and so would record few of that node's responses.
 */
#include "trade.h"

#define STOCKS_MAX      8
#define READ_ONLY_EVERY 3

static void *queries_open(const struct workload_options *options)
{
    static const struct shop_shape shape = {.stock_count = 40,
                                            .hot_permille = 200,
                                            .max_lines = 3,
                                            .max_quantity = 3,
                                            .on_hand = 60,
                                            .max_open = 8};
    return shop_open(&shape, options);
}

/* Picks the consistency level and the minimum log index of a read. */
static hf_call_options draw_freshness(struct client *client, bool is_read_only)
{
    struct random *random = client_random(client);
    uint64_t seen_index = client_log_index(client);
    if (draw_below(random, 4) == 0) {
        /* 1 ms to 4 s: from less than a heartbeat to more than an election. */
        return (hf_call_options){.consistency = hf_max_age(INT64_C(1) << draw_below(random, 13))};
    }
    if (is_read_only) {
        return (hf_call_options){.consistency =
                                     draw_below(random, 3) == 0 ? HF_STALE : HF_LINEARIZABLE};
    }
    switch (draw_below(random, 6)) {
    case 0:
    case 1:
        return (hf_call_options){.consistency = HF_STALE};
    case 2:
        return (hf_call_options){.consistency = HF_STALE, .min_log_index = seen_index};
    case 3:
        return (hf_call_options){.consistency = HF_STALE,
                                 .min_log_index = seen_index + draw_below(random, 3)};
    case 4:
        return (hf_call_options){.min_log_index = seen_index};
    default:
        return (hf_call_options){.consistency = HF_LINEARIZABLE};
    }
}

/* Fills `lines` with distinct random SKUs, and returns their number. */
static uint32_t draw_stocks(struct shop *shop, struct random *random, hf_line *lines)
{
    uint32_t wanted = 1 + draw_below(random, STOCKS_MAX);
    uint32_t count = 0;
    for (uint32_t i = 0; i < wanted; i++) {
        const char *sku = shop_sku(shop, shop_draw_sku(shop, random));
        bool is_new = true;
        for (uint32_t k = 0; k < count; k++) {
            /* Comparing pointers is enough, because the shop has one string per SKU. */
            if (lines[k].sku == sku) {
                is_new = false;
            }
        }
        if (is_new) {
            lines[count++] = (hf_line){.sku = sku};
        }
    }
    return count;
}

static void read_random(struct shop *shop, struct client *client, bool is_read_only)
{
    struct random *random = client_random(client);
    hf_call_options options = draw_freshness(client, is_read_only);
    hf_line lines[STOCKS_MAX];
    struct shop_order order;
    uint32_t draw = draw_below(random, 1000);
    if (draw < 350) {
        client_read_stock(client, lines, draw_stocks(shop, random, lines), &options, NULL);
    } else if (draw < 600) {
        uint32_t count = draw_stocks(shop, random, lines);
        for (uint32_t i = 0; i < count; i++) {
            lines[i].quantity = 1 + draw_below(random, 40);
        }
        client_check_stock(client, lines, count, &options, NULL);
    } else if (draw < 998) {
        if (shop_recent_order(shop, random, &order)) {
            client_read_order(client, order.id, &options, NULL);
        }
    } else {
        client_read_history(client, shop_sku(shop, shop_draw_sku(shop, random)), 0, NULL);
    }
}

static void queries_step(void *shared, struct client *client, uint32_t client_number)
{
    static const struct trade_mix mix = {
        .make = 40, .finish = 38, .race = 12, .restock = 6, .parts = 10};
    struct shop *shop = shared;
    bool is_read_only = client_number % READ_ONLY_EVERY == 0;
    if (is_read_only || draw_permille(client_random(client), 600)) {
        read_random(shop, client, is_read_only);
    } else {
        trade_step(shop, client, client_number, &mix);
    }
}

const struct workload workload_queries = {
    .name = "queries",
    .help = "all kinds of read at all consistency levels, while orders are placed",
    .open = queries_open,
    .close = shop_close,
    .begin = shop_begin,
    .step = queries_step,
    .end = shop_end,
};
