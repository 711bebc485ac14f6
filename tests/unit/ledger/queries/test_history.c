/*
 * test_history.c - finding changes by stock, order, time and actor; their sums; stocks of a past
 * time. That nothing is missing the model checks with random commands
 * (tests/model/compare_history.c); here are the bounds, and what a reader would look up.
 */
#include "fixture.h"

#include <inttypes.h>
#include <stdio.h>

#include "base/limits.h"
#include "queries/history.h"

#define HOUR_MS INT64_C(3600000)

struct found {
    char text[4096];
    uint32_t count;
    struct buffer cursor;
    uint32_t page; /* so many at a time; 0: all */
};

static const char *op_letter(enum history_op op)
{
    static const char *const letters[] = {"?",       "set",    "adjust", "reserve", "deduct",
                                          "release", "expire", "return", "out",     "in",
                                          "count",   "wait",   "cover"};
    return op == HISTORY_RESERVE_FAILED ? "failed"
           : op == HISTORY_REJECTED     ? "rejected"
           : op == HISTORY_POLICY       ? "policy"
           : history_op_is_alarm(op)    ? "alarm"
                                        : letters[op];
}

static bool add_found(void *context, struct bytes sku, uint32_t warehouse,
                      const struct history_record *row, struct bytes cursor)
{
    struct found *found = context;
    size_t len = strlen(found->text);
    snprintf(found->text + len, sizeof found->text - len, "%.*s@%" PRIu32 ":%s ", (int)sku.len,
             (const char *)sku.data, warehouse, op_letter(row->op));
    found->count++;
    buffer_clear(&found->cursor);
    buffer_append_bytes(&found->cursor, cursor);
    return found->page == 0 || found->count % found->page != 0;
}

/* All pages. Returns how many calls it took. */
static uint32_t find(struct fixture *fixture, const struct ledger_history_filter *filter,
                     struct found *found)
{
    struct buffer stopped = {0};
    struct buffer from = {0};
    struct error error;
    uint32_t calls = 0;
    uint32_t before;
    found->text[0] = '\0';
    found->count = 0;
    do {
        before = found->count;
        if (!ledger_find_changes(fixture->ledger, filter, buffer_bytes(&from), add_found, found,
                                 &stopped, &error)) {
            fail_msg("%s", error.text);
        }
        buffer_clear(&from);
        buffer_append_bytes(&from, buffer_bytes(stopped.len > 0 ? &stopped : &found->cursor));
        calls++;
    } while (stopped.len > 0 || (found->page != 0 && found->count > before));
    buffer_free(&stopped);
    buffer_free(&from);
    buffer_free(&found->cursor);
    return calls;
}

static void assert_found(struct fixture *fixture, struct ledger_history_filter filter,
                         const char *expected)
{
    for (uint32_t page = 0; page < 4; page++) {
        struct found found = {.page = page};
        find(fixture, &filter, &found);
        assert_string_equal(found.text, expected);
    }
}

static void open_with_a_day(struct fixture *fixture)
{
    fixture_open(fixture);
    fixture_run(fixture, "set A 10 actor=ann => OK 10/0 v1\n"
                         "set B@2 10 actor=bob => OK 10/0 v1\n"
                         "wait 1h\n"
                         "reserve o A=2 B@2=1 actor=shop => OK ACTIVE\n"
                         "reserve p A=1 => OK ACTIVE\n"
                         "wait 10m\n"
                         "reserve o A=1 B@2=1 set id=e => OK ACTIVE\n"
                         "deduct o B@2=1 id=d => OK ACTIVE\n"
                         "wait 50m\n"
                         "tick\n" /* what is held ends */
                         "return o actor=ann => OK RETURNED\n");
}

static void changes_by_time_order_and_actor(void **state)
{
    struct fixture fixture;
    (void)state;
    open_with_a_day(&fixture);
    assert_found(&fixture, (struct ledger_history_filter){.order_id = TEXT("o")},
                 "A@1:reserve B@2:reserve A@1:release B@2:deduct A@1:expire B@2:return ");
    assert_found(&fixture,
                 (struct ledger_history_filter){.order_id = TEXT("o"), .newest_first = true},
                 "B@2:return A@1:expire B@2:deduct A@1:release B@2:reserve A@1:reserve ");
    assert_found(&fixture, (struct ledger_history_filter){.order_id = TEXT("nobody's")}, "");
    assert_found(&fixture, (struct ledger_history_filter){.actor = TEXT("ann")},
                 "A@1:set B@2:return ");
    assert_found(&fixture, (struct ledger_history_filter){.warehouse = 2, .newest_first = true},
                 "B@2:return B@2:deduct B@2:reserve B@2:set ");
    assert_found(&fixture,
                 (struct ledger_history_filter){.since_ms = FIXTURE_START_MS + HOUR_MS,
                                                .until_ms = FIXTURE_START_MS + 2 * HOUR_MS - 1},
                 "A@1:reserve B@2:reserve A@1:reserve A@1:release B@2:deduct ");
    assert_found(&fixture,
                 (struct ledger_history_filter){.sku = TEXT("A"),
                                                .until_ms = FIXTURE_START_MS + HOUR_MS + 1,
                                                .newest_first = true},
                 "A@1:reserve A@1:reserve A@1:set ");
    fixture_close(&fixture);
}

