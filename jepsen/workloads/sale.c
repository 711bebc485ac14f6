/*
 * sale.c - a flash sale with two channels that have quotas, and a purchase limit for each buyer.
 * check_sale.c checks it.
 *
 * Buyers arrive in waves, and each wave competes for one SKU. Each SKU has a quota for the channel
 * "app" and one for the channel "store". The units outside both quotas are public, which means that
 * any buyer can take them. The public units sell out first, then the app's quota. The store has few
 * buyers, so its quota sells out last. Every wave uses up both quotas and all stock. The purchase
 * limit covers all SKUs. Buyers try to exceed it with further orders, duplicates, edits, and
 * payments for holds that have expired. Meanwhile, stock feeds (SetStock commands) change the
 * quantity on hand.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "clock.h"
#include "shop.h"

#define BUYERS         10000 /* a run lasts until this many buyers have got a response */
#define WAVE_BUYERS    400
#define PURCHASE_LIMIT 2
/* How long the purchase limit stays in effect. */
#define PURCHASE_LIMIT_PERIOD_MS (INT64_C(30) * 24 * 60 * 60 * 1000)
#define ON_HAND                  180
#define APP_QUOTA                70
#define STORE_QUOTA              60
#define TTL_MS                   3000
#define LATE_PAYMENT_MS          (TTL_MS + 500)
#define FEED_LOSS_MAX            8
#define FEED_GAIN_MAX            12
#define SEND_ATTEMPTS            3
#define LATE_PAYERS              64 /* per client */

/* The orders of one buyer. */
enum purchase { FIRST, SECOND, AFTER_EXPIRY };

struct buyer {
    uint32_t number;
    const char *channel; /* NULL for a buyer of public units */
};

/* A buyer who lets a hold expire, and pays for it at `due_ms`. */
struct late_payer {
    struct buyer buyer;
    int64_t due_ms;
};

/* The state of one client, which serves buyers like a shop's till. Only that client's thread uses
 * it. */
struct till {
    struct late_payer late[LATE_PAYERS]; /* a queue; both counters index it modulo its size */
    uint32_t queued;
    uint32_t served;
    uint32_t requests;
    struct buffer orders; /* the ids of the orders that may exist, SHOP_NAME bytes each */
};

struct sale {
    struct shop *shop;
    uint64_t seed;
    int64_t until_ms;
    atomic_uint buyers;
    atomic_uint finished_clients;
    struct till *tills;
};

/* The context of one workload step: a client that serves one buyer of one SKU. */
struct visit {
    struct sale *sale;
    struct client *client;
    uint32_t client_number;
    struct buyer buyer;
    const char *sku;
};

static void *sale_open(const struct workload_options *options)
{
    static const struct shop_shape shape = {.stock_count = 30, .even = true, .on_hand = ON_HAND};
    struct sale *sale = memory_zalloc(sizeof *sale);
    sale->shop = shop_open(&shape, options);
    sale->seed = options->seed;
    sale->until_ms = clock_read_ns(CLOCK_REALTIME) / 1000000 + PURCHASE_LIMIT_PERIOD_MS;
    sale->tills = memory_zalloc(options->client_count * sizeof *sale->tills);
    return sale;
}

static void sale_close(void *shared)
{
    struct sale *sale = shared;
    for (uint32_t i = 0; i < shop_client_count(sale->shop); i++) {
        buffer_free(&sale->tills[i].orders);
    }
    shop_close(sale->shop);
    free(sale->tills);
    free(sale);
}

static bool put_quota(struct client *client, const char *sku, const char *channel, int64_t quantity,
                      int64_t priority, struct error *error)
{
    const hf_result *result = NULL;
    hf_request put = HF_REQUEST(HF_PUT_QUOTA);
    put.command.sku = sku;
    put.command.quantity = quantity;
    put.channel = channel;
    put.priority = priority;
    return client_request(client, &put, &result) == CLIENT_OK ||
           error_set(error, "cannot put the quota of channel %s on %s: %s", channel, sku,
                     result != NULL ? result->message : "no response");
}

static bool sale_begin(void *shared, struct client *client, struct error *error)
{
    struct sale *sale = shared;
    bool ok = shop_begin(sale->shop, client, error);
    for (uint32_t i = 0; ok && i < shop_stock_count(sale->shop); i++) {
        const char *sku = shop_sku(sale->shop, i);
        ok = put_quota(client, sku, "app", APP_QUOTA, 2, error) &&
             put_quota(client, sku, "store", STORE_QUOTA, 1, error);
    }
    return ok;
}

/* ---- requests ---- */

static bool chance(const struct visit *visit, uint32_t permille)
{
    return draw_permille(client_random(visit->client), permille);
}

/* Sends the request until it gets a response, at most SEND_ATTEMPTS times. A successful request
 * is sometimes sent once more, as a duplicate. Returns CLIENT_UNKNOWN if no attempt succeeded
 * and at least one had an unknown outcome. */
