/*
 * idempotency.c - a workload that reuses order ids and request ids. A duplicate with the same
 * contents must have no further effect, and one with different contents must be refused. Duplicates
 * come from the original client and from others, and from clients that have been reopened. Some
 * reach the same log entry as their original, and some follow it after failovers and restarts.
 *
 * A restock adds units to a stock level. Restocks are numbered from 1. The request id and the
 * contents of a restock derive from its number, so any client can repeat it.
 */
#include <inttypes.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>

#include "trade.h"

/* A client usually repeats one of the newest RECENT orders or restocks, and otherwise one of the
 * newest EARLIER. As a part of the default workload, the latter span minutes. */
#define RECENT  32
#define EARLIER 500
/* The number of distinct partial Deducts per order, each with its own request id. */
#define PARTS 3

struct idempotency {
    struct shop *shop;
    uint64_t seed;
    bool reopens_clients;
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
    /* A reopened client no longer shares its handle, so the other parts would send few batches. */
    idempotency->reopens_clients = options->part == NULL;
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

/* Returns the number of an order or restock to repeat. `last` is the newest, and must not be 0. */
static uint64_t draw_repeated(struct random *random, uint64_t last)
{
    uint32_t span = draw_permille(random, 700) ? RECENT : EARLIER;
    return last - draw_below(random, last < span ? (uint32_t)last : span);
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
    uint64_t last = shop_order_count(shop);
    if (last == 0) {
        return;
    }
    shop_order(shop, draw_repeated(random, last), &order);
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
    uint64_t number = draw_repeated(random, last);
    restock(idempotency, client, client_number, number, draw_permille(random, 200));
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
    if (idempotency->reopens_clients && draw_permille(random, 5)) {
        reopen_client(client);
    }
    if (shop_resolve_in_doubt(shop, client, client_number)) {
        return;
    }
    client_set_duplicating(client, draw_permille(random, 200));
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
    client_set_duplicating(client, false);
}

const struct workload workload_idempotency = {
    .name = "idempotency",
    .help = "reused ids with the same or different contents, in one log entry or much later",
    .open = idempotency_open,
    .close = idempotency_close,
    .begin = idempotency_begin,
    .step = idempotency_step,
    .end = idempotency_end,
};
