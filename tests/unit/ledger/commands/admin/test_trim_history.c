/*
 * test_trim_history.c - the changes of stocks end by age: oldest first, some an entry, the same on
 * every node; and what is left is still proved.
 */
#include "fixture.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/limits.h"
#include "records/key.h"

/* So many changes of A, one an entry; then B has the last one of a record. */
static void change(struct fixture *fixture, const char *sku, int count)
{
    struct ledger_command adjust = {.kind = LEDGER_ADJUST_STOCK,
                                    .reason = TEXT("TEST"),
                                    .sku = bytes_of_string(sku),
                                    .quantity = 1};
    for (int i = 0; i < count; i++) {
        char id[32];
        snprintf(id, sizeof id, "c%" PRIu64, fixture->index);
        adjust.request_id = bytes_of_string(id);
        fixture_apply(fixture, &adjust, NULL, NULL);
    }
}

static size_t rows_of(const struct fixture *fixture)
{
    return memory_store_count_kind(fixture->store, LEDGER_KIND_HISTORY);
}

static struct ledger_position first_change(struct fixture *fixture)
{
    struct ledger_position first;
    struct error error;
    bool found;
    assert_true(ledger_first_change(fixture->ledger, &first, &found, &error));
    assert_true(found);
    return first;
}

/* What an idle cluster does: a leader writes an empty entry when something is due. */
static int tick_while_due(struct fixture *fixture)
{
    int ticks = 0;
    while (ledger_next_due_ms(fixture->ledger) <= fixture->time_ms) {
        fixture_run(fixture, "tick\n");
        assert_true(++ticks < 1000);
    }
    return ticks;
}

static void changes_end_by_age(void **state)
{
    (void)state;
    struct fixture fixture;
    struct ledger_position last;
    int64_t last_ms;
    fixture_open(&fixture);
    fixture_run(&fixture, "set A 10 => OK 10/0 v1\n"
                          "set B 5 => OK 5/0 v1\n");
    change(&fixture, "A", 14); /* the first record of the order is full */
    uint64_t full_at = fixture.index;
    fixture_run(&fixture, "settings history_retention=2d order_retention=400d => OK\n"
                          "reserve o A=1 ttl=7d => OK ACTIVE\n"
                          "wait 1d\n");
    change(&fixture, "A", 20);
    fixture_run(&fixture, "wait 1d\ntick\n");
    assert_int_equal(rows_of(&fixture), 16 + 1 + 20);
    assert_false(ledger_trimmed_history(fixture.ledger, &last, &last_ms));
    fixture_run(&fixture, "wait 1ms\n");
    assert_int_equal(tick_while_due(&fixture), 1);
    assert_int_equal(rows_of(&fixture), 1 + 20);
    assert_true(ledger_trimmed_history(fixture.ledger, &last, &last_ms));
    assert_int_equal(last.index, full_at);
    assert_int_equal(last_ms, FIXTURE_START_MS);
    assert_int_equal(first_change(&fixture).index, full_at + 4);
    fixture_audit(&fixture);
    /* B has no row any more, and the order outlives its own: they go on. */
    fixture_run(&fixture, "history B =>\n"
                          "stock B => 5/0 v1\n"
                          "wait 3d\n");
    tick_while_due(&fixture);
    fixture_audit(&fixture);
    fixture_run(&fixture, "deduct o => OK DEDUCTED\n"
                          "adjust B +1 => OK 6/0 v2\n"
                          "history B => ADJUST(6,0)\n");
    fixture_close(&fixture);
}

/* What was there when the shelf was looked at stands in rows that are gone. */
static void a_count_of_that_time_is_refused(void **state)
{
    (void)state;
    struct fixture fixture;
    fixture_open(&fixture);
    fixture_run(&fixture, "settings history_retention=1h => OK\n"
                          "set A 10 => OK 10/0 v1\n"
                          "set B 1 => OK 1/0 v1\n"
                          "open c => OK 0/0/0\n"
                          "wait 5m\n"
                          "adjust A -3 => OK 7/0 v2\n");
    change(&fixture, "B", 40);
    fixture_run(&fixture, "wait 61m\n");
    tick_while_due(&fixture);
    fixture_run(&fixture, "history A =>\n"
                          "submit c A=10 seen=-64m => COUNT_STALE 0/0/0\n"
                          "submit c A=7 => OK 1/1/0\n"
                          "post c => OK 1/1/1\n"
                          "stock A => 7/0 v2\n");
    fixture_close(&fixture);
}

