/*
 * test_undo_import.c - an import is taken back while sales go on.
 */
#include "fixture.h"

#include <stdio.h>

#include "base/limits.h"

#define TEN "set A 10 => OK 10/0 v1\nwait 1h\n"
#define TWO_IMPORTS                                                                                \
    TEN "set A 50 import=i => OK existed 50/0 v2\n"                                                \
        "policy A safety=1 import=i => OK 50/0 v2 safety=1\n"                                      \
        "set A 70 import=j => OK existed 70/0 v3 safety=1\n"                                       \
        "policy A safety=2 import=j => OK 70/0 v3 safety=2\n"

static const struct fixture_case cases[] = {
    {"a refused batch leaves no import and no disabled warehouse",
     TEN "put 2 off => OK\n"
         "& put 1 off => BATCH_REFUSED\n"
         "& set A 20 import=i => BATCH_REFUSED\n"
         "& set A 30 import=i => BATCH_REFUSED\n"
         "& adjust B +1 => SKU_NOT_FOUND\n"
         "batch\n"
         "undo i => IMPORT_NOT_FOUND\n"
         "reserve o A=1 => OK ACTIVE\n"},
    {"stock and policies return, and sales stay",
     TEN "policy A safety=2 => OK 10/0 v1 safety=2\n"
         "set A 100 import=i => OK existed 100/0 v2 safety=2\n"
         "policy A safety=9 low=1 import=i => OK 100/0 v2 low=1 safety=9\n"
         "sell o A=3 => OK DEDUCTED\n"
         "undo i id=u => OK restored=1 skipped=0\n"
         "stock A => 7/0 v4 safety=2\n"
         "undo i id=u => OK replayed restored=1 skipped=0\n"
         "undo i => OK restored=1 skipped=0\n"
         "stock A => 7/0 v4 safety=2\n"
         "undo other => IMPORT_NOT_FOUND\n"},
    {"not below 0, and a new stock level stays", TEN "set A 100 import=i => OK existed 100/0 v2\n"
                                                     "set B 5 import=i => OK 5/0 v1\n"
                                                     "sell o A=30 => OK DEDUCTED\n"
                                                     "undo i => OK restored=2 skipped=0\n"
                                                     "stock A => 0/0 v4 shortfall=20\n"
                                                     "stock B => 0/0 v2\n"
                                                     "set B 3 as-of=-1d => OK 3/0 v3\n"},
    {"what was observed or set again is left alone",
     TEN "set A 100 import=i => OK existed 100/0 v2\n"
         "policy A safety=9 low=1 import=i => OK 100/0 v2 low=1 safety=9\n"
         "set A 100 => OK 100/0 v2 low=1 safety=9\n"
         "policy A safety=9 => OK 100/0 v2 low=1 safety=9\n"
         "undo i => OK restored=0 skipped=1 | A 100>100 COUNT_STALE\n"
         "stock A => 100/0 v2 safety=9\n"},
    {"marks and retirement return",
     TEN "mark A 2 as=damaged => OK 10/0 v1 damaged=2\n"
         "mark A 3 as=inspection => OK 10/0 v1 damaged=2 inspection=3\n"
         "retire A => OK 10/0 v1 damaged=2 inspection=3 retired\n"
         "set A 1 import=i reactivate => OK existed 1/0 v2 inspection=1\n"
         "undo i => OK restored=1 skipped=0\n"
         "stock A => 10/0 v3 damaged=2 inspection=3 retired\n"},
    {"a late movement that only the import included counts again",
     TEN "set A 50 as-of=-10m import=i => OK existed 50/0 v2\n"
         "adjust A -2 occurred=-20m => OK 50/0 v4\n"
         "adjust A -4 occurred=-2h => OK 50/0 v6\n"
         "undo i => OK restored=1 skipped=0\n"
         "stock A => 8/0 v7\n"},
    {"an undone import is refused, and a corrected one applies, even an earlier one",
     TEN "set A 50 as-of=-10m import=i id=r => OK existed 50/0 v2\n"
         "sell o A=1 => OK DEDUCTED\n"
         "undo i => OK restored=1 skipped=0\n"
         "set A 50 as-of=-10m import=i id=r => IMPORT_UNDONE replayed existed 50/0 v2\n"
         "set A 50 as-of=-10m import=i => IMPORT_UNDONE existed 9/0 v4\n"
         "policy A safety=1 import=i => IMPORT_UNDONE\n"
         "set A 6 as-of=-20m import=j => OK existed 5/0 v5\n"
         "set A 7 as-of=-10m import=k => OK existed 6/0 v6\n"},
    {"two imports are undone newest first", TWO_IMPORTS "undo j => OK restored=1 skipped=0\n"
                                                        "stock A => 50/0 v4 safety=1\n"
                                                        "undo i => OK restored=1 skipped=0\n"
                                                        "stock A => 10/0 v5\n"},
    {"or oldest first", TWO_IMPORTS "undo i => OK restored=0 skipped=1 | A 50>70 COUNT_STALE\n"
                                    "undo j => OK restored=1 skipped=0\n"
                                    "stock A => 10/0 v4\n"},
    {"at version 4, a pending row of an undone import cannot be approved",
     "version 1\n"
     "raise 4 => OK\n" TEN "settings largest_adjustment=5 larger_adjustments_wait=1 => OK\n"
     "set B 1 import=i => OK 1/0 v1\n"
     "set A 50 import=i actor=tom => AWAITS_APPROVAL existed #1 10/0 v1\n"
     "undo i => OK restored=1 skipped=0\n"
     "approve 1 actor=mia => IMPORT_UNDONE existed 10/0 v1\n"},
    {"a count from before ledger version 4 does not repeat the correction of an undo",
     "version 1\n"
     "raise 3 => OK\n" TEN "open c => OK 0/0/0\n"
     "raise 4 => OK\n"
     "set A 100 import=i => OK existed 100/0 v2\n"
     "submit c A=10 => OK 1/1/0\n"
     "undo i => OK restored=1 skipped=0\n"
     "post c => COUNT_STALE 1/1/0 | A 10>10 COUNT_STALE\n"
     "submit c A=10 => OK 1/1/0\n"
     "post c => OK 1/1/1\n"
     "stock A => 10/0 v3\n"},
    {"unchanged feed rows do not pile up",
     TEN "set A 10 as-of=-3m import=a => OK existed 10/0 v1\n"
         "set A 10 as-of=-2m import=b => OK existed 10/0 v1\n"
         "set A 10 as-of=-1m import=c => OK existed 10/0 v1\n"
         "count F => 4\n"
         "count R => 1\n"
         "undo c => OK restored=0 skipped=0\n"
         "set A 9 as-of=-90s import=d => OK existed 9/0 v2\n"},
    {"an unchanged feed row is not listed if a later one stated its damaged units again",
     TEN "set A 10 damaged=0 as-of=-2m import=a => OK existed 10/0 v1\n"
         "set A 8 damaged=0 as-of=-1m import=b => OK existed 8/0 v2\n"
         "undo a dry-run => OK restored=0 skipped=0\n"
         "undo a => OK restored=0 skipped=0\n"},
    {"at version 7, it is listed",
     "version 1\n"
     "raise 7 => OK\n" TEN "set A 10 damaged=0 as-of=-2m import=a => OK existed 10/0 v1\n"
     "set A 10 damaged=0 as-of=-1m => OK 10/0 v1\n"
     "undo a => OK restored=0 skipped=1 | A 10>10 COUNT_STALE\n"},
    {"it is also listed if its damaged units still apply",
     TEN "set A 10 damaged=0 as-of=-2m import=a => OK existed 10/0 v1\n"
         "set A 8 as-of=-1m import=b => OK existed 8/0 v2\n"
         "undo a => OK restored=0 skipped=1 | A 10>8 COUNT_STALE\n"},
};