static void changes_by_stock_level(void **state)
{
    struct fixture fixture;
    (void)state;
    open_with_a_day(&fixture);
    uint64_t day_index = fixture.ledger->clock.last_index;
    fixture_run(&fixture, "set AB 1 actor=anna => OK 1/0 v1\n"
                          "set A@2 1 actor=ann => OK 1/0 v1\n"
                          "adjust B@2 +1 => OK...\n");
    struct ledger_history_filter filter = {.by_level = true};
    assert_found(&fixture, filter,
                 "A@1:set A@1:reserve A@1:reserve A@1:release A@1:expire A@1:expire A@2:set "
                 "AB@1:set B@2:set B@2:reserve B@2:deduct B@2:return B@2:adjust ");
    filter.actor = TEXT("ann");
    assert_found(&fixture, filter, "A@1:set A@2:set B@2:return ");
    filter.sku_prefix = TEXT("A");
    assert_found(&fixture, filter, "A@1:set A@2:set ");
    filter.warehouse = 2;
    assert_found(&fixture, filter, "A@2:set ");
    filter = (struct ledger_history_filter){.by_level = true, .after_index = day_index};
    assert_found(&fixture, filter, "A@2:set AB@1:set B@2:adjust ");
    filter.after_index = UINT64_MAX;
    assert_found(&fixture, filter, "");
    filter = (struct ledger_history_filter){.by_level = true,
                                            .since_ms = FIXTURE_START_MS + HOUR_MS,
                                            .until_ms = FIXTURE_START_MS + 2 * HOUR_MS - 1};
    assert_found(&fixture, filter, "A@1:reserve A@1:reserve A@1:release B@2:reserve B@2:deduct ");
    fixture_close(&fixture);
}

/* A page ends within a long history, and among stock levels that have nothing to show. */
static void a_search_by_stock_level_is_bounded(void **state)
{
    enum { MANY = 2 * LIMIT_PAGE_RECORDS + 100 };
    struct fixture fixture;
    struct ledger_result result;
    struct found found = {.page = 0};
    char step[100];
    (void)state;
    fixture_open(&fixture);
    for (int i = 1; i <= MANY; i++) {
        snprintf(step, sizeof step, "set B@%d 1", i);
        fixture_take(&fixture, step, &result);
    }
    uint64_t loaded_index = fixture.ledger->clock.last_index;
    for (int i = 1; i <= MANY; i++) {
        snprintf(step, sizeof step, "set A %d%s", i, i % 1000 == 0 ? " actor=ann" : "");
        fixture_take(&fixture, step, &result);
    }
    fixture_run(&fixture, "set C 1 actor=ann => OK 1/0 v1\n");
    struct ledger_history_filter filter = {.by_level = true, .sku_prefix = TEXT("A")};
    assert_int_equal(find(&fixture, &filter, &found), 3);
    assert_int_equal(found.count, MANY);
    filter.actor = TEXT("ann");
    assert_int_equal(find(&fixture, &filter, &found), 3);
    assert_int_equal(found.count, MANY / 1000);
    filter.sku_prefix = TEXT("");
    filter.after_index = loaded_index;
    assert_int_equal(find(&fixture, &filter, &found), 5);
    assert_int_equal(found.count, MANY / 1000 + 1);

    /* Stock levels share their scans. */
    uint64_t calls = memory_store_calls(fixture.store);
    find(&fixture, &(struct ledger_history_filter){.by_level = true}, &found);
    assert_int_equal(found.count, 2 * MANY + 1);
    assert_in_range(memory_store_calls(fixture.store) - calls, 1, MANY / 16);
    fixture_close(&fixture);
}

/* The search runs on the event loop, and its work limit counts only live rows. */
static void a_search_by_stock_level_avoids_tombstones(void **state)
{
    enum { LEVELS = 1200, ROWS = 3 };
    struct fixture fixture;
    struct trace_store traces;
    struct ledger_result result;
    struct found found = {.page = 0};
    char step[100];
    (void)state;
    fixture_open(&fixture);
    fixture_trace(&fixture, &traces);
    fixture_run(&fixture, "settings history_retention=1d => OK\n");
    for (int i = 0; i < LEVELS * ROWS; i++) {
        snprintf(step, sizeof step, "set S%04d@%d %d", i / ROWS / 2, 1 + i / ROWS % 2, i);
        fixture_take(&fixture, step, &result);
    }
    fixture_run(&fixture, "wait 2d\n");
    for (int i = 0; i < LEVELS / 2; i += 2) {
        snprintf(step, sizeof step, "adjust S%04d +1", i);
        fixture_take(&fixture, step, &result);
    }
    while (ledger_next_due_ms(fixture.ledger) <= fixture.time_ms) {
        fixture_run(&fixture, "tick\n");
    }
    size_t kept = memory_store_count_kind(fixture.store, LEDGER_KIND_HISTORY);
    assert_in_range(kept, LEVELS / 4, LEVELS / 2);

    for (uint32_t warehouse = 0; warehouse <= 1; warehouse++) {
        const struct ledger_history_filter filter = {.by_level = true, .warehouse = warehouse};
        traces.passed = 0;
        uint32_t calls = find(&fixture, &filter, &found);
        assert_in_range(found.count, warehouse == 0 ? kept : LEVELS / 4, kept);
        assert_int_equal(traces.passed, 0);
        assert_in_range(calls, 2, 3); /* the seeks count as work */
    }
    fixture_close(&fixture);
    trace_store_close(&traces);
}

