/*
 * reads.c - keeps waiting reads in a queue and a heap. See reads.h.
 *
 * The queue `unconfirmed` holds linearizable reads whose ReadIndex round has not finished. In such
 * a round, Raft confirms the log index that a read must wait for. The reads are in order of
 * arrival, which is also the order of their rounds. The heap `due` holds reads that wait for an
 * index to be applied, ordered by index and then by arrival.
 *
 * Every accepted read is in one of the two, in `suspended` or in `awaiting_view`, and counts in
 * `count` and `bytes`.
 */
#include "reads.h"

#include <assert.h>
#include <stdlib.h>

#include "base/limits.h"
#include "base/planted.h"

struct reads {
    struct reads_env env;
    TAILQ_HEAD(unconfirmed_reads, state_read) unconfirmed;
    TAILQ_HEAD(suspended_reads, state_read) suspended;
    struct suspended_reads awaiting_view[VIEW_KINDS];
    struct state_read **due; /* binary min-heap */
    size_t due_count;
    size_t due_capacity;
    uint64_t next_number;
    size_t count;
    size_t bytes;
};

struct reads *reads_new(const struct reads_env *env)
{
    struct reads *reads = memory_zalloc(sizeof *reads);
    reads->env = *env;
    reads->env.max_bytes = env->max_bytes != 0 ? env->max_bytes : LIMIT_WAITING_READ_BYTES;
    TAILQ_INIT(&reads->unconfirmed);
    TAILQ_INIT(&reads->suspended);
    for (unsigned kind = 0; kind < VIEW_KINDS; kind++) {
        TAILQ_INIT(&reads->awaiting_view[kind]);
    }
    return reads;
}

void reads_free(struct reads *reads)
{
    assert(reads->count == 0);
    free((void *)reads->due);
    free(reads);
}

/* Removes a read from the totals. Call it before the read's callback, which may free the read. */
static void subtract_from_totals(struct reads *reads, const struct state_read *read)
{
    reads->count--;
    reads->bytes -= read->bytes;
}

static void end_failed(struct reads *reads, struct state_read *read, enum read_failure failure)
{
    subtract_from_totals(reads, read);
    read->ops->failed(read, failure);
}

/* ---- the heap ---- */

static bool is_before(const struct state_read *a, const struct state_read *b)
{
    return a->index != b->index ? a->index < b->index : a->number < b->number;
}

/* Inserts the read at its correct position on the path from `hole` to the root. */
static void sift_up(struct reads *reads, size_t hole, struct state_read *read)
{
    while (hole > 0 && is_before(read, reads->due[(hole - 1) / 2])) {
        reads->due[hole] = reads->due[(hole - 1) / 2];
        hole = (hole - 1) / 2;
    }
    reads->due[hole] = read;
}

static void due_push(struct reads *reads, struct state_read *read, uint64_t index)
{
    if (reads->due_count == reads->due_capacity) {
        reads->due_capacity = reads->due_capacity * 2 + 64;
        reads->due =
            memory_realloc((void *)reads->due, reads->due_capacity * sizeof(struct state_read *));
    }
    read->index = index;
    read->number = reads->next_number++;
    sift_up(reads, reads->due_count++, read);
}

static struct state_read *due_pop(struct reads *reads)
{
    struct state_read *top = reads->due[0];
    struct state_read *last = reads->due[--reads->due_count];
    size_t hole = 0;
    for (size_t child = 1; child < reads->due_count; child = 2 * hole + 1) {
        if (child + 1 < reads->due_count && is_before(reads->due[child + 1], reads->due[child])) {
            child++;
        }
        if (!is_before(reads->due[child], last)) {
            break;
        }
        reads->due[hole] = reads->due[child];
        hole = child;
    }
    if (reads->due_count > 0) {
        reads->due[hole] = last;
    }
    return top;
}

/* ---- adding reads ---- */

bool reads_is_full(const struct reads *reads, size_t bytes)
{
    return reads->count >= LIMIT_WAITING_READS || reads->bytes + bytes > reads->env.max_bytes;
}

size_t reads_waiting(const struct reads *reads)
{
    return reads->count;
}

bool reads_add(struct reads *reads, struct state_read *read)
{
    if (reads_is_full(reads, read->bytes)) {
        return false;
    }
    enum read_consistency consistency = PLANTED(STALE_READ) ? READ_STALE : read->consistency;
    switch (consistency) {
    case READ_LINEARIZABLE:
        if (!reads->env.join(reads->env.context, &read->round)) {
            return false;
        }
        assert(TAILQ_EMPTY(&reads->unconfirmed) ||
               TAILQ_LAST(&reads->unconfirmed, unconfirmed_reads)->round <= read->round);
        TAILQ_INSERT_TAIL(&reads->unconfirmed, read, next);
        break;
    case READ_STALE:
        due_push(reads, read, PLANTED(MIN_INDEX_IGNORED) ? 0 : read->min_index);
        break;
    }
    reads->count++;
    reads->bytes += read->bytes;
    return true;
}

/* ---- rounds ---- */

static struct state_read *pop_up_to_round(struct reads *reads, uint64_t round)
{
    struct state_read *first = TAILQ_FIRST(&reads->unconfirmed);
    if (first == NULL || first->round > round) {
        return NULL;
    }
    TAILQ_REMOVE(&reads->unconfirmed, first, next);
    return first;
}

