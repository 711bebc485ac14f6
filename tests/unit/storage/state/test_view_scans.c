/* test_view_scans.c - a view's scans of the history share an iterator, but not their bounds. */
#include "state_fixture.h"

#include <rocksdb/c.h>

enum { ROWS = 6000, FILES = 3 };

struct name {
    char text[16];
};

static struct name name_of(int row)
{
    struct name name;
    snprintf(name.text, sizeof name.text, "row-%05d", row);
    return name;
}

static void expect_rows(struct state_db_view *view, int first, int end, int limit)
{
    struct buffer text = {0};
    for (int row = first; row < end && row < ROWS && row < first + limit; row++) {
        buffer_printf(&text, "%s=value ", name_of(row).text);
    }
    buffer_append(&text, "", 1);
    expect_scan(state_db_view_store(view), LEDGER_KIND_HISTORY, name_of(first).text,
                name_of(end).text, (size_t)limit, (const char *)text.data);
    buffer_free(&text);
}

static void test_scans_reuse_blocks_and_keep_their_bounds(void **state)
{
    (void)state;
    struct state_db *db = must_open();
    for (int file = 0; file < FILES; file++) {
        for (int row = file; row < ROWS; row += FILES) {
            put(state_db_store(db), LEDGER_KIND_HISTORY, name_of(row).text, "value");
        }
        must_commit(db, (uint64_t)file + 1);
        must_close(db);
        db = must_open();
    }
    struct state_db_view *view = state_db_view_open(db);
    rocksdb_perfcontext_t *counters = rocksdb_perfcontext_create();
    rocksdb_set_perf_level(rocksdb_enable_count);
    rocksdb_perfcontext_reset(counters);
    for (int row = 0; row < ROWS; row += 10) {
        expect_rows(view, row, row + 5, ROWS);
    }
    assert_in_range(rocksdb_perfcontext_metric(counters, rocksdb_block_read_count), 1, ROWS / 30);
    rocksdb_perfcontext_destroy(counters);
    /* Jump in both directions, and widen and narrow the range within one block. */
    for (int i = 0; i < 100; i++) {
        int first = i * 2741 % (ROWS + 100);
        expect_rows(view, first, ROWS + 100, 1);
        expect_rows(view, first + 1, first + 1 + i % 7, ROWS);
        expect_rows(view, first, first + 20 * i, ROWS);
    }
    state_db_view_close(view);
    must_close(db);
}

/* The bounds lie around the ends of the batches in which a scan fetches from a memtable. */
static void test_long_scans_merge_files_and_memtables(void **state)
{
    (void)state;
    struct state_db *db = must_open();
    for (int row = 0; row < ROWS; row += 2) {
        put(state_db_store(db), LEDGER_KIND_HISTORY, name_of(row).text, row % 4 ? "value" : "old");
    }
    must_commit(db, 1);
    must_close(db);
    db = must_open();
    for (int row = 0; row < ROWS; row++) {
        if (row % 4 != 2) {
            put(state_db_store(db), LEDGER_KIND_HISTORY, name_of(row).text, "value");
        }
    }
    must_commit(db, 2);
    struct state_db_view *view = state_db_view_open(db);
    for (int end = 430; end < 445; end++) {
        expect_rows(view, 0, end, ROWS);
    }
    expect_rows(view, 0, ROWS, ROWS);
    state_db_view_close(view);
    must_close(db);
}

int main(void)
{
    const struct CMUnitTest tests[] = {ON_DISK(test_scans_reuse_blocks_and_keep_their_bounds),
                                       ON_DISK(test_long_scans_merge_files_and_memtables)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
