/* read_budget.c - see read_budget.h. */
#include "read_budget.h"

#include "base/limits.h"

bool read_budget_allows(struct read_budget *budget, uint64_t *last_round, uint64_t iteration_ms,
                        uint64_t now_ms)
{
    if (iteration_ms != budget->iteration_ms) {
        *budget = (struct read_budget){
            .round = budget->is_unfinished ? budget->round : budget->round + 1,
            .iteration_ms = iteration_ms,
            .continues_round = budget->is_unfinished,
        };
    }
    bool has_read = *last_round == budget->round;
    if (has_read && budget->continues_round) {
        return false;
    }
    /* The time starts with the first read, so that clients make progress even if other work keeps
     * the loop busy. */
    if (budget->end_ms == 0) {
        budget->end_ms = now_ms + LOOP_READ_BUDGET_MS;
    }
    if (now_ms >= budget->end_ms) {
        budget->is_unfinished |= !has_read;
        return false;
    }
    *last_round = budget->round;
    return true;
}
