/*
 * settings.c - a workload that keeps changing ledger settings, while clients send orders and
 * adjustments that these settings limit. About half of the commands exceed a limit.
 *
 * Holds last for hours, so none expires during the run. An order's expiry time then shows which
 * default TTL it was given, even if the clocks are inaccurate.
 */
#include <stdlib.h>

#include "trade.h"

#define HOUR_MS INT64_C(3600000)

/* The settings that the workload changes. A random value is `unit` times a number from `minimum` to
 * `maximum`. default_value is the ledger's default, and is not multiplied by `unit`. */
static const struct setting_range {
    const char *name;
    int64_t unit;
    uint32_t minimum;
    uint32_t maximum;
    int64_t default_value;
} setting_ranges[] = {
    {"default_ttl", HOUR_MS, 1, 20, HOUR_MS / 2},
    {"longest_ttl", HOUR_MS, 21, 48, HOUR_MS * 24 * 7},
    {"most_lines", 1, 1, SHOP_LINES, 10000},
    {"largest_adjustment", 1, 3, 20, 0},
};
#define SETTING_COUNT (sizeof setting_ranges / sizeof *setting_ranges)

static void *settings_open(const struct workload_options *options)
{
    static const struct shop_shape shape = {.stock_count = 30,
                                            .hot_permille = 50,
                                            .max_lines = SHOP_LINES,
                                            .max_quantity = 3,
                                            .on_hand = 60,
                                            .max_open = 8};
    return shop_open(&shape, options);
}

static hf_request make_change_request(const struct setting_range *setting_range, int64_t value,
                                      hf_setting_value *storage)
{
    hf_request request = HF_REQUEST(HF_CHANGE_SETTINGS);
    *storage = (hf_setting_value){setting_range->name, value};
    request.settings = storage;
    request.setting_count = 1;
    return request;
}

static int64_t draw_value(struct random *random, const struct setting_range *setting_range)
{
    return setting_range->unit *
           (setting_range->minimum +
            draw_below(random, setting_range->maximum - setting_range->minimum + 1));
}

/* Sets every setting to a random value, or to its default if use_defaults is true. */
static bool set_all(struct client *client, bool use_defaults, struct error *error)
{
    for (size_t i = 0; i < SETTING_COUNT; i++) {
        hf_setting_value storage;
        const struct setting_range *setting_range = &setting_ranges[i];
        int64_t value = use_defaults ? setting_range->default_value
                                     : draw_value(client_random(client), setting_range);
        hf_request request = make_change_request(setting_range, value, &storage);
        if (client_request(client, &request, NULL) != CLIENT_OK) {
            return error_set(error, "%s can't be set", setting_range->name);
        }
    }
    return true;
}

static bool settings_begin(void *shared, struct client *client, struct error *error)
{
    return shop_begin(shared, client, error) && set_all(client, false, error);
}

static void change_one(struct shop *shop, struct client *client, uint32_t client_number)
{
    struct random *random = client_random(client);
    const struct setting_range *setting_range = &setting_ranges[draw_below(random, SETTING_COUNT)];
    hf_setting_value storage;
    hf_request request =
        make_change_request(setting_range, draw_value(random, setting_range), &storage);
    shop_send_requests(shop, client, client_number, &request, 1, NULL);
}

/* Extends or reserves an order with an explicit TTL, which may exceed longest_ttl. Then releases
 * the order. */
static void hold_with_random_ttl(struct shop *shop, struct client *client, uint32_t client_number)
{
    struct random *random = client_random(client);
    struct shop_order order;
    int64_t ttl_ms = (1 + draw_below(random, 50)) * HOUR_MS;
    if (shop_take_open(shop, client_number, &order, 0)) {
        shop_command(shop, client, client_number, &order,
                     (hf_command){.kind = HF_EXTEND, .ttl_ms = ttl_ms});
    } else {
        shop_new_order(shop, &order);
        shop_command(shop, client, client_number, &order,
                     (hf_command){.kind = HF_RESERVE,
                                  .lines = order.lines,
                                  .line_count = order.line_count,
                                  .ttl_ms = ttl_ms});
    }
    shop_release(shop, client, client_number, &order);
}

static void settings_step(void *shared, struct client *client, uint32_t client_number)
{
    static const struct trade_mix mix = {.make = 55, .finish = 35, .race = 3};
    struct shop *shop = shared;
    struct random *random = client_random(client);
    if (shop_resolve_in_doubt(shop, client, client_number)) {
        return;
    }
    uint32_t draw = draw_below(random, 100);
    if (draw < 5) {
        change_one(shop, client, client_number);
    } else if (draw < 25) {
        bool is_decrease = draw_permille(random, 300);
        int64_t units = 1 + draw_below(random, 24);
        shop_adjust(shop, client, client_number, shop_draw_sku(shop, random),
                    is_decrease ? -units : units, NULL);
    } else if (draw < 40) {
        hold_with_random_ttl(shop, client, client_number);
    } else {
        trade_step(shop, client, client_number, &mix);
    }
}

/* Does the final reads. Client 0 first restores the default settings, because the cluster may
 * remain in use. */
static bool settings_end(void *shared, struct client *client, uint32_t client_number,
                         struct error *error)
{
    return (client_number != 0 || set_all(client, true, error)) &&
           shop_end(shared, client, client_number, error);
}

const struct workload workload_settings = {
    .name = "settings",
    .help = "default ttl, largest adjustment and others change while orders are placed",
    .rate = 1000,
    .open = settings_open,
    .close = shop_close,
    .begin = settings_begin,
    .step = settings_step,
    .end = settings_end,
};
