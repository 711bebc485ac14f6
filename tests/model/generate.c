/*
 * generate.c - see generate.h: the shape of a world, how time goes in it, and its entries. The
 * order of draws is part of what a seed means: each draw is a statement of its own, since C leaves
 * the order of evaluation within one to the compiler.
 */
#include "generator.h"

#include "base/limits.h"

static const int64_t minute_ms = 60000;
static const int64_t hour_ms = 3600000;
static const int64_t day_ms = 86400000;

static void draw_shape(struct generator *g)
{
    struct shape *s = &g->shape;
    s->skus = 1 + below(g, 8);
    s->warehouses = 1 + below(g, 3);
    s->orders = one_of(g, 6, 60, 600);
    s->requests = one_of(g, 30, 1000, 100000);
    s->quantity = one_of(g, 2, 8, 40);
    s->stock = s->quantity * 20;
    s->lines = 1 + below(g, 6);
    s->batch = one_of(g, 1, 6, 30);
    s->reserve_percent = 45;
    s->stock_chance = one_of(g, 60, 200, 500);
    s->again_chance = one_of(g, 20, 100, 300);
    s->malformed_chance = one_of(g, 0, 5, 40);
    s->tick_chance = one_of(g, 20, 100, 300);
    s->jump_chance = one_of(g, 20, 150, 400);
    s->far_chance = one_of(g, 0, 2, 20);
    s->credit_chance = one_of(g, 0, 30, 200);
    s->reopen_chance = one_of(g, 0, 5, 100);
    s->reacquire_chance = one_of(g, 50, 250, 600);
    s->care_chance = one_of(g, 0, 100, 400);
    s->settings_chance = one_of(g, 0, 2, 20);
    s->users_chance = one_of(g, 0, 2, 40);
    s->backorder_chance = one_of(g, 0, 200, 700);
    s->step_ms = (int64_t[]){3, 1000, 10 * minute_ms, 5 * hour_ms}[below(g, 4)];
    s->ttl_ms = (int64_t[]){5, 30000, 2 * hour_ms, 7 * day_ms}[below(g, 4)];
    if (below(g, 4) == 0) { /* little is there, and much is sold */
        s->is_presale = true;
        s->backorder_chance = 900;
        s->ttl_ms = 30 * day_ms;
        s->stock_chance = 100;
        s->orders = 600;
        s->skus = 1 + below(g, 3);
    }
    if (below(g, 8) == 0) { /* a crowd */
        s->orders = 2000;
        s->batch = one_of(g, 40, 150, 300);
        s->ttl_ms = 100;
        s->step_ms = 3;
        s->jump_chance = 20;
        s->quantity = 2;
        s->stock = 4000;
        s->lines = 1 + below(g, 2);
        s->stock_chance = 20;
        s->again_chance = 20;
        s->leap_chance = 100;
        s->reserve_percent = 90;
    }
}

/* ---- time ---- */

static void pass_time(struct generator *g)
{
    if (chance(g, g->shape.leap_chance)) {
        g->time_ms += g->shape.ttl_ms + 1;
        return;
    }
    uint32_t known = g->moment_count < MOMENTS ? g->moment_count : MOMENTS;
    if (known != 0 && chance(g, g->shape.jump_chance)) {
        struct moment moment = g->moments[below(g, known)];
        int64_t moment_ms =
            moment.ms + (moment.hold ? g->credits_ms : 0) + (int64_t)below(g, 3) - 1;
        /* Far moments are for worlds in which days pass. */
        bool far = moment_ms - g->time_ms > 8 * day_ms;
        if (moment_ms > g->time_ms && (!far || chance(g, g->shape.far_chance))) {
            g->time_ms = moment_ms;
            return;
        }
    }
    if (chance(g, g->shape.far_chance)) {
        g->time_ms += (int64_t)below(g, 60) * day_ms;
    } else {
        g->time_ms += (int64_t)sim_random_below(&g->random, (uint64_t)g->shape.step_ms);
    }
}

/* Returns the size of a jump, or 0. */
static int64_t disturb_clocks(struct generator *g)
{
    const int64_t sizes_ms[] = {2 * minute_ms, 3 * hour_ms, 2 * day_ms, 120 * day_ms};
    struct ledger_entry_clocks *clocks = &g->clocks;
    int64_t size_ms = sizes_ms[below(g, 4)];
    size_ms += below(g, 100000);
    uint32_t event = below(g, 100);
    clocks->is_confirmed = event == 0;
    if (event < 5) { /* the new time is right, or the clocks are corrected at once */
        clocks->wall_offset_ms = event < 3 ? 0 : -size_ms;
        g->time_ms += size_ms;
        return size_ms;
    }
    if (event < 8) {
        clocks->wall_offset_ms = (int64_t[]){size_ms, -size_ms, 0}[event - 5];
    } else if (event < 20 && clocks->wall_offset_ms < 0) {
        clocks->rewound_ms -= clocks->wall_offset_ms;
        g->time_ms += clocks->wall_offset_ms;
        g->ledger_ms += clocks->wall_offset_ms;
        g->credits_ms += clocks->wall_offset_ms;
        clocks->wall_offset_ms = 0;
    }
    return 0;
}

