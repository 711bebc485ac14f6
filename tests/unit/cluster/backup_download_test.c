/*
 * The download of a backup, from a scripted node and on a scripted clock. Whenever the download
 * waits, one round trip passes, and the node answers all calls in flight.
 */
#include "cmocka_test.h"

#include <pthread.h>
#include <stdlib.h>
#include <time.h>

#include "base/bytes.h"
#include "base/limits.h"
#include "cli/cli.h"
#include "commands/admin/backup_download.h"

constexpr uint64_t MIB = 1 << 20;
static const hf_backup_file files[] = {
    {"a.sst", 24 * MIB + 7}, {"empty", 0}, {"b.sst", 8 * MIB}, {"CURRENT", 16}};
constexpr uint32_t FILE_COUNT = sizeof files / sizeof files[0];

struct read {
    hf_backup_range range;
    hf_backup_part_callback callback;
    void *user;
};

static struct node {
    hf_incremental_backup backup;
    uint64_t now_ms;
    struct read reads[LIMIT_CHECKPOINT_WINDOW];
    size_t read_count;
    size_t max_read_count;
    size_t round_trips;
    uint64_t read_bytes[FILE_COUNT];
    /* Faults. */
    bool is_reversed;    /* the calls of a round trip arrive in reverse order */
    size_t size;         /* of each reply, if not 0 */
    hf_verdict failure;  /* of every call in the round trips that follow */
    size_t failing_from; /* the first of those round trips */
    size_t failing_to;   /* the first one after them */
    bool refuses_submit;
} node;

uint64_t clock_now_ns(void)
{
    return node.now_ms * 1000000;
}

int __wrap_nanosleep(const struct timespec *pause, struct timespec *);
int __wrap_nanosleep(const struct timespec *pause, struct timespec *)
{
    node.now_ms += (uint64_t)pause->tv_nsec / 1000000;
    return 0;
}

void hf_free(void *object)
{
    free(object);
}

const char *hf_last_error(void)
{
    return "the client is closed";
}

int hf_submit_read_backup(hf_client *, const char *, const char *, const hf_backup_range *range,
                          const hf_call_options *, hf_backup_part_callback callback, void *user)
{
    if (node.refuses_submit) {
        return HF_CLOSED;
    }
    assert_true(node.read_count < (node.backup.max_reads > 0 ? node.backup.max_reads : 1));
    assert_true(node.backup.max_reads > 0 || range->max_bytes == 0);
    node.reads[node.read_count++] = (struct read){*range, callback, user};
    if (node.read_count > node.max_read_count) {
        node.max_read_count = node.read_count;
    }
    return 0;
}

/* A part's first and last bytes identify its place. */
static uint8_t byte_at(uint32_t file, uint64_t offset)
{
    return (uint8_t)((offset + file) % 251);
}

static hf_backup_part *answer(const hf_backup_range *range)
{
    uint64_t left = files[range->file].size - range->offset;
    size_t size = range->max_bytes > 0 ? range->max_bytes : LIMIT_CHECKPOINT_PART_BYTES;
    size = node.size > 0 ? node.size : size;
    size = size < left ? size : (size_t)left;
    hf_backup_part *part = memory_alloc(sizeof *part + size);
    uint8_t *data = (uint8_t *)(part + 1);
    if (node.round_trips >= node.failing_from && node.round_trips < node.failing_to) {
        *part = (hf_backup_part){.verdict = node.failure, .message = "scripted"};
    } else if (range->offset > node.read_bytes[range->file]) {
        *part = (hf_backup_part){.verdict = HF_INVALID_ARGUMENT, .message = "out of order"};
    } else {
        data[0] = byte_at(range->file, range->offset);
        data[size - 1] = byte_at(range->file, range->offset + size - 1);
        *part = (hf_backup_part){.verdict = HF_OK, .data = data, .size = size};
        if (range->offset + size > node.read_bytes[range->file]) {
            node.read_bytes[range->file] = range->offset + size;
        }
    }
    return part;
}

int __wrap_pthread_cond_wait(pthread_cond_t *, pthread_mutex_t *lock);
int __wrap_pthread_cond_wait(pthread_cond_t *, pthread_mutex_t *lock)
{
    assert_true(node.read_count > 0);
    pthread_mutex_unlock(lock);
    node.now_ms += 20;
    node.round_trips++;
    for (size_t i = 0; i < node.read_count; i++) {
        const struct read *read = &node.reads[node.is_reversed ? node.read_count - 1 - i : i];
        read->callback(read->user, answer(&read->range));
    }
    node.read_count = 0;
    return pthread_mutex_lock(lock);
}

