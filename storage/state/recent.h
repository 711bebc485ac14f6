/*
 * recent.h - the records that the database does not have yet, in tables of bounded size.
 *
 * Purpose: write-behind. A commit goes into the newest table, and costs no more than memory does. A
 * full table is sealed, and flushed as one sorted file (flusher.h) while the next one fills. The
 * Raft log has everything until then.
 *
 * Invariants: tables are flushed strictly in order; one is asked until the database has all of it;
 * there are STATE_WRITE_BUFFERS at most, and those that frozen views still hold. When all are full,
 * a commit waits for the disk.
 *
 * Threads: commit, and reading what is newest, are the owner's. A frozen view is made, read and
 * released by any thread. The flusher is one thread. Errors: what the flusher tells is final.
 */
#ifndef STORAGE_RECENT_H
#define STORAGE_RECENT_H

#include "base/error.h"
#include "base/limits.h"
#include "overlay.h"

struct recent;
struct recent_table;

/* `applied_index` is the database's. The first table is sealed early, by the node's part (turn.h).
 */
struct recent *recent_new(size_t table_bytes, uint64_t node_id, uint64_t applied_index);
/* No view is left, and no flusher. */
void recent_free(struct recent *recent);

/* Takes over the changes, all of them at once for whoever freezes. May wait; false: the flusher has
 * failed, which tells why. */
bool recent_commit(struct recent *recent, const struct overlay *changes, uint64_t applied_index,
                   struct error *error);
/* By how much the last commit has made its table grow. */
size_t recent_added_bytes(const struct recent *recent);
/* True if the last commit has dropped a table, whose changes are now only in the database. */
bool recent_has_dropped_table(const struct recent *recent);

/* ---- reading ---- */

struct recent_view {
    struct recent_table *tables[STATE_WRITE_BUFFERS]; /* the newest first */
    size_t count;
    uint32_t epoch; /* of the newest one; OVERLAY_NEWEST: not frozen */
    uint64_t applied_index;
};

/* What the owner sees: after each commit as it is then. */
const struct recent_view *recent_newest(const struct recent *recent);
/* The last commit's state, for as long as it is wanted. */
void recent_freeze(struct recent *recent, struct recent_view *view);
void recent_release(struct recent *recent, struct recent_view *view);

enum overlay_found recent_find(struct recent *recent, const struct recent_view *view,
                               const struct overlay_key *key, struct bytes *value);
/* The owner is going to ask for a key that is likely new. */
void recent_expect(const struct recent *recent, const struct overlay_key *key);
/* The changes of one table of the view: overlay_fetch, for any thread. The range's epoch is set
 * here. */
size_t recent_fetch(struct recent *recent, const struct recent_view *view, size_t table,
                    struct overlay_range *range, struct overlay_record *records, size_t limit);

/* ---- flushing ---- */

/* What has to be written next: changes of a table since an epoch, up to another. */
struct recent_part {
    struct recent_table *table;
    uint32_t since_epoch;
    uint32_t epoch;
    uint64_t applied_index; /* with these the database stands at it */
    bool is_settled;        /* the table only reads, without the mutex */
};

/* Waits until there is something; false: no more will come. */
bool recent_await_part(struct recent *recent, struct recent_part *part);
size_t recent_fetch_part(struct recent *recent, const struct recent_part *part,
                         struct overlay_range *range, struct overlay_record *records, size_t limit);
/* False while nobody waits for the flusher, and commits have much room left. */
bool recent_is_urgent(const struct recent *recent);
void recent_part_flushed(struct recent *recent, const struct recent_part *part);
void recent_fail(struct recent *recent, const struct error *error);
/* The flusher is to end; from any thread. */
void recent_stop(struct recent *recent);

/* Waits until the database has all that is committed by now. From any thread. */
bool recent_flush(struct recent *recent, struct error *error);
/* False: the flusher has failed, which tells why. From any thread. */
bool recent_check(struct recent *recent, struct error *error);

#endif
