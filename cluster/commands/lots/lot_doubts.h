/*
 * lot_doubts.h - what a recall cannot know: units that left a lot only by assumption may still be
 * on sale, and orders without a lot may have got it. console/lots/doubts.js has the same rules.
 *
 * These functions print notes. If a read fails, they say so and leave the exit code alone.
 */
#ifndef CLUSTER_LOT_DOUBTS_H
#define CLUSTER_LOT_DOUBTS_H

#include "cli/cli.h"

/* Lists the stock levels that may still sell the lot, each with a command that marks those units
 * for inspection. If lists_orders is set, also lists the orders that may have got the lot. */
void note_lot_doubts(struct cli *cli, hf_v1_trace_lot_request trace, bool lists_orders);
/* Prints a command that lifts those marks, for each line of the count that was posted by lot. */
void note_marks_to_lift(struct cli *cli, const char *count_id);

/* Warns of the units that have no lot, in each of the SKU's stock levels. */
void note_levels_without_lot(struct cli *cli, const char *sku);

#endif
