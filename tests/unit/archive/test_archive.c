/*
 * test_archive.c - the archive library on a temporary directory. Entry N has the time 1000 * N.
 */
#include <ftw.h>
#include <glob.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "archive/base.h"
#include "archive/divergence.h"
#include "archive/log.h"
#include "archive/maintain.h"
#include "archive/prune.h"
#include "cmocka_test.h"

#define OLD    UINT64_C(0xa)
#define NEW    UINT64_C(0xb)
#define FUTURE (INT64_C(1) << 50)
#define DAY    INT64_C(86400000)
/* The header of a ledger entry whose count of commands is not zero. */
#define COMMANDS "a header with a count...."

static char root[PATH_MAX / 2];
static struct archive_store *store;
static struct archive_catalog catalog;
static struct archive_point point;
static struct archive_ages ages;
static struct archive_pruned pruned;
static struct error error;

static int set_up(void **state)
{
    (void)state;
    const char *temporary = getenv("TMPDIR");
    snprintf(root, sizeof root, "%s/archive-XXXXXX", temporary != NULL ? temporary : "/tmp");
    assert_non_null(mkdtemp(root));
    store = archive_store_open(root, &error);
    assert_true(archive_create(store, &error));
    return 0;
}

static int remove_one(const char *path, const struct stat *status, int kind, struct FTW *place)
{
    (void)status;
    (void)kind;
    (void)place;
    return remove(path);
}

static int tear_down(void **state)
{
    (void)state;
    archive_catalog_free(&catalog);
    archive_ages_free(&ages);
    archive_store_close(store);
    return nftw(root, remove_one, 8, FTW_DEPTH | FTW_PHYS);
}

/* ---- building an archive ---- */

static struct archive_entry entry_at(uint64_t index, const char *data)
{
    return (struct archive_entry){.index = index,
                                  .term = 1,
                                  .type = 1,
                                  .time_ms = (int64_t)index * 1000,
                                  .has_digest = index % 2 == 0,
                                  .digest = {index, 7},
                                  .data = bytes_of_string(data)};
}

static void put_log_of(uint64_t timeline, uint64_t first, uint64_t last, bool is_start,
                       const char *data)
{
    struct archive_batch batch = {0};
    struct archive_segment segment;
    struct archive_entry entry = entry_at(is_start ? 0 : first - 1, data);
    archive_batch_reset(&batch, is_start ? (struct archive_link){0} : archive_link_of(&entry));
    for (uint64_t index = first; index <= last; index++) {
        entry = entry_at(index, data);
        archive_batch_add(&batch, &entry);
    }
    assert_true(archive_batch_put(store, timeline, 1, &batch, &segment, &error));
    archive_batch_free(&batch);
}

static void put_log(uint64_t first, uint64_t last)
{
    put_log_of(OLD, first, last, false, "entry");
}

/* Of two files: one that all base backups share, and one of its own. */
static void put_base(uint64_t timeline, uint64_t index)
{
    const struct bytes contents[] = {BYTES_LITERAL("shared"), bytes_of(&index, sizeof index)};
    struct hash128 hashes[2];
    struct archive_file files[2] = {{.name = "a"}, {.name = "b"}};
    const struct archive_manifest manifest = {.files = files, .file_count = 2};
    const struct archive_base base = {.index = index, .time_ms = (int64_t)index * 1000};
    for (size_t i = 0; i < 2; i++) {
        hashes[i] = hash128_of(contents[i]);
        files[i].size = contents[i].len;
        files[i].crc = crc32c(0, contents[i].data, contents[i].len);
        files[i].chunks = &hashes[i];
        assert_true(archive_chunk_put(store, hashes[i], contents[i], &error));
    }
    assert_true(archive_base_commit(store, timeline, &base, &manifest, &error));
}

static void put_origin(uint64_t id, uint64_t sequence)
{
    const struct archive_timeline timeline = {.id = id, .sequence = sequence};
    assert_true(archive_timeline_create(store, &timeline, &error));
}

