/*
 * main.c - runs random shops (shop.h) and compares their stock levels with their shelves.
 *
 *   shelf-model [--seed S] [--actions N] [--version-3] [--punctual] [--expect-mismatch]
 *
 * Each seed is a new shop with a new ledger. --version-3 reports without as_of and occurred_at, and
 * with --punctual no report is late. Exit status: 0 passed, 1 failed, 2 wrong usage.
 */
#include <getopt.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "shop.h"

enum {
    ACTIONS_PER_SHOP = 2000,
    /* A ledger that refused whatever is difficult would otherwise pass. */
    MAX_RETRIED_PERCENT = 3,
    MAX_REFUSED_PERCENT = 1,
    MAX_EXCUSED_PERCENT = 10,
};

struct options {
    uint64_t seed;
    uint64_t actions;
    bool version_3;
    bool punctual;
    bool expect_mismatch;
};

static void open_shop(struct shop *shop)
{
    static const char *const skus[SKUS] = {"mug", "tea", "pot"};
    struct ledger_command raise = {.kind = LEDGER_RAISE_VERSION,
                                   .version = shop->has_version_4 ? LEDGER_VERSION : 3};
    struct ledger_command approvals = {
        .kind = LEDGER_CHANGE_SETTINGS,
        .has_largest_adjustment = true,
        .has_larger_adjustments_wait = true,
        .settings = {.largest_adjustment = 8, .larger_adjustments_wait = 1}};
    shop_send(shop, NULL, &raise);
    shop->usual_units = shop_chance(shop, 25) ? 15 : 60; /* some shops often run out */
    for (uint32_t i = 0; i < SHELVES; i++) {
        struct shelf *shelf = &shop->shelves[i];
        *shelf = (struct shelf){.sku = bytes_of_string(skus[i % SKUS]),
                                .warehouse = 1 + i / SKUS,
                                .units[GOOD] = shop->usual_units};
        shop_take_stock(shop, shelf);
    }
    if (shop_chance(shop, 50)) {
        shop_send(shop, NULL, &approvals);
    }
}

/* All reports have arrived, and all orders have left. */
static bool compare_shelf(struct shop *shop, struct shelf *shelf)
{
    if (shelf->marks_unknown ||
        (shelf->observed_ms < shelf->unknown_ms && shelf->agreed_ms < shelf->unknown_ms)) {
        shop->totals->excused++;
        if (shelf->marks_unknown) {
            shop_take_stock(shop, shelf);
        }
        return true;
    }
    struct stock_record stock = shop_stock_level(shop, shelf);
    shop->totals->compared++;
    if (stock.on_hand == shelf_total(shelf) && stock.damaged == shelf->units[DAMAGED] &&
        stock.inspection == shelf->units[INSPECTION] && stock.reserved == 0 &&
        stock.confirmed == 0) {
        buffer_clear(&shelf->diary);
        return true;
    }
    fwrite(shelf->diary.data, 1, shelf->diary.len, stdout);
    printf("%.*s@%" PRIu32 " (total, damaged, inspection, reserved, confirmed): the shelf has "
           "%" PRId64 ", %" PRId64 ", %" PRId64 ", 0, 0; the ledger has %" PRId64 ", %" PRId64
           ", %" PRId64 ", %" PRId64 ", %" PRId64 "\n",
           (int)shelf->sku.len, (const char *)shelf->sku.data, shelf->warehouse, shelf_total(shelf),
           shelf->units[DAMAGED], shelf->units[INSPECTION], stock.on_hand, stock.damaged,
           stock.inspection, stock.reserved, stock.confirmed);
    return false;
}

/* A later observation repairs a wrong level, so the periods between comparisons are short. */
static bool run_period(struct shop *shop)
{
    for (int64_t left = shop_draw(shop, 10, 80); left > 0; left--) {
        shop_run_until(shop, shop->now_ms + shop_draw(shop, 1, MINUTE_MS));
        shop_act(shop);
        shop_run_until(shop, shop->now_ms);
    }
    shop_run_until(shop, INT64_MAX);
    for (uint32_t i = 0; i < SHELVES; i++) {
        if (!compare_shelf(shop, &shop->shelves[i])) {
            return false;
        }
    }
    return true;
}

static bool passes_audit(struct memory_store *store)
{
    struct ledger_audit *audit = memory_alloc(sizeof *audit);
    struct error error;
    bool is_read = ledger_audit_run(memory_store_interface(store), audit, &error);
    bool passes = is_read && audit->violation_count == 0;
    if (!passes) {
        printf("audit: %s\n", is_read ? audit->violations[0] : error.text);
    }
    free(audit);
    return passes;
}

