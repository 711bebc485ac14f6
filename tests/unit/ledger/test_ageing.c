/*
 * test_ageing.c - the work of sweeps and reads must not grow with the records deleted before them.
 * These tests count the deleted keys that scans step over, in a store that never compacts.
 */
#include "fixture.h"

#include <stdio.h>

#include "ledger/allocation.h"
#include "ledger/lot_queries.h"
#include "level_history.h"

/* Enough rows for each sweep to span several entries. */
enum { ROWS = 1200, FEW = 4 };

static struct fixture fixture;
static struct trace_store traces;
static struct error error;

static int set_up(void **state)
{
    (void)state;
    fixture_open(&fixture);
    fixture_trace(&fixture, &traces);
    return 0;
}

static int tear_down(void **state)
{
    (void)state;
    fixture_close(&fixture);
    trace_store_close(&traces);
    return 0;
}

/* Runs the script `count` times, with the number of the run in place of each '$'. */
static void repeat(int count, const char *script)
{
    struct buffer text = {0};
    for (int i = 0; i < count; i++) {
        buffer_clear(&text);
        for (const char *at = script; *at != '\0'; at++) {
            if (*at == '$') {
                buffer_printf(&text, "%05d", i);
            } else {
                buffer_append(&text, at, 1);
            }
        }
        buffer_append(&text, "", 1);
        fixture_run(&fixture, (const char *)text.data);
    }
    buffer_free(&text);
}

static bool is_work_due(void)
{
    return ledger_next_due_ms(fixture.ledger) <= ledger_time_ms(fixture.ledger);
}

/* Runs the script, and then all sweeps that are due. Returns the deleted keys stepped over. */
static uint64_t sweep_after(const char *script)
{
    traces.passed = 0;
    fixture_run(&fixture, script);
    int entries = 0;
    do {
        fixture_run(&fixture, "tick\n");
        assert_true(++entries < ROWS);
    } while (is_work_due());
    return traces.passed;
}

/* Abandons an entry at its work limit, as a node does before it moves the entry to a thread. */
static void abandon_entry(uint32_t max_lines)
{
    const struct ledger_entry_header header = {.format = LEDGER_ENTRY_FORMAT,
                                               .ledger_version = LEDGER_VERSION,
                                               .time_ms = fixture.time_ms};
    const struct ledger_line line = {BYTES_LITERAL("unknown"), 1, 1};
    const struct ledger_command order = {
        .kind = LEDGER_RESERVE, .order_id = BYTES_LITERAL("big"), .lines = &line, .line_count = 1};
    struct memory_store *before = memory_store_copy(fixture.store);
    struct memory_store *removed_before = memory_store_copy(traces.removed);
    struct buffer entry = {0};
    bool gave_up = false;
    ledger_entry_begin(&entry, &header);
    for (uint32_t i = 0; i < max_lines; i++) {
        ledger_command_encode(&entry, &order);
    }
    ledger_entry_finish(&entry, max_lines);
    assert_false(ledger_try(fixture.ledger, fixture.index + 1, buffer_bytes(&entry), max_lines,
                            NULL, NULL, &gave_up, &error));
    assert_true(gave_up);
    buffer_free(&entry);

    memory_store_free(fixture.store);
    memory_store_free(traces.removed);
    fixture.store = before;
    traces.removed = removed_before;
    traces.inner = memory_store_interface(before);
    struct ledger *reopened = ledger_reopen(fixture.ledger, &error);
    assert_non_null(reopened);
    ledger_close(fixture.ledger);
    fixture.ledger = reopened;
}

/* ---- many records that are due together ---- */

static const char QUOTA[] = "set Q$ 10 => OK...\n"
                            "quota Q$ 4 channel=app starts=1h ends=2h => OK...\n";
static const char LOT[] = "set L$ 10 lot=a:10:1h => OK...\n";

static void quotas_start_and_end_together(void **state)
{
    (void)state;
    repeat(ROWS, QUOTA);
    assert_in_range(sweep_after("wait 1h\n"), 0, ROWS);
    fixture_run(&fixture, "history Q01199 => SET(10,0) QUOTA(10,0) QUOTA(10,0)\n");
    assert_in_range(sweep_after("wait 1h\n"), 0, ROWS);
    fixture_run(&fixture, "count e => 1200\n");
}

