/* test_audit_references.c - the audit finds each reference to a missing stock level. */
#include "fixture.h"

#include <fnmatch.h>
#include <stdio.h>

#include "ledger/audit_options.h"
#include "records/key.h"
#include "records/store_access.h"

static struct ledger_audit audit;

static bool run_audit(struct fixture *fixture, struct ledger_audit_options options)
{
    struct error error;
    return ledger_audit_run_with(memory_store_interface(fixture->store), &options, &audit, &error);
}

static void put(struct fixture *fixture, struct ledger_key key, struct buffer *value)
{
    const struct bytes bytes = buffer_bytes(value);
    memory_store_set(fixture->store, ledger_key_kind(&key), ledger_key_bytes(&key), &bytes);
    buffer_free(value);
}

/* Stores a closed order for each warehouse. Such an order holds no units, so no sum reveals that
 * its stock level is missing. */
static void put_closed_orders(struct fixture *fixture, struct bytes sku, uint32_t warehouses)
{
    for (uint32_t i = 1; i <= warehouses; i++) {
        const struct order_line line = {.sku = sku, .warehouse = i, .reserved = 1, .deducted = 1};
        const struct order_record order = {.state = ORDER_DEDUCTED,
                                           .closed_ms = 1,
                                           .purge_ms = 2,
                                           .lines = &line,
                                           .line_count = 1};
        struct buffer value = {0};
        char id[16];
        snprintf(id, sizeof id, "%08u", i);
        order_record_encode(&value, &order);
        put(fixture, KEY(order, bytes_of_string(id)), &value);
        buffer_append(&value, ledger_row_mark, sizeof ledger_row_mark);
        put(fixture, KEY(purge, order.purge_ms, LEDGER_KIND_ORDER, bytes_of_string(id)), &value);
    }
}

static void no_reference_is_missed_with_any_amount_of_memory(void **state)
{
    (void)state;
    enum { LEVELS = 8000 };
    struct fixture fixture;
    fixture_open(&fixture);
    for (uint32_t i = 1; i <= LEVELS; i++) {
        struct buffer value = {0};
        stock_record_encode(&value, &(struct stock_record){.version = 1});
        put(&fixture, KEY(stock, LEVEL(TEXT("A"), i)), &value);
    }
    const size_t sizes[] = {0, 20000, 1 << 20};
    for (size_t i = 0; i < sizeof sizes / sizeof *sizes; i++) {
        const struct ledger_audit_options options = {.level_set_bytes = sizes[i]};
        put_closed_orders(&fixture, TEXT("A"), LEVELS);
        assert_true(run_audit(&fixture, options));
        uint64_t unrelated = audit.violation_count; /* for example, the levels have no history */
        put_closed_orders(&fixture, TEXT("B"), LEVELS);
        assert_true(run_audit(&fixture, options));
        assert_int_equal(audit.violation_count - unrelated, LEVELS);
    }
    fixture_abandon(&fixture);
}

static void expect_after_losing_level(const char *script, uint32_t warehouse, const char *message)
{
    struct fixture fixture;
    fixture_open(&fixture);
    fixture_run(&fixture, "set A 10 => OK 10/0 v1\n");
    fixture_run(&fixture, script);
    assert_true(run_audit(&fixture, (struct ledger_audit_options){0}));
    assert_int_equal(audit.violation_count, 0);

    const struct ledger_key key = KEY(stock, LEVEL(TEXT("A"), warehouse));
    memory_store_set(fixture.store, LEDGER_KIND_STOCK, ledger_key_bytes(&key), NULL);
    assert_true(run_audit(&fixture, (struct ledger_audit_options){0}));
    bool is_reported = false;
    for (uint64_t i = 0; i < audit.violation_count; i++) {
        is_reported = is_reported || fnmatch(message, audit.violations[i], 0) == 0;
    }
    assert_true(is_reported);
    fixture_abandon(&fixture);
}

static void transfers_counts_and_adjustments_refer_to_levels(void **state)
{
    (void)state;
    for (uint32_t warehouse = 1; warehouse <= 2; warehouse++) {
        const char *message = "transfer t: line 1 refers to a missing stock level";
        expect_after_losing_level("ship t A=1 to=2 => OK\n", warehouse, message);
        expect_after_losing_level("ship t A=1 to=2 => OK\nreceive t => OK\n", warehouse, message);
    }
    expect_after_losing_level("open c A => OK 1/0/0\n", 1,
                              "count c: the stock level of A is missing");
    expect_after_losing_level("settings largest_adjustment=5 larger_adjustments_wait=1 => OK\n"
                              "adjust A -9 actor=tom => AWAITS_APPROVAL #1 10/0 v1\n",
                              1, "adjustment 1 refers to a missing stock level");
}

static void imports_refer_to_levels(void **state)
{
    (void)state;
    expect_after_losing_level("set A 5 as-of=0s import=f => OK ...\n", 1,
                              "import * of A@1: the import or the stock level is missing");
}

static void a_failed_read_fails_the_audit(void **state)
{
    (void)state;
    struct fixture fixture;
    fixture_open(&fixture);
    fixture_run(&fixture, "set A 10 => OK 10/0 v1\n"
                          "reserve o A=1 => OK ACTIVE\n"
                          "open c A => OK 1/0/0\n");
    _Atomic uint64_t records = 0;
    uint64_t before = memory_store_calls(fixture.store);
    assert_true(run_audit(&fixture, (struct ledger_audit_options){.records_checked = &records}));
    assert_int_equal(records, memory_store_count(fixture.store));
    for (uint64_t call = memory_store_calls(fixture.store) - before; call > 0; call--) {
        uint64_t failures = memory_store_failures(fixture.store);
        memory_store_fail_at(fixture.store, call);
        assert_false(run_audit(&fixture, (struct ledger_audit_options){0}));
        assert_int_equal(memory_store_failures(fixture.store) - failures, 1);
    }
    fixture_abandon(&fixture);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(no_reference_is_missed_with_any_amount_of_memory),
        cmocka_unit_test(transfers_counts_and_adjustments_refer_to_levels),
        cmocka_unit_test(imports_refer_to_levels),
        cmocka_unit_test(a_failed_read_fails_the_audit),
    };
    return cmocka_run_group_tests_name("ledger/audit_references", tests, NULL, NULL);
}
