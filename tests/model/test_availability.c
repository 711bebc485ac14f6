/*
 * test_availability.c - after random commands, the availability read equals what a Reserve with
 * FILL_UNITS grants in a copy of the ledger, at the same ledger time. Its backorderable units, and
 * the shortages of CheckStock, are exact: Reserve grants that many units, and refuses one more.
 *
 *   test_availability [SEEDS]
 */
#include "cmocka_test.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "generate.h"
#include "generator.h"
#include "ledger/allocation.h"
#include "memory_store.h"

enum { COMMANDS = 1000, PROBE_EVERY = 15, SKUS = 4, WAREHOUSES = 3 };
enum {
    QUOTAS,
    BLOCKED_LOTS,
    SAFETY_STOCK,
    BACKORDERS,
    DISABLED,
    GRANTED,
    BACKORDERABLE,
    SHORT,
    SHORT_ELSEWHERE,
    SHORT_BY_LIMIT,
    SITUATIONS
};

static uint64_t seed_count = 40;
static uint64_t seen[SITUATIONS];

static void note_situations(struct ledger *ledger, struct bytes sku, const struct pool_record *pool)
{
    for (uint32_t i = 0; i < pool->count; i++) {
        struct stock_record stock;
        struct error error;
        bool found;
        assert_true(ledger_get_stock(ledger, sku, pool->warehouses[i], &stock, &found, &error));
        seen[QUOTAS] += stock.quota_remaining > 0;
        seen[BLOCKED_LOTS] += stock.blocked + stock.short_dated > 0;
        seen[SAFETY_STOCK] += stock.safety_stock > 0;
        seen[BACKORDERS] += stock.backordered > 0;
        seen[DISABLED] += found && stock.disabled;
    }
}

struct grant {
    enum ledger_verdict verdict;
    int64_t units;
};

static void take_grant(void *context, uint32_t position, const struct ledger_result *result)
{
    struct grant *grant = context;
    (void)position;
    *grant = (struct grant){.verdict = result->verdict};
    for (uint32_t i = 0; i < result->placed_line_count; i++) {
        grant->units += result->placed_lines[i].quantity;
    }
}

/* Applies an entry without advancing ledger time. `command` may be NULL. */
static struct grant apply(struct ledger *ledger, uint64_t *index,
                          const struct ledger_command *command)
{
    const struct sequence_entry entry = {
        .time_ms = ledger_time_ms(ledger), .commands = &command, .count = command != NULL};
    struct buffer encoded = {0};
    struct grant grant = {0};
    struct error error;
    sequence_entry_encode(&entry, &encoded);
    assert_true(ledger_apply(ledger, ++*index, buffer_bytes(&encoded), take_grant, &grant, &error));
    buffer_free(&encoded);
    return grant;
}

/* Returns whether a Reserve for that many units of the command's only SKU succeeds. It runs in a
 * copy of the store. */
static bool grants(const struct memory_store *store, uint64_t index, struct ledger_command reserve,
                   int64_t units)
{
    struct memory_store *copy = memory_store_copy(store);
    struct error error;
    struct ledger *ledger = ledger_open(memory_store_interface(copy), &error);
    const struct ledger_line line = {reserve.lines[0].sku, 0, units};
    reserve.lines = &line;
    bool is_granted = apply(ledger, &index, &reserve).verdict == LEDGER_OK;
    ledger_close(ledger);
    memory_store_free(copy);
    return is_granted;
}

static bool is_largest_grant(const struct memory_store *store, uint64_t index,
                             const struct ledger_command *reserve, int64_t units)
{
    return (units == 0 || grants(store, index, *reserve, units)) &&
           (units == LIMIT_QUANTITY || !grants(store, index, *reserve, units + 1));
}

static void take_shortage(void *user, struct bytes sku, int64_t requested, int64_t available)
{
    (void)sku;
    assert_int_equal(requested, LIMIT_QUANTITY);
    *(int64_t *)user = available;
}

/* Returns whether CheckStock reports the largest grant, for random options of the Reserve. */
static bool has_exact_shortage(struct ledger *ledger, const struct memory_store *store,
                               uint64_t index, struct ledger_command reserve, struct generator *g)
{
    const struct purchase_limit limit = {.key = BYTES_LITERAL("?buyer"),
                                         .maximum = 1 + below(g, 5),
                                         .until_ms = ledger_time_ms(ledger) + 60000};
    struct buffer limits = {0};
    if (below(g, 4) == 0) {
        purchase_limit_write(&limits, &limit);
    }
    reserve.purchase_limits = buffer_bytes(&limits);
    reserve.allow_backorder = below(g, 2) == 0;
    reserve.split_lines = below(g, 2) == 0;
    struct ledger_result result;
    struct error error;
    int64_t units = LIMIT_QUANTITY;
    assert_true(
        ledger_check_stock_shortages(ledger, &reserve, &result, take_shortage, &units, &error));
    seen[SHORT] += units > 0 && units < LIMIT_QUANTITY;
    seen[SHORT_ELSEWHERE] +=
        result.failed_line_count > 0 && units > result.failed_lines[0].available;
    seen[SHORT_BY_LIMIT] += limits.len != 0 && units == limit.maximum;
    bool is_exact = is_largest_grant(store, index, &reserve, units);
    buffer_free(&limits);
    return is_exact;
}

