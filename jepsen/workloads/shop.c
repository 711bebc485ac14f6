/*
 * shop.c - generates the SKUs and orders of a shop, sets the initial stock, and does the final
 * reads.
 *
 * The setup fails if any SetStock does not succeed, because the checkers could not evaluate much of
 * the test history without knowing the initial stock. The final reads fail if the cluster, which
 * should be healthy by then, does not respond in ATTEMPTS tries.
 */
#include "shop_internal.h"

#include <assert.h>
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>

#define RECENT_ORDERS 64 /* number of newest orders that shop_recent_order chooses from */
#define ATTEMPTS      10

/* ---- SKUs and orders ---- */

uint32_t draw_below(struct random *random, uint32_t bound)
{
    /* Scales 32 random bits to the range, by computing bits * bound / 2^32. */
    return (uint32_t)((random_next(random) >> 32) * bound >> 32);
}

bool draw_permille(struct random *random, uint32_t permille)
{
    return draw_below(random, 1000) < permille;
}

const char *shop_sku(const struct shop *shop, uint32_t sku)
{
    assert(sku < shop->shape.stock_count);
    return shop->skus[sku];
}

const char *shop_sku_prefix(const struct shop *shop)
{
    return shop->sku_prefix;
}

uint32_t shop_stock_count(const struct shop *shop)
{
    return shop->shape.stock_count;
}

uint32_t shop_client_count(const struct shop *shop)
{
    return shop->options.client_count;
}

/* Returns the shop's own copy of the string `sku`, which must be one of the shop's SKUs. */
const char *shop_known_sku(const struct shop *shop, const char *sku)
{
    uint32_t at = 0;
    while (strcmp(shop_sku(shop, at), sku) != 0) {
        at++;
    }
    return shop_sku(shop, at);
}

