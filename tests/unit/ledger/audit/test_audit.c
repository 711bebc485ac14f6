/*
 * test_audit.c - the audit has to find what is wrong: each violation is made by hand in a store
 * that was right, and must be told in words. And a store that is right must pass.
 */
#include "fixture.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "audit/audit_run.h"
#include "records/key.h"
#include "records/store_access.h"

static void build(struct fixture *fixture)
{
    fixture_open(fixture);
    fixture_run(fixture, "set A 10               => OK 10/0 v1\n"
                         "set B 5                => OK 5/0 v1\n"
                         "reserve open A=4 B=1   => OK ACTIVE\n"
                         "deduct open A=1        => OK ACTIVE\n"
                         "reserve sold A=2       => OK ACTIVE\n"
                         "deduct sold            => OK DEDUCTED\n"
                         "release tomb           => OK RELEASED\n"
                         "register 1 77          => OK\n"
                         "stock A                => 7/3 v3\n");
}

static void put(struct fixture *fixture, struct ledger_key key, const struct buffer *value)
{
    struct ledger_store store = memory_store_interface(fixture->store);
    struct error error;
    assert_true(store.ops->put(store.store, ledger_key_kind(&key), ledger_key_bytes(&key),
                               buffer_bytes(value), &error));
}

static void drop(struct fixture *fixture, struct ledger_key key)
{
    struct ledger_store store = memory_store_interface(fixture->store);
    struct error error;
    assert_true(
        store.ops->remove(store.store, ledger_key_kind(&key), ledger_key_bytes(&key), &error));
}

static void get(struct fixture *fixture, struct ledger_key key, struct buffer *value)
{
    struct ledger_store store = memory_store_interface(fixture->store);
    struct error error;
    struct bytes view;
    assert_int_equal(
        store.ops->get(store.store, ledger_key_kind(&key), ledger_key_bytes(&key), &view, &error),
        STORE_FOUND);
    buffer_clear(value);
    buffer_append_bytes(value, view);
}

/* Audits, expects these words among the violations, and that the digest is seen to differ too. */
static void expect(struct fixture *fixture, const char *words)
{
    struct ledger_audit *audit = memory_alloc(sizeof *audit);
    struct error error;
    assert_true(ledger_audit_run(memory_store_interface(fixture->store), audit, &error));
    bool said = false;
    bool digest = false;
    uint64_t count = audit->violation_count < 100 ? audit->violation_count : 100;
    for (uint64_t i = 0; i < count; i++) {
        said = said || strstr(audit->violations[i], words) != NULL;
        digest = digest || strstr(audit->violations[i], "digest") != NULL;
    }
    if (!said) {
        fail_msg("%" PRIu64 " violations, none says \"%s\"; the first: %s", audit->violation_count,
                 words, audit->violations[0]);
    }
    assert_true(digest);
    free(audit);
    fixture_abandon(fixture);
}

static void change_stock(int64_t on_hand, int64_t reserved, uint64_t version, const char *words)
{
    struct fixture fixture;
    struct buffer value = {0};
    struct stock_record stock;
    struct error error;
    build(&fixture);
    get(&fixture, KEY(stock, LEVEL(TEXT("A"), 1)), &value);
    assert_true(stock_record_decode(buffer_bytes(&value), &stock, &error));
    stock.on_hand = on_hand;
    stock.reserved = reserved;
    stock.version = version;
    buffer_clear(&value);
    stock_record_encode(&value, &stock);
    put(&fixture, KEY(stock, LEVEL(TEXT("A"), 1)), &value);
    buffer_free(&value);
    expect(&fixture, words);
}

static void a_store_that_is_right_passes(void **state)
{
    (void)state;
    struct fixture fixture;
    build(&fixture);
    struct ledger_audit *audit = memory_alloc(sizeof *audit);
    struct error error;
    assert_true(ledger_audit_run(memory_store_interface(fixture.store), audit, &error));
    assert_int_equal(audit->violation_count, 0);
    assert_int_equal(audit->stocks, 2);
    assert_int_equal(audit->orders, 3);
    assert_int_equal(audit->history_rows, 7);
    free(audit);
    fixture_close(&fixture);

    fixture_open(&fixture); /* an empty one too */
    fixture_close(&fixture);
}

