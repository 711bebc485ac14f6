/*
 * test_overlay.c - the overlay against a plain list of what was put.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdio.h>
#include <stdlib.h>

#include "state/overlay.h"

#define KEPT_BYTES (8u << 20)

static struct bytes key_of(char *text, size_t size, uint64_t id)
{
    return bytes_of(text, (size_t)snprintf(text, size, "key-%06u", (unsigned)id));
}

static uint64_t next_random(uint64_t *state)
{
    *state = *state * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
    return *state >> 33;
}

static void put(struct overlay *overlay, uint8_t kind, struct bytes key, struct bytes value)
{
    const struct overlay_key hashed = overlay_key_of(kind, key);
    overlay_put(overlay, &hashed, value);
}

static void drop(struct overlay *overlay, uint8_t kind, struct bytes key)
{
    const struct overlay_key hashed = overlay_key_of(kind, key);
    overlay_remove(overlay, &hashed);
}

static enum overlay_found find(const struct overlay *overlay, uint8_t kind, struct bytes key,
                               uint32_t epoch, struct bytes *value)
{
    const struct overlay_key hashed = overlay_key_of(kind, key);
    return overlay_find(overlay, &hashed, epoch, value);
}

static void expect(const struct overlay *overlay, uint8_t kind, struct bytes key, uint32_t epoch,
                   struct bytes expected)
{
    struct bytes value;
    assert_int_equal(find(overlay, kind, key, epoch, &value), OVERLAY_PUT);
    assert_true(bytes_equal(value, expected));
}

static void test_empty(void **state)
{
    (void)state;
    struct overlay *overlay = overlay_new(KEPT_BYTES);
    const struct overlay_range all = {.kind = 'S', .epoch = OVERLAY_NEWEST};
    struct overlay_record record;
    struct bytes value;
    assert_int_equal(find(overlay, 'S', BYTES_LITERAL("x"), OVERLAY_NEWEST, &value),
                     OVERLAY_UNCHANGED);
    assert_int_equal(overlay_count(overlay), 0);
    assert_int_equal(overlay_fetch(overlay, &all, &record, 1), 0);
    overlay_reset(overlay);
    overlay_free(overlay);
}

static void test_kinds_and_keys_are_apart(void **state)
{
    (void)state;
    struct overlay *overlay = overlay_new(KEPT_BYTES);
    struct bytes value;
    put(overlay, 'S', BYTES_LITERAL("a"), BYTES_LITERAL("1"));
    put(overlay, 'O', BYTES_LITERAL("a"), BYTES_LITERAL("2"));
    put(overlay, 'S', BYTES_LITERAL("a\0"), BYTES_LITERAL("3"));
    put(overlay, 'S', BYTES_LITERAL(""), BYTES_LITERAL(""));
    assert_int_equal(overlay_count(overlay), 4);
    expect(overlay, 'S', BYTES_LITERAL("a"), OVERLAY_NEWEST, BYTES_LITERAL("1"));
    expect(overlay, 'O', BYTES_LITERAL("a"), OVERLAY_NEWEST, BYTES_LITERAL("2"));
    expect(overlay, 'S', BYTES_LITERAL("a\0"), OVERLAY_NEWEST, BYTES_LITERAL("3"));
    expect(overlay, 'S', BYTES_LITERAL(""), OVERLAY_NEWEST, BYTES_LITERAL(""));
    assert_int_equal(find(overlay, 'O', BYTES_LITERAL(""), OVERLAY_NEWEST, &value),
                     OVERLAY_UNCHANGED);
    assert_int_equal(find(overlay, 'H', BYTES_LITERAL("a"), OVERLAY_NEWEST, &value),
                     OVERLAY_UNCHANGED);
    overlay_free(overlay);
}

/* Views of the overlay itself may be put into it. */
static void test_put_of_own_views(void **state)
{
    (void)state;
    struct overlay *overlay = overlay_new(KEPT_BYTES);
    struct bytes value;
    put(overlay, 'S', BYTES_LITERAL("a"), BYTES_LITERAL("0123456789"));
    find(overlay, 'S', BYTES_LITERAL("a"), OVERLAY_NEWEST, &value);
    put(overlay, 'S', BYTES_LITERAL("a"), bytes_of(value.data + 2, 5));
    expect(overlay, 'S', BYTES_LITERAL("a"), OVERLAY_NEWEST, BYTES_LITERAL("23456"));
    find(overlay, 'S', BYTES_LITERAL("a"), OVERLAY_NEWEST, &value);
    put(overlay, 'O', value, value);
    expect(overlay, 'O', BYTES_LITERAL("23456"), OVERLAY_NEWEST, BYTES_LITERAL("23456"));
    overlay_free(overlay);
}

