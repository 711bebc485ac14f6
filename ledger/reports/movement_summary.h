/* movement_summary.h - sums of the stock movement report. Private to reports/. */
#ifndef LEDGER_REPORTS_MOVEMENT_SUMMARY_H
#define LEDGER_REPORTS_MOVEMENT_SUMMARY_H

#include "ledger/movement_report.h"

/* Adds adjusted units to their reason. It does not change summary->changes. */
void movement_summary_add_reason(struct movement_summary *summary, struct bytes reason,
                                 int64_t units);
void movement_summary_add(struct movement_summary *sum, const struct movement_summary *part);
bool movement_summary_is_empty(const struct movement_summary *summary);
/* Frees the reasons, and zeroes the summary. */
void movement_summary_clear(struct movement_summary *summary);

#endif
