/*
 * test_changes.c - all changes in the order of the log: from any place, across restarts, and none
 * missing. That they are the rows of the histories, the model checks too (tests/model).
 */
#include "fixture.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/limits.h"
#include "commands/lines.h"
#include "random_commands.h"
#include "records/key.h"

struct listed {
    uint64_t index;
    uint64_t sub;
    struct hash128 row; /* of whose it is, and what */
};

struct listing {
    struct listed *items;
    uint32_t count;
    uint32_t capacity;
    uint32_t stop_each; /* stops after so many; 0: never */
    uint32_t since_stop;
    char text[1024]; /* "SKU@WAREHOUSE(on_hand,reserved) ..." of the first */
};

static bool take(void *context, struct bytes sku, uint32_t warehouse,
                 const struct history_record *row)
{
    struct listing *listing = context;
    struct buffer text = {0};
    buffer_printf(&text, "%.*s@%" PRIu32 "(%" PRId64 ",%" PRId64 ") ", (int)sku.len,
                  (const char *)sku.data, warehouse, row->on_hand_after, row->reserved_after);
    size_t len = strlen(listing->text);
    if (len + text.len < sizeof listing->text) {
        memcpy(listing->text + len, text.data, text.len);
        listing->text[len + text.len] = 0;
    }
    listing->items =
        array_grow(listing->items, &listing->capacity, listing->count + 1, sizeof *listing->items);
    listing->items[listing->count] =
        (struct listed){row->index, row->sub, hash128_of(buffer_bytes(&text))};
    listing->count++;
    buffer_free(&text);
    listing->since_stop++;
    if (listing->since_stop == listing->stop_each) {
        listing->since_stop = 0;
        return false;
    }
    return true;
}

static void list_from(struct fixture *fixture, struct ledger_position at, struct listing *listing)
{
    struct error error;
    uint32_t before;
    listing->count = 0;
    listing->text[0] = 0;
    do {
        before = listing->count;
        assert_true(ledger_list_changes(fixture->ledger, &at, take, listing, &error));
        assert_true(listing->count - before <= LIMIT_CHANGES_PER_RECORD);
    } while (listing->count > before);
}

static void assert_listed(struct fixture *fixture, const char *text)
{
    struct listing listing = {0};
    list_from(fixture, (struct ledger_position){0, 0}, &listing);
    assert_string_equal(listing.text, text);
    free(listing.items);
}

static void changes_of_all_stocks_in_one_list(void **state)
{
    (void)state;
    struct fixture fixture;
    fixture_open(&fixture);
    assert_listed(&fixture, "");
    fixture_run(&fixture,
                "set B 5                => OK 5/0 v1\n"
                "set A@7 9              => OK 9/0 v1\n"
                "reserve o B=2 A@7=1    => OK ACTIVE\n"
                "reserve p B=9          => INSUFFICIENT_STOCK | B 9>3 INSUFFICIENT_STOCK\n"
                "deduct o B=1           => OK ACTIVE\n"
                "wait 1d\n"
                "tick\n");
    assert_listed(&fixture, "B@1(5,0) A@7(9,0) A@7(9,1) B@1(5,2) B@1(4,1) A@7(9,0) B@1(4,0) ");
    fixture_close(&fixture);
}

/* Random commands, some of them in one entry, some days apart; and then from every place. */
static void list_begins_anywhere(void **state)
{
    (void)state;
    struct fixture fixture;
    struct random_commands random;
    struct buffer entry = {0};
    struct error error;
    struct listing all = {0};
    struct listing some = {0};
    fixture_open(&fixture);
    random_commands_start(&random, 3, FIXTURE_START_MS);
    random.is_raised = true;
    for (int i = 0; i < 2000; i++) {
        random_entry(&random, &entry);
        fixture.index += 2;
        if (!ledger_apply(fixture.ledger, fixture.index, buffer_bytes(&entry), NULL, NULL,
                          &error)) {
            fail_msg("%s", error.text);
        }
        if (i % 97 == 0) {
            fixture_reopen(&fixture); /* what stood in the clock's record goes on */
        }
    }
    list_from(&fixture, (struct ledger_position){0, 0}, &all);
    assert_true(all.count > 100); /* older ones may have ended */
    for (uint32_t i = 1; i < all.count; i++) {
        const struct listed *a = &all.items[i - 1];
        const struct listed *b = &all.items[i];
        assert_true(b->index > a->index ? b->sub == 0 : b->sub == a->sub + 1);
    }
    for (uint32_t i = 0; i < all.count; i += 1 + i / 40) {
        struct ledger_position behind = {all.items[i].index, (uint32_t)all.items[i].sub};
        some.stop_each = i % 5;
        list_from(&fixture, behind, &some);
        assert_int_equal(some.count, all.count - i);
        assert_memory_equal(some.items, &all.items[i], some.count * sizeof *some.items);
        behind.sub++;
        list_from(&fixture, behind, &some);
        assert_int_equal(some.count, all.count - i - 1);
    }
    free(all.items);
    free(some.items);
    buffer_free(&entry);
    fixture_close(&fixture);
}