static const char *only_file(const char *pattern)
{
    static char path[PATH_MAX];
    glob_t found;
    snprintf(path, sizeof path, "%s/%s", root, pattern);
    assert_int_equal(glob(path, 0, NULL, &found), 0);
    assert_int_equal(found.gl_pathc, 1);
    snprintf(path, sizeof path, "%s", found.gl_pathv[0]);
    globfree(&found);
    return path;
}

static const char *chunk_of_base(uint64_t index)
{
    char name[64];
    struct hash128 hash = hash128_of(bytes_of(&index, sizeof index));
    snprintf(name, sizeof name, "chunks/%016" PRIx64 "%016" PRIx64, hash.high, hash.low);
    return only_file(name);
}

/* ---- reading it ---- */

static void load(void)
{
    archive_catalog_free(&catalog);
    assert_true(archive_catalog_load(store, &catalog, &error));
    assert_true(archive_divergence_find(store, &catalog, &error));
}

static bool prune_by_clock(const struct archive_catalog *listed, int64_t now_ms, int64_t keep_ms)
{
    const struct archive_retention retention = {.keep_ms = keep_ms, .now_ms = now_ms};
    return archive_prune(store, listed, &retention, &pruned, &error);
}

/* As the timeline's archiver does, after it has run for some more time. Returns the bases pruned.
 */
static size_t prune_after(uint64_t timeline, int64_t elapsed_ms, int64_t keep_ms)
{
    const struct archive_retention retention = {
        .keep_ms = keep_ms, .ages = &ages, .timeline = timeline};
    load();
    archive_ages_advance(&ages, elapsed_ms);
    assert_true(archive_prune(store, &catalog, &retention, &pruned, &error));
    return pruned.bases;
}

static bool choose(struct archive_target target)
{
    load();
    return archive_choose(&catalog, &target, &point, &error);
}

static bool follow(void *context, const struct archive_entry *entry, struct error *unused)
{
    uint64_t *last = context;
    (void)unused;
    assert_int_equal(entry->index, ++*last);
    assert_int_equal(entry->time_ms, entry->index * 1000);
    assert_int_equal(entry->digest.low, entry->index % 2 == 0 ? entry->index : 0);
    return true;
}

/* The last index replayed; 0 on failure. */
static uint64_t replay(void)
{
    uint64_t last = point.base->index;
    return archive_log_read(store, &point, follow, &last, &error) ? last : 0;
}

static void expect_restore(struct archive_target target, uint64_t base, uint64_t last)
{
    assert_true(choose(target));
    assert_int_equal(point.base->index, base);
    assert_int_equal(replay(), last);
}

static void expect_error(enum error_kind kind, const char *text)
{
    if (error.kind != kind || strstr(error.text, text) == NULL) {
        fail_msg("expected kind %d with \"%s\", got kind %d: %s", kind, text, error.kind,
                 error.text);
    }
}

static void note_damage(void *context, const char *message)
{
    error_refuse(context, ERROR_DAMAGED, "%s", message);
}

static void ignore_progress(void *context, uint64_t bytes)
{
    (void)context;
    (void)bytes;
}

static size_t verify(void)
{
    struct archive_findings findings = {note_damage, ignore_progress, &error, 0, 0};
    struct error failure;
    assert_true(archive_verify(store, &catalog, &findings, &failure));
    return findings.damage_count;
}

static bool collect(void *context, struct bytes data, struct error *unused)
{
    (void)unused;
    buffer_append_bytes(context, data);
    return true;
}

/* ---- tests ---- */

