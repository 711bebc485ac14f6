/*
 * pins.h - pins, which tie an order line's held units to a particular lot.
 *
 * A line never has more pinned units than held units. A lot's `pinned` field is the total that all
 * order lines have pinned in that lot.
 */
#ifndef LEDGER_COMMANDS_LOTS_PINS_H
#define LEDGER_COMMANDS_LOTS_PINS_H

#include "commands/orders/order.h"

/* Pins units after a successful Reserve, and saves the order. The command selects lots by name
 * (`lots`) or by expiry date (`expires_after`). Each line that it selects lots for loses its
 * previous pins. Refuses the command if the selected lots have too few units. */
void ledger_pin_lots(const struct order_context *reserve);
/* Returns a copy of the replaced order with only its lines that have pins, or NULL if there are
 * none to inherit. Call it before that order is released. */
struct order_slot *ledger_copy_replaced_pins(const struct order_context *context);
/* Gives those pins to the order's lines that have no lots, up to their held units, or the units
 * that a DeductNow is about to sell. The caller saves the order. */
void ledger_inherit_pins(const struct order_context *context, struct order_slot *replaced);
/* Reduces a line's pins to at most `units`. The caller saves the order. */
void ledger_limit_pins(struct ledger *ledger, struct order_line *line, int64_t units);

#endif
