/*
 * test_lot_sequences.c - properties that hold for any sequence of commands with lots. The sequences
 * are random, with fixed seeds. An argument sets their number, and a second one prints the steps.
 */
#include "fixture.h"

#include <stdio.h>
#include <stdlib.h>

#include "random_commands.h"
#include "script_answer.h"

#define COUNT(array) (uint32_t)(sizeof(array) / sizeof *(array))

static int sequence_count = 40;
static bool prints_steps;

/* Copies the pattern, and replaces each (a|b|c) with one of its alternatives. */
static struct text expand(struct random_commands *random, const char *pattern)
{
    struct text step = {0};
    for (const char *at = pattern; *at != '\0'; at++) {
        const char *chosen = at;
        if (*at != '(') {
            text_add(&step, "%c", *at);
            continue;
        }
        for (uint32_t seen = 1; *at != ')'; seen++, at += 1 + strcspn(at + 1, "|)")) {
            chosen = random_below(random, seen) == 0 ? at + 1 : chosen;
        }
        text_add(&step, "%.*s", (int)strcspn(chosen, "|)"), chosen);
    }
    if (prints_steps) {
        fprintf(stderr, "%s\n", step.data);
    }
    return step;
}

/* ---- rollback, restarts and interruptions ---- */

/* The SKU A never has lots. Its line comes first, so it is written before any lot is booked. */
#define UNITS "(1|1|2|2|3|3|4|5|8|9007199254740980)"
#define LINES " (|A=1) B(||@2)=" UNITS
#define LOTS  " (|||lot=B/K|lot=B/L|lot=B/M|lot=B/K:1 lot=B/L|lot=B/L:1|lot=B/N)"
#define FOUND " (||by-lot|lot=B/K:4 lot=B/L:4|lot=B/L:2 lot=B/M:6|lot=B/K:8|lot=B/N:3:2h)"
#define LATE  " (||||occurred=-1m|occurred=-20m|occurred=-2h)"
#define FORCE " (||force)"
#define ORDER " o(1|2|3|4|5|6|7|8)"
#define INTO  " (||||as=damaged|discard|into=2)"

static const char *const any_step[] = {
    "adjust B(||@2) (+|+|-)" UNITS LOTS LATE FORCE " actor=tom",
    "set B(||@2) (8|9|12|20|9007199254740980)" FOUND " (|as-of=-5m|as-of=0s) (|import=i|import=j)"
    " (|||damaged=2) actor=tom",
    "set B (0|3|12) (|net-unsellable) (||net-confirmed) (|as-of=-5m) (|import=k) actor=tom",
    "set A (50|51) import=(i|j)",
    "undo (i|j|k) (||dry-run) actor=tom",
    "complete (i|j) as-of=-1m",
    "approve (1|2|3) actor=mia",
    "mark B " UNITS " (as=damaged|as=inspection|from=damaged as=sellable|from=damaged discard|"
    "from=sellable discard|from=inspection as=damaged)" LOTS LATE FORCE " actor=tom",
    "reserve" ORDER LINES LOTS " (|||set|add|confirm|confirm force|replaces=o1|after=2001-09-08)",
    "reserve" ORDER LINES " (|set|backorder|fill=units|sources=2,1 split-lines)",
    "deduct" ORDER " (||B=1|B=1 final)" LOTS LATE " (||force|reacquire) (|till)",
    "sell" ORDER LINES LOTS LATE FORCE " (|||replaces=o2) (|till)",
    "return" ORDER " (||B=1)" LOTS LATE FORCE INTO " (|till)",
    "return" ORDER " hold-again=o(7|8)" LOTS FORCE,
    "(release|cancel)" ORDER LATE " (|till)",
    "confirm" ORDER " reacquire",
    "transfer (2|2|1)" LINES LOTS LATE FORCE " (|||from=damaged) actor=tom",
    "ship t(1|2) to=2" LINES LOTS LATE FORCE " (|||from=damaged|expected=1d) actor=tom",
    "ship t(1|2) to=(1|2) outside A=1 B=" UNITS,
    "receive t(1|2) (||B=1)" LOTS LATE INTO " actor=tom",
    "recall t(1|2) (|lost)" LATE " actor=tom",
    "submit c (|A=49) B=(8|9|12)" FOUND " (||add|seen=-5m) actor=tom",
    "post c (|A) B actor=(tom|mia)",
    "(block|unblock) B (K|L)",
    "lot B (K|L|N) expires=(|10m|1h|9d)",
    "policy B(|@2) (shelf-life=20m|window=30m|lots-required=1|lots-required=0|backorders=9)",
    "settings largest_adjustment=(0|2|6) larger_adjustments_wait=1",
    "(wait|wait|wait|wait|wait|rewind) (2m|20m)",
};

