/*
 * read_ahead.h - caches the records at the front of the ledger's queues. The cache reflects only
 * RocksDB's files, and not the newer changes in the memtables.
 *
 * The sweeps and the change feed each take a few records from the front of a queue for every
 * log entry. A RocksDB iterator seeks in every overlapping file before it returns anything, which
 * costs as much as reading a hundred records in sequence. Keeping an iterator open would avoid the
 * seeks, but would pin files that compaction has replaced, so the records are copied instead.
 *
 * A flush makes the copies outdated. That is harmless while the flushed memtable is still in
 * memory, because its changes take precedence. The owner must call read_ahead_invalidate when a
 * memtable is dropped.
 *
 * Threads: one at a time.
 */
#ifndef STORAGE_READ_AHEAD_H
#define STORAGE_READ_AHEAD_H

#include <rocksdb/c.h>

#include "base/bytes.h"

struct read_ahead;

struct read_ahead *read_ahead_new(rocksdb_t *db);
void read_ahead_free(struct read_ahead *ahead);
void read_ahead_invalidate(struct read_ahead *ahead);

/* Returns true if records of this kind form one of the cached queues. */
bool read_ahead_has_kind(uint8_t kind);

/* A position in the cached records. Keys begin with their kind byte. `key` and `value` are valid
 * until the next call with any cursor. */
struct read_ahead_cursor {
    struct read_ahead *owner;
    struct read_ahead_window *window;
    struct bytes end; /* exclusive upper bound */
    size_t place;     /* index of the record in the window */
    bool is_valid;
    struct bytes key;
    struct bytes value;
    char *failure; /* RocksDB's error message or NULL; freed by the caller */
};

/* Places the cursor at the first record at or after `from`. `end` must outlive the cursor. */
void read_ahead_seek(struct read_ahead *ahead, struct bytes from, struct bytes end,
                     struct read_ahead_cursor *cursor);
void read_ahead_next(struct read_ahead_cursor *cursor);

#endif
