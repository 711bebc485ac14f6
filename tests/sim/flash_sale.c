/*
 * flash_sale.c - see flash_sale.h.
 */
#include "flash_sale.h"

#include "ledger/allocation.h"

enum { WAREHOUSES = 3, QUOTA_PERIOD_MS = 2000, LIMIT_PERIOD_MS = 20000 };

static struct bytes draw_channel(struct random *random)
{
    static const char *const channels[] = {"app", "web", "store"};
    return bytes_of_string(channels[sim_random_below(random, 3)]);
}

static struct bytes draw_position(struct random *random)
{
    static const char *const places[] = {"52.52,13.405", "51.92,4.48", "-33.87,151.21",
                                         "40.71,-74.01"};
    return bytes_of_string(places[sim_random_below(random, 4)]);
}

/* Clients whose clocks are in the same period name the same time. */
static int64_t period_end(const struct request_origin *origin, int64_t period_ms, uint64_t ahead)
{
    return ((origin->wall_ms / period_ms) + (int64_t)ahead) * period_ms;
}

static struct buffer list_of(struct request *request, size_t place)
{
    return (struct buffer){.data = request->lists[place], .capacity = sizeof request->lists[place]};
}

/* ---- commands of their own ---- */

static void put_quota(struct ledger_command *command, struct random *random,
                      const struct request_origin *origin)
{
    uint64_t mode = sim_random_below(random, 3);
    command->kind = LEDGER_PUT_QUOTA;
    command->quantity = (int64_t)sim_random_below(random, 40);
    command->priority = (int64_t)sim_random_below(random, 3);
    command->cap = mode == 1;
    command->borrow = mode == 2;
    if (sim_random_chance(random, 300)) {
        command->starts_at_ms = period_end(origin, QUOTA_PERIOD_MS, 1);
    }
    if (sim_random_chance(random, 500)) {
        command->ends_at_ms = period_end(origin, QUOTA_PERIOD_MS, sim_random_between(random, 2, 5));
    }
}

static void put_pool(struct request *request, size_t place, struct random *random)
{
    struct buffer list = list_of(request, place);
    uint64_t first = sim_random_below(random, WAREHOUSES);
    uint64_t count = sim_random_between(random, 2, WAREHOUSES);
    for (uint64_t i = 0; i < count; i++) {
        write_u32(&list, (uint32_t)(1 + ((first + i) % WAREHOUSES)));
    }
    request->commands[place].kind = LEDGER_PUT_POOL;
    request->commands[place].warehouses = buffer_bytes(&list);
}

void flash_sale_rewrite(struct request *request, size_t place, struct random *random,
                        const struct request_origin *origin)
{
    struct ledger_command *command = &request->commands[place];
    bool is_replaceable =
        command->kind == LEDGER_ADJUST_STOCK || command->kind == LEDGER_SET_POLICY;
    if (!is_replaceable || sim_random_chance(random, 400)) {
        return;
    }
    uint64_t what = sim_random_below(random, 100);
    if (what < 60) {
        *command = (struct ledger_command){
            .kind = LEDGER_REMOVE_QUOTA, .sku = command->sku, .warehouse = command->warehouse};
        command->channel = draw_channel(random);
        if (what < 50) {
            put_quota(command, random, origin);
        }
    } else if (what < 78) {
        *command = (struct ledger_command){.kind = LEDGER_REMOVE_POOL, .pool = BYTES_LITERAL("eu")};
        if (what < 75) {
            put_pool(request, place, random);
        }
    } else if (what < 93) {
        *command = (struct ledger_command){
            .kind = LEDGER_PUT_WAREHOUSE, .warehouse = command->warehouse, .has_position = true};
        command->position = draw_position(random);
    } else {
        *command = (struct ledger_command){
            .kind = LEDGER_CHANGE_SETTINGS, .has_unusual_units = true, .has_unusual_percent = true};
        command->settings.unusual_units = (int64_t)sim_random_below(random, 10);
        command->settings.unusual_percent = (int64_t)sim_random_below(random, 100);
    }
}

/* ---- the terms of an order ---- */

static void add_limit(struct request *request, size_t place, struct random *random,
                      const struct request_origin *origin)
{
    static const char *const customers[] = {"ann", "bob", "cy"};
    struct buffer list = list_of(request, place);
    struct purchase_limit limit = {.until_ms = period_end(origin, LIMIT_PERIOD_MS, 2)};
    limit.key = bytes_of_string(customers[sim_random_below(random, 3)]);
    limit.maximum = (int64_t)sim_random_between(random, 2, 20);
    if (sim_random_chance(random, 400)) {
        limit.sku = request->lines[place][0].sku;
    }
    purchase_limit_write(&list, &limit);
    request->commands[place].purchase_limits = buffer_bytes(&list);
}

static void add_terms(struct request *request, size_t place, struct random *random,
                      const struct request_origin *origin)
{
    struct ledger_command *command = &request->commands[place];
    if (sim_random_chance(random, 500)) {
        command->channel = draw_channel(random);
    }
    if (sim_random_chance(random, 400)) {
        add_limit(request, place, random, origin);
    }
    if (command->request_id.len == 0) { /* `pool` and `fill` need one */
        return;
    }
    if (command->sources.count == 0 && sim_random_chance(random, 400)) {
        command->pool = BYTES_LITERAL("eu");
        for (uint32_t i = 0; i < command->line_count; i++) {
            request->lines[place][i].warehouse = 0;
        }
    }
    if (ledger_command_has_sources(command) && sim_random_chance(random, 500)) {
        command->near = draw_position(random);
    }
    if (command->mode == LEDGER_RESERVE_WHOLE && sim_random_chance(random, 400)) {
        command->fill = sim_random_chance(random, 500) ? LEDGER_FILL_UNITS : LEDGER_FILL_LINES;
        command->allow_backorder = false;
        command->force = false;
        command->occurred_at_ms = 0;
    }
}

void flash_sale_add_options(struct request *request, size_t place, struct random *random,
                            const struct request_origin *origin)
{
    struct ledger_command *command = &request->commands[place];
    if (command->kind == LEDGER_RESERVE || command->kind == LEDGER_DEDUCT_NOW) {
        add_terms(request, place, random, origin);
    }
    bool takes_metadata =
        (ledger_command_row(command->kind)->fields & LEDGER_FIELD_SET(metadata)) != 0;
    if (takes_metadata && sim_random_chance(random, 100)) {
        command->metadata = BYTES_LITERAL("{\"campaign\":\"spring\"}");
    }
}

enum stat flash_sale_stat(const struct ledger_command *command)
{
    if (command->kind == LEDGER_PUT_QUOTA) {
        return command->ends_at_ms != 0 ? STAT_SCHEDULED_QUOTAS : STAT_QUOTAS;
    }
    if (command->order_id.len == 0) {
        return STAT_COUNT;
    }
    if (command->fill != LEDGER_FILL_ALL) {
        return STAT_PARTIAL_ORDERS;
    }
    if (command->pool.len != 0) {
        return STAT_POOL_ORDERS;
    }
    if (command->purchase_limits.len != 0) {
        return STAT_LIMITED_ORDERS;
    }
    return command->channel.len != 0 ? STAT_CHANNEL_ORDERS : STAT_COUNT;
}
