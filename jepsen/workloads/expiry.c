/*
 * expiry.c - a workload with holds that last a few seconds. Orders are deducted, released and
 * reserved again just as their holds expire.
 *
 * No response reports an expiry directly. An expiry shows only in the next response about the same
 * order. Each client therefore returns to most orders soon after their holds have expired. Near its
 * expiry time, a hold may or may not have expired. The TTL is long enough that few orders are in
 * this uncertain period at once.
 *
 * The other orders are abandoned, so that the final reads can show a hold that never expires.
 */
#include "clock.h"
#include "shop.h"

#define TTL_MS             INT64_C(3000)
#define NS_PER_MS          INT64_C(1000000)
#define ABANDONED_PERMILLE 50

static void *expiry_open(const struct workload_options *options)
{
    static const struct shop_shape shape = {.stock_count = 60,
                                            .even = true,
                                            .max_lines = 2,
                                            .max_quantity = 2,
                                            .on_hand = 8,
                                            .ttl_ms = TTL_MS,
                                            .max_open = 16};
    return shop_open(&shape, options);
}

/* Returns the time at which to revisit an order. Four times in five, the wait is between 90% and
 * 120% of the TTL. Otherwise it is anywhere below the TTL. */
static int64_t draw_due_ns(struct random *random)
{
    int64_t span_ms = TTL_MS / 10;
    int64_t wait_ms = draw_permille(random, 800)
                          ? TTL_MS - span_ms + draw_below(random, (uint32_t)(3 * span_ms))
                          : draw_below(random, (uint32_t)TTL_MS);
    return clock_now_ns() + wait_ms * NS_PER_MS;
}

static void make_order(struct shop *shop, struct client *client, uint32_t client_number)
{
    struct shop_order order;
    shop_new_order(shop, &order);
    if (shop_reserve(shop, client, client_number, &order) == CLIENT_OK &&
        !draw_permille(client_random(client), ABANDONED_PERMILLE) &&
        !shop_keep_open(shop, client_number, &order, draw_due_ns(client_random(client)))) {
        shop_release(shop, client, client_number, &order);
    }
}

static void read_and_reschedule(struct shop *shop, struct client *client, uint32_t client_number,
                                const struct shop_order *order)
{
    const hf_order *response = NULL;
    enum client_outcome outcome = client_read_order(client, order->id, NULL, &response);
    bool is_finished =
        outcome == CLIENT_OK && response->verdict == HF_OK && response->state != HF_STATE_ACTIVE;
    if (!is_finished &&
        !shop_keep_open(shop, client_number, order, draw_due_ns(client_random(client)))) {
        shop_release(shop, client, client_number, order);
    }
}

/* Takes the next step with an order whose hold may have expired, or may expire during the call. */
static void revisit_order(struct shop *shop, struct client *client, uint32_t client_number,
                          const struct shop_order *order)
{
    uint32_t draw = draw_below(client_random(client), 100);
    if (draw < 35) {
        shop_deduct(shop, client, client_number, order);
    } else if (draw < 55) {
        hf_command deduct = {.kind = HF_DEDUCT, .reacquire = true};
        shop_command(shop, client, client_number, order, deduct);
    } else if (draw < 75) {
        shop_release(shop, client, client_number, order);
    } else if (draw < 85) {
        shop_reserve(shop, client, client_number, order);
        read_and_reschedule(shop, client, client_number, order);
    } else {
        read_and_reschedule(shop, client, client_number, order);
    }
}

static void restock(struct shop *shop, struct client *client, uint32_t client_number)
{
    struct random *random = client_random(client);
    shop_adjust(shop, client, client_number, shop_draw_sku(shop, random),
                1 + draw_below(random, 12), NULL);
}

static void expiry_step(void *shared, struct client *client, uint32_t client_number)
{
    struct shop *shop = shared;
    struct shop_order order;
    if (shop_resolve_in_doubt(shop, client, client_number)) {
        return;
    }
    if (shop_take_open(shop, client_number, &order, clock_now_ns())) {
        revisit_order(shop, client, client_number, &order);
        return;
    }
    uint32_t draw = draw_below(client_random(client), 100);
    if (draw < 60) {
        make_order(shop, client, client_number);
    } else if (draw < 65) {
        restock(shop, client, client_number);
    } else {
        hf_line stock = {.sku = shop_sku(shop, shop_draw_sku(shop, client_random(client)))};
        client_read_stock(client, &stock, 1, NULL, NULL);
    }
}

const struct workload workload_expiry = {
    .name = "expiry",
    .help = "holds of 3 s that expire while they are deducted, released and reserved again",
    .rate = 1000,
    .open = expiry_open,
    .close = shop_close,
    .begin = shop_begin,
    .step = expiry_step,
    .end = shop_end,
};
