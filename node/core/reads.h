/*
 * reads.h - queues the reads that a leader or follower answers from its own applied state. Reads
 * write nothing to the log.
 *
 *   linearizable:  reads_add -> ReadIndex round -> wait for the confirmed index -> answer
 *   stale:         reads_add -> wait for min_index -> answer
 *
 * In a ReadIndex round (raft/read_index.c), the leader checks that it still leads, and confirms a
 * log index that covers every write acknowledged before the read arrived. The read can be answered
 * once this node has applied that index.
 *
 * reads_answer answers only one read per call, so that the event loop can stop when its time budget
 * is used up. Answering thousands of reads at once could block the loop so long that the peers
 * elect another leader.
 *
 * Every read ends exactly once, with `answer` or `failed`. If leadership is lost after a read's
 * index was confirmed, the index stays valid and the read is still answered. If a read's round
 * fails, the read fails too.
 *
 * All functions run on the event loop. The limits are in the Admission section of base/limits.h.
 */
#ifndef NODE_CORE_READS_H
#define NODE_CORE_READS_H

#include <stddef.h>
#include <stdint.h>
#include <sys/queue.h>

#include "base/error.h"
#include "view_kind.h"

enum read_consistency {
    READ_LINEARIZABLE = 0, /* sees every write that any node acknowledged before the read */
    READ_STALE = 1,        /* sees the entries that this node has applied */
};

enum read_failure {
    READ_UNANSWERED,    /* no leader confirmed an index, or the node is stopping */
    READ_CANCELLED,     /* cancelled by its owner */
    READ_INDEX_TIMEOUT, /* the required index was not applied by until_ms */
};

struct state_read;

/* Callbacks to the read's owner, which is the code that added the read. They must not call
 * functions of this module, except reads_suspend and reads_await_view. */
struct state_read_ops {
    /* Answers the read from the current state, and ends it. Not called for a cancelled read.
     * Returns false if the state cannot be read. */
    bool (*answer)(struct state_read *read, struct error *error);
    /* Ends the read with a failure. */
    void (*failed)(struct state_read *read, enum read_failure failure);
};

/* One read, which the owner embeds in its own request struct. It belongs to this module from
 * reads_add until it ends. */
struct state_read {
    const struct state_read_ops *ops;
    /* The owner may set this at any time if it no longer wants the answer. */
    bool cancelled;
    enum read_consistency consistency;
    uint64_t min_index;   /* lowest applied index at which the read may be answered */
    uint64_t until_ms;    /* monotonic deadline for reaching the index, or 0 for none */
    bool round_times_out; /* until_ms also ends the wait for the round, with READ_UNANSWERED */
    size_t bytes;         /* memory used by the read, counted against max_bytes */

    /* Private to reads.c. */
    TAILQ_ENTRY(state_read) next;
    uint64_t round;  /* ReadIndex round that the read has joined, or its batch while suspended */
    uint64_t index;  /* index that must be applied before the read is answered */
    uint64_t number; /* sequence number that orders reads with the same index */
};

struct reads;

struct reads_env {
    void *context;
    /* Joins the next ReadIndex round and stores the round's number in *round. Round numbers never
     * decrease. Returns false if no leader is known. */
    bool (*join)(void *context, uint64_t *round);
    /* Returns true if work of this kind can start on a view now. */
    bool (*has_view)(void *context, enum view_kind kind);
    size_t max_bytes; /* memory limit for waiting reads; 0 means LIMIT_WAITING_READ_BYTES */
};

struct reads *reads_new(const struct reads_env *env);
/* Frees the queue. All reads must have ended; see reads_abandon. */
void reads_free(struct reads *reads);

/* Returns true if a read of `bytes` bytes would be refused. The request can then be rejected
 * without decoding it. */
bool reads_is_full(const struct reads *reads, size_t bytes);
/* Returns the number of reads that have not ended. */
size_t reads_waiting(const struct reads *reads);
/* Queues a read. Returns false if the queue is full, or if the read is linearizable and no leader
 * is known. The read then still belongs to its owner. */
bool reads_add(struct reads *reads, struct state_read *read);

/* These functions report the outcome of a round. The outcome applies to all reads of that round and
 * of earlier rounds. */
void reads_confirmed(struct reads *reads, uint64_t round, uint64_t index);
void reads_failed(struct reads *reads, uint64_t round);

/* Ends one read whose index is at most `applied_index`. Sets *answered to false if there is none.
 * Returns false if the state cannot be read. */
[[nodiscard]] bool reads_answer(struct reads *reads, uint64_t applied_index, bool *answered,
                                struct error *error);
bool reads_has_ready(const struct reads *reads, uint64_t applied_index);

/* `answer` may call reads_suspend instead of ending the read. It is called again after reads_resume
 * for this batch or a later one. Batch numbers never decrease. */
void reads_suspend(struct reads *reads, struct state_read *read, uint64_t batch);
void reads_resume(struct reads *reads, uint64_t batch);
/* `answer` may also call this. It is called again, in order of arrival, once env.has_view is true.
 */
void reads_await_view(struct reads *reads, struct state_read *read, enum view_kind kind);

/* Fails all cancelled reads, and all reads whose deadline has passed. Call it periodically, because
 * the index that a read waits for may never be applied. */
void reads_sweep(struct reads *reads, uint64_t now_ms);
/* Fails all reads with READ_UNANSWERED. */
void reads_abandon(struct reads *reads);

#endif