uint32_t shop_draw_sku(const struct shop *shop, struct random *random)
{
    if (draw_permille(random, shop->shape.hot_permille)) {
        return 0;
    }
    /* Draw a number in [0, 1) from 53 random bits, the precision of a double. Then search for the
     * first SKU whose cumulative weight exceeds it. */
    double at = (double)(random_next(random) >> 11) / (double)(UINT64_C(1) << 53);
    uint32_t low = 0;
    uint32_t high = shop->shape.stock_count - 1;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (shop->weights[middle] <= at) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

/* Returns the cumulative distribution of demand over the SKUs. Unless `even` is true, it follows
 * Zipf's law with exponent 1: the k-th SKU is chosen 1/k as often as the first. */
static double *weight_table(uint32_t count, bool even)
{
    double *sums = memory_alloc(count * sizeof *sums);
    double sum = 0;
    for (uint32_t i = 0; i < count; i++) {
        sum += even ? 1.0 : 1.0 / (i + 1);
        sums[i] = sum;
    }
    for (uint32_t i = 0; i < count; i++) {
        sums[i] /= sum;
    }
    return sums;
}

static uint32_t warehouses_of(const struct shop *shop)
{
    return shop->shape.warehouses > 0 ? shop->shape.warehouses : 1;
}

/* Returns a random warehouse. If there is only one, returns 0, which the ledger treats as warehouse
 * 1. */
static uint32_t draw_warehouse(const struct shop *shop, struct random *random)
{
    return shop->shape.warehouses > 1 ? 1 + draw_below(random, shop->shape.warehouses) : 0;
}

uint64_t shop_order_count(const struct shop *shop)
{
    return atomic_load(&shop->orders);
}

/* Gives the order one line for each SKU of a random group, all with the same quantity. A group
 * consists of shape.group consecutive SKUs. The division rounds down to the group's first SKU. */
static void draw_group(const struct shop *shop, struct random *random, struct shop_order *order)
{
    uint32_t first = shop_draw_sku(shop, random) / shop->shape.group * shop->shape.group;
    int64_t quantity = 1 + draw_below(random, (uint32_t)shop->shape.max_quantity);
    for (uint32_t i = first; i < first + shop->shape.group && i < shop->shape.stock_count; i++) {
        order->lines[order->line_count++] = (hf_line){shop_sku(shop, i), 0, quantity};
    }
}

void shop_order(const struct shop *shop, uint64_t number, struct shop_order *order)
{
    struct random random = random_sequence(shop->options.seed, number);
    *order = (struct shop_order){.number = number};
    snprintf(order->id, sizeof order->id, "o%" PRIx64 "%s-%" PRIu64, shop->options.seed, shop->part,
             number);
    if (shop->shape.group != 0) {
        draw_group(shop, &random, order);
        return;
    }
    uint32_t wanted = 1 + draw_below(&random, shop->shape.max_lines);
    for (uint32_t i = 0; i < wanted; i++) {
        const char *sku = shop_sku(shop, shop_draw_sku(shop, &random));
        int64_t quantity = 1 + draw_below(&random, (uint32_t)shop->shape.max_quantity);
        bool is_new = true;
        for (uint32_t k = 0; k < order->line_count; k++) {
            /* Comparing pointers is enough, because the shop has one string per SKU. */
            if (order->lines[k].sku == sku) {
                is_new = false;
            }
        }
        if (is_new) {
            order->lines[order->line_count++] =
                (hf_line){sku, draw_warehouse(shop, &random), quantity};
        }
    }
}

void shop_new_order(struct shop *shop, struct shop_order *order)
{
    shop_order(shop, atomic_fetch_add(&shop->orders, 1) + 1, order);
}

bool shop_recent_order(struct shop *shop, struct random *random, struct shop_order *order)
{
    uint64_t last = atomic_load(&shop->orders);
    if (last == 0) {
        return false;
    }
    uint32_t back = draw_below(random, last < RECENT_ORDERS ? (uint32_t)last : RECENT_ORDERS);
    shop_order(shop, last - back, order);
    return true;
}

/* ---- setup and final reads ---- */

static bool set_stock(struct shop *shop, struct client *client, uint32_t sku, uint32_t warehouse,
                      struct error *error)
{
    const hf_result *result = NULL;
    bool is_hot = sku == 0 && shop->shape.hot_permille > 0;
    hf_command set = {.kind = HF_SET_STOCK,
                      .sku = shop_sku(shop, sku),
                      .warehouse = warehouse,
                      .quantity = shop->shape.on_hand * (is_hot ? 10 : 1)};
    if (client_command(client, &set, &result) == CLIENT_OK) {
        /* A replayed result means that an earlier run with this seed has already set the stock. */
        return !result->replayed ||
               error_set(error,
                         "the stock of %s already exists: this seed was used in an earlier run",
                         set.sku);
    }
    return error_set(error, "the stock of %s can't be set: %s", set.sku,
                     result != NULL ? result->message : "no answer");
}

bool shop_begin(void *shared, struct client *client, struct error *error)
{
    struct shop *shop = shared;
    for (uint32_t i = 0; i < shop->shape.stock_count; i++) {
        for (uint32_t warehouse = 1; warehouse <= warehouses_of(shop); warehouse++) {
            if (!set_stock(shop, client, i, warehouse, error)) {
                return false;
            }
        }
    }
    return true;
}

enum client_outcome shop_read_all_warehouses(const struct shop *shop, struct client *client,
                                             uint32_t sku)
{
    hf_line stocks[SHOP_WAREHOUSES];
    for (uint32_t i = 0; i < warehouses_of(shop); i++) {
        stocks[i] = (hf_line){.sku = shop_sku(shop, sku), .warehouse = i + 1};
    }
    return client_read_stock(client, stocks, warehouses_of(shop), NULL, NULL);
}

bool shop_read_final_order(struct client *client, const char *order, struct error *error)
{
    for (int i = 0; i < ATTEMPTS; i++) {
        if (client_read_order(client, order, NULL, NULL) == CLIENT_OK) {
            return true;
        }
    }
    return error_set(error, "order %s can't be read", order);
}

static bool read_history(struct client *client, const char *sku, uint32_t warehouse)
{
    bool history_was_read = false;
    for (int i = 0; i < ATTEMPTS && !history_was_read; i++) {
        history_was_read = client_read_history(client, sku, warehouse, NULL) == CLIENT_OK;
    }
    return history_was_read;
}

static bool read_final_stock(struct shop *shop, struct client *client, uint32_t sku,
                             struct error *error)
{
    bool stock_was_read = false;
    bool history_was_read = true;
    for (int i = 0; i < ATTEMPTS && !stock_was_read; i++) {
        stock_was_read = shop_read_all_warehouses(shop, client, sku) == CLIENT_OK;
    }
    for (uint32_t i = 1; i <= warehouses_of(shop) && history_was_read; i++) {
        history_was_read = read_history(client, shop_sku(shop, sku), i);
    }
    return (stock_was_read && history_was_read) ||
           error_set(error, "the %s of %s can't be read", stock_was_read ? "history" : "stock",
                     shop_sku(shop, sku));
}

bool shop_read_final_stocks(struct shop *shop, struct client *client, uint32_t client_number,
                            struct error *error)
{
    for (uint32_t i = client_number; i < shop->shape.stock_count; i += shop->options.client_count) {
        if (!read_final_stock(shop, client, i, error)) {
            return false;
        }
    }
    return true;
}

bool shop_end(void *shared, struct client *client, uint32_t client_number, struct error *error)
{
    struct shop *shop = shared;
    /* Clients differ in speed. With fixed shares, a fast one would read its stock levels long
     * before the last orders, and the conservation checker would know fewer of them exactly. */
    for (uint64_t i; (i = atomic_fetch_add(&shop->final_reads, 1)) < shop_order_count(shop);) {
        struct shop_order order;
        shop_order(shop, i + 1, &order);
        if (!shop_read_final_order(client, order.id, error)) {
            return false;
        }
    }
    return shop_read_final_stocks(shop, client, client_number, error);
}

/* ---- opening and closing ---- */

struct shop *shop_open(const struct shop_shape *shape, const struct workload_options *options)
{
    struct shop *shop = memory_zalloc(sizeof *shop);
    shop->shape = *shape;
    shop->options = *options;
    if (options->stock_count != 0) {
        shop->shape.stock_count = options->stock_count;
    }
    assert(shop->shape.stock_count <= WORKLOAD_STOCKS && shape->max_lines <= SHOP_LINES &&
           shape->group <= SHOP_LINES && shape->max_open <= SHOP_OPEN &&
           shape->warehouses <= SHOP_WAREHOUSES);
    shop->weights = weight_table(shop->shape.stock_count, shape->even);
    shop->part = options->part != NULL ? options->part : "";
    snprintf(shop->sku_prefix, sizeof shop->sku_prefix, "s%" PRIx64, options->seed);
    shop->skus = memory_alloc(shop->shape.stock_count * sizeof *shop->skus);
    for (uint32_t i = 0; i < shop->shape.stock_count; i++) {
        snprintf(shop->skus[i], sizeof shop->skus[i], "%s%s-%" PRIu32, shop->sku_prefix, shop->part,
                 i);
    }
    shop->clients = memory_zalloc(options->client_count * sizeof *shop->clients);
    return shop;
}

void shop_close(void *shared)
{
    struct shop *shop = shared;
    free(shop->clients);
    free(shop->skus);
    free(shop->weights);
    free(shop);
}
