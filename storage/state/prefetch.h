/*
 * prefetch.h - a batch of records that other threads read from the files, in a few parts at once.
 *
 * Life: add... -> begin -> run, once for each part -> take. Threads: `run` is called by any thread,
 * everything else by the owner. Errors: a record that cannot be read is left out; the get that
 * needs it reports the error.
 */
#ifndef STORAGE_PREFETCH_H
#define STORAGE_PREFETCH_H

#include <rocksdb/c.h>

#include "hot_records.h"

struct prefetch;

struct prefetch *prefetch_new(rocksdb_t *db);
/* Waits for the parts that were begun. */
void prefetch_free(struct prefetch *prefetch);

/* Ignores keys beyond LIMIT_PREFETCH_KEYS. */
void prefetch_add(struct prefetch *prefetch, uint8_t kind, struct bytes key);
/* Returns the number of parts, or 0 and drops the keys if they are too few to be worth it. */
size_t prefetch_begin(struct prefetch *prefetch);
void prefetch_run(struct prefetch *prefetch, size_t part);
/* Ends the batch, all of whose parts have run. Moves the results into `hot` unless that is NULL,
 * and returns how many records existed. */
size_t prefetch_take(struct prefetch *prefetch, struct hot_records *hot);

#endif
