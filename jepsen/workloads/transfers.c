/*
 * transfers.c - a workload that moves stock between four warehouses while orders draw on all of
 * them. Some transfers are immediate, and others are shipped and received later. Transfers do not
 * change the total of a SKU, and only the first warehouse is restocked. A read of a SKU in all
 * warehouses can therefore be checked against the expected total.
 *
 * Transfers are numbered like orders, and a transfer's lines and request ids derive from its
 * number. Any client can therefore repeat another client's command, which must have no effect. A
 * client can also try to complete a finished transfer under a new request id, which must be
 * refused.
 */
#include <inttypes.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>

#include "trade.h"

#define WAREHOUSES       4
#define RECENT_TRANSFERS 12 /* number of newest transfers that any client may act on */

struct transfers {
    struct shop *shop;
    uint64_t seed;
    atomic_uint_fast64_t count;
};

static void *transfers_open(const struct workload_options *options)
{
    static const struct shop_shape shape = {.stock_count = 15,
                                            .hot_permille = 150,
                                            .max_lines = 2,
                                            .max_quantity = 3,
                                            .on_hand = 60,
                                            .warehouses = WAREHOUSES,
                                            .max_open = 8};
    struct transfers *transfers = memory_zalloc(sizeof *transfers);
    transfers->shop = shop_open(&shape, options);
    transfers->seed = options->seed;
    return transfers;
}

static void transfers_close(void *shared)
{
    struct transfers *transfers = shared;
    shop_close(transfers->shop);
    free(transfers);
}

static bool transfers_begin(void *shared, struct client *client, struct error *error)
{
    struct transfers *transfers = shared;
    return shop_begin(transfers->shop, client, error);
}

static bool transfers_end(void *shared, struct client *client, uint32_t client_number,
                          struct error *error)
{
    struct transfers *transfers = shared;
    return shop_end(transfers->shop, client, client_number, error);
}

/* ---- generating and sending transfers ---- */

struct transfer {
    char id[SHOP_NAME];
    uint32_t to;
    uint32_t line_count;
    hf_line lines[2]; /* distinct SKUs */
};

static struct transfer transfer_of(const struct transfers *transfers, uint64_t number)
{
    /* Flip a bit of the seed, so that transfer N and order N get different random numbers. */
    struct random random = random_sequence(transfers->seed ^ 1, number);
    struct transfer transfer = {.to = 1 + draw_below(&random, WAREHOUSES), .line_count = 1};
    uint32_t sku = shop_draw_sku(transfers->shop, &random);
    uint32_t other = (sku + 1) % shop_stock_count(transfers->shop);
    snprintf(transfer.id, sizeof transfer.id, "t%" PRIx64 "-%" PRIu64, transfers->seed, number);
    if (other != sku && draw_permille(&random, 400)) {
        transfer.line_count++;
    }
    for (uint32_t i = 0; i < transfer.line_count; i++) {
        transfer.lines[i].sku = shop_sku(transfers->shop, i == 0 ? sku : other);
        /* The source is 1 to WAREHOUSES - 1 steps after the destination, wrapping around, so it
         * is never the destination. */
        transfer.lines[i].warehouse =
            1 + (transfer.to + draw_below(&random, WAREHOUSES - 1)) % WAREHOUSES;
        transfer.lines[i].quantity = 1 + draw_below(&random, 6);
    }
    return transfer;
}

/* Sends a command for the transfer. If `use_derived_id` is true, the request id derives from the
 * transfer and the kind of command, so all clients use the same one. Otherwise the request id is
 * new. */
static void send_command(struct transfers *transfers, struct client *client, uint32_t client_number,
                         const struct transfer *transfer, hf_request request, bool use_derived_id)
{
    char id[SHOP_NAME];
    /* The derived id is the transfer id, followed by one character for the kind of command. */
    snprintf(id, sizeof id, "%.40s-%c", transfer->id, (char)('a' + (int)request.command.kind));
    if (request.command.kind != HF_TRANSFER) {
        request.transfer_id = transfer->id;
    }
    shop_send_requests(transfers->shop, client, client_number, &request, 1,
                       use_derived_id ? id : NULL);
}