static void quota_starts_are_reversed_together(void **state)
{
    (void)state;
    repeat(ROWS, QUOTA);
    sweep_after("wait 90m\ncredit 90m\n");
    fixture_run(&fixture, "count e => 2400\n");
    assert_in_range(sweep_after("rewind 90m\n"), 0, ROWS);
    fixture_run(&fixture, "count e => 1200\n");
}

static void lots_expire_together(void **state)
{
    (void)state;
    repeat(ROWS, LOT);
    fixture_run(&fixture, "count x => 1200\n");
    assert_in_range(sweep_after("wait 2h\n"), 0, ROWS);
    fixture_run(&fixture, "count x => 0\n");
}

/* The row for the rest of a recall sorts before all rows with a date. */
static void a_long_recall_does_not_revisit_expired_lots(void **state)
{
    (void)state;
    repeat(ROWS, LOT);
    sweep_after("wait 2h\n");
    repeat(400, "set milk@1$ 1 lot=bad:1 => OK...\n");
    assert_in_range(sweep_after("block milk bad => OK...\ncount x => 1\n"), 0, FEW);
    fixture_run(&fixture, "count x => 0\n");
}

static void purchase_limits_end_together(void **state)
{
    (void)state;
    fixture_run(&fixture, "set A 9999 => OK...\n");
    repeat(ROWS, "sell o$ A=1 limit=c$:1:1h => OK...\n");
    fixture_run(&fixture, "count L => 1200\n");
    assert_in_range(sweep_after("wait 2h\n"), 0, ROWS);
    fixture_run(&fixture, "count L => 0\n");
}

static void holds_expire_together(void **state)
{
    (void)state;
    fixture_run(&fixture, "set A 9999 => OK...\n");
    repeat(ROWS, "reserve o$ A=1 => OK...\n");
    assert_in_range(sweep_after("wait 2h\n"), 0, ROWS);
    fixture_run(&fixture, "stock A => 9999/0 ...\n");
}

/* A ledger that was just opened has no heads, so it shows what each entry must store. */
static void interrupted_sweeps_store_the_same(void **state)
{
    (void)state;
    repeat(ROWS / 2, QUOTA);
    repeat(ROWS / 2, LOT);
    repeat(ROWS / 2, "reserve o$ Q$=1 limit=c$:1:1h => OK...\n");
    fixture_run(&fixture, "wait 61m\n");
    static struct fixture control;
    control = (struct fixture){.store = memory_store_copy(fixture.store),
                               .index = fixture.index,
                               .time_ms = fixture.time_ms,
                               .request_count = fixture.request_count};
    const char *refused_batch = "& drop-quota Q00599 channel=app => BATCH_REFUSED\n"
                                "& adjust L00599 +1 => BATCH_REFUSED\n"
                                "& sell big Q00000=99 => INSUFFICIENT_STOCK...\n"
                                "batch\n";
    int entries = 0;
    do {
        abandon_entry(50);
        abandon_entry(2000);
        fixture_reopen(&control);
        fixture_run(&fixture, refused_batch);
        fixture_run(&control, refused_batch);
        assert_true(memory_store_equal(fixture.store, control.store));
        entries++;
    } while (is_work_due());
    assert_true(entries >= 3);
    fixture_run(&fixture, "count x => 0\ncount E => 0\ncount L => 0\n");
    fixture_close(&control);
}

/* ---- after many deletions ---- */

static bool count_adjustment(void *count, uint64_t number, const struct adjustment_record *record,
                             struct bytes cursor)
{
    (void)number, (void)record, (void)cursor;
    return ++*(int *)count > 0;
}

static void a_feed_that_awaits_approval_ignores_decided_adjustments(void **state)
{
    (void)state;
    repeat(50, "set F$ 1 => OK...\n");
    fixture_run(&fixture, "settings largest_adjustment=5 larger_adjustments_wait=1 => OK\n");
    for (int feed = 0; feed < 20; feed++) {
        sweep_after("wait 12h\n");
        traces.passed = 0;
        repeat(50, "set F$ 100 actor=erp => AWAITS_APPROVAL...\n");
        assert_int_equal(traces.passed, 0);
        int pending = 0;
        assert_true(ledger_list_adjustments(fixture.ledger, bytes_of(NULL, 0), count_adjustment,
                                            &pending, &error));
        assert_int_equal(pending, 50);
        assert_in_range(traces.passed, 0, 50);
    }
}

