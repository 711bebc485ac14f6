/*
 * lot_spelling.h - detects mistyped lot names, under which units would escape a recall.
 *
 * Two names are similar if they differ only in the case of ASCII letters, in leading zeros, or in
 * surrounding spaces. Keyboards, spreadsheets and forms make those changes unasked.
 */
#ifndef LEDGER_COMMANDS_LOTS_LOT_SPELLING_H
#define LEDGER_COMMANDS_LOTS_LOT_SPELLING_H

#include "state.h"

struct lot_name {
    char text[LIMIT_LOT_BYTES];
    size_t len;
};

static inline bool lot_name_is_padded(struct bytes lot)
{
    return bytes_trim(lot).len != lot.len;
}

/* Looks for another lot of the SKU with a similar name. Provisional lots count only if they are
 * recalled, because their own name may be the mistyped one. */
bool ledger_find_similar_lot(struct ledger *ledger, struct bytes sku, struct bytes lot,
                             struct lot_name *similar);
/* Refuses the command if the name of a new lot is padded, or similar to another one. */
void ledger_check_lot_spelling(struct ledger *ledger, struct stock_key level, struct bytes lot);

#endif