static enum client_outcome send_request(const struct visit *visit, hf_request request)
{
    char id[SHOP_NAME];
    snprintf(id, sizeof id, "q%" PRIx64 "-%" PRIu32 "-%" PRIu32, visit->sale->seed,
             visit->client_number, ++visit->sale->tills[visit->client_number].requests);
    request.command.request_id = id;
    enum client_outcome outcome = CLIENT_FAILED;
    bool is_in_doubt = false;
    for (int i = 0; i < SEND_ATTEMPTS && outcome != CLIENT_OK && outcome != CLIENT_REFUSED; i++) {
        outcome = client_request(visit->client, &request, NULL);
        is_in_doubt = is_in_doubt || outcome == CLIENT_UNKNOWN;
    }
    if (outcome == CLIENT_OK && chance(visit, 100)) {
        client_request(visit->client, &request, NULL);
    }
    return is_in_doubt && outcome != CLIENT_OK ? CLIENT_UNKNOWN : outcome;
}

static void name_order(const struct visit *visit, enum purchase purchase, char id[SHOP_NAME])
{
    snprintf(id, SHOP_NAME, "o%" PRIx64 "-%" PRIu32 "-%d", visit->sale->seed, visit->buyer.number,
             (int)purchase);
}

/* Creates an order with a Reserve or a DeductNow. Returns whether it was acknowledged. */
static bool place_order(const struct visit *visit, enum purchase purchase, hf_command_kind kind,
                        int64_t quantity)
{
    char id[SHOP_NAME] = {0};
    char key[SHOP_NAME];
    name_order(visit, purchase, id);
    snprintf(key, sizeof key, "b%" PRIx64 "-%" PRIu32, visit->sale->seed, visit->buyer.number);
    const hf_line line = {.sku = visit->sku, .quantity = quantity};
    const hf_purchase_limit limit = {
        .key = key, .maximum = PURCHASE_LIMIT, .until_ms = visit->sale->until_ms};
    hf_request request = HF_REQUEST(kind);
    request.command.order_id = id;
    request.command.lines = &line;
    request.command.line_count = 1;
    request.command.ttl_ms = kind == HF_RESERVE ? TTL_MS : 0;
    request.channel = visit->buyer.channel;
    request.purchase_limits = &limit;
    request.purchase_limits_count = 1;
    enum client_outcome outcome = send_request(visit, request);
    if (outcome == CLIENT_OK || outcome == CLIENT_UNKNOWN) {
        buffer_append(&visit->sale->tills[visit->client_number].orders, id, sizeof id);
    }
    return outcome == CLIENT_OK;
}

/* Changes the quantity of the buyer's first order. The request names neither the channel nor the
 * purchase limit, to test that the ledger has stored both with the order. */
static void edit_order(const struct visit *visit, int64_t quantity)
{
    char id[SHOP_NAME];
    name_order(visit, FIRST, id);
    const hf_line line = {.sku = visit->sku, .quantity = quantity};
    hf_request request = HF_REQUEST(HF_RESERVE);
    request.command.order_id = id;
    request.command.lines = &line;
    request.command.line_count = 1;
    request.set_lines = true;
    send_request(visit, request);
}

/* Sends a Deduct, Release or Cancel for the whole first order. */
static void close_order(const struct visit *visit, hf_command_kind kind)
{
    char id[SHOP_NAME];
    name_order(visit, FIRST, id);
    hf_request request = HF_REQUEST(kind);
    request.command.order_id = id;
    request.command.reacquire = kind == HF_DEDUCT;
    send_request(visit, request);
}

/* ---- steps ---- */

/* Returns a quantity within the limit, or occasionally just above it. */
static int64_t draw_quantity(const struct visit *visit)
{
    if (chance(visit, 50)) {
        return PURCHASE_LIMIT + 1;
    }
    return 1 + draw_below(client_random(visit->client), PURCHASE_LIMIT);
}

static const char *draw_channel(const struct visit *visit)
{
    uint32_t draw = draw_below(client_random(visit->client), 100);
    if (draw < 55) {
        return "app";
    }
    return draw < 72 ? "store" : NULL;
}

/* Pays for the first order, releases it, or lets its hold expire. In the last case the buyer
 * joins the queue of late payers, unless the queue is full. */
static void finish_hold(const struct visit *visit)
{
    struct till *till = &visit->sale->tills[visit->client_number];
    uint32_t draw = draw_below(client_random(visit->client), 100);
    if (draw < 65) {
        close_order(visit, HF_DEDUCT);
    } else if (draw < 75) {
        close_order(visit, HF_RELEASE);
    } else if (till->queued - till->served < LATE_PAYERS) {
        till->late[till->queued++ % LATE_PAYERS] =
            (struct late_payer){visit->buyer, clock_now_ms() + LATE_PAYMENT_MS};
    }
}

