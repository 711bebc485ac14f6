/*
 * test_purge_cost.c - ledger version 4 purges orders and history from summaries, without reading
 * them; the digest stays right, and the audit finds a summary that is wrong.
 */
#include "fixture.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/limits.h"
#include "ledger/read_only.h"

enum { ORDERS = 40 };

static void open_at(struct fixture *fixture, const char *raise)
{
    fixture_open_first(fixture);
    fixture_run(fixture, raise);
    fixture_run(fixture, "settings order_retention=2d history_retention=2d => OK\n"
                         "set A 1000 => OK 1000/0 v1\n");
}

static void sell(struct fixture *fixture, const char *prefix)
{
    for (int i = 0; i < ORDERS; i++) {
        char steps[128];
        snprintf(steps, sizeof steps, "reserve %s%d A=2 => OK ACTIVE\ndeduct %s%d => OK DEDUCTED\n",
                 prefix, i, prefix, i);
        fixture_run(fixture, steps);
    }
}

/* Returns the calls of the store that it took. */
static uint64_t purge_all(struct fixture *fixture)
{
    uint64_t before = memory_store_calls(fixture->store);
    fixture_run(fixture, "wait 3d\ntick\n");
    uint64_t calls = memory_store_calls(fixture->store) - before;
    assert_int_equal(memory_store_count_kind(fixture->store, LEDGER_KIND_ORDER), 0);
    assert_int_equal(memory_store_count_kind(fixture->store, LEDGER_KIND_PURGE), 0);
    assert_int_equal(memory_store_count_kind(fixture->store, LEDGER_KIND_CHANGES), 1);
    return calls;
}

static void version_4_reads_nothing_that_it_purges(void **state)
{
    (void)state;
    uint64_t calls[2];
    size_t rows = 0;
    for (int i = 0; i < 2; i++) {
        struct fixture fixture;
        open_at(&fixture, i == 0 ? "raise 3 => OK\n" : "raise 4 => OK\n");
        sell(&fixture, "o");
        rows = memory_store_count_kind(fixture.store, LEDGER_KIND_HISTORY);
        calls[i] = purge_all(&fixture);
        rows -= memory_store_count_kind(fixture.store, LEDGER_KIND_HISTORY);
        fixture_close(&fixture);
    }
    assert_true(rows > ORDERS);
    assert_true(calls[1] + ORDERS + rows <= calls[0]);
}

static void records_of_both_versions_are_changed_and_purged(void **state)
{
    (void)state;
    struct fixture fixture;
    open_at(&fixture, "raise 3 => OK\n");
    sell(&fixture, "old");
    fixture_run(&fixture, "reserve late1 A=1 ttl=1s => OK ACTIVE\n"
                          "wait 2s\ntick\n"
                          "raise 4 => OK\n"
                          "reserve late2 A=1 ttl=1s => OK ACTIVE\n"
                          "wait 2s\ntick\n");
    fixture_audit(&fixture);
    fixture_reopen(&fixture);
    sell(&fixture, "new");
    fixture_run(&fixture, "wait 1s\n"
                          "return old1 A=1 => OK DEDUCTED\n"
                          "return new1 A=1 => OK DEDUCTED\n"
                          "deduct late1 reacquire => OK DEDUCTED\n"
                          "deduct late2 reacquire => OK DEDUCTED\n"
                          "& return new2 A=1 => BATCH_REFUSED\n"
                          "& deduct nobody => ORDER_NOT_FOUND\n"
                          "batch\n");
    sell(&fixture, "last");
    fixture_audit(&fixture);
    (void)purge_all(&fixture);
    fixture_close(&fixture);
}

/* The refused batch stores a record of the change feed, which is undone. */
static void a_summary_covers_rows_from_before_a_restart(void **state)
{
    (void)state;
    struct fixture fixture;
    struct ledger_command adjust = {
        .kind = LEDGER_ADJUST_STOCK, .sku = TEXT("A"), .quantity = 1, .reason = TEXT("TEST")};
    struct buffer members = {0};
    open_at(&fixture, "raise 4 => OK\n");
    fixture_reopen(&fixture);
    fixture_run(&fixture, "adjust A +1 => OK 1001/0 v2\n");
    for (int i = 0; i < LIMIT_CHANGES_PER_RECORD; i++) {
        ledger_command_encode(&members, &adjust);
    }
    adjust.quantity = -5000;
    ledger_command_encode(&members, &adjust);
    const struct ledger_command batch = {
        .kind = LEDGER_BATCH,
        .request_id = TEXT("batch"),
        .commands = {LIMIT_CHANGES_PER_RECORD + 1, buffer_bytes(&members)},
    };
    uint64_t calls = memory_store_calls(fixture.store);
    fixture_apply(&fixture, &batch, NULL, NULL);
    assert_true(memory_store_calls(fixture.store) - calls > LIMIT_CHANGES_PER_RECORD);
    fixture_run(&fixture, "stock A => 1001/0 v2\n");
    sell(&fixture, "o");
    fixture_audit(&fixture);
    (void)purge_all(&fixture);
    buffer_free(&members);
    fixture_close(&fixture);
}

static bool keep_last(void *context, struct bytes key, struct bytes value)
{
    struct buffer *pair = context;
    buffer_clear(&pair[0]);
    buffer_clear(&pair[1]);
    buffer_append_bytes(&pair[0], key);
    buffer_append_bytes(&pair[1], value);
    return true;
}

