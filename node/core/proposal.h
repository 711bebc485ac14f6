/*
 * proposal.h - commands that somebody wants in the log (proposer.h). Embedded in whatever its owner
 * keeps of it.
 *
 * Every proposal ends exactly once, with `applied` or `failed`. Ownership: the proposer has it from
 * the moment it takes it until its end. Threads: the loop's.
 */
#ifndef NODE_CORE_PROPOSAL_H
#define NODE_CORE_PROPOSAL_H

#include <sys/queue.h>

#include "ledger/ledger.h"

struct proposal;

enum proposal_failure {
    PROPOSAL_NOT_EXECUTED,    /* surely: we do not lead, or do not any more */
    PROPOSAL_OUTCOME_UNKNOWN, /* leadership was lost after it was submitted; or, of several
                                 commands, some were executed and others will not be */
    PROPOSAL_CANCELLED,       /* by its owner, before it was submitted: surely not executed */
};

enum proposal_stage {
    PROPOSAL_SUBMITTED, /* it stands in an entry, which is on its way to the logs */
    PROPOSAL_COMMITTED, /* a majority has that, and it is applied next */
};

/* What its owner hears. None of these may call the proposer. */
struct proposal_ops {
    /* The result of the next of its commands, when it is in the state. Not called for a cancelled
     * one. */
    void (*result)(struct proposal *proposal, const struct ledger_result *result);
    /* The end: all results are given, and are in the state. */
    void (*applied)(struct proposal *proposal);
    /* The end. */
    void (*failed)(struct proposal *proposal, enum proposal_failure failure);
    /* NULL, or for who follows it: it has got so far on its way into the state. May be called again
     * for the same, where an entry has left some of its commands over. */
    void (*reached)(struct proposal *proposal, enum proposal_stage stage);
};

struct proposal {
    const struct proposal_ops *ops;
    /* May be set at any time: the answer is not wanted any more. */
    bool cancelled;
    struct buffer data;     /* the commands, encoded for an entry; freed by the proposer */
    uint32_t command_count; /* these two fall when some of the commands are executed */
    uint32_t line_count;
    /* Whose turn it takes (waiting.h): a number that is the same for all commands of a caller, at
     * least for a while; 0: the cluster's own. */
    uint32_t caller;
    bool is_revocation; /* it is accepted even below the disk reserve */

    /* The proposer's. */
    STAILQ_ENTRY(proposal) next;
    uint64_t turn;    /* those with a lower one leave first */
    uint32_t results; /* given of the entry that it is in */
    bool is_begun;    /* some of its commands were executed, by an earlier entry */
};

#endif
