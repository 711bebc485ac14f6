/*
 * test_state_db_files.c - what the state database finds in its directory, and leaves there: what is
 * damaged, foreign or in use is refused, with words.
 */
#include "state_fixture.h"

#include <dirent.h>
#include <fcntl.h>
#include <rocksdb/c.h>
#include <signal.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

static void with_raw_database(const char *key, size_t key_len, const char *value, size_t value_len)
{
    char *words = NULL;
    rocksdb_options_t *options = rocksdb_options_create();
    rocksdb_options_set_create_if_missing(options, 1);
    rocksdb_writeoptions_t *write = rocksdb_writeoptions_create();
    rocksdb_t *db = rocksdb_open(options, directory, &words);
    assert_null(words);
    rocksdb_put(db, write, key, key_len, value, value_len, &words);
    assert_null(words);
    rocksdb_close(db);
    rocksdb_writeoptions_destroy(write);
    rocksdb_options_destroy(options);
}

static void expect_no_open(const struct state_db_options *options, const char *words)
{
    assert_null(state_db_open(options, &error));
    if (strstr(error.text, words) == NULL || strstr(error.text, directory) == NULL) {
        fail_msg("'%s' and the directory expected in: %s", words, error.text);
    }
}

/* As a node's own, and as one that came from elsewhere: of that nobody must be told to move his own
 * state away. */
static void expect_refusal_of(bool foreign, const char *words, const char *words_of_fetched)
{
    bool is_foreign = !foreign;
    const struct state_db_options own = {.path = directory};
    const struct state_db_options fetched = {.path = directory, .is_foreign = &is_foreign};
    expect_no_open(&own, words);
    expect_no_open(&fetched, words_of_fetched);
    assert_int_equal(is_foreign, foreign);
    assert_true(!foreign || strstr(error.text, "is rebuilt") == NULL);
}

static void expect_refusal(const char *words)
{
    expect_refusal_of(false, words, words);
}

static void test_newer_format(void **state)
{
    (void)state;
    with_raw_database("Aapplied", 8, "\2\0\0\0\1\0\0\0\0\0\0\0", 12);
    const char *words = "format 2, but this program supports format 1";
    expect_refusal_of(true, words, words);
}

static void test_broken_applied_index(void **state)
{
    (void)state;
    with_raw_database("Aapplied", 8, "\1\0\0\0\1\0\0\0", 8);
    expect_refusal("an unreadable applied index");
}

static void test_not_a_nodes_database(void **state)
{
    (void)state;
    with_raw_database("Sabc", 4, "x", 1);
    expect_refusal("no applied index");
}

/* A library that is older than the one that wrote it finds no sense in what it reads. */
static void test_a_database_of_another_library(void **state)
{
    (void)state;
    char path[sizeof directory + 16];
    with_raw_database("Sabc", 4, "x", 1);
    snprintf(path, sizeof path, "%s/CURRENT", directory);
    FILE *file = fopen(path, "w");
    assert_non_null(file);
    assert_true(fputs("something else", file) >= 0);
    assert_int_equal(fclose(file), 0);
    expect_refusal_of(true, "cannot be opened: Corruption", "cannot be opened: Corruption");
}

/* Nobody has this much: the disk is as good as full. */
static void test_no_room(void **state)
{
    (void)state;
    const struct state_db_options options = {.path = directory,
                                             .write_buffer_bytes = (size_t)1 << 60};
    assert_null(state_db_open(&options, &error));
    assert_non_null(strstr(error.text, directory));
    assert_non_null(strstr(error.text, "free some disk space"));
}

static void test_open_twice(void **state)
{
    (void)state;
    struct state_db *db = must_open();
    expect_refusal("cannot be opened");
    must_close(db);
}

static bool pass_by(void *context, struct bytes key, struct bytes value)
{
    (void)context;
    (void)key;
    (void)value;
    return true;
}

static void flip_in_tables(off_t back_from_end, bool truncate_file)
{
    DIR *stream = opendir(directory);
    assert_non_null(stream);
    const struct dirent *entry;
    size_t flipped = 0;
    while ((entry = readdir(stream)) != NULL) {
        const char *dot = strrchr(entry->d_name, '.');
        if (dot == NULL || strcmp(dot, ".sst") != 0) {
            continue;
        }
        int fd = openat(dirfd(stream), entry->d_name, O_RDWR);
        assert_true(fd >= 0);
        off_t size = lseek(fd, 0, SEEK_END);
        off_t at = back_from_end > 0 ? size - back_from_end : 100;
        char byte;
        assert_int_equal(pread(fd, &byte, 1, at), 1);
        byte ^= 1;
        assert_int_equal(pwrite(fd, &byte, 1, at), 1);
        assert_true(!truncate_file || ftruncate(fd, size / 2) == 0);
        close(fd);
        flipped++;
    }
    closedir(stream);
    assert_true(flipped > 0);
}