struct sequence_entry *generator_next_entry(struct generator *g, struct sequence *sequence)
{
    uint64_t index = sequence->count != 0 ? sequence->entries[sequence->count - 1].index : 0;
    index += chance(g, 100) ? 2 : 1;
    g->time_ms -= g->sender_offset_ms;
    pass_time(g);
    int64_t jump_ms = g->has_wrong_clocks ? disturb_clocks(g) : 0;
    /* A new leader's clock may lie behind what its predecessor stamped. */
    int64_t stamp_ms = g->time_ms - (chance(g, 50) ? (int64_t)below(g, 5000) : 0);
    int64_t credit_ms = jump_ms;
    if (chance(g, g->shape.credit_chance)) {
        credit_ms = (int64_t)sim_random_below(&g->random, (uint64_t)(2 * g->shape.step_ms));
    }
    int64_t before_ms = g->ledger_ms;
    g->ledger_ms = stamp_ms > before_ms ? stamp_ms : before_ms;
    if (before_ms != 0) {
        int64_t passed_ms = g->ledger_ms - before_ms;
        g->credits_ms += credit_ms < passed_ms ? credit_ms : passed_ms;
    }
    struct sequence_entry *entry = sequence_add(sequence, index, stamp_ms, credit_ms);
    entry->reopen = chance(g, g->shape.reopen_chance);
    entry->clocks = g->clocks;
    if (g->has_wrong_clocks) {
        g->sender_offset_ms = chance(g, 700) ? g->clocks.wall_offset_ms : 0;
        g->time_ms += g->sender_offset_ms;
        if (chance(g, 30)) { /* a leader that has not applied any rewind yet */
            entry->time_ms += entry->clocks.rewound_ms;
            entry->clocks.rewound_ms = 0;
        }
    }
    return entry;
}

/* Most ledgers go by the newest rules from the beginning. */
static void raise_version(struct generator *g, struct sequence_entry *entry)
{
    const struct ledger_command command = {.kind = LEDGER_RAISE_VERSION, .version = LEDGER_VERSION};
    if (chance(g, 700)) {
        sequence_entry_add(entry, command_pool_add(g->pool, &command));
        g->authenticates = true;
    }
}

/* What is to be sold before it is there. */
static void promise(struct generator *g, struct sequence_entry *entry, uint32_t sku,
                    uint32_t warehouse)
{
    struct ledger_command command = {
        .kind = LEDGER_SET_POLICY,
        .request_id = generator_text(g, "presale", sku * 10 + warehouse),
        .sku = generator_sku(sku),
        .warehouse = warehouse,
        .has_backorder_limit = true,
        .backorder_limit = generator_units(g, g->shape.quantity * 100),
    };
    sequence_entry_add(entry, command_pool_add(g->pool, &command));
}

static void stock_up(struct generator *g, struct sequence_entry *entry)
{
    for (uint32_t sku = 0; sku < g->shape.skus; sku++) {
        for (uint32_t warehouse = 1; warehouse <= g->shape.warehouses; warehouse++) {
            if (chance(g, 100)) {
                continue; /* some are not there yet */
            }
            struct ledger_command command = {
                .kind = LEDGER_SET_STOCK,
                .request_id = generator_text(g, "first", sku * 10 + warehouse),
                .sku = generator_sku(sku),
                .warehouse = warehouse,
                .quantity =
                    generator_units(g, g->shape.stock + below(g, 2 * (uint64_t)g->shape.orders)),
            };
            command.quantity = g->shape.is_presale ? 0 : command.quantity;
            sequence_entry_add(entry, command_pool_add(g->pool, &command));
            if (g->shape.is_presale) {
                promise(g, entry, sku, warehouse);
            }
        }
    }
}

static bool is_wide(uint64_t seed)
{
    return seed % 200 == 199;
}

static bool is_campaign(uint64_t seed)
{
    return seed % 100 == 58;
}

