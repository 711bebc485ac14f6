/*
 * flash.c - a flash sale workload, in which all clients compete for a few scarce SKUs. Most orders
 * are refused. A moment later a release or a restock frees a unit, and the same order would be
 * granted. This makes one kind of bug visible: a delayed copy of a request is executed after the
 * client has already received a refusal.
 */
#include "trade.h"

static void *flash_open(const struct workload_options *options)
{
    static const struct shop_shape shape = {.stock_count = 8,
                                            .even = true,
                                            .max_lines = 2,
                                            .max_quantity = 1,
                                            .on_hand = 3,
                                            .max_open = 4};
    return shop_open(&shape, options);
}

static void flash_step(void *shared, struct client *client, uint32_t client_number)
{
    struct shop *shop = shared;
    if (shop_resolve_in_doubt(shop, client, client_number)) {
        return;
    }
    uint32_t draw = draw_below(client_random(client), 100);
    if (draw < 45) {
        trade_make_order(shop, client, client_number);
    } else if (draw < 75) {
        /* The zeros mean no partial commands and no edits. */
        trade_finish_order(shop, client, client_number, 0, 0);
    } else if (draw < 90) {
        shop_adjust(shop, client, client_number, shop_draw_sku(shop, client_random(client)), 1,
                    NULL);
    } else {
        trade_read(shop, client);
    }
}

const struct workload workload_flash = {
    .name = "flash",
    .help = "a flash sale: most orders are refused, and would be granted a moment later",
    .open = flash_open,
    .close = shop_close,
    .begin = shop_begin,
    .step = flash_step,
    .end = shop_end,
};
