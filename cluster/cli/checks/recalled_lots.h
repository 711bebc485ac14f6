/*
 * recalled_lots.h - detects units of a recalled lot that arrive under another spelling of its name.
 *
 * From version 8 on, the ledger refuses such a name for a new lot. An existing lot only gets a
 * warning, because 1-12 and 11-2 may well be different lots.
 */
#ifndef CLUSTER_RECALLED_LOTS_H
#define CLUSTER_RECALLED_LOTS_H

#include "subject.h"

bool is_checked_for_recalled_lots(hf_command_kind kind);

/* Below ledger version 8, objects if the command would add sellable units to a lot that resembles a
 * recalled one. */
void check_recalled_lots(struct subject *subject);

/* Returns the name of a recalled lot that `lot` resembles (a kept_text). Returns NULL if there is
 * none, or if `lot` is recalled too. `cli` must be connected. If the lookup fails, sets *verdict
 * and `error`. */
const char *find_recalled_lookalike(struct cli *cli, const char *sku, const char *lot,
                                    hf_verdict *verdict, struct error *error);

#endif