static bool add_record(void *context, struct bytes key, struct bytes value)
{
    struct hash128 *sum = context;
    *sum = hash128_add(*sum, hash128_of_pair(key, value));
    return true;
}

static struct hash128 inventory_hash(const struct fixture *fixture)
{
    static const enum ledger_kind kinds[] = {
        LEDGER_KIND_STOCK,     LEDGER_KIND_ORDER,     LEDGER_KIND_HISTORY,
        LEDGER_KIND_TRANSFER,  LEDGER_KIND_COUNT,     LEDGER_KIND_LOT,
        LEDGER_KIND_LOT_TABLE, LEDGER_KIND_EMPTY_LOT, LEDGER_KIND_LOT_DUE};
    struct ledger_store store = memory_store_interface(fixture->store);
    struct hash128 sum = {0};
    struct error error;
    for (size_t i = 0; i < COUNT(kinds); i++) {
        assert_true(
            store.ops->scan(store.store, kinds[i], TEXT(""), TEXT(""), add_record, &sum, &error));
    }
    return sum;
}

/* Applies the fixture's last entry to a newly opened ledger, and frees the store. If store call
 * number failing_call is reached, the entry must fail. Otherwise it must have the same result. */
static void replay(const struct fixture *fixture, struct memory_store *store, uint32_t failing_call)
{
    struct error error;
    struct ledger *ledger = ledger_open(memory_store_interface(store), &error);
    memory_store_fail_at(store, failing_call);
    bool is_applied =
        ledger_apply(ledger, fixture->index, buffer_bytes(&fixture->entry), NULL, NULL, &error);
    assert_int_equal(is_applied, memory_store_failures(store) == 0);
    assert_true(!is_applied ||
                hash128_equal(ledger_digest(ledger), ledger_digest(fixture->ledger)));
    ledger_close(ledger);
    memory_store_free(store);
}

static void take_checked_step(struct fixture *fixture, struct random_commands *random)
{
    const struct text step = expand(random, any_step[random_below(random, COUNT(any_step))]);
    const struct hash128 before = inventory_hash(fixture);
    struct memory_store *copy = memory_store_copy(fixture->store);
    struct ledger_result result;
    fixture_take(fixture, step.data, &result);
    if (result.verdict == LEDGER_VERDICT_UNSPECIFIED) { /* only the time has changed */
        fixture_run(fixture, "tick\n");
    }
    replay(fixture, copy, random_below(random, 2) * random_below(random, 40));
    /* Even an observation that does not apply can record a complete feed, or be noted for undo. */
    bool is_observation =
        strncmp(step.data, "set ", 4) == 0 || strncmp(step.data, "approve ", 8) == 0;
    bool is_refused = is_observation
                          ? result.verdict >= LEDGER_LOT_NOT_FOUND
                          : result.verdict > LEDGER_OK && result.verdict != LEDGER_COUNT_STALE;
    if (is_refused && !hash128_equal(before, inventory_hash(fixture))) {
        fail_msg("%s was refused with %s, but changed something", step.data,
                 ledger_verdict_name(result.verdict));
    }
    fixture->time_ms += (int64_t)random_below(random, 2) * 60000;
    fixture_run(fixture, "tick\n");
}

