/* test_tombstones.c - deleted records are compacted away, and cost little until then. */
#include "cmocka_test.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "state/compaction.h"
#include "state/flusher.h"
#include "state/state_options.h"
#include "state/state_read.h"
#include "state/throttle.h"
#include "storage/file.h"

enum { TABLE_BYTES = 32 << 20, ROWS = 10000, START_S = 1000000000, DAY_S = 86400 };

static char directory[64];
static rocksdb_options_t *options;
static struct compaction *compaction;
static rocksdb_t *db;
static struct memtables *memtables;
static struct flusher *flusher;
static struct error error;

static int set_up(void **state)
{
    (void)state;
    char *message = NULL;
    (void)snprintf(directory, sizeof directory, "/tmp/holdfast-tombstones-XXXXXX");
    assert_non_null(mkdtemp(directory));
    options = state_options_new(0, TABLE_BYTES, 1 << 20);
    compaction = compaction_new(options, 0);
    db = rocksdb_open(options, directory, &message);
    assert_null(message);
    memtables = memtables_new(TABLE_BYTES, 0, 0);
    flusher = flusher_start(db, options, directory, memtables, NULL, compaction, &error);
    compaction_suggest_if_due(compaction, db, START_S);
    return flusher == NULL;
}

static int tear_down(void **state)
{
    (void)state;
    flusher_stop(flusher);
    memtables_free(memtables);
    rocksdb_close(db);
    rocksdb_options_destroy(options);
    compaction_free(compaction);
    return !file_system_posix.remove_tree(NULL, directory, &error);
}

enum change { PUT, REMOVE };

static void commit(enum change change, uint8_t kind, int first, int count)
{
    struct overlay *changes = overlay_new(0);
    for (int i = first; i < first + count; i++) {
        char text[16];
        (void)snprintf(text, sizeof text, "%07d", i);
        const struct overlay_key key = overlay_key_of(kind, bytes_of_string(text));
        if (change == PUT) {
            overlay_put(changes, &key, bytes_of_string(text));
        } else {
            overlay_remove(changes, &key);
        }
    }
    assert_true(memtables_commit(memtables, changes, memtables_newest(memtables)->applied_index + 1,
                                 &error));
    overlay_free(changes);
}

static void flush(void)
{
    assert_true(memtables_flush(memtables, &error));
}

static uint64_t property(const char *name)
{
    uint64_t value = 0;
    assert_int_equal(rocksdb_property_int(db, name, &value), 0);
    return value;
}

/* Returns the number of level-0 files once the compactions that are due at this time have ended. */
static unsigned long compact_at(int64_t now_s)
{
    compaction_suggest_if_due(compaction, db, now_s);
    uint64_t version;
    do { /* the version changes if a compaction ends between the two other questions */
        usleep(1000);
        version = property("rocksdb.current-super-version-number");
    } while (property("rocksdb.compaction-pending") != 0 ||
             property("rocksdb.num-running-compactions") != 0 ||
             property("rocksdb.current-super-version-number") != version);
    return throttle_level0_files(db);
}

static bool count_record(void *count, struct bytes key, struct bytes value)
{
    (void)key, (void)value;
    return ++*(int *)count > 0;
}

/* Scans the files `times` times up to `to`, and returns the tombstones that RocksDB stepped over.
 */
static uint64_t scan(uint8_t kind, const char *to, int times, int expected_records)
{
    const struct memory_layers layers = {.ahead = read_ahead_new(db)};
    const struct state_range range = {.kind = kind, .to = bytes_of_string(to)};
    struct state_reader reader;
    state_reader_open(&reader, db, directory, &layers);
    rocksdb_set_perf_level(rocksdb_enable_count);
    rocksdb_perfcontext_t *counters = rocksdb_perfcontext_create();
    rocksdb_perfcontext_reset(counters);
    for (int i = 0; i < times; i++) {
        int records = 0;
        assert_true(state_reader_scan(&reader, &range, count_record, &records, &error));
        assert_int_equal(records, expected_records);
    }
    uint64_t skipped = rocksdb_perfcontext_metric(counters, rocksdb_internal_delete_skipped_count);
    rocksdb_perfcontext_destroy(counters);
    state_reader_close(&reader);
    read_ahead_free(layers.ahead);
    return skipped;
}

