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
/* Reduces a line's pins to at most `units`. The caller saves the order. */
void ledger_limit_pins(struct ledger *ledger, struct order_line *line, int64_t units);

#endif
