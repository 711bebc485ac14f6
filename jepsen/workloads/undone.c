/*
 * undone.c - a workload in which each command on an order is undone by a later one. An order is
 * edited and edited back, extended, paid, returned unit by unit, and cancelled.
 *
 * Other clients resend these commands at arbitrary later times, to imitate attempts that the
 * network has delayed. Such a duplicate must get the original response and change nothing.
 *
 * Each order goes through the same sequence of actions. An action's contents derive from the
 * order's number, and each action has its own request id. If an action gets no response, the client
 * either retries it or continues with the next action.
 */
#include <inttypes.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>

#include "clock.h"
#include "trade.h"

/* The actions on an order, in the sequence in which they are sent. */
enum {
    FIRST_EDIT,
    FIRST_RESTORE,
    SECOND_EDIT,
    SECOND_RESTORE,
    EXTEND,
    FIRST_RETURN,
    SECOND_RETURN,
    CANCEL,
    ACTION_COUNT,
};

/* The number of orders whose progress is tracked. It must not be less than RECENT_ORDERS in
 * shop.c. */
#define RECENT 64

struct undone {
    struct shop *shop;
    uint64_t seed;
    /* The progress of recent orders, indexed by order number modulo RECENT. An entry packs two
     * numbers, so that one atomic write stores both:
     *
     * order_number * (ACTION_COUNT + 1) + actions_sent */
    atomic_uint_fast64_t progress[RECENT];
};

static void *undone_open(const struct workload_options *options)
{
    static const struct shop_shape shape = {.stock_count = 40,
                                            .even = true,
                                            .max_lines = 2,
                                            .max_quantity = 3,
                                            .on_hand = 150,
                                            .max_open = 6};
    struct undone *undone = memory_zalloc(sizeof *undone);
    undone->shop = shop_open(&shape, options);
    undone->seed = options->seed;
    return undone;
}

static void undone_close(void *shared)
{
    struct undone *undone = shared;
    shop_close(undone->shop);
    free(undone);
}

static bool undone_begin(void *shared, struct client *client, struct error *error)
{
    struct undone *undone = shared;
    return shop_begin(undone->shop, client, error);
}

static bool undone_end(void *shared, struct client *client, uint32_t client_number,
                       struct error *error)
{
    struct undone *undone = shared;
    return shop_end(undone->shop, client, client_number, error);
}

/* ---- progress of orders ---- */

static void note_progress(struct undone *undone, uint64_t number, uint32_t actions)
{
    atomic_store(&undone->progress[number % RECENT], number * (ACTION_COUNT + 1) + actions);
}

/* Returns the number of actions sent for the order, or 0 if its entry belongs to another order. */
static uint32_t progress_of(struct undone *undone, uint64_t number)
{
    uint64_t noted = atomic_load(&undone->progress[number % RECENT]);
    return noted / (ACTION_COUNT + 1) == number ? (uint32_t)(noted % (ACTION_COUNT + 1)) : 0;
}

/* ---- actions ---- */

/* Prepares an edit that adds two units to the first line, or restores its quantity if `restore` is
 * true. */
static void edit(hf_request *request, struct shop_order *desired, bool restore)
{
    request->command.kind = HF_RESERVE;
    request->set_lines = true;
    desired->lines[0].quantity += restore ? 0 : 2;
    request->command.lines = desired->lines;
    request->command.line_count = desired->line_count;
}

/* Prepares a return of one unit. */
static void return_one(hf_request *request, struct shop_order *desired)
{
    request->command.kind = HF_RETURN_ORDER;
    desired->lines[0].quantity = 1;
    request->command.lines = desired->lines;
    request->command.line_count = 1;
}