static void probe_sku(struct ledger *ledger, const struct memory_store *store, uint64_t *index,
                      uint32_t sku, struct generator *g, uint64_t seed)
{
    static const char *const channels[] = {"", "app", "web", "App"};
    const char id[] = {'?', (char)('a' + sku), '\0'};
    const struct ledger_line line = {generator_sku(sku), 0, LIMIT_QUANTITY};
    struct ledger_command reserve = {.kind = LEDGER_RESERVE,
                                     .request_id = bytes_of_string(id),
                                     .order_id = bytes_of_string(id),
                                     .lines = &line,
                                     .line_count = 1,
                                     .channel = bytes_of_string(channels[below(g, 4)]),
                                     .fill = LEDGER_FILL_UNITS};
    struct pool_record pool = {.count = 1 + below(g, WAREHOUSES)};
    uint32_t first = below(g, WAREHOUSES);
    for (uint32_t i = 0; i < pool.count; i++) {
        pool.warehouses[i] = 1 + ((first + i) % WAREHOUSES);
        reserve.sources.warehouses[reserve.sources.count++] = pool.warehouses[i];
    }
    int64_t backorderable;
    struct availability_query query = {
        .warehouses = &pool, .channel = reserve.channel, .backorderable = &backorderable};
    struct error error;
    int64_t units;
    bool is_known;
    note_situations(ledger, line.sku, &pool);
    assert_true(ledger_get_availability(ledger, &query, line.sku, &units, &is_known, &error));
    struct ledger_command whole = reserve;
    whole.fill = LEDGER_FILL_ALL;
    if (!has_exact_shortage(ledger, store, *index, whole, g)) {
        fail_msg("seed %" PRIu64 ", entry %" PRIu64 ": the shortage is wrong", seed, *index);
    }
    whole.allow_backorder = whole.split_lines = true;
    if (!is_largest_grant(store, *index, &whole, units + backorderable)) {
        fail_msg("seed %" PRIu64 ", entry %" PRIu64 ": %" PRId64 " backorderable is wrong", seed,
                 *index, backorderable);
    }
    seen[BACKORDERABLE] += backorderable > 0;
    const struct grant grant = apply(ledger, index, &reserve);
    if (units != grant.units || (!is_known && grant.verdict != LEDGER_SKU_NOT_FOUND)) {
        fail_msg("seed %" PRIu64 ", entry %" PRIu64 ": %" PRId64
                 " available, but Reserve granted %" PRId64 " (%s)",
                 seed, *index, units, grant.units, ledger_verdict_name(grant.verdict));
    }
    seen[GRANTED] += units > 0;
}

static void probe(const struct memory_store *store, uint64_t index, uint64_t seed)
{
    const struct ledger_command allow_lines = {.kind = LEDGER_CHANGE_SETTINGS,
                                               .request_id = BYTES_LITERAL("?settings"),
                                               .has_most_lines = true,
                                               .settings.most_lines = WAREHOUSES};
    struct generator g = {.random = {seed ^ (index << 32)}};
    struct memory_store *copy = memory_store_copy(store);
    struct error error;
    struct ledger *ledger = ledger_open(memory_store_interface(copy), &error);
    assert_non_null(ledger);
    assert_int_equal(apply(ledger, &index, &allow_lines).verdict, LEDGER_OK);
    /* Overdue holds must not expire between the read and the Reserve. */
    while (ledger_next_due_ms(ledger) <= ledger_time_ms(ledger)) {
        apply(ledger, &index, NULL);
    }
    for (uint32_t sku = 0; sku < SKUS; sku++) {
        probe_sku(ledger, copy, &index, sku, &g, seed);
    }
    ledger_close(ledger);
    memory_store_free(copy);
}

static void run_seed(uint64_t seed)
{
    struct command_pool *pool = command_pool_new();
    struct memory_store *store = memory_store_new();
    struct sequence sequence = {0};
    struct buffer encoded = {0};
    struct error error;
    struct ledger *ledger = ledger_open(memory_store_interface(store), &error);
    generate_sequence_without_model(&sequence, pool, seed, COMMANDS);
    for (uint32_t i = 0; i < sequence.count; i++) {
        const struct sequence_entry *entry = &sequence.entries[i];
        buffer_clear(&encoded);
        sequence_entry_encode(entry, &encoded);
        assert_true(ledger_apply(ledger, entry->index, buffer_bytes(&encoded), NULL, NULL, &error));
        if (i % PROBE_EVERY == 0 && ledger_version(ledger) == LEDGER_VERSION) {
            probe(store, entry->index, seed);
        }
    }
    ledger_close(ledger);
    buffer_free(&encoded);
    sequence_free(&sequence);
    memory_store_free(store);
    command_pool_free(pool);
}

