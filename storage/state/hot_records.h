/*
 * hot_records.h - an in-memory cache of the latest committed records of one kind. It is used for
 * stock levels, because many orders read and write the same few of them.
 *
 * A hit avoids searching the memtables and the files, and always gives the same result as that
 * search.
 *
 * Memory: the cache grows to `bytes` (see hot_records_new), and then evicts records that were not
 * used recently. A value returned by hot_records_find is valid until the next put or commit.
 *
 * Threads: only the thread that commits may use the cache.
 */
#ifndef STORAGE_HOT_RECORDS_H
#define STORAGE_HOT_RECORDS_H

#include "overlay.h"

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