static void test_epochs_stay_readable(void **state)
{
    (void)state;
    struct overlay *overlay = overlay_new(KEPT_BYTES);
    const struct bytes a = BYTES_LITERAL("a");
    const struct bytes b = BYTES_LITERAL("b");
    struct bytes value;
    put(overlay, 'S', a, BYTES_LITERAL("first"));
    uint32_t first = overlay_freeze(overlay);
    expect(overlay, 'S', a, first, BYTES_LITERAL("first"));
    put(overlay, 'S', a, BYTES_LITERAL("2nd"));
    put(overlay, 'S', b, BYTES_LITERAL("2nd"));
    uint32_t second = overlay_freeze(overlay);
    uint32_t third = overlay_freeze(overlay); /* nothing has changed */
    drop(overlay, 'S', a);
    put(overlay, 'S', b, BYTES_LITERAL("newest"));
    put(overlay, 'S', b, BYTES_LITERAL("newer"));
    expect(overlay, 'S', a, first, BYTES_LITERAL("first"));
    assert_int_equal(find(overlay, 'S', b, first, &value), OVERLAY_UNCHANGED);
    expect(overlay, 'S', a, second, BYTES_LITERAL("2nd"));
    expect(overlay, 'S', b, third, BYTES_LITERAL("2nd"));
    assert_int_equal(find(overlay, 'S', a, OVERLAY_NEWEST, &value), OVERLAY_REMOVED);
    expect(overlay, 'S', b, OVERLAY_NEWEST, BYTES_LITERAL("newer"));

    struct overlay_record records[3];
    struct overlay_range range = {.kind = 'S', .epoch = first};
    assert_int_equal(overlay_fetch(overlay, &range, records, 3), 1);
    assert_true(bytes_equal(records[0].value, BYTES_LITERAL("first")));
    range.epoch = third;
    range.since_epoch = second;
    assert_int_equal(overlay_fetch(overlay, &range, records, 3), 0);
    range.epoch = OVERLAY_NEWEST;
    assert_int_equal(overlay_fetch(overlay, &range, records, 3), 2);
    assert_true(records[0].removed);
    overlay_free(overlay);
}

/* ---- against a plain list ---- */

enum { IDS = 20000, EPOCHS = 4 };

struct expected {
    uint64_t stamps[IDS]; /* 0: unchanged */
    bool removed[IDS];
};

static struct bytes value_of(uint8_t *data, uint64_t stamp)
{
    size_t len = stamp * 7919 % 50;
    for (size_t i = 0; i < len; i++) {
        data[i] = (uint8_t)(stamp * 31 + i);
    }
    return bytes_of(data, len);
}

static void check_record(const struct expected *expected, uint64_t id,
                         const struct overlay_record *record)
{
    char text[32];
    uint8_t data[50];
    assert_int_equal(record->kind_and_key.data[0], 'S');
    assert_true(bytes_equal(bytes_of(record->kind_and_key.data + 1, record->kind_and_key.len - 1),
                            key_of(text, sizeof text, id)));
    assert_int_equal(record->removed, expected->removed[id]);
    assert_true(record->removed ||
                bytes_equal(record->value, value_of(data, expected->stamps[id])));
}