static void stocks_that_are_wrong(void **state)
{
    (void)state;
    change_stock(-1, 0, 3, "too long or invalid");
    change_stock(7, -1, 3, "too long or invalid");
    change_stock(7, 8, 3, "on_hand 7, reserved 8, its history ends at 7, 3");
    change_stock(INT64_MAX, 3, 3, "too long or invalid");
    change_stock(7, 2, 3, "reserved 2, orders hold 3");
    change_stock(8, 3, 3, "its history ends at 7, 3");
    change_stock(7, 3, 4, "version 4, its history implies 3");
}

static void change_order(void (*change)(struct order_record *order, struct order_line *lines),
                         const char *id, const char *words)
{
    struct fixture fixture;
    struct buffer value = {0};
    struct buffer changed = {0};
    struct order_record order;
    struct order_lines lines = {0};
    struct error error;
    build(&fixture);
    struct ledger_key key = KEY(order, bytes_of_string(id));
    get(&fixture, key, &value);
    assert_true(order_record_decode(buffer_bytes(&value), &order, &lines, &error));
    change(&order, lines.items);
    order_record_encode(&changed, &order);
    put(&fixture, key, &changed);
    buffer_free(&value);
    buffer_free(&changed);
    order_lines_free(&lines);
    expect(&fixture, words);
}

static void close_it(struct order_record *order, struct order_line *lines)
{
    (void)lines;
    order->state = ORDER_DEDUCTED;
}

static void open_it(struct order_record *order, struct order_line *lines)
{
    (void)lines;
    order->state = ORDER_ACTIVE;
}

static void deduct_too_much(struct order_record *order, struct order_line *lines)
{
    (void)order;
    lines[0].deducted = 5;
}

static void huge_quantities(struct order_record *order, struct order_line *lines)
{
    (void)order;
    lines[0].reserved = INT64_MAX;
    lines[0].deducted = INT64_MIN;
}

static void return_too_much(struct order_record *order, struct order_line *lines)
{
    (void)order;
    lines[0].returned = 2;
}

static void swap_lines(struct order_record *order, struct order_line *lines)
{
    (void)order;
    struct order_line first = lines[0];
    lines[0] = lines[1];
    lines[1] = first;
}

static void expire_later(struct order_record *order, struct order_line *lines)
{
    (void)lines;
    order->expires_hold_ms++;
}

static void trim_later(struct order_record *order, struct order_line *lines)
{
    (void)lines;
    order->purge_ms++;
}

static void no_lines(struct order_record *order, struct order_line *lines)
{
    (void)lines;
    order->line_count = 0;
}

static void other_stock(struct order_record *order, struct order_line *lines)
{
    (void)order;
    lines[0].warehouse = 9;
}

static void nothing_sold(struct order_record *order, struct order_line *lines)
{
    (void)order;
    lines[0].deducted = 0;
    lines[0].released = 2;
}

static void end_before_beginning(struct order_record *order, struct order_line *lines)
{
    (void)lines;
    order->expires_ms = order->created_ms;
}

static void expired_too_early(struct order_record *order, struct order_line *lines)
{
    lines[0].deducted = 0;
    lines[0].expired = 2;
    order->state = ORDER_EXPIRED;
    order->expires_ms = order->closed_ms;
}

static void made_by_a_request(struct order_record *order, struct order_line *lines)
{
    (void)lines;
    order->request.id = 1;
}

static void orders_that_are_wrong(void **state)
{
    (void)state;
    change_order(close_it, "open", "and lines are open");
    change_order(open_it, "sold", "and no line is open");
    change_order(deduct_too_much, "open", "too long or invalid");
    change_order(huge_quantities, "open", "too long or invalid");
    change_order(return_too_much, "open", "too long or invalid");
    change_order(swap_lines, "open", "out of order");
    change_order(expire_later, "open", "the order's expiry row of open is missing");
    change_order(trim_later, "sold", "the order's purge row of sold is missing");
    change_order(no_lines, "sold", "has no lines but is not a tombstone");
    change_order(other_stock, "open", "refers to a missing stock level");
    change_order(nothing_sold, "sold", "closed in state 2, but no line has a quantity");
    change_order(end_before_beginning, "sold", "expires at 1000000000000");
    change_order(expired_too_early, "sold", ", closed at 1000000000000");
    change_order(made_by_a_request, "tomb", "a tombstone has fields of ledger version 2");
}