static void refusals_restarts_and_store_failures_leave_no_trace(void **state)
{
    (void)state;
    for (int seed = 1; seed <= sequence_count; seed++) {
        struct random_commands random;
        struct fixture fixture;
        random_commands_start(&random, (uint64_t)seed, 0);
        fixture_open(&fixture);
        fixture_run(&fixture, expand(&random, "set A 50 => OK ...\n"
                                              "set B 20 lot=K:6:1h lot=L:6:2h lot=M:6 => OK ...\n"
                                              "reserve o1 A=1 B=3 (|lot=B/K) => OK ...\n"
                                              "open c => OK ...\n")
                                  .data);
        for (int i = 0; i < 80; i++) {
            take_checked_step(&fixture, &random);
        }
        fixture_close(&fixture);
    }
}

/* ---- the roles sell and record ---- */

#define TILL                                                                                       \
    " (|lot=BAD|lot=GOOD|lot=EMPTY) (|||occurred=-90m|occurred=-90m|occurred=-30m) force till"

static const char *const order_steps[] = {
    "deduct o A=(100|100|200)" TILL,
    "deduct (o|p) A=(100|100|200)" TILL,
    "(deduct|return) (o|p) A=100" TILL,
    "return (o|p) (|A=100) (||||as=damaged|discard|into=2)" TILL,
    "return (o|p) A=100" TILL,
    "return (o|p) (|lot=GOOD) till",
    "return o till",
    "return p till",
};

static int64_t sellable_units(const struct fixture *fixture)
{
    struct ledger_stock_sum sum;
    struct error error;
    uint32_t records = 10;
    int64_t units = 0;
    assert_true(ledger_sum_stock(fixture->ledger, TEXT("A"), NULL, &records, &sum, &error));
    for (uint32_t i = 0; i < sum.place_count; i++) {
        units += stock_sellable(&sum.places[i].stock);
    }
    return units;
}

static void orders_cannot_make_recalled_units_sellable(void **state)
{
    (void)state;
    const char *const setup = "set A 200 lot=BAD:100 lot=GOOD:100 => OK ...\n"
                              "lot A EMPTY => OK\n"
                              "block A BAD => OK existed\n"
                              "reserve o A=9000 confirm force => OK ACTIVE\n"
                              "reserve p A=9000 confirm force => OK ACTIVE\n"
                              "wait 1h\n"
                              "set A (200|100 net-unsellable|100 lot=GOOD:100|"
                              "200 lot=BAD:100 lot=GOOD:100) => OK 200/...\n"
                              "wait 1h\n"
                              "(adjust A +100 lot=BAD => OK ...|)\n"
                              "settings largest_adjustment=1 larger_adjustments_wait=1 => OK\n";
    for (int seed = 1; seed <= 10 * sequence_count; seed++) {
        struct random_commands random;
        struct fixture fixture;
        struct ledger_result result;
        random_commands_start(&random, (uint64_t)seed, 0);
        fixture_open(&fixture);
        struct text script = expand(&random, setup);
        fixture_run(&fixture, script.data);
        for (uint32_t i = 0; i < COUNT(order_steps); i++) {
            const struct text step = expand(&random, order_steps[i]);
            fixture_take(&fixture, step.data, &result);
            fixture.time_ms += 1000;
            if (result.verdict == LEDGER_OK) {
                text_add(&script, "%s\n", step.data);
            }
            if (sellable_units(&fixture) > 100 + 2) { /* each warehouse has an allowance of 1 */
                fail_msg("too many units are sellable after:\n%s", script.data);
            }
        }
        fixture_close(&fixture);
    }
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(orders_cannot_make_recalled_units_sellable),
        cmocka_unit_test(refusals_restarts_and_store_failures_leave_no_trace),
    };
    if (argc > 1) {
        sequence_count = (int)strtol(argv[1], NULL, 10);
    }
    prints_steps = argc > 2;
    return cmocka_run_group_tests_name("ledger/lot_sequences", tests, NULL, NULL);
}
