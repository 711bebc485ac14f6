/*
 * schedule.c - decides when the gateway asks the order service about a hold that is about to
 * expire. See schedule.h.
 */
#include "expiry/schedule.h"

#include "base/hash.h"

static int64_t life_ms(const hf_order *order)
{
    return order->expires_at_ms - order->created_at_ms;
}

/* Returns the length of the window: the period just before the expiry in which the hold is
 * checked. */
static int64_t window_ms(const struct expiry_schedule *schedule, const hf_order *order)
{
    int64_t half_ms = life_ms(order) / 2;
    return half_ms < schedule->ahead_ms ? half_ms : schedule->ahead_ms;
}

bool expiry_is_due(const struct expiry_schedule *schedule, const hf_order *order, int64_t now_ms)
{
    if (order->state != HF_STATE_ACTIVE || life_ms(order) < EXPIRY_SHORTEST_HOLD_MS) {
        return false;
    }
    int64_t window = window_ms(schedule, order);
    /* Begin at a pseudorandom point in the first quarter of the window. Each gateway has its own
     * seed, so usually only one gateway asks. */
    struct hash128 hash = hash128_of_pair(bytes_of(&schedule->seed, sizeof schedule->seed),
                                          bytes_of_string(order->order_id));
    int64_t delay_ms = (int64_t)(hash.low % (uint64_t)(window / 4));
    return now_ms >= order->expires_at_ms - window + delay_ms;
}

int64_t expiry_time_to_ask_ms(const struct expiry_schedule *schedule, const hf_order *order,
                              int64_t now_ms)
{
    /* The last third of the window is kept free for the ledger command. */
    return order->expires_at_ms - window_ms(schedule, order) / 3 - now_ms;
}