enum { LEVELS = 2 * LIMIT_UNDONE_LEVELS + 100 };

static void set_levels(struct fixture *fixture, int count, const char *rest)
{
    for (int i = 0; i < count; i++) {
        struct ledger_result result;
        char step[64];
        snprintf(step, sizeof step, "set S%04d %s", i, rest);
        fixture_take(fixture, step, &result);
        assert_int_equal(result.verdict, LEDGER_OK);
    }
}

static void a_large_import_is_undone_in_batches(void **state)
{
    struct fixture fixture;
    struct ledger_result result;
    (void)state;
    fixture_open(&fixture);
    set_levels(&fixture, LEVELS, "10");
    set_levels(&fixture, LEVELS, "99 import=i");
    set_levels(&fixture, LIMIT_STORED_FAILED_LINES, "5");
    fixture_take(&fixture, "undo i", &result);
    assert_int_equal(result.failed_line_count, LIMIT_STORED_FAILED_LINES);
    fixture_run(&fixture, "undo i => OK restored=1000 skipped=100 more\n"
                          "sell o S0500=1 S2000=1 => OK DEDUCTED\n");
    fixture_reopen(&fixture);
    fixture_run(&fixture, "undo i => OK restored=2000 skipped=100\n"
                          "stock S0000 => 5/0 v3\n"
                          "stock S0500 => 9/0 v4\n"
                          "stock S2000 => 9/0 v4\n"
                          "stock S2099 => 10/0 v3\n");
    fixture_close(&fixture);
}

