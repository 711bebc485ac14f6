/*
 * memtables.c - the list of memtables, guarded by one mutex.
 *
 * Only one thread, the owner, commits changes. The list and the contents of its newest table change
 * only during a commit, which holds the mutex. The owner can therefore look up keys without the
 * mutex, while other threads must take it.
 *
 * The list is ordered from newest to oldest. A full table is sealed, and takes no more changes. An
 * epoch is a version of one table's contents. overlay_freeze ends the current epoch, so that a view
 * or a flush can read that version while commits continue. A part is the set of changes that one
 * flush writes (struct memtable_part).
 *
 * A table is retired once it has been flushed and no view holds it. Emptying a retired table takes
 * milliseconds, so the flusher thread does that work. The table and its memory are then reused for
 * the next memtable.
 */
#include "memtables.h"

#include <assert.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>

#include "stagger.h"

/* A sealed table should be flushed before the newest table fills up. Its flush therefore becomes
 * urgent once the newest table is 1/URGENT_DIVISOR full. */
#define URGENT_DIVISOR 3u

struct memtable {
    struct overlay *changes;
    uint64_t applied_index;
    uint64_t flushed_index; /* applied index up to which this table has been flushed */
    uint32_t flushed_epoch; /* last epoch of this table that has been flushed */
    bool is_sealed;
    bool is_flushed;
    uint32_t views;
    struct memtable *next; /* link in the list of retired tables */
};

struct memtables {
    size_t table_bytes;
    size_t full_bytes;   /* size at which the newest table is sealed */
    size_t urgent_bytes; /* size of the newest table at which flushing becomes urgent */
    atomic_bool is_urgent;
    /* The live view: the current list of all tables. tables[0] is the newest table. */
    struct memtables_view newest;
    size_t added_bytes; /* bytes added by the last commit */
    bool has_dropped;   /* true if the last commit dropped a table */

    pthread_mutex_t mutex;
    pthread_cond_t work;    /* wakes the flusher */
    pthread_cond_t flushed; /* wakes threads that wait for a flush */
    struct memtable *retired;
    struct memtable *spare;
    uint64_t requested_flush_index; /* flush up to this index even if the table is not full */
    uint64_t flushed_index;
    bool stopping;
    bool failed;
    struct error failure;
};

/* ---- tables ---- */

static struct memtable *new_table(size_t bytes)
{
    struct memtable *table = memory_zalloc(sizeof *table);
    table->changes = overlay_new_large(bytes);
    return table;
}

static void free_table(struct memtable *table)
{
    if (table != NULL) {
        overlay_free(table->changes);
        free(table);
    }
}

static void begin_table(struct memtables *memtables)
{
    struct memtables_view *newest = &memtables->newest;
    struct memtable *table = memtables->spare;
    memtables->spare = NULL;
    if (table == NULL) {
        table = new_table(memtables->table_bytes);
    }
    table->applied_index = newest->applied_index;
    table->flushed_index = newest->applied_index;
    assert(newest->count < STATE_WRITE_BUFFERS);
    for (size_t i = newest->count; i > 0; i--) {
        newest->tables[i] = newest->tables[i - 1];
    }
    newest->tables[0] = table;
    newest->count++;
}

static void retire_table(struct memtables *memtables, struct memtable *table)
{
    table->next = memtables->retired;
    memtables->retired = table;
    pthread_cond_signal(&memtables->work);
}

/* Removes the oldest tables from the list if they have been flushed. */
static void drop_flushed(struct memtables *memtables)
{
    struct memtables_view *newest = &memtables->newest;
    while (newest->count > 1 && newest->tables[newest->count - 1]->is_flushed) {
        struct memtable *table = newest->tables[--newest->count];
        memtables->has_dropped = true;
        if (table->views == 0) {
            retire_table(memtables, table);
        }
    }
}

/* Empties one retired table for reuse, and frees the others. The caller holds the mutex, which is
 * released during that work. */
