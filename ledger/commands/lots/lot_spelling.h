/*
 * lot_spelling.h - detects mistyped lot names, under which units would escape a recall.
 *
 * Two names are similar if they differ only in the case of ASCII letters, in leading zeros, or in
 * surrounding spaces. Keyboards, spreadsheets and forms make those changes unasked.
 *
 * Names that also differ in separators may well be different lots, such as 1-12 and 11-2. They
 * count as similar only if the other lot is recalled.
 */
#ifndef LEDGER_COMMANDS_LOTS_LOT_SPELLING_H
#define LEDGER_COMMANDS_LOTS_LOT_SPELLING_H

#include "base/lot_names.h"
#include "commands/lots/level_lots.h"

static inline bool lot_name_is_padded(struct bytes lot)
{
    return bytes_trim(lot).len != lot.len;
}

/* Looks for another lot of the SKU with a similar name. Provisional lots count only if they are
 * recalled, because their own name may be the mistyped one. */
bool ledger_find_similar_lot(struct ledger *ledger, struct bytes sku, struct bytes lot,
                             struct lot_name *similar);
/* Looks for another lot of the SKU that is recalled, and whose name is similar without separators.
 */
bool ledger_find_recalled_spelling(struct ledger *ledger, struct bytes sku, struct bytes lot,
                                   struct lot_name *recalled);
/* Refuses the command if a new or provisional lot resembles a recalled one, and is not recalled
 * itself. */
void ledger_check_recalled_spelling(struct ledger *ledger, struct stock_key level,
                                    const struct level_lot *lot);
/* At ledger version 7, reports UPCOMING_LOT if that check would fail at version 8. */
void ledger_foresee_recalled_spelling(struct ledger *ledger, struct bytes sku,
                                      const struct level_lot *lot);
/* Refuses the command if the name of a new or provisional lot is padded, or similar to another. */
void ledger_check_lot_spelling(struct ledger *ledger, struct stock_key level,
                               const struct level_lot *lot);
/* Warns if the units that `lot` gains may be those of a blocked lot of the stock level: if the
 * names differ only in separators, or the gain needed approval. */
void ledger_note_lot_gain(struct ledger *ledger, const struct level_lots *lots,
                          const struct level_lot *lot, bool is_approved);

#endif
