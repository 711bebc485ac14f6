/*
 * test_level_walk.c - the reads of one warehouse in a chain: their rows, their work, and that each
 * of them reports a failure of the store.
 */
#include <stdio.h>

#include "fixture.h"
#include "ledger/lot_queries.h"
#include "ledger/report.h"
#include "queries/level_walk.h"

enum { SKUS = 40, CHAIN = 400 };

static const struct bytes NONE = {NULL, 0};
static struct error error;

/* ---- a store that counts ---- */

static const struct store_ops *real_ops;
static struct work {
    unsigned level_scans;
    unsigned levels;
    unsigned history_gets;
} work;

struct visitor {
    store_visit visit;
    void *context;
};

static bool count_level(void *context, struct bytes key, struct bytes value)
{
    const struct visitor *visitor = context;
    work.levels++;
    return visitor->visit(visitor->context, key, value);
}

static bool counting_scan(void *store, enum ledger_kind kind, struct bytes from, struct bytes to,
                          store_visit visit, void *context, struct error *why)
{
    if (kind != LEDGER_KIND_STOCK) {
        return real_ops->scan(store, kind, from, to, visit, context, why);
    }
    work.level_scans++;
    return real_ops->scan(store, kind, from, to, count_level, &(struct visitor){visit, context},
                          why);
}

static enum store_result counting_get(void *store, enum ledger_kind kind, struct bytes key,
                                      struct bytes *value, struct error *why)
{
    work.history_gets += kind == LEDGER_KIND_HISTORY;
    return real_ops->get(store, kind, key, value, why);
}

/* Stocks each SKU in the warehouses from 1 to its width, and opens a count of `store`. */
static void open_chain(struct fixture *fixture, unsigned (*width)(unsigned sku), unsigned store)
{
    static struct store_ops ops;
    char step[64];
    fixture_open(fixture);
    for (unsigned sku = 0; sku < SKUS; sku++) {
        for (unsigned warehouse = 1; warehouse <= width(sku); warehouse++) {
            snprintf(step, sizeof step, "set S%02u@%u 1 => OK 1/0 v1\n", sku, warehouse);
            fixture_run(fixture, step);
        }
    }
    snprintf(step, sizeof step, "open whole in=%u => OK...\n", store);
    fixture_run(fixture, step);
    real_ops = fixture->ledger->store.ops;
    ops = *real_ops;
    ops.scan = counting_scan;
    ops.get = counting_get;
    fixture->ledger->store.ops = &ops;
}

static unsigned chain_width(unsigned sku)
{
    (void)sku;
    return CHAIN;
}

static unsigned shop_width(unsigned sku)
{
    (void)sku;
    return 30;
}

static unsigned mixed_width(unsigned sku)
{
    return sku < 3 ? 90 : 1 + sku % 7;
}

/* ---- the reads ---- */

static unsigned rows;

static bool on_stock(void *context, struct bytes sku, uint32_t warehouse,
                     const struct stock_record *stock, struct bytes cursor)
{
    (void)context, (void)sku, (void)warehouse, (void)stock, (void)cursor;
    return ++rows != 0;
}

static bool on_past(void *context, struct bytes sku, uint32_t warehouse,
                    const struct ledger_past_stock *stock, struct bytes cursor)
{
    (void)stock;
    return on_stock(context, sku, warehouse, NULL, cursor);
}

static bool on_sums(void *context, struct bytes sku, uint32_t warehouse,
                    const struct ledger_kind_sum kinds[HISTORY_KINDS], struct bytes cursor)
{
    (void)kinds;
    return on_stock(context, sku, warehouse, NULL, cursor);
}

static bool on_row(void *context, struct bytes sku, uint32_t warehouse,
                   const struct history_record *row, struct bytes cursor)
{
    (void)row;
    return on_stock(context, sku, warehouse, NULL, cursor);
}

