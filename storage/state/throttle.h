/*
 * throttle.h - write throttling: slows commits to the rate that compaction can sustain.
 *
 * RocksDB throttles ordinary writes when there are too many level-0 files, but it does not throttle
 * the ingestion of files. Commits reach RocksDB by ingestion: a background thread, the flusher,
 * turns the memtables into files. This module therefore throttles commits itself, in two stages:
 * 1. Each commit is delayed by some milliseconds. The delay grows with the number of level-0 files.
 *    The event loop keeps running between commits.
 * 2. If compaction still falls behind, the flusher waits. Commits then block once the memtables are
 *    full.
 *
 * Threads: only the committing thread uses this state, except that any thread may read slowed_us.
 */
#ifndef STORAGE_THROTTLE_H
#define STORAGE_THROTTLE_H

#include <rocksdb/c.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>

/* Numbers of level-0 files. Commits are throttled from THROTTLE_SLOWDOWN_FILES on. At
 * THROTTLE_STOP_FILES, the flusher adds no more files. */
#define THROTTLE_SLOWDOWN_FILES 24u
#define THROTTLE_STOP_FILES     36u
/* Maximum delay of one commit. It is far below the default election timeout. */
#define THROTTLE_MAX_DELAY_US 50000u

/* Zero-initialize, except for exempt_bytes. */
struct throttle {
    /* Bytes that may still be committed without throttling. This allowance covers the log replay at
     * startup, when no clients are served. */
    size_t exempt_bytes;
    size_t bytes; /* bytes committed since the time since_us */
    uint64_t since_us;
    unsigned long level0_files; /* number of level-0 files at since_us */
    _Atomic uint64_t slowed_us; /* total of all delays */
};

/* Accounts for the bytes that a commit has added, and sleeps if throttling is needed. Call it after
 * each commit. */
void throttle_commit(struct throttle *throttle, rocksdb_t *db, size_t bytes);
/* Returns how long to sleep if there are `files` level-0 files, and `bytes` bytes were committed in
 * the last `took_us` microseconds. */
uint64_t throttle_delay_us(unsigned long files, size_t bytes, uint64_t took_us);

unsigned long throttle_level0_files(rocksdb_t *db);
/* Waits until there are fewer than THROTTLE_STOP_FILES level-0 files, or compaction has failed. */
void throttle_await_compaction(rocksdb_t *db);

#endif