static void entry_with_many_changes_has_many_records(void **state)
{
    (void)state;
    struct fixture fixture;
    struct listing listing = {0};
    enum { LINES = 700 };
    char skus[LINES][16];
    struct ledger_line lines[LINES];
    fixture_open(&fixture);
    for (int i = 0; i < LINES; i++) {
        char step[64];
        snprintf(skus[i], sizeof skus[i], "S%04d", i);
        snprintf(step, sizeof step, "set S%04d 5 => OK 5/0 v1\n", i);
        fixture_run(&fixture, step);
        lines[i] = (struct ledger_line){.sku = bytes_of_string(skus[i]), .quantity = 1};
    }
    struct ledger_command reserve = {
        .kind = LEDGER_RESERVE, .order_id = TEXT("o"), .lines = lines, .line_count = LINES};
    fixture_apply(&fixture, &reserve, NULL, NULL);
    list_from(&fixture, (struct ledger_position){fixture.index, 0}, &listing);
    assert_int_equal(listing.count, LINES);
    list_from(&fixture, (struct ledger_position){fixture.index, 650}, &listing);
    assert_int_equal(listing.count, 50);
    free(listing.items);
    fixture_close(&fixture);
}

/* ---- transfers ---- */

enum { MOST_ENDS = 512 };

struct ends {
    uint32_t count;
    struct end {
        struct ledger_position at;
        bool came;
        char sku[16];
        uint32_t warehouse;
    } items[MOST_ENDS];
};

static bool take_end(void *context, struct bytes sku, uint32_t warehouse,
                     const struct history_record *row)
{
    struct ends *ends = context;
    if (row->op == HISTORY_TRANSFER_OUT || row->op == HISTORY_TRANSFER_IN) {
        assert_true(ends->count < MOST_ENDS);
        struct end *end = &ends->items[ends->count++];
        *end = (struct end){{row->index, row->sub}, row->op == HISTORY_TRANSFER_IN, "", warehouse};
        snprintf(end->sku, sizeof end->sku, "%.*s", (int)sku.len, (const char *)sku.data);
    }
    return true;
}

static void list_ends(struct fixture *fixture, struct ends *ends)
{
    struct ledger_position at = {0, 0};
    struct ledger_position before;
    struct error error;
    ends->count = 0;
    do {
        before = at;
        assert_true(ledger_list_changes(fixture->ledger, &at, take_end, ends, &error));
    } while (ledger_position_is_before(before, at));
}

static uint32_t other_end(struct fixture *fixture, const struct end *end)
{
    uint32_t other;
    struct error error;
    assert_true(ledger_find_other_end(fixture->ledger, end->at, bytes_of_string(end->sku),
                                      end->warehouse, end->came, &other, &error));
    return other;
}

/* Two lines of one SKU, and alarms between the rows. */
static void rows_of_a_transfer_find_each_other(void **state)
{
    (void)state;
    struct fixture fixture;
    struct ends ends;
    struct buffer text = {0};
    fixture_open(&fixture);
    fixture_run(&fixture, "set A 9   => OK 9/0 v1\n"
                          "set A@2 9 => OK 9/0 v1\n"
                          "policy A low=8 => OK 9/0 v1 low=8\n"
                          "policy A@2 low=8 => OK 9/0 v1 low=8\n"
                          "set A@3 1 => OK 1/0 v1\n"
                          "policy A@3 low=3 => OK 1/0 v1 low=3\n"
                          "transfer 3 A=2 A@2=2 => OK\n"
                          "transfer 1 A@3=4 => OK\n"
                          "+ transfer 2 A=1 => OK\n"
                          "transfer 4 A@2=1 => OK\n");
    list_ends(&fixture, &ends);
    for (uint32_t i = 0; i < ends.count; i++) {
        buffer_printf(&text, "%" PRIu32 "%c%" PRIu32 " ", ends.items[i].warehouse,
                      ends.items[i].came ? '<' : '>', other_end(&fixture, &ends.items[i]));
    }
    assert_string_equal((const char *)text.data, "1>3 3<1 2>3 3<2 3>1 1<3 1>2 2<1 2>4 4<2 ");
    buffer_free(&text);
    fixture_close(&fixture);
}