static void a_cursor_does_not_escape_the_filter(void **state)
{
    struct fixture fixture;
    struct found found = {.page = 1};
    struct buffer stopped = {0};
    struct error error;
    (void)state;
    open_with_a_day(&fixture);
    const struct ledger_history_filter filters[] = {{.by_level = true},
                                                    {.by_level = true, .sku_prefix = TEXT("B")},
                                                    {.by_level = true, .warehouse = 2},
                                                    {.since_ms = 0}};
    assert_true(ledger_find_changes(fixture.ledger, &filters[0], TEXT(""), add_found, &found,
                                    &stopped, &error));
    for (size_t i = 0; i < sizeof filters / sizeof *filters; i++) {
        struct bytes cursor = bytes_of(found.cursor.data, found.cursor.len - (i == 0));
        error.kind = ERROR_OTHER;
        assert_false(ledger_find_changes(fixture.ledger, &filters[i], cursor, add_found, &found,
                                         &stopped, &error));
        assert_int_equal(error.kind, ERROR_ARGUMENT);
    }
    buffer_free(&found.cursor);
    buffer_free(&stopped);
    fixture_close(&fixture);
}

/* People number their counts, their transfers and their orders; all of this is at the same time. */
static void an_order_has_its_own_changes(void **state)
{
    struct fixture fixture;
    (void)state;
    fixture_open(&fixture);
    fixture_run(&fixture, "set A 9 => OK 9/0 v1\n"
                          "policy A low=4 backorders=9 => OK 9/0 v1 low=4 backordered=0/9\n"
                          "reserve 7 A=10 backorder => OK ACTIVE waits A=1\n"
                          "open 7 => OK 0/0/0\n"
                          "submit 7 A=20 => OK 1/1/0\n"
                          "post 7 => OK 1/1/1\n"
                          "ship 7 A=1 to=2 => OK\n"
                          "release 7 => OK RELEASED existed\n");
    assert_found(&fixture, (struct ledger_history_filter){.sku = TEXT("A")},
                 "A@1:set A@1:policy A@1:reserve A@1:alarm A@1:wait A@1:count A@1:alarm A@1:cover "
                 "A@1:out A@1:release ");
    assert_found(&fixture, (struct ledger_history_filter){.order_id = TEXT("7")},
                 "A@1:reserve A@1:wait A@1:cover A@1:release ");
    assert_found(&fixture,
                 (struct ledger_history_filter){
                     .sku = TEXT("A"), .order_id = TEXT("7"), .newest_first = true},
                 "A@1:release A@1:cover A@1:wait A@1:reserve ");
    fixture_close(&fixture);
}

/* As many as its record notes, and more after them; while another SKU is busy. */
static void an_order_with_many_changes(void **state)
{
    enum { TIMES = LIMIT_ORDER_TIMES + 30 };
    struct fixture fixture;
    struct found found = {.count = 0};
    (void)state;
    fixture_open(&fixture);
    fixture_run(&fixture, "set A 1000 => OK 1000/0 v1\n"
                          "set B 1000 => OK 1000/0 v1\n"
                          "reserve o A=500 ttl=7d => OK ACTIVE\n");
    for (int i = 0; i < TIMES; i++) {
        char step[100];
        snprintf(step, sizeof step, "wait 1m\ndeduct o A=1 => OK ACTIVE\nset B %d => OK %d/0 v%d\n",
                 i, i, i + 2);
        fixture_run(&fixture, step);
    }
    fixture_run(&fixture, "wait 1m\nrelease o => OK DEDUCTED existed\nwait 1m\nreturn o A=1 => OK "
                          "DEDUCTED\n");
    find(&fixture, &(struct ledger_history_filter){.order_id = TEXT("o")}, &found);
    assert_int_equal(found.count, 1 + TIMES + 1 + 1);
    assert_null(strstr(found.text, "B"));
    find(&fixture, &(struct ledger_history_filter){.order_id = TEXT("o"), .newest_first = true},
         &found);
    assert_int_equal(found.count, 1 + TIMES + 1 + 1);
    fixture_close(&fixture);
}