/* A part of the keys, fetched in pieces that begin where the last one ended, in either order. */
static void check_range(struct overlay *overlay, const struct expected *expected, uint32_t epoch,
                        uint64_t *random)
{
    enum { MOST = 40 };
    char from[32];
    char to[32];
    uint64_t first = next_random(random) % IDS;
    uint64_t end = first + next_random(random) % (IDS + 1 - first);
    struct overlay_range range = {
        .kind = 'S',
        .from = key_of(from, sizeof from, first),
        .to = key_of(to, sizeof to, end),
        .back = next_random(random) % 2 == 0,
        .epoch = epoch,
    };
    struct overlay_record records[MOST];
    size_t limit = 1 + next_random(random) % MOST;
    size_t count;
    do {
        count = overlay_fetch(overlay, &range, records, limit);
        for (size_t i = 0; i < count; i++) {
            while (expected->stamps[range.back ? end - 1 : first] == 0) {
                range.back ? end-- : first++;
                assert_true(first < end);
            }
            check_record(expected, range.back ? --end : first++, &records[i]);
        }
        if (count > 0) {
            struct bytes last = records[count - 1].kind_and_key;
            *(range.back ? &range.to : &range.from) = bytes_of(last.data + 1, last.len - 1);
            range.after_from = !range.back;
        }
    } while (count == limit);
    for (; first < end; first++) {
        assert_int_equal(expected->stamps[first], 0);
    }
}

static void change_some(struct overlay *overlay, struct expected *expected, uint64_t *stamp,
                        uint64_t *random, uint64_t changes)
{
    char text[32];
    uint8_t data[50];
    uint64_t in_order = next_random(random) % IDS;
    for (uint64_t i = 0; i < changes; i++) {
        /* Keys come at random, or one after the other. */
        uint64_t id = changes % 2 == 0 ? next_random(random) % IDS : (in_order + i) % IDS;
        struct bytes key = key_of(text, sizeof text, id);
        expected->removed[id] = next_random(random) % 4 == 0;
        expected->stamps[id] = ++*stamp;
        if (expected->removed[id]) {
            drop(overlay, 'S', key);
        } else {
            put(overlay, 'S', key, value_of(data, *stamp));
        }
    }
}

static void test_against_a_list(void **state)
{
    (void)state;
    static struct expected expected[EPOCHS];
    struct overlay *overlay = overlay_new(KEPT_BYTES);
    uint64_t random = 5;
    uint64_t stamp = 0;
    for (int round = 0; round < 12; round++) {
        uint32_t numbers[EPOCHS];
        memset(&expected[0], 0, sizeof expected[0]);
        for (int epoch = 0; epoch < EPOCHS; epoch++) {
            if (epoch > 0) {
                expected[epoch] = expected[epoch - 1];
            }
            for (int part = 0; part < 5; part++) {
                change_some(overlay, &expected[epoch], &stamp, &random,
                            next_random(&random) % (round % 2 == 0 ? 100 : 9000));
                for (int seen = 0; seen < epoch; seen++) {
                    check_range(overlay, &expected[seen], numbers[seen], &random);
                }
                check_range(overlay, &expected[epoch], OVERLAY_NEWEST, &random);
            }
            numbers[epoch] = overlay_freeze(overlay);
        }
        overlay_reset(overlay);
        assert_int_equal(overlay_count(overlay), 0);
    }
    overlay_free(overlay);
}

static void test_take_over(void **state)
{
    (void)state;
    static struct expected expected;
    struct overlay *memtables = overlay_new(KEPT_BYTES);
    struct overlay *pending = overlay_new(0);
    uint64_t random = 9;
    uint64_t stamp = 0;
    for (int round = 0; round < 50; round++) {
        change_some(pending, &expected, &stamp, &random, next_random(&random) % 2000);
        overlay_merge(memtables, pending);
        overlay_reset(pending);
        check_range(memtables, &expected, OVERLAY_NEWEST, &random);
    }
    overlay_free(pending);
    overlay_free(memtables);
}

