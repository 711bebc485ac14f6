/*
 * recent.c - the list of memtables, guarded by one mutex.
 *
 * Only the owner's commits change the list and the contents of its first table, and they hold the
 * mutex. The owner can therefore look up keys without the mutex, while other threads must take it.
 *
 * A table is retired once it has been flushed and no view holds it. Emptying it takes milliseconds,
 * so the flusher does that. The table and its memory are then reused for the next memtable.
 */
#include "recent.h"

#include <assert.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>

#include "turn.h"

/* Flushing becomes urgent when the next table is 1/URGENT_PART full, so that the flush finishes
 * before that table fills. */
#define URGENT_PART 3u

struct recent_table {
    struct overlay *changes;
    uint64_t applied_index;
    uint64_t flushed_index; /* applied index up to which this table has been flushed */
    uint32_t flushed_epoch; /* last epoch of this table that has been flushed */
    bool is_sealed;
    bool is_flushed;
    uint32_t views;
    struct recent_table *next; /* link in the list of retired tables */
};

struct recent {
    size_t table_bytes;
    size_t full_bytes;   /* size at which the newest table is sealed */
    size_t urgent_bytes; /* size of the newest table at which flushing becomes urgent */
    atomic_bool is_urgent;
    struct recent_view newest;
    size_t added_bytes; /* bytes added by the last commit */
    bool has_dropped;   /* true if the last commit dropped a table */

    pthread_mutex_t mutex;
    pthread_cond_t work;    /* wakes the flusher */
    pthread_cond_t flushed; /* wakes threads that wait for a flush */
    struct recent_table *used_up;
    struct recent_table *spare;
    uint64_t wanted_index; /* flush up to this index even if the table is not full */
    uint64_t flushed_index;
    bool stopping;
    bool failed;
    struct error failure;
};

/* ---- tables ---- */

static struct recent_table *new_table(size_t bytes)
{
    struct recent_table *table = memory_zalloc(sizeof *table);
    table->changes = overlay_new_large(bytes);
    return table;
}

static void free_table(struct recent_table *table)
{
    if (table != NULL) {
        overlay_free(table->changes);
        free(table);
    }
}

static void begin_table(struct recent *recent)
{
    struct recent_view *newest = &recent->newest;
    struct recent_table *table = recent->spare;
    recent->spare = NULL;
    if (table == NULL) {
        table = new_table(recent->table_bytes);
    }
    table->applied_index = newest->applied_index;
    table->flushed_index = newest->applied_index;
    assert(newest->count < STATE_WRITE_BUFFERS);
    for (size_t i = newest->count++; i > 0; i--) {
        newest->tables[i] = newest->tables[i - 1];
    }
    newest->tables[0] = table;
}

static void use_up(struct recent *recent, struct recent_table *table)
{
    table->next = recent->used_up;
    recent->used_up = table;
    pthread_cond_signal(&recent->work);
}

/* Removes the oldest tables from the list if they have been flushed. */
static void drop_flushed(struct recent *recent)
{
    struct recent_view *newest = &recent->newest;
    while (newest->count > 1 && newest->tables[newest->count - 1]->is_flushed) {
        struct recent_table *table = newest->tables[--newest->count];
        recent->has_dropped = true;
        if (table->views == 0) {
            use_up(recent, table);
        }
    }
}

/* Empties one retired table for reuse, and frees the others. The caller holds the mutex, which is
 * released during that work. */
static void empty_used_up(struct recent *recent)
{
    while (recent->used_up != NULL) {
        struct recent_table *table = recent->used_up;
        recent->used_up = table->next;
        bool wanted = recent->spare == NULL;
        pthread_mutex_unlock(&recent->mutex);
        if (wanted) {
            struct overlay *changes = table->changes;
            overlay_reset(changes);
            *table = (struct recent_table){.changes = changes};
        } else {
            free_table(table);
        }
        pthread_mutex_lock(&recent->mutex);
        if (wanted) {
            recent->spare = table; /* only this thread provides a spare */
        }
    }
}

struct recent *recent_new(size_t table_bytes, uint64_t node_id, uint64_t applied_index)
{
    struct recent *recent = memory_zalloc(sizeof *recent);
    recent->table_bytes = table_bytes;
    recent->flushed_index = applied_index;
    recent->newest = (struct recent_view){.epoch = OVERLAY_NEWEST, .applied_index = applied_index};
    pthread_mutex_init(&recent->mutex, NULL);
    pthread_cond_init(&recent->work, NULL);
    pthread_cond_init(&recent->flushed, NULL);
    begin_table(recent);
    size_t empty_bytes = overlay_bytes(recent->newest.tables[0]->changes);
    size_t room = table_bytes > empty_bytes ? table_bytes - empty_bytes : 0;
    recent->full_bytes = table_bytes - turn_part(room, node_id);
    recent->urgent_bytes = empty_bytes + room / URGENT_PART;
    return recent;
}