/* Observations offset the late transfers, so both ends also get corrections. */
static void transfer_rows_find_each_other_past_corrections(void **state)
{
    (void)state;
    struct fixture fixture;
    struct ends ends;
    struct buffer text = {0};
    fixture_open(&fixture);
    fixture_run(&fixture, "set A 9 => OK 9/0 v1\n"
                          "set A@2 0 => OK 0/0 v1\n"
                          "sell o A@2=5 force => OK DEDUCTED\n"
                          "transfer 2 A=2 => OK\n"
                          "set A@3 0 => OK 0/0 v1\n"
                          "transfer 3 A=2 occurred=-1h => OK\n");
    list_ends(&fixture, &ends);
    for (uint32_t i = 0; i < ends.count; i++) {
        buffer_printf(&text, "%" PRIu32 "%c%" PRIu32 " ", ends.items[i].warehouse,
                      ends.items[i].came ? '<' : '>', other_end(&fixture, &ends.items[i]));
    }
    assert_string_equal((const char *)text.data, "1>2 2<1 1>3 3<1 ");
    buffer_free(&text);
    fixture_close(&fixture);
}

/* One transfer of so many lines that its changes stand in some records. Each line has an alarm, but
 * for the first: so the records end at another place each time. */
static void they_find_each_other_across_records(void **state)
{
    (void)state;
    enum { LINES = 200 };
    for (int quiet = 0; quiet < 3; quiet++) {
        struct fixture fixture;
        struct ends ends;
        char skus[LINES][16];
        struct ledger_line lines[LINES];
        fixture_open(&fixture);
        for (int i = 0; i < LINES; i++) {
            char step[128];
            snprintf(skus[i], sizeof skus[i], "S%03d", i);
            snprintf(step, sizeof step, "set S%03d 9 => OK 9/0 v1\n", i);
            fixture_run(&fixture, step);
            if (i >= quiet) {
                snprintf(step, sizeof step, "policy S%03d low=8 => OK 9/0 v1 low=8\n", i);
                fixture_run(&fixture, step);
            }
            lines[i] = (struct ledger_line){.sku = bytes_of_string(skus[i]), .quantity = 1};
        }
        const struct ledger_command transfer = {.kind = LEDGER_TRANSFER,
                                                .request_id = TEXT("t"),
                                                .to_warehouse = 3,
                                                .lines = lines,
                                                .line_count = LINES};
        fixture_apply(&fixture, &transfer, NULL, NULL);
        list_ends(&fixture, &ends);
        assert_int_equal(ends.count, 2 * LINES);
        for (uint32_t i = 0; i < ends.count; i++) {
            assert_int_equal(other_end(&fixture, &ends.items[i]), ends.items[i].came ? 1 : 3);
        }
        fixture_close(&fixture);
    }
}

/* ---- what version 1 has done ---- */

static bool is_whole(struct fixture *fixture)
{
    return ledger_incomplete_until_ms(fixture->ledger, false, 0) == 0;
}

/* An idle cluster writes an entry when something is due. */
static void tick_when_due(struct fixture *fixture)
{
    assert_true(ledger_next_due_ms(fixture->ledger) <= fixture->time_ms + OLD_CHANGES_PAUSE_MS);
    fixture_run(fixture, "wait 25ms\ntick\n");
}

