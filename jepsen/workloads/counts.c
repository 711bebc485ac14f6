/*
 * counts.c - a workload of stock counts during sales. Each client occasionally counts two SKUs.
 * It opens a count, submits the counted quantities, and posts the count, with other work in
 * between. Meanwhile other clients sell, receive and count the same SKUs, so some counts are
 * stale when they are posted.
 *
 * A counted quantity is often off by a unit or two, and sometimes half or all of the stock is
 * missing. More units may then be reserved than are on hand, and the orders that are paid first
 * get the remaining units. Sales continue between the submission and the posting. If they exceed
 * the counted quantity, the difference becomes a shortfall, which later deliveries repay.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "trade.h"

#define SKUS_PER_COUNT 2 /* number of SKUs in a count */

enum stage { STAGE_NONE, STAGE_OPEN, STAGE_SUBMITTED };

/* The count that one client is working on. */
struct stock_count_task {
    enum stage stage;
    uint32_t number;
    char name[SHOP_NAME];
    uint32_t first; /* index of the first SKU; the others follow consecutively */
};

struct counts {
    struct shop *shop;
    struct stock_count_task *tasks;
    uint64_t seed;
};

static void *counts_open(const struct workload_options *options)
{
    static const struct shop_shape shape = {.stock_count = 12,
                                            .hot_permille = 100,
                                            .max_lines = 2,
                                            .max_quantity = 3,
                                            .on_hand = 40,
                                            .max_open = 8};
    struct counts *counts = memory_zalloc(sizeof *counts);
    counts->shop = shop_open(&shape, options);
    counts->tasks = memory_zalloc(options->client_count * sizeof *counts->tasks);
    counts->seed = options->seed;
    return counts;
}

static void counts_close(void *shared)
{
    struct counts *counts = shared;
    shop_close(counts->shop);
    free(counts->tasks);
    free(counts);
}

static bool counts_begin(void *shared, struct client *client, struct error *error)
{
    struct counts *counts = shared;
    return shop_begin(counts->shop, client, error);
}

/* ---- counting ---- */

/* Fills `lines` with the SKUs of the count, with quantities of 0. */
static void fill_count_lines(const struct counts *counts, const struct stock_count_task *task,
                             hf_line *lines)
{
    for (uint32_t i = 0; i < SKUS_PER_COUNT; i++) {
        uint32_t sku = (task->first + i) % shop_stock_count(counts->shop);
        lines[i] = (hf_line){.sku = shop_sku(counts->shop, sku)};
    }
}

static enum client_outcome send_count_command(struct counts *counts, struct client *client,
                                              uint32_t client_number, hf_request request,
                                              const hf_line *lines)
{
    request.count_id = counts->tasks[client_number].name;
    request.command.lines = lines;
    request.command.line_count = lines != NULL ? SKUS_PER_COUNT : 0;
    return shop_send_requests(counts->shop, client, client_number, &request, 1, NULL);
}

static void open_count(struct counts *counts, struct client *client, uint32_t client_number)
{
    struct random *random = client_random(client);
    struct stock_count_task *task = &counts->tasks[client_number];
    hf_request open = HF_REQUEST(HF_OPEN_COUNT);
    hf_line lines[SKUS_PER_COUNT];
    snprintf(task->name, sizeof task->name, "c%" PRIx64 "-%" PRIu32 "-%" PRIu32, counts->seed,
             client_number, ++task->number);
    task->first = shop_draw_sku(counts->shop, random);
    open.strict = draw_permille(random, 300);
    fill_count_lines(counts, task, lines);
    if (send_count_command(counts, client, client_number, open, lines) == CLIENT_OK) {
        task->stage = STAGE_OPEN;
    }
}

/* Returns a counted quantity, which usually equals `on_hand`. */
static int64_t draw_counted_quantity(struct random *random, int64_t on_hand)
{
    uint32_t draw = draw_below(random, 100);
    int64_t found;
    if (draw < 60) {
        found = on_hand;
    } else if (draw < 91) {
        found = on_hand - 2 + draw_below(random, 5); /* off by up to two units */
    } else if (draw < 95) {
        found = on_hand / 2;
    } else {
        found = 0;
    }
    return found > 0 ? found : 0;
}

