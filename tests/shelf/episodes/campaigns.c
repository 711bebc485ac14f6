/*
 * campaigns.c - the head office gives channels their quotas, and arranges warehouses in pools.
 * None of this moves a unit.
 */
#include "episodes/episodes.h"

enum {
    PURPOSE_POOLS = 1800,
    MAX_PRIORITY = 2,
    SMALL_QUOTA = 4,
    WAREHOUSE_WITHOUT_STOCK = WAREHOUSES + 1
};

struct bytes channel_name(uint32_t channel)
{
    static const char *const names[CHANNELS] = {"", "app", "web", "b2b"};
    return bytes_of_string(names[channel]);
}

uint32_t channel_number(struct bytes name)
{
    uint32_t channel = CHANNELS - 1;
    while (channel != NO_CHANNEL && !bytes_equal(channel_name(channel), name)) {
        channel--;
    }
    return channel;
}

struct bytes pool_name(uint32_t pool)
{
    static const char *const names[POOLS] = {"north", "south"};
    return bytes_of_string(names[pool]);
}

/* ---- quotas ---- */

static void put_quota(struct shop *shop, struct episode *campaign, uint32_t channel)
{
    int64_t step_ms = shop->plan.step_ms;
    int64_t max_units = chance(campaign, 50) ? SMALL_QUOTA : shop->plan.usual_units;
    struct request request =
        level_request(LEDGER_PUT_QUOTA, campaign->shelf, draw(campaign, 0, max_units));
    struct ledger_command *command = &request.command;
    command->channel = channel_name(channel);
    command->priority = draw(campaign, 0, MAX_PRIORITY);
    command->cap = chance(campaign, 35);
    command->borrow = !command->cap && chance(campaign, 50);
    if (chance(campaign, 30)) {
        command->starts_at_ms = shop->now_ms + draw(campaign, -2, 8) * step_ms;
    }
    if (chance(campaign, 40)) {
        command->ends_at_ms =
            maximum(command->starts_at_ms, shop->now_ms) + draw(campaign, 1, 20) * step_ms;
    }
    (void)ask(shop, request); /* the stock level may be unknown, or have backorders */
}

static void set_backorder_limit(struct shop *shop, const struct episode *campaign, int64_t limit)
{
    struct request policy = level_request(LEDGER_SET_POLICY, campaign->shelf, 0);
    policy.command.has_backorder_limit = true;
    policy.command.backorder_limit = limit;
    (void)ask(shop, policy); /* the stock level may have quotas */
}

static void continue_campaign(struct shop *shop, struct episode *campaign)
{
    if (chance(campaign, 50)) {
        put_quota(shop, campaign, campaign->channel);
        shop_continue(shop, campaign, 20, continue_campaign);
        return;
    }
    struct request request = level_request(LEDGER_REMOVE_QUOTA, campaign->shelf, 0);
    request.command.channel = channel_name(campaign->channel);
    (void)ask(shop, request);
    if (shop->plan.has_backorders && shop_has_trait(shop, REACTIONS)) {
        set_backorder_limit(shop, campaign, shop->plan.usual_units);
    }
}

void run_campaign(struct shop *shop, struct episode *campaign)
{
    if (shop->plan.has_backorders && !campaign->shelf->is_new && chance(campaign, 50)) {
        set_backorder_limit(shop, campaign, 0);
    }
    campaign->channel = (uint32_t)draw(campaign, 1, CHANNELS - 1);
    for (uint32_t channel = 1; channel < CHANNELS; channel++) {
        if (channel == campaign->channel || chance(campaign, 60)) {
            put_quota(shop, campaign, channel);
        }
    }
    if (chance(campaign, 60)) {
        shop_continue(shop, campaign, 20, continue_campaign);
    }
}

/* ---- pools ---- */

/* The cities lie on both sides of the equator and of the date line. */
struct bytes draw_position(struct episode *episode)
{
    static const char *const cities[] = {"52.52,13.405",  "51.92,4.48",    "40.71,-74.01",
                                         "-36.85,174.76", "21.31,-157.86", "-33.92,18.42"};
    return bytes_of_string(cities[draw(episode, 0, sizeof cities / sizeof cities[0] - 1)]);
}

static void put_pool(struct shop *shop, struct episode *episode, uint32_t pool)
{
    static const struct ledger_sources lists[] = {
        {1, {1}}, {1, {2}}, {2, {1, 2}}, {2, {2, 1}}, {3, {WAREHOUSE_WITHOUT_STOCK, 2, 1}}};
    send_or_fail(shop, (struct request){
                           .command = {.kind = LEDGER_PUT_POOL, .pool = pool_name(pool)},
                           .members = lists[draw(episode, 0, sizeof lists / sizeof lists[0] - 1)]});
}

/* An empty position clears it. */
static void move_warehouse(struct shop *shop, struct episode *episode, uint32_t warehouse)
{
    struct request request = {
        .command = {.kind = LEDGER_PUT_WAREHOUSE, .warehouse = warehouse, .has_position = true}};
    if (chance(episode, 80)) {
        request.command.position = draw_position(episode);
    }
    send_or_fail(shop, request);
}

void open_pools(struct shop *shop)
{
    struct episode opening = {.random = story_random(shop->story, PURPOSE_POOLS)};
    for (uint32_t pool = 0; pool < POOLS; pool++) {
        put_pool(shop, &opening, pool);
    }
    for (uint32_t warehouse = 1; warehouse <= WAREHOUSES; warehouse++) {
        move_warehouse(shop, &opening, warehouse);
    }
}

void rearrange_pools(struct shop *shop, struct episode *episode)
{
    uint32_t pool = (uint32_t)draw(episode, 0, POOLS - 1);
    if (chance(episode, 30)) {
        send_or_fail(shop, (struct request){
                               .command = {.kind = LEDGER_REMOVE_POOL, .pool = pool_name(pool)}});
    } else if (chance(episode, 60)) {
        put_pool(shop, episode, pool);
    } else {
        move_warehouse(shop, episode, episode->shelf->warehouse);
    }
}
