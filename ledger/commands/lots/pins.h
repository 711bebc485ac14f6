/*
 * pins.h - holds on a particular lot. An order line's pins never exceed its held units, and a lot's
 * `pinned` is the sum over all order lines.
 */
#ifndef LEDGER_COMMANDS_LOTS_PINS_H
#define LEDGER_COMMANDS_LOTS_PINS_H

#include "commands/orders/order.h"

/* Replaces the pins of the lines for which a successful Reserve has `lots` or expires_after, and
 * saves the order. Refuses the command if the lots lack the units. */
void ledger_pin_lots(const struct order_context *reserve);
/* Reduces a line's pins to at most `units`. The caller saves the order. */
void ledger_limit_pins(struct ledger *ledger, struct order_line *line, int64_t units);

#endif
