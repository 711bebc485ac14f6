/*
 * id_filter.h - a Bloom filter of the order ids and request ids in the state database's files.
 *
 * Nearly every command looks up an id that does not exist yet. RocksDB has one filter per file, and
 * checking them all would cost a quarter of a node's time. The id filter covers all files. It is
 * checked first, and needs one to three memory accesses.
 *
 * Invariant: an id that is in a file is never reported as absent. A background thread builds the
 * filter from the files when the database is opened. Until that thread has finished, no id is
 * reported as absent. The flusher, the thread that writes new files, adds a file's ids before
 * RocksDB ingests the file. Purged ids stay in the filter but are counted, and the filter is
 * rebuilt when there are too many.
 *
 * Memory: up to max_bytes, and twice that during a rebuild. If the ids do not fit, the filter is
 * disabled and lookups are slower.
 *
 * Threads: the thread that owns the database calls id_filter_is_absent, id_filter_prefetch and
 * id_filter_switch. The flusher calls id_filter_begin_file, id_filter_add and id_filter_end_file.
 *
 * Errors: a read error silently stops the build. The next reader of that file reports the error.
 */
#ifndef STORAGE_ID_FILTER_H
#define STORAGE_ID_FILTER_H

#include <rocksdb/c.h>

#include "overlay.h"

struct id_filter;

struct id_filter_options {
    rocksdb_t *db; /* must outlive the filter */
    /* The id filter grows by adding Bloom filters, each with twice the capacity of the previous
     * one. This is the capacity of the first, in ids. It also serves as a threshold: a rebuild
     * needs at least this many purged ids. */
    uint64_t first_keys;
    size_t max_bytes;
};

/* Returns NULL if the thread cannot be created. The database then works without a filter. */
struct id_filter *id_filter_start(const struct id_filter_options *options);
void id_filter_stop(struct id_filter *filter);

/* Returns true if the key is certainly not in any file. */
bool id_filter_is_absent(const struct id_filter *filter, const struct overlay_key *key);
/* Prefetches the memory for an upcoming id_filter_is_absent into the CPU cache. */
void id_filter_prefetch(const struct id_filter *filter, const struct overlay_key *key);
/* Switches to a newly built filter, if one is ready. Call it regularly. */
void id_filter_switch(struct id_filter *filter);
/* For each file, the flusher calls id_filter_begin_file and passes all records to id_filter_add. It
 * calls id_filter_end_file once ingestion has succeeded or failed. */
void id_filter_begin_file(struct id_filter *filter);
#define ID_FILTER_BATCH_RECORDS 256u /* maximum number of records per id_filter_add */
void id_filter_add(struct id_filter *filter, const struct overlay_record *records, size_t count);
void id_filter_end_file(struct id_filter *filter);

#endif
