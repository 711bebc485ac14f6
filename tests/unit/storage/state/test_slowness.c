/* test_slowness.c - the store gives up an attempt that blocks, and no other work. */
#include <pthread.h>
#include <time.h>
#include <unistd.h>

#include "state/slowness.h"
#include "state_fixture.h"

enum { ROWS = 200 };

static struct state_db *open_with_files(void)
{
    struct state_db *db = must_open();
    for (int i = 0; i < ROWS; i++) {
        char key[16];
        (void)snprintf(key, sizeof key, "%03d", i);
        put(state_db_store(db), LEDGER_KIND_HISTORY, key, "row");
    }
    must_commit(db, 1);
    must_close(db);
    return must_open();
}

static bool block(void *rows, struct bytes key, struct bytes value)
{
    (void)key, (void)value;
    usleep(1000);
    return ++*(int *)rows > 0;
}

static bool compute(void *rows, struct bytes key, struct bytes value)
{
    (void)key, (void)value;
    for (clock_t began = clock(); clock() - began < CLOCKS_PER_SEC / 2000;) {
    }
    return ++*(int *)rows > 0;
}

static bool scan(struct ledger_store store, store_visit visit, int *rows)
{
    const struct bytes none = {NULL, 0};
    *rows = 0;
    return store.ops->scan(store.store, LEDGER_KIND_HISTORY, none, none, visit, rows, &error);
}

static void expect_giving_up(struct ledger_store store, const struct state_attempt *attempt)
{
    int rows;
    struct bytes value;
    assert_false(scan(store, block, &rows));
    assert_true(attempt->gave_up);
    assert_int_not_equal(error.kind, ERROR_DAMAGED);
    assert_in_range(rows, SLOW_AFTER_BLOCKS, 2 * (SLOW_AFTER_MS + SLOW_AFTER_BLOCKS));
    assert_int_equal(
        store.ops->get(store.store, LEDGER_KIND_HISTORY, BYTES_LITERAL("000"), &value, &error),
        STORE_ERROR);
}

static void a_scan_that_blocks_is_given_up_only_in_an_attempt(void **state)
{
    (void)state;
    struct state_db *db = open_with_files();
    struct state_attempt attempt = {0};
    int rows;
    state_db_set_attempt(db, &attempt);
    expect_giving_up(state_db_store(db), &attempt);
    state_db_set_attempt(db, NULL);
    assert_true(scan(state_db_store(db), block, &rows));
    assert_int_equal(rows, ROWS);

    struct state_db_view *view = state_db_view_open(db);
    attempt = (struct state_attempt){0};
    state_db_view_set_attempt(view, &attempt);
    expect_giving_up(state_db_view_store(view), &attempt);
    state_db_view_close(view);
    must_close(db);
}

static void time_alone_is_not_slow(void **state)
{
    (void)state;
    struct state_db *db = open_with_files();
    struct state_attempt attempt = {0};
    int rows;
    state_db_set_attempt(db, &attempt);
    assert_true(scan(state_db_store(db), compute, &rows));
    assert_true(attempt.spent_ns > UINT64_C(2000000) * SLOW_AFTER_MS);
    assert_false(attempt.gave_up);
    must_close(db);
}

static void work_that_shares_a_slow_attempt_can_still_read_memory(void **state)
{
    (void)state;
    struct state_db *db = open_with_files();
    struct state_attempt attempt = {0};
    put(state_db_store(db), LEDGER_KIND_ORDER, "new", "order");
    state_db_set_attempt(db, &attempt);
    expect_giving_up(state_db_store(db), &attempt);
    attempt.gave_up = false;
    expect(state_db_store(db), LEDGER_KIND_ORDER, "new", "order");
    assert_false(attempt.gave_up);
    must_close(db);
}

static void a_slow_attempt_leaves_sorted_keys_to_the_prefetch(void **state)
{
    (void)state;
    struct state_db *db = open_with_files();
    struct state_attempt attempt = {0};
    char keys[1000][16];
    for (int i = 0; i < 1000; i++) {
        (void)snprintf(keys[i], sizeof keys[i], "%03d", i);
        put(state_db_store(db), LEDGER_KIND_STOCK, keys[i], "level");
    }
    must_commit(db, 2);
    must_close(db);
    db = must_open();
    state_db_set_attempt(db, &attempt);
    expect_giving_up(state_db_store(db), &attempt);
    for (int round = 0; round < 2; round++) {
        for (int i = 0; i < 1000; i++) {
            state_db_prefetch_add(db, bytes_of_string(keys[i]));
        }
        assert_int_equal(state_db_stock_prefetched(db) == 0, attempt.is_slow);
        attempt = (struct state_attempt){0};
    }
    must_close(db);
}

/* Each commit writes a key of its own, and a few of them fill a memtable. */
static void *commit_rows(void *db)
{
    static const char padding[8000];
    struct ledger_store store = state_db_store(db);
    struct error why;
    for (uint8_t index = 1; index <= (uint8_t)ROWS; index++) {
        if (!store.ops->put(store.store, LEDGER_KIND_HISTORY, bytes_of(&index, 1),
                            bytes_of(padding, sizeof padding), &why) ||
            !state_db_commit(db, index, &why)) {
            abort();
        }
    }
    return NULL;
}

static bool count(void *rows, struct bytes key, struct bytes value)
{
    (void)key, (void)value;
    return ++*(int *)rows > 0;
}

static void a_view_that_opens_during_commits_is_at_one_of_them(void **state)
{
    (void)state;
    struct state_db *db = must_open();
    pthread_t thread;
    assert_int_equal(pthread_create(&thread, NULL, commit_rows, db), 0);
    for (int rows = 0; rows < ROWS;) {
        struct state_db_view *view = state_db_view_open(db);
        assert_true(scan(state_db_view_store(view), count, &rows));
        assert_int_equal(rows, state_db_view_applied_index(view));
        state_db_view_close(view);
    }
    pthread_join(thread, NULL);
    must_close(db);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        ON_DISK(a_scan_that_blocks_is_given_up_only_in_an_attempt),
        ON_DISK(time_alone_is_not_slow),
        ON_DISK(work_that_shares_a_slow_attempt_can_still_read_memory),
        ON_DISK(a_slow_attempt_leaves_sorted_keys_to_the_prefetch),
        ON_DISK(a_view_that_opens_during_commits_is_at_one_of_them),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