static void chooses_the_latest_base_before_the_target(void **state)
{
    (void)state;
    put_base(OLD, 10);
    put_base(OLD, 25);
    put_log_of(OLD, 9, 20, true, "entry");
    put_log(15, 22); /* from a second archiver */
    put_log(21, 30);
    expect_restore((struct archive_target){0}, 25, 30);
    expect_restore((struct archive_target){.index = 10}, 10, 10);
    expect_restore((struct archive_target){.index = 24}, 10, 24);
    expect_restore((struct archive_target){.time_ms = 24999}, 10, 24);
    expect_restore((struct archive_target){.time_ms = 27000}, 25, 27);
    assert_true(archive_point_use_earlier_base(&point));
    assert_int_equal(replay(), 27);
    assert_false(archive_point_use_earlier_base(&point));
    assert_false(choose((struct archive_target){.time_ms = 9999}));
    expect_error(ERROR_ARGUMENT, "before the start");
    assert_false(choose((struct archive_target){.index = 31}));
    expect_error(ERROR_ARGUMENT, "after the end");
    assert_int_equal(verify(), 0);
}

static void chooses_among_timelines(void **state)
{
    (void)state;
    assert_false(choose((struct archive_target){0}));
    expect_error(ERROR_ARGUMENT, "empty");
    put_origin(OLD, 1);
    put_origin(NEW, 2);
    put_base(OLD, 10);
    put_log(11, 20);
    put_log_of(NEW, 100, 110, true, "entry");
    assert_false(choose((struct archive_target){0}));
    expect_error(ERROR_ARGUMENT, "no complete base backup");
    put_base(NEW, 101);
    expect_restore((struct archive_target){0}, 101, 110);
    expect_restore((struct archive_target){.timeline = OLD}, 10, 20);
    expect_restore((struct archive_target){.time_ms = 15000}, 10, 15);
    assert_int_equal(catalog.last_index, 110);
    assert_false(choose((struct archive_target){.timeline = 3}));
    expect_error(ERROR_ARGUMENT, "no timeline");
}

static void the_latest_timeline_is_current_whatever_its_indexes(void **state)
{
    (void)state;
    put_origin(OLD, 9);
    put_base(OLD, 100);
    load();
    assert_true(archive_fork_store(store, &catalog, NEW, 100000, NULL, 0, &error));
    put_origin(NEW, 10);
    put_base(NEW, 10);
    put_base(NEW, 20);
    expect_restore((struct archive_target){0}, 20, 20);
    assert_int_equal(catalog.last_index, 100);
    assert_true(prune_by_clock(&catalog, FUTURE, 1));
    expect_restore((struct archive_target){0}, 20, 20);

    assert_int_equal(unlink(only_file("timelines/*b/origin-*")), 0);
    assert_false(choose((struct archive_target){0}));
    expect_error(ERROR_DAMAGED, "lost its origin");
    expect_restore((struct archive_target){.timeline = NEW}, 20, 20);
}

static void tells_a_missing_segment_from_falling_behind(void **state)
{
    (void)state;
    put_base(OLD, 10);
    put_log(11, 20);
    put_log_of(OLD, 40, 50, true, "entry");
    put_base(OLD, 42);
    put_log(51, 60);
    put_log(61, 70);
    assert_false(choose((struct archive_target){.index = 30}));
    expect_error(ERROR_ARGUMENT, "gap from index 21 to 41, because the archiver fell behind");
    expect_restore((struct archive_target){0}, 42, 70);
    assert_false(archive_point_use_earlier_base(&point));
    assert_int_equal(verify(), 0);

    assert_int_equal(unlink(only_file("timelines/*/log/*051-*060-*")), 0);
    assert_int_equal(replay(), 0);
    expect_error(ERROR_DAMAGED, "is missing");
    assert_false(choose((struct archive_target){0}));
    expect_error(ERROR_DAMAGED, "use --until 50");
    assert_int_equal(verify(), 1);
}

static void refuses_segments_of_another_history(void **state)
{
    (void)state;
    put_base(OLD, 10);
    put_log(11, 20);
    put_log_of(OLD, 21, 30, false, "other");
    assert_true(choose((struct archive_target){0}));
    assert_int_equal(replay(), 0);
    expect_error(ERROR_DAMAGED, "disagree about entry 20");
    assert_int_equal(verify(), 1);
}