/* Rows that are not meant are work, too: it ends somewhere, and goes on from there. */
static void a_search_looks_at_so_many_rows_at_a_time(void **state)
{
    struct fixture fixture;
    (void)state;
    fixture_open(&fixture);
    fixture_run(&fixture, "set A 1 actor=first => OK 1/0 v1\n");
    for (int i = 0; i < LIMIT_PAGE_RECORDS + 10; i++) {
        struct ledger_command set = {.kind = LEDGER_SET_STOCK,
                                     .sku = TEXT("A"),
                                     .quantity = i % 2,
                                     .requested_at_ms = fixture.time_ms};
        char id[16];
        snprintf(id, sizeof id, "s%d", i);
        set.request_id = bytes_of_string(id);
        fixture_apply(&fixture, &set, NULL, NULL);
    }
    for (int back = 0; back < 2; back++) {
        struct found found = {.count = 0};
        struct ledger_history_filter filter = {.actor = TEXT("first"), .newest_first = back == 1};
        assert_int_equal(find(&fixture, &filter, &found), LIMIT_PAGE_RECORDS / 2000 + 1);
        assert_string_equal(found.text, "A@1:set ");
        filter.sku = TEXT("A");
        assert_int_equal(find(&fixture, &filter, &found), 2);
        assert_string_equal(found.text, "A@1:set ");
    }
    fixture_close(&fixture);
}

/* In each stock's own history at once; in the order of the log, and by order, once they have their
 * places there. */
static void changes_of_version_1_are_found(void **state)
{
    static const char *const reserved = "A@1:reserve B@1:reserve A@1:deduct B@1:release "
                                        "A@1:deduct A@1:release ";
    struct fixture fixture;
    (void)state;
    fixture_open_first(&fixture);
    fixture_run(&fixture, "raise 2 => OK\n");
    assert_int_equal(ledger_incomplete_until_ms(fixture.ledger, false, 0), 0);
    fixture_close(&fixture);
    fixture_open_first(&fixture);
    fixture_run(&fixture, "set A 5 => OK 5/0 v1\n"
                          "set B 5 => OK 5/0 v1\n"
                          "reserve o A=4 B=1 => OK ACTIVE\n"
                          "wait 1m\n"
                          "deduct o A=1 => OK ACTIVE\n"
                          "wait 1m\n"
                          "release o B=1 => OK ACTIVE existed\n"
                          "deduct o A=1 => OK ACTIVE\n"
                          "wait 1m\n"
                          "release o => OK RELEASED existed\n"
                          "raise 2 => OK\n"
                          "wait 24ms\n"
                          "set A 6 => OK 6/0 v4\n");
    int64_t raised_ms = FIXTURE_START_MS + 3 * HOUR_MS / 60;
    assert_int_equal(ledger_incomplete_until_ms(fixture.ledger, false, 0), raised_ms);
    fixture_reopen(&fixture);
    assert_int_equal(ledger_incomplete_until_ms(fixture.ledger, false, 0), raised_ms);
    assert_int_equal(ledger_incomplete_until_ms(fixture.ledger, true, 0), 0);
    assert_int_equal(ledger_incomplete_until_ms(fixture.ledger, false, raised_ms + 1), 0);
    assert_found(&fixture, (struct ledger_history_filter){.since_ms = 0}, "A@1:set ");
    assert_found(&fixture, (struct ledger_history_filter){.sku = TEXT("B")},
                 "B@1:set B@1:reserve B@1:release ");
    fixture_run(&fixture, "wait 1ms\ntick\n");
    assert_int_equal(ledger_incomplete_until_ms(fixture.ledger, false, 0), 0);
    assert_found(&fixture, (struct ledger_history_filter){.order_id = TEXT("o")}, reserved);
    assert_found(&fixture, (struct ledger_history_filter){.since_ms = 0, .newest_first = true},
                 "A@1:set A@1:release A@1:deduct B@1:release A@1:deduct B@1:reserve A@1:reserve "
                 "B@1:set A@1:set ");
    fixture_close(&fixture);
}

static bool add_past(void *context, struct bytes sku, uint32_t warehouse,
                     const struct ledger_past_stock *stock, struct bytes cursor)
{
    char *text = context;
    size_t len = strlen(text);
    (void)cursor;
    snprintf(text + len, 200 - len,
             stock->found ? "%.*s@%" PRIu32 " %" PRId64 "/%" PRId64 " " : "%.*s@%" PRIu32 " - ",
             (int)sku.len, (const char *)sku.data, warehouse, stock->on_hand, stock->reserved);
    return true;
}

