/*
 * report.c - builds a report: determines the period, runs a scan, and ranks the results.
 */
#include <assert.h>
#include <float.h>
#include <stdlib.h>

#include "reports/abc.h"
#include "reports/forecast.h"
#include "reports/period.h"
#include "reports/result.h"
#include "reports/scan.h"
#include "reports/warehouse_totals.h"

enum { MAX_WORK_BYTES = 1 << 30 };

struct builder {
    const struct report_request *request;
    struct report *report; /* the summary in `result` */
    struct report_scan scan;
    struct report_result *result;
    struct reorder_rule rule;
    struct demand demand;
    struct buffer sku; /* the SKU whose stock levels are being summed */
    struct report_figures sku_figures;
};

static void add_figures(struct report_figures *sum, const struct report_figures *figures)
{
#define X(name) report_add(&sum->name, figures->name);
    REPORT_INTEGERS(X)
#undef X
#define X(name) sum->name += figures->name;
    REPORT_REALS(X)
#undef X
}

/* ---- rows ---- */

/* Returns how many weeks the sellable units will last, or DBL_MAX if there are some but no demand
 * is forecast. */
static double weeks_of_supply(const struct report_figures *figures)
{
    return figures->sellable > 0 && figures->weekly_forecast <= 0
               ? DBL_MAX
               : report_ratio((double)figures->sellable, figures->weekly_forecast);
}

/* Returns whether the report has a row for these figures, and sets its rank. The rank must depend
 * only on data within the period. Otherwise a sale between two page requests could move a row so
 * that it appears on neither page. */
static bool rank_row(enum report_kind kind, const struct report_figures *figures, double *rank)
{
    bool has_sales = figures->sold > 0 || figures->returned > 0;
    *rank = (double)report_net_sold(figures);
    switch (kind) {
    case REPORT_BEST_SELLERS:
    case REPORT_OVERVIEW:
        return has_sales;
    case REPORT_ABC:
        return has_sales || figures->stock_levels > 0;
    case REPORT_TURNOVER:
        *rank = report_turnover(figures);
        return has_sales || figures->average_on_hand > 0;
    case REPORT_REORDER:
        /* The fewest weeks of supply rank first. Unlike negation, `0 - x` never yields -0.0. */
        *rank = 0 - weeks_of_supply(figures);
        return figures->weekly_forecast > 0 || figures->order_quantity > 0 ||
               figures->short_history_levels > 0;
    case REPORT_STOCK:
        *rank = 0;
        return figures->on_hand > 0;
    case REPORT_MOVEMENTS:
        break;
    case REPORT_ACCURACY:
        *rank = (double)(figures->counted_lines - figures->exact_lines);
        return true;
    case REPORT_RATES:
        *rank = report_stock_out_rate(figures);
        return figures->sold_out_ms > 0 || figures->expired_units > 0;
    }
    return false;
}

static bool is_in_class(const void *context, const struct report_figures *figures)
{
    const struct builder *builder = context;
    return abc_class_of(&builder->result->abc, report_net_sold(figures)) ==
           builder->request->abc_class;
}

static void offer_row(struct builder *builder, struct bytes id, uint32_t warehouse,
                      const struct report_figures *figures)
{
    const struct report_request *request = builder->request;
    double rank;
    if (!rank_row(request->kind, figures, &rank)) {
        return;
    }
    struct report_result *result = builder->result;
    if (result->abc.is_classified) { /* this is the second scan of select_class */
        if (!is_in_class(builder, figures)) {
            return;
        }
    } else if (request->kind == REPORT_ABC) {
        abc_add(&result->abc, &builder->scan, report_net_sold(figures));
    }
    builder->report->row_count++;
    ranking_offer(&result->rows, request->ascending ? -rank : rank, id, warehouse, figures);
}

/* Offers the summed figures of the current SKU as a row, and resets them for the next SKU. */
static void end_sku(struct builder *builder)
{
    if (builder->sku.len > 0) {
        offer_row(builder, buffer_bytes(&builder->sku), builder->request->warehouse,
                  &builder->sku_figures);
    }
    buffer_clear(&builder->sku);
    builder->sku_figures = (struct report_figures){0};
}