static void fill_and_close(void)
{
    struct state_db *db = must_open();
    struct ledger_store store = state_db_store(db);
    for (unsigned i = 0; i < 200; i++) {
        char key[16];
        snprintf(key, sizeof key, "%u", i);
        put(store, LEDGER_KIND_STOCK, key, "some value that is long enough to fill a block or two");
    }
    must_commit(db, 1);
    must_close(db);
}

static void test_flipped_block(void **state)
{
    (void)state;
    fill_and_close();
    flip_in_tables(0, false);
    const struct state_db_options options = {.path = directory};
    struct state_db *db = state_db_open(&options, &error);
    if (db != NULL) {
        struct ledger_store store = state_db_store(db);
        assert_false(store.ops->scan(store.store, LEDGER_KIND_STOCK, bytes_of(NULL, 0),
                                     bytes_of(NULL, 0), pass_by, NULL, &error));
        struct bytes value;
        struct error get_error = {0};
        assert_int_equal(
            store.ops->get(store.store, LEDGER_KIND_STOCK, BYTES_LITERAL("0"), &value, &get_error),
            STORE_ERROR);
        struct error ignored;
        (void)state_db_close(db, &ignored);
    }
    assert_non_null(strstr(error.text, "Corruption"));
    assert_non_null(strstr(error.text, directory));
    assert_non_null(strstr(error.text, "rebuilt if the log"));
}

static void test_cut_table(void **state)
{
    (void)state;
    fill_and_close();
    flip_in_tables(1, true);
    expect_refusal_of(true, "rebuilt if the log", "cannot be opened: Corruption");
}

/* RocksDB calls it a corruption, and there is nothing foreign in it: the table can't be read. So it
 * is with any table that can't be opened, of a disk that fails or for want of descriptors. */
static void test_table_that_is_gone(void **state)
{
    (void)state;
    fill_and_close();
    DIR *stream = opendir(directory);
    assert_non_null(stream);
    const struct dirent *entry;
    while ((entry = readdir(stream)) != NULL) {
        const char *dot = strrchr(entry->d_name, '.');
        assert_true(dot == NULL || strcmp(dot, ".sst") != 0 ||
                    unlinkat(dirfd(stream), entry->d_name, 0) == 0);
    }
    closedir(stream);
    expect_refusal("rebuilt if the log");
    assert_non_null(strstr(error.text, "cannot be opened: Corruption"));
}

static size_t count_files(const char *end)
{
    size_t count = 0;
    DIR *stream = opendir(directory);
    assert_non_null(stream);
    const struct dirent *entry;
    while ((entry = readdir(stream)) != NULL) {
        const char *dot = strrchr(entry->d_name, '.');
        count += dot != NULL && strcmp(dot, end) == 0;
    }
    closedir(stream);
    return count;
}

/* However often a node is started. */
static void test_starts_leave_no_files(void **state)
{
    (void)state;
    for (uint64_t i = 1; i <= 20; i++) {
        struct state_db *db = must_open();
        assert_int_equal(state_db_applied_index(db), i - 1);
        must_commit(db, i);
        must_close(db);
    }
    assert_in_range(count_files(".log"), 0, 2);
    /* A close ends the merge that is under way. */
    struct state_db *db = must_open();
    for (unsigned waited_ms = 0; count_files(".sst") > 20; waited_ms++) {
        assert_true(waited_ms < 30000);
        usleep(1000);
    }
    must_close(db);
}

/* Their numbers have as many digits. `newest` gets its name. */
static void link_newest_table(const char *name, char newest[32])
{
    DIR *stream = opendir(directory);
    assert_non_null(stream);
    const struct dirent *entry;
    newest[0] = '\0';
    while ((entry = readdir(stream)) != NULL) {
        const char *dot = strrchr(entry->d_name, '.');
        if (dot != NULL && strcmp(dot, ".sst") == 0 && strcmp(entry->d_name, newest) > 0) {
            snprintf(newest, 32, "%.31s", entry->d_name);
        }
    }
    assert_int_equal(linkat(dirfd(stream), newest, dirfd(stream), name, 0), 0);
    closedir(stream);
}

