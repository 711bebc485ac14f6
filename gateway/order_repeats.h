/*
 * order_repeats.h - answers a repeated deduction or release from the order's current state.
 *
 * A call, a broker event and the expiry check can each settle the same order. The ledger refuses
 * some of the later ones, although they ask for what has happened, and it replays an old success
 * after the units were returned. A shop would refund a sold order, or ship a returned one. So:
 * - A repeated deduction succeeds while its units are sold and not returned.
 * - A repeated release succeeds if its units were released or have expired.
 */
#ifndef GATEWAY_ORDER_REPEATS_H
#define GATEWAY_ORDER_REPEATS_H

#include <holdfast/holdfast.h>

/* Returns false if order_repeat_resolve would return the result unchanged, without a read. */
bool order_may_be_repeat(const hf_command *command, const hf_result *result);

/* Returns the result to report, which may point into `result`. Blocks while it reads the order. The
 * verdict is negative if that read has failed. */
hf_result order_repeat_resolve(hf_client *client, const hf_call_options *options,
                               const hf_command *command, const hf_result *result);

#endif