static void nightly_flushes_leave_no_purged_orders(void **state)
{
    (void)state;
    commit(PUT, LEDGER_KIND_ORDER, 0, 1 + ROWS); /* order 0 is never dispatched */
    flush();
    for (int day = 1; day <= 5; day++) {
        commit(REMOVE, LEDGER_KIND_ORDER, 1 + ((day - 1) * ROWS), ROWS);
        commit(PUT, LEDGER_KIND_ORDER, 1 + (day * ROWS), ROWS);
        flush();
        assert_int_equal(scan(LEDGER_KIND_ORDER, "", 1, 1 + ROWS), ROWS);
        assert_int_equal(compact_at(START_S + (day * DAY_S)), 0);
        assert_int_equal(scan(LEDGER_KIND_ORDER, "", 1, 1 + ROWS), 0);
    }
}

static void flush_small_files(int count)
{
    for (int i = 0; i < count; i++) {
        commit(PUT, LEDGER_KIND_STOCK, 0, 10);
        flush();
    }
}

static void small_files_are_compacted_at_most_once_in_an_interval(void **state)
{
    (void)state;
    flush_small_files(15); /* the first one goes straight to the last level */
    assert_int_equal(compact_at(START_S + COMPACTION_INTERVAL_S - 1), 14);
    assert_int_equal(compact_at(START_S + COMPACTION_INTERVAL_S), 0);
    flush_small_files(1);
    assert_int_equal(compact_at(START_S + (2 * COMPACTION_INTERVAL_S) - 1), 1);
    assert_int_equal(compact_at(START_S + (2 * COMPACTION_INTERVAL_S)), 0);

    /* A check that finds no file does not delay the next compaction. */
    assert_int_equal(compact_at(START_S + DAY_S), 0);
    flush_small_files(1);
    assert_int_equal(compact_at(START_S + DAY_S + 1), 0);

    /* A clock that is set back delays it by only one interval. */
    flush_small_files(1);
    assert_int_equal(compact_at(START_S), 1);
    assert_int_equal(compact_at(START_S + COMPACTION_INTERVAL_S), 0);
}

static void nodes_that_flush_together_compact_at_different_times(void **state)
{
    (void)state;
    struct compaction *own = compaction;
    rocksdb_options_t *unused = rocksdb_options_create();
    int64_t delays_s[3] = {0};
    flush_small_files(1);
    for (unsigned node = 0; node < 3; node++) {
        compaction = compaction_new(unused, node + 1);
        compact_at(START_S);
        compact_at(START_S + DAY_S);
        flush_small_files(1);
        while (compact_at(START_S + DAY_S + delays_s[node]) != 0) {
            delays_s[node] += 300;
            assert_in_range(delays_s[node], 0, COMPACTION_STAGGER_S);
        }
        compaction_free(compaction);
    }
    for (unsigned node = 0; node < 3; node++) {
        assert_true(llabs(delays_s[node] - delays_s[(node + 1) % 3]) >= 600);
    }
    compaction = own;
    rocksdb_options_destroy(unused);
}

/* Deletes a run of records that are in the last level. Returns the tombstones that remain after
 * compaction. */
static uint64_t compact_run(uint8_t kind, int count)
{
    const char *const name = "max_bytes_for_level_base";
    const char *const size = "1000000"; /* so that this small state has several levels */
    char *message = NULL;
    rocksdb_set_options(db, 1, &name, &size, &message);
    assert_null(message);
    commit(PUT, kind, 0, 20 * ROWS);
    flush();
    assert_true(property("rocksdb.base-level") < 6);
    flush_small_files(1); /* occupies the base level */
    commit(REMOVE, kind, 1, count);
    flush();
    assert_int_equal(compact_at(START_S + DAY_S), 0);
    return scan(kind, "", 1, (20 * ROWS) - count);
}

