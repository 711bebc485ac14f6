/* test_file_deletions.c - no iterator searches for obsolete files during a checkpoint. */
#include "state_fixture.h"

#include <pthread.h>
#include <rocksdb/c.h>
#include <semaphore.h>
#include <stdatomic.h>

static thread_local bool should_pause;
static atomic_bool is_destroying;
static sem_t paused;
static sem_t may_continue;

/* Recorded when a checkpoint begins. */
static rocksdb_t *database;
static bool was_destroying;
static bool had_deletions;

static bool has_deletions(void)
{
    uint64_t value = 0;
    assert_int_equal(rocksdb_property_int(database, "rocksdb.is-file-deletions-enabled", &value),
                     0);
    return value != 0;
}

/* NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp): the linker's names */
typeof(rocksdb_iter_destroy) __real_rocksdb_iter_destroy, __wrap_rocksdb_iter_destroy;
typeof(rocksdb_checkpoint_object_create) __real_rocksdb_checkpoint_object_create,
    __wrap_rocksdb_checkpoint_object_create;
int __real_pthread_rwlock_wrlock(pthread_rwlock_t *lock);
int __wrap_pthread_rwlock_wrlock(pthread_rwlock_t *lock);

/* Pauses until the checkpoint either waits for this call or begins. */
void __wrap_rocksdb_iter_destroy(rocksdb_iterator_t *iterator)
{
    if (should_pause) {
        should_pause = false;
        is_destroying = true;
        sem_post(&paused);
        sem_wait(&may_continue);
        __real_rocksdb_iter_destroy(iterator);
        is_destroying = false;
    } else {
        __real_rocksdb_iter_destroy(iterator);
    }
}

int __wrap_pthread_rwlock_wrlock(pthread_rwlock_t *lock)
{
    sem_post(&may_continue);
    return __real_pthread_rwlock_wrlock(lock);
}

rocksdb_checkpoint_t *__wrap_rocksdb_checkpoint_object_create(rocksdb_t *db, char **message)
{
    database = db;
    was_destroying = is_destroying;
    had_deletions = has_deletions();
    sem_post(&may_continue);
    return __real_rocksdb_checkpoint_object_create(db, message);
}
/* NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */

static struct state_db *open_with_a_record(void)
{
    struct state_db *db = must_open();
    put(state_db_store(db), LEDGER_KIND_STOCK, "key", "value");
    must_commit(db, 1);
    assert_int_equal(sem_init(&paused, 0, 0), 0);
    assert_int_equal(sem_init(&may_continue, 0, 0), 0);
    return db;
}

static bool take_checkpoint(struct state_db *db, const char *name)
{
    char path[128];
    uint64_t index;
    snprintf(path, sizeof path, "%s/%s", directory, name);
    return state_db_checkpoint(db, path, &index, &error);
}

static void *scan(void *db)
{
    struct state_db_view *view = state_db_view_open(db);
    struct ledger_store store = state_db_view_store(view);
    struct listing listing = {.left = SIZE_MAX};
    struct error failure;
    should_pause = true;
    bool ok = store.ops->scan(store.store, LEDGER_KIND_STOCK, BYTES_LITERAL(""), BYTES_LITERAL("z"),
                              append_record, &listing, &failure);
    buffer_free(&listing.text);
    state_db_view_close(view);
    return ok ? db : NULL;
}

static void test_a_checkpoint_waits_for_the_end_of_a_scan(void **state)
{
    (void)state;
    struct state_db *db = open_with_a_record();
    pthread_t thread;
    void *scanned;
    assert_int_equal(pthread_create(&thread, NULL, scan, db), 0);
    sem_wait(&paused);
    assert_true(take_checkpoint(db, "checkpoint"));
    assert_int_equal(pthread_join(thread, &scanned), 0);
    assert_non_null(scanned);
    assert_false(was_destroying);
    assert_false(had_deletions);
    assert_true(has_deletions());
    must_close(db);
}

static void test_deletions_resume_after_a_failed_checkpoint(void **state)
{
    (void)state;
    struct state_db *db = open_with_a_record();
    assert_false(take_checkpoint(db, "missing/checkpoint"));
    assert_true(has_deletions());
    must_close(db);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        ON_DISK(test_a_checkpoint_waits_for_the_end_of_a_scan),
        ON_DISK(test_deletions_resume_after_a_failed_checkpoint),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