static void list_begins_with_the_raise_and_then_with_the_first_change(void **state)
{
    (void)state;
    struct fixture fixture;
    struct ledger_position first;
    struct error error;
    bool found;
    fixture_open_first(&fixture);
    fixture_run(&fixture, "set A 5 => OK 5/0 v1\n");
    assert_true(ledger_first_change(fixture.ledger, &first, &found, &error));
    assert_false(found);
    assert_int_equal(ledger_oldest_change(fixture.ledger).index, fixture.index + 1);
    assert_listed(&fixture, "");
    fixture_run(&fixture, "+ set A 6 => OK 6/0 v2\n"
                          "+ raise 2 => OK\n"
                          "set A 7 => OK 7/0 v3\n"
                          "set A 8 => OK 8/0 v4\n");
    assert_true(ledger_first_change(fixture.ledger, &first, &found, &error));
    assert_true(found);
    assert_int_equal(first.index, fixture.index - 2);
    assert_int_equal(first.sub, 1);
    /* To raise it again changes nothing, nor does a restart. */
    for (int i = 0; i < 2; i++) {
        assert_listed(&fixture, "A@1(7,0) A@1(8,0) ");
        assert_int_equal(ledger_oldest_change(fixture.ledger).index, first.index);
        assert_int_equal(ledger_oldest_change(fixture.ledger).sub, first.sub);
        fixture_run(&fixture, "raise 2 => OK replayed\n");
        fixture_reopen(&fixture);
    }
    tick_when_due(&fixture);
    assert_true(is_whole(&fixture));
    assert_listed(&fixture, "A@1(5,0) A@1(6,0) A@1(7,0) A@1(8,0) ");
    assert_int_equal(ledger_oldest_change(fixture.ledger).index, 1);
    fixture_close(&fixture);
}

/* Some rows at a time, while others are written; the audit holds all the while. */
static void old_changes_get_their_places_step_by_step(void **state)
{
    (void)state;
    struct fixture fixture;
    struct random_commands random;
    struct buffer entry = {0};
    struct error error;
    struct listing listing = {0};
    fixture_open_first(&fixture);
    random_commands_start(&random, 7, FIXTURE_START_MS);
    while (memory_store_count_kind(fixture.store, LEDGER_KIND_HISTORY) <
           5 * LIMIT_OLD_CHANGES_PER_STEP) {
        random_entry(&random, &entry);
        fixture.index++;
        if (!ledger_apply(fixture.ledger, fixture.index, buffer_bytes(&entry), NULL, NULL,
                          &error)) {
            fail_msg("%s", error.text);
        }
    }
    fixture.time_ms = ledger_time_ms(fixture.ledger);
    size_t old_rows = memory_store_count_kind(fixture.store, LEDGER_KIND_HISTORY);
    fixture_run(&fixture, "raise 2 => OK\n");
    size_t steps = 0;
    for (; !is_whole(&fixture); steps++) {
        char step[64];
        snprintf(step, sizeof step, "set old 1%zu => OK 1%zu/0 v%zu\n", steps, steps, steps + 1);
        fixture_run(&fixture, step); /* no step: it is not time yet */
        list_from(&fixture, (struct ledger_position){0, 0}, &listing);
        assert_int_equal(listing.count, steps + 1);
        tick_when_due(&fixture);
        fixture_audit(&fixture);
        if (steps % 3 == 0) {
            fixture_reopen(&fixture);
        }
    }
    assert_true(steps >= old_rows / LIMIT_OLD_CHANGES_PER_STEP);
    list_from(&fixture, (struct ledger_position){0, 0}, &listing);
    assert_int_equal(listing.count, old_rows + steps);
    for (uint32_t i = 1; i < listing.count; i++) {
        const struct listed *a = &listing.items[i - 1];
        const struct listed *b = &listing.items[i];
        assert_true(b->index > a->index ? b->sub == 0 : b->sub == a->sub + 1);
    }
    free(listing.items);
    buffer_free(&entry);
    fixture_close(&fixture);
}

/* A step looks at a hundred rows, and each is of another order. */
static void old_changes_of_long_orders_are_no_more_work(void **state)
{
    (void)state;
    struct fixture fixture;
    enum { ORDERS = 100, LINES = 50 };
    char skus[LINES][16];
    struct ledger_line lines[LINES];
    fixture_open_first(&fixture);
    for (int i = 0; i < LINES; i++) {
        char step[64];
        snprintf(skus[i], sizeof skus[i], "S%02d", i);
        snprintf(step, sizeof step, "set S%02d %d => OK %d/0 v1\n", i, ORDERS, ORDERS);
        fixture_run(&fixture, step);
        lines[i] = (struct ledger_line){.sku = bytes_of_string(skus[i]), .quantity = 1};
    }
    for (int i = 0; i < ORDERS; i++) {
        char id[16];
        snprintf(id, sizeof id, "o%d", i);
        struct ledger_command reserve = {.kind = LEDGER_RESERVE,
                                         .order_id = bytes_of_string(id),
                                         .lines = lines,
                                         .line_count = LINES};
        fixture_apply(&fixture, &reserve, NULL, NULL);
    }
    fixture_run(&fixture, "raise 2 => OK\n"
                          "wait 25ms\n");
    assert_true(fixture_is_tick_light(&fixture, LIMIT_OLD_CHANGES_PER_STEP));
    fixture_close(&fixture);
}