static void the_newest_record_stays(void **state)
{
    (void)state;
    struct fixture fixture;
    fixture_open(&fixture);
    fixture_run(&fixture, "settings history_retention=1h => OK\n"
                          "set A 10 => OK 10/0 v1\n");
    change(&fixture, "A", 15);
    struct ledger_position first = first_change(&fixture);
    fixture_run(&fixture, "wait 9d\n");
    tick_while_due(&fixture);
    assert_int_equal(rows_of(&fixture), 16);
    assert_int_equal(first_change(&fixture).index, first.index);
    change(&fixture, "A", 15);
    assert_int_equal(rows_of(&fixture), 31);
    change(&fixture, "A", 2); /* a next record: the one before is not the newest any more */
    assert_int_equal(rows_of(&fixture), 17);
    fixture_close(&fixture);
}

/* 4,000 changes of many stocks are too old at once: each entry removes some. */
static void an_entry_removes_some(void **state)
{
    (void)state;
    struct fixture fixture;
    fixture_open(&fixture);
    fixture_run(&fixture, "settings history_retention=1h => OK\n"
                          "set A 10 => OK 10/0 v1\n"
                          "set B 10 => OK 10/0 v1\n");
    for (int i = 0; i < 400; i++) {
        change(&fixture, i % 3 == 0 ? "A" : "B", 10);
    }
    fixture_run(&fixture, "wait 9d\n");
    size_t before = rows_of(&fixture);
    int ticks = 0;
    while (ledger_next_due_ms(fixture.ledger) <= fixture.time_ms) {
        assert_true(ticks < 100);
        fixture_run(&fixture, "tick\n");
        size_t after = rows_of(&fixture);
        assert_true(before - after <= LIMIT_TRIMMED_ROWS_PER_ENTRY + LIMIT_CHANGES_PER_RECORD);
        before = after;
        fixture_audit(&fixture);
        if (++ticks % 2 == 0) {
            fixture_reopen(&fixture);
        }
    }
    assert_true(ticks >= 4002 / (LIMIT_TRIMMED_ROWS_PER_ENTRY + LIMIT_CHANGES_PER_RECORD));
    assert_true(before < 2 * MIN_CHANGES_PER_RECORD);
    fixture_close(&fixture);
}

static void changes_wait_for_their_export(void **state)
{
    (void)state;
    struct fixture fixture;
    char step[64];
    fixture_open(&fixture);
    fixture_run(&fixture, "settings history_retention=1h history_awaits_export=1 => OK\n"
                          "set A 10 => OK 10/0 v1\n");
    change(&fixture, "A", 15);
    uint64_t full_at = fixture.index;
    change(&fixture, "A", 32);
    assert_false(ledger_history_waits(fixture.ledger));
    fixture_run(&fixture, "wait 1d\n");
    assert_int_equal(tick_while_due(&fixture), 1); /* and then it is not tried again */
    assert_true(ledger_history_waits(fixture.ledger));
    assert_int_equal(rows_of(&fixture), 48);
    snprintf(step, sizeof step, "settings history_exported=%" PRIu64 " => OK\n", full_at - 1);
    fixture_run(&fixture, step);
    tick_while_due(&fixture);
    assert_int_equal(rows_of(&fixture), 48);
    snprintf(step, sizeof step, "settings history_exported=%" PRIu64 " => OK\n", full_at);
    fixture_run(&fixture, step);
    tick_while_due(&fixture);
    assert_int_equal(rows_of(&fixture), 32);
    assert_true(ledger_history_waits(fixture.ledger));
    fixture_run(&fixture, "settings history_awaits_export=0 => OK\n");
    tick_while_due(&fixture);
    assert_int_equal(rows_of(&fixture), 16);
    assert_false(ledger_history_waits(fixture.ledger));
    fixture_close(&fixture);
}

