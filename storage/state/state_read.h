/*
 * state_read.h - point lookups ("gets") and range scans for the state database and its views.
 * Uncommitted changes take precedence over the memtables, which take precedence over RocksDB.
 *
 * Ownership: a value from a get is valid until the next call on the same reader. A record from a
 * scan is valid only during the visitor's call.
 *
 * Threads: each reader is used by one thread at a time. Several readers may use one database
 * concurrently.
 */
#ifndef STORAGE_STATE_READ_H
#define STORAGE_STATE_READ_H

#include <rocksdb/c.h>

#include "hot_records.h"
#include "id_filter.h"
#include "ledger/store.h"
#include "memtables.h"
#include "prefetch.h"
#include "read_ahead.h"
#include "sequential_gets.h"
#include "slowness.h"

/* The in-memory layers that are consulted before RocksDB. NULL layers are skipped. */
struct memory_layers {
    struct overlay *pending; /* uncommitted changes */
    struct hot_records *hot; /* cache of the latest committed stock levels */
    struct memtables *memtables;
    const struct memtables_view *view;  /* the view of `memtables` to read */
    const struct id_filter *ids;        /* Bloom filter of the ids in RocksDB; consulted last */
    struct read_ahead *ahead;           /* caches forward scans of the ledger's queues */
    struct sequential_gets *sequential; /* reads ahead for gets that arrive in key order */
};

struct state_reader {
    rocksdb_t *db;
    rocksdb_readoptions_t *options;
    const char *path;
    struct memory_layers layers;
    rocksdb_pinnableslice_t *pinned; /* holds the value of the last get from RocksDB */
    struct buffer key;               /* the key of a get, or the lower bound of a scan */
    struct buffer bound;             /* the upper bound of a scan */
    uint64_t stock_misses; /* stock levels that were read from the files; reset by the owner */
    /* During a trial (state_db.h), the batch that collects the keys of missed stock levels. */
    struct prefetch *trial;
    bool has_trial_missed;
    struct state_attempt *attempt; /* NULL unless reads may be given up as slow */
    /* The owner sets is_frozen if `options` has a RocksDB snapshot. Forward scans of the history
     * then share history_iterator. A new iterator for each scan would read and decompress each
     * file's current block again. */
    bool is_frozen;
    rocksdb_iterator_t *history_iterator;
    unsigned history_scans;
};

/* `path` and the layers in `layers` must outlive the reader. */
void state_reader_open(struct state_reader *reader, rocksdb_t *db, const char *path,
                       const struct memory_layers *layers);
/* Releases the value returned by the last get. */
void state_reader_release(struct state_reader *reader);
void state_reader_close(struct state_reader *reader);

/* Returns true if a get of this key would be answered from memory. */
bool state_reader_has_in_memory(const struct state_reader *reader, uint8_t kind, struct bytes key);
/* Looks up a stock level in the records that layers.sequential has read ahead. If they span the
 * key, caches the result in layers.hot, even if the result is "absent". Call this only if
 * state_reader_has_in_memory is false for the key. In a slow attempt, it finds nothing. */
enum sequential_result state_reader_cache_stock(struct state_reader *reader, struct bytes key);
enum store_result state_reader_get(struct state_reader *reader, uint8_t kind, struct bytes key,
                                   struct bytes *value, struct error *error);
/* The range of a scan, with bounds as defined in ledger/store.h. */
struct state_range {
    uint8_t kind;
    struct bytes from;
    struct bytes to;
    bool back;          /* descending order */
    struct bytes *seek; /* see scan_seeking; NULL for other scans */
};
[[nodiscard]] bool state_reader_scan(struct state_reader *reader, const struct state_range *range,
                                     store_visit visit, void *context, struct error *error);

/* Sets an error of the form "the state database PATH cannot be WHAT: MESSAGE", followed by the
 * remedy. `what` is a participle such as "read", and `message` comes from RocksDB. Frees
 * `message` and returns false. */
bool state_fail(struct error *error, const char *path, const char *what, char *message);

#endif