static int set_up(void **)
{
    node = (struct node){
        .backup = {.backup = {.file_count = FILE_COUNT, .files = files},
                   .max_reads = LIMIT_CHECKPOINT_WINDOW},
        .now_ms = 1000,
    };
    return 0;
}

/* Reads and checks all files that are not skipped, up to the first failure. */
static hf_verdict download_from(struct backup_source source)
{
    source.backup = &node.backup;
    struct backup_download *download = backup_download_open(&source);
    hf_verdict verdict = HF_OK;
    for (uint32_t file = 0; file < FILE_COUNT; file++) {
        bool is_skipped = source.skipped_count > 0 && source.skipped[0].file == file;
        for (uint64_t offset = 0; !is_skipped && verdict == HF_OK && offset < files[file].size;) {
            const hf_backup_part *part = backup_download_next(download);
            const uint8_t *data = part->data;
            verdict = part->verdict;
            if (verdict == HF_OK) {
                assert_int_equal(data[0], byte_at(file, offset));
                offset += part->size;
                assert_int_equal(data[part->size - 1], byte_at(file, offset - 1));
            }
        }
    }
    backup_download_close(download);
    assert_int_equal(node.read_count, 0);
    return verdict;
}

static hf_verdict download(void)
{
    return download_from((struct backup_source){});
}

static void fail_calls(hf_verdict verdict, size_t from, size_t to)
{
    node.failure = verdict;
    node.failing_from = from;
    node.failing_to = to;
}

static void a_mib_takes_half_a_round_trip_at_most(void **)
{
    assert_int_equal(download(), HF_OK);
    assert_in_range(node.round_trips, 1, 32 / 2);
    assert_int_equal(node.max_read_count, LIMIT_CHECKPOINT_WINDOW);
}

static void an_old_node_gets_one_call_at_a_time(void **)
{
    node.backup.max_reads = 0;
    assert_int_equal(download(), HF_OK);
    assert_int_equal(node.round_trips, 32 * 4 + 2);
}

static void skipped_files_are_not_read(void **)
{
    const hf_skipped_file skipped = {.file = 2};
    assert_int_equal(download_from((struct backup_source){.skipped = &skipped, .skipped_count = 1}),
                     HF_OK);
    assert_int_equal(node.read_bytes[2], 0);
}

static void calls_may_overtake_each_other(void **)
{
    node.is_reversed = true;
    assert_int_equal(download(), HF_OK);
    assert_true(node.max_read_count > 1);
}

static void replies_may_have_another_size(void **)
{
    node.size = 100000;
    assert_int_equal(download(), HF_OK);
}

static void lost_calls_are_repeated_and_the_window_reopens(void **)
{
    fail_calls(HF_UNREACHABLE, 6, 9);
    assert_int_equal(download(), HF_OK);
    assert_in_range(node.round_trips, 9, 32 / 2 + 3 + LIMIT_CHECKPOINT_WINDOW + 4);
}

static void a_node_that_stays_away_is_given_up(void **)
{
    fail_calls(HF_UNREACHABLE, 6, SIZE_MAX);
    assert_int_equal(download(), HF_UNREACHABLE);
    assert_in_range(node.now_ms, 1000 + BACKUP_RETRY_MS, 2000 + BACKUP_RETRY_MS);
}

static void a_refusal_ends_the_download(void **)
{
    fail_calls(HF_REFUSED, 6, SIZE_MAX);
    assert_int_equal(download(), HF_REFUSED);
    set_up(nullptr);
    fail_calls(HF_INVALID_ARGUMENT, 6, SIZE_MAX);
    assert_int_equal(download(), HF_INVALID_ARGUMENT);
    set_up(nullptr);
    node.refuses_submit = true;
    assert_int_equal(download(), HF_CLOSED);
}

static void a_download_can_be_stopped(void **)
{
    const atomic_bool is_stopping = true;
    assert_int_equal(download_from((struct backup_source){.is_stopping = &is_stopping}), HF_CLOSED);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup(a_mib_takes_half_a_round_trip_at_most, set_up),
        cmocka_unit_test_setup(an_old_node_gets_one_call_at_a_time, set_up),
        cmocka_unit_test_setup(skipped_files_are_not_read, set_up),
        cmocka_unit_test_setup(calls_may_overtake_each_other, set_up),
        cmocka_unit_test_setup(replies_may_have_another_size, set_up),
        cmocka_unit_test_setup(lost_calls_are_repeated_and_the_window_reopens, set_up),
        cmocka_unit_test_setup(a_node_that_stays_away_is_given_up, set_up),
        cmocka_unit_test_setup(a_refusal_ends_the_download, set_up),
        cmocka_unit_test_setup(a_download_can_be_stopped, set_up),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
