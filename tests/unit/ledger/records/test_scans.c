/*
 * test_scans.c - whatever was written, rolled back or scanned before, ledger_scan visits the same
 * keys as the store. This covers the heads of the queues and the key caches.
 */
#include "../fixture.h"

#include "base/codec.h"
#include "base/random.h"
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

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(queues_hide_no_record),
        cmocka_unit_test(key_caches_equal_the_store),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
