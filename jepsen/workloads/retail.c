/*
 * retail.c - the default workload. Most steps are those of `orders`, and the rest are those of
 * `idempotency` and `expiry`. Every client takes steps of all three, so duplicates and short holds
 * also travel through followers and are retried by the library.
 *
 * Several checkers are less exact for a stock level whose holds may expire. The three workloads
 * therefore do not share any SKU (parts.h).
 */
#include "parts.h"
#include "trade.h"

extern const struct workload workload_expiry;
extern const struct workload workload_idempotency;
extern const struct workload workload_orders;

enum { ORDERS, IDEMPOTENCY, EXPIRY, PARTS };

static const struct part parts[PARTS] = {
    [ORDERS] = {&workload_orders, "o"},
    [IDEMPOTENCY] = {&workload_idempotency, "i"},
    [EXPIRY] = {&workload_expiry, "x"},
};

static void *retail_open(const struct workload_options *options)
{
    return parts_open(parts, PARTS, options);
}

static void retail_step(void *shared, struct client *client, uint32_t client_number)
{
    /* A tenth of the steps each goes to IDEMPOTENCY and EXPIRY. */
    uint32_t draw = draw_below(client_random(client), 10);
    parts_step(shared, draw < PARTS ? draw : ORDERS, client, client_number);
}

/* A fifth of the reads accept stale data. A node answers those from its own state, even if it is
 * still joining or is cut off. */
static void retail_read(void *shared, struct client *client)
{
    const struct parts *retail = shared;
    struct shop *shop = retail->shared[ORDERS];
    struct random *random = client_random(client);
    if (!draw_permille(random, 200)) {
        trade_read(shop, client);
        return;
    }
    const hf_line stock = {.sku = shop_sku(shop, shop_draw_sku(shop, random))};
    const hf_call_options options = {.consistency =
                                         draw_permille(random, 500) ? HF_STALE : hf_max_age(500)};
    client_read_stock(client, &stock, 1, &options, NULL);
}

const struct workload workload_retail = {
    .name = "retail",
    .help = "orders, with some of idempotency and expiry on SKUs of their own",
    .open = retail_open,
    .close = parts_close,
    .begin = parts_begin,
    .step = retail_step,
    .read = retail_read,
    .end = parts_end,
};
