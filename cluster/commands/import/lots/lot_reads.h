/*
 * lot_reads.h - the reads of lots that imports and exports share. Each function returns NULL after
 * reporting a failed call. Otherwise the caller frees the result with hf_free.
 */
#ifndef CLUSTER_LOT_READS_H
#define CLUSTER_LOT_READS_H

#include <holdfast/messages.h>

#include "cli/cli.h"

/* Reads the record of one lot. The returned list is empty if the lot is unknown. */
hf_v1_list_lots_response *read_lot_record(struct cli *cli, const char *sku, const char *lot);
/* Returns all lots of the stock level, and also the units that belong to no lot. The whole result
 * is read at one log index. */
hf_v1_list_lot_stock_response *read_level_lots(struct cli *cli, const hf_v1_stock *stock,
                                               const hf_call_options *options);

#endif
