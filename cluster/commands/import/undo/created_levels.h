/*
 * created_levels.h - counts the stock levels that an import created and its undo empties. They
 * remain, because a corrected feed would not revive a retired one. console/tasks/undo.js has the
 * same rule.
 */
#ifndef CLUSTER_CREATED_LEVELS_H
#define CLUSTER_CREATED_LEVELS_H

#include "undo_report.h"

/* Adds those of one page to report->emptied. Warns if the ledger cannot be read. */
void created_levels_count(struct undo_report *report, const hf_v1_command_result *page);

#endif
