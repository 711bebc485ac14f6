/*
 * read_ahead.h - copies of the next records of the ledger's queues, as the files have them.
 *
 * Expiry, purging and the change feed each take a few records from the front of a queue for every
 * log entry. A RocksDB iterator seeks in every overlapping file before it returns anything, which
 * costs as much as reading a hundred records in sequence. An iterator that is kept would pin files
 * that compaction has replaced, so the records are copied instead.
 *
 * The copies stay valid while every change that the files have received since is still in front of
 * them, in the recent tables. The owner must call read_ahead_forget when such a table is dropped.
 * Threads: one at a time.
 */
#ifndef STORAGE_READ_AHEAD_H
#define STORAGE_READ_AHEAD_H

#include <rocksdb/c.h>
#include <stdbool.h>

#include "base/bytes.h"

struct read_ahead;

struct read_ahead *read_ahead_new(rocksdb_t *db);
void read_ahead_free(struct read_ahead *ahead);
void read_ahead_forget(struct read_ahead *ahead);

bool read_ahead_has_kind(uint8_t kind);

/* Keys begin with their kind. Key and value are valid until the next call with a cursor. */
struct read_ahead_cursor {
    struct read_ahead *owner;
    struct read_ahead_window *window;
    struct bytes end; /* the first key that is out of range */
    size_t place;     /* in the window */
    bool is_valid;
    struct bytes key;
    struct bytes value;
    char *failure; /* RocksDB's message, which the caller frees; the cursor is then not valid */
};

/* Places the cursor at the first record from `from` on. `end` must outlive the cursor. */
void read_ahead_seek(struct read_ahead *ahead, struct bytes from, struct bytes end,
                     struct read_ahead_cursor *cursor);
void read_ahead_next(struct read_ahead_cursor *cursor);

#endif