static void detects_truncated_and_modified_objects_and_replaces_them(void **state)
{
    (void)state;
    struct archive_manifest manifest;
    struct buffer read = {0};
    put_base(OLD, 10);
    put_log(11, 20);
    assert_true(choose((struct archive_target){0}));
    assert_int_equal(truncate(only_file("timelines/*/log/*"), 30), 0);
    assert_int_equal(replay(), 0);
    expect_error(ERROR_DAMAGED, "is truncated");

    FILE *chunk = fopen(chunk_of_base(10), "r+");
    assert_non_null(chunk);
    fputc('x', chunk);
    fclose(chunk);
    assert_true(archive_manifest_load(store, OLD, point.base, &manifest, &error));
    assert_false(archive_base_read(store, &manifest, collect, &read, &error));
    expect_error(ERROR_DAMAGED, "checksum mismatch");
    assert_int_equal(verify(), 2);

    put_base(OLD, 10);
    buffer_clear(&read);
    assert_true(archive_base_read(store, &manifest, collect, &read, &error));
    assert_int_equal(read.len, strlen("shared") + sizeof(uint64_t));
    archive_manifest_free(&manifest);
    buffer_free(&read);
}

static void a_reader_follows_segments_that_are_merged_meanwhile(void **state)
{
    (void)state;
    struct archive_catalog later;
    put_base(OLD, 10);
    put_log(11, 15);
    put_log(16, 20);
    assert_true(choose((struct archive_target){0}));
    put_log(11, 20);
    assert_true(archive_catalog_load(store, &later, &error));
    assert_true(prune_by_clock(&later, 21000, 0));
    assert_int_equal(pruned.segments, 0); /* the merged segment is too recent */
    assert_true(prune_by_clock(&later, FUTURE, 0));
    assert_int_equal(pruned.segments, 2);
    archive_catalog_free(&later);
    assert_int_equal(replay(), 20);
    assert_int_equal(verify(), 0);
}

static void prunes_to_the_cutoff_but_keeps_each_last_point(void **state)
{
    (void)state;
    for (uint64_t index = 10; index <= 30; index += 10) {
        put_base(OLD, index);
        put_log(index + 1, index + 10);
    }
    put_base(NEW, 100);
    put_origin(OLD, 1);
    put_origin(NEW, 2);
    load();
    assert_true(prune_by_clock(&catalog, FUTURE, FUTURE - 25000));
    expect_restore((struct archive_target){.time_ms = 25000}, 20, 25);
    assert_false(choose((struct archive_target){.index = 19}));

    assert_true(prune_by_clock(&catalog, FUTURE, 1));
    assert_true(pruned.bases == 1 && pruned.segments == 1 && pruned.chunks == 1);
    assert_int_equal(verify(), 0); /* with the catalog from before */
    expect_restore((struct archive_target){.timeline = OLD}, 30, 40);
    expect_restore((struct archive_target){0}, 100, 100);
    assert_int_equal(verify(), 0);
}

static void prunes_nothing_if_the_remaining_base_is_incomplete(void **state)
{
    (void)state;
    put_base(OLD, 10);
    put_log(11, 20);
    put_base(OLD, 20);
    assert_int_equal(unlink(chunk_of_base(20)), 0);
    load();
    assert_false(prune_by_clock(&catalog, FUTURE, 1));
    expect_error(ERROR_DAMAGED, "is missing");
    expect_restore((struct archive_target){.index = 19}, 10, 19);
}