static void a_run_of_tombstones_reaches_the_last_level(void **state)
{
    (void)state;
    assert_int_equal(compact_run(LEDGER_KIND_ORDER, 32768), 0);
}

static void a_days_purge_of_best_sellers_does_not_rewrite_the_history(void **state)
{
    (void)state;
    assert_int_equal(compact_run(LEDGER_KIND_HISTORY, 13000), 13000);
}

static void reading_ahead_stops_at_the_end_of_the_scan(void **state)
{
    (void)state;
    commit(PUT, LEDGER_KIND_EXPIRY, 0, 3);
    commit(REMOVE, LEDGER_KIND_EXPIRY, 3, ROWS);
    flush();
    assert_int_equal(scan(LEDGER_KIND_EXPIRY, "0000003", 1, 3), 0);
}

static void a_scan_with_an_earlier_end_shares_the_window(void **state)
{
    (void)state;
    commit(PUT, LEDGER_KIND_EXPIRY, 0, 3);
    flush();
    struct read_ahead *ahead = read_ahead_new(db);
    struct read_ahead_cursor sweep;
    struct read_ahead_cursor poll;
    read_ahead_seek(ahead, BYTES_LITERAL("E"), BYTES_LITERAL("E9"), &sweep);
    read_ahead_seek(ahead, BYTES_LITERAL("E"), BYTES_LITERAL("E0000001"), &poll);
    assert_ptr_equal(poll.window, sweep.window);
    read_ahead_next(&poll);
    assert_false(poll.is_valid);
    read_ahead_seek(ahead, BYTES_LITERAL("E"), BYTES_LITERAL("F"), &poll);
    assert_ptr_not_equal(poll.window, sweep.window);
    read_ahead_free(ahead);
}

static void a_sweep_steps_over_the_tombstones_in_the_files_once(void **state)
{
    (void)state;
    flush_small_files(1);
    commit(REMOVE, LEDGER_KIND_QUOTA_DUE, 0, ROWS);
    commit(REMOVE, LEDGER_KIND_LOT_DUE, 0, ROWS);
    flush();
    assert_int_equal(scan(LEDGER_KIND_QUOTA_DUE, "", 10, 0), ROWS);
    assert_int_equal(scan(LEDGER_KIND_LOT_DUE, "", 10, 0), ROWS);
}

static void a_memtable_of_tombstones_is_sealed_before_it_is_rehashed(void **state)
{
    (void)state;
    for (int first = 0; memtables_newest(memtables)->count == 1; first += 500) {
        commit(REMOVE, LEDGER_KIND_HISTORY, first, 500);
        /* A larger hash table would add more than an eighth of the memtable's size. */
        assert_in_range(memtables_added_bytes(memtables), 0, TABLE_BYTES / 8);
    }
}

#define WITH_DB(test) cmocka_unit_test_setup_teardown(test, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        WITH_DB(nightly_flushes_leave_no_purged_orders),
        WITH_DB(small_files_are_compacted_at_most_once_in_an_interval),
        WITH_DB(a_run_of_tombstones_reaches_the_last_level),
        WITH_DB(a_days_purge_of_best_sellers_does_not_rewrite_the_history),
        WITH_DB(nodes_that_flush_together_compact_at_different_times),
        WITH_DB(reading_ahead_stops_at_the_end_of_the_scan),
        WITH_DB(a_scan_with_an_earlier_end_shares_the_window),
        WITH_DB(a_sweep_steps_over_the_tombstones_in_the_files_once),
        WITH_DB(a_memtable_of_tombstones_is_sealed_before_it_is_rehashed),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