/* Epochs are numbered, and an idle node may be read for years. */
static void test_reads_use_up_no_epochs(void **state)
{
    (void)state;
    struct overlay *overlay = overlay_new(0);
    const struct overlay_key key = overlay_key_of('S', BYTES_LITERAL("a"));
    struct bytes value;
    overlay_put(overlay, &key, BYTES_LITERAL("1"));
    uint32_t first = overlay_freeze(overlay);
    assert_int_equal(overlay_freeze(overlay), first);
    overlay_put(overlay, &key, BYTES_LITERAL("2"));
    assert_int_equal(overlay_freeze(overlay), first + 1);
    assert_int_equal(overlay_find(overlay, &key, first, &value), OVERLAY_PUT);
    assert_true(bytes_equal(value, BYTES_LITERAL("1")));
    overlay_free(overlay);
}

/* More than are ever sorted apart, and nobody asks for their order before. */
static void test_many_keys_in_no_order(void **state)
{
    (void)state;
    enum { MANY = 300000, FETCHED = 1000 };
    static struct overlay_record records[FETCHED];
    struct overlay *overlay = overlay_new_large(64u << 20);
    uint64_t random = 3;
    for (size_t i = 0; i < MANY; i++) {
        uint64_t number = next_random(&random);
        const struct overlay_key key = overlay_key_of('S', bytes_of(&number, sizeof number));
        overlay_put(overlay, &key, BYTES_LITERAL("1"));
    }
    struct overlay_range range = {.kind = 'S', .epoch = OVERLAY_NEWEST};
    struct bytes last = {NULL, 0};
    size_t seen = 0;
    size_t count;
    while ((count = overlay_fetch(overlay, &range, records, FETCHED)) > 0) {
        for (size_t i = 0; i < count; i++) {
            assert_true(bytes_compare(records[i].kind_and_key, last) > 0);
            last = records[i].kind_and_key;
        }
        seen += count;
        range.from = bytes_of(last.data + 1, last.len - 1);
        range.after_from = true;
    }
    assert_int_equal(seen, overlay_count(overlay));
    overlay_free(overlay);
}

/* Whoever holds a lock meanwhile does not pass a whole table for one record. */
static void test_a_fetch_in_pieces(void **state)
{
    (void)state;
    enum { MANY = 10 * OVERLAY_MAX_SKIPPED };
    struct overlay *overlay = overlay_new(0);
    char text[16];
    for (unsigned i = 0; i < MANY; i++) {
        snprintf(text, sizeof text, "%06u", i);
        const struct overlay_key key = overlay_key_of('S', bytes_of_string(text));
        overlay_put(overlay, &key, BYTES_LITERAL("1"));
    }
    uint32_t epoch = overlay_freeze(overlay);
    const struct overlay_key middle = overlay_key_of('S', BYTES_LITERAL("005000"));
    overlay_put(overlay, &middle, BYTES_LITERAL("2"));
    for (unsigned back = 0; back < 2; back++) {
        struct overlay_range range = {
            .kind = 'S', .since_epoch = epoch, .epoch = OVERLAY_NEWEST, .back = back};
        struct overlay_record records[4];
        assert_int_equal(overlay_fetch(overlay, &range, records, 4), 1);
        size_t count = 0;
        size_t pieces = 0;
        bool more = true;
        while (more) {
            count += overlay_fetch_some(overlay, &range, records + count, 4 - count, &more);
            pieces++;
        }
        assert_int_equal(count, 1);
        assert_true(bytes_equal(records[0].value, BYTES_LITERAL("2")));
        assert_in_range(pieces, 10, 11);
    }
    overlay_free(overlay);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_empty),
        cmocka_unit_test(test_kinds_and_keys_are_apart),
        cmocka_unit_test(test_put_of_own_views),
        cmocka_unit_test(test_epochs_stay_readable),
        cmocka_unit_test(test_against_a_list),
        cmocka_unit_test(test_take_over),
        cmocka_unit_test(test_reads_use_up_no_epochs),
        cmocka_unit_test(test_many_keys_in_no_order),
        cmocka_unit_test(test_a_fetch_in_pieces),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
