/*
 * reads.h - the reads that a node answers itself, leader or follower, from the state that it has
 * applied. Nothing is written for them.
 *
 *   linearizable:  reads_add -> in a round -> (confirmed at an index) -> waits for it -> answered
 *   stale:         reads_add -> waits for its min_index -> answered
 *
 * A round (raft/read_index.c) vouches for an index that holds everything which was acknowledged
 * before the read came; once that is applied here, or more, the read may be answered. Reads need
 * not be answered together: the owner takes them one by one, as much as one turn of its loop has
 * time for. A thousand that came for one round would else keep it from its peers until they elect
 * another.
 *
 * Every read ends exactly once, with `answer` or `failed`. What a round has vouched for stays true
 * when leadership is lost, and such a read is still answered; one whose round fails was surely not
 * executed.
 *
 * Threads: the loop's. Bounds: base/limits.h, Admission.
 */
#ifndef NODE_CORE_READS_H
#define NODE_CORE_READS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/queue.h>

#include "base/error.h"

enum read_consistency {
    READ_LINEARIZABLE = 0, /* everything that was acknowledged before it came, on any node */
    READ_STALE = 1,        /* what this node has applied */
};

enum read_failure {
    READ_UNANSWERED, /* nobody that we follow can vouch for an index, or the node stops */
    READ_CANCELLED,  /* by its owner */
    READ_TOO_EARLY,  /* the index that it waits for has not come until until_ms */
};

struct state_read;

/* What its owner hears. None of these may call the reads. */
struct state_read_ops {
    /* The end: to be answered from the state as it is applied now. Not called for a cancelled one.
     * False: the state can't be read, the node must stop. */
    bool (*answer)(struct state_read *read, struct error *error);
    /* The end. */
    void (*failed)(struct state_read *read, enum read_failure failure);
};

/* One read. Embedded in whatever its owner keeps of it; the reads have it from the moment they take
 * it until its end. */
struct state_read {
    const struct state_read_ops *ops;
    /* May be set at any time: the answer is not wanted any more. */
    bool cancelled;
    enum read_consistency consistency;
    uint64_t min_index; /* the state must hold it at least */
    uint64_t until_ms;  /* how long it waits for an index, on the core's clock; 0: for ever */
    size_t bytes;       /* what it keeps in memory, for the bound */

    /* The reads'. */
    TAILQ_ENTRY(state_read) next;
    uint64_t round;  /* nobody has vouched for it yet: the one that it has joined */
    uint64_t index;  /* it waits for the state: until this is applied */
    uint64_t number; /* the same: its place among those of the same index */
};

struct reads;

struct reads_env {
    void *context;
    /* Joins the round that is sent next, whose numbers do not fall. False: no leader is known. */
    bool (*join)(void *context, uint64_t *round);
    size_t max_bytes; /* of the reads that wait; 0: LIMIT_WAITING_READ_BYTES */
};

struct reads *reads_new(const struct reads_env *env);
/* Everything must have ended: reads_abandon. */
void reads_free(struct reads *reads);

/* True while nothing more is taken: a request of so many bytes need not be read any further. */
bool reads_is_full(const struct reads *reads, size_t bytes);
/* Reads that have not ended. */
size_t reads_waiting(const struct reads *reads);
/* False: the queue is full, or no leader is known whom the read could wait for; it is not taken. */
bool reads_add(struct reads *reads, struct state_read *read);

/* The ends of a round: whoever joined it, or an earlier one. */
void reads_confirmed(struct reads *reads, uint64_t round, uint64_t index);
void reads_failed(struct reads *reads, uint64_t round);

/* Answers one read that the state is fresh enough for, applied_index being what it holds; *answered
 * false: there was none. False: the node must stop. */
bool reads_answer(struct reads *reads, uint64_t applied_index, bool *answered, struct error *error);
bool reads_has_answers(const struct reads *reads, uint64_t applied_index);

/* Ends those that were cancelled, wherever they wait, and those that have waited for an index for
 * long enough: now and then, for it may never come. */
void reads_sweep(struct reads *reads, uint64_t now_ms);
/* Everything ends with READ_UNANSWERED. */
void reads_abandon(struct reads *reads);

#endif