static void submit(struct counts *counts, struct client *client, uint32_t client_number)
{
    struct stock_count_task *task = &counts->tasks[client_number];
    const hf_stock_list *levels = NULL;
    hf_line lines[SKUS_PER_COUNT];
    fill_count_lines(counts, task, lines);
    if (client_read_stock(client, lines, SKUS_PER_COUNT, NULL, &levels) != CLIENT_OK) {
        return;
    }
    for (uint32_t i = 0; i < SKUS_PER_COUNT; i++) {
        lines[i].quantity =
            draw_counted_quantity(client_random(client), levels->items[i].stock.on_hand);
    }
    enum client_outcome outcome = send_count_command(
        counts, client, client_number, (hf_request)HF_REQUEST(HF_SUBMIT_COUNT), lines);
    task->stage = outcome == CLIENT_OK ? STAGE_SUBMITTED : STAGE_NONE;
}

/* Posts the count. If that is refused, for example as stale, the client recounts or cancels the
 * count. */
static void post(struct counts *counts, struct client *client, uint32_t client_number)
{
    struct random *random = client_random(client);
    struct stock_count_task *task = &counts->tasks[client_number];
    hf_line lines[SKUS_PER_COUNT];
    fill_count_lines(counts, task, lines);
    /* A PostCount may list its SKUs or omit them. Both forms are used. */
    enum client_outcome outcome =
        send_count_command(counts, client, client_number, (hf_request)HF_REQUEST(HF_POST_COUNT),
                           draw_permille(random, 500) ? lines : NULL);
    task->stage = STAGE_NONE;
    if (outcome == CLIENT_REFUSED && draw_permille(random, 700)) {
        task->stage = STAGE_OPEN;
    } else if (outcome == CLIENT_REFUSED) {
        send_count_command(counts, client, client_number, (hf_request)HF_REQUEST(HF_CANCEL_COUNT),
                           NULL);
    }
}

static void count(struct counts *counts, struct client *client, uint32_t client_number)
{
    switch (counts->tasks[client_number].stage) {
    case STAGE_NONE:
        open_count(counts, client, client_number);
        break;
    case STAGE_OPEN:
        submit(counts, client, client_number);
        break;
    case STAGE_SUBMITTED:
        post(counts, client, client_number);
        break;
    }
}

/* ---- workload steps ---- */

/* Pays for or releases an open order. Also releases it if the payment is refused, which happens
 * when a count has found its units missing. */
static void finish_order(struct shop *shop, struct client *client, uint32_t client_number)
{
    struct shop_order order;
    if (!shop_take_open(shop, client_number, &order, 0)) {
        return;
    }
    bool gives_up = draw_permille(client_random(client), 300);
    if (gives_up || shop_deduct(shop, client, client_number, &order) == CLIENT_REFUSED) {
        shop_release(shop, client, client_number, &order);
    }
}

static void counts_step(void *shared, struct client *client, uint32_t client_number)
{
    struct counts *counts = shared;
    struct shop *shop = counts->shop;
    struct random *random = client_random(client);
    if (shop_resolve_in_doubt(shop, client, client_number)) {
        return;
    }
    uint32_t draw = draw_below(random, 100);
    if (draw < 20) {
        count(counts, client, client_number);
    } else if (draw < 50) {
        trade_make_order(shop, client, client_number);
    } else if (draw < 80) {
        finish_order(shop, client, client_number);
    } else if (draw < 87) {
        shop_adjust(shop, client, client_number, shop_draw_sku(shop, random),
                    1 + draw_below(random, 10), NULL);
    } else {
        trade_read(shop, client);
    }
}

static bool counts_end(void *shared, struct client *client, uint32_t client_number,
                       struct error *error)
{
    struct counts *counts = shared;
    return shop_end(counts->shop, client, client_number, error);
}

const struct workload workload_counts = {
    .name = "counts",
    .help = "stocktaking, strict and not, while the same goods are sold",
    .rate = 1000,
    .open = counts_open,
    .close = counts_close,
    .begin = counts_begin,
    .step = counts_step,
    .end = counts_end,
};
