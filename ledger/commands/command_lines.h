/*
 * command_lines.h - summing the lines of the current command, loading their stock levels, and
 * listing the failed lines in a refusal. The ledger owns the memory, and reuses it for the next
 * command.
 */
#ifndef LEDGER_COMMANDS_COMMAND_LINES_H
#define LEDGER_COMMANDS_COMMAND_LINES_H

#include "state.h"

/*
 * Returns the command's lines, sorted by stock level. Lines for the same stock level are merged
 * into one, with the sum of their quantities.
 */
struct line_set *ledger_command_lines(struct ledger *ledger, const struct ledger_command *command);
/* Sets the `stock` of each line. */
void ledger_load_stocks(struct ledger *ledger, struct line_set *lines);
/* Returns LEDGER_OK if no line has a refusal reason. Otherwise lists the refused lines in the
 * result, in request order, and returns the first line's reason. After a refusal, `lines` is no
 * longer sorted by stock level. */
enum ledger_verdict ledger_lines_verdict(struct ledger *ledger, struct line_set *lines,
                                         struct ledger_result *result);

/* If the command has `force`, accepts the lines that were refused with INSUFFICIENT_STOCK,
 * SKU_NOT_FOUND or WAREHOUSE_DISABLED. `is_hold` is true if the command reserves units, and false
 * if it removes them from stock. The lines' stock levels must be loaded. */
void ledger_force_lines(const struct ledger_command *command, struct line_set *lines, bool is_hold);

/* Appends a line to the failed lines of a result. */
void ledger_add_failed_line(struct ledger *ledger, struct ledger_result *result,
                            struct ledger_failed_line line);

#endif