static void serve_new_buyer(struct visit *visit)
{
    visit->buyer = (struct buyer){atomic_fetch_add(&visit->sale->buyers, 1), draw_channel(visit)};
    hf_command_kind kind = chance(visit, 750) ? HF_RESERVE : HF_DEDUCT_NOW;
    if (!place_order(visit, FIRST, kind, draw_quantity(visit))) {
        return;
    }
    if (kind == HF_RESERVE) {
        if (chance(visit, 300)) {
            edit_order(visit, 1 + draw_below(client_random(visit->client), PURCHASE_LIMIT + 1));
        }
        finish_hold(visit);
    } else if (chance(visit, 150)) {
        close_order(visit, HF_CANCEL);
    }
    if (chance(visit, 600)) {
        visit->buyer.channel = draw_channel(visit); /* the limit applies across channels */
        place_order(visit, SECOND, chance(visit, 300) ? HF_RESERVE : HF_DEDUCT_NOW,
                    draw_quantity(visit));
    }
}

/* Serves the next buyer whose hold has expired. An expired hold no longer counts toward the
 * purchase limit, so the buyer sometimes first buys up to the limit again. The buyer then pays
 * for the expired hold. */
static void serve_late_payer(struct visit *visit, struct till *till)
{
    visit->buyer = till->late[till->served++ % LATE_PAYERS].buyer;
    if (chance(visit, 600)) {
        place_order(visit, AFTER_EXPIRY, HF_DEDUCT_NOW, PURCHASE_LIMIT);
    }
    close_order(visit, HF_DEDUCT);
}

/* Reads the stock level, and then sends a SetStock that differs from it by a few units. */
static void send_feed(const struct visit *visit)
{
    const hf_stock_list *list = NULL;
    const hf_line stock = {.sku = visit->sku};
    if (client_read_stock(visit->client, &stock, 1, NULL, &list) != CLIENT_OK) {
        return;
    }
    int64_t on_hand = list->items[0].stock.on_hand - FEED_LOSS_MAX +
                      draw_below(client_random(visit->client), FEED_LOSS_MAX + FEED_GAIN_MAX + 1);
    hf_request feed = HF_REQUEST(HF_SET_STOCK);
    feed.command.sku = visit->sku;
    feed.command.quantity = on_hand > 0 ? on_hand : 0;
    send_request(visit, feed);
}

static void sale_step(void *shared, struct client *client, uint32_t client_number)
{
    struct sale *sale = shared;
    struct till *till = &sale->tills[client_number];
    uint32_t wave = atomic_load(&sale->buyers) / WAVE_BUYERS;
    struct visit visit = {.sale = sale,
                          .client = client,
                          .client_number = client_number,
                          .sku = shop_sku(sale->shop, wave % shop_stock_count(sale->shop))};
    if (till->served != till->queued &&
        till->late[till->served % LATE_PAYERS].due_ms <= clock_now_ms()) {
        serve_late_payer(&visit, till);
    } else if (chance(&visit, 20)) {
        send_feed(&visit);
    } else {
        serve_new_buyer(&visit);
    }
}

/* Each client reads its own orders. The last client to finish also reads all stock levels and
 * their histories, so that the histories are at least as new as every read of an order. */
static bool sale_end(void *shared, struct client *client, uint32_t client_number,
                     struct error *error)
{
    struct sale *sale = shared;
    const struct buffer *orders = &sale->tills[client_number].orders;
    uint32_t clients = shop_client_count(sale->shop);
    bool ok = true;
    for (size_t at = 0; ok && at < orders->len; at += SHOP_NAME) {
        ok = shop_read_final_order(client, (const char *)orders->data + at, error);
    }
    bool is_last = atomic_fetch_add(&sale->finished_clients, 1) + 1 == clients;
    /* shop_read_final_stocks reads one client's share, so call it for every client number. */
    for (uint32_t i = 0; ok && is_last && i < clients; i++) {
        ok = shop_read_final_stocks(sale->shop, client, i, error);
    }
    return ok;
}

/* Requires BUYERS buyers in a run. Skips the checkers that do not model quotas, purchase limits
 * or repeated SetStock commands. */
static void sale_configure_checks(struct check_options *options)
{
    options->min_buyers = BUYERS;
    for (uint32_t i = 0; i < checker_count; i++) {
        checker_run run = checkers[i].run;
        if (run == check_witness || run == check_linearizable || run == check_acknowledged ||
            run == check_oversell || run == check_conservation || run == check_rows ||
            run == check_record || run == check_set) {
            options->skip |= UINT64_C(1) << i;
        }
    }
}

const struct workload workload_sale = {
    .name = "sale",
    .help = "a flash sale to 10,000 buyers, with quotas, purchase limits, feeds and expiries",
    .open = sale_open,
    .close = sale_close,
    .begin = sale_begin,
    .step = sale_step,
    .end = sale_end,
    .configure_checks = sale_configure_checks,
};
