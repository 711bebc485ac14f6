/*
 * command_lines.h - a command's lines while it is executed: summed, with their stock levels, and
 * listed in a refusal. The memory is the ledger's, and the next command reuses it.
 */
#ifndef LEDGER_COMMANDS_COMMAND_LINES_H
#define LEDGER_COMMANDS_COMMAND_LINES_H

#include "state.h"

/* The command's lines, summed and sorted. */
struct line_set *ledger_command_lines(struct ledger *ledger, const struct ledger_command *command);
/* Sets the `stock` of each line. */
void ledger_load_stocks(struct ledger *ledger, struct line_set *lines);
/* LEDGER_OK if no line has a reason. Otherwise lists those that have one in the result, in the
 * order of the request, and returns the first reason; `lines` is then no longer sorted. */
enum ledger_verdict ledger_lines_verdict(struct ledger *ledger, struct line_set *lines,
                                         struct ledger_result *result);

/* Appends a line to the failed lines of a result. */
void ledger_add_failed_line(struct ledger *ledger, struct ledger_result *result,
                            struct ledger_failed_line line);

#endif
