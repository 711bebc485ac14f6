/*
 * forecast.h - forecasts the demand for a stock level, and suggests a safety stock, a low-stock
 * threshold and an order quantity.
 */
#ifndef LEDGER_REPORTS_FORECAST_H
#define LEDGER_REPORTS_FORECAST_H

#include "ledger/report.h"
#include "reports/demand.h"

struct reorder_rule {
    int64_t now_ms;
    /* The lead time, from placing a purchase order to its delivery. */
    int64_t lead_ms;
    double z_score; /* the safety stock, in standard deviations of the lead time's demand */
    /* If true, the current safety stock is suggested instead of the computed one. */
    bool keep_safety_stock;
};

struct reorder_rule reorder_rule_of(const struct report_request *request);

/* Computes the forecast and the suggestions, and stores them in the members of `figures` that the
 * API's ReorderAdvice reports. The caller must first set figures->incoming_due to the units that
 * will arrive within the lead time. */
void reorder_advise(const struct reorder_rule *rule, const struct stock_record *stock,
                    struct bytes lots, const struct demand *demand, struct report_figures *figures);

#endif