/* A stock that lay still is known all the same, and what is asked beyond is told. */
static void changes_that_have_ended_are_told(void **state)
{
    struct fixture fixture;
    (void)state;
    fixture_open(&fixture);
    fixture_run(&fixture, "settings history_retention=1d => OK\n"
                          "set still 7 => OK 7/0 v1\n");
    for (int i = 0; i < 40; i++) {
        char step[64];
        snprintf(step, sizeof step, "set A %d => OK %d/0 v%d\n", i, i, i + 1);
        fixture_run(&fixture, i == 20 ? "wait 2d\n" : "");
        fixture_run(&fixture, step);
    }
    fixture_run(&fixture, "tick\n");
    int64_t until_ms = ledger_incomplete_until_ms(fixture.ledger, true, 0);
    assert_int_equal(until_ms, FIXTURE_START_MS);
    assert_int_equal(ledger_incomplete_until_ms(fixture.ledger, false, until_ms), until_ms);
    assert_int_equal(ledger_incomplete_until_ms(fixture.ledger, false, until_ms + 1), 0);
    assert_found(&fixture, (struct ledger_history_filter){.sku = TEXT("still")}, "");
    struct found found = {.page = 0};
    find(&fixture, &(struct ledger_history_filter){.newest_first = true}, &found);
    uint32_t kept = found.count;
    assert_true(kept >= 20 && kept < 41);
    find(&fixture, &(struct ledger_history_filter){.since_ms = until_ms}, &found);
    assert_int_equal(found.count, kept);
    const struct ledger_line still = {.sku = TEXT("still")};
    char text[200] = "";
    struct error error;
    assert_true(
        ledger_get_past_stocks(fixture.ledger, until_ms + 1, &still, 1, add_past, text, &error));
    assert_string_equal(text, "still@1 7/0 ");
    fixture_close(&fixture);
}

static void cursors_of_other_lists_are_refused(void **state)
{
    struct fixture fixture;
    struct found found = {.page = 1};
    struct buffer stopped = {0};
    struct error error;
    (void)state;
    open_with_a_day(&fixture);
    struct ledger_history_filter of_stock = {.sku = TEXT("A")};
    struct ledger_history_filter of_all = {.since_ms = 0};
    assert_true(ledger_find_changes(fixture.ledger, &of_stock, TEXT(""), add_found, &found,
                                    &stopped, &error));
    assert_false(ledger_find_changes(fixture.ledger, &of_all, buffer_bytes(&found.cursor),
                                     add_found, &found, &stopped, &error));
    assert_int_equal(error.kind, ERROR_ARGUMENT);
    assert_true(ledger_find_changes(fixture.ledger, &of_all, TEXT(""), add_found, &found, &stopped,
                                    &error));
    for (size_t len = 1; len <= found.cursor.len; len++) { /* cut, or whole for another list */
        struct bytes cut = bytes_of(found.cursor.data, len);
        error.kind = ERROR_OTHER;
        assert_false(ledger_find_changes(fixture.ledger, &of_stock, cut, add_found, &found,
                                         &stopped, &error));
        assert_int_equal(error.kind, ERROR_ARGUMENT);
    }
    assert_false(ledger_list_past_stock(fixture.ledger, 0, (struct ledger_level_filter){0},
                                        buffer_bytes(&found.cursor), NULL, NULL, &stopped, &error));
    assert_int_equal(error.kind, ERROR_ARGUMENT);
    buffer_free(&found.cursor);
    buffer_free(&stopped);
    fixture_close(&fixture);
}

/* ---- a store that fails ---- */

static bool pass_sums(void *context, struct bytes sku, uint32_t warehouse,
                      const struct ledger_kind_sum kinds[HISTORY_KINDS], struct bytes cursor)
{
    (void)context;
    (void)sku;
    (void)warehouse;
    (void)kinds;
    (void)cursor;
    return true;
}

static bool pass_past(void *context, struct bytes sku, uint32_t warehouse,
                      const struct ledger_past_stock *stock, struct bytes cursor)
{
    (void)context;
    (void)sku;
    (void)warehouse;
    (void)stock;
    (void)cursor;
    return true;
}

static bool ask(struct ledger *ledger, int question, struct buffer *stopped, struct error *error)
{
    const int64_t since_ms = FIXTURE_START_MS + HOUR_MS;
    const struct ledger_history_filter filters[] = {
        {.since_ms = since_ms},
        {.until_ms = since_ms, .newest_first = true},
        {.order_id = TEXT("o")},
        {.by_level = true, .since_ms = since_ms},
        {.sku = TEXT("A"), .since_ms = since_ms},
        {.sku = TEXT("A"), .until_ms = since_ms, .newest_first = true},
    };
    const int finds = sizeof filters / sizeof filters[0];
    const struct ledger_line key = {.sku = TEXT("A")};
    struct found found = {.page = 0};
    if (question == finds) {
        return ledger_sum_changes(ledger, &filters[0], TEXT(""), NULL, pass_sums, NULL, stopped,
                                  error);
    }
    if (question == finds + 1) {
        return ledger_get_past_stocks(ledger, since_ms, &key, 1, pass_past, NULL, error);
    }
    if (question == finds + 2) {
        return ledger_list_past_stock(ledger, since_ms, (struct ledger_level_filter){0}, TEXT(""),
                                      pass_past, NULL, stopped, error);
    }
    bool answered = ledger_find_changes(ledger, &filters[question], TEXT(""), add_found, &found,
                                        stopped, error);
    buffer_free(&found.cursor);
    return answered;
}

