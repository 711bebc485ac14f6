/*
 * test_recent.c - recent changes in front of a database that is an array: a thread flushes parts
 * into it while the owner commits, and each state, the newest and frozen ones, is what was
 * committed; so it is for other threads that read frozen states meanwhile.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <pthread.h>
#include <sched.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "state/memtables.h"

enum { IDS = 400, VIEWS = 3, READERS = 3, TABLE_BYTES = 64 << 10 };

/* The commit that has written each record last; 0: absent. */
struct records {
    uint64_t writers[IDS];
};

struct database {
    struct memtables *memtables;
    pthread_t thread;
    pthread_mutex_t mutex;
    struct records records;
    uint64_t applied_index;
    uint64_t parts;
    uint64_t fail_at; /* the part that can't be written; 0: none */
};

static struct error error;

static uint64_t next_random(uint64_t *state)
{
    *state = *state * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
    return *state >> 33;
}

static struct bytes key_of(char text[16], uint64_t id)
{
    return bytes_of(text, (size_t)snprintf(text, 16, "%03u", (unsigned)id));
}

/* ---- the flusher ---- */

static void write_part(struct database *database, const struct memtable_part *part)
{
    struct overlay_record records[7];
    struct overlay_range range = {.kind = 'S'};
    size_t count;
    pthread_mutex_lock(&database->mutex);
    do {
        count = memtables_fetch_part(database->memtables, part, &range, records, 7);
        for (size_t i = 0; i < count; i++) {
            unsigned id;
            char text[4] = {0};
            memcpy(text, records[i].kind_and_key.data + 1, 3);
            assert_int_equal(sscanf(text, "%u", &id), 1);
            uint64_t writer = 0;
            if (!records[i].removed) {
                memcpy(&writer, records[i].value.data, sizeof writer);
            }
            database->records.writers[id] = writer;
        }
        if (count > 0) {
            range.from = bytes_of(records[count - 1].kind_and_key.data + 1, 3);
            range.after_from = true;
        }
    } while (count == 7);
    assert_true(part->applied_index > database->applied_index);
    database->applied_index = part->applied_index;
    pthread_mutex_unlock(&database->mutex);
}

static void *flush(void *argument)
{
    struct database *database = argument;
    struct memtable_part part;
    while (memtables_await_part(database->memtables, &part)) {
        if (++database->parts == database->fail_at) {
            struct error reason;
            error_set(&reason, "no room");
            memtables_fail(database->memtables, &reason);
            break;
        }
        write_part(database, &part);
        memtables_part_flushed(database->memtables, &part);
    }
    return NULL;
}

static void begin(struct database *database, uint64_t fail_at)
{
    *database = (struct database){.fail_at = fail_at};
    database->memtables = memtables_new(TABLE_BYTES, 0, 0);
    assert_int_equal(pthread_mutex_init(&database->mutex, NULL), 0);
    assert_int_equal(pthread_create(&database->thread, NULL, flush, database), 0);
}

static void end(struct database *database)
{
    memtables_stop(database->memtables);
    assert_int_equal(pthread_join(database->thread, NULL), 0);
    pthread_mutex_destroy(&database->mutex);
    memtables_free(database->memtables);
}

/* ---- the owner ---- */

static bool commit_some(struct database *database, struct overlay *pending,
                        struct records *expected, uint64_t index, uint64_t *random)
{
    char text[16];
    uint8_t value[300] = {0};
    memcpy(value, &index, sizeof index);
    for (uint64_t left = next_random(random) % 20; left > 0; left--) {
        uint64_t id = next_random(random) % IDS;
        const struct overlay_key key = overlay_key_of('S', key_of(text, id));
        bool removed = next_random(random) % 4 == 0;
        if (removed) {
            overlay_remove(pending, &key);
        } else {
            overlay_put(pending, &key, bytes_of(value, 8 + next_random(random) % 292));
        }
        expected->writers[id] = removed ? 0 : index;
    }
    bool ok = memtables_commit(database->memtables, pending, index, &error);
    overlay_reset(pending);
    return ok;
}

/* `stored` is what the database had when the view was made, or NULL: what it has now. */
static void check(struct database *database, const struct memtables_view *view,
                  const struct records *stored, const struct records *expected)
{
    char text[16];
    for (uint64_t id = 0; id < IDS; id++) {
        const struct overlay_key key = overlay_key_of('S', key_of(text, id));
        struct bytes value;
        uint64_t writer = 0;
        switch (memtables_find(database->memtables, view, &key, &value)) {
        case OVERLAY_PUT:
            memcpy(&writer, value.data, sizeof writer);
            break;
        case OVERLAY_REMOVED:
            break;
        case OVERLAY_UNCHANGED:
            pthread_mutex_lock(&database->mutex);
            writer = (stored != NULL ? stored : &database->records)->writers[id];
            pthread_mutex_unlock(&database->mutex);
            break;
        }
        assert_int_equal(writer, expected->writers[id]);
    }
}