static void prunes_nothing_if_the_remaining_base_has_a_flipped_bit(void **state)
{
    (void)state;
    put_base(OLD, 10);
    put_log(11, 20);
    put_base(OLD, 20);
    FILE *chunk = fopen(chunk_of_base(20), "r+");
    assert_non_null(chunk);
    fputc(20 ^ 1, chunk);
    fclose(chunk);
    load();
    assert_false(prune_by_clock(&catalog, FUTURE, 1));
    expect_error(ERROR_DAMAGED, "checksum mismatch");
    expect_restore((struct archive_target){.index = 19}, 10, 19);
}

static void tries_every_copy_of_a_segment_and_keeps_the_sound_ones(void **state)
{
    (void)state;
    put_base(OLD, 10);
    put_log(11, 15);
    put_log(16, 20);
    put_log(11, 20);
    put_log(21, 25);
    assert_int_equal(truncate(only_file("timelines/*/log/*011-*020-*"), 30), 0);
    expect_restore((struct archive_target){0}, 10, 25);
    assert_int_equal(verify(), 1);
    assert_false(prune_by_clock(&catalog, FUTURE, 0));
    expect_error(ERROR_DAMAGED, "the other copies of its entries are kept");
    expect_restore((struct archive_target){0}, 10, 25);

    assert_int_equal(truncate(only_file("timelines/*/log/*016-*020-*"), 30), 0);
    assert_int_equal(replay(), 0);
    expect_error(ERROR_DAMAGED, "is truncated");
    put_log(14, 22); /* from a second archiver, and not in the catalog yet */
    assert_int_equal(replay(), 25);
}

static void only_measured_time_counts_toward_retention(void **state)
{
    (void)state;
    put_base(OLD, 10); /* by their names, these are from 1970 */
    put_log(11, 20);
    put_base(OLD, 20);
    assert_int_equal(prune_after(OLD, 100 * DAY, DAY), 0);
    put_log(21, 30);
    put_base(OLD, 30);
    assert_int_equal(prune_after(OLD, DAY - 1, DAY), 0);
    assert_true(archive_ages_store(store, OLD, 1, &ages, &error));
    assert_true(archive_ages_load(store, OLD, &ages, &error));
    assert_int_equal(prune_after(OLD, 1, DAY), 1);
    expect_restore((struct archive_target){.index = 29}, 20, 29);

    assert_true(archive_ages_store(store, OLD, 2, &ages, &error));
    assert_int_equal(truncate(only_file("timelines/*/ages/*"), 30), 0);
    assert_true(archive_ages_load(store, OLD, &ages, &error));
    assert_int_equal(prune_after(OLD, DAY, DAY), 0);
    assert_int_equal(prune_after(OLD, DAY, DAY), 1);
}

static void put_successor(uint64_t id, uint64_t sequence, struct archive_ancestor ancestor)
{
    load();
    assert_true(archive_fork_store(store, &catalog, id, ancestor.left_ms, &ancestor, 1, &error));
    put_origin(id, sequence);
    put_base(id, 100 * sequence);
}

static void put_two_bases(void)
{
    put_origin(OLD, 1);
    put_base(OLD, 10);
    put_log_of(OLD, 11, 20, false, COMMANDS);
    put_base(OLD, 20);
}

static void prunes_a_superseded_timeline_once_it_is_quiet(void **state)
{
    (void)state;
    put_two_bases();
    put_successor(NEW, 2, (struct archive_ancestor){OLD, 20, 20000});
    put_base(NEW, 201);
    assert_int_equal(prune_after(NEW, 0, 1), 0);
    assert_int_equal(prune_after(OLD, 30 * DAY, 31 * DAY), 0);
    assert_int_equal(prune_after(OLD, 0, 1), 1); /* its own, but never a later timeline's */

    put_base(OLD, 15); /* it is still written */
    assert_int_equal(prune_after(NEW, 0, 1), 1);
    archive_ages_free(&ages);
    assert_int_equal(prune_after(NEW, 0, 1), 0);
    assert_int_equal(prune_after(NEW, 7 * DAY - 1, 1), 0);
    assert_int_equal(prune_after(NEW, 1, 1), 1);
}