/* First they get their places in the order of changes; then each ends at its age. */
static void rows_of_version_1_end_too(void **state)
{
    (void)state;
    struct fixture fixture;
    fixture_open_first(&fixture);
    for (int i = 0; i < 700; i++) {
        char step[64];
        snprintf(step, sizeof step, "set S%d 5 => OK 5/0 v1\n", i);
        fixture_run(&fixture, step);
    }
    fixture_run(&fixture, "wait 1d\n");
    change(&fixture, "S7", 900);
    fixture_run(&fixture, "raise 2 => OK\n"
                          "settings history_retention=5d => OK\n"
                          "wait 4d\n"
                          "wait 1ms\n");
    for (int i = 0; i < 1600 / LIMIT_OLD_CHANGES_PER_STEP; i++) {
        fixture_run(&fixture, "tick\nwait 25ms\n");
        assert_int_equal(rows_of(&fixture), 700 + 900);
    }
    size_t before = rows_of(&fixture);
    for (int i = 0; i < 6; i++) {
        fixture_run(&fixture, "tick\n");
        assert_true(before - rows_of(&fixture) <= LIMIT_TRIMMED_ROWS_PER_ENTRY);
        before = rows_of(&fixture);
        fixture_audit(&fixture);
        fixture_reopen(&fixture);
    }
    assert_int_equal(before, 900);
    fixture_run(&fixture, "history S8 =>\n");
    fixture_close(&fixture);
}

/* ---- what the audit still proves ---- */

static bool take_key(void *context, struct bytes key, struct bytes value)
{
    struct buffer *pair = context;
    buffer_clear(&pair[0]);
    buffer_clear(&pair[1]);
    buffer_append_bytes(&pair[0], key);
    buffer_append_bytes(&pair[1], value);
    return true;
}

static void damage_is_found_behind_what_is_gone(void **state)
{
    (void)state;
    static const char *const words[] = {"does not match the history", "its history ends at",
                                        "is older than the start", "its history ends at"};
    for (int way = 0; way < 4; way++) {
        struct fixture fixture;
        struct buffer pair[2] = {{0}, {0}}; /* the last row of the last stock */
        struct error error;
        fixture_open(&fixture);
        fixture_run(&fixture, "settings history_retention=1h => OK\n"
                              "set A 10 => OK 10/0 v1\n");
        change(&fixture, "A", 17);
        fixture_run(&fixture, "wait 1d\n"
                              "set B 10 => OK 10/0 v1\n");
        change(&fixture, "A", 16);
        tick_while_due(&fixture);
        assert_true(rows_of(&fixture) < 34);
        fixture_audit(&fixture);
        struct ledger_store store = memory_store_interface(fixture.store);
        assert_true(store.ops->scan(store.store, LEDGER_KIND_HISTORY, bytes_of(NULL, 0),
                                    bytes_of(NULL, 0), take_key, pair, &error));
        struct bytes value = buffer_bytes(&pair[1]);
        if (way < 2) { /* B was made after what is gone: all of its rows must be there */
            memory_store_set(fixture.store, LEDGER_KIND_HISTORY, buffer_bytes(&pair[0]), NULL);
        } else if (way == 2) { /* a row that should be gone */
            struct ledger_key old = KEY(history, LEVEL(TEXT("A"), 1), 5, 0);
            memory_store_set(fixture.store, LEDGER_KIND_HISTORY, ledger_key_bytes(&old), &value);
        } else {
            struct history_record row;
            struct buffer changed = {0};
            assert_true(history_record_decode(value, &row, &error));
            row.on_hand_after++;
            history_record_encode(&changed, &row);
            buffer_free(&pair[1]);
            pair[1] = changed;
            value = buffer_bytes(&changed);
            memory_store_set(fixture.store, LEDGER_KIND_HISTORY, buffer_bytes(&pair[0]), &value);
        }
        struct ledger_audit *audit = memory_alloc(sizeof *audit);
        bool said = false;
        assert_true(ledger_audit_run(store, audit, &error));
        for (uint64_t i = 0; i < audit->violation_count && i < 100; i++) {
            said = said || strstr(audit->violations[i], words[way]) != NULL;
        }
        assert_true(said);
        free(audit);
        buffer_free(&pair[0]);
        buffer_free(&pair[1]);
        fixture_abandon(&fixture);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(changes_end_by_age),
        cmocka_unit_test(a_count_of_that_time_is_refused),
        cmocka_unit_test(the_newest_record_stays),
        cmocka_unit_test(an_entry_removes_some),
        cmocka_unit_test(changes_wait_for_their_export),
        cmocka_unit_test(rows_of_version_1_end_too),
        cmocka_unit_test(damage_is_found_behind_what_is_gone),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