static bool count_order(void *count, struct bytes id, const struct order_record *order,
                        struct bytes cursor)
{
    (void)id, (void)order, (void)cursor;
    return ++*(int *)count > 0;
}

static void expect_cheap_list(struct ledger_order_filter filter, int expected)
{
    struct buffer next = {0};
    int count = 0;
    traces.passed = 0;
    assert_true(ledger_list_orders(fixture.ledger, &filter, bytes_of(NULL, 0), count_order, &count,
                                   &next, &error));
    assert_int_equal(count, expected);
    assert_in_range(traces.passed, 0, FEW);
    buffer_free(&next);
}

static void open_orders_are_listed_without_the_finished_ones(void **state)
{
    (void)state;
    fixture_run(&fixture, "set A 9999 => OK...\n");
    repeat(ROWS, "reserve o$ A=1 => OK...\nconfirm o$ => OK...\ndeduct o$ => OK...\nwait 1s\n");
    sweep_after("wait 1h\n");
    repeat(5, "reserve cart$ A=1 ttl=30s => OK...\nreserve paid$ A=1 confirm => OK...\n");
    expect_cheap_list((struct ledger_order_filter){.state = ORDER_ACTIVE}, 10);
    expect_cheap_list((struct ledger_order_filter){.confirmed_only = true}, 5);

    /* The expiry check does not look at finished orders whose expiry is still far ahead. */
    repeat(ROWS, "reserve p$ A=1 => OK...\ndeduct p$ => OK...\n");
    struct ledger_order_filter soon = {.state = ORDER_ACTIVE,
                                       .expires_before_ms = fixture.time_ms + 30000};
    expect_cheap_list(soon, 0);
    soon.expires_before_ms++;
    expect_cheap_list(soon, 5);
}

static void closed_orders_are_listed_without_the_purged_ones(void **state)
{
    (void)state;
    fixture_run(&fixture, "set A 9999 => OK...\nsettings order_retention=1d => OK\n");
    repeat(ROWS, "sell o$ A=1 => OK...\nwait 1s\n");
    sweep_after("wait 2d\n");
    expect_cheap_list((struct ledger_order_filter){.recently_closed = true}, 0);
    repeat(5, "sell new$ A=1 => OK...\n");
    expect_cheap_list((struct ledger_order_filter){.recently_closed = true}, 5);
}

static bool count_row(void *count, const struct history_record *row, struct bytes cursor)
{
    (void)row, (void)cursor;
    return ++*(int *)count > 0;
}

static void history_is_read_from_the_last_purged_row(void **state)
{
    (void)state;
    fixture_run(&fixture, "set A 0 => OK...\nset B 0 => OK...\n");
    repeat(ROWS, "adjust A +1 => OK...\n");
    repeat(ROWS / 2, "adjust B +1 => OK...\n");
    sweep_after("wait 3h\nsettings history_retention=1h => OK\n");
    traces.passed = 0;
    /* An observation of the past searches the history backwards. */
    fixture_run(&fixture, "adjust A +1 => OK...\nset A 7 as-of=-1m => OK 8/0 ...\n");
    int rows = 0;
    assert_true(level_history_list(fixture.ledger, BYTES_LITERAL("A"), 1, bytes_of(NULL, 0),
                                   count_row, &rows, &error));
    assert_int_equal(rows, 2);
    assert_int_equal(traces.passed, 0);
}

/* Most stock levels have no rows left, so the trace must page through them without any. */
static void a_lot_is_traced_without_the_purged_rows(void **state)
{
    (void)state;
    const struct lot_filter filter = {.sku = BYTES_LITERAL("milk"), .lot = BYTES_LITERAL("a")};
    repeat(ROWS, "set milk@1$ 5 lot=a:5 => OK...\n");
    repeat(ROWS / 2, "set other $ => OK...\n");
    sweep_after("wait 3h\nsettings history_retention=1h => OK\n");
    fixture_run(&fixture, "sell first milk@100000=1 => OK...\nsell last milk@101199=1 => OK...\n");
    traces.passed = 0;
    int rows = 0;
    int pages = 0;
    struct level_history_visitor visitor = {count_row, &rows};
    struct buffer cursor = {0};
    do {
        struct buffer next = {0};
        assert_true(ledger_trace_lot(fixture.ledger, &filter, buffer_bytes(&cursor),
                                     level_history_forward, &visitor, &next, &error));
        buffer_free(&cursor);
        cursor = next;
    } while (++pages < 10 && cursor.len != 0);
    buffer_free(&cursor);
    assert_in_range(pages, 2, 9);
    assert_int_equal(rows, 2);
    assert_int_equal(traces.passed, 0);
}

