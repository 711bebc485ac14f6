/*
 * test_hot_records.c - what is shown is the newest, whatever was forgotten in between.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdio.h>
#include <string.h>

#include "state/hot_index.h"
#include "state/hot_records.h"

enum { IDS = 500, CACHE_BYTES = 40 << 10 };

static uint64_t next_random(uint64_t *state)
{
    *state = *state * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
    return *state >> 33;
}

static struct overlay_key key_of(char text[16], uint8_t kind, uint64_t id)
{
    return overlay_key_of(kind, bytes_of(text, (size_t)snprintf(text, 16, "%03u", (unsigned)id)));
}

static void test_against_an_array(void **state)
{
    (void)state;
    static uint64_t stored[IDS]; /* 0: absent */
    struct hot_records *hot = hot_records_new('S', CACHE_BYTES);
    struct overlay *changes = overlay_new(0);
    uint64_t random = 1;
    uint64_t shown = 0;
    uint64_t unknown = 0;
    char text[16];
    for (uint64_t step = 1; step < 200000; step++) {
        /* Some are asked for all the time. */
        uint64_t id = next_random(&random) % (next_random(&random) % 2 == 0 ? 20 : IDS);
        const struct overlay_key key = key_of(text, 'S', id);
        struct bytes value;
        enum overlay_found found = hot_records_find(hot, &key, &value);
        if (found == OVERLAY_UNCHANGED) {
            unknown++;
            if (stored[id] != 0) {
                hot_records_put(hot, &key, bytes_of(&stored[id], sizeof stored[id]));
            }
        } else {
            shown++;
            assert_int_equal(found, stored[id] != 0 ? OVERLAY_PUT : OVERLAY_REMOVED);
            assert_true(found == OVERLAY_REMOVED ||
                        memcmp(value.data, &stored[id], sizeof stored[id]) == 0);
        }
        if (step % 3 == 0) {
            stored[id] = next_random(&random) % 5 == 0 ? 0 : step;
            if (stored[id] == 0) {
                overlay_remove(changes, &key);
            } else {
                overlay_put(changes, &key, bytes_of(&stored[id], sizeof stored[id]));
            }
            hot_records_commit(hot, changes);
            overlay_reset(changes);
        }
    }
    assert_true(shown > 100000); /* it is worth something, */
    assert_true(unknown > 1000); /* and forgets */
    overlay_free(changes);
    hot_records_free(hot);
}

static void test_other_kinds_are_ignored(void **state)
{
    (void)state;
    struct hot_records *hot = hot_records_new('S', CACHE_BYTES);
    struct overlay *changes = overlay_new(0);
    char text[16];
    const struct overlay_key order = key_of(text, 'O', 1);
    struct bytes value;
    overlay_put(changes, &order, BYTES_LITERAL("x"));
    hot_records_commit(hot, changes);
    hot_records_put(hot, &order, BYTES_LITERAL("x"));
    assert_int_equal(hot_records_find(hot, &order, &value), OVERLAY_UNCHANGED);
    overlay_free(changes);
    hot_records_free(hot);
}

/* A program may ask for every stock there is while nothing is committed. */
static void test_reads_alone_take_no_more_memory(void **state)
{
    (void)state;
    struct hot_records *hot = hot_records_new('S', CACHE_BYTES);
    char text[16];
    struct bytes value;
    for (uint64_t id = 0; id < 9000; id++) {
        const struct overlay_key key = key_of(text, 'S', id);
        hot_records_put(hot, &key, BYTES_LITERAL("x"));
        assert_int_equal(hot_records_find(hot, &key, &value), OVERLAY_PUT);
    }
    const struct overlay_key first = key_of(text, 'S', 0);
    assert_int_equal(hot_records_find(hot, &first, &value), OVERLAY_UNCHANGED);
    hot_records_free(hot);
}

