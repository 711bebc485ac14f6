/*
 * transfer.h - what the transfer commands share.
 */
#ifndef LEDGER_COMMANDS_TRANSFERS_TRANSFER_H
#define LEDGER_COMMANDS_TRANSFERS_TRANSFER_H

#include "state.h"

/* Can ledger->lines go there? Their stocks are in ledger->stocks then, unless they come from
 * outside. Else the lines get their reasons. */
bool ledger_check_way(struct ledger *ledger, uint32_t to, bool from_outside, struct error *error);
/* Is there room for the line in the stock that it comes to? Lines of one SKU stand together, from
 * wherever they come: *arriving has what those before it bring, 0 at the first of a SKU. */
bool ledger_check_room(struct summed_line *line, const struct stock_slot *to, int64_t *arriving);

/* So many units more, or fewer, are expected in the stock at that time. */
bool ledger_expect(struct ledger *ledger, struct bytes sku, uint32_t warehouse, int64_t expected_ms,
                   int64_t change, struct error *error);

#endif
