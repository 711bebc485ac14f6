/*
 * memtables.h - the memtables, which hold committed changes that have not been flushed to RocksDB
 * yet.
 *
 * A commit only writes to the newest table in memory. A full table is sealed and flushed as one
 * sorted file (flusher.h) while the next table fills. Until a table is flushed, the Raft log keeps
 * its changes durable. A frozen view is a snapshot of the tables that later commits do not affect.
 *
 * Invariants: tables are flushed strictly in order. Reads consult a table until it has been flushed
 * completely. There are at most STATE_WRITE_BUFFERS tables, plus those that frozen views still
 * hold. If all tables are full, a commit waits for the flusher.
 *
 * Threads: only the owner thread commits and reads the newest state. Any thread may create, read
 * and release a frozen view. There is one flusher thread.
 *
 * Errors: an error from the flusher is fatal.
 */
#ifndef STORAGE_MEMTABLES_H
#define STORAGE_MEMTABLES_H

#include "base/error.h"
#include "base/limits.h"
#include "overlay.h"

struct memtables;
struct memtable;

/* `applied_index` is the database's current index. The first table after startup is sealed early,
 * by an amount that depends on node_id, so that the nodes flush at different times (stagger.h). */
struct memtables *memtables_new(size_t table_bytes, uint64_t node_id, uint64_t applied_index);
/* All views must have been released, and the flusher must have stopped. */
void memtables_free(struct memtables *memtables);

/* Copies the changes into the newest table. A frozen view sees either all of them or none. May
 * block until a table has been flushed. Returns false with the flusher's error if the flusher has
 * failed. */
[[nodiscard]] bool memtables_commit(struct memtables *memtables, const struct overlay *changes,
                                    uint64_t applied_index, struct error *error);
/* Returns the number of bytes that the last commit added to its table. */
size_t memtables_added_bytes(const struct memtables *memtables);
/* Returns true if the last commit dropped a flushed table, whose changes are now only in
 * RocksDB. */
bool memtables_has_dropped_table(const struct memtables *memtables);

/* ---- reading ---- */

struct memtables_view {
    struct memtable *tables[STATE_WRITE_BUFFERS]; /* newest first */
    size_t count;
    /* The version (epoch) of tables[0] to read; OVERLAY_NEWEST if the view is not frozen. */
    uint32_t epoch;
    uint64_t applied_index;
};

/* Returns the owner's live view, which every commit updates. */
const struct memtables_view *memtables_newest(const struct memtables *memtables);
/* Returns the applied index of the last commit. May be called from any thread. */
uint64_t memtables_applied_index(struct memtables *memtables);
/* Creates a view of the state as of the last commit. It is valid until memtables_release. */
void memtables_freeze(struct memtables *memtables, struct memtables_view *view);
void memtables_release(struct memtables *memtables, struct memtables_view *view);

enum overlay_found memtables_find(struct memtables *memtables, const struct memtables_view *view,
                                  const struct overlay_key *key, struct bytes *value);
/* Prefetches the memory for the owner's upcoming lookup of a key that is probably absent. */
void memtables_prefetch(const struct memtables *memtables, const struct overlay_key *key);
/* Reads up to `limit` records in `range` from view->tables[table], by calling overlay_fetch with
 * the necessary locking. Sets range->epoch. May be called from any thread. */
size_t memtables_fetch(struct memtables *memtables, const struct memtables_view *view, size_t table,
                       struct overlay_range *range, struct overlay_record *records, size_t limit);

/* ---- flushing ---- */

/* The changes for one flush: those of `table` after since_epoch, up to and including `epoch`.
 * Epochs number the successive frozen versions of a table (overlay.h). */
struct memtable_part {
    struct memtable *table;
    uint32_t since_epoch;
    uint32_t epoch;
    uint64_t applied_index; /* the database's applied index after this flush */
    bool is_sealed;         /* the table is sealed and can be read without the mutex */
};

/* Waits until there are changes to flush. Returns false if the flusher should stop. */
bool memtables_await_part(struct memtables *memtables, struct memtable_part *part);
size_t memtables_fetch_part(struct memtables *memtables, const struct memtable_part *part,
                            struct overlay_range *range, struct overlay_record *records,
                            size_t limit);
/* Returns true if a caller is waiting for a flush, or if the memtables are filling up. */
bool memtables_is_urgent(const struct memtables *memtables);
void memtables_part_flushed(struct memtables *memtables, const struct memtable_part *part);
void memtables_fail(struct memtables *memtables, const struct error *error);
/* Asks the flusher to stop. May be called from any thread. */
void memtables_stop(struct memtables *memtables);

/* Waits until everything committed so far has been flushed. May be called from any thread. */
[[nodiscard]] bool memtables_flush(struct memtables *memtables, struct error *error);
/* Returns false with the flusher's error if the flusher has failed. May be called from any
 * thread. */
[[nodiscard]] bool memtables_check(struct memtables *memtables, struct error *error);

#endif