static void recycle_retired(struct memtables *memtables)
{
    while (memtables->retired != NULL) {
        struct memtable *table = memtables->retired;
        memtables->retired = table->next;
        bool needs_spare = memtables->spare == NULL;
        pthread_mutex_unlock(&memtables->mutex);
        if (needs_spare) {
            struct overlay *changes = table->changes;
            overlay_reset(changes);
            *table = (struct memtable){.changes = changes};
        } else {
            free_table(table);
        }
        pthread_mutex_lock(&memtables->mutex);
        if (needs_spare) {
            memtables->spare =
                table; /* `spare` is still NULL, because only this thread stores a table there. */
        }
    }
}

struct memtables *memtables_new(size_t table_bytes, uint64_t node_id, uint64_t applied_index)
{
    struct memtables *memtables = memory_zalloc(sizeof *memtables);
    memtables->table_bytes = table_bytes;
    memtables->flushed_index = applied_index;
    memtables->newest =
        (struct memtables_view){.epoch = OVERLAY_NEWEST, .applied_index = applied_index};
    pthread_mutex_init(&memtables->mutex, NULL);
    pthread_cond_init(&memtables->work, NULL);
    pthread_cond_init(&memtables->flushed, NULL);
    begin_table(memtables);
    /* An empty table already uses some memory, so its capacity for changes is less than
     * table_bytes. The first table after startup is sealed early by a node-specific amount, so that
     * the nodes flush at different times. */
    size_t empty_bytes = overlay_bytes(memtables->newest.tables[0]->changes);
    size_t capacity = table_bytes > empty_bytes ? table_bytes - empty_bytes : 0;
    memtables->full_bytes = table_bytes - stagger_offset(capacity, node_id);
    memtables->urgent_bytes = empty_bytes + capacity / URGENT_DIVISOR;
    return memtables;
}

void memtables_free(struct memtables *memtables)
{
    for (size_t i = 0; i < memtables->newest.count; i++) {
        assert(memtables->newest.tables[i]->views == 0);
        free_table(memtables->newest.tables[i]);
    }
    while (memtables->retired != NULL) {
        struct memtable *table = memtables->retired;
        memtables->retired = table->next;
        free_table(table);
    }
    free_table(memtables->spare);
    pthread_cond_destroy(&memtables->flushed);
    pthread_cond_destroy(&memtables->work);
    pthread_mutex_destroy(&memtables->mutex);
    free(memtables);
}

/* ---- committing ---- */

static bool check_failure(const struct memtables *memtables, struct error *error)
{
    if (memtables->failed) {
        *error = memtables->failure;
    }
    return !memtables->failed;
}

/* Updates is_urgent. The caller holds the mutex. */
static void update_urgency(struct memtables *memtables)
{
    const struct memtables_view *newest = &memtables->newest;
    bool is_urgent = memtables->requested_flush_index > memtables->flushed_index ||
                     newest->count == STATE_WRITE_BUFFERS ||
                     overlay_bytes(newest->tables[0]->changes) >= memtables->urgent_bytes;
    atomic_store_explicit(&memtables->is_urgent, is_urgent, memory_order_relaxed);
}

bool memtables_commit(struct memtables *memtables, const struct overlay *changes,
                      uint64_t applied_index, struct error *error)
{
    struct memtables_view *newest = &memtables->newest;
    pthread_mutex_lock(&memtables->mutex);
    struct memtable *table = newest->tables[0];
    size_t bytes_before = overlay_bytes(table->changes);
    overlay_merge(table->changes, changes);
    memtables->added_bytes = overlay_bytes(table->changes) - bytes_before;
    table->applied_index = applied_index;
    newest->applied_index = applied_index;
    memtables->has_dropped = false;
    drop_flushed(memtables);
    bool is_full = overlay_bytes(table->changes) >= memtables->full_bytes;
    /* Tombstones are so small that they can fill the hash table before the memory. */
    if (is_full || overlay_is_crowded(table->changes)) {
        while (newest->count == STATE_WRITE_BUFFERS && !memtables->failed) {
            pthread_cond_wait(&memtables->flushed, &memtables->mutex);
            drop_flushed(memtables);
        }
        if (!memtables->failed) {
            overlay_finish_sorting(table->changes);
            table->is_sealed = true;
            begin_table(memtables);
            /* Only the first full table after startup is sealed early, to stagger the flushes.
             * Later tables fill completely. */
            memtables->full_bytes = is_full ? memtables->table_bytes : memtables->full_bytes;
            pthread_cond_signal(&memtables->work);
        }
    }
    update_urgency(memtables);
    bool ok = check_failure(memtables, error);
    pthread_mutex_unlock(&memtables->mutex);
    return ok;
}