static void start_transfer(struct transfers *transfers, struct client *client,
                           uint32_t client_number, const struct transfer *transfer,
                           hf_command_kind kind)
{
    hf_request request = HF_REQUEST(kind);
    request.to_warehouse = transfer->to;
    request.command.lines = transfer->lines;
    request.command.line_count = transfer->line_count;
    send_command(transfers, client, client_number, transfer, request, true);
}

/* Receives all units in transit, receives a single unit, or cancels the transfer. */
static void receive_or_cancel(struct transfers *transfers, struct client *client,
                              uint32_t client_number, const struct transfer *transfer)
{
    struct random *random = client_random(client);
    hf_line one = transfer->lines[0];
    bool cancels = draw_permille(random, 200);
    bool use_derived_id = draw_permille(random, 600);
    hf_request request = HF_REQUEST(cancels ? HF_CANCEL_TRANSFER : HF_RECEIVE_TRANSFER);
    one.quantity = 1;
    /* All requests with the same derived id must be identical. A Receive of a single unit is
     * therefore sent only under a new request id. */
    if (!cancels && !use_derived_id && draw_permille(random, 600)) {
        request.command.lines = &one;
        request.command.line_count = 1;
    }
    send_command(transfers, client, client_number, transfer, request, use_derived_id);
}

/* ---- workload steps ---- */

/* Every third transfer is immediate. The others are shipped and received separately. */
static hf_command_kind kind_of(uint64_t number)
{
    return number % 3 == 0 ? HF_TRANSFER : HF_SHIP_TRANSFER;
}

static void transfer_step(struct transfers *transfers, struct client *client,
                          uint32_t client_number)
{
    struct random *random = client_random(client);
    uint64_t last = atomic_load(&transfers->count);
    uint32_t draw = draw_below(random, 100);
    if (last < RECENT_TRANSFERS || draw < 45) {
        uint64_t number = atomic_fetch_add(&transfers->count, 1) + 1;
        struct transfer transfer = transfer_of(transfers, number);
        start_transfer(transfers, client, client_number, &transfer, kind_of(number));
        return;
    }
    /* Pick a recent transfer, and either repeat its first command or end it. An immediate
     * transfer can only be repeated. */
    uint64_t number = last - draw_below(random, RECENT_TRANSFERS);
    struct transfer transfer = transfer_of(transfers, number);
    if (draw < 55 || kind_of(number) == HF_TRANSFER) {
        start_transfer(transfers, client, client_number, &transfer, kind_of(number));
    } else {
        receive_or_cancel(transfers, client, client_number, &transfer);
    }
}

static void transfers_step(void *shared, struct client *client, uint32_t client_number)
{
    static const struct trade_mix mix = {.make = 46, .finish = 42, .race = 4, .restock = 8};
    struct transfers *transfers = shared;
    struct random *random = client_random(client);
    if (shop_resolve_in_doubt(transfers->shop, client, client_number)) {
        return;
    }
    uint32_t draw = draw_below(random, 100);
    if (draw < 35) {
        transfer_step(transfers, client, client_number);
    } else if (draw < 80) {
        trade_step(transfers->shop, client, client_number, &mix);
    } else {
        shop_read_all_warehouses(transfers->shop, client, shop_draw_sku(transfers->shop, random));
    }
}

const struct workload workload_transfers = {
    .name = "transfers",
    .help = "immediate and shipped transfers between warehouses, with concurrent orders",
    .rate = 1500,
    .open = transfers_open,
    .close = transfers_close,
    .begin = transfers_begin,
    .step = transfers_step,
    .end = transfers_end,
};
