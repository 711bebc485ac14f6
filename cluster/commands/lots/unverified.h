/*
 * unverified.h - reads the stock levels that the node lists as unverified, and advises on them.
 *
 * If a read fails, these functions print a warning and leave the exit code alone.
 */
#ifndef CLUSTER_UNVERIFIED_H
#define CLUSTER_UNVERIFIED_H

#include <holdfast/messages.h>

#include "cli/cli.h"

/* The reason by which the history shows that marks are only a precaution. */
#define QUARANTINE_REASON "RECALL_CHECK"

/* Visits the rows of all pages. Returns HF_OK, or the verdict of the read that failed. */
hf_verdict visit_unverified(struct cli *cli, hf_v1_list_unverified_stock_request query,
                            void (*visit)(void *context, const hf_v1_unverified_stock *level),
                            void *context);
const char *unverified_reason_text(const hf_v1_unverified_stock *level);

/* Lists the SKU's unverified stock levels that have sellable units, each with a command that
 * quarantines them. Warehouse 0 means all. */
void note_unverified_in_recall(struct cli *cli, const char *sku, uint32_t warehouse);
/* Lists those that may sell units that a lot's new date makes too old, because the date check
 * misses a date before their last count by lot. Pass expires_ms 0 for a new minimum shelf life. */
void note_unverified_after_date_change(struct cli *cli, const char *sku, uint32_t warehouse,
                                       int64_t expires_ms);

#endif
