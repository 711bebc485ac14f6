/*
 * state_read.h - getting and scanning records of the state: the database, in front of it what it
 * does not have yet, and in front of that what is about to be committed. The store and its views
 * have this in common.
 *
 * Ownership: what a get shows is valid until the next call on the same reader, what a scan shows
 * during the visit. Threads: one at a time per reader; several readers of one database beside each
 * other.
 */
#ifndef STORAGE_STATE_READ_H
#define STORAGE_STATE_READ_H

#include <rocksdb/c.h>

#include "hot_records.h"
#include "id_filter.h"
#include "ledger/store.h"
#include "read_ahead.h"
#include "recent.h"

/* Changes that stand in front of the database; those that are NULL do not. */
struct state_front {
    struct overlay *pending;
    struct hot_records *hot; /* newest committed ones, as everything after them would show */
    struct recent *recent;
    const struct recent_view *view; /* of `recent` */
    const struct id_filter *ids;    /* of the files: asked last */
    struct read_ahead *ahead;       /* stands in for the files in forward scans of its kinds */
};

struct state_reader {
    rocksdb_t *db;
    rocksdb_readoptions_t *options;
    const char *path;
    struct state_front front;
    rocksdb_pinnableslice_t *pinned;
    struct buffer key;
    struct buffer bound;
    uint64_t stock_misses; /* stock levels that were found only in the files; its owner resets it */
};

/* `path`, and what stands in front, must outlive the reader. */
void state_reader_open(struct state_reader *reader, rocksdb_t *db, const char *path,
                       const struct state_front *front);
/* Lets go of what the last get has shown. */
void state_reader_release(struct state_reader *reader);
void state_reader_close(struct state_reader *reader);

/* True if a get of this key would not ask RocksDB. */
bool state_reader_has_in_memory(const struct state_reader *reader, uint8_t kind, struct bytes key);
enum store_result state_reader_get(struct state_reader *reader, uint8_t kind, struct bytes key,
                                   struct bytes *value, struct error *error);
/* As a scan of ledger/store.h takes them. */
struct state_range {
    uint8_t kind;
    struct bytes from;
    struct bytes to;
    bool back; /* the last record first */
};
bool state_reader_scan(struct state_reader *reader, const struct state_range *range,
                       store_visit visit, void *context, struct error *error);

/* Puts RocksDB's words, the directory and the way back into the error; frees the words. False. */
bool state_fail(struct error *error, const char *path, const char *what, char *words);

#endif
