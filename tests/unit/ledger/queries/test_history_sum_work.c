/* test_history_sum_work.c - the work that a history summary does: its seeks, and its limit. */
#include "fixture.h"

#include <stdio.h>

#include "base/limits.h"
#include "queries/history.h"
#include "queries/history_walk.h"

#define HOUR_MS INT64_C(3600000)

static bool check_adjustment(void *context, struct bytes sku, uint32_t warehouse,
                             const struct ledger_kind_sum kinds[HISTORY_KINDS], struct bytes cursor)
{
    uint32_t *last = context;
    (void)sku;
    (void)cursor;
    *last += *last % 5 == 4 ? 2 : 1;
    assert_int_equal(warehouse, *last);
    assert_int_equal(kinds[HISTORY_ADJUST].count, 1);
    assert_int_equal(kinds[HISTORY_ADJUST].units, warehouse);
    assert_int_equal(kinds[HISTORY_SET].count, 0);
    return true;
}

static void change_level(struct fixture *fixture, const char *verb, int warehouse, int units)
{
    char step[100];
    struct ledger_result result;
    snprintf(step, sizeof step, "%s A@%d +%d", verb, warehouse, units);
    fixture_take(fixture, step, &result);
    assert_int_equal(result.verdict, LEDGER_OK);
}

/* Every fifth level has no change in the range, and a few have long histories on both sides. */
static void sums_seek_only_past_long_runs_of_rows(void **state)
{
    enum { LEVELS = 299, LONG_EVERY = 49, LONG_ROWS = 30 };
    struct fixture fixture;
    struct buffer stopped = {0};
    struct error error;
    uint32_t last = 0;
    (void)state;
    fixture_open(&fixture);
    for (int phase = 0; phase < 3; phase++) {
        for (int warehouse = 1; warehouse <= LEVELS; warehouse++) {
            if (phase == 0) {
                change_level(&fixture, "set", warehouse, 1);
            } else if (phase == 1 && warehouse % 5 != 0) {
                change_level(&fixture, "adjust", warehouse, warehouse);
            }
            for (int i = 0; phase != 1 && warehouse % LONG_EVERY == 0 && i < LONG_ROWS; i++) {
                change_level(&fixture, "adjust", warehouse, 1);
            }
        }
        fixture.time_ms += HOUR_MS;
    }
    const struct ledger_history_filter filter = {.since_ms = FIXTURE_START_MS + HOUR_MS,
                                                 .until_ms = FIXTURE_START_MS + 2 * HOUR_MS};
    uint64_t calls = memory_store_calls(fixture.store);
    assert_true(ledger_sum_changes(fixture.ledger, &filter, TEXT(""), NULL, check_adjustment, &last,
                                   &stopped, &error));
    assert_int_equal(last, LEVELS);
    assert_int_equal(stopped.len, 0);
    assert_in_range(memory_store_calls(fixture.store) - calls, 1, LEVELS / 4);
    fixture_close(&fixture);
}

/* Two runs of changed levels, with unchanged ones between them. The store repeats each history row,
 * so that a run nearly reaches the work limit. */
enum {
    RUN_LEVELS = HISTORY_WALK_BATCH,
    GAP_END = 4 * RUN_LEVELS + 8,
    REPEATS = LIMIT_SUMMED_ROWS / RUN_LEVELS - 2
};

static const struct store_ops *real_ops;

struct repeater {
    store_visit visit;
    void *context;
};

static bool repeat_row(void *context, struct bytes key, struct bytes value)
{
    const struct repeater *repeater = context;
    bool continues = true;
    for (int i = 0; i < REPEATS && continues; i++) {
        continues = repeater->visit(repeater->context, key, value);
    }
    return continues;
}

static bool scan_with_repeats(void *store, enum ledger_kind kind, struct bytes from,
                              struct bytes to, store_visit visit, void *context,
                              struct error *error)
{
    struct repeater repeater = {visit, context};
    return kind == LEDGER_KIND_HISTORY
               ? real_ops->scan(store, kind, from, to, repeat_row, &repeater, error)
               : real_ops->scan(store, kind, from, to, visit, context, error);
}

static bool check_repeated(void *context, struct bytes sku, uint32_t warehouse,
                           const struct ledger_kind_sum kinds[HISTORY_KINDS], struct bytes cursor)
{
    uint32_t *last = context;
    (void)sku;
    (void)cursor;
    *last = *last == RUN_LEVELS ? GAP_END + 1 : *last + 1;
    assert_int_equal(warehouse, *last);
    assert_int_equal(kinds[HISTORY_SET].count, REPEATS);
    return true;
}

static void sums_continue_after_the_work_limit(void **state)
{
    enum { LEVELS = GAP_END + 2 * RUN_LEVELS };
    /* The first page ends among the unchanged levels, and the second among the changed ones. */
    static const uint32_t last_of_page[] = {RUN_LEVELS, GAP_END + RUN_LEVELS, LEVELS};
    struct fixture fixture;
    struct buffer from = {0};
    struct buffer stopped = {0};
    struct error error;
    uint32_t last = 0;
    (void)state;
    fixture_open(&fixture);
    for (int phase = 0; phase < 2; phase++) {
        for (int warehouse = 1; warehouse <= LEVELS; warehouse++) {
            if ((warehouse > RUN_LEVELS && warehouse <= GAP_END) == (phase == 0)) {
                change_level(&fixture, "set", warehouse, 1);
            }
        }
        fixture.time_ms += HOUR_MS;
    }
    real_ops = fixture.ledger->store.ops;
    struct store_ops repeating = *real_ops;
    repeating.scan = scan_with_repeats;
    fixture.ledger->store.ops = &repeating;
    const struct ledger_history_filter filter = {.since_ms = FIXTURE_START_MS + HOUR_MS};
    for (size_t page = 0; page < 3; page++) {
        assert_true(ledger_sum_changes(fixture.ledger, &filter, buffer_bytes(&from), NULL,
                                       check_repeated, &last, &stopped, &error));
        assert_int_equal(last, last_of_page[page]);
        assert_int_equal(stopped.len > 0, page < 2);
        buffer_clear(&from);
        buffer_append_bytes(&from, buffer_bytes(&stopped));
    }
    fixture.ledger->store.ops = real_ops;
    buffer_free(&from);
    buffer_free(&stopped);
    fixture_close(&fixture);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(sums_seek_only_past_long_runs_of_rows),
        cmocka_unit_test(sums_continue_after_the_work_limit),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
