/*
 * undo_report.h - the output of `holdfast undo`: the corrections, the stock levels that need
 * attention, the withdrawn adjustments and the totals.
 *
 * Tables and warnings are printed page by page. JSON output is a single object, so its lists are
 * collected until the end.
 */
#ifndef CLUSTER_UNDO_REPORT_H
#define CLUSTER_UNDO_REPORT_H

#include <holdfast/messages.h>

#include "cli/cli.h"
#include "output/table.h"

enum undo_list { UNDO_CORRECTIONS, UNDO_LOTS, UNDO_OVERCOMMITTED, UNDO_NOT_RESTORED, UNDO_LISTS };

struct undo_report {
    struct cli *cli;
    const char *import_id;
    bool is_dry_run;
    hf_v1_undo_totals totals;
    uint64_t emptied; /* the stock levels that the import created, which are left without units */
    /* If the undo itself awaits approval, the id of its pending adjustment. Otherwise 0. */
    uint64_t adjustment;
    /* The ids (uint64_t) of the import's pending adjustments, which the undo withdraws. */
    struct buffer withdrawn;
    /* private */
    uint64_t pages;
    bool has_table;
    struct table table;
    struct buffer lists[UNDO_LISTS]; /* JSON objects, separated by commas */
};

/* Reports the result of one UndoImport, and sets the exit code if a stock level may be wrong. */
void undo_report_page(struct undo_report *report, const hf_v1_command_result *page);
/* Prints the totals, unless the undo failed, and frees the report. */
void undo_report_end(struct undo_report *report);

#endif