static void prunes_a_diverged_timeline_only_once_it_is_abandoned(void **state)
{
    (void)state;
    put_two_bases();
    put_successor(NEW, 2, (struct archive_ancestor){OLD, 15, 15000});
    assert_int_equal(prune_after(NEW, 0, DAY), 0);
    assert_int_equal(prune_after(NEW, 100 * DAY, DAY), 0);
    assert_true(archive_abandon(store, &catalog, OLD, true, &error));
    put_log_of(OLD, 21, 30, false, COMMANDS);
    assert_int_equal(prune_after(NEW, 0, DAY), 0);
    assert_int_equal(prune_after(NEW, DAY, DAY), 1);
}

static void expect_divergence(void)
{
    assert_false(choose((struct archive_target){0}));
    expect_error(ERROR_PRECONDITION, "have diverged");
}

static void a_late_command_makes_timelines_diverge(void **state)
{
    (void)state;
    put_two_bases();
    /* A backup at index 10 was restored when the archive was at 20, by time if not by index. */
    put_successor(NEW, 2, (struct archive_ancestor){OLD, 10, 99000});
    expect_restore((struct archive_target){0}, 200, 200);
    put_log_of(OLD, 21, 30, false, COMMANDS);
    expect_divergence();
    assert_false(choose((struct archive_target){.index = 15}));
    expect_restore((struct archive_target){.timeline = OLD}, 20, 30);

    assert_true(archive_abandon(store, &catalog, NEW, true, &error));
    expect_restore((struct archive_target){0}, 20, 30);
    assert_false(choose((struct archive_target){.index = 200}));
    assert_false(archive_abandon(store, &catalog, OLD, true, &error));
    assert_true(archive_abandon(store, &catalog, NEW, false, &error));
    assert_int_equal(truncate(only_file("timelines/*/log/*021-*"), 30), 0);
    expect_divergence(); /* what cannot be read may have been a command */
}

static void timelines_of_an_earlier_release_diverge_by_time(void **state)
{
    (void)state;
    put_two_bases();
    put_origin(NEW, 2);
    put_base(NEW, 25);
    put_log_of(OLD, 21, 25, false, COMMANDS);
    expect_restore((struct archive_target){0}, 25, 25);
    put_log_of(OLD, 26, 26, false, COMMANDS);
    expect_divergence();
}

/* Entry 11 + i has the time times[i]. */
static void put_times(const int64_t *times, size_t count, size_t per_segment)
{
    struct archive_batch batch = {0};
    struct archive_segment segment;
    for (size_t i = 0; i < count; i++) {
        struct archive_entry entry = entry_at(11 + i, "entry");
        entry.time_ms = times[i];
        archive_batch_add(&batch, &entry);
        if (i > 0 && times[i] < times[i - 1]) {
            const struct archive_step step = {entry.index, times[i - 1], times[i]};
            assert_true(archive_step_store(store, OLD, &step, &error));
        }
        if (batch.count == per_segment || i + 1 == count) {
            assert_true(archive_batch_put(store, OLD, 1, &batch, &segment, &error));
            archive_batch_reset(&batch, batch.last);
        }
    }
    archive_batch_free(&batch);
}

/* The index that --until gives for the time; 0 if it is refused. */
static uint64_t index_at(int64_t time_ms)
{
    const struct archive_target target = {.time_ms = time_ms};
    load();
    return archive_choose_time(store, &catalog, &target, &point, &error) ? point.last_index : 0;
}

