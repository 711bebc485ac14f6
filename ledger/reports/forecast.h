/*
 * forecast.h - forecasts the demand for a stock level, and suggests a safety stock, a low-stock
 * threshold and an order quantity.
 */
#ifndef LEDGER_REPORTS_FORECAST_H
#define LEDGER_REPORTS_FORECAST_H

#include "ledger/report.h"

struct reorder_rule {
    double lead_weeks;
    double z_score; /* the safety stock, in standard deviations of the lead time's demand */
    bool keep_safety_stock;
};

struct reorder_rule reorder_rule_of(const struct report_request *request);

/* Fills in the ReorderAdvice fields of `figures`. `weeks` holds the net sales of at least one week,
 * newest first. */
void reorder_advise(const struct reorder_rule *rule, const struct stock_record *stock,
                    const int64_t *weeks, uint32_t week_count, struct report_figures *figures);

#endif
