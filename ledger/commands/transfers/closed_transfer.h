/*
 * closed_transfer.h - keeps closed transfers, and recognizes a repeated delivery by them.
 *
 * From ledger version 4 on, a closed transfer is kept under a separate key for as long as closed
 * orders are kept (the setting order_retention). The transfer's id can be reused immediately, and
 * the next transfer that closes with that id replaces the record.
 *
 * Only a supplier's delivery needs `reuse_id` for that, because it would create its units twice.
 * From ledger version 8 on, the new record therefore lists the received deliveries that it
 * replaces.
 */
#ifndef LEDGER_COMMANDS_TRANSFERS_CLOSED_TRANSFER_H
#define LEDGER_COMMANDS_TRANSFERS_CLOSED_TRANSFER_H

#include "state.h"

/* Stores a transfer that has just closed, replacing any earlier one with the same id. */
void ledger_store_closed_transfer(struct ledger *ledger, struct bytes id,
                                  struct transfer_record *transfer);
/* Returns whether a ShipTransfer announces a supplier's delivery that its warehouse has received.
 */
bool ledger_repeats_delivery(struct ledger *ledger, const struct ledger_command *command);

#endif