static bool on_line(void *context, const struct ledger_counted *line, struct bytes cursor)
{
    return on_stock(context, line->sku, 0, NULL, cursor);
}

static bool on_lots(void *context, const struct lot_stock *stock, struct bytes cursor)
{
    return on_stock(context, stock->level.sku, 0, NULL, cursor);
}

static bool read_report(struct ledger *ledger, uint32_t store)
{
    const struct report_request request = {
        .kind = REPORT_OVERVIEW, .warehouse = store, .now_ms = ledger_time_ms(ledger)};
    struct report report;
    bool ok = ledger_report(ledger, &request, NULL, &report, &error);
    rows = (unsigned)report.totals.stock_levels;
    report_free(&report);
    return ok;
}

enum { STOCK, PAST, SUMS, REPORT, TO_COUNT, OLDEST, NEWEST, BY_LEVEL, LOTS, DATED_LOTS, READS };

static bool read_page(struct ledger *ledger, int read, uint32_t store, struct buffer *next)
{
    const struct ledger_level_filter levels = {.warehouse = store};
    const struct ledger_history_filter history = {
        .warehouse = store, .newest_first = read == NEWEST, .by_level = read == BY_LEVEL};
    const struct lot_filter lots = {.warehouse = store, .needs_lots = read == DATED_LOTS};
    uint32_t budget = LIMIT_PAGE_RECORDS;
    switch (read) {
    case STOCK:
        return ledger_find_stock(ledger, levels, NONE, &budget, on_stock, NULL, next, &error);
    case PAST:
        return ledger_list_past_stock(ledger, ledger_time_ms(ledger), levels, NONE, on_past, NULL,
                                      next, &error);
    case SUMS:
        return ledger_sum_changes(ledger, &history, NONE, NULL, on_sums, NULL, next, &error);
    case REPORT:
        return read_report(ledger, store);
    case TO_COUNT:
        return ledger_list_count_lines(ledger, TEXT("whole"), COUNT_LINES_TO_COUNT, NONE, on_line,
                                       NULL, next, &error);
    case OLDEST:
    case NEWEST:
    case BY_LEVEL:
        return ledger_find_changes(ledger, &history, NONE, on_row, NULL, next, &error);
    default:
        return ledger_list_lot_stock(ledger, &lots, NONE, on_lots, NULL, next, &error);
    }
}

static bool read_in_one_call(struct fixture *fixture, int read, uint32_t store)
{
    struct buffer next = {0};
    work = (struct work){0};
    rows = 0;
    error = (struct error){0};
    bool ok = read_page(fixture->ledger, read, store, &next);
    assert_true(!ok || next.len == 0);
    buffer_free(&next);
    return ok;
}

/* ---- tests ---- */

static void a_store_is_read_without_the_rest_of_the_chain(void **state)
{
    (void)state;
    struct fixture fixture;
    open_chain(&fixture, chain_width, CHAIN / 2);
    for (int read = 0; read < READS; read++) {
        assert_true(read_in_one_call(&fixture, read, CHAIN / 2));
        assert_int_equal(rows, read < LOTS ? SKUS : 0);
        assert_in_range(work.levels, 0, read == DATED_LOTS ? 0 : 10 * SKUS);
        assert_in_range(work.level_scans, 0, 2 * SKUS + 1);
        assert_in_range(work.history_gets, 0, 2 * SKUS);
    }
    fixture_close(&fixture);
}

static void narrow_skus_are_stepped_over(void **state)
{
    (void)state;
    struct fixture fixture;
    open_chain(&fixture, shop_width, 25);
    for (int read = 0; read < READS; read++) {
        assert_true(read_in_one_call(&fixture, read, 25));
        assert_in_range(work.level_scans, 0, 1);
    }
    fixture_close(&fixture);
    open_chain(&fixture, mixed_width, 1);
    assert_true(read_in_one_call(&fixture, STOCK, 1));
    assert_in_range(work.level_scans, 4, 8); /* it stops seeking after the wide SKUs */
    fixture_close(&fixture);
}

