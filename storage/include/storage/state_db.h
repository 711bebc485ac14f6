/*
 * state_db.h - the state machine's database. It uses RocksDB with one column family and no
 * write-ahead log. Each key is prefixed with a byte for the kind of record.
 *
 * The Raft log serves as the write-ahead log. A commit only goes into memory. Later, many commits
 * and their applied index are written as one file, which RocksDB ingests atomically. After a crash,
 * the database is therefore at the applied index of some earlier commit, and the node applies the
 * later entries again.
 *
 * Memory: bounded by the options, except for uncommitted changes.
 *
 * Threads: one at a time, except for views and checkpoints. Another thread may open, read and close
 * a view.
 *
 * Errors: opening fails if the database is damaged or has a newer format, or if the disk has no
 * space for one write buffer. The error includes the remedy. After any failed write, the node must
 * stop.
 */
#ifndef STORAGE_STATE_DB_H
#define STORAGE_STATE_DB_H

#include "base/error.h"
#include "ledger/store.h"
#include "storage/state_store.h"

struct state_db;

struct state_db_options {
    const char *path;          /* DATA/state.<generation> */
    size_t write_buffer_bytes; /* 0 selects the default; tests use 64 KiB to force flushes */
    /* For these three, 0 selects the default from base/limits.h. */
    size_t stock_cache_bytes;
    size_t block_cache_bytes;
    size_t id_filter_bytes;
    /* Staggers flushes and compactions between nodes (stagger.h). 0 disables staggering. */
    uint64_t node_id;
    /*
     * NULL when opening the node's own state. An error from state_db_open then advises how to
     * replace the state.
     *
     * When opening a state that came from elsewhere, point this at a bool. If state_db_open fails,
     * the bool tells why. True means that the files are damaged or come from another release. False
     * means that the disk failed or is full.
     */
    bool *is_foreign;
    /* Opens the database without modifying its files. It may then be read only through views. */
    bool is_read_only;
    /* Rewrites the history while opening, which frees the space of purged rows. Not for a read-only
     * database. */
    bool compacts_history;
    /* Logs a warning for the operator while the database is opened. May be NULL. */
    void (*warn)(void *context, const char *event, const char *message);
    void *warn_context;
};

/* Turns off RocksDB's performance counters for the calling thread. Call it on each thread that uses
 * a database heavily. state_db_open does so for its own thread. */
void state_db_enter_thread(void);

struct state_db *state_db_open(const struct state_db_options *options, struct error *error);
/* Flushes the memtables, so that the next start has little to replay, and frees the database.
 * Returns false if the flush failed. The database is still freed, and the log still has the
 * changes. */
[[nodiscard]] bool state_db_close(struct state_db *db, struct error *error);

/* Returns the store that the ledger works on. Gets and scans see changes immediately, and
 * state_db_commit commits them. */
struct ledger_store state_db_store(struct state_db *db);
/* Commits all changes since the last commit, together with the applied index, which must increase.
 * The changes become durable when they are flushed; until then, the log holds them. May block if
 * flushing or compaction is falling behind (storage/state/throttle.h). */
[[nodiscard]] bool state_db_commit(struct state_db *db, uint64_t applied_index,
                                   struct error *error);
/* Returns false if a flush or a compaction has failed in the background. Nothing is written after
 * that. A failed flush is also reported by the next commit, but this function may be the only one
 * to report a failed compaction. Call it regularly, because it also starts the periodic compaction.
 */
[[nodiscard]] bool state_db_check(struct state_db *db, struct error *error);
/* Makes the following reads part of `attempt` (attempt.h). NULL ends that. */
void state_db_set_attempt(struct state_db *db, struct state_attempt *attempt);
/* Discards all changes since the last commit. */
void state_db_rollback(struct state_db *db);
/* Returns the applied index of the last commit, or 0 for a new database. */
uint64_t state_db_applied_index(const struct state_db *db);

/* Returns the total size of the table files, including those that only views and checkpoints still
 * need. */