static void the_audit_finds_a_wrong_summary(void **state)
{
    (void)state;
    static const struct {
        enum ledger_kind kind;
        size_t from_end; /* the byte of the last record that is changed */
        const char *message;
    } faults[] = {
        {LEDGER_KIND_PURGE, 4, "summaries in the purge rows"},
        {LEDGER_KIND_PURGE, 12, "summaries in the purge rows"},
        {LEDGER_KIND_CHANGES, 7, "impossible time"},
        {LEDGER_KIND_CHANGES, 16, "summaries in the change feed"},
    };
    for (size_t i = 0; i < sizeof faults / sizeof *faults; i++) {
        struct fixture fixture;
        struct buffer pair[2] = {{0}, {0}};
        struct ledger_audit *audit = memory_alloc(sizeof *audit);
        struct error error;
        open_at(&fixture, "raise 4 => OK\n");
        sell(&fixture, "o");
        struct ledger_store store = memory_store_interface(fixture.store);
        assert_true(store.ops->scan(store.store, faults[i].kind, bytes_of(NULL, 0),
                                    bytes_of(NULL, 0), keep_last, pair, &error));
        pair[1].data[pair[1].len - faults[i].from_end] ^= 1;
        struct bytes value = buffer_bytes(&pair[1]);
        memory_store_set(fixture.store, faults[i].kind, buffer_bytes(&pair[0]), &value);
        assert_true(ledger_audit_run(store, audit, &error));
        assert_int_equal(audit->violation_count, 2); /* and the digest */
        assert_non_null(strstr(audit->violations[0], faults[i].message));
        free(audit);
        buffer_free(&pair[0]);
        buffer_free(&pair[1]);
        fixture_abandon(&fixture);
    }
}

/* The entry expires both holds, and is given up at the second. */
static void a_reopened_ledger_passes_no_tombstones(void **state)
{
    (void)state;
    struct fixture fixture;
    struct trace_store traces;
    struct buffer tick = {0};
    struct error error;
    bool gave_up;
    open_at(&fixture, "raise 4 => OK\n");
    fixture_trace(&fixture, &traces);
    sell(&fixture, "o");
    (void)purge_all(&fixture);
    fixture_run(&fixture, "reserve a A=1 ttl=1s => OK ACTIVE\n"
                          "reserve b A=1 ttl=2s => OK ACTIVE\n"
                          "reserve c A=1 confirm => OK ACTIVE\n"
                          "wait 5s\n");
    int64_t confirmed_ms = ledger_oldest_confirmed_ms(fixture.ledger);
    struct memory_store *committed = memory_store_copy(fixture.store);
    const struct ledger_entry_header header = {
        .format = LEDGER_ENTRY_FORMAT, .ledger_version = 4, .time_ms = fixture.time_ms};
    ledger_entry_begin(&tick, &header);
    ledger_entry_finish(&tick, 0);
    assert_false(ledger_try(fixture.ledger, fixture.index + 1, buffer_bytes(&tick), 1, NULL, NULL,
                            &gave_up, &error));
    assert_true(gave_up);
    memory_store_free(fixture.store);
    fixture.store = committed;
    (void)trace_store_wrap(&traces, memory_store_interface(committed));

    traces.passed = 0;
    struct ledger *reopened = ledger_reopen(fixture.ledger, &error);
    assert_non_null(reopened);
    assert_int_equal(traces.passed, 0);
    assert_int_equal(ledger_oldest_confirmed_ms(reopened), confirmed_ms);
    ledger_close(fixture.ledger);
    fixture.ledger = reopened;
    fixture_run(&fixture, "tick\n"
                          "order a => EXPIRED A=1:0/0/1\n"
                          "order b => EXPIRED A=1:0/0/1\n");
    buffer_free(&tick);
    fixture_close(&fixture);
    trace_store_close(&traces);
}

/* Each page of a report opens such a ledger. */
static void a_read_only_ledger_passes_no_tombstones(void **state)
{
    (void)state;
    struct fixture fixture;
    struct trace_store traces;
    struct error error;
    open_at(&fixture, "raise 5 => OK\n");
    fixture_trace(&fixture, &traces);
    sell(&fixture, "o");
    (void)purge_all(&fixture);
    traces.passed = 0;
    fixture_reopen(&fixture);
    assert_true(traces.passed >= ORDERS);

    traces.passed = 0;
    struct ledger *reader = ledger_open_read_only(
        trace_store_wrap(&traces, memory_store_interface(fixture.store)), LEDGER_VERSION, &error);
    assert_non_null(reader);
    assert_int_equal(traces.passed, 0);
    assert_int_equal(ledger_time_ms(reader), ledger_time_ms(fixture.ledger));
    ledger_close(reader);
    fixture_close(&fixture);
    trace_store_close(&traces);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(version_4_reads_nothing_that_it_purges),
        cmocka_unit_test(records_of_both_versions_are_changed_and_purged),
        cmocka_unit_test(a_summary_covers_rows_from_before_a_restart),
        cmocka_unit_test(the_audit_finds_a_wrong_summary),
        cmocka_unit_test(a_reopened_ledger_passes_no_tombstones),
        cmocka_unit_test(a_read_only_ledger_passes_no_tombstones),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
