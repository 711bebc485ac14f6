/* known_lots.h - looks up a file's lots in the ledger, each at most once. */
#ifndef CLUSTER_KNOWN_LOTS_H
#define CLUSTER_KNOWN_LOTS_H

#include "commands/import/lot_rows.h"

/* Sets file_lot.known for those of these lots that were not read before. `numbers` has the uint32_t
 * numbers of the lots. Returns false after reporting a failed call. */
[[nodiscard]] bool known_lots_read(struct cli *cli, const struct lot_rows *rows,
                                   const struct buffer *numbers);

#endif
