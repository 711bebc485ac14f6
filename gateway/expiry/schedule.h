/*
 * schedule.h - decides when a hold is checked. A check asks the shop's order service about an order
 * whose hold is about to expire. The functions use no clock and no I/O.
 *
 * A hold is checked during its window, which is the last `ahead_ms` milliseconds before the hold
 * expires. The window never begins before the middle of the hold's life, because the order service
 * may not have stored a very new order yet. The window has three parts:
 *
 * - The check begins in the first quarter. Each gateway picks a different point in that quarter, so
 *   usually only one of them asks the order service.
 * - The order service may answer until the last third begins.
 * - The last third is kept free for the ledger command. A hold that is still unchecked by then is
 *   extended without asking the order service, so that a backlog of slow requests cannot make holds
 *   expire.
 */
#ifndef GATEWAY_EXPIRY_SCHEDULE_H
#define GATEWAY_EXPIRY_SCHEDULE_H

#include <holdfast/holdfast.h>

/* Holds with a shorter life are not checked, because their window is too short to ask the order
 * service. */
#define EXPIRY_SHORTEST_HOLD_MS 10000

struct expiry_schedule {
    int64_t ahead_ms;
    uint64_t seed; /* differs between gateways */
};

/* Returns true if the order is an unconfirmed hold whose check should have begun by `now_ms`. */
bool expiry_is_due(const struct expiry_schedule *schedule, const hf_order *order, int64_t now_ms);
/* Returns the time that is left for asking the order service. It is 0 or less in the last third of
 * the window. */
int64_t expiry_time_to_ask_ms(const struct expiry_schedule *schedule, const hf_order *order,
                              int64_t now_ms);

#endif
