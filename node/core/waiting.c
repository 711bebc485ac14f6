/*
 * waiting.c - fair queuing of proposals. See waiting.h.
 *
 * Each caller has a FIFO lane. A lane's `service` is the work that has been taken from the lane,
 * measured in order lines. The lane with the least service goes next. A caller must earn no credit
 * by being idle. When an empty lane receives a proposal, its service is therefore raised to
 * waiting->service, the service of the lane that was served last. With a single caller, this is a
 * plain FIFO queue.
 *
 * A lane is in the `busy` list exactly while it is not empty. The totals in struct waiting are the
 * sums over all lanes.
 */
#include "waiting.h"

#include <assert.h>

#define LANE_CAPACITY_FACTOR 8 /* a lane may use this multiple of the free capacity */
#define LATE_DIVISOR         2
#define LATE_FLIGHTS         2
/* A client's timer starts before the node's, so its timeout arrives as a cancellation shortly
 * before the deadline. A cancellation in the last eighth of the time therefore counts as a timeout.
 */
#define TIMEOUT_DIVISOR 8

void waiting_init(struct waiting *waiting)
{
    *waiting = (struct waiting){0};
    TAILQ_INIT(&waiting->busy);
    for (size_t i = 0; i < WAITING_LANES; i++) {
        TAILQ_INIT(&waiting->lanes[i].proposals);
    }
}

static struct waiting_lane *lane_of(struct waiting *waiting, const struct proposal *proposal)
{
    return &waiting->lanes[proposal->caller % WAITING_LANES];
}

/* Inserts a lane into `busy`, after all lanes that have received the same or less service. The lane
 * has just been served and probably belongs near the end, so the search starts there. */
static void reinsert_lane(struct waiting *waiting, struct waiting_lane *lane)
{
    struct waiting_lane *before = TAILQ_LAST(&waiting->busy, waiting_lanes);
    while (before != NULL && before->service > lane->service) {
        before = TAILQ_PREV(before, waiting_lanes, next);
    }
    if (before != NULL) {
        TAILQ_INSERT_AFTER(&waiting->busy, before, lane, next);
    } else {
        TAILQ_INSERT_HEAD(&waiting->busy, lane, next);
    }
}

/* If the lane is empty, inserts it into `busy`. Call it before adding a proposal to the lane.
 * Searches from the front, because an empty lane has had little service. */
static void activate_lane(struct waiting *waiting, struct waiting_lane *lane)
{
    if (!TAILQ_EMPTY(&lane->proposals)) {
        return;
    }
    if (lane->service < waiting->service) {
        lane->service = waiting->service;
    }
    struct waiting_lane *after = TAILQ_FIRST(&waiting->busy);
    while (after != NULL && after->service <= lane->service) {
        after = TAILQ_NEXT(after, next);
    }
    if (after != NULL) {
        TAILQ_INSERT_BEFORE(after, lane, next);
    } else {
        TAILQ_INSERT_TAIL(&waiting->busy, lane, next);
    }
}

/* A proposal costs its lines plus one, so that a proposal without lines is not free. */
static uint64_t cost_of(const struct proposal *proposal)
{
    return (uint64_t)proposal->line_count + 1;
}

static void add_to_totals(struct waiting *waiting, struct waiting_lane *lane,
                          const struct proposal *proposal)
{
    lane->commands += proposal->command_count;
    lane->bytes += proposal->data.len;
    lane->work += cost_of(proposal);
    waiting->commands += proposal->command_count;
    waiting->lines += proposal->line_count;
    waiting->bytes += proposal->data.len;
}

bool waiting_is_full(const struct waiting *waiting, uint32_t caller, size_t max_commands,
                     size_t max_bytes, size_t bytes)
{
    const struct waiting_lane *lane = &waiting->lanes[caller % WAITING_LANES];
    /* The first two tests limit the whole queue. The other two keep one lane from filling it: a
     * lane may hold 8 times as much as is still free. A single caller is thus refused when it holds
     * 8/9 of the capacity. */
    return waiting->commands >= max_commands || waiting->bytes + bytes > max_bytes ||
           lane->commands > LANE_CAPACITY_FACTOR * (max_commands - waiting->commands) ||
           lane->bytes > LANE_CAPACITY_FACTOR * (max_bytes - waiting->bytes);
}