/* Who does not know version 2 could not read it. */
static void records_of_a_later_version(void **state)
{
    (void)state;
    struct fixture fixture;
    struct buffer value = {0};
    const struct order_record order = {
        .state = ORDER_RELEASED, .expires_ms = FIXTURE_START_MS + 1, .closed_ms = 1, .purge_ms = 2};
    fixture_open_first(&fixture);
    fixture_run(&fixture, "set A 10 => OK 10/0 v1\n");
    order_record_encode(&value, &order);
    put(&fixture, KEY(order, TEXT("o")), &value);
    buffer_free(&value);
    expect(&fixture, "a version 1 record has fields of ledger version 2");
}

static void records_that_are_missing(void **state)
{
    (void)state;
    struct fixture fixture;
    build(&fixture);
    drop(&fixture, KEY(history, LEVEL(TEXT("A"), 1), 8, 0)); /* the partial deduct */
    expect(&fixture, "begins at 9, 3, but the previous row ended at 10, 4");
    build(&fixture);
    drop(&fixture, KEY(history, LEVEL(TEXT("B"), 1), 6, 1));
    expect(&fixture, "stock B@1: on_hand 5, reserved 1, its history ends at 5, 0");
    build(&fixture);
    drop(&fixture, KEY(stock, LEVEL(TEXT("B"), 1)));
    expect(&fixture, "history of B@1: the stock level is missing");
    build(&fixture);
    drop(&fixture, KEY(order, TEXT("open")));
    expect(&fixture, "stock B@1: reserved 1, orders hold 0");
    build(&fixture);
    drop(&fixture, KEY(order, TEXT("sold")));
    expect(&fixture, "purge rows for");
    build(&fixture);
    drop(&fixture, KEY(request, TEXT("auto-1")));
    expect(&fixture, "purge rows for");
    build(&fixture);
    drop(&fixture, KEY(node, 1)); /* only the digest knows */
    expect(&fixture, "digest");
}

static void rows_that_are_too_many(void **state)
{
    (void)state;
    struct fixture fixture;
    struct buffer mark = {0};
    buffer_append(&mark, ledger_row_mark, sizeof ledger_row_mark);
    build(&fixture);
    put(&fixture, KEY(expiry, FIXTURE_START_MS, TEXT("sold")), &mark);
    expect(&fixture, "2 expiry rows for 1 orders");
    build(&fixture);
    put(&fixture, KEY(purge, FIXTURE_START_MS, LEDGER_KIND_ORDER, TEXT("open")), &mark);
    expect(&fixture, "purge rows for");
    build(&fixture);
    buffer_clear(&mark);
    buffer_append(&mark, "x", 1);
    put(&fixture, KEY(expiry, FIXTURE_START_MS + 1800000, TEXT("open")), &mark);
    expect(&fixture, "invalid value");
    buffer_free(&mark);
}

/* Order o waits for two units of A; the place where it does goes to `key`. */
static void build_backorder(struct fixture *fixture, struct ledger_key *key)
{
    struct order_record order;
    struct error error;
    bool found;
    fixture_open(fixture);
    fixture_run(fixture, "set A 1 => OK 1/0 v1\n"
                         "policy A backorders=9 => OK 1/0 v1 backordered=0/9\n"
                         "reserve o A=3 backorder => OK ACTIVE waits A=2\n");
    assert_true(ledger_get_order(fixture->ledger, TEXT("o"), &order, &found, &error));
    *key =
        KEY(backorder, LEVEL(TEXT("A"), 1), order.lines[0].waits_index, order.lines[0].waits_sub);
}

