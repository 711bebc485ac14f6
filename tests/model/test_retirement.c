/*
 * test_retirement.c - once a SKU is retired everywhere, no command but a reactivation makes a unit
 * of it available. Runs the generated worlds at the newest ledger version, without that flag.
 *
 *   test_retirement [SEEDS]
 */
#include "cmocka_test.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "generate.h"
#include "generator.h"
#include "ledger/ledger.h"
#include "memory_store.h"
#include "records/key.h"

enum { COMMANDS = 1000, SKUS = 4, MAX_LEVELS = 4096, UNUSED_WAREHOUSE = 77 };

static uint64_t seed_count = 40;
/* What happened after the retirement, in all worlds. */
static uint64_t successes[LEDGER_FIRST_INTERNAL_KIND];
static uint64_t new_levels;

struct world {
    uint64_t seed;
    struct command_pool *pool;
    struct memory_store *store;
    struct ledger *ledger;
    uint64_t index;
    struct sequence_entry entry; /* the one that is applied */
    bool is_retired;
};

static void count_success(void *context, uint32_t position, const struct ledger_result *result)
{
    const struct world *world = context;
    enum ledger_command_kind kind = world->entry.commands[position]->kind;
    if (world->is_retired && kind < LEDGER_FIRST_INTERNAL_KIND) {
        successes[kind] += result->verdict == LEDGER_OK && !result->replayed;
    }
}

static void apply(struct world *world, struct sequence_entry entry)
{
    struct buffer encoded = {0};
    struct error error;
    world->entry = entry;
    sequence_entry_encode(&entry, &encoded);
    if (!ledger_apply(world->ledger, ++world->index, buffer_bytes(&encoded), count_success, world,
                      &error)) {
        fail_msg("seed %" PRIu64 ": %s", world->seed, error.text);
    }
    buffer_free(&encoded);
}

/* Applies one command at the time of the last entry. */
static void execute(struct world *world, struct ledger_command command)
{
    char id[32];
    snprintf(id, sizeof id, "extra-%" PRIu64, world->index);
    command.request_id = command.sku.len != 0 ? bytes_of_string(id) : (struct bytes){0};
    struct sequence_entry entry = world->entry;
    entry.credit_ms = 0;
    entry.commands = (const struct ledger_command *[]){&command};
    entry.count = 1;
    apply(world, entry);
}

struct levels {
    uint32_t count;
    struct {
        struct stock_key key;
        struct stock_record record;
    } items[MAX_LEVELS];
};

static bool add_level(void *context, struct bytes key, struct bytes value)
{
    struct levels *levels = context;
    struct stock_key level;
    struct error error;
    assert_true(ledger_key_read_stock(key, &level));
    for (uint32_t i = 0; i < SKUS; i++) {
        if (bytes_equal(level.sku, generator_sku(i))) {
            assert_true(levels->count < MAX_LEVELS);
            levels->items[levels->count].key =
                (struct stock_key){generator_sku(i), level.warehouse};
            assert_true(stock_record_decode(value, &levels->items[levels->count++].record, &error));
        }
    }
    return true;
}

/* Returns the stock levels of the SKUs that the test retires. Valid until the next call. */
static const struct levels *list_levels(const struct world *world)
{
    static struct levels levels;
    struct error error;
    const struct ledger_store store = memory_store_interface(world->store);
    levels.count = 0;
    assert_true(store.ops->scan(store.store, LEDGER_KIND_STOCK, (struct bytes){0},
                                (struct bytes){0}, add_level, &levels, &error));
    return &levels;
}

/* Returns the number of retired stock levels. */
static uint32_t retire_everywhere(struct world *world)
{
    for (uint32_t i = 0; i < SKUS; i++) { /* a SKU without stock levels cannot be retired */
        execute(world, (struct ledger_command){.kind = LEDGER_SET_STOCK,
                                               .sku = generator_sku(i),
                                               .warehouse = UNUSED_WAREHOUSE});
    }
    const struct levels *levels = list_levels(world);
    for (uint32_t i = 0; i < levels->count; i++) {
        execute(world, (struct ledger_command){.kind = LEDGER_RETIRE_SKU,
                                               .sku = levels->items[i].key.sku,
                                               .warehouse = levels->items[i].key.warehouse});
    }
    world->is_retired = true;
    return levels->count;
}

static void check_off_sale(const struct world *world)
{
    const struct levels *levels = list_levels(world);
    for (uint32_t i = 0; i < levels->count; i++) {
        const struct stock_record *stock = &levels->items[i].record;
        if (!stock->retired || stock_available_if_enabled(stock) != 0) {
            fail_msg("seed %" PRIu64 ", entry %" PRIu64 ": " STOCK_KEY_FORMAT " is on sale",
                     world->seed, world->entry.index, STOCK_KEY_ARGUMENTS(levels->items[i].key));
        }
    }
}

static void remove_reactivations(const struct world *world, const struct sequence_entry *entry)
{
    for (uint32_t i = 0; i < entry->count; i++) {
        if (entry->commands[i]->reactivate) {
            struct ledger_command *plain = command_pool_add(world->pool, entry->commands[i]);
            plain->reactivate = false;
            entry->commands[i] = plain;
        }
    }
}

/* With an early retirement, the world creates all its stock levels afterwards. With a late one, it
 * has open orders, transfers, counts and pending adjustments. */
static void run_world(uint64_t seed, bool retires_early)
{
    struct sequence sequence = {0};
    struct error error;
    struct world world = {.seed = seed, .pool = command_pool_new(), .store = memory_store_new()};
    world.ledger = ledger_open(memory_store_interface(world.store), &error);
    generate_sequence_without_model(&sequence, world.pool, seed, COMMANDS);
    world.entry.time_ms = sequence.entries[0].time_ms;
    execute(&world,
            (struct ledger_command){.kind = LEDGER_RAISE_VERSION, .version = LEDGER_VERSION});
    uint32_t retired_levels = 0;
    for (uint32_t i = 0; i < sequence.count; i++) {
        if (i == (retires_early ? 0 : sequence.count / 3)) {
            retired_levels = retire_everywhere(&world);
        }
        remove_reactivations(&world, &sequence.entries[i]);
        apply(&world, sequence.entries[i]);
        if (world.is_retired) {
            check_off_sale(&world);
        }
    }
    new_levels += list_levels(&world)->count - retired_levels;
    ledger_close(world.ledger);
    sequence_free(&sequence);
    memory_store_free(world.store);
    command_pool_free(world.pool);
}

static void no_unit_of_a_retired_sku_is_ever_available(void **)
{
    for (uint64_t i = 0; i < seed_count; i++) {
        run_world(FIRST_SEED_WITH_LOTS + i, true);
        run_world(FIRST_SEED_WITH_LOTS + i, false);
    }
    uint64_t total = 0;
    for (unsigned kind = 0; kind < LEDGER_FIRST_INTERNAL_KIND; kind++) {
        if (ledger_command_row(kind) != nullptr && successes[kind] == 0) {
            fail_msg("no %s succeeded after the retirement", ledger_command_row(kind)->name);
        }
        total += successes[kind];
    }
    print_message("# %" PRIu64 " commands succeeded, and created %" PRIu64 " stock levels\n", total,
                  new_levels);
    assert_true(new_levels >= seed_count);
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(no_unit_of_a_retired_sku_is_ever_available)};
    if (argc == 2) {
        seed_count = strtoull(argv[1], nullptr, 10);
    }
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