/* ---- the audit, and damage ---- */

static void expect_violation(struct fixture *fixture, const char *words)
{
    struct ledger_audit *audit = memory_alloc(sizeof *audit);
    struct error error;
    bool said = false;
    assert_true(ledger_audit_run(memory_store_interface(fixture->store), audit, &error));
    for (uint64_t i = 0; i < audit->violation_count && i < 100; i++) {
        said = said || strstr(audit->violations[i], words) != NULL;
    }
    if (!said) {
        fail_msg("%" PRIu64 " violations, none says \"%s\"", audit->violation_count, words);
    }
    free(audit);
    fixture_abandon(fixture);
}

static void build(struct fixture *fixture)
{
    fixture_open(fixture);
    fixture_run(fixture, "set A 10 => OK 10/0 v1\nset B 10 => OK 10/0 v1\n");
    for (int i = 0; i < 20; i++) { /* two changes each: two records, and some behind them */
        char step[128];
        snprintf(step, sizeof step, "set A %d => OK %d/0 v%d\nset B %d => OK %d/0 v%d\n", i, i,
                 i + 2, i, i, i + 2);
        fixture_run(fixture, step);
    }
    assert_int_equal(memory_store_count_kind(fixture->store, LEDGER_KIND_CHANGES), 2);
}

static bool see_record(void *context, struct bytes key, struct bytes value)
{
    struct buffer *pair = context;
    buffer_append_bytes(&pair[0], key);
    buffer_append_bytes(&pair[1], value);
    return false;
}

static void order_that_is_wrong_is_found(void **state)
{
    (void)state;
    for (int way = 0; way < 4; way++) {
        static const char *const words[] = {"does not match the history",
                                            "does not match the history", "the wrong key",
                                            "are damaged"};
        struct fixture fixture;
        struct buffer pair[2] = {{0}, {0}}; /* key, value */
        struct error error;
        build(&fixture);
        struct ledger_store store = memory_store_interface(fixture.store);
        assert_true(store.ops->scan(store.store, LEDGER_KIND_CHANGES, bytes_of(NULL, 0),
                                    bytes_of(NULL, 0), see_record, pair, &error));
        if (way == 0) { /* the second */
            struct buffer behind = {0};
            buffer_append_bytes(&behind, buffer_bytes(&pair[0]));
            buffer_append(&behind, "", 1);
            buffer_clear(&pair[0]);
            assert_true(store.ops->scan(store.store, LEDGER_KIND_CHANGES, buffer_bytes(&behind),
                                        bytes_of(NULL, 0), see_record, pair, &error));
            buffer_free(&behind);
        }
        struct bytes key = buffer_bytes(&pair[0]);
        if (way == 0) {
            memory_store_set(fixture.store, LEDGER_KIND_CHANGES, key, NULL);
        } else if (way == 1) { /* A for B: behind 0, index, sub and a length */
            pair[1].data[14] ^= 'A' ^ 'B';
        } else if (way == 2) {
            memory_store_set(fixture.store, LEDGER_KIND_CHANGES, key, NULL);
            pair[0].data[11]++;
        } else {
            pair[1].len--;
        }
        if (way > 0) {
            struct bytes value = buffer_bytes(&pair[1]);
            memory_store_set(fixture.store, LEDGER_KIND_CHANGES, key, &value);
        }
        expect_violation(&fixture, words[way]);
        buffer_free(&pair[0]);
        buffer_free(&pair[1]);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(changes_of_all_stocks_in_one_list),
        cmocka_unit_test(list_begins_anywhere),
        cmocka_unit_test(entry_with_many_changes_has_many_records),
        cmocka_unit_test(rows_of_a_transfer_find_each_other),
        cmocka_unit_test(transfer_rows_find_each_other_past_corrections),
        cmocka_unit_test(they_find_each_other_across_records),
        cmocka_unit_test(list_begins_with_the_raise_and_then_with_the_first_change),
        cmocka_unit_test(old_changes_get_their_places_step_by_step),
        cmocka_unit_test(old_changes_of_long_orders_are_no_more_work),
        cmocka_unit_test(order_that_is_wrong_is_found),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