static void backorders_that_are_wrong(void **state)
{
    (void)state;
    struct fixture fixture;
    struct ledger_key key;
    struct buffer value = {0};
    struct stock_record stock;
    struct error error;
    build_backorder(&fixture, &key);
    drop(&fixture, key);
    expect(&fixture, "order o has a backorder for A but is not in the backorder queue");
    build_backorder(&fixture, &key);
    get(&fixture, key, &value);
    put(&fixture, KEY(backorder, LEVEL(TEXT("A"), 1), 99, 0), &value);
    expect(&fixture, "2 backorder records for 1 backordered lines and stock levels");
    build_backorder(&fixture, &key);
    get(&fixture, KEY(stock, LEVEL(TEXT("A"), 1)), &value);
    assert_true(stock_record_decode(buffer_bytes(&value), &stock, &error));
    stock.backordered = 1;
    buffer_clear(&value);
    stock_record_encode(&value, &stock);
    put(&fixture, KEY(stock, LEVEL(TEXT("A"), 1)), &value);
    expect(&fixture, "backordered 1, backorders total 2");
    build_backorder(&fixture, &key); /* a unit is there, and nobody was told */
    stock.backordered = 2;
    stock.on_hand = 2;
    buffer_clear(&value);
    stock_record_encode(&value, &stock);
    put(&fixture, KEY(stock, LEVEL(TEXT("A"), 1)), &value);
    expect(&fixture, "the backorder allocation marker of A is missing");
    build_backorder(&fixture, &key);
    stock.on_hand = 1;
    stock.waits_sub++;
    buffer_clear(&value);
    stock_record_encode(&value, &stock);
    put(&fixture, KEY(stock, LEVEL(TEXT("A"), 1)), &value);
    expect(&fixture, "order o has a backorder for A before the start of the queue");
    buffer_free(&value);
}

/* A disabled warehouse stands in two places, which must agree. */
static void warehouses_that_are_wrong(void **state)
{
    (void)state;
    struct fixture fixture;
    struct buffer mark = {0};
    buffer_append(&mark, ledger_row_mark, sizeof ledger_row_mark);
    build(&fixture);
    fixture_run(&fixture, "put 2 off => OK\nput 3 => OK\n");
    fixture_audit(&fixture);
    drop(&fixture, KEY(warehouse, LEDGER_KIND_DISABLED, 2));
    expect(&fixture, "the disabled marker of warehouse 2 is missing");
    build(&fixture);
    fixture_run(&fixture, "put 3 => OK\n");
    put(&fixture, KEY(warehouse, LEDGER_KIND_DISABLED, 3), &mark);
    expect(&fixture, "1 disabled markers for 0 disabled warehouses");
    build(&fixture);
    put(&fixture, KEY(warehouse, LEDGER_KIND_WAREHOUSE, 3), &mark);
    expect(&fixture, "warehouse 3: damaged warehouse record");
    buffer_free(&mark);
}

/* A token stands in its user and in a row of its own; and there are as many users as the ledger
 * says. */
static void users_that_are_wrong(void **state)
{
    (void)state;
    static const char made[] = "user ann => OK\ntoken ann 1 => OK\n";
    static const char hash[] = "1000000000000000000000000000000000000000000000000000000000000000";
    struct fixture fixture;
    struct buffer value = {0};
    build(&fixture);
    fixture_run(&fixture, made);
    fixture_audit(&fixture);
    drop(&fixture, KEY(of, LEDGER_KIND_TOKEN, TEXT(hash)));
    expect(&fixture, "user ann: a token record is missing");
    build(&fixture);
    fixture_run(&fixture, made);
    token_record_encode(&value, TEXT("bob"));
    put(&fixture, KEY(of, LEDGER_KIND_TOKEN, TEXT(hash)), &value);
    expect(&fixture, "user ann: a token record refers to another user");
    build(&fixture);
    fixture_run(&fixture, made);
    put(&fixture, KEY(of, LEDGER_KIND_TOKEN, TEXT("2")), &value);
    expect(&fixture, "2 token records for 1 user tokens");
    build(&fixture);
    fixture_run(&fixture, "user ann => OK\n");
    drop(&fixture, KEY(of, LEDGER_KIND_USER, TEXT("ann")));
    expect(&fixture, "found 0 users, expected 1");
    build(&fixture);
    fixture_run(&fixture, "user ann => OK\n");
    put(&fixture, KEY(of, LEDGER_KIND_USER, TEXT("ann")), &value);
    expect(&fixture, "user ann: damaged user record");
    buffer_free(&value);
}

