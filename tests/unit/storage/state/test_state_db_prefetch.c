/*
 * test_state_db_prefetch.c - stock levels that are read ahead spare the gets, and are never stale.
 */
#include "state_fixture.h"

#include <pthread.h>

#include "base/limits.h"

enum { LEVELS = 600, BATCH = 200 };

static const char *name_of(int number)
{
    static char name[16];
    snprintf(name, sizeof name, "sku-%d", number);
    return name;
}

/* Every level has its name as its value, and is only in the files. */
static struct state_db *open_cold(void)
{
    struct state_db *db = must_open();
    for (int i = 0; i < LEVELS; i++) {
        put(state_db_store(db), LEDGER_KIND_STOCK, name_of(i), name_of(i));
    }
    must_commit(db, 1);
    must_close(db);
    return must_open();
}

static size_t begin(struct state_db *db, int first, int end)
{
    for (int i = first; i < end; i++) {
        state_db_prefetch_add(db, bytes_of_string(name_of(i)));
    }
    return state_db_prefetch_begin(db, STATE_BATCH_ENTRY);
}

struct runner {
    pthread_t thread;
    struct state_db *db;
    size_t part;
};

static void *run(void *argument)
{
    const struct runner *runner = argument;
    state_db_prefetch_run(runner->db, STATE_BATCH_ENTRY, runner->part);
    return NULL;
}

static void start(struct runner *runners, struct state_db *db, size_t parts)
{
    for (size_t i = 0; i < parts; i++) {
        runners[i] = (struct runner){.db = db, .part = i};
        assert_int_equal(pthread_create(&runners[i].thread, NULL, run, &runners[i]), 0);
    }
}

static void join(const struct runner *runners, size_t parts)
{
    for (size_t i = 0; i < parts; i++) {
        assert_int_equal(pthread_join(runners[i].thread, NULL), 0);
    }
}

static void test_what_was_read_ahead_is_in_memory(void **state)
{
    (void)state;
    struct runner runners[LIMIT_PREFETCH_PARTS];
    struct state_db *db = open_cold();
    struct ledger_store store = state_db_store(db);
    size_t parts = begin(db, LEVELS - BATCH, LEVELS + 10);
    assert_int_equal(parts, LIMIT_PREFETCH_PARTS);
    start(runners, db, parts);
    join(runners, parts);
    state_db_prefetch_end(db, STATE_BATCH_ENTRY);
    assert_int_equal(begin(db, LEVELS - BATCH, LEVELS + 10), 0);
    for (int i = LEVELS - BATCH; i < LEVELS + 10; i++) {
        expect(store, LEDGER_KIND_STOCK, name_of(i), i < LEVELS ? name_of(i) : NULL);
    }
    put(store, LEDGER_KIND_STOCK, name_of(LEVELS), "new");
    must_commit(db, 2);
    expect(store, LEDGER_KIND_STOCK, name_of(LEVELS), "new");
    assert_int_equal(state_db_stock_prefetched(db), BATCH);
    assert_int_equal(state_db_stock_misses(db), 0);
    must_close(db);
}

static void test_a_commit_meanwhile_takes_precedence(void **state)
{
    (void)state;
    struct state_db *db = open_cold();
    assert_int_equal(begin(db, 0, 10), 1);
    state_db_prefetch_run(db, STATE_BATCH_ENTRY, 0);
    put(state_db_store(db), LEDGER_KIND_STOCK, name_of(3), "changed");
    must_commit(db, 2);
    state_db_prefetch_end(db, STATE_BATCH_ENTRY);
    expect(state_db_store(db), LEDGER_KIND_STOCK, name_of(3), "changed");
    must_close(db);
}

static void test_closing_waits_for_the_parts(void **state)
{
    (void)state;
    struct runner runners[LIMIT_PREFETCH_PARTS];
    struct state_db *db = open_cold();
    size_t parts = begin(db, 0, LEVELS);
    start(runners, db, parts);
    must_close(db);
    join(runners, parts);
}

static void test_it_is_wanted_only_while_stock_is_missed(void **state)
{
    (void)state;
    struct state_db *db = open_cold();
    assert_false(state_db_should_prefetch(db));
    for (int i = 0; i < LEVELS; i++) {
        expect(state_db_store(db), LEDGER_KIND_STOCK, name_of(i), name_of(i));
    }
    must_commit(db, 2);
    assert_true(state_db_should_prefetch(db));
    for (uint64_t index = 3; index < 500; index++) {
        must_commit(db, index);
    }
    assert_false(state_db_should_prefetch(db));
    must_close(db);
}

static void test_a_trial_collects_its_misses(void **state)
{
    (void)state;
    struct state_db *db = open_cold();
    struct ledger_store store = state_db_store(db);
    state_db_begin_trial(db, STATE_BATCH_ODD_READS);
    expect(store, LEDGER_KIND_STOCK, "sku-1", NULL);
    expect(store, LEDGER_KIND_STOCK, "unknown", NULL);
    assert_false(state_db_end_trial(db));
    assert_int_equal(state_db_prefetch_begin(db, STATE_BATCH_ODD_READS), 1);
    state_db_prefetch_run(db, STATE_BATCH_ODD_READS, 0);
    must_commit(db, 2);
    state_db_prefetch_end(db, STATE_BATCH_ODD_READS);

    state_db_begin_trial(db, STATE_BATCH_EVEN_READS);
    expect(store, LEDGER_KIND_STOCK, "sku-1", "sku-1");
    expect(store, LEDGER_KIND_STOCK, "unknown", NULL);
    assert_true(state_db_end_trial(db));
    must_close(db);
}

static void test_a_change_that_has_left_memory_takes_precedence(void **state)
{
    (void)state;
    must_close(open_cold());
    const struct state_db_options options = {
        .path = directory, .write_buffer_bytes = 64u << 10, .stock_cache_bytes = 64u << 10};
    struct state_db *db = state_db_open(&options, &error);
    assert_non_null(db);
    assert_int_equal(begin(db, 0, 5), 1);
    state_db_prefetch_run(db, STATE_BATCH_ENTRY, 0);
    put(state_db_store(db), LEDGER_KIND_STOCK, name_of(3), "changed");
    for (int commit = 2; commit < 4 + 2 * STATE_WRITE_BUFFERS; commit++) {
        for (int i = 0; i < 2000; i++) {
            put(state_db_store(db), LEDGER_KIND_STOCK, name_of(commit * 2000 + i), "filler");
        }
        must_commit(db, (uint64_t)commit);
    }
    state_db_prefetch_end(db, STATE_BATCH_ENTRY);
    expect(state_db_store(db), LEDGER_KIND_STOCK, name_of(3), "changed");
    must_close(db);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        ON_DISK(test_a_trial_collects_its_misses),
        ON_DISK(test_a_change_that_has_left_memory_takes_precedence),
        ON_DISK(test_what_was_read_ahead_is_in_memory),
        ON_DISK(test_a_commit_meanwhile_takes_precedence),
        ON_DISK(test_closing_waits_for_the_parts),
        ON_DISK(test_it_is_wanted_only_while_stock_is_missed),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
