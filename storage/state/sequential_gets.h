/*
 * sequential_gets.h - speeds up RocksDB point lookups ("gets") whose keys arrive in ascending
 * order.
 *
 * Such lookups are common. An import of a sorted stock list looks up each stock level and its
 * import records. A report looks up the item record and the lots of each SKU, and a count looks up
 * each of its lines. The change feed looks up an import's history rows in the same order.
 *
 * An ordinary get is slow, because it searches every file whose key range includes the key, even if
 * the record does not exist. After a run of ascending keys, this module therefore reads the next
 * records sequentially into a buffer, the "window". The window answers all gets in its key range.
 *
 * A window lacks the changes that are flushed to the files later. That is harmless while the
 * flushed memtable is still in memory, because it is searched first. The owner must call
 * sequential_gets_invalidate when a memtable is dropped.
 *
 * Errors: a window ends before an unreadable record. An ordinary get of that record then reports
 * the error.
 * Threads: one at a time.
 */
#ifndef STORAGE_SEQUENTIAL_GETS_H
#define STORAGE_SEQUENTIAL_GETS_H

#include <rocksdb/c.h>

#include "base/bytes.h"

enum sequential_result { SEQUENTIAL_UNKNOWN, SEQUENTIAL_FOUND, SEQUENTIAL_ABSENT };

/* If `snapshot` is NULL, the current files are read. */
struct sequential_gets *sequential_gets_new(rocksdb_t *db, const rocksdb_snapshot_t *snapshot);
void sequential_gets_free(struct sequential_gets *gets);
void sequential_gets_invalidate(struct sequential_gets *gets);

/* Looks up `key`. Returns SEQUENTIAL_UNKNOWN if no window covers the key; the caller must then ask
 * RocksDB. The first byte of `key` is the record kind. `key` must not point into a value that an
 * earlier call returned. `value` is valid until the next call. */
enum sequential_result sequential_gets_find(struct sequential_gets *gets, struct bytes key,
                                            struct bytes *value);

#endif