void reads_confirmed(struct reads *reads, uint64_t round, uint64_t index)
{
    for (struct state_read *read; (read = pop_up_to_round(reads, round)) != NULL;) {
        if (PLANTED(READ_NOT_APPLIED)) {
            index = 0;
        }
        due_push(reads, read, read->min_index > index ? read->min_index : index);
    }
}

void reads_failed(struct reads *reads, uint64_t round)
{
    for (struct state_read *read; (read = pop_up_to_round(reads, round)) != NULL;) {
        end_failed(reads, read, READ_UNANSWERED);
    }
}

/* ---- answering reads ---- */

/* Returns a kind whose first waiting read can have a view now, or VIEW_KINDS. */
static enum view_kind ready_view_kind(const struct reads *reads)
{
    enum view_kind kind = 0;
    while (kind < VIEW_KINDS && (TAILQ_EMPTY(&reads->awaiting_view[kind]) ||
                                 !reads->env.has_view(reads->env.context, kind))) {
        kind++;
    }
    return kind;
}

bool reads_has_ready(const struct reads *reads, uint64_t applied_index)
{
    return (reads->due_count > 0 && reads->due[0]->index <= applied_index) ||
           ready_view_kind(reads) != VIEW_KINDS;
}

static struct state_read *pop_first(struct suspended_reads *list)
{
    struct state_read *read = TAILQ_FIRST(list);
    TAILQ_REMOVE(list, read, next);
    return read;
}

bool reads_answer(struct reads *reads, uint64_t applied_index, bool *answered, struct error *error)
{
    *answered = reads_has_ready(reads, applied_index);
    if (!*answered) {
        return true;
    }
    /* A read that waits for a view goes first, so that a newer one cannot take that view. */
    enum view_kind kind = ready_view_kind(reads);
    struct state_read *read =
        kind != VIEW_KINDS ? pop_first(&reads->awaiting_view[kind]) : due_pop(reads);
    if (read->cancelled) {
        end_failed(reads, read, READ_CANCELLED);
        return true;
    }
    subtract_from_totals(reads, read);
    return read->ops->answer(read, error);
}

static void suspend_in(struct reads *reads, struct suspended_reads *list, struct state_read *read)
{
    read->until_ms = 0; /* its index has been reached */
    reads->count++;
    reads->bytes += read->bytes;
    TAILQ_INSERT_TAIL(list, read, next);
}

void reads_await_view(struct reads *reads, struct state_read *read, enum view_kind kind)
{
    suspend_in(reads, &reads->awaiting_view[kind], read);
}

void reads_suspend(struct reads *reads, struct state_read *read, uint64_t batch)
{
    read->round = batch;
    suspend_in(reads, &reads->suspended, read);
}

void reads_resume(struct reads *reads, uint64_t batch)
{
    struct state_read *read;
    while ((read = TAILQ_FIRST(&reads->suspended)) != NULL && read->round <= batch) {
        TAILQ_REMOVE(&reads->suspended, read, next);
        due_push(reads, read, read->index);
    }
}

static void sweep_suspended(struct reads *reads, struct suspended_reads *list)
{
    struct state_read *following;
    for (struct state_read *read = TAILQ_FIRST(list); read != NULL; read = following) {
        following = TAILQ_NEXT(read, next);
        if (read->cancelled) {
            TAILQ_REMOVE(list, read, next);
            end_failed(reads, read, READ_CANCELLED);
        }
    }
}

void reads_sweep(struct reads *reads, uint64_t now_ms)
{
    sweep_suspended(reads, &reads->suspended);
    for (unsigned kind = 0; kind < VIEW_KINDS; kind++) {
        sweep_suspended(reads, &reads->awaiting_view[kind]);
    }
    struct unconfirmed_reads unconfirmed = TAILQ_HEAD_INITIALIZER(unconfirmed);
    TAILQ_CONCAT(&unconfirmed, &reads->unconfirmed, next);
    for (struct state_read *read; (read = TAILQ_FIRST(&unconfirmed)) != NULL;) {
        TAILQ_REMOVE(&unconfirmed, read, next);
        if (read->cancelled) {
            end_failed(reads, read, READ_CANCELLED);
        } else if (read->round_times_out && read->until_ms <= now_ms) {
            end_failed(reads, read, READ_UNANSWERED);
        } else {
            TAILQ_INSERT_TAIL(&reads->unconfirmed, read, next);
        }
    }
    size_t count = reads->due_count;
    reads->due_count = 0;
    for (size_t i = 0; i < count; i++) {
        struct state_read *read = reads->due[i];
        if (read->cancelled) {
            end_failed(reads, read, READ_CANCELLED);
        } else if (read->until_ms != 0 && read->until_ms <= now_ms) {
            end_failed(reads, read, READ_INDEX_TIMEOUT);
        } else {
            /* Rebuild the heap in place. This writes only to slots up to i, which were already
             * visited. */
            sift_up(reads, reads->due_count++, read);
        }
    }
}

void reads_abandon(struct reads *reads)
{
    reads_failed(reads, UINT64_MAX);
    for (unsigned kind = 0; kind < VIEW_KINDS; kind++) {
        TAILQ_CONCAT(&reads->suspended, &reads->awaiting_view[kind], next);
    }
    reads_resume(reads, UINT64_MAX);
    while (reads->due_count > 0) {
        end_failed(reads, due_pop(reads), READ_UNANSWERED);
    }
}
