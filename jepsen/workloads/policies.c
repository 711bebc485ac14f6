/*
 * policies.c - a workload that changes policies during sales. Safety stock is adjusted, SKUs are
 * retired and reactivated, and warehouses are disabled and enabled. None of these changes moves any
 * units, but each affects whether the next order is granted.
 */
#include "trade.h"

#define WAREHOUSES 2

static void *policies_open(const struct workload_options *options)
{
    static const struct shop_shape shape = {.stock_count = 16,
                                            .hot_permille = 150,
                                            .max_lines = 2,
                                            .max_quantity = 3,
                                            .on_hand = 25,
                                            .warehouses = WAREHOUSES,
                                            .max_open = 8};
    return shop_open(&shape, options);
}

static uint32_t draw_warehouse(struct random *random)
{
    return 1 + draw_below(random, WAREHOUSES);
}

static void set_safety_stock(struct shop *shop, struct client *client, uint32_t client_number)
{
    struct random *random = client_random(client);
    hf_request policy = HF_REQUEST(HF_SET_POLICY);
    policy.command.sku = shop_sku(shop, shop_draw_sku(shop, random));
    policy.command.warehouse = draw_warehouse(random);
    policy.has_safety_stock = true;
    policy.safety_stock = draw_permille(random, 400) ? 0 : draw_below(random, 15);
    shop_send_requests(shop, client, client_number, &policy, 1, NULL);
}

/* Enables or disables a warehouse. Picks warehouse 1 one time in ten, and otherwise the last
 * warehouse. */
static void enable_or_disable_warehouse(struct shop *shop, struct client *client,
                                        uint32_t client_number)
{
    struct random *random = client_random(client);
    hf_request warehouse = HF_REQUEST(HF_PUT_WAREHOUSE);
    warehouse.command.warehouse = draw_permille(random, 100) ? 1 : WAREHOUSES;
    warehouse.has_enabled = true;
    warehouse.enabled = draw_permille(random, 650);
    shop_send_requests(shop, client, client_number, &warehouse, 1, NULL);
}

/* Reactivates a retired SKU with a SetStock that keeps its current quantity. The expected version
 * makes the command fail if the stock level has changed since it was read. */
static void reactivate_sku(struct shop *shop, struct client *client, uint32_t client_number,
                           hf_line stock)
{
    const hf_stock_list *list = NULL;
    if (client_read_stock(client, &stock, 1, NULL, &list) != CLIENT_OK || list == NULL ||
        !hf_stock_list_details(list, 0)->retired) {
        return;
    }
    hf_request set = HF_REQUEST(HF_SET_STOCK);
    set.command.sku = stock.sku;
    set.command.warehouse = stock.warehouse;
    set.command.quantity = list->items[0].stock.on_hand;
    set.command.has_expected_version = true;
    set.reactivate = true;
    set.command.expected_version = list->items[0].stock.version;
    shop_send_requests(shop, client, client_number, &set, 1, NULL);
}

static void retire_or_reactivate(struct shop *shop, struct client *client, uint32_t client_number)
{
    struct random *random = client_random(client);
    hf_line stock = {.sku = shop_sku(shop, shop_draw_sku(shop, random)),
                     .warehouse = draw_warehouse(random)};
    if (draw_permille(random, 800)) {
        reactivate_sku(shop, client, client_number, stock);
        return;
    }
    hf_request retire = HF_REQUEST(HF_RETIRE_SKU);
    retire.command.sku = stock.sku;
    retire.command.warehouse = stock.warehouse;
    shop_send_requests(shop, client, client_number, &retire, 1, NULL);
}

static void read_random(struct shop *shop, struct client *client)
{
    struct random *random = client_random(client);
    uint32_t sku = shop_draw_sku(shop, random);
    if (draw_permille(random, 500)) {
        shop_read_all_warehouses(shop, client, sku);
        return;
    }
    hf_line desired = {shop_sku(shop, sku), draw_warehouse(random), 1 + draw_below(random, 8)};
    client_check_stock(client, &desired, 1, NULL, NULL);
}

static void policies_step(void *shared, struct client *client, uint32_t client_number)
{
    static const struct trade_mix mix = {.make = 50, .finish = 38, .race = 5, .restock = 7};
    struct shop *shop = shared;
    if (shop_resolve_in_doubt(shop, client, client_number)) {
        return;
    }
    uint32_t draw = draw_below(client_random(client), 1000);
    if (draw < 80) {
        set_safety_stock(shop, client, client_number);
    } else if (draw < 86) {
        enable_or_disable_warehouse(shop, client, client_number);
    } else if (draw < 130) {
        retire_or_reactivate(shop, client, client_number);
    } else if (draw < 300) {
        read_random(shop, client);
    } else {
        trade_step(shop, client, client_number, &mix);
    }
}

const struct workload workload_policies = {
    .name = "policies",
    .help = "safety stocks, retired SKUs and disabled warehouses are set and cleared while orders "
            "are placed",
    .rate = 1000,
    .open = policies_open,
    .close = shop_close,
    .begin = shop_begin,
    .step = policies_step,
    .end = shop_end,
};