static void finds_times_after_ledger_time_was_set_back(void **state)
{
    (void)state;
    /* Entries 13 and 14 ran ahead. */
    const int64_t times[] = {11000, 12000, 90000, 91000, 15000, 16000, 17000, 90500, 95000};
    put_base(OLD, 10);
    put_times(times, 7, 1);
    assert_int_equal(index_at(90200), 0);
    expect_error(ERROR_ARGUMENT, "--until 13 or --until 17");
    assert_int_equal(catalog.timelines[0].ranges[0].last_ms, 17000);
    assert_int_equal(index_at(18000), 0);
    expect_error(ERROR_ARGUMENT, "after the end");
    for (size_t per_segment = 1; per_segment <= 9; per_segment += 2) {
        put_times(times, 9, per_segment);
        assert_int_equal(index_at(9999), 0);
        assert_int_equal(index_at(10500), 10);
        assert_int_equal(index_at(11500), 11);
        assert_int_equal(index_at(13000), 0);
        expect_error(ERROR_ARGUMENT, "--until 12 or --until 14");
        assert_int_equal(index_at(15000), 15);
        assert_int_equal(index_at(16500), 16);
        assert_int_equal(index_at(90700), 0);
        expect_error(ERROR_ARGUMENT, "--until 13 or --until 18");
        assert_int_equal(index_at(92000), 18);
    }
}

static void a_replaced_timeline_does_not_stand_in_for_its_successor(void **state)
{
    (void)state;
    put_origin(OLD, 1);
    put_base(OLD, 10);
    put_log(11, 300); /* its ledger time had run ahead */
    put_successor(NEW, 2, (struct archive_ancestor){OLD, 300, 150000});
    put_log_of(NEW, 201, 210, false, "entry");
    put_log_of(NEW, 221, 230, false, "entry");
    assert_int_not_equal(index_at(150000), 0);
    assert_int_equal(point.timeline->id, OLD);
    const int64_t refused[] = {150001, 215000, 250000}; /* pruned, in a gap, and after the end */
    for (size_t i = 0; i < sizeof refused / sizeof refused[0]; i++) {
        const struct archive_target named = {.timeline = OLD, .time_ms = refused[i]};
        assert_int_equal(index_at(refused[i]), 0);
        expect_error(ERROR_ARGUMENT, "had been replaced at 1970-01-01T00:02:30.000Z");
        assert_true(archive_choose_time(store, &catalog, &named, &point, &error));
    }
    assert_false(choose((struct archive_target){.index = 215}));
    expect_error(ERROR_DAMAGED, "a log segment is missing");
}

static void an_older_copy_that_is_added_last_diverges(void **state)
{
    (void)state;
    put_two_bases();
    put_successor(NEW, 2, (struct archive_ancestor){OLD, 20, 20000});
    expect_restore((struct archive_target){0}, 200, 200);
    put_successor(NEW + 1, 3, (struct archive_ancestor){OLD, 15, 15000});
    expect_divergence();
    assert_int_equal(catalog.timelines[0].diverges_from, NEW + 1);
}

static void recovers_a_lost_step_from_the_names_of_segments(void **state)
{
    (void)state;
    const int64_t times[] = {11000, 12000, 90000, 91000, 15000, 16000, 92000};
    put_base(OLD, 10);
    put_times(times, 7, 1);
    assert_int_equal(unlink(only_file("timelines/*/step-*")), 0);
    assert_int_equal(index_at(16500), 16);
    assert_int_equal(index_at(13000), 0);
    expect_error(ERROR_ARGUMENT, "--until 12 or --until 14");
}

static void refuses_times_if_a_lost_step_cannot_be_placed(void **state)
{
    (void)state;
    const int64_t times[] = {11000, 12000, 90000, 91000, 15000, 16000, 92000};
    put_base(OLD, 10);
    put_times(times, 7, 2);
    assert_int_equal(unlink(only_file("timelines/*/step-*")), 0);
    assert_int_equal(index_at(16500), 0);
    expect_error(ERROR_DAMAGED, "set back at or before index 16");
    assert_true(choose((struct archive_target){.index = 16}));
    assert_true(choose((struct archive_target){0}));
}