/* What is on its way stands in the transfer and in the stock that it goes to. */
static void transfers_that_are_wrong(void **state)
{
    (void)state;
    struct fixture fixture;
    struct buffer value = {0};
    build(&fixture);
    fixture_run(&fixture, "ship t A=1 to=2 => OK\n");
    fixture_audit(&fixture);
    drop(&fixture, KEY(transfer, TEXT("t")));
    expect(&fixture, "stock A@2: incoming 1, transfers total 0");
    build(&fixture);
    fixture_run(&fixture, "ship t A=1 to=2 => OK\n");
    get(&fixture, KEY(transfer, TEXT("t")), &value);
    value.len--;
    put(&fixture, KEY(transfer, TEXT("t")), &value);
    expect(&fixture, "transfer t: damaged transfer record");
    buffer_free(&value);
    build(&fixture);
    fixture_run(&fixture, "ship t A=1 to=2 expected=1h => OK\n");
    drop(&fixture, KEY(arrivals, LEVEL(TEXT("A"), 2), FIXTURE_START_MS + 3600000));
    expect(&fixture, "expected arrivals do not match the quantities or times of the transfers");
}

/* A count says how many lines it has. */
static void counts_that_are_wrong(void **state)
{
    (void)state;
    struct count_record opened = {0};
    static const char counted[] = "open c A B => OK 2/0/0\nsubmit c A=5 => OK 2/1/0\n";
    struct fixture fixture;
    struct buffer value = {0};
    build(&fixture);
    fixture_run(&fixture, counted);
    fixture_audit(&fixture);
    opened.opened_index = fixture.index - 2; /* the entry before the last */
    drop(&fixture, KEY(count_line, &opened, TEXT("A")));
    expect(&fixture, "count c: expected 2 lines, 1 counted, 0 posted; found 1, 0, 0");
    build(&fixture);
    fixture_run(&fixture, counted);
    drop(&fixture, KEY(count, TEXT("c")));
    expect(&fixture, "found 2 count lines, expected 0");
    build(&fixture);
    fixture_run(&fixture, counted);
    get(&fixture, KEY(count_line, &opened, TEXT("A")), &value);
    value.len--;
    put(&fixture, KEY(count_line, &opened, TEXT("A")), &value);
    expect(&fixture, "count line for A: damaged count line record");
    for (int i = 0; i < 2; i++) {
        struct count_record count;
        struct error error;
        build(&fixture);
        fixture_run(&fixture, counted);
        get(&fixture, KEY(count, TEXT("c")), &value);
        struct buffer changed = {0};
        assert_true(count_record_decode(buffer_bytes(&value), &count, &error));
        *(i == 0 ? &count.waiting_from : &count.lines_from) = TEXT("AA");
        count_record_encode(&changed, &count);
        put(&fixture, KEY(count, TEXT("c")), &changed);
        expect(&fixture, "count c: the line for A is outside the count's scan range");
        buffer_free(&changed);
    }
    buffer_free(&value);
}

/* Only people say that there is less than orders hold, and nothing else makes it less. */
static void holds_beyond_what_is_there(void **state)
{
    (void)state;
    struct fixture fixture;
    struct buffer value = {0};
    struct history_record row;
    struct error error;
    fixture_open(&fixture);
    fixture_run(&fixture, "set A 5 => OK 5/0 v1\n"
                          "reserve o A=3 => OK ACTIVE\n"
                          "set A 2 force => OK 2/3 v2\n"
                          "set A 9 => OK 9/3 v3\n"
                          "reserve p A=6 => OK ACTIVE\n");
    fixture_audit(&fixture);
    get(&fixture, KEY(history, LEVEL(TEXT("A"), 1), 10, 0), &value);
    assert_true(history_record_decode(buffer_bytes(&value), &row, &error));
    row.reserved_after = 10;
    struct buffer changed = {0};
    history_record_encode(&changed, &row);
    put(&fixture, KEY(history, LEVEL(TEXT("A"), 1), 10, 0), &changed);
    expect(&fixture, "leaves on_hand 9, reserved 10");
    buffer_free(&value);
    buffer_free(&changed);
}

