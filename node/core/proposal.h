/*
 * proposal.h - one or more commands to be appended to the log (proposer.h). The owner embeds the
 * proposal in its own request struct.
 *
 * Every proposal ends exactly once, with a call of `applied` or `failed`. It belongs to the
 * proposer from proposer_add until that call. All callbacks run on the event loop.
 */
#ifndef NODE_CORE_PROPOSAL_H
#define NODE_CORE_PROPOSAL_H

#include <sys/queue.h>

#include "ledger/ledger.h"

struct proposal;

enum proposal_failure {
    PROPOSAL_NOT_EXECUTED, /* definitely not executed, because this node is not the leader */
    /* Leadership was lost after the proposal was submitted, or only some of its commands were
     * executed. */
    PROPOSAL_OUTCOME_UNKNOWN,
    PROPOSAL_CANCELLED,      /* cancelled by its owner before submission, and not executed */
    PROPOSAL_VERSION_RAISED, /* not executed, because the ledger would be beyond last_version */
};

enum proposal_stage {
    PROPOSAL_SUBMITTED, /* its entry is being written and replicated */
    PROPOSAL_COMMITTED, /* a majority has stored its entry, which is applied next */
};

/* Callbacks to the proposal's owner. They must not call the proposer. */
struct proposal_ops {
    /* Delivers the result of the next command, after it is committed to the state. Not called for a
     * cancelled proposal. */
    void (*result)(struct proposal *proposal, const struct ledger_result *result);
    /* Ends the proposal successfully. All results have been delivered. */
    void (*applied)(struct proposal *proposal);
    /* Ends the proposal with a failure. */
    void (*failed)(struct proposal *proposal, enum proposal_failure failure);
    /* Reports progress, for tracing. May be NULL. A stage can be reported more than once, for
     * example if some commands move to a later entry. */
    void (*reached)(struct proposal *proposal, enum proposal_stage stage);
};

struct proposal {
    const struct proposal_ops *ops;
    /* The owner may set this at any time if it no longer wants the answer. */
    bool cancelled;
    struct buffer data; /* the commands, encoded for an entry; freed by the proposer */
    /* The commands that remain to be executed, and their lines. Both numbers decrease if a log
     * entry executes only some of the commands. */
    uint32_t command_count;
    uint32_t line_count;
    /* The number of the client that sent the commands. For fair queuing, each number has its own
     * queue (a "lane" in waiting.h). A client's number can change over time. The cluster's own
     * commands use 0. */
    uint32_t caller;
    /* True if the proposal revokes access or changes settings. It is then accepted even if free
     * space is below the disk reserve. */
    bool may_use_reserve;
    bool has_reservation; /* proposal_is_reservation is true for one of the commands */
    /* The newest ledger version at which the commands mean what their sender asked for, or 0 if
     * they always do. */
    uint16_t last_version;
    uint16_t raises_to; /* the version of a RaiseVersion, or 0 */
    /* When the caller stops waiting, on the core's clock, or 0 if it never does. The owner must
     * still set `cancelled` at that time. */
    uint64_t deadline_ms;

    /* Private to the proposer. */
    TAILQ_ENTRY(proposal) next;
    uint64_t sequence; /* the position in its lane */
    uint64_t queued_ms;
    uint64_t queued_service; /* its lane's service when it was queued */
    uint32_t results;        /* commands completed by the current entry */
    bool was_skipped;
    bool is_partly_executed; /* an earlier entry executed some of the commands */
};

/* Returns true if the command asks for stock for a new order, so that an overloaded leader may skip
 * it (waiting.h). With `force` or occurred_at, it records something that has already happened. */
static inline bool proposal_is_reservation(const struct ledger_command *command)
{
    return (command->kind == LEDGER_RESERVE || command->kind == LEDGER_DEDUCT_NOW) &&
           !command->force && command->occurred_at_ms == 0;
}

#endif
