/*
 * recent.h - the memtables, which hold committed changes that have not been flushed to RocksDB yet.
 *
 * A commit only writes to the newest table in memory. A full table is sealed and flushed as one
 * sorted file (flusher.h) while the next table fills. Until then, the Raft log keeps the changes
 * durable.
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
#ifndef STORAGE_RECENT_H
#define STORAGE_RECENT_H

#include "base/error.h"
#include "base/limits.h"
#include "overlay.h"

struct recent;
struct recent_table;

/* `applied_index` is the database's current index. The first table is sealed early, by an amount
 * that depends on node_id, so that the nodes flush at different times (turn.h). */
struct recent *recent_new(size_t table_bytes, uint64_t node_id, uint64_t applied_index);
/* All views must have been released, and the flusher must have stopped. */
void recent_free(struct recent *recent);

/* Copies the changes into the newest table. A frozen view sees either all of them or none. May
 * block until a table has been flushed. Returns false with the flusher's error if the flusher has
 * failed. */
bool recent_commit(struct recent *recent, const struct overlay *changes, uint64_t applied_index,
                   struct error *error);
/* Returns the number of bytes that the last commit added to its table. */
size_t recent_added_bytes(const struct recent *recent);
/* Returns true if the last commit dropped a flushed table, whose changes are now only in
 * RocksDB. */
bool recent_has_dropped_table(const struct recent *recent);

/* ---- reading ---- */

struct recent_view {
    struct recent_table *tables[STATE_WRITE_BUFFERS]; /* newest first */
    size_t count;
    uint32_t epoch; /* epoch of tables[0]; OVERLAY_NEWEST if the view is not frozen */
    uint64_t applied_index;
};

/* Returns the owner's live view, which every commit updates. */
const struct recent_view *recent_newest(const struct recent *recent);
/* Creates a view of the state as of the last commit. It is valid until recent_release. */
void recent_freeze(struct recent *recent, struct recent_view *view);
void recent_release(struct recent *recent, struct recent_view *view);

enum overlay_found recent_find(struct recent *recent, const struct recent_view *view,
                               const struct overlay_key *key, struct bytes *value);
/* Prefetches the memory for the owner's upcoming lookup of a key that is probably absent. */
void recent_expect(const struct recent *recent, const struct overlay_key *key);
/* Calls overlay_fetch on one table of the view, with the necessary locking. Sets range->epoch. May
 * be called from any thread. */
size_t recent_fetch(struct recent *recent, const struct recent_view *view, size_t table,
                    struct overlay_range *range, struct overlay_record *records, size_t limit);

/* ---- flushing ---- */

/* The changes for one flush: those of `table` after since_epoch, up to and including `epoch`. */
struct recent_part {
    struct recent_table *table;
    uint32_t since_epoch;
    uint32_t epoch;
    uint64_t applied_index; /* the database's applied index after this flush */
    bool is_settled;        /* the table is sealed and can be read without the mutex */
};

/* Waits until there are changes to flush. Returns false if the flusher should stop. */
bool recent_await_part(struct recent *recent, struct recent_part *part);
size_t recent_fetch_part(struct recent *recent, const struct recent_part *part,
                         struct overlay_range *range, struct overlay_record *records, size_t limit);
/* Returns true if a caller is waiting for a flush, or if the memtables are filling up. */
bool recent_is_urgent(const struct recent *recent);
void recent_part_flushed(struct recent *recent, const struct recent_part *part);
void recent_fail(struct recent *recent, const struct error *error);
/* Asks the flusher to stop. May be called from any thread. */
void recent_stop(struct recent *recent);

/* Waits until everything committed so far has been flushed. May be called from any thread. */
bool recent_flush(struct recent *recent, struct error *error);
/* Returns false with the flusher's error if the flusher has failed. May be called from any
 * thread. */
bool recent_check(struct recent *recent, struct error *error);

#endif
