/* read_budget.c - see read_budget.h. */
#include "read_budget.h"

#include <stddef.h>

#include "base/limits.h"

void read_budget_init(struct read_budget *budget)
{
    *budget = (struct read_budget){0};
    TAILQ_INIT(&budget->http2);
    TAILQ_INIT(&budget->others);
}

bool read_budget_has_queued(const struct read_budget *budget)
{
    return !TAILQ_EMPTY(&budget->http2) || !TAILQ_EMPTY(&budget->others);
}

uint64_t read_budget_delay_ms(const struct read_budget *budget, uint64_t iteration_ms)
{
    const struct read_turn *oldest = TAILQ_FIRST(&budget->others);
    return oldest != NULL ? iteration_ms - oldest->queued_ms : 0;
}

/* The time starts with the first read, so that clients make progress even if other work keeps the
 * loop busy. */
static bool has_time(struct read_budget *budget, uint64_t iteration_ms, uint64_t now_ms)
{
    if (iteration_ms != budget->iteration_ms || budget->end_ms == 0) {
        budget->iteration_ms = iteration_ms;
        budget->end_ms = now_ms + LOOP_READ_BUDGET_MS;
    }
    return now_ms < budget->end_ms;
}

bool read_budget_allows(struct read_budget *budget, struct read_turn *turn, uint64_t iteration_ms,
                        uint64_t now_ms)
{
    if (!read_budget_has_queued(budget) && has_time(budget, iteration_ms, now_ms)) {
        return true;
    }
    if (turn->queue == NULL) {
        turn->queue = turn->is_http2 ? &budget->http2 : &budget->others;
        turn->queued_ms = iteration_ms;
        TAILQ_INSERT_TAIL(turn->queue, turn, link);
    }
    return false;
}

struct read_turn *read_budget_next(struct read_budget *budget, bool newest_first,
                                   uint64_t iteration_ms, uint64_t now_ms)
{
    if (!read_budget_has_queued(budget) || !has_time(budget, iteration_ms, now_ms)) {
        return NULL;
    }
    budget->was_http2 =
        TAILQ_EMPTY(&budget->others) || (!TAILQ_EMPTY(&budget->http2) && !budget->was_http2);
    struct read_turn *next = TAILQ_FIRST(budget->was_http2 ? &budget->http2 : &budget->others);
    if (!budget->was_http2 && ++budget->other_reads % READ_BUDGET_OLDEST_TURN != 0 &&
        newest_first) {
        next = TAILQ_LAST(&budget->others, read_queue);
    }
    read_budget_remove(next);
    return next;
}

void read_budget_remove(struct read_turn *turn)
{
    if (turn->queue != NULL) {
        TAILQ_REMOVE(turn->queue, turn, link);
        turn->queue = NULL;
    }
}
