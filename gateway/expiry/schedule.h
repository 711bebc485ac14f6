/*
 * schedule.h - decides when a hold is checked. The functions use no clock and no I/O.
 *
 * The window of a hold is the last `ahead_ms` before it expires, but at most the second half of its
 * life. Earlier than that, the order service may not have stored the order yet.
 *
 *     | first quarter: the check begins | the service may answer | last third: the reserve | expiry
 *
 * Each gateway begins at a different point of the first quarter, so usually only one of them asks.
 * The reserve is kept for the ledger command. A hold that has reached it is extended without a
 * question, so that a backlog of slow questions cannot make holds expire.
 */
#ifndef GATEWAY_EXPIRY_SCHEDULE_H
#define GATEWAY_EXPIRY_SCHEDULE_H

#include <holdfast/holdfast.h>

/* Holds with a shorter life are not checked, because their window is too short for a question. */
#define EXPIRY_SHORTEST_HOLD_MS 10000

struct expiry_schedule {
    int64_t ahead_ms;
    uint64_t seed; /* differs between gateways */
};

/* Returns true if the order is an unconfirmed hold whose check should have begun by `now_ms`. */
bool expiry_is_due(const struct expiry_schedule *schedule, const hf_order *order, int64_t now_ms);
/* Returns the time that is left for a question. It is 0 or less once the reserve has begun. */
int64_t expiry_time_to_ask_ms(const struct expiry_schedule *schedule, const hf_order *order,
                              int64_t now_ms);

#endif
