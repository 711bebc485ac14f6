/*
 * forecast.h - forecasts the demand for a stock level, and suggests a safety stock, a low-stock
 * threshold and an order quantity.
 */
#ifndef LEDGER_REPORTS_FORECAST_H
#define LEDGER_REPORTS_FORECAST_H

#include "ledger/report.h"
#include "reports/demand.h"

struct reorder_rule {
    int64_t lead_ms;
    double z_score; /* the safety stock, in standard deviations of the lead time's demand */
    bool keep_safety_stock;
};

struct reorder_rule reorder_rule_of(const struct report_request *request);

/* Fills in the ReorderAdvice fields of `figures`, except for incoming_due, which is an input. */
void reorder_advise(const struct reorder_rule *rule, const struct stock_record *stock,
                    const struct demand *demand, struct report_figures *figures);

#endif
