/*
 * waiting.h - a fair queue for proposals that wait to be submitted to the log.
 *
 * A proposal holds one or more commands of a caller. Each caller has a FIFO lane. A lane's
 * `service` measures the work that has been dequeued from it, in order lines (the items of an
 * order). The next proposal comes from the lane with the least service. A caller that sends
 * thousands of commands therefore delays only itself, and a single command from another caller gets
 * into the next log entry.
 *
 * There can be more callers than lanes. Callers that share a lane wait for each other. The queue's
 * capacity is shared too. To leave space for other callers, a lane accepts no proposals while it
 * holds more than eight times the queue's free capacity. With a capacity of 900 commands, a single
 * caller is thus stopped at about 800.
 *
 * Beyond capacity, a FIFO lane would serve only calls that are about to time out. So for
 * WAITING_SKIP_MS after a reservation has timed out in a lane, that lane skips its late proposals:
 * those that contain a reservation, are not partly executed, and have used half their time or have
 * too little left for a log entry. They keep their positions. If the lane has only late proposals,
 * the newest goes first. The timeout of a skipped proposal counts only while the lane is still too
 * long to be served in order.
 *
 * Skipping changes the order of a caller's commands, so the owner turns it off for a log entry
 * that can take everything that waits.
 *
 * All functions run on the event loop, and none can fail.
 */
#ifndef NODE_CORE_WAITING_H
#define NODE_CORE_WAITING_H

#include "proposal.h"

#define WAITING_LANES   256
#define WAITING_SKIP_MS 1000

TAILQ_HEAD(proposal_queue, proposal);

struct waiting_lane {
    struct proposal_queue proposals; /* ordered by `sequence` */
    size_t commands;
    size_t bytes;
    uint64_t work;                  /* the service that its proposals need */
    uint64_t service;               /* total service received, in order lines; never decreases */
    struct proposal *last_returned; /* last proposal that waiting_return inserted in this lane */
    uint64_t skips_until_ms;
    /* All proposals before this one are late. NULL stands for the end of the lane. */
    struct proposal *first_unskipped;
    TAILQ_ENTRY(waiting_lane) next;
};

struct waiting {
    struct waiting_lane lanes[WAITING_LANES];
    TAILQ_HEAD(waiting_lanes, waiting_lane)
    busy; /* non-empty lanes, least service first */
    /* The service that the most recently served lane had before its turn. An idle lane is raised to
     * this value when it gets a proposal, so that a caller earns no credit by being idle. */
    uint64_t service;
    uint64_t last_sequence;
    size_t commands;
    size_t lines;
    size_t bytes;
    /* How long the last log entry took from its submission to its results. Set by the owner. */
    uint64_t flight_ms;
    uint64_t timeouts;  /* proposals that timed out */
    uint64_t overtakes; /* proposals that were served before an older one of their lane */
};

void waiting_init(struct waiting *waiting);

/* Returns true if a proposal of `bytes` bytes from this caller would be refused. */
bool waiting_is_full(const struct waiting *waiting, uint32_t caller, size_t max_commands,
                     size_t max_bytes, size_t bytes);
/* Appends a proposal to its caller's lane. */
void waiting_add(struct waiting *waiting, struct proposal *proposal);
/* Returns the next proposal to submit, or NULL if the queue is empty. */
struct proposal *waiting_next(struct waiting *waiting, uint64_t now_ms, bool may_skip);
/* Dequeues the proposal that waiting_next has just returned. */
void waiting_take(struct waiting *waiting, struct proposal *proposal, uint64_t now_ms);
/* Counts the proposal's timeout, if it has had one. The queue does that for the cancelled proposals
 * that it hands out. Call it for those that were cancelled later, because they are the first sign
 * of overload. */
void waiting_note_timeout(struct waiting *waiting, const struct proposal *proposal,
                          uint64_t now_ms);
/* Moves the skipped proposals that have been cancelled to `out`. Call it several times within
 * WAITING_SKIP_MS, because their timeouts keep a lane skipping. */
void waiting_sweep(struct waiting *waiting, uint64_t now_ms, struct proposal_queue *out);
/* Moves all proposals to `out`, and ends all skipping. */
void waiting_clear(struct waiting *waiting, struct proposal_queue *out);
/* Puts dequeued proposals back at their original positions in their lanes. */
void waiting_return(struct waiting *waiting, struct proposal_queue *proposals);
/* Queues a dequeued proposal again, behind all proposals that are waiting now. */
void waiting_requeue_last(struct waiting *waiting, struct proposal *proposal);

#endif