static void make_world(struct generator *g, struct sequence *sequence, uint64_t seed,
                       uint32_t commands)
{
    if (is_wide(seed)) {
        generator_make_wide(g, sequence);
        return;
    }
    if (seed % 100 == 7) {
        generator_make_short(g, sequence, commands);
        return;
    }
    if (is_campaign(seed)) {
        generator_make_campaign(g, sequence);
        return;
    }
    if (seed % 50 == 17) {
        generator_make_second(g, sequence, commands);
        return;
    }
    if (seed % 100 == 27) {
        generator_make_returns(g, sequence, commands);
        return;
    }
    if (seed % 10 == 4) {
        generator_make_late(g, sequence, commands, seed % 40 == 34, true);
        return;
    }
    if (seed % 10 == 6 || seed % 20 == 12) {
        generator_make_late(g, sequence, commands, seed % 40 == 32, false);
        return;
    }
    draw_shape(g);
    if (seed % 10 == 3) { /* a world in which one line may be all that a stock can have */
        g->unit = LIMIT_QUANTITY / g->shape.quantity;
    }
    if (g->shape.is_presale && seed % 3 != 0) { /* more wait than an entry can serve */
        sequence->entry_lines = seed % 3 == 1 ? 20 : 50;
    }
    raise_version(g, generator_next_entry(g, sequence));
    g->has_wrong_clocks = g->authenticates && seed % 4 == 1;
    g->shape.late_chance = seed % 2 == 0 ? 0 : g->authenticates ? 500 : 30;
    if (g->authenticates && seed % 3 == 0) {
        g->allocation.skus = g->shape.skus;
        g->allocation.warehouses = g->shape.warehouses;
        g->allocation.line_units = g->shape.quantity;
        g->allocation.level_units = g->shape.stock + (2 * g->shape.orders);
        g->allocation.period_ms = 40 * g->shape.step_ms;
    }
    stock_up(g, generator_next_entry(g, sequence));
    uint64_t made = sequence->entries[1].count;
    while (made < commands) {
        struct sequence_entry *entry = generator_next_entry(g, sequence);
        uint32_t count = chance(g, g->shape.tick_chance) ? 0 : 1 + below(g, g->shape.batch);
        for (uint32_t i = 0; i < count; i++) {
            sequence_entry_add(entry, generator_command(g));
        }
        made += count;
    }
    for (uint32_t i = 0; i < 6; i++) { /* all that is left comes to its end */
        g->time_ms += (int64_t[]){2 * hour_ms, 8 * day_ms, 0, 60 * day_ms, 40 * day_ms, 0}[i];
        generator_next_entry(g, sequence);
    }
}

/* Sets the flags of ledger version 8 on some commands of a finished world, and rarely before the
 * raise. A retry draws anew, because it is not compared by them. */
static void add_overrides(struct sequence *sequence, struct command_pool *pool, uint64_t seed)
{
    struct generator g = {.random = {seed ^ UINT64_C(0x8888888888888888)}};
    unsigned permille = 5;
    for (uint32_t i = 0; i < sequence->count; i++) {
        const struct sequence_entry *entry = &sequence->entries[i];
        for (uint32_t k = 0; k < entry->count; k++) {
            const struct ledger_command *command = entry->commands[k];
            bool is_set = command->kind == LEDGER_SET_STOCK;
            if (command->kind == LEDGER_RAISE_VERSION && command->version >= 8) {
                permille = 550;
            } else if ((is_set || command->kind == LEDGER_SHIP_TRANSFER) && chance(&g, permille)) {
                struct ledger_command *flagged = command_pool_add(pool, command);
                flagged->reactivate = is_set;
                flagged->reuse_id = !is_set;
                entry->commands[k] = flagged;
            }
        }
    }
}

static void generate(struct sequence *sequence, struct command_pool *pool, uint64_t seed,
                     uint32_t commands, bool is_for_model)
{
    struct generator g = {
        .random = {seed},
        .late_random = {~seed},
        .allocation = {.random = {seed ^ UINT64_C(0x5555555555555555)},
                       .rare_channel_chance = seed % 7 == 0 ? 900 : 20},
        .settings = ledger_settings_default(),
        .pool = pool,
        .unit = 1,
        .time_ms = INT64_C(1000000000000), /* as the fixture of tests/unit/ledger begins */
    };
    make_world(&g, sequence, seed, commands);
    add_overrides(sequence, pool, seed);
    if (seed >= FIRST_SEED_WITH_LOTS && !is_wide(seed)) {
        generator_add_lots(&g, sequence, is_campaign(seed), is_for_model);
    }
}

void generate_sequence(struct sequence *sequence, struct command_pool *pool, uint64_t seed,
                       uint32_t commands)
{
    generate(sequence, pool, seed, commands, true);
}

void generate_sequence_without_model(struct sequence *sequence, struct command_pool *pool,
                                     uint64_t seed, uint32_t commands)
{
    generate(sequence, pool, seed, commands, false);
}
