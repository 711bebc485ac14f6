/* warehouse_totals.h - the table of a report's totals by warehouse. Private to reports/. */
#ifndef LEDGER_REPORTS_WAREHOUSE_TOTALS_H
#define LEDGER_REPORTS_WAREHOUSE_TOTALS_H

#include "ledger/report.h"

/* Returns the warehouse's totals, which start at zero. The table keeps the LIMIT_REPORT_ROWS lowest
 * numbers, and returns NULL for the others. */
struct report_figures *warehouse_totals_of(struct report_warehouses *table, uint32_t warehouse);

#endif