static bool fail_first_restore(void *context, const struct archive_point *tried, struct error *out)
{
    point = *tried;
    return ++*(int *)context > 1 || error_refuse(out, ERROR_DAMAGED, "a wrong record");
}

static void prunes_only_behind_a_point_that_was_restored(void **state)
{
    (void)state;
    int restores = 0;
    const struct archive_retention retention = {.keep_ms = FUTURE - 25000,
                                                .now_ms = FUTURE,
                                                .try_restore = fail_first_restore,
                                                .context = &restores};
    put_base(OLD, 10);
    put_log(11, 22);
    put_base(OLD, 20);
    put_log(23, 30);
    put_base(OLD, 30);
    load();
    assert_false(archive_prune(store, &catalog, &retention, &pruned, &error));
    assert_int_equal(point.base->index, 20);
    assert_int_equal(point.last_index, 22);
    expect_restore((struct archive_target){.index = 19}, 10, 19);
    assert_true(archive_prune(store, &catalog, &retention, &pruned, &error));
    assert_int_equal(pruned.bases, 1);
    load();
    assert_true(archive_prune(store, &catalog, &retention, &pruned, &error));
    assert_int_equal(restores, 2); /* none if there is nothing to remove */
}

static void refuses_other_directories(void **state)
{
    (void)state;
    char path[PATH_MAX];
    snprintf(path, sizeof path, "%s/notes.txt", root);
    assert_int_equal(rename(only_file("holdfast-archive"), path), 0);
    assert_false(archive_store_put(store, "chunks/x", BYTES_LITERAL("x"), &error));
    expect_error(ERROR_OTHER, "check that the destination is mounted");
    assert_false(archive_catalog_load(store, &catalog, &error));
    expect_error(ERROR_PRECONDITION, "not a Holdfast archive");
    assert_false(archive_create(store, &error));
    expect_error(ERROR_PRECONDITION, "it contains notes.txt");
}

static void refuses_invalid_destinations(void **state)
{
    (void)state;
    const char *const invalid[] = {"",           "gs://bucket", "s3://", "s3:///x", "s3://b/../x",
                                   "s3://b/a b", "s3://b?x=1"};
    for (size_t i = 0; i < sizeof invalid / sizeof invalid[0]; i++) {
        assert_null(archive_store_open(invalid[i], &error));
        expect_error(ERROR_ARGUMENT, "invalid destination");
    }
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(chooses_the_latest_base_before_the_target),
        TEST(chooses_among_timelines),
        TEST(the_latest_timeline_is_current_whatever_its_indexes),
        TEST(tells_a_missing_segment_from_falling_behind),
        TEST(refuses_segments_of_another_history),
        TEST(detects_truncated_and_modified_objects_and_replaces_them),
        TEST(a_reader_follows_segments_that_are_merged_meanwhile),
        TEST(prunes_to_the_cutoff_but_keeps_each_last_point),
        TEST(prunes_nothing_if_the_remaining_base_is_incomplete),
        TEST(prunes_nothing_if_the_remaining_base_has_a_flipped_bit),
        TEST(tries_every_copy_of_a_segment_and_keeps_the_sound_ones),
        TEST(only_measured_time_counts_toward_retention),
        TEST(prunes_a_superseded_timeline_once_it_is_quiet),
        TEST(prunes_a_diverged_timeline_only_once_it_is_abandoned),
        TEST(a_late_command_makes_timelines_diverge),
        TEST(timelines_of_an_earlier_release_diverge_by_time),
        TEST(finds_times_after_ledger_time_was_set_back),
        TEST(a_replaced_timeline_does_not_stand_in_for_its_successor),
        TEST(an_older_copy_that_is_added_last_diverges),
        TEST(recovers_a_lost_step_from_the_names_of_segments),
        TEST(refuses_times_if_a_lost_step_cannot_be_placed),
        TEST(prunes_only_behind_a_point_that_was_restored),
        TEST(refuses_other_directories),
        TEST(refuses_invalid_destinations),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
