/*
 * idempotency.c - a workload that reuses order ids and request ids. A duplicate with the same
 * contents must have no further effect, and one with different contents must be refused. Duplicates
 * come from the original client and from others, before and after failovers, and from clients that
 * have been reopened.
 *
 * A restock adds units to a stock level. Restocks are numbered from 1. The request id and the
 * contents of a restock derive from its number, so any client can repeat it.
 */
#include <inttypes.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>

#include "trade.h"

/* A client repeats only one of the newest RECENT_RESTOCKS restocks. */
#define RECENT_RESTOCKS 32
/* The number of distinct partial Deducts per order, each with its own request id. */
#define PARTS 3

struct idempotency {
    struct shop *shop;
    uint64_t seed;
    atomic_uint_fast64_t restocks; /* the number of the newest restock */
};

static void *idempotency_open(const struct workload_options *options)
{
    static const struct shop_shape shape = {.stock_count = 30,
                                            .hot_permille = 200,
                                            .max_lines = 3,
                                            .max_quantity = 4,
                                            .on_hand = 80,
                                            .max_open = 8};
    struct idempotency *idempotency = memory_zalloc(sizeof *idempotency);
    idempotency->shop = shop_open(&shape, options);
    idempotency->seed = options->seed;
    return idempotency;
}

static void idempotency_close(void *shared)
{
    struct idempotency *idempotency = shared;
    shop_close(idempotency->shop);
    free(idempotency);
}

static bool idempotency_begin(void *shared, struct client *client, struct error *error)
{
    struct idempotency *idempotency = shared;
    return shop_begin(idempotency->shop, client, error);
}

static bool idempotency_end(void *shared, struct client *client, uint32_t client_number,
                            struct error *error)
{
    struct idempotency *idempotency = shared;
    return shop_end(idempotency->shop, client, client_number, error);
}

/* ---- orders ---- */

/* Sends a Reserve with the same order id but different lines. */
static void reserve_conflicting(struct shop *shop, struct client *client, uint32_t client_number,
                                struct shop_order *order)
{
    struct random *random = client_random(client);
    if (order->line_count > 1 && draw_permille(random, 300)) {
        order->line_count--;
    } else {
        order->lines[draw_below(random, order->line_count)].quantity += 1 + draw_below(random, 3);
    }
    shop_reserve(shop, client, client_number, order);
}

/* Sends one of the order's PARTS partial Deducts. Its contents derive from the order and the part
 * number. If `conflicting` is true, it reuses the request id with a different quantity. */
static void deduct_part(struct idempotency *idempotency, struct client *client,
                        uint32_t client_number, const struct shop_order *order, bool conflicting)
{
    uint32_t part = draw_below(client_random(client), PARTS);
    char request[SHOP_NAME];
    snprintf(request, sizeof request, "d%" PRIx64 "-%" PRIu64 "-%" PRIu32, idempotency->seed,
             order->number, part);
    hf_line line = order->lines[part % order->line_count];
    /* With Q units in the order line, a normal Deduct takes 1 to Q units. A conflicting one takes Q
     * + 1, so the two always differ. */
    line.quantity = 1 + (conflicting ? line.quantity : part % line.quantity);
    hf_command deduct = {.kind = HF_DEDUCT, .lines = &line, .line_count = 1, .request_id = request};
    shop_command(idempotency->shop, client, client_number, order, deduct);
}

static void send_duplicate(struct idempotency *idempotency, struct client *client,
                           uint32_t client_number)
{
    struct shop *shop = idempotency->shop;
    struct random *random = client_random(client);
    struct shop_order order;
    if (!shop_recent_order(shop, random, &order)) {
        return;
    }
    uint32_t draw = draw_below(random, 100);
    if (draw < 35) {
        shop_reserve(shop, client, client_number, &order);
    } else if (draw < 50) {
        reserve_conflicting(shop, client, client_number, &order);
    } else if (draw < 65) {
        shop_deduct(shop, client, client_number, &order);
    } else if (draw < 75) {
        shop_release(shop, client, client_number, &order);
    } else {
        /* About a third of these have conflicting contents. */
        deduct_part(idempotency, client, client_number, &order, draw >= 92);
    }
}

/* ---- restocks ---- */

/* Sends the restock with this number. If `conflicting` is true, it has the same request id but
 * one more unit. */
static void restock(struct idempotency *idempotency, struct client *client, uint32_t client_number,
                    uint64_t number, bool conflicting)
{
    struct random random = random_sequence(idempotency->seed, number);
    char request[SHOP_NAME];
    snprintf(request, sizeof request, "s%" PRIx64 "-%" PRIu64, idempotency->seed, number);
    uint32_t sku = shop_draw_sku(idempotency->shop, &random);
    int64_t change = 1 + draw_below(&random, 20);
    shop_adjust(idempotency->shop, client, client_number, sku, conflicting ? change + 1 : change,
                request);
}

static void restock_again(struct idempotency *idempotency, struct client *client,
                          uint32_t client_number)
{
    struct random *random = client_random(client);
    uint64_t last = atomic_load(&idempotency->restocks);
    if (last == 0) {
        return;
    }
    uint64_t back = draw_below(random, last < RECENT_RESTOCKS ? (uint32_t)last : RECENT_RESTOCKS);
    restock(idempotency, client, client_number, last - back, draw_permille(random, 200));
}

/* ---- workload steps ---- */

static void reopen_client(struct client *client)
{
    struct error error;
    /* On failure the old connection stays in use, which only reduces coverage. */
    if (!client_reopen(client, &error)) {
        fprintf(stderr, "a client could not be opened again: %s\n", error.text);
    }
}

static void idempotency_step(void *shared, struct client *client, uint32_t client_number)
{
    struct idempotency *idempotency = shared;
    struct shop *shop = idempotency->shop;
    struct random *random = client_random(client);
    if (draw_permille(random, 5)) {
        reopen_client(client);
    }
    if (shop_resolve_in_doubt(shop, client, client_number)) {
        return;
    }
    uint32_t draw = draw_below(random, 100);
    if (draw < 25) {
        trade_make_order(shop, client, client_number);
    } else if (draw < 45) {
        /* The zeros mean no partial commands and no edits. */
        trade_finish_order(shop, client, client_number, 0, 0);
    } else if (draw < 80) {
        send_duplicate(idempotency, client, client_number);
    } else if (draw < 84) {
        restock(idempotency, client, client_number, atomic_fetch_add(&idempotency->restocks, 1) + 1,
                false);
    } else if (draw < 90) {
        restock_again(idempotency, client, client_number);
    } else {
        trade_read(shop, client);
    }
}

const struct workload workload_idempotency = {
    .name = "idempotency",
    .help = "reused ids with the same or different contents, also from restarted clients",
    .open = idempotency_open,
    .close = idempotency_close,
    .begin = idempotency_begin,
    .step = idempotency_step,
    .end = idempotency_end,
};
