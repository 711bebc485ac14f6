/*
 * pace.h - keeps those who write the state to the speed at which its files are merged.
 *
 * RocksDB slows down a write when too many files overlap, but never who hands it whole files. So
 * that is done here, in two steps. Commits get slower the more files there are, each by some
 * milliseconds, and the loop goes on between them. Only if merging lags even so, the
 * flusher waits, and then a commit does until there is room.
 *
 * Threads: a pace is the committer's; `slowed_us` is read by any.
 */
#ifndef STORAGE_PACE_H
#define STORAGE_PACE_H

#include <rocksdb/c.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>

/* Files that overlap: from so many on commits are slowed; with so many no other one is added. */
#define PACE_SLOW_FILES 24u
#define PACE_MOST_FILES 36u
/* One commit waits so long at most: far less than an election's timeout is by default. */
#define PACE_MOST_WAIT_US 50000u

/* All zero at first, but for `free_bytes`. */
struct pace {
    /* So much more is committed without a wait: what a start applies again, while nobody is served.
     */
    size_t free_bytes;
    size_t bytes; /* committed since: */
    uint64_t since_us;
    unsigned long young_files;  /* at that time */
    _Atomic uint64_t slowed_us; /* all waits together */
};

/* After each commit, with what it has added. May wait. */
void pace_commit(struct pace *pace, rocksdb_t *db, size_t bytes);
/* For how long, with so many files, after so many bytes have come in so much time. */
uint64_t pace_wait_us(unsigned long files, size_t bytes, uint64_t took_us);

/* Waits until there is room for one more file, or merging has failed. */
void pace_await_room(rocksdb_t *db);

#endif