static void report_times_that_are_wrong(void **)
{
    for (int i = 0; i < 3; i++) {
        struct fixture fixture;
        struct buffer value = {0};
        struct buffer changed = {0};
        struct history_record row;
        struct error error;
        fixture_open_first(&fixture);
        fixture_run(&fixture, i == 0 ? "raise 7 => OK\n" : "raise 8 => OK\n");
        fixture_run(&fixture, "set A 5 => OK 5/0 v1\n"
                              "sell o A=3 => OK DEDUCTED\n");
        if (i != 1) { /* a sale never has this time */
            fixture_run(&fixture, "return o discard => OK ...\n");
        }
        const struct ledger_key key = KEY(history, LEVEL(TEXT("A"), 1), fixture.index, 0);
        get(&fixture, key, &value);
        assert_true(history_record_decode(buffer_bytes(&value), &row, &error));
        row.report_ms = i == 2 ? row.time_ms + 1 : row.time_ms - 1;
        history_record_encode(&changed, &row);
        put(&fixture, key, &changed);
        expect(&fixture, "has an invalid time or origin for reports");
        buffer_free(&value);
        buffer_free(&changed);
    }
}

/* An alarm that is another one than the stock gives cause for. */
static void alarms_that_are_not_so(void **state)
{
    (void)state;
    const char *const words[] = {
        "changes quantities or repeats the previous alert",
        "the stock level is overcommitted, which contradicts its last alert"};
    for (size_t i = 0; i < 2; i++) {
        struct fixture fixture;
        struct buffer value = {0};
        fixture_open(&fixture);
        fixture_run(&fixture, "set A 5 => OK 5/0 v1\n"
                              "reserve o A=3 => OK ACTIVE\n"
                              "set A 2 force => OK 2/3 v2\n");
        fixture_audit(&fixture);
        get(&fixture, KEY(history, LEVEL(TEXT("A"), 1), fixture.index, 1), &value);
        value.data[1] = HISTORY_MADE_GOOD;
        put(&fixture, KEY(history, LEVEL(TEXT("A"), 1), fixture.index, 1), &value);
        buffer_free(&value);
        expect(&fixture, words[i]);
    }
}

static void records_that_can_not_be_read(void **state)
{
    (void)state;
    const struct ledger_key keys[] = {
        KEY(stock, LEVEL(TEXT("A"), 1)),
        KEY(order, TEXT("open")),
        KEY(history, LEVEL(TEXT("A"), 1), 8, 0),
        KEY(request, TEXT("auto-1")),
        KEY(node, 1),
        KEY(meta, "clock"),
    };
    for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++) {
        struct fixture fixture;
        struct buffer value = {0};
        build(&fixture);
        get(&fixture, keys[i], &value);
        value.len--;
        put(&fixture, keys[i], &value);
        buffer_free(&value);
        expect(&fixture, ledger_key_kind(&keys[i]) == LEDGER_KIND_NODE ? "node" : "damaged");
    }
}

static void many_violations_are_counted_and_a_hundred_told(void **state)
{
    (void)state;
    struct fixture fixture;
    struct buffer none = {0};
    fixture_open(&fixture);
    for (uint32_t i = 1; i <= 5000; i++) { /* more than a page of them, and all unreadable */
        put(&fixture, KEY(stock, LEVEL(TEXT("A"), i)), &none);
    }
    struct ledger_audit *audit = memory_alloc(sizeof *audit);
    struct error error;
    assert_true(ledger_audit_run(memory_store_interface(fixture.store), audit, &error));
    assert_int_equal(audit->stocks, 5000);
    assert_true(audit->violation_count >= 5000);
    assert_true(audit->violations[99][0] != '\0');
    free(audit);
    fixture_abandon(&fixture);
}

/* Several pages of each kind, with a request, an order and an expiry row for each stock level. */
static void build_large(struct fixture *fixture)
{
    fixture_open(fixture);
    for (int i = 0; i < 4200; i++) {
        char script[160];
        snprintf(script, sizeof script,
                 "+ set S%05d 10 => OK 10/0 v1\nreserve o%05d S%05d=2 => OK ACTIVE\n", i, i, i);
        fixture_run(fixture, script);
    }
}

