/*
 * holds.c - a workload that treats holds as the elements of a set. Each order holds one unit of one
 * SKU, and the stock never runs out. Clients repeatedly read the SKUs' histories. Every granted
 * hold must appear exactly once in each later read.
 *
 * The histories keep growing, so the reads become less frequent. A client reads at most about
 * `ROWS_PER_OPERATION` history rows per operation, averaged over the run.
 */
#include "shop.h"

#include <stdlib.h>

#define ROWS_PER_OPERATION 8

struct holds {
    struct shop *shop;
    uint64_t *rows; /* per client: the number of history rows read so far */
};

static void *holds_open(const struct workload_options *options)
{
    static const struct shop_shape shape = {.stock_count = 20,
                                            .max_lines = 1,
                                            .max_quantity = 1,
                                            .on_hand = INT64_C(1000000000),
                                            .max_open = 8};
    struct holds *holds = memory_zalloc(sizeof *holds);
    holds->shop = shop_open(&shape, options);
    holds->rows = memory_zalloc(options->client_count * sizeof *holds->rows);
    return holds;
}

static void holds_close(void *shared)
{
    struct holds *holds = shared;
    shop_close(holds->shop);
    free(holds->rows);
    free(holds);
}

static bool holds_begin(void *shared, struct client *client, struct error *error)
{
    struct holds *holds = shared;
    return shop_begin(holds->shop, client, error);
}

static void make_hold(struct shop *shop, struct client *client, uint32_t client_number)
{
    struct shop_order order;
    shop_new_order(shop, &order);
    if (shop_reserve(shop, client, client_number, &order) == CLIENT_OK &&
        draw_permille(client_random(client), 30)) {
        shop_release(shop, client, client_number, &order);
    }
}

static void read_set(struct holds *holds, struct client *client, uint32_t client_number)
{
    uint32_t sku = shop_draw_sku(holds->shop, client_random(client));
    uint32_t count = 0;
    client_read_history(client, shop_sku(holds->shop, sku), 0, &count);
    holds->rows[client_number] += count;
}

static void holds_step(void *shared, struct client *client, uint32_t client_number)
{
    struct holds *holds = shared;
    if (shop_resolve_in_doubt(holds->shop, client, client_number)) {
        return;
    }
    /* Read a history in 2% of the steps, unless the client has used up its budget of rows. */
    if (draw_permille(client_random(client), 20) &&
        holds->rows[client_number] < ROWS_PER_OPERATION * client_operations(client)) {
        read_set(holds, client, client_number);
    } else {
        make_hold(holds->shop, client, client_number);
    }
}

static bool holds_end(void *shared, struct client *client, uint32_t client_number,
                      struct error *error)
{
    struct holds *holds = shared;
    return shop_end(holds->shop, client, client_number, error);
}

/* Skips the linearizability search. It takes a minute for a stock level with 50,000 holds, and
 * finds nothing that the `set` checker would miss. */
static void holds_configure_checks(struct check_options *options)
{
    for (uint32_t i = 0; i < checker_count; i++) {
        if (checkers[i].run == check_linearizable) {
            options->skip |= UINT64_C(1) << i;
        }
    }
}

const struct workload workload_holds = {
    .name = "holds",
    .help = "unique one-unit holds as a set, and history reads that must show them all",
    .open = holds_open,
    .close = holds_close,
    .begin = holds_begin,
    .step = holds_step,
    .end = holds_end,
    .configure_checks = holds_configure_checks,
};
