/* test_sequential_gets.c - gets in key order return the current records, from sequential reads. */
#include "state_fixture.h"

#include <rocksdb/c.h>

enum { KEYS = 6000, SERIES = 5 };

/* An import's tag has eight bytes. */
static const struct {
    enum ledger_kind kind;
    const char *prefix;
} series[SERIES] = {{LEDGER_KIND_STOCK, ""},
                    {LEDGER_KIND_ITEM, ""},
                    {LEDGER_KIND_IMPORT, "import-1"},
                    {LEDGER_KIND_IMPORT, "import-2"},
                    {LEDGER_KIND_HISTORY, ""}};

static const char *key_of(int which, int number)
{
    static char key[32];
    snprintf(key, sizeof key, "%ssku-%05d", series[which].prefix, number);
    return key;
}

/* Returns NULL for a record that the files do not have at first. */
static const char *value_of(int which, int number)
{
    return number % (which + 2) != 0 ? key_of(which, number) : NULL;
}

static struct state_db *reopen(struct state_db *db)
{
    must_commit(db, state_db_applied_index(db) + 1);
    must_close(db);
    return must_open();
}

static struct state_db *open_cold(void)
{
    struct state_db *db = must_open();
    put(state_db_store(db), LEDGER_KIND_IMPORT, "import-1", "header");
    for (int which = 0; which < SERIES; which++) {
        for (int i = 0; i < KEYS; i++) {
            if (value_of(which, i) != NULL) {
                put(state_db_store(db), series[which].kind, key_of(which, i), value_of(which, i));
            }
        }
    }
    return reopen(db);
}

static void expect_original(struct ledger_store store, int first, int end, int step)
{
    for (int i = first; i != end; i += step) {
        expect(store, LEDGER_KIND_IMPORT, "import-1", "header");
        expect(store, LEDGER_KIND_IMPORT, "import-2", NULL);
        for (int which = 0; which < SERIES; which++) {
            expect(store, series[which].kind, key_of(which, i), value_of(which, i));
        }
    }
}

/* Returns how many bytes RocksDB's gets returned for all keys in one direction. */
static uint64_t bytes_from_gets(struct state_db *db, int first, int end, int step)
{
    struct state_db_view *view = state_db_view_open(db);
    rocksdb_perfcontext_t *counters = rocksdb_perfcontext_create();
    rocksdb_set_perf_level(rocksdb_enable_count);
    rocksdb_perfcontext_reset(counters);
    expect_original(state_db_view_store(view), first, end, step);
    uint64_t bytes = rocksdb_perfcontext_metric(counters, rocksdb_get_read_bytes);
    rocksdb_perfcontext_destroy(counters);
    state_db_view_close(view);
    return bytes;
}

static void test_ascending_keys_need_few_gets(void **state)
{
    (void)state;
    struct state_db *db = open_cold();
    assert_true(10 * bytes_from_gets(db, 0, KEYS, 1) < bytes_from_gets(db, KEYS - 1, -1, -1));
    expect_original(state_db_store(db), KEYS / 2, KEYS, 1);
    expect_original(state_db_store(db), KEYS - 1, -1, -1);
    must_close(db);
}

static void test_changes_within_a_window_are_seen_after_their_flush(void **state)
{
    (void)state;
    struct state_db *db = open_cold();
    struct ledger_store store = state_db_store(db);
    struct state_db_view *before = state_db_view_open(db);
    expect_original(store, 0, 500, 1);
    for (int which = 0; which < SERIES; which++) {
        put(store, series[which].kind, key_of(which, 600), "added");
        drop(store, series[which].kind, key_of(which, 601));
    }
    /* Each commit fills a memtable, so the first one has to be dropped. */
    for (uint64_t index = 2; index < 10; index++) {
        for (int i = 0; i < KEYS; i++) {
            put(store, LEDGER_KIND_ORDER, key_of(0, i), "filler");
        }
        must_commit(db, index);
        for (int which = 0; which < SERIES; which++) {
            expect(store, series[which].kind, key_of(which, 600), "added");
            expect(store, series[which].kind, key_of(which, 601), NULL);
        }
    }
    expect_original(state_db_view_store(before), 0, 1000, 1);
    state_db_view_close(before);
    must_close(db);
}

static void test_records_after_many_tombstones_are_found(void **state)
{
    (void)state;
    struct state_db *db = open_cold();
    for (int i = 1000; i < 4000; i++) {
        drop(state_db_store(db), LEDGER_KIND_STOCK, key_of(0, i));
    }
    db = reopen(db);
    for (int i = 0; i < KEYS; i++) {
        expect(state_db_store(db), LEDGER_KIND_STOCK, key_of(0, i),
               i >= 1000 && i < 4000 ? NULL : value_of(0, i));
    }
    must_close(db);
}

