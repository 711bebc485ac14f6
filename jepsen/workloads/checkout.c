/*
 * checkout.c - a workload of shopping carts at checkout. Carts are edited during payment, extended
 * just before they expire, and cancelled just before a late payment arrives. Some orders are sold
 * without a hold.
 *
 * Most of these commands can be undone by a later one. If the ledger executed a delayed attempt
 * after its effect had been undone, the effect would reappear and the checkers would notice.
 *
 * As in expiry.c, each client returns to its carts around the time they expire. A cart gets only
 * a few commands before it is finished, because the checkers track only a limited number of request
 * ids per order. Every edit, Extend and Cancel uses one of those ids.
 */
#include "clock.h"
#include "shop.h"

#define TTL_MS    INT64_C(3000)
#define NS_PER_MS INT64_C(1000000)

static void *checkout_open(const struct workload_options *options)
{
    static const struct shop_shape shape = {.stock_count = 60,
                                            .even = true,
                                            .max_lines = 3,
                                            .max_quantity = 3,
                                            .on_hand = 15,
                                            .ttl_ms = TTL_MS,
                                            .max_open = 16};
    return shop_open(&shape, options);
}

/* Schedules the client's next step for the cart. For 30% of the carts, the step is due within 300
 * ms of the hold's expiry, and otherwise within the first third of the TTL. Releases the cart if
 * the client has too many open orders. */
static void schedule_next_step(struct shop *shop, struct client *client, uint32_t client_number,
                               const struct shop_order *cart)
{
    struct random *random = client_random(client);
    int64_t wait_ms = draw_permille(random, 300) ? TTL_MS * 9 / 10 + draw_below(random, 600)
                                                 : draw_below(random, (uint32_t)TTL_MS / 3);
    if (!shop_keep_open(shop, client_number, cart, clock_now_ns() + wait_ms * NS_PER_MS)) {
        shop_release(shop, client, client_number, cart);
    }
}

/* ---- commands on a cart ---- */

static enum client_outcome pay(struct shop *shop, struct client *client, uint32_t client_number,
                               const struct shop_order *cart)
{
    hf_command deduct = {.kind = HF_DEDUCT, .reacquire = draw_permille(client_random(client), 600)};
    return shop_command(shop, client, client_number, cart, deduct);
}

static enum client_outcome extend_hold(struct shop *shop, struct client *client,
                                       uint32_t client_number, const struct shop_order *cart)
{
    hf_command extend = {.kind = HF_EXTEND, .ttl_ms = TTL_MS};
    return shop_command(shop, client, client_number, cart, extend);
}

/* Edits the cart. One line gets a new quantity, which may restore an earlier one. Sometimes the
 * line also gets another SKU, or the last line is removed. */
static enum client_outcome edit(struct shop *shop, struct client *client, uint32_t client_number,
                                const struct shop_order *cart)
{
    struct random *random = client_random(client);
    struct shop_order desired = *cart;
    hf_line *line = &desired.lines[draw_below(random, desired.line_count)];
    line->quantity = 1 + draw_below(random, 4);
    if (draw_permille(random, 200)) {
        line->sku = shop_sku(shop, shop_draw_sku(shop, random));
    } else if (desired.line_count > 1 && draw_permille(random, 300)) {
        desired.line_count--;
    }
    return shop_edit(shop, client, client_number, cart, &desired,
                     draw_permille(random, 300) ? TTL_MS : 0);
}

static void sell_without_hold(struct shop *shop, struct client *client, uint32_t client_number)
{
    struct shop_order order;
    shop_new_order(shop, &order);
    if (shop_sell(shop, client, client_number, &order) == CLIENT_OK &&
        draw_permille(client_random(client), 300)) {
        shop_cancel(shop, client, client_number, &order);
    }
}

/* ---- workload steps ---- */

static void fill_cart(struct shop *shop, struct client *client, uint32_t client_number)
{
    struct shop_order cart;
    shop_new_order(shop, &cart);
    if (shop_reserve(shop, client, client_number, &cart) == CLIENT_OK) {
        schedule_next_step(shop, client, client_number, &cart);
    }
}

static void continue_cart(struct shop *shop, struct client *client, uint32_t client_number,
                          const struct shop_order *cart)
{
    uint32_t draw = draw_below(client_random(client), 100);
    if (draw < 50) {
        enum client_outcome outcome = draw < 30 ? edit(shop, client, client_number, cart)
                                                : extend_hold(shop, client, client_number, cart);
        if (outcome == CLIENT_OK) {
            schedule_next_step(shop, client, client_number, cart);
        }
    } else if (draw < 80) {
        pay(shop, client, client_number, cart);
    } else if (draw < 92) {
        /* Half of the cancelled carts then receive a late payment. */
        if (shop_cancel(shop, client, client_number, cart) == CLIENT_OK && draw < 86) {
            pay(shop, client, client_number, cart);
        }
    } else {
        shop_release(shop, client, client_number, cart);
    }
}

/* Sends a command for any client's recent cart. This models a second shopper, the payment service
 * or the warehouse acting on the cart concurrently. */
static void race(struct shop *shop, struct client *client, uint32_t client_number)
{
    static enum client_outcome (*const actions[])(struct shop *, struct client *, uint32_t,
                                                  const struct shop_order *) = {
        pay, shop_cancel, extend_hold, edit, shop_reserve};
    struct random *random = client_random(client);
    struct shop_order cart;
    if (shop_recent_order(shop, random, &cart)) {
        actions[draw_below(random, sizeof actions / sizeof *actions)](shop, client, client_number,
                                                                      &cart);
    }
}

static void read_random(struct shop *shop, struct client *client)
{
    struct random *random = client_random(client);
    struct shop_order cart;
    if (draw_permille(random, 500) && shop_recent_order(shop, random, &cart)) {
        client_read_order(client, cart.id, NULL, NULL);
    } else {
        hf_line stock = {.sku = shop_sku(shop, shop_draw_sku(shop, random))};
        client_read_stock(client, &stock, 1, NULL, NULL);
    }
}

static void checkout_step(void *shared, struct client *client, uint32_t client_number)
{
    struct shop *shop = shared;
    struct random *random = client_random(client);
    struct shop_order cart;
    if (shop_resolve_in_doubt(shop, client, client_number)) {
        return;
    }
    if (shop_take_open(shop, client_number, &cart, clock_now_ns())) {
        continue_cart(shop, client, client_number, &cart);
        return;
    }
    uint32_t draw = draw_below(random, 100);
    if (draw < 45) {
        fill_cart(shop, client, client_number);
    } else if (draw < 60) {
        sell_without_hold(shop, client, client_number);
    } else if (draw < 75) {
        race(shop, client, client_number);
    } else if (draw < 82) {
        shop_adjust(shop, client, client_number, shop_draw_sku(shop, random),
                    1 + draw_below(random, 12), NULL);
    } else {
        read_random(shop, client);
    }
}

const struct workload workload_checkout = {
    .name = "checkout",
    .help = "carts that are concurrently edited, extended, cancelled and paid late",
    .rate = 1000,
    .open = checkout_open,
    .close = shop_close,
    .begin = shop_begin,
    .step = checkout_step,
    .end = shop_end,
};