void recent_free(struct recent *recent)
{
    for (size_t i = 0; i < recent->newest.count; i++) {
        assert(recent->newest.tables[i]->views == 0);
        free_table(recent->newest.tables[i]);
    }
    while (recent->used_up != NULL) {
        struct recent_table *table = recent->used_up;
        recent->used_up = table->next;
        free_table(table);
    }
    free_table(recent->spare);
    pthread_cond_destroy(&recent->flushed);
    pthread_cond_destroy(&recent->work);
    pthread_mutex_destroy(&recent->mutex);
    free(recent);
}

/* ---- committing ---- */

static bool tell_failure(const struct recent *recent, struct error *error)
{
    if (recent->failed) {
        *error = recent->failure;
    }
    return !recent->failed;
}

/* Updates is_urgent. The caller holds the mutex. */
static void note_urgency(struct recent *recent)
{
    const struct recent_view *newest = &recent->newest;
    bool is_urgent = recent->wanted_index > recent->flushed_index ||
                     newest->count == STATE_WRITE_BUFFERS ||
                     overlay_bytes(newest->tables[0]->changes) >= recent->urgent_bytes;
    atomic_store_explicit(&recent->is_urgent, is_urgent, memory_order_relaxed);
}

bool recent_commit(struct recent *recent, const struct overlay *changes, uint64_t applied_index,
                   struct error *error)
{
    struct recent_view *newest = &recent->newest;
    pthread_mutex_lock(&recent->mutex);
    struct recent_table *table = newest->tables[0];
    size_t bytes_before = overlay_bytes(table->changes);
    overlay_take_over(table->changes, changes);
    recent->added_bytes = overlay_bytes(table->changes) - bytes_before;
    table->applied_index = applied_index;
    newest->applied_index = applied_index;
    recent->has_dropped = false;
    drop_flushed(recent);
    if (overlay_bytes(table->changes) >= recent->full_bytes) {
        while (newest->count == STATE_WRITE_BUFFERS && !recent->failed) {
            pthread_cond_wait(&recent->flushed, &recent->mutex);
            drop_flushed(recent);
        }
        if (!recent->failed) {
            overlay_settle(table->changes);
            table->is_sealed = true;
            begin_table(recent);
            recent->full_bytes = recent->table_bytes;
            pthread_cond_signal(&recent->work);
        }
    }
    note_urgency(recent);
    bool ok = tell_failure(recent, error);
    pthread_mutex_unlock(&recent->mutex);
    return ok;
}

size_t recent_added_bytes(const struct recent *recent)
{
    return recent->added_bytes;
}

bool recent_has_dropped_table(const struct recent *recent)
{
    return recent->has_dropped;
}

/* ---- reading ---- */

const struct recent_view *recent_newest(const struct recent *recent)
{
    return &recent->newest;
}

void recent_freeze(struct recent *recent, struct recent_view *view)
{
    pthread_mutex_lock(&recent->mutex);
    *view = recent->newest;
    view->epoch = overlay_freeze(view->tables[0]->changes);
    for (size_t i = 0; i < view->count; i++) {
        view->tables[i]->views++;
    }
    pthread_mutex_unlock(&recent->mutex);
}

static bool is_listed(const struct recent *recent, const struct recent_table *table)
{
    for (size_t i = 0; i < recent->newest.count; i++) {
        if (recent->newest.tables[i] == table) {
            return true;
        }
    }
    return false;
}

void recent_release(struct recent *recent, struct recent_view *view)
{
    pthread_mutex_lock(&recent->mutex);
    for (size_t i = 0; i < view->count; i++) {
        if (--view->tables[i]->views == 0 && !is_listed(recent, view->tables[i])) {
            use_up(recent, view->tables[i]);
        }
    }
    view->count = 0;
    pthread_mutex_unlock(&recent->mutex);
}

static enum overlay_found find(const struct recent_view *view, const struct overlay_key *key,
                               struct bytes *value)
{
    enum overlay_found found = OVERLAY_UNCHANGED;
    for (size_t i = 0; i < view->count && found == OVERLAY_UNCHANGED; i++) {
        found = overlay_find(view->tables[i]->changes, key, i == 0 ? view->epoch : OVERLAY_NEWEST,
                             value);
    }
    return found;
}

enum overlay_found recent_find(struct recent *recent, const struct recent_view *view,
                               const struct overlay_key *key, struct bytes *value)
{
    if (view->epoch == OVERLAY_NEWEST) {
        return find(view, key, value);
    }
    pthread_mutex_lock(&recent->mutex);
    enum overlay_found found = find(view, key, value);
    pthread_mutex_unlock(&recent->mutex);
    return found;
}

void recent_expect(const struct recent *recent, const struct overlay_key *key)
{
    for (size_t i = 0; i < recent->newest.count; i++) {
        overlay_expect(recent->newest.tables[i]->changes, key->hash);
    }
}

