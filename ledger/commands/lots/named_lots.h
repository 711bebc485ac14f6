/*
 * named_lots.h - the lots that a command names, and the lots that its result lists.
 *
 * A named lot may omit its SKU and warehouse, but it must belong to exactly one of the command's
 * lines. Otherwise the command is refused.
 */
#ifndef LEDGER_COMMANDS_LOTS_NAMED_LOTS_H
#define LEDGER_COMMANDS_LOTS_NAMED_LOTS_H

#include "commands/lots/level_lots.h"
#include "commands/lots/lot_list.h"

/* For printf: "lot LOT of SKU". */
#define LOT_FORMAT "lot %.*s of %.*s"
#define LOT_ARGUMENTS(sku, lot)                                                                    \
    (int)(lot).len, (const char *)(lot).data, (int)(sku).len, (const char *)(sku).data

/* Decodes the command's lots, and begins the guard (commands/guard.h). */
void ledger_begin_named_lots(struct ledger *ledger, const struct ledger_command *command);
/* Refuses the command if one of its lots has matched no line. */
void ledger_check_named_lots_used(struct ledger *ledger);
bool ledger_names_lots(const struct ledger *ledger, struct stock_key line);

/* Fills `named` with the lots that the command names for a line of `units` units, and returns the
 * units that have no named lot. `lots` is the stock level that the units move in. */
int64_t ledger_take_named_lots(struct ledger *ledger, const struct ledger_command *command,
                               struct level_lots *lots, struct stock_key line, int64_t units,
                               struct lot_list *named);
/* Returns the lot that `named` refers to. Creates the lot if the command may do so, and refuses the
 * command if the lot is unknown or has another date. ledger_save_lots stores a new lot. */
struct level_lot *ledger_resolve_lot(struct ledger *ledger, const struct ledger_command *command,
                                     struct level_lots *lots, const struct lot_units *named);
/* Call this if some units have no named lot. Refuses the command if the stock level has the policy
 * lots_required, unless the command is forced. */
void ledger_check_lots_optional(struct ledger *ledger, const struct ledger_command *command,
                                const struct stock_slot *level);
/* Refuses the command if the list has overflowed. */
void ledger_check_lot_list(struct ledger *ledger, struct stock_key level,
                           const struct lot_list *list);

/* Returns how many of a line's units the command takes by name from blocked lots that have them.
 * The line needs no sellable stock for these units. */
int64_t ledger_named_blocked_units(struct ledger *ledger, struct stock_slot *level, int64_t units);
/* Clears the INSUFFICIENT_STOCK refusal of a departing line if the units that it lacks are named in
 * blocked lots, or in short-dated lots that no hold needs. */
void ledger_allow_named_units(struct ledger *ledger, struct summed_line *line);

/* Adds the lots of one stock level to the command's result. */
void ledger_report_lots(struct ledger *ledger, struct stock_key level, struct bytes list);

/* The messages of successful commands, from the least to the most important. */
enum lot_note {
    LOT_NOTE_BLOCKED_RECEIPT,
    LOT_NOTE_MARKS_REMAIN,
    LOT_NOTE_DEFICIT,
    LOT_NOTE_BLOCKED_SALE,
    LOT_NOTE_KEPT,
    LOT_NOTE_UNCHANGED,
    LOT_NOTE_REPLACED,
    LOT_NOTE_OMITTED,
    LOT_NOTE_NO_HISTORY,
};
/* Sets the result's message, unless it has one that is more important or not about lots. */
void ledger_note_lots(struct ledger *ledger, enum lot_note note);

#endif