static enum client_outcome send_action(struct undone *undone, struct client *client,
                                       uint32_t client_number, const struct shop_order *order,
                                       uint32_t action)
{
    struct shop_order desired = *order;
    char id[SHOP_NAME];
    hf_request request = HF_REQUEST(HF_CANCEL);
    switch (action) {
    case FIRST_EDIT:
    case SECOND_EDIT:
        edit(&request, &desired, false);
        break;
    case FIRST_RESTORE:
    case SECOND_RESTORE:
        edit(&request, &desired, true);
        break;
    case EXTEND:
        request.command.kind = HF_EXTEND;
        request.command.ttl_ms = 3600000;
        break;
    case FIRST_RETURN:
    case SECOND_RETURN:
        return_one(&request, &desired);
        break;
    default:
        break; /* the last action is the Cancel */
    }
    snprintf(id, sizeof id, "u%" PRIx64 "-%" PRIu64 "-%" PRIu32, undone->seed, order->number,
             action);
    request.command.request_id = id;
    return shop_request(undone->shop, client, client_number, order, request);
}

/* ---- workload steps ---- */

static void begin_order(struct undone *undone, struct client *client, uint32_t client_number)
{
    struct shop_order order;
    shop_new_order(undone->shop, &order);
    if (shop_reserve(undone->shop, client, client_number, &order) == CLIENT_OK &&
        !shop_keep_open(undone->shop, client_number, &order, 0)) {
        shop_release(undone->shop, client, client_number, &order);
    }
}

/* Sends the order's next action. Before the first ReturnOrder, also deducts the order. */
static enum client_outcome send_next_action(struct undone *undone, struct client *client,
                                            uint32_t client_number, const struct shop_order *order)
{
    uint32_t action = progress_of(undone, order->number);
    if (action == FIRST_RETURN &&
        shop_deduct(undone->shop, client, client_number, order) == CLIENT_UNKNOWN) {
        return CLIENT_UNKNOWN;
    }
    if (action == ACTION_COUNT) {
        return CLIENT_REFUSED; /* no action is left to send */
    }
    note_progress(undone, order->number, action + 1);
    return send_action(undone, client, client_number, order, action);
}

static void continue_order(struct undone *undone, struct client *client, uint32_t client_number)
{
    struct random *random = client_random(client);
    struct shop_order order;
    if (!shop_take_open(undone->shop, client_number, &order, clock_now_ns())) {
        begin_order(undone, client, client_number);
        return;
    }
    enum client_outcome outcome = send_next_action(undone, client, client_number, &order);
    uint32_t actions = progress_of(undone, order.number);
    /* After an unknown outcome, retry the last action or send the next one. The order is not
     * kept open in that case. After any other outcome, keep the order open if it has actions
     * left.
     *
     * If `actions` is 0, a newer order has taken over the progress entry, and this order is
     * dropped. */
    if (outcome == CLIENT_UNKNOWN && actions > 0) {
        if (draw_permille(random, 500)) {
            send_action(undone, client, client_number, &order, actions - 1);
        } else {
            send_next_action(undone, client, client_number, &order);
        }
    } else if (actions > 0 && actions < ACTION_COUNT) {
        shop_keep_open(undone->shop, client_number, &order, 0);
    }
}

/* Resends an earlier action of any client's recent order. */
static void resend_earlier_action(struct undone *undone, struct client *client,
                                  uint32_t client_number)
{
    struct random *random = client_random(client);
    struct shop_order order;
    if (shop_recent_order(undone->shop, random, &order)) {
        uint32_t actions = progress_of(undone, order.number);
        if (actions > 0) {
            send_action(undone, client, client_number, &order, draw_below(random, actions));
        }
    }
}

static void undone_step(void *shared, struct client *client, uint32_t client_number)
{
    struct undone *undone = shared;
    struct random *random = client_random(client);
    if (shop_resolve_in_doubt(undone->shop, client, client_number)) {
        return;
    }
    uint32_t draw = draw_below(random, 100);
    if (draw < 15) {
        begin_order(undone, client, client_number);
    } else if (draw < 65) {
        continue_order(undone, client, client_number);
    } else if (draw < 85) {
        resend_earlier_action(undone, client, client_number);
    } else {
        trade_read(undone->shop, client);
    }
}

const struct workload workload_undone = {
    .name = "undone",
    .help = "commands on orders are undone, and then resent as late duplicates",
    .rate = 1500,
    .open = undone_open,
    .close = undone_close,
    .begin = undone_begin,
    .step = undone_step,
    .end = undone_end,
};
