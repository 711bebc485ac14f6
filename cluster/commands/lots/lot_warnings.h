/* lot_warnings.h - warnings and advice about the lots (production batches) of a command. */
#ifndef CLUSTER_LOT_WARNINGS_H
#define CLUSTER_LOT_WARNINGS_H

#include <holdfast/messages.h>

#include "cli/cli.h"

/* After a recall, a new date or a new minimum shelf life, names the unverified stock levels that
 * may still sell the affected units. A recall also names the warehouses that have the lot on their
 * books. The verdict must be OK. */
void warn_about_unverified_levels(struct cli *cli, const hf_request *request,
                                  const hf_v1_command_result *result);

/* Warns about likely mistakes, such as an omitted lot or date. The command must have been
 * applied. */
void warn_about_lots(struct cli *cli, const hf_request *request,
                     const hf_v1_command_result *result);

/* Returns true if the ledger refused to write off more units than a lot has. --force would take
 * them from the total, and leave the lots wrong. */
bool refusal_asks_for_lot_count(const char *message);

/* Appends a hint about --lot to the error message in `line`, if the verdict is INSUFFICIENT_STOCK
 * and the stock level has units in lots that are blocked or too close to expiry, or if a write-off
 * exceeds its lot. */
void append_lot_advice(struct buffer *line, const hf_request *request,
                       const hf_v1_command_result *result);

#endif
