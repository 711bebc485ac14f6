/*
 * test_id_filter.c - an id that a file has is never absent, while files come, ids are forgotten and
 * the filter is made anew; most others are.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "base/error.h"
#include "state/id_filter.h"
#include "state/state_options.h"
#include "storage/file.h"

enum { FIRST_KEYS = 100, MOST_BYTES = 1 << 20, PATIENCE_MS = 30000 };

static char directory[64];
static rocksdb_options_t *options;
static rocksdb_t *db;

static int open_database(void **state)
{
    (void)state;
    char *words = NULL;
    snprintf(directory, sizeof directory, "/tmp/holdfast-ids-XXXXXX");
    if (mkdtemp(directory) == NULL) {
        return 1;
    }
    options = state_options_new(0, 1 << 20, 1 << 20);
    db = rocksdb_open(options, directory, &words);
    return words != NULL;
}

static int close_database(void **state)
{
    (void)state;
    struct error error;
    rocksdb_close(db);
    rocksdb_options_destroy(options);
    return !file_system_posix.remove_tree(NULL, directory, &error);
}

static struct id_filter *must_start(size_t max_bytes)
{
    const struct id_filter_options ids = {db, FIRST_KEYS, max_bytes};
    struct id_filter *filter = id_filter_start(&ids);
    assert_non_null(filter);
    return filter;
}

static struct bytes key_of(char text[24], uint64_t id)
{
    return bytes_of(text,
                    (size_t)snprintf(text, 24, "%c%016u", id % 2 == 0 ? 'O' : 'R', (unsigned)id));
}

static bool is_absent(const struct id_filter *filter, uint64_t id)
{
    char text[24];
    struct bytes key = key_of(text, id);
    const struct overlay_key hashed =
        overlay_key_of(key.data[0], bytes_of(key.data + 1, key.len - 1));
    return id_filter_is_absent(filter, &hashed);
}

static void forget(struct id_filter *filter, uint64_t first, uint64_t count)
{
    char text[24];
    char *words = NULL;
    rocksdb_writeoptions_t *write = rocksdb_writeoptions_create();
    for (uint64_t id = first; id < first + count; id++) {
        struct bytes key = key_of(text, id);
        id_filter_add(filter, &(struct overlay_record){.kind_and_key = key, .removed = true}, 1);
        rocksdb_delete(db, write, (char *)key.data, key.len, &words);
        assert_null(words);
    }
    rocksdb_writeoptions_destroy(write);
}

/* As the flusher does: ids from `first` on, and those before it are forgotten. */
static void write_file(struct id_filter *filter, uint64_t first, uint64_t count, uint64_t forgotten)
{
    char text[24];
    char *words = NULL;
    rocksdb_writeoptions_t *write = rocksdb_writeoptions_create();
    id_filter_begin_file(filter);
    for (uint64_t id = first; id < first + count; id++) {
        struct bytes key = key_of(text, id);
        id_filter_add(filter, &(struct overlay_record){.kind_and_key = key}, 1);
        rocksdb_put(db, write, (char *)key.data, key.len, "x", 1, &words);
        assert_null(words);
    }
    forget(filter, first - forgotten, forgotten);
    id_filter_end_file(filter);
    rocksdb_writeoptions_destroy(write);
}

enum { UNKNOWN = 1000000, UNKNOWNS = 10000 };

static unsigned count_absent(const struct id_filter *filter)
{
    unsigned absent = 0;
    for (uint64_t id = UNKNOWN; id < UNKNOWN + UNKNOWNS; id++) {
        absent += is_absent(filter, id);
    }
    return absent;
}

/* Until the filter knows most ids that nobody has used; it is made by another thread. */
static void await_absent(struct id_filter *filter)
{
    const struct timespec pause = {.tv_nsec = 1000000};
    for (int ms = 0; count_absent(filter) < UNKNOWNS * 4 / 5; ms++) {
        assert_true(ms < PATIENCE_MS);
        nanosleep(&pause, NULL);
        id_filter_switch(filter);
    }
}

