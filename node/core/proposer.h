/*
 * proposer.h - the leader's command queue.
 *
 * Proposals wait in a fair queue (waiting.h). proposer_flush submits as many as fit in one log
 * entry (group commit). When the entry is applied, its proposals are answered, and any commands
 * that it did not execute are queued again.
 *
 * Every proposal ends exactly once, with `applied` or `failed`. When leadership ends, a proposal
 * that was never submitted fails with PROPOSAL_NOT_EXECUTED, and a submitted one fails with
 * PROPOSAL_OUTCOME_UNKNOWN.
 *
 * All functions run on the event loop. The limits are in the Admission and Replication sections of
 * base/limits.h.
 */
#ifndef NODE_CORE_PROPOSER_H
#define NODE_CORE_PROPOSER_H

#include "proposal.h"
#include "raft/entry.h"

struct proposer;

struct proposer_env {
    void *context;
    bool (*can_submit)(void *context);
    /* Sets the ledger version, time and outage credit in the header of a new entry. The outage
     * credit is the time by which all stock holds are extended to make up for an outage
     * (time/ledger_clock.h). */
    void (*stamp)(void *context, struct ledger_entry_header *header);
    /* Submits the entry, takes ownership of it, and stores its index and term. Returns false on a
     * fatal error. */
    bool (*submit)(void *context, struct entry *entry, uint64_t *index, uint64_t *term,
                   struct error *error);
    uint64_t (*now_ms)(void *context); /* monotonic */
};

/* A limit of 0 selects the default in base/limits.h. The owner must keep each proposal within
 * waiting_bytes, because a larger one is never accepted. */
struct proposer_limits {
    size_t waiting_commands; /* defaults: LIMIT_WAITING_* */
    size_t waiting_bytes;
    size_t entry_bytes; /* defaults: TARGET_ENTRY_* */
    size_t entry_lines;
    size_t inflight_entries; /* default: TARGET_INFLIGHT_ENTRIES */
};
/* Returns `given` with each 0 replaced by its default. */
struct proposer_limits proposer_limits_complete(const struct proposer_limits *given);

struct proposer *proposer_new(const struct proposer_env *env, const struct proposer_limits *limits);
/* Frees the proposer. All proposals must have ended; see proposer_abandon. */
void proposer_free(struct proposer *proposer);

/* Returns true if a proposal of `bytes` bytes from the client `caller` (see proposal.h) would be
 * refused. The request can then be rejected without decoding it, which keeps an overloaded node
 * productive. */
bool proposer_is_full(const struct proposer *proposer, uint32_t caller, size_t bytes);
/* Returns the number of commands that are waiting to be submitted. */
size_t proposer_waiting(const struct proposer *proposer);
/* Returns how many proposals have timed out before they were applied. */
uint64_t proposer_timeouts(const struct proposer *proposer);
/* Returns how many proposals were submitted before a skipped one (waiting.h). */
uint64_t proposer_overtakes(const struct proposer *proposer);
/* Queues a proposal. Returns false if the queue is full, in which case the proposal stays with its
 * owner. */
bool proposer_add(struct proposer *proposer, struct proposal *proposal);
/* Requests an entry even if no command is waiting, for example so that the ledger can expire holds.
 * Such an empty entry is called a tick. */
void proposer_want_tick(struct proposer *proposer);

/* Submits waiting proposals for as long as the replica accepts entries. Call it at the end of each
 * event-loop iteration. Returns false on a fatal error. */
[[nodiscard]] bool proposer_flush(struct proposer *proposer, struct error *error);

/* Reports that the entry is committed and is the next to be applied. May be called several times
 * for one entry. */
void proposer_committed(struct proposer *proposer, const struct entry *entry);
/* Delivers the next command result of the entry at (index, term). Entries that this proposer did
 * not submit are ignored. */
void proposer_result(struct proposer *proposer, uint64_t index, uint64_t term,
                     const struct ledger_result *result);
/* Ends the proposals of an entry that has been applied and committed to the state. Commands without
 * a result were not executed, because the entry had reached its work limit (ledger_apply). They are
 * queued again for a later entry. */
void proposer_applied(struct proposer *proposer, const struct entry *entry);

/* Ends the skipped proposals that have been cancelled. Call it several times a second. */
void proposer_sweep(struct proposer *proposer);

/* Fails all proposals. Called when the node loses leadership or stops. */
void proposer_abandon(struct proposer *proposer);

#endif