size_t memtables_added_bytes(const struct memtables *memtables)
{
    return memtables->added_bytes;
}

bool memtables_has_dropped_table(const struct memtables *memtables)
{
    return memtables->has_dropped;
}

/* ---- reading ---- */

const struct memtables_view *memtables_newest(const struct memtables *memtables)
{
    return &memtables->newest;
}

uint64_t memtables_applied_index(struct memtables *memtables)
{
    pthread_mutex_lock(&memtables->mutex);
    uint64_t applied_index = memtables->newest.applied_index;
    pthread_mutex_unlock(&memtables->mutex);
    return applied_index;
}

void memtables_freeze(struct memtables *memtables, struct memtables_view *view)
{
    pthread_mutex_lock(&memtables->mutex);
    *view = memtables->newest;
    view->epoch = overlay_freeze(view->tables[0]->changes);
    for (size_t i = 0; i < view->count; i++) {
        view->tables[i]->views++;
    }
    pthread_mutex_unlock(&memtables->mutex);
}

static bool is_listed(const struct memtables *memtables, const struct memtable *table)
{
    for (size_t i = 0; i < memtables->newest.count; i++) {
        if (memtables->newest.tables[i] == table) {
            return true;
        }
    }
    return false;
}

void memtables_release(struct memtables *memtables, struct memtables_view *view)
{
    pthread_mutex_lock(&memtables->mutex);
    for (size_t i = 0; i < view->count; i++) {
        view->tables[i]->views--;
        if (view->tables[i]->views == 0 && !is_listed(memtables, view->tables[i])) {
            retire_table(memtables, view->tables[i]);
        }
    }
    view->count = 0;
    pthread_mutex_unlock(&memtables->mutex);
}

static enum overlay_found find(const struct memtables_view *view, const struct overlay_key *key,
                               struct bytes *value)
{
    enum overlay_found found = OVERLAY_UNCHANGED;
    for (size_t i = 0; i < view->count && found == OVERLAY_UNCHANGED; i++) {
        /* Only the view's newest table can have changed since the view was frozen. */
        uint32_t epoch = i == 0 ? view->epoch : OVERLAY_NEWEST;
        found = overlay_find(view->tables[i]->changes, key, epoch, value);
    }
    return found;
}

enum overlay_found memtables_find(struct memtables *memtables, const struct memtables_view *view,
                                  const struct overlay_key *key, struct bytes *value)
{
    /* Only the owner thread reads the live view, so that needs no mutex. */
    if (view->epoch == OVERLAY_NEWEST) {
        return find(view, key, value);
    }
    pthread_mutex_lock(&memtables->mutex);
    enum overlay_found found = find(view, key, value);
    pthread_mutex_unlock(&memtables->mutex);
    return found;
}

void memtables_prefetch(const struct memtables *memtables, const struct overlay_key *key)
{
    for (size_t i = 0; i < memtables->newest.count; i++) {
        overlay_prefetch_tag(memtables->newest.tables[i]->changes, key->hash);
    }
}

/* Fetches records in pieces and releases the mutex in between, so that a commit waits for at most
 * one piece. */
static size_t fetch(struct memtables *memtables, const struct memtable *table,
                    const struct overlay_range *range, struct overlay_record *records, size_t limit)
{
    struct overlay_range rest = *range;
    size_t count = 0;
    bool more = true;
    while (more && count < limit) {
        pthread_mutex_lock(&memtables->mutex);
        count += overlay_fetch_some(table->changes, &rest, records + count, limit - count, &more);
        pthread_mutex_unlock(&memtables->mutex);
    }
    return count;
}

size_t memtables_fetch(struct memtables *memtables, const struct memtables_view *view, size_t table,
                       struct overlay_range *range, struct overlay_record *records, size_t limit)
{
    range->epoch = table == 0 ? view->epoch : OVERLAY_NEWEST;
    return fetch(memtables, view->tables[table], range, records, limit);
}

/* ---- flushing ---- */

/* Selects the changes to flush next, from the oldest unflushed table. A table that is still being
 * filled is flushed only if memtables_flush is waiting for it. Returns false if there is nothing to
 * flush. */
