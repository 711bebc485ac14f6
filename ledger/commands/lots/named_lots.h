/*
 * named_lots.h - the lots that a command names, and the lots that its result lists.
 *
 * A "named lot" is an item of command->lots. It may omit its SKU and warehouse, but it must belong
 * to exactly one of the command's lines. Otherwise the command is refused.
 *
 * A lot is "blocked" if it is recalled, expired or past its minimum shelf life. A "short-dated" lot
 * can still be shipped, but is not available for new holds.
 */
#ifndef LEDGER_COMMANDS_LOTS_NAMED_LOTS_H
#define LEDGER_COMMANDS_LOTS_NAMED_LOTS_H

#include "commands/lots/level_lots.h"
#include "commands/lots/lot_list.h"

/* For printf: "lot LOT of SKU". */
#define LOT_FORMAT "lot %.*s of %.*s"
#define LOT_ARGUMENTS(sku, lot)                                                                    \
    (int)(lot).len, (const char *)(lot).data, (int)(sku).len, (const char *)(sku).data

/* Decodes the command's lots. Also starts recording the command's writes, so that a later refusal
 * can roll them back (commands/guard.h). */
void ledger_begin_named_lots(struct ledger *ledger, const struct ledger_command *command);
/* Refuses the command if one of its lots has matched no line. */
void ledger_check_named_lots_used(struct ledger *ledger);
/* Returns whether the current command names any lot for this line. */
bool ledger_names_lots(const struct ledger *ledger, struct stock_key line);

/* Fills `named` with the lots that the command names for `line`. `units` is the line's quantity.
 * Returns how many of those units have no named lot. `lots` holds the lots of the stock level whose
 * quantity changes. */
int64_t ledger_take_named_lots(struct ledger *ledger, const struct ledger_command *command,
                               struct level_lots *lots, struct stock_key line, int64_t units,
                               struct lot_list *named);
/* Returns the lot that `named` refers to. An unknown lot is created if the command counts or
 * receives units, or has `force`. Otherwise the command is refused. It is also refused if the lot
 * exists with a different expiry date, or if a new name looks mistyped (lot_spelling.h). A new lot
 * is not stored until ledger_save_lots. */
struct level_lot *ledger_resolve_lot(struct ledger *ledger, const struct ledger_command *command,
                                     struct level_lots *lots, const struct lot_units *named);
/* Call this if some units have no named lot. Refuses the command if the stock level has the policy
 * lots_required, unless the command is forced. */
void ledger_check_lots_optional(struct ledger *ledger, const struct ledger_command *command,
                                const struct stock_slot *level);
/* Refuses the command if the list has overflowed. */
void ledger_check_lot_list(struct ledger *ledger, struct stock_key level,
                           const struct lot_list *list);

/* Returns how many of a line's units come from blocked lots that the command names. Each lot
 * contributes at most the units that it has. The line needs no sellable stock for these units. */
int64_t ledger_named_blocked_units(struct ledger *ledger, struct stock_slot *level, int64_t units);
/* Reconsiders a line that removes units and was refused with INSUFFICIENT_STOCK. Blocked and
 * short-dated lots do not count as available, but a command can take units from them by naming
 * them. Clears the refusal if such units make up the shortage. Short-dated units qualify only if no
 * existing hold needs them. */
void ledger_allow_named_units(struct ledger *ledger, struct summed_line *line);

/* Adds the lots of one stock level to the command's result. */
void ledger_report_lots(struct ledger *ledger, struct stock_key level, struct bytes list);

/* The messages of successful commands, from the least to the most important. */
enum lot_note {
    LOT_NOTE_BLOCKED_RECEIPT, /* units were received into a blocked lot */
    LOT_NOTE_UNASSIGNED,      /* units arrived without a lot */
    LOT_NOTE_LIKE_BLOCKED,    /* added units may be blocked ones under another name */
    LOT_NOTE_UNPINNED,        /* the pins of a replaced order do not cover its successor */
    LOT_NOTE_MARKS_REMAIN,    /* unsellable units left a lot, but the level still counts them */
    LOT_NOTE_DEFICIT,         /* more units left a lot than it had */
    LOT_NOTE_BLOCKED_SALE,    /* a forced sale took units from a blocked lot */
    LOT_NOTE_KEPT,            /* units kept the lot that they left with, not the named one */
    LOT_NOTE_UNCHANGED,       /* on_hand did not change, so some lots did not change either */
    LOT_NOTE_REPLACED,        /* a different lot was assumed when the units left their source */
    LOT_NOTE_OMITTED,         /* units without a lot were taken to include unlisted blocked lots */
    LOT_NOTE_NO_HISTORY,      /* on_hand may be inexact: the history is purged or too long */
    LOT_NOTE_UNSOLD,          /* a surplus went back to blocked lots that had been sold */
    LOT_NOTE_RELABELLED,      /* an observation moved units out of blocked lots into others */
};
/* Sets the result's message to the text of `note`. An existing message is replaced only if it is a
 * less important lot_note. */
void ledger_note_lots(struct ledger *ledger, enum lot_note note);

#endif