static void an_import_is_purged_in_batches(void **state)
{
    struct fixture fixture;
    (void)state;
    fixture_open(&fixture);
    fixture_run(&fixture, "settings order_retention=2d => OK\n");
    set_levels(&fixture, LEVELS, "99 import=i");
    fixture_run(&fixture, "wait 25h\n");
    while (ledger_next_due_ms(fixture.ledger) <= fixture.time_ms) { /* the request records */
        fixture_run(&fixture, "tick\n");
    }
    fixture_run(&fixture, "count F => 2101\n"
                          "wait 1d\n"
                          "+ undo i => IMPORT_NOT_FOUND\n"
                          "set A 1 import=i => OK 1/0 v1\n"
                          "count F => 1101\n");
    fixture_audit(&fixture);
    fixture_run(&fixture, "tick\ntick\ncount F => 0\n");
    fixture_close(&fixture);
}

static void many_small_imports_are_purged_in_one_entry(void **state)
{
    struct fixture fixture;
    (void)state;
    fixture_open(&fixture);
    for (int i = 0; i < 50; i++) {
        char rest[32];
        snprintf(rest, sizeof rest, "%d import=i%d", i, i);
        set_levels(&fixture, 1, rest);
    }
    fixture_run(&fixture, "count F => 100\n"
                          "wait 400d\n"
                          "tick\n"
                          "count F => 0\n");
    fixture_close(&fixture);
}

static uint64_t calls_of(struct fixture *fixture, const char *script)
{
    uint64_t before = memory_store_calls(fixture->store);
    fixture_run(fixture, script);
    return memory_store_calls(fixture->store) - before;
}

/* In a large state, each further read would search all of its files. */
static void a_feed_row_reads_only_its_own_records(void **state)
{
    struct fixture fixture;
    (void)state;
    fixture_open(&fixture);
    fixture_run(&fixture, TEN "set B 10 => OK 10/0 v1\n"
                              "set C 10 => OK 10/0 v1\n"
                              "put 2 off => OK\n"
                              "settings largest_adjustment=100 larger_adjustments_wait=1 => OK\n"
                              "adjust A +200 actor=tom => AWAITS_APPROVAL #1 10/0 v1\n"
                              "wait 1m\n"
                              "set B 10 import=i as-of=-1s => OK existed 10/0 v1\n"
                              "set B 10 import=i as-of=-1s => OK replayed existed 10/0 v1\n");
    uint64_t entry = calls_of(&fixture, "tick\n");
    /* Reads the request, the stock level and its import record, and writes the last two. */
    assert_int_equal(calls_of(&fixture, "set C 10 import=i as-of=-1s => OK existed 10/0 v1\n"),
                     entry + 5);
    fixture_close(&fixture);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_feed_row_reads_only_its_own_records),
        cmocka_unit_test(a_large_import_is_undone_in_batches),
        cmocka_unit_test(an_import_is_purged_in_batches),
        cmocka_unit_test(many_small_imports_are_purged_in_one_entry),
    };
    return fixture_run_cases("ledger/undo_import", cases, sizeof cases / sizeof cases[0], tests,
                             sizeof tests / sizeof tests[0]);
}
