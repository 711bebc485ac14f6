/*
 * order_lots.h - the limits on the lots of one order.
 */
#ifndef LEDGER_COMMANDS_LOTS_ORDER_LOTS_H
#define LEDGER_COMMANDS_LOTS_ORDER_LOTS_H

#include "state.h"

/* Keeps the lots of an order that is about to be saved within LIMIT_DOCUMENT_LOT_BYTES. A new order
 * or new pins are refused. A shipment of an existing order must succeed, so its lines drop their
 * shipped lots instead (has_unlisted_lots in struct departure). */
void ledger_fit_order_lots(struct ledger *ledger, struct order_slot *order);
/* Refuses the command if more than LIMIT_PINNED_LINES lines have pins. */
void ledger_check_pinned_lines(struct ledger *ledger, const struct order_slot *order);

#endif