static void every_failure_of_the_store_is_told(void **state)
{
    struct fixture fixture;
    struct buffer stopped = {0};
    (void)state;
    open_with_a_day(&fixture);
    for (int question = 0; question < 9; question++) {
        uint64_t calls = 0;
        bool answered = false;
        while (!answered) {
            struct error error = {0};
            uint64_t failures = memory_store_failures(fixture.store);
            memory_store_fail_at(fixture.store, ++calls);
            answered = ask(fixture.ledger, question, &stopped, &error);
            assert_int_equal(answered, memory_store_failures(fixture.store) == failures);
            assert_true(answered || strstr(error.text, "planned") != NULL);
            memory_store_fail_at(fixture.store, 0);
        }
        assert_true(calls > 1);
    }
    buffer_free(&stopped);
    fixture_close(&fixture);
}

/* ---- sums ---- */

struct summed {
    char text[1024];
    struct buffer cursor;
    uint32_t left;
};

static bool add_sums(void *context, struct bytes sku, uint32_t warehouse,
                     const struct ledger_kind_sum kinds[HISTORY_KINDS], struct bytes cursor)
{
    struct summed *summed = context;
    for (int op = 0; op < HISTORY_KINDS; op++) {
        size_t len = strlen(summed->text);
        const struct ledger_kind_sum *sum = &kinds[op];
        if (sum->count > 0) {
            snprintf(summed->text + len, sizeof summed->text - len,
                     "%.*s@%" PRIu32 " %s %" PRIu64 "x: %" PRId64 " (%" PRId64 " to %" PRId64
                     ") %+" PRId64 "/%+" PRId64 "\n",
                     (int)sku.len, (const char *)sku.data, warehouse,
                     op_letter((enum history_op)op), sum->count, sum->units, sum->smallest,
                     sum->largest, sum->on_hand_change, sum->reserved_change);
        }
    }
    buffer_clear(&summed->cursor);
    buffer_append_bytes(&summed->cursor, cursor);
    return --summed->left > 0;
}

static void assert_sums(struct fixture *fixture, struct ledger_history_filter filter,
                        const char *expected)
{
    struct buffer stopped = {0};
    struct error error;
    for (uint32_t page = 1; page < 4; page++) {
        struct summed summed = {.text = ""};
        struct buffer from = {0};
        do {
            summed.left = page;
            buffer_clear(&from);
            buffer_append_bytes(&from, buffer_bytes(&summed.cursor));
            assert_true(ledger_sum_changes(fixture->ledger, &filter, buffer_bytes(&from), NULL,
                                           add_sums, &summed, &stopped, &error));
            assert_int_equal(stopped.len, 0);
        } while (summed.left == 0 && summed.cursor.len > 0);
        assert_string_equal(summed.text, expected);
        buffer_free(&from);
        buffer_free(&summed.cursor);
    }
    buffer_free(&stopped);
}

static bool end_at_once(void *context)
{
    (void)context;
    return false;
}

static void sums_by_stock_and_kind(void **state)
{
    struct fixture fixture;
    (void)state;
    open_with_a_day(&fixture);
    fixture_run(&fixture, "adjust A +5 => OK 15/0 v2\nadjust A -3 => OK 12/0 v3\nset C 1 => OK 1/0 "
                          "v1\n");
    assert_sums(&fixture, (struct ledger_history_filter){.since_ms = FIXTURE_START_MS + HOUR_MS},
                "A@1 adjust 2x: 8 (3 to 5) +2/+0\n"
                "A@1 reserve 2x: 3 (1 to 2) +0/+3\n"
                "A@1 release 1x: 1 (1 to 1) +0/-1\n"
                "A@1 expire 2x: 2 (1 to 1) +0/-2\n"
                "B@2 reserve 1x: 1 (1 to 1) +0/+1\n"
                "B@2 deduct 1x: 1 (1 to 1) -1/-1\n"
                "B@2 return 1x: 1 (1 to 1) +1/+0\n"
                "C@1 set 1x: 1 (1 to 1) +1/+0\n");
    assert_sums(
        &fixture,
        (struct ledger_history_filter){.sku = TEXT("B"), .warehouse = 2, .actor = TEXT("ann")},
        "B@2 return 1x: 1 (1 to 1) +1/+0\n");
    assert_sums(&fixture, (struct ledger_history_filter){.sku = TEXT("none")}, "");
    assert_sums(&fixture, (struct ledger_history_filter){.until_ms = FIXTURE_START_MS}, "");
    fixture_close(&fixture);
}

/* What was ordered, and what became of it: RESERVE and BACKORDER are 11 units, and so are what was
 * sold, and given up. */