struct frozen {
    struct memtables_view view;
    struct records stored;
    struct records expected;
};

static void freeze(struct database *database, struct frozen *frozen, const struct records *expected)
{
    pthread_mutex_lock(&database->mutex);
    frozen->stored = database->records;
    pthread_mutex_unlock(&database->mutex);
    memtables_freeze(database->memtables, &frozen->view);
    frozen->expected = *expected;
}

static void test_states_are_whole(void **state)
{
    (void)state;
    static struct database database;
    static struct frozen frozen[VIEWS];
    static struct records expected;
    struct overlay *pending = overlay_new(0);
    uint64_t random = 3;
    begin(&database, 0);
    for (uint64_t index = 1; index <= 6000; index++) {
        assert_true(commit_some(&database, pending, &expected, index, &random));
        if (index % 11 == 0) {
            check(&database, memtables_newest(database.memtables), NULL, &expected);
        }
        struct frozen *one = &frozen[next_random(&random) % VIEWS];
        if (next_random(&random) % 20 == 0) {
            if (one->view.count > 0) {
                check(&database, &one->view, &one->stored, &one->expected);
                memtables_release(database.memtables, &one->view);
            } else {
                freeze(&database, one, &expected);
                assert_int_equal(one->view.applied_index, index);
            }
        }
        if (next_random(&random) % 200 == 0) {
            assert_true(memtables_flush(database.memtables, &error));
            assert_int_equal(database.applied_index, index);
            assert_memory_equal(&database.records, &expected, sizeof expected);
        }
    }
    for (size_t i = 0; i < VIEWS; i++) {
        if (frozen[i].view.count > 0) {
            check(&database, &frozen[i].view, &frozen[i].stored, &frozen[i].expected);
            memtables_release(database.memtables, &frozen[i].view);
        }
    }
    assert_true(database.parts > 100);
    end(&database);
    overlay_free(pending);
}

/* ---- readers ---- */

/* A thread that reads each state that it is given from end to end. */
struct reader_thread {
    struct database *database;
    pthread_t thread;
    struct frozen frozen;
    atomic_bool is_given; /* the state is the thread's, until it has read and released it */
    atomic_bool is_ended;
    uint64_t wrong; /* an assertion belongs to the test's own thread */
};

static void put_writer(struct records *records, const struct overlay_record *record)
{
    char text[4] = {0};
    memcpy(text, record->kind_and_key.data + 1, 3);
    uint64_t *writer = &records->writers[strtoul(text, NULL, 10)];
    *writer = 0;
    if (!record->removed) {
        memcpy(writer, record->value.data, sizeof *writer);
    }
}

/* The oldest table first: what a later one has counts. */
static void read_tables(struct memtables *memtables, struct frozen *frozen)
{
    struct overlay_record records[7];
    for (size_t table = frozen->view.count; table > 0; table--) {
        struct overlay_range range = {.kind = 'S'};
        size_t count;
        do {
            count = memtables_fetch(memtables, &frozen->view, table - 1, &range, records, 7);
            for (size_t i = 0; i < count; i++) {
                put_writer(&frozen->stored, &records[i]);
            }
            if (count > 0) {
                range.from = bytes_of(records[count - 1].kind_and_key.data + 1, 3);
                range.after_from = true;
            }
        } while (count == 7);
    }
}

static void *read_states(void *argument)
{
    struct reader_thread *reader = argument;
    while (!atomic_load(&reader->is_ended)) {
        if (!atomic_load(&reader->is_given)) {
            sched_yield();
            continue;
        }
        struct frozen *frozen = &reader->frozen;
        read_tables(reader->database->memtables, frozen);
        reader->wrong += memcmp(&frozen->stored, &frozen->expected, sizeof frozen->stored) != 0;
        memtables_release(reader->database->memtables, &frozen->view);
        atomic_store(&reader->is_given, false);
    }
    return NULL;
}

