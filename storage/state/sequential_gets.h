/*
 * sequential_gets.h - answers gets that arrive in key order from one sequential read of the files.
 *
 * A sorted feed looks up each stock level and its import records, and a report looks up each SKU's
 * item. A get searches every overlapping file, even for a record that does not exist. After a run
 * of ascending keys, the next records are therefore copied into a window, which answers all gets in
 * its range.
 *
 * As in read_ahead.h, the owner must invalidate the copies when a memtable is dropped.
 *
 * Errors: a window ends before an unreadable record. The get that needs it reports the error.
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

/* `key` begins with its kind byte, and must not point into an earlier value. `value` is valid until
 * the next call. */
enum sequential_result sequential_gets_find(struct sequential_gets *gets, struct bytes key,
                                            struct bytes *value);

#endif
