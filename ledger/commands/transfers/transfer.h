/*
 * transfer.h - functions that the transfer commands share. In a "departure", units leave the source
 * warehouse. In an "arrival", they reach the destination.
 */
#ifndef LEDGER_COMMANDS_TRANSFERS_TRANSFER_H
#define LEDGER_COMMANDS_TRANSFERS_TRANSFER_H

#include "state.h"

/*
 * Checks that the lines of a Transfer or ShipTransfer are available and would not overflow the
 * quantities at the destination. Loads each line's source stock level. A delivery from an outside
 * supplier has no source to load.
 */
enum ledger_verdict ledger_check_departure(struct ledger *ledger,
                                           const struct ledger_command *command,
                                           struct line_set *lines, struct ledger_result *result);

/* Subtracts a line's units from its source stock level, and writes the history row. Returns the
 * details of the departure, such as its time, which are needed to record the arrival. Adds the lots
 * that left to *lots. */
struct departure ledger_post_departure(struct ledger *ledger, const struct ledger_command *command,
                                       const struct summed_line *line, struct bytes *lots);

/* Adds `change` to the units that are expected to arrive at a stock level at `expected_ms`
 * (arrivals.c). */
void ledger_change_arrivals(struct ledger *ledger, struct stock_key level, int64_t expected_ms,
                            int64_t change);
/*
 * Updates the lots that are expected to arrive. A `sign` of 1 adds the lots that the line has in
 * transit, and -1 removes them.
 */
void ledger_change_lot_arrivals(struct ledger *ledger, const struct transfer_record *transfer,
                                const struct transfer_line *line, int64_t sign);

#endif