/* Adds the reorder advice to the stock level's figures. Skips a level that is retired or was
 * created after the period. */
static void add_reorder_advice(const struct builder *builder, struct scanned *level)
{
    if (level->stock->retired || level->since_ms >= builder->scan.until_ms) {
        return;
    }
    level->figures.incoming_due = level->incoming_due;
    reorder_advise(&builder->rule, level->stock, level->lots, &builder->demand, &level->figures);
}

static void add_to_warehouse(const struct builder *builder, const struct scanned *level)
{
    struct report_figures *totals =
        warehouse_totals_of(&builder->report->warehouses, level->warehouse);
    if (totals != NULL) {
        add_figures(totals, &level->figures);
    }
}

static void visit(void *context, struct scanned *scanned)
{
    struct builder *builder = context;
    enum report_kind kind = builder->request->kind;
    const struct report_figures *figures = &scanned->figures;
    if (kind == REPORT_REORDER) {
        add_reorder_advice(builder, scanned);
    }
    add_figures(&builder->report->totals, figures);
    if (kind == REPORT_STOCK && builder->request->warehouse == 0 &&
        builder->request->cursor.len == 0) {
        add_to_warehouse(builder, scanned);
    }
    if (kind == REPORT_REORDER || kind == REPORT_ACCURACY || kind == REPORT_STOCK) {
        offer_row(builder, scanned->id, scanned->warehouse, figures);
        return;
    }
    if (kind == REPORT_OVERVIEW && figures->low_levels + figures->sold_out_levels > 0) {
        ranking_offer(&builder->result->low_stock, (double)report_net_sold(figures), scanned->id,
                      scanned->warehouse, figures);
    }
    /* The other reports have one row for each SKU. The scan visits a SKU's stock levels
     * consecutively. */
    if (!bytes_equal(scanned->id, buffer_bytes(&builder->sku))) {
        end_sku(builder);
        buffer_append_bytes(&builder->sku, scanned->id);
    }
    add_figures(&builder->sku_figures, figures);
}

static bool scan_rows(struct builder *builder)
{
    builder->report->totals = (struct report_figures){0};
    bool scanned = builder->request->kind == REPORT_ACCURACY ? report_scan_counts(&builder->scan)
                                                             : report_scan_levels(&builder->scan);
    end_sku(builder);
    return scanned && !builder->scan.failed;
}

/* Keeps only the rows of the requested ABC class. The class boundaries are known only after the
 * first scan. If that scan dropped rows for lack of memory, a second scan collects the rows of the
 * class. */
static bool select_class(struct builder *builder)
{
    struct ranking *rows = &builder->result->rows;
    if (rows->is_truncated) {
        ranking_clear(rows);
        builder->scan.days = NULL; /* the daily totals are already complete */
        if (!scan_rows(builder)) {
            return false;
        }
    } else {
        ranking_filter(rows, is_in_class, builder);
    }
    builder->report->row_count = builder->report->classes[builder->request->abc_class - 'A'].skus;
    return true;
}

static bool classify(struct builder *builder)
{
    abc_classify(&builder->result->abc, builder->report->classes);
    return builder->request->abc_class == 0 || select_class(builder);
}

/* ---- the period ---- */

static bool resolve_period(struct builder *builder)
{
    struct report_cursor cursor;
    if (!report_resolve_period(builder->request, &cursor, builder->scan.error)) {
        return false;
    }
    builder->report->since_ms = cursor.since_ms;
    builder->report->until_ms = cursor.until_ms;
    builder->scan.booked_until_ms = cursor.booked_until_ms;
    builder->result->rows.after = cursor.after;
    return true;
}

/* Limits the scan to the part of the period that has not been purged, so that averages and rates
 * are correct for that part. Also sets up the demand or the daily totals, if the report needs
 * them. */
