/*
 * hot_records.h - an in-memory cache of the latest committed records of one kind. It is used for
 * stock levels, because many orders read and write the same few of them.
 *
 * A hit avoids searching the memtables and the files, and always gives the same result as that
 * search.
 *
 * Memory: the cache has a young and an old generation, each of up to `bytes` (see hot_records_new).
 * When the young generation is full, it replaces the old one. This evicts the records that were not
 * used while the young generation filled. A value returned by hot_records_find is valid until the
 * next call.
 *
 * Threads: only the thread that commits may use the cache.
 */
#ifndef STORAGE_HOT_RECORDS_H
#define STORAGE_HOT_RECORDS_H

#include "overlay.h"

/* The cache is split into shards. Each shard stores each generation in an overlay, which is an
 * in-memory hash table (overlay.h). This is the maximum size of one overlay. An overlay of 100,000
 * records can be resized in a few milliseconds. */
#define HOT_SHARD_BYTES ((size_t)16 << 20)

struct hot_records;

struct hot_records *hot_records_new(uint8_t kind, size_t bytes);
void hot_records_free(struct hot_records *hot);

/* Looks up a key. Returns OVERLAY_PUT and the value, OVERLAY_REMOVED if the record is known not
 * to exist, or OVERLAY_UNCHANGED if the key is not cached. */
enum overlay_found hot_records_find(struct hot_records *hot, const struct overlay_key *key,
                                    struct bytes *value);
/* Prefetches the memory for an upcoming lookup into the CPU cache. Returns false if the key is not
 * of the record kind that this cache holds. */
bool hot_records_prefetch(struct hot_records *hot, const struct overlay_key *key);
/* Caches a record that was read from elsewhere. Records of other kinds are ignored. Neither `key`
 * nor `value` may point into a result of hot_records_find. */
void hot_records_put(struct hot_records *hot, const struct overlay_key *key, struct bytes value);
void hot_records_put_absent(struct hot_records *hot, const struct overlay_key *key);
/* Updates the cache with the changes of a commit. */
void hot_records_commit(struct hot_records *hot, const struct overlay *changes);
/* Returns the memory used by the cached records. */
size_t hot_records_bytes(const struct hot_records *hot);

#endif