enum outcome { EQUAL, MISMATCH, BROKEN };

static enum outcome run_shop(const struct options *options, uint64_t seed, struct totals *totals)
{
    struct memory_store *store = memory_store_new();
    struct error error;
    struct shop shop = {
        .has_version_4 = !options->version_3,
        .delay_ms = options->punctual ? 0 : (seed % 2 == 0 ? 3 : 10) * MINUTE_MS,
        .random = {seed},
        .now_ms = INT64_C(1000000000000),
        .totals = totals,
        .pool = command_pool_new(),
        .ledger = ledger_open(memory_store_interface(store), &error),
    };
    bool is_equal = true;
    open_shop(&shop);
    for (uint64_t end = totals->actions + ACTIONS_PER_SHOP; is_equal && totals->actions < end;) {
        is_equal = run_period(&shop);
    }
    enum outcome outcome = !passes_audit(store) ? BROKEN : is_equal ? EQUAL : MISMATCH;
    for (uint32_t i = 0; i < SHELVES; i++) {
        buffer_free(&shop.shelves[i].diary);
    }
    ledger_close(shop.ledger);
    command_pool_free(shop.pool);
    memory_store_free(store);
    return outcome;
}

static bool is_within(const char *what, uint64_t part, uint64_t whole, unsigned max_percent)
{
    bool within = 100 * part <= max_percent * whole;
    printf("%s: %" PRIu64 " of %" PRIu64 " (%.2f %%, %s %u %%)\n", what, part, whole,
           100.0 * (double)part / (double)whole, within ? "limit" : "ABOVE THE LIMIT of",
           max_percent);
    return within;
}

static bool summarize(const struct totals *totals)
{
    printf("%" PRIu64 " actions, %" PRIu64 " reports, %" PRIu64 " duplicates, %" PRIu64
           " approvals, %" PRIu64 " superseded reports; %" PRIu64
           " stock levels equal their shelves\n",
           totals->actions, totals->reports, totals->duplicates, totals->approvals,
           totals->superseded, totals->compared);
    bool few_retried = is_within("reports refused at first", totals->retried, totals->reports,
                                 MAX_RETRIED_PERCENT);
    bool few_refused = is_within("reports refused for good", totals->refused, totals->reports,
                                 MAX_REFUSED_PERCENT);
    bool few_excused = is_within("stock levels excused", totals->excused,
                                 totals->excused + totals->compared, MAX_EXCUSED_PERCENT);
    return few_retried && few_refused && few_excused && totals->approvals != 0;
}

static bool read_options(int argc, char **argv, struct options *options)
{
    static const struct option names[] = {
        {"seed", required_argument, NULL, 's'},      {"actions", required_argument, NULL, 'a'},
        {"version-3", no_argument, NULL, '3'},       {"punctual", no_argument, NULL, 'p'},
        {"expect-mismatch", no_argument, NULL, 'm'}, {NULL, 0, NULL, 0},
    };
    int name;
    while ((name = getopt_long(argc, argv, "", names, NULL)) != -1) {
        char *end = NULL;
        if (name == 's' || name == 'a') {
            *(name == 's' ? &options->seed : &options->actions) = strtoull(optarg, &end, 10);
        }
        if (name == '?' || (end != NULL && (end == optarg || *end != '\0'))) {
            return false;
        }
        options->version_3 |= name == '3';
        options->punctual |= name == 'p';
        options->expect_mismatch |= name == 'm';
    }
    return optind == argc && options->actions != 0;
}

int main(int argc, char **argv)
{
    struct options options = {.seed = 1, .actions = 100000};
    struct totals totals = {0};
    if (!read_options(argc, argv, &options)) {
        fprintf(stderr, "usage: shelf-model [--seed S] [--actions N] [--version-3] [--punctual] "
                        "[--expect-mismatch]\n");
        return 2;
    }
    for (uint64_t seed = options.seed; totals.actions < options.actions; seed++) {
        enum outcome outcome = run_shop(&options, seed, &totals);
        if (outcome != EQUAL) {
            printf("seed %" PRIu64 " failed after %" PRIu64 " actions\n", seed, totals.actions);
            return outcome == MISMATCH && options.expect_mismatch ? 0 : 1;
        }
    }
    return summarize(&totals) && !options.expect_mismatch ? 0 : 1;
}
