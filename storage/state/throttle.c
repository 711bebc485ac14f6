/*
 * throttle.c - slows down commits when RocksDB's compaction falls behind. The number of level-0
 * files measures the backlog. The allowed byte rate halves with every two additional files. Commits
 * below that rate are never delayed.
 */
#include "throttle.h"

#include <assert.h>
#include <stdlib.h>
#include <time.h>

/* Bytes per second allowed when there are THROTTLE_SLOWDOWN_FILES level-0 files. A node cannot
 * apply entries this fast, so the initial rate delays nothing.
 *
 * At THROTTLE_STOP_FILES, flushes stop until a compaction has finished. Two files before that
 * limit, the rate has fallen to 4 MiB per second, or about 7,000 orders per second. At that rate,
 * two write buffers of 64 MiB take half a minute to fill, which gives the compaction time to
 * finish. */
#define INITIAL_RATE (UINT64_C(128) << 20)
/* The number of files is queried once per this many committed bytes. */
#define STEP_BYTES (64u << 10)
/* Polling interval. RocksDB has no callback for a finished compaction. */
#define POLL_INTERVAL_US 10000u

/* RocksDB provides this property only as text. */
unsigned long throttle_level0_files(rocksdb_t *db)
{
    char *text = rocksdb_property_value(db, "rocksdb.num-files-at-level0");
    assert(text != NULL);
    unsigned long files = strtoul(text, NULL, 10);
    rocksdb_free(text);
    return files;
}

static uint64_t now_us(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (uint64_t)now.tv_sec * 1000000 + (uint64_t)now.tv_nsec / 1000;
}

/* `us` must be less than a second. A signal may end the sleep early, which is harmless. */
static void sleep_us(uint64_t us)
{
    const struct timespec pause = {.tv_nsec = (long)us * 1000};
    nanosleep(&pause, NULL);
}

uint64_t throttle_delay_us(unsigned long files, size_t bytes, uint64_t took_us)
{
    if (files < THROTTLE_SLOWDOWN_FILES) {
        return 0;
    }
    unsigned long excess_files =
        (files < THROTTLE_STOP_FILES ? files : THROTTLE_STOP_FILES) - THROTTLE_SLOWDOWN_FILES;
    /* The time that these bytes would take at the allowed rate, which halves for every two files
     * beyond THROTTLE_SLOWDOWN_FILES. The commit waits for the part of that time that has not
     * passed yet. */
    uint64_t required_us = (uint64_t)bytes * 1000000 / (INITIAL_RATE >> (excess_files / 2));
    uint64_t wait_us = required_us > took_us ? required_us - took_us : 0;
    return wait_us < THROTTLE_MAX_DELAY_US ? wait_us : THROTTLE_MAX_DELAY_US;
}

void throttle_commit(struct throttle *throttle, rocksdb_t *db, size_t bytes)
{
    throttle->bytes += bytes;
    /* since_us is 0 at the first commit, which always starts a measurement. */
    if (throttle->bytes < STEP_BYTES && throttle->since_us != 0) {
        return;
    }
    throttle->level0_files = throttle_level0_files(db);
    uint64_t wait_us =
        throttle_delay_us(throttle->level0_files, throttle->bytes, now_us() - throttle->since_us);
    /* The first exempt_bytes after startup are not throttled, so that the log replays quickly. */
    if (throttle->exempt_bytes > 0) {
        throttle->exempt_bytes -=
            throttle->bytes < throttle->exempt_bytes ? throttle->bytes : throttle->exempt_bytes;
    } else if (wait_us > 0) {
        sleep_us(wait_us);
        atomic_fetch_add(&throttle->slowed_us, wait_us);
    }
    throttle->bytes = 0;
    throttle->since_us = now_us();
}

void throttle_await_compaction(rocksdb_t *db)
{
    while (throttle_level0_files(db) >= THROTTLE_STOP_FILES) {
        uint64_t failures = 0;
        if (rocksdb_property_int(db, "rocksdb.background-errors", &failures) != 0 ||
            failures != 0) {
            return;
        }
        sleep_us(POLL_INTERVAL_US);
    }
}
