/*
 * trade.c - a general mix of shop activity (trade.h). This file accepts any response, because the
 * checkers validate the responses later. The shop resolves commands with an unknown outcome
 * (shop.h).
 */
#include "trade.h"

void trade_make_order(struct shop *shop, struct client *client, uint32_t client_number)
{
    struct shop_order order;
    shop_new_order(shop, &order);
    if (shop_reserve(shop, client, client_number, &order) == CLIENT_OK &&
        !shop_keep_open(shop, client_number, &order, 0)) {
        shop_release(shop, client, client_number, &order);
    }
}

static void sell_without_hold(struct shop *shop, struct client *client, uint32_t client_number)
{
    struct shop_order order;
    shop_new_order(shop, &order);
    shop_sell(shop, client, client_number, &order);
}

/* Finishes the order in one of three ways:
 * - A partial Deduct with `final`, which releases the rest.
 * - A partial Deduct, then a full Deduct, and sometimes a return.
 * - A partial Release, then a full Release.
 *
 * An unknown outcome ends the sequence. */
static void finish_with_partial_commands(struct shop *shop, struct client *client,
                                         uint32_t client_number, const struct shop_order *order)
{
    uint32_t draw = draw_below(client_random(client), 100);
    if (draw < 40) {
        shop_deduct_part(shop, client, client_number, order, true);
    } else if (draw < 70) {
        if (shop_deduct_part(shop, client, client_number, order, false) != CLIENT_UNKNOWN &&
            shop_deduct(shop, client, client_number, order) == CLIENT_OK && draw < 50) {
            shop_return(shop, client, client_number, order);
        }
    } else if (shop_release_part(shop, client, client_number, order) != CLIENT_UNKNOWN) {
        shop_release(shop, client, client_number, order);
    }
}

/* Cancels the order or changes the quantity of one line. Half of the successful edits are reverted
 * at once. */
static enum client_outcome cancel_or_edit(struct shop *shop, struct client *client,
                                          uint32_t client_number, const struct shop_order *order)
{
    struct random *random = client_random(client);
    struct shop_order desired = *order;
    if (draw_permille(random, 400)) {
        return shop_cancel(shop, client, client_number, order);
    }
    desired.lines[draw_below(random, desired.line_count)].quantity = 1 + draw_below(random, 4);
    enum client_outcome outcome = shop_edit(shop, client, client_number, order, &desired, 0);
    return outcome == CLIENT_OK && draw_permille(random, 500)
               ? shop_edit(shop, client, client_number, order, order, 0)
               : outcome;
}

/* `parts` is the percentage of orders that are finished with partial commands. `edits` is the
 * percentage that are edited or cancelled first. */
void trade_finish_order(struct shop *shop, struct client *client, uint32_t client_number,
                        uint32_t parts, uint32_t edits)
{
    struct random *random = client_random(client);
    struct shop_order order;
    if (!shop_take_open(shop, client_number, &order, 0)) {
        return;
    }
    if (edits != 0 && draw_below(random, 100) < edits &&
        cancel_or_edit(shop, client, client_number, &order) == CLIENT_UNKNOWN) {
        return;
    }
    if (draw_below(random, 100) < parts) {
        finish_with_partial_commands(shop, client, client_number, &order);
    } else if (draw_below(random, 100) < 70) {
        shop_deduct(shop, client, client_number, &order);
    } else {
        shop_release(shop, client, client_number, &order);
    }
}

/* Sends a command for any client's recent order. Partial commands are rare, because each has a
 * request id and the checkers track only a limited number of request ids per order. */
static void race(struct shop *shop, struct client *client, uint32_t client_number, uint32_t parts)
{
    struct random *random = client_random(client);
    struct shop_order order;
    if (!shop_recent_order(shop, random, &order)) {
        return;
    }
    /* `draw` selects the command. A separate random number, in the condition below, decides
     * whether the command is partial. */
    uint32_t draw = draw_below(random, 100);
    if (draw_below(random, 100) < parts / 2) {
        if (draw < 50) {
            shop_deduct_part(shop, client, client_number, &order, draw < 20);
        } else {
            shop_release_part(shop, client, client_number, &order);
        }
    } else if (draw < 50) {
        shop_reserve(shop, client, client_number, &order);
    } else if (draw < 75) {
        shop_deduct(shop, client, client_number, &order);
    } else {
        shop_release(shop, client, client_number, &order);
    }
}

static void restock(struct shop *shop, struct client *client, uint32_t client_number)
{
    struct random *random = client_random(client);
    uint32_t sku = shop_draw_sku(shop, random);
    bool damaged = draw_permille(random, 100);
    int64_t change = 1 + draw_below(random, damaged ? 4 : 20);
    shop_adjust(shop, client, client_number, sku, damaged ? -change : change, NULL);
}

void trade_read(void *shared, struct client *client)
{
    struct shop *shop = shared;
    struct random *random = client_random(client);
    struct shop_order order;
    if (draw_permille(random, 500)) {
        hf_line stock = {.sku = shop_sku(shop, shop_draw_sku(shop, random))};
        client_read_stock(client, &stock, 1, NULL, NULL);
    } else if (shop_recent_order(shop, random, &order)) {
        client_read_order(client, order.id, NULL, NULL);
    }
}

void trade_step(struct shop *shop, struct client *client, uint32_t client_number,
                const struct trade_mix *mix)
{
    if (shop_resolve_in_doubt(shop, client, client_number)) {
        return;
    }
    uint32_t draw = draw_below(client_random(client), 100);
    uint32_t finish_below = mix->make + mix->finish;
    uint32_t race_below = finish_below + mix->race;
    uint32_t restock_below = race_below + mix->restock;
    if (draw < mix->make) {
        bool without_hold = mix->edits != 0 && draw_below(client_random(client), 100) < mix->edits;
        if (without_hold) {
            sell_without_hold(shop, client, client_number);
        } else {
            trade_make_order(shop, client, client_number);
        }
    } else if (draw < finish_below) {
        trade_finish_order(shop, client, client_number, mix->parts, mix->edits);
    } else if (draw < race_below) {
        race(shop, client, client_number, mix->parts);
    } else if (draw < restock_below) {
        restock(shop, client, client_number);
    } else {
        trade_read(shop, client);
    }
}