/* Fetches records in pieces and releases the mutex in between, so that a commit waits for at most
 * one piece. */
static size_t fetch(struct recent *recent, const struct recent_table *table,
                    const struct overlay_range *range, struct overlay_record *records, size_t limit)
{
    struct overlay_range rest = *range;
    size_t count = 0;
    bool more = true;
    while (more && count < limit) {
        pthread_mutex_lock(&recent->mutex);
        count += overlay_fetch_some(table->changes, &rest, records + count, limit - count, &more);
        pthread_mutex_unlock(&recent->mutex);
    }
    return count;
}

size_t recent_fetch(struct recent *recent, const struct recent_view *view, size_t table,
                    struct overlay_range *range, struct overlay_record *records, size_t limit)
{
    range->epoch = table == 0 ? view->epoch : OVERLAY_NEWEST;
    return fetch(recent, view->tables[table], range, records, limit);
}

/* ---- flushing ---- */

/* Selects the changes to flush next, from the oldest unflushed table. A table that is still being
 * filled is flushed only if recent_flush is waiting for it. Returns false if there is nothing to
 * flush. */
static bool next_part(struct recent *recent, struct recent_part *part)
{
    struct recent_table *table = recent->newest.tables[0];
    for (size_t i = recent->newest.count - 1; i > 0; i--) {
        if (!recent->newest.tables[i]->is_flushed) {
            table = recent->newest.tables[i];
            break;
        }
    }
    if (!table->is_sealed && (recent->wanted_index <= table->flushed_index ||
                              table->applied_index == table->flushed_index)) {
        return false;
    }
    *part = (struct recent_part){
        .table = table,
        .since_epoch = table->flushed_epoch,
        .epoch = overlay_freeze(table->changes),
        .applied_index = table->applied_index,
        .is_settled = table->is_sealed,
    };
    return true;
}

bool recent_await_part(struct recent *recent, struct recent_part *part)
{
    pthread_mutex_lock(&recent->mutex);
    bool found = false;
    while (!recent->stopping) {
        empty_used_up(recent);
        found = next_part(recent, part);
        if (found) {
            break;
        }
        if (!recent->stopping) { /* may have been set while the mutex was released */
            pthread_cond_wait(&recent->work, &recent->mutex);
        }
    }
    pthread_mutex_unlock(&recent->mutex);
    return found;
}

size_t recent_fetch_part(struct recent *recent, const struct recent_part *part,
                         struct overlay_range *range, struct overlay_record *records, size_t limit)
{
    range->since_epoch = part->since_epoch;
    range->epoch = part->epoch;
    /* Avoid the mutex if possible. If this thread were preempted while holding it, commits would
     * have to wait. */
    return part->is_settled ? overlay_fetch(part->table->changes, range, records, limit)
                            : fetch(recent, part->table, range, records, limit);
}

bool recent_is_urgent(const struct recent *recent)
{
    return atomic_load_explicit(&recent->is_urgent, memory_order_relaxed);
}

void recent_part_flushed(struct recent *recent, const struct recent_part *part)
{
    struct recent_table *table = part->table;
    pthread_mutex_lock(&recent->mutex);
    table->flushed_epoch = part->epoch;
    table->flushed_index = part->applied_index;
    /* During the flush, the table may have received more changes and been sealed. */
    table->is_flushed = table->is_sealed && table->applied_index == part->applied_index;
    recent->flushed_index = part->applied_index;
    pthread_cond_broadcast(&recent->flushed);
    pthread_mutex_unlock(&recent->mutex);
}

void recent_fail(struct recent *recent, const struct error *error)
{
    pthread_mutex_lock(&recent->mutex);
    recent->failed = true;
    recent->failure = *error;
    pthread_cond_broadcast(&recent->flushed);
    pthread_mutex_unlock(&recent->mutex);
}

void recent_stop(struct recent *recent)
{
    pthread_mutex_lock(&recent->mutex);
    recent->stopping = true;
    pthread_cond_signal(&recent->work);
    pthread_mutex_unlock(&recent->mutex);
}

bool recent_flush(struct recent *recent, struct error *error)
{
    pthread_mutex_lock(&recent->mutex);
    uint64_t index = recent->newest.applied_index;
    if (recent->wanted_index < index) {
        recent->wanted_index = index;
        note_urgency(recent);
        pthread_cond_signal(&recent->work);
    }
    while (recent->flushed_index < index && !recent->failed) {
        pthread_cond_wait(&recent->flushed, &recent->mutex);
    }
    bool ok = tell_failure(recent, error);
    pthread_mutex_unlock(&recent->mutex);
    return ok;
}

bool recent_check(struct recent *recent, struct error *error)
{
    pthread_mutex_lock(&recent->mutex);
    bool ok = tell_failure(recent, error);
    pthread_mutex_unlock(&recent->mutex);
    return ok;
}