static void a_large_store_is_audited_without_a_read_for_each_record(void **state)
{
    (void)state;
    struct fixture fixture;
    struct error error;
    struct ledger_audit *audit = memory_alloc(sizeof *audit);
    build_large(&fixture);
    uint64_t calls = memory_store_calls(fixture.store);
    assert_true(ledger_audit_run(memory_store_interface(fixture.store), audit, &error));
    assert_int_equal(audit->violation_count, 0);
    assert_int_equal(audit->stocks, 4200);
    assert_int_equal(audit->history_rows, 8400);
    assert_in_range(memory_store_calls(fixture.store) - calls, 1, 50);
    free(audit);
    drop(&fixture, KEY(order, TEXT("o04150")));
    expect(&fixture, "stock S04150@1: reserved 2, orders hold 0");
}

static void more_unbalanced_levels_than_can_be_examined(void **state)
{
    (void)state;
    enum { LEVELS = AUDIT_SUSPECT_LEVELS * 5 / 4 };
    const struct stock_record stock = {.on_hand = 1, .incoming = 1, .version = 1};
    struct fixture fixture;
    struct buffer value = {0};
    struct error error;
    struct ledger_audit *audit = memory_alloc(sizeof *audit);
    fixture_open(&fixture);
    stock_record_encode(&value, &stock);
    for (uint32_t i = 1; i <= LEVELS; i++) {
        put(&fixture, KEY(stock, LEVEL(TEXT("A"), i)), &value);
    }
    assert_true(ledger_audit_run(memory_store_interface(fixture.store), audit, &error));
    /* Each level contradicts its history twice. Not all are compared with the transfers. */
    assert_in_range(audit->violation_count - 2 * LEVELS, AUDIT_SUSPECT_LEVELS * 9 / 10,
                    AUDIT_SUSPECT_LEVELS * 11 / 10);
    free(audit);
    buffer_free(&value);
    fixture_abandon(&fixture);
}

/* A node that is to end does not wait until a large state is read. */
static void an_audit_that_is_told_to_stop_ends_without_a_finding(void **state)
{
    (void)state;
    struct fixture fixture;
    build(&fixture);
    struct ledger_audit *audit = memory_alloc(sizeof *audit);
    struct error error;
    atomic_bool stop = false;
    assert_true(
        ledger_audit_run_until(memory_store_interface(fixture.store), &stop, audit, &error));
    atomic_store(&stop, true);
    assert_false(
        ledger_audit_run_until(memory_store_interface(fixture.store), &stop, audit, &error));
    assert_non_null(strstr(error.text, "cancelled"));
    free(audit);
    fixture_abandon(&fixture);
}

/* What the ledger itself meets of this, it names, and stops. */
static void apply_stops_at_a_contradiction(void **state)
{
    (void)state;
    struct fixture fixture;
    struct buffer value = {0};
    struct error error;
    build(&fixture);
    stock_record_encode(&value, &(struct stock_record){.on_hand = 7, .version = 3});
    put(&fixture, KEY(stock, LEVEL(TEXT("A"), 1)), &value);
    struct ledger_command command = {.kind = LEDGER_RELEASE, .order_id = TEXT("open")};
    struct ledger_entry_header header = {
        .format = LEDGER_ENTRY_FORMAT,
        .ledger_version = LEDGER_VERSION_FIRST,
        .time_ms = fixture.time_ms,
    };
    buffer_clear(&value);
    ledger_entry_begin(&value, &header);
    ledger_command_encode(&value, &command);
    ledger_entry_finish(&value, 1);
    assert_false(ledger_apply(fixture.ledger, 100, buffer_bytes(&value), NULL, NULL, &error));
    assert_non_null(strstr(error.text, "is inconsistent"));
    buffer_free(&value);
    fixture_abandon(&fixture);
}

/* A stock that has less than orders hold: a deduct is refused, and breaks nothing. */
static void a_deduct_needs_the_goods(void **state)
{
    (void)state;
    struct fixture fixture;
    struct buffer value = {0};
    build(&fixture);
    stock_record_encode(&value, &(struct stock_record){.on_hand = 2, .reserved = 3, .version = 3});
    put(&fixture, KEY(stock, LEVEL(TEXT("A"), 1)), &value);
    fixture_run(&fixture, "deduct open    => INSUFFICIENT_STOCK ACTIVE | A 3>2 INSUFFICIENT_STOCK\n"
                          "reserve p A=1  => INSUFFICIENT_STOCK | A 1>0 INSUFFICIENT_STOCK\n"
                          "order open     => ACTIVE A=4:1/0/0 B=1:0/0/0\n");
    buffer_free(&value);
    fixture_abandon(&fixture);
}