static void the_read_equals_what_reserve_grants(void **state)
{
    (void)state;
    for (uint64_t i = 0; i < seed_count; i++) {
        run_seed(FIRST_SEED_WITH_LOTS + i);
    }
    for (int i = 0; i < SITUATIONS; i++) {
        if (seen[i] < seed_count) {
            fail_msg("situation %d occurred only %" PRIu64 " times", i, seen[i]);
        }
    }
}

enum { CART_LINES = LIMIT_LINES, SKU_BYTES = 8, CART_MAXIMUM = 5, MAX_SLOWDOWN = 30 };

/* The cart holds one unit of each SKU, and the limit allows no more than CART_MAXIMUM. */
static void check_cart_shortage(void *user, struct bytes sku, int64_t requested, int64_t available)
{
    uint32_t *position = user;
    char expected[SKU_BYTES];
    snprintf(expected, sizeof expected, "%" PRIu32, *position);
    assert_true(bytes_equal(sku, (struct bytes){(const uint8_t *)expected, strlen(expected)}));
    assert_int_equal(requested, 100);
    uint32_t on_hand = 1 + (*position % 7);
    assert_int_equal(available, on_hand < CART_MAXIMUM ? on_hand : CART_MAXIMUM);
    ++*position;
}

/* Compares processor times within one run. Walking the cart for each SKU is over 100 times slower.
 */
static void shortages_of_a_large_cart_take_linear_time(void **state)
{
    (void)state;
    static char skus[CART_LINES][SKU_BYTES];
    static struct ledger_line lines[CART_LINES];
    struct memory_store *store = memory_store_new();
    struct error error;
    struct ledger *ledger = ledger_open(memory_store_interface(store), &error);
    uint64_t index = 0;
    struct ledger_command command = {.kind = LEDGER_RAISE_VERSION, .version = LEDGER_VERSION};
    assert_int_equal(apply(ledger, &index, &command).verdict, LEDGER_OK);
    for (uint32_t i = 0; i < CART_LINES; i++) {
        snprintf(skus[i], sizeof skus[i], "%" PRIu32, i);
        lines[i] = (struct ledger_line){{(const uint8_t *)skus[i], strlen(skus[i])}, 0, 1};
        command = (struct ledger_command){.kind = LEDGER_SET_STOCK,
                                          .request_id = lines[i].sku,
                                          .sku = lines[i].sku,
                                          .warehouse = 1,
                                          .quantity = 1 + (i % 7)};
        assert_int_equal(apply(ledger, &index, &command).verdict, LEDGER_OK);
    }
    command = (struct ledger_command){.kind = LEDGER_RESERVE,
                                      .order_id = BYTES_LITERAL("cart"),
                                      .lines = lines,
                                      .line_count = CART_LINES};
    assert_int_equal(apply(ledger, &index, &command).verdict, LEDGER_OK);

    const struct purchase_limit limit = {.key = BYTES_LITERAL("buyer"),
                                         .maximum = CART_MAXIMUM,
                                         .until_ms = ledger_time_ms(ledger) + 60000};
    struct buffer limits = {0};
    purchase_limit_write(&limits, &limit);
    command.purchase_limits = buffer_bytes(&limits);
    command.replaces = command.order_id;
    command.order_id = (struct bytes){0};
    for (uint32_t i = 0; i < CART_LINES; i++) {
        lines[i].quantity = 100;
    }
    struct ledger_result result;
    uint32_t shortages = 0;
    clock_t start = clock();
    assert_true(ledger_check_stock(ledger, &command, &result, &error));
    clock_t without = clock() - start;
    start = clock();
    assert_true(ledger_check_stock_shortages(ledger, &command, &result, check_cart_shortage,
                                             &shortages, &error));
    clock_t with = clock() - start;
    print_message("# shortages take %.1f times as long\n", (double)with / (double)without);
    assert_int_equal(shortages, CART_LINES);
    assert_true(with < MAX_SLOWDOWN * without);
    buffer_free(&limits);
    ledger_close(ledger);
    memory_store_free(store);
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_read_equals_what_reserve_grants),
        cmocka_unit_test(shortages_of_a_large_cart_take_linear_time)};
    if (argc == 2) {
        seed_count = strtoull(argv[1], NULL, 10);
    }
    return cmocka_run_group_tests(tests, NULL, NULL);
}