static void test_a_sorted_prefetch_needs_no_threads(void **state)
{
    (void)state;
    struct state_db *db = open_cold();
    expect_original(state_db_store(db), 0, 500, 1);
    must_commit(db, 2);
    uint64_t misses = state_db_stock_misses(db);
    for (int i = 500; i < KEYS; i++) {
        state_db_prefetch_add(db, bytes_of_string(key_of(0, i)));
    }
    assert_int_equal(state_db_prefetch_begin(db, STATE_BATCH_ENTRY), 0);
    expect_original(state_db_store(db), 500, KEYS, 1);
    must_commit(db, 3);
    assert_int_equal(state_db_stock_misses(db), misses);
    must_close(db);
}

/* Reads the lots of each SKU as a report does, and returns how many bytes RocksDB's gets returned.
 */
static uint64_t bytes_from_lots(struct ledger_store store, bool is_writing)
{
    rocksdb_perfcontext_t *counters = rocksdb_perfcontext_create();
    rocksdb_set_perf_level(rocksdb_enable_count);
    rocksdb_perfcontext_reset(counters);
    for (int i = 0; i < KEYS; i++) {
        for (const char *lot = "1CAB"; *lot != '\0'; lot++) {
            char text[32];
            int len = snprintf(text, sizeof text, "%s%c%c", key_of(0, i), 0, *lot);
            struct bytes key = bytes_of(text, (size_t)len);
            enum ledger_kind kind = *lot == '1' ? LEDGER_KIND_LOT_TABLE : LEDGER_KIND_LOT;
            struct bytes value;
            if (is_writing) {
                assert_true(*lot == 'B' || store.ops->put(store.store, kind, key, key, &error));
                continue;
            }
            assert_int_equal(store.ops->get(store.store, kind, key, &value, &error),
                             *lot == 'B' ? STORE_ABSENT : STORE_FOUND);
            assert_true(*lot == 'B' || bytes_equal(value, key));
        }
    }
    uint64_t bytes = rocksdb_perfcontext_metric(counters, rocksdb_get_read_bytes);
    rocksdb_perfcontext_destroy(counters);
    return bytes;
}

static void test_the_lots_of_ascending_skus_need_few_gets_in_a_view(void **state)
{
    (void)state;
    struct state_db *db = must_open();
    bytes_from_lots(state_db_store(db), true);
    db = reopen(db);
    struct state_db_view *view = state_db_view_open(db);
    assert_true(10 * bytes_from_lots(state_db_view_store(view), false) <
                bytes_from_lots(state_db_store(db), false));
    state_db_view_close(view);
    must_close(db);
}

static struct bytes count_line_key(char key[32], char count, int number)
{
    memset(key, 0, 13);
    key[12] = count;
    return bytes_of(key, 13 + (size_t)snprintf(key + 13, 32 - 13, "sku-%05d", number));
}

/* The lines of an earlier count and the count's own record put the lines within a file's range. */
static void test_the_lines_of_a_new_count_need_few_gets_in_any_order(void **)
{
    char key[32];
    struct bytes value;
    struct state_db *db = must_open();
    struct ledger_store store = state_db_store(db);
    put(store, LEDGER_KIND_COUNT, "new", "record");
    for (int i = 0; i < KEYS; i++) {
        assert_true(store.ops->put(store.store, LEDGER_KIND_COUNT, count_line_key(key, 1, i),
                                   BYTES_LITERAL("line"), &error));
    }
    db = reopen(db);
    store = state_db_store(db);
    rocksdb_perfcontext_t *counters = rocksdb_perfcontext_create();
    rocksdb_set_perf_level(rocksdb_enable_count);
    rocksdb_perfcontext_reset(counters);
    for (int i = 0; i < KEYS; i++) {
        assert_int_equal(store.ops->get(store.store, LEDGER_KIND_COUNT,
                                        count_line_key(key, 2, i * 3709 % KEYS), &value, &error),
                         STORE_ABSENT);
    }
    assert_in_range(rocksdb_perfcontext_metric(counters, rocksdb_block_cache_hit_count), 1,
                    KEYS / 4);
    rocksdb_perfcontext_destroy(counters);
    for (int i = 0; i < KEYS; i++) {
        assert_int_equal(store.ops->get(store.store, LEDGER_KIND_COUNT,
                                        count_line_key(key, 1, i * 3709 % KEYS), &value, &error),
                         STORE_FOUND);
    }
    must_close(db);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        ON_DISK(test_ascending_keys_need_few_gets),
        ON_DISK(test_changes_within_a_window_are_seen_after_their_flush),
        ON_DISK(test_records_after_many_tombstones_are_found),
        ON_DISK(test_a_sorted_prefetch_needs_no_threads),
        ON_DISK(test_the_lots_of_ascending_skus_need_few_gets_in_a_view),
        ON_DISK(test_the_lines_of_a_new_count_need_few_gets_in_any_order),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
