/*
 * stock.h - loading a stock level, checking a line against it, and changing it together with its
 * history.
 */
#ifndef LEDGER_COMMANDS_STOCK_STOCK_H
#define LEDGER_COMMANDS_STOCK_STOCK_H

#include "state.h"

void ledger_load_stock(struct ledger *ledger, struct bytes sku, uint32_t warehouse,
                       struct stock_slot *slot);

/* Is so much there of the stock? Sets the line's `available`, and its reason if not. */
void ledger_judge_line(struct summed_line *line, const struct stock_slot *stock, int64_t available);

/* Units of a stock that a new hold takes the place of. */
struct own_units {
    int64_t held;
    int64_t waiting; /* backordered */
};
/* The same of what is available beside these; a stock that is retired counts as none. */
void ledger_judge_free(struct summed_line *line, const struct stock_slot *stock,
                       struct own_units own);
/* Can a new hold have so much of the stock? What is held already it can have in any case. If not,
 * sets the line's `available` and its reason. */
void ledger_judge_hold(struct summed_line *line, const struct stock_slot *stock,
                       struct own_units own);

struct stock_change {
    enum history_op op;
    int64_t on_hand;  /* by how much */
    int64_t reserved; /* by how much */
    struct bytes order_id;
    const struct ledger_command *command; /* who and why; NULL: the ledger itself */
    int64_t backordered;                  /* by how much */
    int64_t confirmed;                    /* by how much; these three from ledger version 4 on */
    int64_t damaged;
    int64_t inspection;
    int64_t
        occurred_ms; /* makes the row a dated one; only observation.c and undo_import.c set it */
    bool more_comes; /* the command changes this slot once more, and alarms wait for that */
};
/* Changes the stock (creating it if it was not found) and writes the history row. The slot follows.
 */
void ledger_change_stock(struct ledger *ledger, struct bytes sku, uint32_t warehouse,
                         struct stock_slot *slot, const struct stock_change *change);
/* Somebody has said how many there are, and so on_hand changes, or not: to be saved. What others
 * have counted before can't be applied any more if it does. */
void ledger_note_counted(const struct ledger *ledger, struct stock_slot *slot, bool changes);
/* Writes a stock that is there and has changed otherwise: without a row, as no unit has moved.
 * Where less or more of it can be had now, ledger_tell_alarm comes next. */
void ledger_save_stock(struct ledger *ledger, struct bytes sku, uint32_t warehouse,
                       struct stock_slot *slot);
/* The same for bookkeeping that is no change of the stock level: updated_ms and last_index stay. */
void ledger_store_stock(struct ledger *ledger, struct bytes sku, uint32_t warehouse,
                        struct stock_slot *slot);
/* A row that the stock is low now, or overcommitted, or is not any more, if that has changed; the
 * change says who did it. */
void ledger_tell_alarm(struct ledger *ledger, struct bytes sku, uint32_t warehouse,
                       struct stock_slot *slot, const struct stock_change *change);
/* Saves a stock level whose policies or `retired` differ from `before`, with its alerts. From
 * ledger version 4 on the edit has a history row. Uses `command` and `more_comes` of the change. */
void ledger_record_edit(struct ledger *ledger, struct bytes sku, uint32_t warehouse,
                        struct stock_slot *slot, const struct stock_record *before,
                        const struct stock_change *change);
/* Writes a row that units of the command's transfer were lost. They were not on hand anywhere. */
void ledger_record_lost(struct ledger *ledger, struct bytes sku, uint32_t warehouse, int64_t units,
                        const struct ledger_command *command);
/* Adds to the change feed that a warehouse was enabled or disabled. */
void ledger_record_warehouse(struct ledger *ledger, uint32_t warehouse, bool enabled,
                             const struct ledger_command *command);
/* A row that the order of the command could not have the line. The stock is there, and no unit of
 * it moves. */
void ledger_tell_lacking(struct ledger *ledger, struct stock_slot *slot,
                         const struct ledger_command *command,
                         const struct ledger_failed_line *line);
/* A row that the command has turned this down. A stock that is not there has no history. */
void ledger_tell_rejected(struct ledger *ledger, struct stock_slot *slot,
                          const struct adjustment_record *adjustment,
                          const struct ledger_command *command);
void ledger_result_stock(struct ledger_result *result, const struct ledger_command *command,
                         const struct stock_slot *slot);

#endif