/* Returns come with a later command; what they leave behind is judged already. */
static void orders_that_were_returned(void **state)
{
    (void)state;
    struct fixture fixture;
    struct buffer value = {0};
    const struct order_line line = {
        .sku = TEXT("A"), .warehouse = 1, .reserved = 2, .deducted = 2, .returned = 2};
    const struct order_record order = {.state = ORDER_DEDUCTED,
                                       .closed_ms = 1,
                                       .purge_ms = FIXTURE_START_MS + 86400000,
                                       .lines = &line,
                                       .line_count = 1};
    build(&fixture);
    order_record_encode(&value, &order);
    put(&fixture, KEY(order, TEXT("back")), &value);
    fixture_run(&fixture, "deduct back      => OK replayed RETURNED\n"
                          "deduct back A=1  => ORDER_RETURNED RETURNED\n"
                          "release back     => ORDER_RETURNED RETURNED existed\n"
                          "reserve back A=2 => ORDER_RETURNED RETURNED\n");
    buffer_free(&value);
    fixture_abandon(&fixture);
}

/* A state that another cluster begins with has no nodes, and everything else is as it was. */
static void nodes_can_be_forgotten(void **state)
{
    (void)state;
    struct fixture fixture;
    struct error error;
    uint64_t incarnation;
    bool found = true;
    fixture_open(&fixture);
    fixture_run(&fixture, "set A 10 => OK 10/0 v1\n"
                          "reserve o1 A=2 => OK ACTIVE\n"
                          "register 1 77 => OK\n"
                          "register 4000000000 78 => OK\n");
    assert_true(ledger_remove_node_registrations(fixture.ledger, &error));
    fixture_audit(&fixture);
    assert_true(ledger_node_incarnation(fixture.ledger, 1, &incarnation, &found, &error));
    assert_false(found);
    fixture_reopen(&fixture);
    fixture_run(&fixture, "count N => 0\n"
                          "stock A => 10/2 v1\n"
                          "register 1 79 => OK\n"
                          "deduct o1 => OK DEDUCTED\n");
    assert_true(ledger_remove_node_registrations(fixture.ledger, &error));
    assert_true(ledger_remove_node_registrations(fixture.ledger, &error)); /* there are none */
    fixture_close(&fixture);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_store_that_is_right_passes),
        cmocka_unit_test(stocks_that_are_wrong),
        cmocka_unit_test(orders_that_are_wrong),
        cmocka_unit_test(records_of_a_later_version),
        cmocka_unit_test(records_that_are_missing),
        cmocka_unit_test(rows_that_are_too_many),
        cmocka_unit_test(warehouses_that_are_wrong),
        cmocka_unit_test(users_that_are_wrong),
        cmocka_unit_test(backorders_that_are_wrong),
        cmocka_unit_test(transfers_that_are_wrong),
        cmocka_unit_test(counts_that_are_wrong),
        cmocka_unit_test(holds_beyond_what_is_there),
        cmocka_unit_test(report_times_that_are_wrong),
        cmocka_unit_test(alarms_that_are_not_so),
        cmocka_unit_test(records_that_can_not_be_read),
        cmocka_unit_test(many_violations_are_counted_and_a_hundred_told),
        cmocka_unit_test(a_large_store_is_audited_without_a_read_for_each_record),
        cmocka_unit_test(more_unbalanced_levels_than_can_be_examined),
        cmocka_unit_test(an_audit_that_is_told_to_stop_ends_without_a_finding),
        cmocka_unit_test(apply_stops_at_a_contradiction),
        cmocka_unit_test(a_deduct_needs_the_goods),
        cmocka_unit_test(orders_that_were_returned),
        cmocka_unit_test(nodes_can_be_forgotten),
    };
    return cmocka_run_group_tests_name("ledger/audit", tests, NULL, NULL);
}
