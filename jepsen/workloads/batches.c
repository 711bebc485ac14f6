/*
 * batches.c - a workload of atomic batches. Each batch is an atomic Execute of three orders, one
 * for each SKU of a group, all with the same quantity. The three orders are later deducted,
 * released or cancelled in one batch too.
 *
 * SKUs are restocked one at a time, so a group's SKUs run out at different times. The second or
 * third order is therefore often refused after the first was granted, which must roll back the
 * batch. A read of the three SKUs at one log index must show the same reserved quantity for each.
 * Otherwise a batch was applied partially.
 *
 * A batch is described by one struct shop_order (shop.h), each of whose lines becomes a separate
 * order in the ledger. The shop_order is computed from the batch's number alone. Any client can
 * therefore repeat a batch with the same request id.
 */
#include <stdio.h>

#include "trade.h"

#define GROUP 3

static void *batches_open(const struct workload_options *options)
{
    static const struct shop_shape shape = {.stock_count = 24,
                                            .hot_permille = 250,
                                            .max_quantity = 4,
                                            .on_hand = 30,
                                            .group = GROUP,
                                            .max_open = 8};
    return shop_open(&shape, options);
}

/* ---- sending a batch ---- */

enum batch_action { HOLD, SELL, RELEASE, CANCEL };

/* Formats the id of one of the batch's three ledger orders. `order` describes the whole batch,
 * and `part` is the index of a line in it. */
static void format_part_id(char *name, const struct shop_order *order, uint32_t part)
{
    snprintf(name, SHOP_NAME, "%.40s-%c", order->id, (char)('0' + part));
}

static enum client_outcome send_batch(struct shop *shop, struct client *client,
                                      uint32_t client_number, const struct shop_order *order,
                                      enum batch_action batch_action)
{
    static const hf_command_kind kinds[] = {HF_RESERVE, HF_DEDUCT, HF_RELEASE, HF_CANCEL};
    hf_request requests[GROUP];
    char names[GROUP][SHOP_NAME];
    char id[SHOP_NAME];
    for (uint32_t i = 0; i < order->line_count; i++) {
        requests[i] = (hf_request)HF_REQUEST(kinds[batch_action]);
        format_part_id(names[i], order, i);
        requests[i].command.order_id = names[i];
        if (batch_action == HOLD) {
            requests[i].command.lines = &order->lines[i];
            requests[i].command.line_count = 1;
        }
    }
    snprintf(id, sizeof id, "b%.40s-%c", order->id, (char)('0' + (int)batch_action));
    return shop_send_requests(shop, client, client_number, requests, order->line_count, id);
}

/* ---- workload steps ---- */

static void reserve_batch(struct shop *shop, struct client *client, uint32_t client_number)
{
    struct shop_order order;
    shop_new_order(shop, &order);
    if (send_batch(shop, client, client_number, &order, HOLD) == CLIENT_OK &&
        !shop_keep_open(shop, client_number, &order, 0)) {
        send_batch(shop, client, client_number, &order, RELEASE);
    }
}

static void finish_batch(struct shop *shop, struct client *client, uint32_t client_number)
{
    struct shop_order order;
    uint32_t draw = draw_below(client_random(client), 100);
    if (!shop_take_open(shop, client_number, &order, 0)) {
        return;
    }
    enum batch_action action = draw < 65 ? SELL : RELEASE;
    enum client_outcome outcome = send_batch(shop, client, client_number, &order, action);
    /* Some of the sales are cancelled afterwards. */
    if (outcome == CLIENT_OK && draw < 15) {
        send_batch(shop, client, client_number, &order, CANCEL);
    }
}

/* Sends a batch for any client's recent order. It may be a duplicate, or arrive before the
 * original. */
static void send_duplicate(struct shop *shop, struct client *client, uint32_t client_number)
{
    struct random *random = client_random(client);
    struct shop_order order;
    if (shop_recent_order(shop, random, &order)) {
        uint32_t draw = draw_below(random, 100);
        enum batch_action action = RELEASE;
        if (draw < 60) {
            action = HOLD;
        } else if (draw < 80) {
            action = SELL;
        }
        send_batch(shop, client, client_number, &order, action);
    }
}

static void read_random(struct shop *shop, struct client *client)
{
    struct random *random = client_random(client);
    struct shop_order order;
    if (draw_permille(random, 300) && shop_recent_order(shop, random, &order)) {
        char name[SHOP_NAME];
        format_part_id(name, &order, draw_below(random, order.line_count));
        client_read_order(client, name, NULL, NULL);
        return;
    }
    /* Round down to the first SKU of the group. */
    uint32_t first = shop_draw_sku(shop, random) / GROUP * GROUP;
    hf_line stocks[GROUP];
    uint32_t count = 0;
    for (; count < GROUP && first + count < shop_stock_count(shop); count++) {
        stocks[count] = (hf_line){.sku = shop_sku(shop, first + count)};
    }
    client_read_stock(client, stocks, count, NULL, NULL);
}

static void batches_step(void *shared, struct client *client, uint32_t client_number)
{
    struct shop *shop = shared;
    struct random *random = client_random(client);
    if (shop_resolve_in_doubt(shop, client, client_number)) {
        return;
    }
    uint32_t draw = draw_below(random, 100);
    if (draw < 32) {
        reserve_batch(shop, client, client_number);
    } else if (draw < 58) {
        finish_batch(shop, client, client_number);
    } else if (draw < 68) {
        send_duplicate(shop, client, client_number);
    } else if (draw < 76) {
        shop_adjust(shop, client, client_number, shop_draw_sku(shop, random),
                    1 + draw_below(random, 12), NULL);
    } else {
        read_random(shop, client);
    }
}

static bool batches_end(void *shared, struct client *client, uint32_t client_number,
                        struct error *error)
{
    struct shop *shop = shared;
    uint64_t parts = shop_order_count(shop) * GROUP;
    /* The final reads of the ledger orders are divided among the clients, round robin. Ledger
     * order i is part (i % GROUP) of batch (i / GROUP + 1). Batches are numbered from 1. */
    for (uint64_t i = client_number; i < parts; i += shop_client_count(shop)) {
        struct shop_order order;
        char name[SHOP_NAME];
        shop_order(shop, i / GROUP + 1, &order);
        format_part_id(name, &order, (uint32_t)(i % GROUP));
        if (!shop_read_final_order(client, name, error)) {
            return false;
        }
    }
    return shop_read_final_stocks(shop, client, client_number, error);
}

const struct workload workload_batches = {
    .name = "batches",
    .help = "atomic batches of three orders, some refused partway and some retried",
    .rate = 1500,
    .open = batches_open,
    .close = shop_close,
    .begin = shop_begin,
    .step = batches_step,
    .end = batches_end,
};
