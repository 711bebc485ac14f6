/*
 * hot_records.h - the newest committed records of one kind, in memory: stocks, of which each order
 * reads and writes a few that thousands before it did.
 *
 * Purpose: such a read costs no search through recent changes and files. What is here is what a
 * get without it would find.
 *
 * Memory: two generations of `bytes` each; what nobody has asked for in a whole generation goes.
 * What find shows is valid until the next call. Threads: the owner's of the changes.
 */
#ifndef STORAGE_HOT_RECORDS_H
#define STORAGE_HOT_RECORDS_H

#include "overlay.h"

/* The largest overlay: one that holds 100,000 records grows in a few milliseconds. */
#define HOT_SHARD_BYTES ((size_t)16 << 20)

struct hot_records;

struct hot_records *hot_records_new(uint8_t kind, size_t bytes);
void hot_records_free(struct hot_records *hot);

enum overlay_found hot_records_find(struct hot_records *hot, const struct overlay_key *key,
                                    struct bytes *value);
/* A find will come soon. False: it is of another kind. */
bool hot_records_expect(struct hot_records *hot, const struct overlay_key *key);
/* A record that was found elsewhere: neither key nor value may be a view of what find has shown.
 * Other kinds are ignored. */
void hot_records_note(struct hot_records *hot, const struct overlay_key *key, struct bytes value);
void hot_records_note_absent(struct hot_records *hot, const struct overlay_key *key);
void hot_records_commit(struct hot_records *hot, const struct overlay *changes);
/* The memory that the records take. */
size_t hot_records_bytes(const struct hot_records *hot);

#endif
