/*
 * prefetch.h - reads a batch of records from RocksDB before they are needed. The batch is split
 * into a few parts, which other threads read concurrently.
 *
 * Call prefetch_add for each key, then prefetch_begin, then prefetch_run once for each part, and
 * finally prefetch_take.
 *
 * Threads: any thread may call prefetch_run. prefetch_invalidate may run during prefetch_begin. All
 * other calls must not overlap.
 *
 * Errors: a record that cannot be read is skipped. The error is reported later, by the ordinary
 * lookup of that record.
 */
#ifndef STORAGE_PREFETCH_H
#define STORAGE_PREFETCH_H

#include <rocksdb/c.h>

#include "overlay.h"

struct prefetch;

struct prefetch *prefetch_new(rocksdb_t *db);
/* Waits for all parts of a batch in progress, and frees the object. */
void prefetch_free(struct prefetch *prefetch);

/* Ignores keys beyond LIMIT_PREFETCH_KEYS. */
void prefetch_add(struct prefetch *prefetch, uint8_t kind, struct bytes key);
/* Returns the number of parts. If there are fewer than `min_keys` keys, drops them and returns 0.
 */
size_t prefetch_begin(struct prefetch *prefetch, size_t min_keys);
void prefetch_run(struct prefetch *prefetch, size_t part);
/* Makes prefetch_take discard the results of the current batch, if it has any keys. */
void prefetch_invalidate(struct prefetch *prefetch);
/* Waits for all parts, visits the results unless `visit` is NULL, and ends the batch. */
void prefetch_take(struct prefetch *prefetch, overlay_visitor visit, void *context);

#endif
