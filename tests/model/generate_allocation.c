/*
 * generate_allocation.c - adds quotas, purchase limits, partial orders, pools and metadata to the
 * commands of another world, so that they meet every other feature. See generator.h.
 *
 * It draws from a random stream of its own, and only at ledger version 5.
 */
#include "generator.h"

#include "base/limits.h"
#include "ledger/allocation.h"

#define COUNT_OF(array) (sizeof(array) / sizeof((array)[0]))

/* Most commands use the first three. There is one more than a stock level can have quotas. */
static struct bytes some_channel(struct generator *g)
{
    static const char *const channels[] = {"app", "web", "App", "d", "e", "f", "g", "h", "i"};
    uint32_t count = chance(g, g->allocation.rare_channel_chance) ? COUNT_OF(channels) : 3;
    return bytes_of_string(channels[below(g, count)]);
}

static struct bytes some_pool(struct generator *g)
{
    return bytes_of_string(chance(g, 700) ? "europe" : "world");
}

/* No two of these places are equally far from a third. One is listed twice, two lie on both sides
 * of the date line, and one is close to a pole. */
static struct bytes some_position(struct generator *g)
{
    static const char *const places[] = {"52.52,13.405", "52.520, 13.4050", "51.92,4.48",
                                         "52.521,13.4",  "-33.87,151.21",   "-17.8,179.9",
                                         "-14,-171.75",  "40.71,-74.01",    "89.9,-100"};
    static const char *const invalid[] = {"91,0", "0,-180.5", "52.52", "1e1,2", "north,east"};
    if (chance(g, 10)) {
        return bytes_of_string(invalid[below(g, COUNT_OF(invalid))]);
    }
    return bytes_of_string(places[below(g, COUNT_OF(places))]);
}

/* Returns a multiple of the period, so that many commands name the same time. */
static int64_t end_of_period(struct generator *g, int64_t periods_ahead)
{
    int64_t period_ms = g->allocation.period_ms;
    int64_t time_ms = ((g->ledger_ms / period_ms) + periods_ahead) * period_ms;
    if (chance(g, 100)) {
        generator_note_moment(g, time_ms, false);
    }
    return time_ms;
}

/* ---- commands of their own ---- */

static void put_quota(struct generator *g, struct ledger_command *command)
{
    uint32_t most = chance(g, 500) ? g->allocation.line_units * 3 : g->allocation.level_units;
    uint32_t mode = below(g, 100);
    command->kind = LEDGER_PUT_QUOTA;
    command->quantity = generator_units(g, below(g, most + 1));
    command->priority = below(g, 3);
    command->cap = mode < 35;
    command->borrow = mode > 65 || mode == 0;
    if (chance(g, 250)) {
        command->starts_at_ms = end_of_period(g, below(g, 2));
    }
    if (chance(g, 450)) {
        command->ends_at_ms = end_of_period(g, chance(g, 50) ? 0 : 1 + below(g, 3));
    }
}

static void put_pool(struct generator *g, struct ledger_command *command)
{
    struct buffer list = {.data = g->allocation.list, .capacity = sizeof g->allocation.list};
    uint32_t all = g->allocation.warehouses + 1;
    uint32_t first = below(g, all);
    uint32_t count = chance(g, 20) ? all + 1 : 1 + below(g, all); /* one is then listed twice */
    uint32_t step = chance(g, 500) ? 1 : all - 1;
    for (uint32_t i = 0; i < count; i++) {
        write_u32(&list, 1 + ((first + (i * step)) % all));
    }
    command->kind = LEDGER_PUT_POOL;
    command->warehouses = buffer_bytes(&list);
}

static void change_settings(struct generator *g, struct ledger_command *command)
{
    command->kind = LEDGER_CHANGE_SETTINGS;
    command->has_unusual_units = chance(g, 800);
    command->settings.unusual_units = generator_units(g, below(g, g->allocation.line_units));
    command->has_unusual_percent = chance(g, 600);
    command->settings.unusual_percent = (int64_t[]){0, 25, 100, 1000, 1001}[below(g, 5)];
}

/* Replaces the command, and keeps its sender and request id. */
static void administer(struct generator *g, struct ledger_command *command)
{
    uint32_t what = below(g, 100);
    *command = (struct ledger_command){.request_id = command->request_id,
                                       .requested_at_ms = command->requested_at_ms,
                                       .actor = command->actor,
                                       .authenticated = command->authenticated,
                                       .lines = command->lines};
    if (what < 68) {
        command->kind = LEDGER_REMOVE_QUOTA;
        command->sku = generator_sku(below(g, g->allocation.skus));
        command->warehouse = chance(g, 600) ? 0 : below(g, g->allocation.warehouses + 1);
        command->channel = some_channel(g);
        if (what < 55) {
            put_quota(g, command);
        }
    } else if (what < 80) {
        command->kind = LEDGER_REMOVE_POOL;
        command->pool = some_pool(g);
        if (what < 78) {
            put_pool(g, command);
        }
    } else if (what < 94) {
        command->kind = LEDGER_PUT_WAREHOUSE;
        command->warehouse = below(g, g->allocation.warehouses + 2);
        command->has_position = true;
        command->position = chance(g, 900) ? some_position(g) : bytes_of(NULL, 0);
    } else {
        change_settings(g, command);
    }
}