uint64_t state_db_file_bytes(const struct state_db *db);
/* Returns the size of the files that have been flushed to level 0, and not compacted yet. */
uint64_t state_db_level0_bytes(const struct state_db *db);
/* Returns RocksDB's estimate of the bytes to rewrite until every level is within its size limit. */
uint64_t state_db_compaction_pending_bytes(const struct state_db *db);
/* Returns the database's directory. The string is valid until the database is closed. */
const char *state_db_path(const struct state_db *db);
/* Visits each table file of the current state, with its number and its highest sequence number. May
 * be called from any thread. */
typedef void (*state_db_table_visit)(void *context, uint64_t number, uint64_t last_sequence);
void state_db_list_tables(const struct state_db *db, state_db_table_visit visit, void *context);
/* Returns the total time that write throttling has delayed commits since the database was
 * opened. */
uint64_t state_db_slowed_us(const struct state_db *db);

/* Prefetching reads stock levels on other threads before they are needed. A batch takes four
 * steps: adding keys, state_db_prefetch_begin, state_db_prefetch_run for each part, and
 * state_db_prefetch_end. A part is a share of the keys that one thread reads. The store may be used
 * and committed during a batch. Closing the database waits for the parts to finish. */
enum state_batch {
    STATE_BATCH_ENTRY,
    STATE_BATCH_EVEN_READS,
    STATE_BATCH_ODD_READS,
    STATE_BATCHES
};
/* Returns true if recent commits have missed the stock cache often enough to make prefetching
 * worthwhile. */
bool state_db_should_prefetch(const struct state_db *db);
/* Adds a stock level's key to STATE_BATCH_ENTRY, unless that stock level is already in memory. */
void state_db_prefetch_add(struct state_db *db, struct bytes key);
/* During a trial, a get of a stock level that is not in memory adds its key to the batch, and
 * reports it as absent. state_db_end_trial then returns false, and all results must be discarded.
 */
void state_db_begin_trial(struct state_db *db, enum state_batch batch);
bool state_db_end_trial(struct state_db *db);
/* Returns the number of parts, from 0 to LIMIT_PREFETCH_PARTS. Another thread may be committing. */
size_t state_db_prefetch_begin(struct state_db *db, enum state_batch batch);
/* May be called from any thread. */
void state_db_prefetch_run(struct state_db *db, enum state_batch batch, size_t part);
/* Moves the results that are still current into the cache. */
void state_db_prefetch_end(struct state_db *db, enum state_batch batch);
/* These count the stock levels read from the files since the database was opened. The first
 * counts those read by individual gets, and the second those read by prefetching. */
uint64_t state_db_stock_misses(const struct state_db *db);
uint64_t state_db_stock_prefetched(const struct state_db *db);

/* A frozen, read-only view of the last committed state, for use in the thread pool. Close all views
 * before the database. */
struct state_db_view;
struct state_db_view *state_db_view_open(struct state_db *db);
struct ledger_store state_db_view_store(struct state_db_view *view); /* put and remove fail */
uint64_t state_db_view_applied_index(const struct state_db_view *view);
void state_db_view_set_attempt(struct state_db_view *view, struct state_attempt *attempt);
void state_db_view_close(struct state_db_view *view);

/*
 * Flushes the memtables and creates a checkpoint, which is an independent database at `path`.
 * *applied_index gets the checkpoint's index, which was current at some time during the call.
 *
 * The checkpoint shares files with this database through hard links. It must therefore be on the
 * same file system, and takes no space until compaction replaces those files. `path` must not
 * exist. A failure or a crash may leave an incomplete directory at `path` or "<path>.tmp".
 *
 * May be called from any thread, concurrently with anything but state_db_close. It can take
 * seconds.
 */
[[nodiscard]] bool state_db_checkpoint(struct state_db *db, const char *path,
                                       uint64_t *applied_index, struct error *error);

/* Wraps the database in the state_store interface. Close it only once, either through the interface
 * or with state_db_close. */
struct state_store state_db_interface(struct state_db *db);

#endif
