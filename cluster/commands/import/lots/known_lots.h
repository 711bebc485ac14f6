/* known_lots.h - looks up a file's lots in the ledger, each at most once. */
#ifndef CLUSTER_KNOWN_LOTS_H
#define CLUSTER_KNOWN_LOTS_H

#include "commands/import/lot_rows.h"

/* Reads lots by the page, if that is cheaper than the expected number of single lookups. Returns
 * false after reporting a failed call. */
bool known_lots_prefetch(struct cli *cli, const struct lot_rows *rows, uint32_t lookups);
/* The file must mention the lot. Returns NULL after reporting a failed call. */
const struct known_lot *known_lot_read(struct cli *cli, const struct lot_rows *rows,
                                       const hf_named_lot *name);

#endif