static bool count_quotas(void *count, struct stock_key level, const struct stock_record *stock,
                         const struct quota_table *table, struct bytes cursor)
{
    (void)level, (void)stock, (void)table, (void)cursor;
    return ++*(int *)count > 0;
}

static void quotas_are_listed_without_a_scan_for_each(void **state)
{
    (void)state;
    const struct bytes none = {NULL, 0};
    int levels = 0;
    repeat(300, QUOTA);
    uint64_t calls_before = memory_store_calls(fixture.store);
    assert_true(ledger_list_quotas(fixture.ledger, none, none, count_quotas, &levels, &error));
    assert_int_equal(levels, 300);
    assert_in_range(memory_store_calls(fixture.store) - calls_before, 300, 300 + FEW);
}

static void reopening_keeps_the_positions_in_the_queues(void **state)
{
    (void)state;
    repeat(100, QUOTA);
    repeat(100, LOT);
    repeat(100, "set B$ 0 => OK...\npolicy B$ backorders=1 => OK...\n"
                "reserve o$ B$=1 backorder => OK...\nadjust B$ +1 => OK...\n");
    sweep_after("wait 3h\n");
    traces.passed = 0;
    abandon_entry(10);
    assert_in_range(traces.passed, 0, FEW);
}

static bool count_line(void *count, const struct ledger_counted *line, struct bytes cursor)
{
    (void)line, (void)cursor;
    return ++*(int *)count > 0;
}

/* Returns the number of pages. */
static int list_differences(int expected_lines)
{
    struct buffer cursor = {0};
    int lines = 0;
    int pages = 0;
    do {
        struct buffer next = {0};
        uint64_t calls_before = memory_store_calls(fixture.store);
        assert_true(ledger_list_count_lines(fixture.ledger, BYTES_LITERAL("c"),
                                            COUNT_LINES_DIFFERENT, buffer_bytes(&cursor),
                                            count_line, &lines, &next, &error));
        assert_in_range(memory_store_calls(fixture.store) - calls_before, 1, 2500);
        buffer_free(&cursor);
        cursor = next;
        pages++;
    } while (cursor.len != 0);
    buffer_free(&cursor);
    assert_int_equal(lines, expected_lines);
    return pages;
}

static void a_page_of_count_lines_is_charged_for_its_history(void **state)
{
    (void)state;
    repeat(60, "set C$ 500 => OK...\n");
    fixture_run(&fixture, "open c => OK...\n");
    repeat(60, "submit c C$=400 => OK...\n");
    assert_int_equal(list_differences(60), 1);
    fixture_run(&fixture, "wait 1h\n");
    for (int sale = 0; sale < 90; sale++) {
        repeat(60, "adjust C$ -1 occurred=-1m => OK...\n");
    }
    assert_true(list_differences(60) > 1);
}

#define TRACED(test) cmocka_unit_test_setup_teardown(test, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TRACED(quotas_start_and_end_together),
        TRACED(quota_starts_are_reversed_together),
        TRACED(lots_expire_together),
        TRACED(a_long_recall_does_not_revisit_expired_lots),
        TRACED(purchase_limits_end_together),
        TRACED(holds_expire_together),
        TRACED(interrupted_sweeps_store_the_same),
        TRACED(a_feed_that_awaits_approval_ignores_decided_adjustments),
        TRACED(open_orders_are_listed_without_the_finished_ones),
        TRACED(closed_orders_are_listed_without_the_purged_ones),
        TRACED(history_is_read_from_the_last_purged_row),
        TRACED(a_lot_is_traced_without_the_purged_rows),
        TRACED(quotas_are_listed_without_a_scan_for_each),
        TRACED(reopening_keeps_the_positions_in_the_queues),
        TRACED(a_page_of_count_lines_is_charged_for_its_history),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