static void sums_of_what_orders_wait_for(void **state)
{
    struct fixture fixture;
    (void)state;
    fixture_open(&fixture);
    fixture_run(&fixture, "set A 1 => OK 1/0 v1\n"
                          "policy A backorders=99 => OK 1/0 v1 backordered=0/99\n"
                          "wait 1h\n"
                          "reserve o A=5 backorder => OK ACTIVE waits A=4\n"
                          "reserve p A=6 backorder ttl=10m => OK ACTIVE waits A=6\n"
                          "adjust A +6 => OK 7/1 v2 backordered=10/99\n"
                          "release o A=1 => OK ACTIVE existed\n"
                          "deduct o => OK DEDUCTED\n"
                          "wait 11m\n"
                          "tick\n");
    assert_sums(&fixture, (struct ledger_history_filter){.since_ms = FIXTURE_START_MS + HOUR_MS},
                "A@1 adjust 1x: 6 (6 to 6) +6/+0\n"
                "A@1 reserve 1x: 1 (1 to 1) +0/+1\n"
                "A@1 deduct 1x: 4 (4 to 4) -4/-4\n"
                "A@1 release 1x: 1 (1 to 1) +0/-1\n"
                "A@1 expire 1x: 6 (6 to 6) +0/-3\n"
                "A@1 wait 2x: 10 (4 to 6) +0/+0\n"
                "A@1 cover 3x: 7 (1 to 4) +0/+7\n");
    fixture_close(&fixture);
}

/* Nothing of it runs over. */
static void huge_sums_stay_at_their_end(void **state)
{
    struct fixture fixture;
    const struct ledger_yield_hook breaks = {end_at_once, NULL};
    struct buffer stopped = {0};
    struct error error;
    (void)state;
    fixture_open(&fixture);
    for (int i = 0; i < 1100; i++) {
        char step[200];
        snprintf(step, sizeof step,
                 "+ set A 9007199254740991 => OK 9007199254740991/0 v%d\nset A 0 => OK 0/0 v%d\n",
                 2 * i + 1, 2 * i + 2);
        fixture_run(&fixture, step);
    }
    assert_sums(&fixture, (struct ledger_history_filter){.since_ms = 0},
                "A@1 set 2200x: 9223372036854775807 (9007199254740991 to 9007199254740991) "
                "+0/+0\n");
    /* So many rows are no work without a break, and a break may end it. */
    assert_false(ledger_sum_changes(fixture.ledger, &(struct ledger_history_filter){.since_ms = 0},
                                    TEXT(""), &breaks, NULL, NULL, &stopped, &error));
    assert_string_equal(error.text, "the read was cancelled");
    buffer_free(&stopped);
    fixture_close(&fixture);
}

/* ---- stocks of a past time ---- */

static void assert_past(struct fixture *fixture, int64_t at_ms, const char *expected,
                        const char *expected_keys)
{
    const struct ledger_line keys[] = {
        {.sku = TEXT("B"), .warehouse = 2}, {.sku = TEXT("A")}, {.sku = TEXT("none")}};
    char text[200] = "";
    struct buffer stopped = {0};
    struct error error;
    assert_true(ledger_list_past_stock(fixture->ledger, at_ms, (struct ledger_level_filter){0},
                                       TEXT(""), add_past, text, &stopped, &error));
    assert_string_equal(text, expected);
    text[0] = '\0';
    assert_true(ledger_get_past_stocks(fixture->ledger, at_ms, keys, 3, add_past, text, &error));
    assert_string_equal(text, expected_keys);
    buffer_free(&stopped);
}

static void stocks_of_a_past_time(void **state)
{
    struct fixture fixture;
    (void)state;
    open_with_a_day(&fixture);
    fixture_run(&fixture, "policy A low=3 => OK 10/0 v1 low=3\n"); /* no unit has moved */
    assert_past(&fixture, FIXTURE_START_MS - 1, "", "B@2 - A@1 - none@1 - ");
    assert_past(&fixture, FIXTURE_START_MS, "A@1 10/0 B@2 10/0 ", "B@2 10/0 A@1 10/0 none@1 - ");
    assert_past(&fixture, FIXTURE_START_MS + HOUR_MS, "A@1 10/3 B@2 10/1 ",
                "B@2 10/1 A@1 10/3 none@1 - ");
    assert_past(&fixture, FIXTURE_START_MS + HOUR_MS + HOUR_MS / 2, "A@1 10/2 B@2 9/0 ",
                "B@2 9/0 A@1 10/2 none@1 - ");
    assert_past(&fixture, LIMIT_TIME_MS, "A@1 10/0 B@2 10/0 ", "B@2 10/0 A@1 10/0 none@1 - ");
    fixture_close(&fixture);
}