/* ---- the terms of an order ---- */

static void add_limits(struct generator *g, struct ledger_command *command)
{
    static const char *const keys[] = {"ann", "bob", "cy", "ann/A"};
    struct buffer list = {.data = g->allocation.list, .capacity = sizeof g->allocation.list};
    uint32_t count = chance(g, 750) ? 1 : 2 + chance(g, 200);
    for (uint32_t i = 0; i < count; i++) {
        struct purchase_limit limit = {.key = bytes_of_string(keys[below(g, COUNT_OF(keys))])};
        limit.maximum = generator_units(g, g->allocation.line_units * one_of(g, 1, 2, 6));
        limit.until_ms = end_of_period(g, chance(g, 20) ? 0 : 1 + chance(g, 400));
        if (chance(g, 5)) {
            limit.until_ms = g->ledger_ms + (10 * SETTING_YEAR_MS) + below(g, 2);
        }
        if (chance(g, 400)) {
            limit.sku = generator_sku(below(g, g->allocation.skus));
        }
        purchase_limit_write(&list, &limit);
    }
    command->purchase_limits = buffer_bytes(&list);
}

static void add_pool(struct generator *g, struct ledger_command *command)
{
    command->pool = some_pool(g);
    command->sources.count = chance(g, 20) ? command->sources.count : 0;
    command->split = chance(g, 300);
    command->split_lines = chance(g, 300);
    for (uint32_t i = 0; i < command->line_count; i++) {
        g->lines[i].warehouse = chance(g, 850) ? 0 : g->lines[i].warehouse;
    }
}

static void add_fill(struct generator *g, struct ledger_command *command)
{
    command->fill = chance(g, 600) ? LEDGER_FILL_UNITS : LEDGER_FILL_LINES;
    if (chance(g, 950)) { /* otherwise the combination may be malformed */
        command->allow_backorder = false;
        command->force = false;
        command->mode = LEDGER_RESERVE_WHOLE;
        command->occurred_at_ms = 0;
    }
}

static void add_terms(struct generator *g, struct ledger_command *command)
{
    if (chance(g, command->replaces.len != 0 ? 300 : 600)) {
        command->channel = some_channel(g);
    }
    if (chance(g, 400)) {
        add_limits(g, command);
    }
    if (chance(g, 200)) {
        add_pool(g, command);
    }
    if (chance(g, ledger_command_has_sources(command) ? 500 : 3)) {
        command->near = some_position(g);
    }
    if (chance(g, 200)) {
        add_fill(g, command);
    }
}

/* ---- later commands on such orders, which chance alone would seldom find ---- */

static void remember_order(struct generator *g, const struct ledger_command *command)
{
    uint32_t at = g->allocation.order_count++ % COUNT_OF(g->allocation.orders);
    g->allocation.orders[at] = command_pool_text(g->pool, command->order_id);
}

static void give_line(struct generator *g, struct ledger_command *command)
{
    g->lines[0] = (struct ledger_line){
        .sku = generator_sku(chance(g, 700) ? 0 : below(g, g->allocation.skus))};
    g->lines[0].quantity = generator_units(g, 1 + below(g, g->allocation.line_units));
    command->line_count = 1;
}

/* A cart that soon expires, of a customer who is close to the limit. */
static void fill_cart(struct generator *g, struct ledger_command *command)
{
    command->kind = LEDGER_RESERVE;
    command->order_id = generator_text(g, "cart", g->allocation.order_count);
    command->has_ttl = true;
    command->ttl_ms = 1 + below(g, (uint64_t)g->allocation.period_ms / 4);
    give_line(g, command);
    add_terms(g, command);

    struct buffer list = {.data = g->allocation.list, .capacity = sizeof g->allocation.list};
    const struct purchase_limit limit = {.key = BYTES_LITERAL("dee"),
                                         .maximum =
                                             generator_units(g, g->allocation.line_units + 1),
                                         .until_ms = end_of_period(g, 2)};
    purchase_limit_write(&list, &limit);
    command->purchase_limits = buffer_bytes(&list);
    remember_order(g, command);
}

