/*
 * test_merging.c - how RocksDB merges the state's files: with rests, kind by kind, in files that
 * fit the state.
 */
#include "cmocka_test.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>

#include "base/limits.h"
#include "ledger/store.h"
#include "state/compaction.h"
#include "state/state_options.h"
#include "state/throttle.h"
#include "storage/file.h"

#define MIB (UINT64_C(1) << 20)

static char directory[64];
static rocksdb_options_t *options;
static struct compaction *compaction;
static rocksdb_t *db;

static int set_up(void **state)
{
    (void)state;
    char *words = NULL;
    snprintf(directory, sizeof directory, "/tmp/holdfast-merging-XXXXXX");
    assert_non_null(mkdtemp(directory));
    options = state_options_new(1, 1 << 20, 1 << 20);
    compaction = compaction_new(options, 0);
    db = rocksdb_open(options, directory, &words);
    assert_null(words);
    return 0;
}

static int tear_down(void **state)
{
    (void)state;
    struct error error;
    rocksdb_close(db);
    rocksdb_options_destroy(options);
    compaction_free(compaction);
    return !file_system_posix.remove_tree(NULL, directory, &error);
}

static size_t key_of(char key[16], char kind, unsigned number)
{
    return (size_t)snprintf(key, 16, "%c%08u", kind, number);
}

/* One file, with the even numbers below 2 * count for each kind. Its values can't be packed. */
static void add_file(const char *kinds, unsigned count, size_t value_len)
{
    char path[96];
    char *words = NULL;
    uint64_t *value = calloc(value_len / 8 + 1, 8);
    uint64_t noise = 1;
    snprintf(path, sizeof path, "%s/new", directory);
    rocksdb_envoptions_t *environment = rocksdb_envoptions_create();
    rocksdb_sstfilewriter_t *writer = rocksdb_sstfilewriter_create(environment, options);
    rocksdb_sstfilewriter_open(writer, path, &words);
    for (const char *kind = kinds; *kind != 0; kind++) {
        for (unsigned i = 0; i < count; i++) {
            char key[16];
            for (size_t j = 0; j < value_len / 8; j++) {
                value[j] = noise = noise * UINT64_C(6364136223846793005) + 1;
            }
            rocksdb_sstfilewriter_put(writer, key, key_of(key, *kind, 2 * i), (char *)value,
                                      value_len, &words);
        }
    }
    rocksdb_sstfilewriter_finish(writer, &words);
    rocksdb_sstfilewriter_destroy(writer);
    rocksdb_envoptions_destroy(environment);
    free(value);
    rocksdb_ingestexternalfileoptions_t *take_over = rocksdb_ingestexternalfileoptions_create();
    rocksdb_ingestexternalfileoptions_set_move_files(take_over, 1);
    rocksdb_ingest_external_file(db, (const char *[]){path}, 1, take_over, &words);
    rocksdb_ingestexternalfileoptions_destroy(take_over);
    assert_null(words);
}

static void merge_all(void)
{
    rocksdb_compact_range(db, NULL, 0, NULL, 0);
}

static int count_files(void)
{
    const rocksdb_livefiles_t *files = rocksdb_livefiles(db);
    int count = rocksdb_livefiles_count(files);
    rocksdb_livefiles_destroy(files);
    return count;
}

static bool has(char kind, unsigned number)
{
    char key[16];
    char *words = NULL;
    size_t len;
    rocksdb_readoptions_t *read = rocksdb_readoptions_create();
    char *value = rocksdb_get(db, read, key, key_of(key, kind, number), &len, &words);
    rocksdb_readoptions_destroy(read);
    assert_null(words);
    bool found = value != NULL;
    rocksdb_free(value);
    return found;
}

static void test_the_more_files_wait_the_less_it_rests(void **state)
{
    (void)state;
    assert_true(compaction_records_per_pause(0) > 0);
    for (unsigned long files = 1; files < THROTTLE_SLOWDOWN_FILES; files++) {
        assert_true(compaction_records_per_pause(files) >= compaction_records_per_pause(files - 1));
    }
    assert_true(compaction_records_per_pause(THROTTLE_SLOWDOWN_FILES - 1) >=
                8 * compaction_records_per_pause(0));
    /* No commit waits for a thread that rests. */
    assert_int_equal(compaction_records_per_pause(THROTTLE_SLOWDOWN_FILES), 0);
    assert_int_equal(compaction_records_per_pause(ULONG_MAX), 0);
}

static long sleeps_of_a_merge(unsigned long level0_files, unsigned records)
{
    struct rusage before;
    struct rusage after;
    add_file("O", records, 8);
    compaction_set_backlog(compaction, level0_files);
    getrusage(RUSAGE_SELF, &before);
    merge_all();
    getrusage(RUSAGE_SELF, &after);
    return after.ru_nvcsw - before.ru_nvcsw;
}