void waiting_add(struct waiting *waiting, struct proposal *proposal)
{
    struct waiting_lane *lane = lane_of(waiting, proposal);
    activate_lane(waiting, lane);
    proposal->sequence = ++waiting->last_sequence;
    proposal->queued_service = lane->service;
    TAILQ_INSERT_TAIL(&lane->proposals, proposal, next);
    if (lane->first_unskipped == NULL) {
        lane->first_unskipped = proposal;
    }
    add_to_totals(waiting, lane, proposal);
}

/* Returns true if the proposal has a deadline, and at most 1/divisor of its time is left. */
static bool is_near_deadline(const struct proposal *proposal, uint64_t now_ms, uint64_t divisor)
{
    uint64_t deadline_ms = proposal->deadline_ms;
    return deadline_ms != 0 &&
           (deadline_ms <= now_ms ||
            deadline_ms - now_ms <= (deadline_ms - proposal->queued_ms) / divisor);
}

static bool is_late(const struct waiting *waiting, const struct proposal *proposal, uint64_t now_ms)
{
    if (!proposal->has_reservation || proposal->is_partly_executed || proposal->deadline_ms == 0) {
        return false;
    }
    /* Large batches on a slow leader can need more than half of their time after the queue. */
    return is_near_deadline(proposal, now_ms, LATE_DIVISOR) ||
           proposal->deadline_ms <= now_ms + (LATE_FLIGHTS * waiting->flight_ms);
}

struct proposal *waiting_next(struct waiting *waiting, uint64_t now_ms, bool may_skip)
{
    struct waiting_lane *lane = TAILQ_FIRST(&waiting->busy);
    if (lane == NULL) {
        return NULL;
    }
    if (!may_skip || now_ms >= lane->skips_until_ms) {
        return TAILQ_FIRST(&lane->proposals);
    }
    while (lane->first_unskipped != NULL && is_late(waiting, lane->first_unskipped, now_ms)) {
        lane->first_unskipped->was_skipped = true;
        lane->first_unskipped = TAILQ_NEXT(lane->first_unskipped, next);
    }
    return lane->first_unskipped != NULL ? lane->first_unskipped
                                         : TAILQ_LAST(&lane->proposals, proposal_queue);
}

/* Returns true if a proposal has timed out only because it was skipped: its lane holds clearly less
 * work than it has served meanwhile. If that timeout prolonged the skipping, a job with a fixed
 * number of slow calls in flight would never stop failing. */
static bool would_fifo_suffice(const struct waiting_lane *lane, const struct proposal *proposal)
{
    uint64_t served = lane->service - proposal->queued_service;
    return proposal->was_skipped && lane->work < served - served / TIMEOUT_DIVISOR;
}

void waiting_note_timeout(struct waiting *waiting, const struct proposal *proposal, uint64_t now_ms)
{
    if (!proposal->cancelled || !is_near_deadline(proposal, now_ms, TIMEOUT_DIVISOR)) {
        return;
    }
    struct waiting_lane *lane = lane_of(waiting, proposal);
    waiting->timeouts++;
    if (proposal->has_reservation && !would_fifo_suffice(lane, proposal)) {
        lane->skips_until_ms = now_ms + WAITING_SKIP_MS;
    }
}

static void remove_proposal(struct waiting *waiting, struct proposal *proposal)
{
    struct waiting_lane *lane = lane_of(waiting, proposal);
    if (lane->first_unskipped == proposal) {
        lane->first_unskipped = TAILQ_NEXT(proposal, next);
    }
    TAILQ_REMOVE(&lane->proposals, proposal, next);
    lane->commands -= proposal->command_count;
    lane->bytes -= proposal->data.len;
    lane->work -= cost_of(proposal);
    waiting->commands -= proposal->command_count;
    waiting->lines -= proposal->line_count;
    waiting->bytes -= proposal->data.len;
    if (TAILQ_EMPTY(&lane->proposals)) {
        assert(lane->commands == 0 && lane->first_unskipped == NULL);
        TAILQ_REMOVE(&waiting->busy, lane, next);
    }
}

/* Removes a proposal from the first lane, and adds its cost to that lane's service. */
static void serve(struct waiting *waiting, struct proposal *proposal)
{
    struct waiting_lane *lane = lane_of(waiting, proposal);
    const struct waiting_lane *other = TAILQ_NEXT(lane, next);
    assert(lane == TAILQ_FIRST(&waiting->busy));
    remove_proposal(waiting, proposal);
    waiting->service = lane->service;
    lane->service += cost_of(proposal);
    if (!TAILQ_EMPTY(&lane->proposals) && other != NULL && other->service <= lane->service) {
        TAILQ_REMOVE(&waiting->busy, lane, next);
        reinsert_lane(waiting, lane);
    }
}