static void restock(struct generator *g, struct ledger_command *command)
{
    command->kind = LEDGER_SET_STOCK;
    command->sku = generator_sku(0);
    command->quantity = generator_units(g, 2 * g->allocation.level_units);
}

static void follow_up(struct generator *g, struct ledger_command *command)
{
    static const enum ledger_command_kind kinds[] = {
        LEDGER_RELEASE, LEDGER_RELEASE, LEDGER_DEDUCT,     LEDGER_DEDUCT,      LEDGER_CONFIRM,
        LEDGER_CONFIRM, LEDGER_RESERVE, LEDGER_DEDUCT_NOW, LEDGER_RETURN_ORDER};
    struct bytes order_id = g->allocation.orders[below(g, COUNT_OF(g->allocation.orders))];
    *command = (struct ledger_command){.lines = g->lines};
    if (order_id.len == 0 || chance(g, 500)) {
        (chance(g, 750) ? fill_cart : restock)(g, command);
        return;
    }
    command->kind = kinds[below(g, COUNT_OF(kinds))];
    command->order_id = order_id;
    command->reacquire = command->kind == LEDGER_DEDUCT || command->kind == LEDGER_CONFIRM;
    if (command->kind == LEDGER_RETURN_ORDER && chance(g, 400)) {
        command->hold_again = generator_text(g, "held", below(g, 1000));
    } else if (command->kind == LEDGER_RETURN_ORDER) {
        command->has_destination = true;
        command->destination = 1 + below(g, 2);
    } else if (command->kind == LEDGER_DEDUCT_NOW) {
        command->replaces = order_id;
        command->order_id = generator_text(g, "sale", below(g, 1000));
        give_line(g, command);
    } else if (command->kind == LEDGER_RESERVE) {
        command->mode = chance(g, 700) ? LEDGER_RESERVE_SET_LINES : LEDGER_RESERVE_ADD_LINES;
        give_line(g, command);
        if (chance(g, 300)) {
            add_limits(g, command);
        }
    }
}

static void grant_channel(struct generator *g, struct ledger_command *command)
{
    struct buffer list = {.data = g->grants, .capacity = sizeof g->grants};
    struct ledger_grant grant = {.channel = some_channel(g)};
    grant.role =
        (enum ledger_role)one_of(g, LEDGER_ROLE_SELL, LEDGER_ROLE_RECORD, LEDGER_ROLE_READ);
    ledger_grant_write(&list, &grant);
    command->grants = (struct ledger_grants){1, buffer_bytes(&list)};
}

static bool takes_metadata(enum ledger_command_kind kind)
{
    return (ledger_command_row(kind)->fields & LEDGER_FIELD_SET(metadata)) != 0;
}

static void add_to_command(struct generator *g, struct ledger_command *command)
{
    if (chance(g, 70)) {
        administer(g, command);
    } else if (chance(g, 250)) {
        follow_up(g, command);
    } else if (command->kind == LEDGER_RESERVE || command->kind == LEDGER_DEDUCT_NOW) {
        add_terms(g, command);
        if (chance(g, 200)) {
            remember_order(g, command);
        }
    } else if (command->kind == LEDGER_SET_USER && chance(g, 500)) {
        grant_channel(g, command);
    }
    bool needs_id = ledger_command_needs_request_id(command) || command->pool.len != 0 ||
                    command->fill != LEDGER_FILL_ALL;
    if (needs_id && command->request_id.len == 0 && chance(g, 980)) {
        command->request_id = generator_text(g, "allocation", below(g, 2000));
    }
    if (takes_metadata(command->kind) && chance(g, 200)) {
        command->metadata = bytes_of_string(chance(g, 300) ? "{\"till\":7}" : "{}");
    }
}

/* Changes a field of a retry. Only with other metadata is it still the same request. */
static void change_retry(struct generator *g, struct ledger_command *command)
{
    uint32_t what = below(g, 20);
    if (what < 4 && takes_metadata(command->kind)) {
        command->metadata = BYTES_LITERAL("{\"retry\":true}");
    } else if (what == 4 && command->channel.len != 0) {
        command->channel = some_channel(g);
    } else if (what == 5 && command->pool.len != 0) {
        command->pool = some_pool(g);
    } else if (what == 6 && command->near.len != 0) {
        command->near = some_position(g);
    } else if (what == 7 && command->kind == LEDGER_PUT_QUOTA) {
        command->priority++;
    } else if (what <= 15 && command->fill != LEDGER_FILL_ALL) {
        command->request_id = generator_text(g, "repeat", what);
    } else if (what > 15 && command->kind == LEDGER_RESERVE) {
        add_limits(g, command);
    }
}