static void test_a_merge_rests_and_keeps_each_record(void **state)
{
    (void)state;
    const unsigned rests = 600;
    unsigned records = rests * compaction_records_per_pause(0);
    add_file("O", 1, 8);
    assert_in_range(sleeps_of_a_merge(THROTTLE_SLOWDOWN_FILES, records), 0, rests / 2);
    assert_true(sleeps_of_a_merge(0, records) > rests / 2);
    for (unsigned i = 0; i < 3 * compaction_records_per_pause(0); i++) {
        assert_true(has('O', 2 * i));
    }
}

static void test_a_merged_file_holds_one_kind(void **state)
{
    (void)state;
    add_file("CEHO", 10, 8);
    add_file("CEHO", 10, 8);
    merge_all();
    assert_int_equal(count_files(), 4);
}

static void test_files_grow_with_the_state(void **state)
{
    (void)state;
    assert_int_equal(compaction_file_bytes(0), 8 * MIB);
    assert_int_equal(compaction_file_bytes(1024 * MIB), 8 * MIB);
    assert_int_equal(compaction_file_bytes(1100 * MIB), 16 * MIB);
    assert_int_equal(compaction_file_bytes(LIMIT_CHECKPOINT_BYTES),
                     LIMIT_CHECKPOINT_BYTES / LIMIT_CHECKPOINT_FILES);

    add_file("O", 1, 8);
    add_file("O", 100, 100 << 10);
    merge_all();
    assert_int_equal(count_files(), 2);
    assert_null(compaction_update_file_size(compaction, db, 1100 * MIB));
    add_file("O", 100, 8 << 10);
    add_file("O", 100, 100 << 10);
    merge_all();
    assert_int_equal(count_files(), 1);
}

/* Who reads or forgets an old row passes all younger files. */
static void test_a_file_without_a_history_row_is_not_read(void **state)
{
    (void)state;
    add_file((const char[]){LEDGER_KIND_HISTORY, 0}, 100, 8 << 10);
    rocksdb_set_perf_level(rocksdb_enable_count);
    rocksdb_perfcontext_t *counts = rocksdb_perfcontext_create();
    rocksdb_perfcontext_reset(counts);
    assert_true(has(LEDGER_KIND_HISTORY, 100));
    assert_int_equal(rocksdb_perfcontext_metric(counts, rocksdb_block_read_count), 1);
    for (unsigned i = 0; i < 100; i++) {
        assert_false(has(LEDGER_KIND_HISTORY, 2 * i + 1));
    }
    assert_in_range(rocksdb_perfcontext_metric(counts, rocksdb_block_read_count), 0, 10);
    rocksdb_perfcontext_destroy(counts);
}

/* A start and a checkpoint flush, and RocksDB has that wait from one file below these on. */
static void test_rocksdb_has_nobody_wait_for_a_merge(void **state)
{
    (void)state;
    assert_true(rocksdb_options_get_level0_slowdown_writes_trigger(options) >
                (int)THROTTLE_STOP_FILES + 2);
    assert_true(rocksdb_options_get_level0_stop_writes_trigger(options) >
                (int)THROTTLE_STOP_FILES + 2);
}

static void test_nodes_begin_to_merge_at_sizes_of_their_own(void **state)
{
    (void)state;
    uint64_t bytes[3];
    for (size_t i = 0; i < 3; i++) {
        rocksdb_options_t *own = state_options_new(i + 1, 1 << 20, 1 << 20);
        bytes[i] = rocksdb_options_get_max_bytes_for_level_base(own);
        rocksdb_options_destroy(own);
    }
    for (size_t i = 0; i < 3; i++) { /* a young file apart */
        assert_true(llabs((long long)(bytes[i] - bytes[(i + 1) % 3])) > 4 << 20);
    }
}

static void test_what_a_start_applies_again_is_not_slowed(void **state)
{
    (void)state;
    char *words = NULL;
    rocksdb_set_options(db, 1, (const char *[]){"disable_auto_compactions"},
                        (const char *[]){"true"}, &words);
    assert_null(words);
    for (unsigned i = 0; i <= THROTTLE_SLOWDOWN_FILES + 1; i++) {
        add_file("O", 1, 8);
    }
    struct throttle throttle = {.exempt_bytes = 2000 * MIB};
    throttle_commit(&throttle, db, 1000 * MIB);
    throttle_commit(&throttle, db, 1000 * MIB);
    assert_int_equal(throttle.slowed_us, 0);
    throttle_commit(&throttle, db, 1000 * MIB);
    assert_int_equal(throttle.slowed_us, THROTTLE_MAX_DELAY_US);
}

#define WITH_DB(test) cmocka_unit_test_setup_teardown(test, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_more_files_wait_the_less_it_rests),
        WITH_DB(test_a_merge_rests_and_keeps_each_record),
        cmocka_unit_test(test_nodes_begin_to_merge_at_sizes_of_their_own),
        WITH_DB(test_rocksdb_has_nobody_wait_for_a_merge),
        WITH_DB(test_what_a_start_applies_again_is_not_slowed),
        WITH_DB(test_a_merged_file_holds_one_kind),
        WITH_DB(test_files_grow_with_the_state),
        WITH_DB(test_a_file_without_a_history_row_is_not_read),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