/* A stock tells of an order that it could not serve; the order has not changed by that. */
static void refused_orders(void **state)
{
    struct fixture fixture;
    (void)state;
    fixture_open(&fixture);
    fixture_run(&fixture,
                "set A 3 => OK 3/0 v1\n"
                "settings reserve_failed_events=1 => OK\n"
                "wait 1h\n"
                "reserve o A=1 => OK ACTIVE\n"
                "reserve o A=4 set => INSUFFICIENT_STOCK ACTIVE | A 4>3 INSUFFICIENT_STOCK\n"
                "wait 10m\n"
                "reserve p A=5 => INSUFFICIENT_STOCK | A 5>2 INSUFFICIENT_STOCK\n");
    assert_found(&fixture, (struct ledger_history_filter){.sku = TEXT("A")},
                 "A@1:set A@1:reserve A@1:failed A@1:failed ");
    assert_found(&fixture, (struct ledger_history_filter){.order_id = TEXT("o")}, "A@1:reserve ");
    assert_found(&fixture, (struct ledger_history_filter){.sku = TEXT("A"), .order_id = TEXT("o")},
                 "A@1:reserve ");
    assert_sums(&fixture, (struct ledger_history_filter){.sku = TEXT("A")},
                "A@1 set 1x: 3 (3 to 3) +3/+0\n"
                "A@1 reserve 1x: 1 (1 to 1) +0/+1\n"
                "A@1 failed 2x: 9 (4 to 5) +0/+0\n");
    /* No unit has moved since. */
    assert_sums(&fixture,
                (struct ledger_history_filter){.since_ms = FIXTURE_START_MS + HOUR_MS + 1},
                "A@1 failed 1x: 5 (5 to 5) +0/+0\n");
    const struct ledger_line key = {.sku = TEXT("A")};
    char text[200] = "";
    struct error error;
    assert_true(ledger_get_past_stocks(fixture.ledger, FIXTURE_START_MS + HOUR_MS, &key, 1,
                                       add_past, text, &error));
    assert_string_equal(text, "A@1 3/1 ");
    fixture_close(&fixture);
}

static void assert_moved(const struct fixture *fixture, enum history_op op, uint64_t changes,
                         uint64_t units)
{
    const struct ledger_moves *moves = ledger_last_moves(fixture->ledger);
    assert_int_equal(moves->changes[op], changes);
    assert_int_equal(moves->units[op], units);
}

/* What is undone has not moved, and each entry begins anew. */
static void an_entry_tells_what_it_has_moved(void **state)
{
    struct fixture fixture;
    (void)state;
    fixture_open(&fixture);
    fixture_run(&fixture, "+ set A 9 => OK 9/0 v1\n"
                          "+ reserve o A=4 => OK ACTIVE\n"
                          "+ reserve p A=2 => OK ACTIVE\n"
                          "& deduct o => BATCH_REFUSED\n"
                          "& reserve q A=100 => INSUFFICIENT_STOCK | A 100>3 INSUFFICIENT_STOCK\n"
                          "+ batch\n"
                          "release p => OK RELEASED existed\n");
    assert_moved(&fixture, HISTORY_SET, 1, 9);
    assert_moved(&fixture, HISTORY_RESERVE, 2, 6);
    assert_moved(&fixture, HISTORY_DEDUCT, 0, 0);
    assert_moved(&fixture, HISTORY_RELEASE, 1, 2);
    fixture_run(&fixture, "wait 1h\ntick\n");
    assert_moved(&fixture, HISTORY_RESERVE, 0, 0);
    assert_moved(&fixture, HISTORY_EXPIRE, 1, 4);
    fixture_close(&fixture);
}

static void a_search_by_time_reports_an_invalid_key(void **state)
{
    struct fixture fixture;
    struct error error = {0};
    struct ledger_key key;
    const struct stock_key level = {TEXT("B"), 1};
    (void)state;
    fixture_open(&fixture);
    fixture_run(&fixture, "set A 9 => OK 9/0 v1\n");
    ledger_key_history(&key, level, fixture.index, 1u << 8);
    struct bytes truncated = ledger_key_bytes(&key);
    truncated.len--;
    const struct ledger_store store = fixture.ledger->store;
    assert_true(store.ops->put(store.store, LEDGER_KIND_HISTORY, truncated, TEXT("row"), &error));
    struct time_bounds bounds = ledger_time_bounds(fixture.ledger, 1);
    assert_false(ledger_narrow_by_stock(fixture.ledger, level, &bounds, &error));
    assert_non_null(strstr(error.text, "invalid history key"));
    fixture_abandon(&fixture);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(changes_by_time_order_and_actor),
        cmocka_unit_test(changes_by_stock_level),
        cmocka_unit_test(a_search_by_stock_level_is_bounded),
        cmocka_unit_test(a_search_by_stock_level_avoids_tombstones),
        cmocka_unit_test(a_cursor_does_not_escape_the_filter),
        cmocka_unit_test(an_order_has_its_own_changes),
        cmocka_unit_test(an_order_with_many_changes),
        cmocka_unit_test(a_search_looks_at_so_many_rows_at_a_time),
        cmocka_unit_test(changes_of_version_1_are_found),
        cmocka_unit_test(changes_that_have_ended_are_told),
        cmocka_unit_test(cursors_of_other_lists_are_refused),
        cmocka_unit_test(every_failure_of_the_store_is_told),
        cmocka_unit_test(a_search_by_time_reports_an_invalid_key),
        cmocka_unit_test(sums_by_stock_and_kind),
        cmocka_unit_test(sums_of_what_orders_wait_for),
        cmocka_unit_test(huge_sums_stay_at_their_end),
        cmocka_unit_test(stocks_of_a_past_time),
        cmocka_unit_test(refused_orders),
        cmocka_unit_test(an_entry_tells_what_it_has_moved),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