static bool next_part(struct memtables *memtables, struct memtable_part *part)
{
    struct memtable *table = memtables->newest.tables[0];
    for (size_t i = memtables->newest.count - 1; i > 0; i--) {
        if (!memtables->newest.tables[i]->is_flushed) {
            table = memtables->newest.tables[i];
            break;
        }
    }
    /* An unsealed table is flushed only if a requested flush needs it and it has an unflushed
     * commit. */
    if (!table->is_sealed && (memtables->requested_flush_index <= table->flushed_index ||
                              table->applied_index == table->flushed_index)) {
        return false;
    }
    *part = (struct memtable_part){
        .table = table,
        .since_epoch = table->flushed_epoch,
        .epoch = overlay_freeze(table->changes),
        .applied_index = table->applied_index,
        .is_sealed = table->is_sealed,
    };
    return true;
}

bool memtables_await_part(struct memtables *memtables, struct memtable_part *part)
{
    pthread_mutex_lock(&memtables->mutex);
    bool found = false;
    while (!memtables->stopping) {
        recycle_retired(memtables);
        found = next_part(memtables, part);
        if (found) {
            break;
        }
        /* Check `stopping` again, because it may have been set while the mutex was released. */
        if (!memtables->stopping) {
            pthread_cond_wait(&memtables->work, &memtables->mutex);
        }
    }
    pthread_mutex_unlock(&memtables->mutex);
    return found;
}

size_t memtables_fetch_part(struct memtables *memtables, const struct memtable_part *part,
                            struct overlay_range *range, struct overlay_record *records,
                            size_t limit)
{
    range->since_epoch = part->since_epoch;
    range->epoch = part->epoch;
    /* A sealed table no longer changes, so read it without the mutex. If this thread were preempted
     * while holding the mutex, commits would have to wait. */
    return part->is_sealed ? overlay_fetch(part->table->changes, range, records, limit)
                           : fetch(memtables, part->table, range, records, limit);
}

bool memtables_is_urgent(const struct memtables *memtables)
{
    return atomic_load_explicit(&memtables->is_urgent, memory_order_relaxed);
}

void memtables_part_flushed(struct memtables *memtables, const struct memtable_part *part)
{
    struct memtable *table = part->table;
    pthread_mutex_lock(&memtables->mutex);
    table->flushed_epoch = part->epoch;
    table->flushed_index = part->applied_index;
    /* The table is fully flushed only if it is sealed and this flush covered its last commit. It
     * may have received more commits while the flush was running. */
    table->is_flushed = table->is_sealed && table->applied_index == part->applied_index;
    memtables->flushed_index = part->applied_index;
    pthread_cond_broadcast(&memtables->flushed);
    pthread_mutex_unlock(&memtables->mutex);
}

void memtables_fail(struct memtables *memtables, const struct error *error)
{
    pthread_mutex_lock(&memtables->mutex);
    memtables->failed = true;
    memtables->failure = *error;
    pthread_cond_broadcast(&memtables->flushed);
    pthread_mutex_unlock(&memtables->mutex);
}

void memtables_stop(struct memtables *memtables)
{
    pthread_mutex_lock(&memtables->mutex);
    memtables->stopping = true;
    pthread_cond_signal(&memtables->work);
    pthread_mutex_unlock(&memtables->mutex);
}

bool memtables_flush(struct memtables *memtables, struct error *error)
{
    pthread_mutex_lock(&memtables->mutex);
    uint64_t index = memtables->newest.applied_index;
    if (memtables->requested_flush_index < index) {
        memtables->requested_flush_index = index;
        update_urgency(memtables);
        pthread_cond_signal(&memtables->work);
    }
    while (memtables->flushed_index < index && !memtables->failed) {
        pthread_cond_wait(&memtables->flushed, &memtables->mutex);
    }
    bool ok = check_failure(memtables, error);
    pthread_mutex_unlock(&memtables->mutex);
    return ok;
}

bool memtables_check(struct memtables *memtables, struct error *error)
{
    pthread_mutex_lock(&memtables->mutex);
    bool ok = check_failure(memtables, error);
    pthread_mutex_unlock(&memtables->mutex);
    return ok;
}
