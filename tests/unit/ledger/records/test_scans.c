/*
 * test_scans.c - whatever was written, rolled back or scanned before, ledger_scan visits the same
 * keys as the store. This covers the heads of the queues and the key caches. The same
 * holds for the search for a retired SKU, which uses the gap between stock levels.
 */
#include "../fixture.h"

#include "base/codec.h"
#include "base/random.h"
#include "commands/stock/retirement.h"
#include "records/store_access.h"

struct listing {
    struct buffer keys;
    uint64_t left;
};

static bool add_key(void *context, struct bytes key, struct bytes value)
{
    struct listing *listing = context;
    (void)value;
    write_bytes16(&listing->keys, key);
    return --listing->left > 0;
}

/* Draws one of a few keys around the time at which a kind's second queue begins. */
static struct bytes draw_key(struct random *random, enum ledger_kind kind, int64_t middle_ms,
                             struct ledger_key *key)
{
    ledger_key_due_from(key, kind, middle_ms - 2 + (int64_t)(random_next(random) % 4));
    if (random_next(random) % 2 == 0) {
        key->data[key->len++] = 'a';
    }
    return ledger_key_bytes(key);
}

static void compare_scans(struct ledger *ledger, enum ledger_kind kind, struct bytes from,
                          struct bytes to, uint64_t limit)
{
    struct listing expected = {.left = limit};
    struct listing found = {.left = limit};
    struct error error;
    assert_true(
        ledger->store.ops->scan(ledger->store.store, kind, from, to, add_key, &expected, &error));
    ledger_scan(ledger, kind, from, to, add_key, &found);
    assert_true(bytes_equal(buffer_bytes(&expected.keys), buffer_bytes(&found.keys)));
    buffer_free(&expected.keys);
    buffer_free(&found.keys);
}

static void check_kind(enum ledger_kind kind, int64_t middle_ms)
{
    const struct bytes none = {NULL, 0};
    struct random random = {0};
    struct fixture fixture;
    fixture_open(&fixture);
    struct ledger *ledger = fixture.ledger;
    for (int step = 0; step < 50000; step++) {
        struct ledger_key key;
        struct ledger_key end;
        struct bytes from = draw_key(&random, kind, middle_ms, &key);
        struct bytes to = draw_key(&random, kind, middle_ms, &end);
        uint64_t action = random_next(&random) % 10;
        if (action < 4) {
            compare_scans(ledger, kind, action % 2 == 0 ? from : none, action < 2 ? to : none,
                          1 + (random_next(&random) % 4));
        } else if (action < 6) {
            ledger_put_row(ledger, &key);
        } else if (action < 9) {
            ledger_remove_row(ledger, &key);
        } else if (!ledger->undo.is_open) {
            ledger_set_savepoint(ledger);
        } else {
            ledger_roll_back(ledger);
        }
    }
    assert_false(ledger_failed(ledger));
    fixture_abandon(&fixture);
}

static void queues_hide_no_record(void **state)
{
    (void)state;
    check_kind(LEDGER_KIND_EXPIRY, ORDER_CONFIRMED_ROWS_MS);
    check_kind(LEDGER_KIND_QUOTA_DUE, LIMIT_DUE_MS + 1 - LIMIT_TIME_MS);
    check_kind(LEDGER_KIND_LOT_DUE, LOT_DUE_FIRST_TIME_MS);
    check_kind(LEDGER_KIND_PURGE, 10);
    check_kind(LEDGER_KIND_ADJUSTMENT, 10);
}

static void key_caches_equal_the_store(void **state)
{
    (void)state;
    check_kind(LEDGER_KIND_PENDING, 10);
    check_kind(LEDGER_KIND_DISABLED, 10);
}

static void put_level(struct ledger *ledger, struct stock_key level, bool is_retired)
{
    struct ledger_key key;
    struct buffer *value = ledger_encode_buffer(ledger);
    stock_record_encode(value, &(struct stock_record){.version = 1, .retired = is_retired});
    ledger_overwrite(ledger, ledger_key_stock(&key, level), buffer_bytes(value));
}

static bool are_stored_levels_retired(struct ledger *ledger, struct bytes sku)
{
    bool has_retired = false;
    for (uint32_t warehouse = 1; warehouse <= 3; warehouse++) {
        struct ledger_key key;
        struct bytes value;
        struct stock_record stock;
        if (ledger_get(ledger, ledger_key_stock(&key, (struct stock_key){sku, warehouse}),
                       &value)) {
            assert_true(stock_record_decode(value, &stock, &ledger->error));
            if (!stock.retired) {
                return false;
            }
            has_retired = true;
        }
    }
    return has_retired;
}

static void the_gap_hides_no_stock_level(void **)
{
    static const char *const skus[] = {"A", "AA", "B", "C", "D"};
    struct random random = {0};
    struct fixture fixture;
    fixture_open(&fixture);
    struct ledger *ledger = fixture.ledger;
    ledger_set_savepoint(ledger);
    for (int step = 0; step < 50000; step++) {
        struct bytes sku = bytes_of_string(skus[random_next(&random) % 5]);
        uint64_t action = random_next(&random) % 20;
        if (action < 6) {
            put_level(ledger, (struct stock_key){sku, 1 + (uint32_t)action % 3},
                      random_next(&random) % 3 != 0);
        } else if (action < 19) {
            assert_int_equal(ledger_is_retired_everywhere(ledger, sku),
                             are_stored_levels_retired(ledger, sku));
        } else {
            ledger_roll_back(ledger);
            ledger_set_savepoint(ledger);
        }
    }
    ledger_roll_back(ledger);
    fixture_close(&fixture);
}

static void new_skus_in_key_order_need_one_scan(void **)
{
    struct fixture fixture;
    fixture_open(&fixture);
    struct ledger *ledger = fixture.ledger;
    ledger_set_savepoint(ledger);
    assert_false(ledger_is_retired_everywhere(ledger, BYTES_LITERAL("A")));
    const struct store_ops *ops = ledger->store.ops;
    struct store_ops without_scan = *ops;
    without_scan.scan = nullptr;
    ledger->store.ops = &without_scan;
    for (const char *sku = "ABC"; *sku != '\0'; sku++) {
        for (uint32_t warehouse = 2; warehouse <= 4; warehouse++) {
            assert_false(ledger_is_retired_everywhere(ledger, bytes_of(sku, 1)));
            put_level(ledger, (struct stock_key){bytes_of(sku, 1), warehouse}, false);
        }
    }
    ledger->store.ops = ops;
    ledger_roll_back(ledger);
    fixture_close(&fixture);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(queues_hide_no_record),
        cmocka_unit_test(key_caches_equal_the_store),
        cmocka_unit_test(the_gap_hides_no_stock_level),
        cmocka_unit_test(new_skus_in_key_order_need_one_scan),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