static void test_known_ids_are_never_absent(void **state)
{
    (void)state;
    enum { FILES = 150, IN_FILE = 70 };
    struct id_filter *filter = must_start(MOST_BYTES);
    for (uint64_t file = 0; file < FILES; file++) {
        if (file % 40 == 39) { /* a restart: it is made of the files */
            id_filter_stop(filter);
            filter = must_start(MOST_BYTES);
        }
        write_file(filter, file * IN_FILE, IN_FILE, 0);
        id_filter_switch(filter);
        for (uint64_t id = 0; id < (file + 1) * IN_FILE; id++) {
            assert_false(is_absent(filter, id));
        }
    }
    await_absent(filter);
    id_filter_stop(filter);
}

/* An id whose file never came would be absent from a filter that is made anew. */
static void test_growth_alone_reads_no_files(void **state)
{
    (void)state;
    enum { FILES = 100, IN_FILE = 70, NEVER_WRITTEN = 2 * UNKNOWN };
    char text[24];
    struct id_filter *filter = must_start(MOST_BYTES);
    await_absent(filter);
    id_filter_begin_file(filter);
    id_filter_add(filter, &(struct overlay_record){.kind_and_key = key_of(text, NEVER_WRITTEN)}, 1);
    id_filter_end_file(filter);
    for (uint64_t file = 0; file < FILES; file++) {
        write_file(filter, file * IN_FILE, IN_FILE, 0);
        id_filter_switch(filter);
        assert_false(is_absent(filter, NEVER_WRITTEN));
    }
    id_filter_stop(filter);
}

/* A week of orders that are forgotten after a day: the filter goes on to say something. */
static void test_forgotten_ids_go(void **state)
{
    (void)state;
    enum { FILES = 200, IN_FILE = 100 };
    struct id_filter *filter = must_start(20000);
    for (uint64_t file = 1; file <= FILES; file++) {
        write_file(filter, file * IN_FILE, IN_FILE, IN_FILE);
        id_filter_switch(filter);
        await_absent(filter); /* it never gets too small for all that ever were */
        for (uint64_t id = file * IN_FILE; id < (file + 1) * IN_FILE; id++) {
            assert_false(is_absent(filter, id));
        }
    }
    id_filter_stop(filter);
}

/* Half of the room is for those that live: it is full before long, and made anew. */
static void test_many_live_on(void **state)
{
    (void)state;
    enum { LIVE = 8000, FILES = 100, IN_FILE = 400 };
    struct id_filter *filter = must_start(20000);
    write_file(filter, 0, LIVE, 0);
    for (uint64_t file = 0; file < FILES; file++) {
        uint64_t first = LIVE + file * IN_FILE;
        write_file(filter, first, IN_FILE, 0);
        id_filter_begin_file(filter);
        forget(filter, first - LIVE, IN_FILE);
        id_filter_end_file(filter);
        if (file % 20 == 19) {
            await_absent(filter);
        }
        id_filter_switch(filter);
        for (uint64_t id = first + IN_FILE - LIVE; id < first + IN_FILE; id++) {
            assert_false(is_absent(filter, id));
        }
    }
    id_filter_stop(filter);
}

static void test_too_many_ids(void **state)
{
    (void)state;
    struct id_filter *filter = must_start(1000);
    await_absent(filter);
    write_file(filter, 0, 5000, 0);
    for (uint64_t id = 0; id < 6000; id++) {
        assert_false(is_absent(filter, id));
    }
    id_filter_stop(filter);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_known_ids_are_never_absent, open_database,
                                        close_database),
        cmocka_unit_test_setup_teardown(test_growth_alone_reads_no_files, open_database,
                                        close_database),
        cmocka_unit_test_setup_teardown(test_forgotten_ids_go, open_database, close_database),
        cmocka_unit_test_setup_teardown(test_many_live_on, open_database, close_database),
        cmocka_unit_test_setup_teardown(test_too_many_ids, open_database, close_database),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