static void test_a_large_cache_starts_small_and_stays_within_its_size(void **state)
{
    (void)state;
    enum { RECORDS = 60000, KEPT = 40000 };
    static uint64_t record[256];
    const size_t bytes = 96u << 20;
    struct hot_records *hot = hot_records_new('S', bytes);
    struct overlay *changes = overlay_new(0);
    char text[16];
    struct bytes value;
    assert_true(hot_records_bytes(hot) < 1u << 20);
    for (uint64_t id = 0; id < RECORDS; id++) {
        const struct overlay_key key = key_of(text, 'S', id);
        record[0] = id;
        overlay_put(changes, &key, bytes_of(record, sizeof record));
        if (id % 100 == 99) {
            hot_records_commit(hot, changes);
            overlay_reset(changes);
        }
    }
    for (uint64_t id = 0; id < RECORDS; id++) {
        const struct overlay_key key = key_of(text, 'S', id);
        if (hot_records_find(hot, &key, &value) == OVERLAY_PUT) {
            assert_memory_equal(value.data, &id, sizeof id);
        } else {
            assert_true(id < RECORDS - KEPT);
        }
    }
    assert_in_range(hot_records_bytes(hot), bytes / 2, bytes);
    overlay_free(changes);
    hot_records_free(hot);
}

/* Values grow and shrink, also beyond the size that is cached, while the ring turns many times. */
static void test_values_of_changing_size_are_never_stale(void **state)
{
    (void)state;
    enum { KEYS = 3000 };
    static uint8_t pattern[20000];
    static struct bytes stored[KEYS];
    struct hot_records *hot = hot_records_new('S', 200u << 10);
    uint64_t random = 1;
    size_t hits = 0;
    char text[16];
    for (size_t i = 0; i < sizeof pattern; i++) {
        pattern[i] = (uint8_t)next_random(&random);
    }
    for (size_t step = 0; step < 400000; step++) {
        uint64_t id = next_random(&random) % KEYS;
        const struct overlay_key key = key_of(text, 'S', id);
        struct bytes value;
        if (step % 2 == 0) {
            size_t limit = step / 50000 % 2 == 0 ? 30 : step % 200 == 0 ? 10000 : 200;
            stored[id] = bytes_of(pattern + step % 10000, next_random(&random) % limit);
            hot_records_put(hot, &key, stored[id]);
        } else if (hot_records_find(hot, &key, &value) != OVERLAY_UNCHANGED) {
            assert_true(bytes_equal(value, stored[id]));
            hits++;
        }
    }
    assert_in_range(hits, 50000, 150000);
    hot_records_free(hot);
}

static void test_used_records_survive_a_scan(void **state)
{
    (void)state;
    enum { SIZE = 1 << 20, POPULAR = 100, SCANNED = 100000 };
    static const uint8_t record[110];
    struct hot_records *hot = hot_records_new('S', SIZE);
    char text[16];
    struct bytes value;
    for (uint64_t id = 0; id < SCANNED; id++) {
        struct overlay_key key = key_of(text, 'S', id);
        if (id < POPULAR || id > SCANNED / 2) {
            hot_records_put(hot, &key, bytes_of(record, sizeof record));
        } else {
            hot_records_put_absent(hot, &key);
        }
        key = key_of(text, 'S', id % POPULAR);
        assert_int_equal(hot_records_find(hot, &key, &value), OVERLAY_PUT);
    }
    size_t cached = 0;
    for (uint64_t id = 0; id < SCANNED; id++) {
        const struct overlay_key key = key_of(text, 'S', id);
        cached += hot_records_find(hot, &key, &value) == OVERLAY_PUT;
    }
    assert_true(SIZE / cached < sizeof record + 45);
    hot_records_free(hot);
}

static void test_a_full_index_reports_what_it_evicts(void **state)
{
    (void)state;
    enum { POSITIONS = 5000, SIZE = 8000 };
    static bool is_evicted[POSITIONS];
    struct hot_index *index = hot_index_new(SIZE);
    char text[16];
    for (uint64_t position = 1; position < POSITIONS; position++) {
        is_evicted[hot_index_add(index, key_of(text, 'S', position).hash, position)] = true;
    }
    for (uint64_t position = 1; position < POSITIONS; position++) {
        struct hot_search search = hot_index_search(index, key_of(text, 'S', position).hash);
        assert_int_equal(hot_search_next(&search) != position, is_evicted[position]);
    }
    assert_int_equal(hot_index_bytes(index), SIZE);
    hot_index_free(index);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_against_an_array),
        cmocka_unit_test(test_values_of_changing_size_are_never_stale),
        cmocka_unit_test(test_used_records_survive_a_scan),
        cmocka_unit_test(test_a_full_index_reports_what_it_evicts),
        cmocka_unit_test(test_other_kinds_are_ignored),
        cmocka_unit_test(test_reads_alone_take_no_more_memory),
        cmocka_unit_test(test_a_large_cache_starts_small_and_stays_within_its_size),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
