/* test_audit_lots.c - the audit finds damaged, missing and contradictory records of lots. */
#include "fixture.h"

#include "ledger/lot.h"
#include "records/key.h"
#include "records/store_access.h"

#define STOCK_A   LEVEL(TEXT("A"), 1)
#define EXPIRY_MS (FIXTURE_START_MS + 1000)

/* Replaces one record of a valid ledger, or removes it if `value` is NULL. Frees `value`. */
static void expect_finding(struct ledger_key key, struct buffer *value, const char *message)
{
    static struct ledger_audit audit;
    const struct bytes bytes = value != NULL ? buffer_bytes(value) : TEXT("");
    struct fixture fixture;
    struct error error;
    bool found = false;
    fixture_open(&fixture);
    fixture_run(&fixture, "set A 5 lot=L:5:1s => OK ...\n"
                          "reserve o A=2 lot=L => OK ...\n");
    fixture_audit(&fixture);
    memory_store_set(fixture.store, ledger_key_kind(&key), ledger_key_bytes(&key),
                     value != NULL ? &bytes : NULL);
    assert_true(ledger_audit_run(memory_store_interface(fixture.store), &audit, &error));
    for (uint64_t i = 0; i < audit.violation_count; i++) {
        found = found || strstr(audit.violations[i], message) != NULL;
    }
    if (!found) {
        fail_msg("the audit did not report: %s", message);
    }
    if (value != NULL) {
        buffer_free(value);
    }
    fixture_abandon(&fixture);
}

static void missing_records(void **state)
{
    (void)state;
    expect_finding(KEY(lot, TEXT("A"), TEXT("L")), NULL, "has the unknown lot L");
    expect_finding(KEY(lot_table, STOCK_A), NULL, "0 lot tables for 1 stock levels");
    expect_finding(KEY(lot_due, EXPIRY_MS, STOCK_A), NULL, "the lot schedule row");
}

static void expect_for_balance(struct ledger_key key, struct lot_balance balance,
                               const char *message)
{
    struct buffer value = {0};
    balance.lot = TEXT("L");
    lot_table_begin(&value, EXPIRY_MS);
    lot_balance_write(&value, &balance);
    expect_finding(key, &value, message);
}

static void wrong_balances(void **state)
{
    (void)state;
    const struct ledger_key table = KEY(lot_table, STOCK_A);
    expect_for_balance(table, (struct lot_balance){.quantity = 4, .pinned = 2},
                       "do not match the stock level");
    expect_for_balance(table, (struct lot_balance){.quantity = 5, .pinned = 1},
                       "differ from the pins of the orders");
    expect_for_balance(table, (struct lot_balance){.quantity = 5, .marked = 6},
                       "a lot table has an invalid key or record");
    expect_for_balance(KEY(empty_lot, STOCK_A, TEXT("L")), (struct lot_balance){.quantity = 1},
                       "an empty lot is invalid or has units");
}

static void wrong_dates(void **state)
{
    (void)state;
    struct buffer value = {0};
    lot_record_encode(&value, &(struct lot_record){.expires = 20020230, .expires_ms = EXPIRY_MS});
    expect_finding(KEY(lot, TEXT("A"), TEXT("L")), &value, "a lot has an invalid key or record");
    buffer_append(&value, ledger_row_mark, sizeof ledger_row_mark);
    expect_finding(KEY(lot_due, EXPIRY_MS + 1, STOCK_A), &value, "2 lot schedule rows for 1");
}

static void an_order_line_with_more_units_in_lots_than_it_has(void **state)
{
    (void)state;
    const struct lot_units items[] = {{.lot = TEXT("L"), .pinned = 3},
                                      {.lot = TEXT("L"), .quantity = 1},
                                      {.lot = TEXT("L"), .quantity = 1, .arrived = 1}};
    for (size_t i = 0; i < sizeof items / sizeof *items; i++) {
        struct buffer list = {0};
        struct buffer value = {0};
        lot_units_write(&list, &items[i]);
        const struct order_line line = {
            .sku = TEXT("A"), .warehouse = 1, .reserved = 2, .lots = buffer_bytes(&list)};
        order_record_encode(&value, &(struct order_record){.state = ORDER_ACTIVE,
                                                           .expires_hold_ms = EXPIRY_MS,
                                                           .lines = &line,
                                                           .line_count = 1});
        expect_finding(KEY(order, TEXT("o")), &value, "the lots of a line exceed its units");
        buffer_free(&list);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(missing_records),
        cmocka_unit_test(wrong_balances),
        cmocka_unit_test(wrong_dates),
        cmocka_unit_test(an_order_line_with_more_units_in_lots_than_it_has),
    };
    return cmocka_run_group_tests_name("ledger/audit_lots", tests, NULL, NULL);
}
