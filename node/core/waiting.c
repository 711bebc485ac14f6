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

#define LANE_CAPACITY_FACTOR 8 /* a lane may use this multiple of the free capacity */

void waiting_init(struct waiting *waiting)
{
    *waiting = (struct waiting){0};
    TAILQ_INIT(&waiting->busy);
    for (size_t i = 0; i < WAITING_LANES; i++) {
        STAILQ_INIT(&waiting->lanes[i].proposals);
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
    if (!STAILQ_EMPTY(&lane->proposals)) {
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

static void add_to_totals(struct waiting *waiting, struct waiting_lane *lane,
                          const struct proposal *proposal)
{
    lane->commands += proposal->command_count;
    lane->bytes += proposal->data.len;
    waiting->commands += proposal->command_count;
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
    STAILQ_INSERT_TAIL(&lane->proposals, proposal, next);
    add_to_totals(waiting, lane, proposal);
}

struct proposal *waiting_first(const struct waiting *waiting)
{
    const struct waiting_lane *lane = TAILQ_FIRST(&waiting->busy);
    return lane != NULL ? STAILQ_FIRST(&lane->proposals) : NULL;
}

void waiting_take_first(struct waiting *waiting)
{
    struct waiting_lane *lane = TAILQ_FIRST(&waiting->busy);
    const struct proposal *proposal = STAILQ_FIRST(&lane->proposals);
    STAILQ_REMOVE_HEAD(&lane->proposals, next);
    lane->commands -= proposal->command_count;
    lane->bytes -= proposal->data.len;
    waiting->commands -= proposal->command_count;
    waiting->bytes -= proposal->data.len;
    waiting->service = lane->service;
    /* A proposal costs its lines plus one, so that a proposal without lines is not free. */
    lane->service += proposal->line_count + 1;
    const struct waiting_lane *other = TAILQ_NEXT(lane, next);
    if (STAILQ_EMPTY(&lane->proposals)) {
        TAILQ_REMOVE(&waiting->busy, lane, next);
    } else if (other != NULL && other->service <= lane->service) {
        TAILQ_REMOVE(&waiting->busy, lane, next);
        reinsert_lane(waiting, lane);
    }
}

/* Puts back proposals that a log entry did not execute. Inserts each one into its lane in the order
 * of `sequence`. The search continues from the lane's previous insertion (last_returned). Proposals
 * cannot simply go to the front of their lane, because older proposals from an earlier entry may
 * already have been put back there. */
void waiting_return(struct waiting *waiting, struct proposal_queue *proposals)
{
    if (STAILQ_EMPTY(proposals)) {
        return;
    }
    for (size_t i = 0; i < WAITING_LANES; i++) {
        waiting->lanes[i].last_returned = NULL;
    }
    while (!STAILQ_EMPTY(proposals)) {
        struct proposal *proposal = STAILQ_FIRST(proposals);
        struct waiting_lane *lane = lane_of(waiting, proposal);
        struct proposal *before = lane->last_returned;
        struct proposal *after =
            before != NULL ? STAILQ_NEXT(before, next) : STAILQ_FIRST(&lane->proposals);
        STAILQ_REMOVE_HEAD(proposals, next);
        activate_lane(waiting, lane);
        for (; after != NULL && after->sequence < proposal->sequence;
             after = STAILQ_NEXT(after, next)) {
            before = after;
        }
        if (before == NULL) {
            STAILQ_INSERT_HEAD(&lane->proposals, proposal, next);
        } else {
            STAILQ_INSERT_AFTER(&lane->proposals, before, proposal, next);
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
    if (STAILQ_EMPTY(&lane->proposals) && last != NULL &&
        lane->service < last->service + waiting->commands) {
        lane->service = last->service + waiting->commands;
    }
    waiting_add(waiting, proposal);
}