static void prepare_scan(struct builder *builder)
{
    const struct report_request *request = builder->request;
    struct report *report = builder->report;
    struct report_scan *scan = &builder->scan;
    if (request->kind == REPORT_ACCURACY) {
        int64_t purged_ms = request->now_ms - LEDGER_COUNT_RETENTION_MS;
        report->incomplete_until_ms = report->since_ms <= purged_ms ? purged_ms : 0;
    } else {
        report->incomplete_until_ms =
            ledger_incomplete_until_ms(scan->ledger, true, report->since_ms);
    }
    int64_t retained_ms = report->incomplete_until_ms + 1;
    scan->until_ms = report->until_ms;
    scan->since_ms = retained_ms > report->since_ms ? retained_ms : report->since_ms;
    if (scan->since_ms > scan->until_ms) {
        scan->since_ms = scan->until_ms;
    }
    scan->reads_lots = request->kind != REPORT_STOCK;
    if (request->kind == REPORT_REORDER) {
        builder->rule = reorder_rule_of(request);
        demand_init(&builder->demand, scan->since_ms, scan->until_ms);
        scan->demand = &builder->demand;
        scan->due_ms = request->now_ms + builder->rule.lead_ms;
    } else if (request->kind != REPORT_ACCURACY) {
        report->day_count =
            (uint32_t)((report->until_ms - report->since_ms + SETTING_DAY_MS - 1) / SETTING_DAY_MS);
        report->days = memory_zalloc(report->day_count * sizeof *report->days);
        scan->days = report->days;
        scan->days_since_ms = report->since_ms;
    }
}

/* ---- the interface ---- */

struct report_result *report_compute(struct ledger *ledger, const struct report_request *request,
                                     const struct ledger_yield_hook *yield_hook,
                                     struct error *error)
{
    assert(request->kind != REPORT_MOVEMENTS);
    struct report_result *result = report_result_new(request);
    struct report *report = &result->summary;
    result->is_named_in_cursors = ledger_version(ledger) >= LEDGER_VERSION_REPORT_RESULTS;
    result->rows.max_bytes = result->is_named_in_cursors ? request->row_bytes : 0;
    bool has_work_limit = request->work_bytes != 0 && request->work_bytes < MAX_WORK_BYTES;
    struct builder builder = {
        .request = request,
        .report = report,
        .result = result,
        .scan = {.ledger = ledger,
                 .warehouse = request->warehouse,
                 .sku_prefix = request->sku_prefix,
                 .by_occurred = report->by_occurred,
                 .work_bytes = has_work_limit ? request->work_bytes : MAX_WORK_BYTES,
                 .visit = visit,
                 .context = &builder,
                 .yield_hook = yield_hook,
                 .error = error},
    };
    bool ok = resolve_period(&builder);
    if (ok) {
        prepare_scan(&builder);
        ok = scan_rows(&builder) && (request->kind != REPORT_ABC || classify(&builder));
    }
    if (ok) {
        result->booked_until_ms = builder.scan.booked_until_ms;
        ranking_finish(&result->rows);
        ranking_finish(&result->low_stock);
    } else {
        report_result_free(result);
        result = NULL;
    }
    demand_free(&builder.demand);
    buffer_free(&builder.sku);
    return result;
}

bool ledger_report(struct ledger *ledger, const struct report_request *request,
                   const struct ledger_yield_hook *yield_hook, struct report *report,
                   struct error *error)
{
    struct report_result *result = report_compute(ledger, request, yield_hook, error);
    *report = (struct report){0};
    if (result == NULL) {
        return false;
    }
    report_result_page(result, request, report);
    report_result_free(result);
    return true;
}

void report_free(struct report *report)
{
    free(report->page.items);
    free(report->low_stock.items);
    free(report->warehouses.items);
    free(report->days);
    buffer_free(&report->next_cursor);
}

static void add_level(void *context, struct scanned *level)
{
    add_figures(context, &level->figures);
}

bool ledger_sum_current_levels(struct ledger *ledger, const struct ledger_yield_hook *yield_hook,
                               struct report_figures *totals, struct error *error)
{
    /* Scan an empty period after the last entry, which yields only the current quantities. */
    int64_t after_last_ms = ledger_time_ms(ledger) + 1;
    *totals = (struct report_figures){0};
    return report_scan_levels(&(struct report_scan){.ledger = ledger,
                                                    .since_ms = after_last_ms,
                                                    .until_ms = after_last_ms,
                                                    .visit = add_level,
                                                    .context = totals,
                                                    .yield_hook = yield_hook,
                                                    .error = error});
}