/* RocksDB takes a flushed file over by a second name, and goes on where it can't remove the first:
 * whoever writes under that one again writes over a table. */
static void test_a_table_is_not_written_over(void **state)
{
    (void)state;
    struct state_db *db = must_open();
    put(state_db_store(db), LEDGER_KIND_STOCK, "a", "1");
    must_commit(db, 1);
    must_close(db);
    db = must_open();
    char newest[32];
    link_newest_table("flushed.sst", newest);
    put(state_db_store(db), LEDGER_KIND_STOCK, "b", "2");
    must_commit(db, 2);
    must_close(db);
    db = must_open();
    expect_scan(state_db_store(db), LEDGER_KIND_STOCK, "", "", 100, "a=1 b=2 ");
    must_close(db);
}

static void remove_table(const char *name)
{
    char path[sizeof directory + 32];
    snprintf(path, sizeof path, "%s/%s", directory, name);
    assert_int_equal(unlink(path), 0);
}

/* A disk that fails as RocksDB notes down that it has taken a file over: the file is removed again,
 * and the note may be there. */
static void test_a_table_that_was_removed_again(void **state)
{
    (void)state;
    for (uint64_t i = 1; i <= 3; i++) {
        struct state_db *db = must_open();
        put(state_db_store(db), LEDGER_KIND_STOCK, i == 1 ? "a" : i == 2 ? "b" : "c", "1");
        must_commit(db, i);
        must_close(db);
    }
    char newest[32];
    link_newest_table("flushed.sst", newest);
    remove_table(newest);
    struct state_db *db = must_open();
    assert_int_equal(state_db_applied_index(db), 3);
    expect_scan(state_db_store(db), LEDGER_KIND_STOCK, "", "", 100, "a=1 b=1 c=1 ");
    must_close(db);
}

/* A disk that takes no more: in a child, whose files may not grow beyond a few KiB. */
static void commit_until_it_fails(void)
{
    signal(SIGXFSZ, SIG_IGN);
    const struct state_db_options options = {.path = directory, .write_buffer_bytes = 64u << 10};
    struct state_db *db = state_db_open(&options, &error);
    struct rlimit limit = {16u << 10, 16u << 10};
    if (db == NULL || setrlimit(RLIMIT_FSIZE, &limit) != 0) {
        _exit(2);
    }
    struct ledger_store store = state_db_store(db);
    uint64_t index = 0;
    do {
        if (++index == 20000) {
            _exit(3); /* it never failed */
        }
        char key[16];
        uint8_t value[1000];
        snprintf(key, sizeof key, "%u", (unsigned)index);
        memset(value, (int)(index * 7), sizeof value);
        if (!store.ops->put(store.store, LEDGER_KIND_ORDER, bytes_of_string(key),
                            bytes_of(value, sizeof value), &error)) {
            _exit(4);
        }
    } while (state_db_commit(db, index, &error));
    if (strstr(error.text, directory) == NULL || strstr(error.text, "cannot be written") == NULL) {
        _exit(5);
    }
    if (state_db_commit(db, index, &error) || strstr(error.text, "an earlier failure") == NULL) {
        _exit(6);
    }
    if (state_db_applied_index(db) != index - 1 || state_db_close(db, &error)) {
        _exit(7);
    }
    _exit(0);
}

static void test_failed_write_is_final(void **state)
{
    (void)state;
    pid_t child = fork();
    assert_true(child >= 0);
    if (child == 0) {
        commit_until_it_fails();
    }
    int status;
    assert_int_equal(waitpid(child, &status, 0), child);
    assert_true(WIFEXITED(status));
    assert_int_equal(WEXITSTATUS(status), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        /* The first: it forks, and must do so before RocksDB has threads in this process. */
        ON_DISK(test_failed_write_is_final),
        ON_DISK(test_newer_format),
        ON_DISK(test_broken_applied_index),
        ON_DISK(test_not_a_nodes_database),
        ON_DISK(test_a_database_of_another_library),
        ON_DISK(test_no_room),
        ON_DISK(test_open_twice),
        ON_DISK(test_flipped_block),
        ON_DISK(test_cut_table),
        ON_DISK(test_table_that_is_gone),
        ON_DISK(test_starts_leave_no_files),
        ON_DISK(test_a_table_is_not_written_over),
        ON_DISK(test_a_table_that_was_removed_again),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
