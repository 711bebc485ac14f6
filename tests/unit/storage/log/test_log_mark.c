/*
 * test_log_mark.c - the log's mark: its file, and what counts as a loss.
 */
#include "cmocka_test.h"

#include <errno.h>

#include "sim_files.h"
#include "storage/log_mark.h"

#define INCARNATION 7
#define PATH        "./log-mark"
#define SLOT_BYTES  4096

static struct log_end end_at(uint64_t index)
{
    return (struct log_end){.index = index, .term = 3, .batch = index + 100};
}

/* Returns the index that was found, and then stores the marks up to `last`. */
static uint64_t reopen(struct sim_disk *disk, uint64_t incarnation, uint64_t last)
{
    const struct file_system files = sim_disk_files(disk);
    struct error error;
    struct log_end found;
    struct log_mark *mark = log_mark_open(&files, ".", incarnation, &found, &error);
    assert_non_null(mark);
    const struct log_end expected = found.index != 0 ? end_at(found.index) : (struct log_end){0};
    assert_memory_equal(&found, &expected, sizeof found);
    for (uint64_t index = found.index + 1; index <= last; index++) {
        assert_true(log_mark_store(mark, end_at(index), &error));
    }
    log_mark_close(mark);
    return found.index;
}

static void the_latest_mark_survives_a_power_cut(void **state)
{
    (void)state;
    struct sim_disk *disk = sim_disk_new(1);
    for (uint64_t index = 0; index < 5; index++) {
        assert_int_equal(reopen(disk, INCARNATION, index + 1), index);
        sim_disk_crash(disk, SIM_LOSE_ALL);
    }
    assert_int_equal(reopen(disk, INCARNATION + 1, 0), 0);
    sim_disk_free(disk);
}

static void any_damaged_byte_leaves_the_previous_mark(void **state)
{
    (void)state;
    struct sim_disk *disk = sim_disk_new(1);
    reopen(disk, INCARNATION, 3);
    for (uint64_t offset = SLOT_BYTES; offset < sim_disk_content(disk, PATH).len; offset++) {
        sim_disk_flip(disk, PATH, offset, 1);
        assert_int_equal(reopen(disk, INCARNATION, 0), 2);
        sim_disk_flip(disk, PATH, offset, 1);
    }
    assert_int_equal(reopen(disk, INCARNATION, 0), 3);
    sim_disk_free(disk);
}

/* A process that stops before its sync succeeds leaves the mark in the page cache only. */
static void a_mark_that_was_found_survives_a_power_cut(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= 8; seed++) {
        struct sim_disk *disk = sim_disk_new(seed);
        const struct file_system files = sim_disk_files(disk);
        struct error error;
        struct log_end found;
        reopen(disk, INCARNATION, seed);
        struct log_mark *mark = log_mark_open(&files, ".", INCARNATION, &found, &error);
        assert_non_null(mark);
        sim_disk_fail(disk, SIM_SYNC, 1, EIO);
        assert_false(log_mark_store(mark, end_at(seed + 1), &error));
        sim_disk_kill(disk);
        log_mark_close(mark);

        assert_int_equal(reopen(disk, INCARNATION, 0), seed + 1);
        sim_disk_crash(disk, SIM_LOSE_ALL);
        assert_int_equal(reopen(disk, INCARNATION, 0), seed + 1);
        sim_disk_free(disk);
    }
}

static bool shows_loss(uint64_t index, uint64_t term, uint64_t batch)
{
    const struct log_end marked = {.index = 100, .term = 3, .batch = 50};
    return log_mark_shows_loss(marked, (struct log_end){index, term, batch});
}

static void only_missing_batches_with_later_entries_are_a_loss(void **state)
{
    (void)state;
    assert_true(shows_loss(99, 3, 49));
    assert_true(shows_loss(120, 2, 49)); /* the lost batch had truncated the log */
    assert_false(shows_loss(100, 3, 50));
    assert_false(shows_loss(101, 3, 51));
    assert_false(shows_loss(90, 2, 51)); /* truncated before the mark could follow */
    assert_false(shows_loss(0, 0, 0));   /* replaced by a snapshot */
    assert_false(shows_loss(500, 3, 2)); /* and then continued by an earlier release */
    assert_false(log_mark_shows_loss((struct log_end){0}, end_at(1)));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_latest_mark_survives_a_power_cut),
        cmocka_unit_test(any_damaged_byte_leaves_the_previous_mark),
        cmocka_unit_test(a_mark_that_was_found_survives_a_power_cut),
        cmocka_unit_test(only_missing_batches_with_later_entries_are_a_loss),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