/* The flusher and they read the same tables, each without waiting for the other. */
static void test_other_threads_read_whole_states(void **state)
{
    (void)state;
    static struct database database;
    static struct records expected;
    static struct reader_thread readers[READERS];
    struct overlay *pending = overlay_new(0);
    uint64_t random = 5;
    uint64_t given = 0;
    begin(&database, 0);
    for (size_t i = 0; i < READERS; i++) {
        readers[i].database = &database;
        assert_int_equal(pthread_create(&readers[i].thread, NULL, read_states, &readers[i]), 0);
    }
    for (uint64_t index = 1; index <= 6000 || given < 100; index++) {
        assert_true(commit_some(&database, pending, &expected, index, &random));
        struct reader_thread *reader = &readers[index % READERS];
        if (!atomic_load(&reader->is_given)) {
            freeze(&database, &reader->frozen, &expected);
            atomic_store(&reader->is_given, true);
            given++;
        }
    }
    for (size_t i = 0; i < READERS; i++) {
        while (atomic_load(&readers[i].is_given)) {
            sched_yield();
        }
        atomic_store(&readers[i].is_ended, true);
        assert_int_equal(pthread_join(readers[i].thread, NULL), 0);
        assert_int_equal(readers[i].wrong, 0);
    }
    end(&database);
    overlay_free(pending);
}

/* Nobody waits for ever, and all hear why. */
static void test_a_failure_ends_all_waiting(void **state)
{
    (void)state;
    static struct database database;
    static struct records expected;
    struct overlay *pending = overlay_new(0);
    uint64_t random = 4;
    uint64_t index = 0;
    begin(&database, 3);
    while (commit_some(&database, pending, &expected, ++index, &random)) {
        assert_true(index < 100000);
    }
    assert_string_equal(error.text, "no room");
    error.text[0] = '\0';
    assert_false(memtables_flush(database.memtables, &error));
    assert_string_equal(error.text, "no room");
    error.text[0] = '\0';
    assert_false(memtables_check(database.memtables, &error));
    assert_string_equal(error.text, "no room");
    end(&database);
    overlay_free(pending);
}

/* ---- when tables are flushed ---- */

/* A record that is new. */
static void commit_one(struct memtables *memtables)
{
    static const uint8_t value[100];
    uint64_t index = memtables_newest(memtables)->applied_index + 1;
    const struct overlay_key key = overlay_key_of('S', bytes_of(&index, sizeof index));
    struct overlay *pending = overlay_new(0);
    overlay_put(pending, &key, bytes_of(value, sizeof value));
    assert_true(memtables_commit(memtables, pending, index, &error));
    overlay_free(pending);
}

/* Until there are so many tables; gives the last index. */
static uint64_t fill(struct memtables *memtables, size_t tables)
{
    while (memtables_newest(memtables)->count < tables) {
        commit_one(memtables);
    }
    return memtables_newest(memtables)->applied_index;
}

static void test_nodes_flush_in_turns(void **state)
{
    (void)state;
    enum { NODES = 5 };
    uint64_t first[NODES + 1];
    uint64_t whole = 0;
    for (uint64_t id = 0; id <= NODES; id++) {
        struct memtables *memtables = memtables_new(TABLE_BYTES, id, 0);
        first[id] = fill(memtables, 2);
        whole = id == 0 ? first[id] : whole;
        assert_int_equal(fill(memtables, 3) - first[id], whole);
        memtables_free(memtables);
        for (uint64_t other = 1; other < id; other++) {
            uint64_t apart = (first[id] + whole - first[other]) % whole;
            assert_in_range(apart, whole / 8, whole - whole / 8);
        }
    }
}

static void test_flushing_gets_urgent_as_the_next_table_fills(void **state)
{
    (void)state;
    struct memtables *memtables = memtables_new(TABLE_BYTES, 0, 0);
    uint64_t whole = fill(memtables, 2);
    for (uint64_t i = 0; i < whole / 4; i++) {
        assert_false(memtables_is_urgent(memtables));
        commit_one(memtables);
    }
    for (uint64_t i = 0; i < whole / 4; i++) {
        commit_one(memtables);
    }
    assert_true(memtables_is_urgent(memtables));
    fill(memtables, 3); /* an empty one, but the last that there is */
    assert_true(memtables_is_urgent(memtables));
    memtables_free(memtables);
}

static void test_flushing_is_urgent_for_whoever_waits(void **state)
{
    (void)state;
    struct memtables *memtables = memtables_new(TABLE_BYTES, 0, 0);
    fill(memtables, 2);
    error_set(&error, "so that nobody waits here");
    memtables_fail(memtables, &error);
    assert_false(memtables_is_urgent(memtables));
    assert_false(memtables_flush(memtables, &error));
    assert_true(memtables_is_urgent(memtables));
    memtables_free(memtables);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_states_are_whole),
        cmocka_unit_test(test_other_threads_read_whole_states),
        cmocka_unit_test(test_a_failure_ends_all_waiting),
        cmocka_unit_test(test_nodes_flush_in_turns),
        cmocka_unit_test(test_flushing_gets_urgent_as_the_next_table_fills),
        cmocka_unit_test(test_flushing_is_urgent_for_whoever_waits),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