void generator_allocate(struct generator *g, struct ledger_command *command, bool is_retry)
{
    if (g->allocation.skus == 0 || command->kind >= LEDGER_REGISTER_NODE) {
        return;
    }
    const struct random main_stream = g->random;
    g->random = g->allocation.random;
    if (is_retry) {
        change_retry(g, command);
    } else {
        add_to_command(g, command);
    }
    g->allocation.random = g->random;
    g->random = main_stream;
}

/* ---- a campaign that exceeds the limits of one entry ---- */

enum { CAMPAIGN_LEVELS = (2 * LIMIT_SWEPT_QUOTA_LEVELS) + 50, CAMPAIGN_SKUS = 2 };

#define HOUR_MS INT64_C(3600000)

static void add(struct generator *g, struct sequence_entry *entry, struct ledger_command command)
{
    command.request_id = generator_text(g, "r", g->recent_count++);
    sequence_entry_add(entry, command_pool_add(g->pool, &command));
}

static struct sequence_entry *entry_at(struct generator *g, struct sequence *sequence,
                                       int64_t time_ms)
{
    struct sequence_entry *entry = sequence_add(sequence, sequence->count + 1, time_ms, 0);
    entry->clocks = g->clocks;
    entry->reopen = chance(g, 300);
    return entry;
}

static void prepare_campaign(struct generator *g, struct sequence_entry *entry)
{
    struct buffer warehouses = {0};
    for (uint32_t i = 0; i < CAMPAIGN_LEVELS; i++) {
        struct ledger_command command = {.kind = LEDGER_SET_STOCK,
                                         .sku = generator_sku(i % CAMPAIGN_SKUS),
                                         .warehouse = 1 + (i / CAMPAIGN_SKUS),
                                         .quantity = 3};
        add(g, entry, command);
        command.kind = LEDGER_PUT_QUOTA;
        command.channel = BYTES_LITERAL("app");
        command.quantity = 1 + below(g, 3);
        command.cap = chance(g, 500);
        command.starts_at_ms = g->time_ms + HOUR_MS - below(g, 3);
        command.ends_at_ms = g->time_ms + (2 * HOUR_MS) - below(g, 3);
        add(g, entry, command);
    }
    for (uint32_t i = LIMIT_POOL_WAREHOUSES; i > 0; i--) {
        write_u32(&warehouses, i);
    }
    add(g, entry,
        (struct ledger_command){.kind = LEDGER_PUT_POOL,
                                .pool = BYTES_LITERAL("all"),
                                .warehouses = buffer_bytes(&warehouses)});
    buffer_free(&warehouses);
}

/* Orders arrive while the sweep has not yet reached their stock levels. */
static void order_during_sweep(struct generator *g, struct sequence *sequence, int64_t time_ms)
{
    enum { TOO_MANY_LINES = (LIMIT_POOL_LOOKUPS / LIMIT_POOL_WAREHOUSES) + 1 };
    struct ledger_line lines[TOO_MANY_LINES];
    for (int round = 0; round < 3; round++) {
        struct sequence_entry *entry = entry_at(g, sequence, time_ms + round);
        for (uint32_t i = 0; i < TOO_MANY_LINES; i++) {
            lines[i] = (struct ledger_line){generator_sku(i % CAMPAIGN_SKUS), 0, 1 + below(g, 9)};
        }
        for (uint32_t i = 0; i < 3; i++) {
            struct ledger_command order = {.kind = LEDGER_RESERVE,
                                           .order_id = generator_text(g, "o", g->recent_count),
                                           .lines = lines,
                                           .line_count = i < 2 ? 2 : TOO_MANY_LINES,
                                           .pool = BYTES_LITERAL("all"),
                                           .fill = LEDGER_FILL_UNITS};
            order.channel = i == 0 ? BYTES_LITERAL("app") : bytes_of(NULL, 0);
            add(g, entry, order);
        }
    }
}

void generator_make_campaign(struct generator *g, struct sequence *sequence)
{
    const struct ledger_command raise = {.kind = LEDGER_RAISE_VERSION, .version = LEDGER_VERSION};
    sequence_entry_add(entry_at(g, sequence, g->time_ms), command_pool_add(g->pool, &raise));
    prepare_campaign(g, entry_at(g, sequence, g->time_ms));
    order_during_sweep(g, sequence, g->time_ms + HOUR_MS);
    /* A wrong clock ends the campaign, and ledger time is then set back into it. */
    order_during_sweep(g, sequence, g->time_ms + (5 * HOUR_MS));
    g->clocks.rewound_ms = 7 * HOUR_MS / 2;
    order_during_sweep(g, sequence, g->time_ms + (3 * HOUR_MS / 2) + 10);
    order_during_sweep(g, sequence, g->time_ms + (2 * HOUR_MS));
}
