/*
 * test_record_cache.c - each key has one slot, whose address and contents last until the cache is
 * cleared.
 */
#include "../cmocka_with_headers.h"
#include "records/record_cache.h"

enum { KEYS = 20000 }; /* far more than one block holds */

static struct cache_entry entry_of(struct record_cache *cache, enum ledger_kind kind,
                                   uint64_t number)
{
    struct ledger_key key;
    ledger_key_of(&key, kind, bytes_of(&number, sizeof number));
    return record_cache_entry(cache, &key, sizeof(uint64_t));
}

static void each_key_keeps_its_slot(void **state)
{
    static uint64_t *slots[KEYS];
    struct record_cache cache = {0};
    (void)state;
    for (uint64_t i = 0; i < KEYS; i++) {
        struct cache_entry entry = entry_of(&cache, LEDGER_KIND_ORDER, i);
        assert_true(entry.is_new);
        slots[i] = entry.slot;
        *slots[i] = i;
    }
    for (uint64_t i = 0; i < KEYS; i++) {
        struct cache_entry entry = entry_of(&cache, LEDGER_KIND_ORDER, i);
        assert_false(entry.is_new);
        assert_ptr_equal(entry.slot, slots[i]);
        assert_int_equal(*slots[i], i);
        assert_true(bytes_equal(ledger_key_bytes(entry.key), bytes_of(&i, sizeof i)));
    }
    assert_true(entry_of(&cache, LEDGER_KIND_COUNT, 0).is_new);
    record_cache_free(&cache);
}

static void clearing_forgets_the_slots_and_reuses_their_memory(void **state)
{
    struct record_cache cache = {0};
    (void)state;
    record_cache_clear(&cache);
    uint64_t *first = entry_of(&cache, LEDGER_KIND_ORDER, 0).slot;
    *first = 7;
    for (uint64_t i = 1; i < KEYS; i++) {
        entry_of(&cache, LEDGER_KIND_ORDER, i);
    }
    record_cache_clear(&cache);
    struct cache_entry entry = entry_of(&cache, LEDGER_KIND_ORDER, 0);
    assert_true(entry.is_new);
    assert_ptr_equal(entry.slot, first);
    assert_int_equal(*first, 0);
    record_cache_free(&cache);
}

static void a_record_may_be_larger_than_a_block(void **state)
{
    static uint8_t large[1 << 20];
    struct record_cache cache = {0};
    (void)state;
    memset(large, 'x', sizeof large);
    struct bytes before = record_cache_copy(&cache, BYTES_LITERAL("before"));
    struct bytes copy = record_cache_copy(&cache, bytes_of(large, sizeof large));
    struct bytes after = record_cache_copy(&cache, BYTES_LITERAL("after"));
    assert_true(bytes_equal(before, BYTES_LITERAL("before")));
    assert_true(bytes_equal(copy, bytes_of(large, sizeof large)));
    assert_true(bytes_equal(after, BYTES_LITERAL("after")));
    record_cache_free(&cache);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_key_keeps_its_slot),
        cmocka_unit_test(clearing_forgets_the_slots_and_reuses_their_memory),
        cmocka_unit_test(a_record_may_be_larger_than_a_block),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