static void every_failure_of_the_store_fails_the_read(void **state)
{
    (void)state;
    struct fixture fixture;
    open_chain(&fixture, mixed_width, 70);
    fixture_run(&fixture, "set S01@70 5 lots=a:5 => OK...\nput 3 off => OK\n");
    for (int read = 0; read < READS; read++) {
        bool ok = false;
        for (uint64_t call = 1; !ok; call++) {
            uint64_t failures = memory_store_failures(fixture.store);
            memory_store_fail_at(fixture.store, call);
            ok = read_in_one_call(&fixture, read, 70);
            assert_int_equal(ok, memory_store_failures(fixture.store) == failures);
        }
        assert_true(rows > 0);
    }
    memory_store_fail_at(fixture.store, 0);
    fixture_close(&fixture);
}

struct paging {
    struct level_walk walk;
    unsigned next_sku;
};

static void skip_absent(struct paging *paging)
{
    while (paging->next_sku < SKUS && mixed_width(paging->next_sku) < paging->walk.warehouse) {
        paging->next_sku++;
    }
}

static bool expect_level(void *context, struct stock_key level, struct bytes value,
                         struct bytes cursor)
{
    struct paging *paging = context;
    char sku[16];
    (void)value, (void)cursor;
    skip_absent(paging);
    snprintf(sku, sizeof sku, "S%02u", paging->next_sku++);
    assert_true(bytes_equal(level.sku, bytes_of_string(sku)));
    assert_int_equal(level.warehouse, paging->walk.warehouse);
    paging->walk.visitor_work += 9;
    return true;
}

static void a_page_can_end_anywhere(void **state)
{
    (void)state;
    struct fixture fixture;
    open_chain(&fixture, mixed_width, 1);
    for (uint32_t store = 1; store <= 91; store += 5) {
        for (uint64_t budget = 1; budget < 130; budget++) {
            struct paging paging = {0};
            do {
                const struct level_walk previous = paging.walk;
                paging.walk = (struct level_walk){.ledger = fixture.ledger,
                                                  .kind = LEDGER_KIND_STOCK,
                                                  .warehouse = store,
                                                  .max_work = budget,
                                                  .error = &error};
                work = (struct work){0};
                assert_true(level_walk_resume(&paging.walk, level_walk_rest(&previous)));
                assert_true(level_walk_in_batches(&paging.walk, expect_level, &paging));
                assert_in_range(work.levels + 20 * (work.level_scans - 1), 0, budget + 21);
                assert_in_range(paging.walk.visitor_work, 0, budget + 8);
            } while (paging.walk.is_exhausted);
            skip_absent(&paging);
            assert_int_equal(paging.next_sku, SKUS);
        }
    }
    fixture_close(&fixture);
}

static bool cancel(void *context)
{
    (void)context;
    return false;
}

static void a_walk_that_finds_nothing_can_be_cancelled(void **state)
{
    (void)state;
    struct fixture fixture;
    open_chain(&fixture, shop_width, 1);
    struct paging paging = {.walk = {.ledger = fixture.ledger,
                                     .kind = LEDGER_KIND_STOCK,
                                     .warehouse = CHAIN,
                                     .max_work = UINT64_MAX,
                                     .yield_hook = &(struct ledger_yield_hook){cancel, NULL},
                                     .error = &error}};
    assert_false(level_walk_run(&paging.walk, expect_level, &paging));
    fixture_close(&fixture);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_store_is_read_without_the_rest_of_the_chain),
        cmocka_unit_test(narrow_skus_are_stepped_over),
        cmocka_unit_test(every_failure_of_the_store_fails_the_read),
        cmocka_unit_test(a_page_can_end_anywhere),
        cmocka_unit_test(a_walk_that_finds_nothing_can_be_cancelled),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