void waiting_take(struct waiting *waiting, struct proposal *proposal, uint64_t now_ms)
{
    if (!proposal->cancelled && proposal != TAILQ_FIRST(&lane_of(waiting, proposal)->proposals)) {
        waiting->overtakes++;
    }
    waiting_note_timeout(waiting, proposal, now_ms);
    serve(waiting, proposal);
}

void waiting_sweep(struct waiting *waiting, uint64_t now_ms, struct proposal_queue *out)
{
    struct waiting_lane *next_lane;
    for (struct waiting_lane *lane = TAILQ_FIRST(&waiting->busy); lane != NULL; lane = next_lane) {
        next_lane = TAILQ_NEXT(lane, next);
        struct proposal *following;
        for (struct proposal *proposal = TAILQ_FIRST(&lane->proposals);
             proposal != NULL && proposal != lane->first_unskipped; proposal = following) {
            following = TAILQ_NEXT(proposal, next);
            if (proposal->cancelled) {
                waiting_note_timeout(waiting, proposal, now_ms);
                remove_proposal(waiting, proposal);
                TAILQ_INSERT_TAIL(out, proposal, next);
            }
        }
    }
}

void waiting_clear(struct waiting *waiting, struct proposal_queue *out)
{
    while (!TAILQ_EMPTY(&waiting->busy)) {
        struct proposal *proposal = TAILQ_FIRST(&TAILQ_FIRST(&waiting->busy)->proposals);
        serve(waiting, proposal);
        TAILQ_INSERT_TAIL(out, proposal, next);
    }
    for (size_t i = 0; i < WAITING_LANES; i++) {
        waiting->lanes[i].skips_until_ms = 0;
    }
}

/* Puts back proposals that a log entry did not execute. Inserts each one into its lane in the order
 * of `sequence`. The search continues from the lane's previous insertion (last_returned). Proposals
 * cannot simply go to the front of their lane, because older proposals from an earlier entry may
 * already have been put back there. */
void waiting_return(struct waiting *waiting, struct proposal_queue *proposals)
{
    if (TAILQ_EMPTY(proposals)) {
        return;
    }
    for (size_t i = 0; i < WAITING_LANES; i++) {
        waiting->lanes[i].last_returned = NULL;
    }
    while (!TAILQ_EMPTY(proposals)) {
        struct proposal *proposal = TAILQ_FIRST(proposals);
        struct waiting_lane *lane = lane_of(waiting, proposal);
        struct proposal *before = lane->last_returned;
        while (before != NULL && before->sequence > proposal->sequence) {
            before = TAILQ_PREV(before, proposal_queue, next);
        }
        struct proposal *after =
            before != NULL ? TAILQ_NEXT(before, next) : TAILQ_FIRST(&lane->proposals);
        TAILQ_REMOVE(proposals, proposal, next);
        activate_lane(waiting, lane);
        for (; after != NULL && after->sequence < proposal->sequence;
             after = TAILQ_NEXT(after, next)) {
            before = after;
        }
        if (before == NULL) {
            TAILQ_INSERT_HEAD(&lane->proposals, proposal, next);
        } else {
            TAILQ_INSERT_AFTER(&lane->proposals, before, proposal, next);
        }
        if (lane->first_unskipped == NULL || lane->first_unskipped->sequence > proposal->sequence) {
            lane->first_unskipped = proposal;
        }
        lane->last_returned = proposal;
        add_to_totals(waiting, lane, proposal);
    }
}

void waiting_requeue_last(struct waiting *waiting, struct proposal *proposal)
{
    struct waiting_lane *lane = lane_of(waiting, proposal);
    const struct waiting_lane *last = TAILQ_LAST(&waiting->busy, waiting_lanes);
    /* An empty lane would normally be served early. Raise its service total above that of the last
     * busy lane, by one for each waiting command, so that those commands go first. */
    if (TAILQ_EMPTY(&lane->proposals) && last != NULL &&
        lane->service < last->service + waiting->commands) {
        lane->service = last->service + waiting->commands;
    }
    waiting_add(waiting, proposal);
}
