/*
 * events.c - a workload in which half of the clients place orders and the other half consume the
 * change feed. The consumers frequently simulate a crash, sometimes before they have stored the
 * events that they received. They then resume from their stored position on any node.
 */
#include "clock.h"
#include "trade.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define WAIT_MS             150   /* maximum time that one step waits for events */
#define CATCH_UP_TIMEOUT_MS 60000 /* time allowed for catching up at the end of the run */

static void *events_open(const struct workload_options *options)
{
    static const struct shop_shape shape = {.stock_count = 30,
                                            .hot_permille = 200,
                                            .max_lines = 3,
                                            .max_quantity = 3,
                                            .on_hand = 40,
                                            .max_open = 8};
    return shop_open(&shape, options);
}

/* Clients 0 and 1 place orders, 2 and 3 consume, and so on. The roles alternate in pairs because
 * only odd-numbered clients let the library retry (load.h). Each role thus has clients with and
 * without retries. */
static bool is_consumer(uint32_t client_number)
{
    return client_number / 2 % 2 == 1;
}

/* Reads events from the change feed. `killed` simulates a crash before the events are stored. */
static enum client_outcome consume_events(const struct shop *shop, struct client *client,
                                          uint32_t client_number, bool killed, int64_t *age_ms)
{
    char consumer[SHOP_NAME];
    snprintf(consumer, sizeof consumer, "consumer-%" PRIu32, client_number);
    const struct client_feed feed = {.consumer = consumer,
                                     .sku_prefix = shop_sku_prefix(shop),
                                     .wait_ms = WAIT_MS,
                                     .killed = killed};
    return client_read_events(client, &feed, age_ms);
}

static void events_step(void *shared, struct client *client, uint32_t client_number)
{
    static const struct trade_mix mix = {
        .make = 35, .finish = 35, .race = 8, .restock = 7, .parts = 15, .edits = 10};
    struct random *random = client_random(client);
    struct error unused;
    int64_t age_ms;
    if (!is_consumer(client_number)) {
        trade_step(shared, client, client_number, &mix);
        return;
    }
    bool killed = draw_permille(random, 100);
    consume_events(shared, client, client_number, killed, &age_ms);
    if (killed || draw_permille(random, 300)) {
        (void)client_reopen(client, &unused); /* on failure, the old connection stays in use */
    }
}

/* Reads the change feed to its end, after all writes have stopped.
 *
 * Each attempt opens a new stream. While the stream has more events, `age_ms` is -1. At the end of
 * the stream, `age_ms` says how stale the node's data may be. The consumer then has every change up
 * to the time (requested_ms - age_ms). It has caught up once that time reaches began_ms. */
static bool catch_up(const struct shop *shop, struct client *client, uint32_t client_number,
                     struct error *error)
{
    int64_t began_ms = clock_now_ms();
    int64_t age_ms = -1;
    int64_t requested_ms = began_ms;
    while (age_ms < 0 || requested_ms - age_ms < began_ms) {
        if (!client_reopen(client, error)) {
            return false;
        }
        requested_ms = clock_now_ms();
        if (requested_ms > began_ms + CATCH_UP_TIMEOUT_MS) {
            return error_set(error, "a change feed consumer did not catch up in time");
        }
        consume_events(shop, client, client_number, false, &age_ms);
    }
    return true;
}

static bool events_end(void *shared, struct client *client, uint32_t client_number,
                       struct error *error)
{
    return (!client_follows_events(client) || catch_up(shared, client, client_number, error)) &&
           shop_end(shared, client, client_number, error);
}

const struct workload workload_events = {
    .name = "events",
    .help = "change feed consumers crash, and resume from their stored position on any node",
    .rate = 600,
    .open = events_open,
    .close = shop_close,
    .begin = shop_begin,
    .step = events_step,
    .end = events_end,
};
