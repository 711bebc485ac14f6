/*
 * query_report.c - GetReport: validates the request, and turns the ledger's report into a reply.
 */
#include "query_report.h"

#include <assert.h>

#include "ledger/item.h"
#include "ledger/movement_report.h"
#include "page_token.h"
#include "query_parts.h"
#include "requests/reply.h"
#include "requests/reply_parts.h"

static_assert((int)REPORT_MOVEMENTS == (int)HOLDFAST__V1__REPORT_KIND__REPORT_KIND_MOVEMENTS,
              "the kinds must match the API's");

/* An entry gets its time before it is committed. A current read is assumed to see every entry that
 * is older than this. */
constexpr int64_t LONGEST_COMMIT_MS = 60000;

/* Checks a duration that is either absent or positive. */
static bool check_duration(const Google__Protobuf__Duration *duration, const char *name,
                           int max_days, struct error *error)
{
    int64_t ms;
    if (duration == nullptr) {
        return true;
    }
    if (!proto_duration_from(duration->seconds, duration->nanos, name, &ms, error)) {
        return false;
    }
    return (ms > 0 && ms <= max_days * SETTING_DAY_MS) ||
           error_set(error, "%s must be more than 0 and at most %d days", name, max_days);
}

bool query_report_is_summary(const Holdfast__V1__GetReportRequest *request)
{
    return request->max_age != NULL && request->max_rows <= LIMIT_SUMMARY_ROWS &&
           request->page_token[0] == '\0' && (int)request->kind != REPORT_MOVEMENTS;
}

static bool check_movement_options(const Holdfast__V1__GetReportRequest *request,
                                   struct error *error)
{
    if (request->cut_off != nullptr &&
        ((int)request->kind != REPORT_MOVEMENTS || !request->by_occurred)) {
        return error_set(error, "cut_off applies only to the movement report with by_occurred");
    }
    if ((int)request->kind != REPORT_MOVEMENTS) {
        return !request->totals_only ||
               error_set(error, "totals_only applies only to the movement report");
    }
    if (request->ascending) {
        return error_set(error, "the movement report has no ranking; omit ascending");
    }
    if (request->max_age != NULL && request->consistency == HOLDFAST__V1__CONSISTENCY__STALE) {
        return error_set(error, "the movement report cannot be STALE and have max_age; omit one");
    }
    return !request->totals_only || request->page_token[0] == '\0' ||
           error_set(error, "totals_only has no pages; omit page_token");
}

static bool check_max_age(const Holdfast__V1__GetReportRequest *request, struct error *error)
{
    return request->max_age == NULL || request->consistency != HOLDFAST__V1__CONSISTENCY__STALE ||
           query_report_is_summary(request) ||
           error_set(error,
                     "a STALE report with max_age allows at most %d rows and no page_token; omit "
                     "consistency",
                     LIMIT_SUMMARY_ROWS);
}

bool query_check_get_report(const void *decoded, struct error *error)
{
    const Holdfast__V1__GetReportRequest *request = decoded;
    int kind = (int)request->kind;
    const char *abc_class = request->abc_class;
    /* This is `service_level != 0`, written without an equality comparison of doubles. NaN counts
     * as set, and is refused below. */
    bool has_service_level = !(request->service_level >= 0 && request->service_level <= 0);
    if (kind < REPORT_BEST_SELLERS || kind > REPORT_MOVEMENTS) {
        return error_set(error, "kind %d is not a report that this node knows", kind);
    }
    if (request->max_rows < 0 || request->max_rows > LIMIT_REPORT_ROWS) {
        return error_set(error, "max_rows is %d: 0 to %d are allowed", (int)request->max_rows,
                         LIMIT_REPORT_ROWS);
    }
    if (abc_class[0] != '\0' &&
        (kind != REPORT_ABC || abc_class[0] < 'A' || abc_class[0] > 'C' || abc_class[1] != '\0')) {
        return error_set(error, "abc_class must be A, B or C, and applies only to the ABC report");
    }
    if (kind != REPORT_REORDER &&
        (request->lead_time != NULL || has_service_level || request->keep_safety_stock)) {
        return error_set(error, "lead_time, service_level and keep_safety_stock apply only to the "
                                "reorder report");
    }
    if (has_service_level && !(request->service_level >= 0.5 && request->service_level <= 0.9999)) {
        return error_set(error, "service_level is %g: 0.5 to 0.9999 are allowed",
                         request->service_level);
    }
    if ((request->since != NULL && query_time_ms(request->since) == 0) ||
        (request->until != NULL && query_time_ms(request->until) == 0)) {
        return error_set(error, "since and until must be after 1970; omit them for the defaults");
    }
    return page_token_check(request->page_token, error) &&
           check_duration(request->lead_time, "lead_time", LIMIT_LEAD_TIME_DAYS, error) &&
           check_duration(request->cut_off, "cut_off", LIMIT_REPORT_DAYS, error) &&
           check_movement_options(request, error) && check_max_age(request, error);
}

/* ---- rows ---- */

static Holdfast__V1__ReorderAdvice *reply_advice(struct arena *arena,
                                                 const struct report_figures *figures)
{
    Holdfast__V1__ReorderAdvice *advice = NEW_MESSAGE(arena, reorder_advice);
    advice->weekly_forecast = figures->weekly_forecast;
    advice->safety_stock = figures->safety_stock;
    advice->low_stock_threshold = figures->low_stock_threshold;
    advice->suggested_safety_stock = figures->suggested_safety_stock;
    advice->suggested_low_stock_threshold = figures->suggested_low_stock_threshold;
    advice->order_quantity = figures->order_quantity;
    advice->forecast_error = figures->forecast_error;
    advice->last_week_error = figures->last_week_error;
    advice->incoming_due = figures->incoming_due;
    advice->short_history_levels = (uint64_t)figures->short_history_levels;
    return advice;
}

static Holdfast__V1__CountAccuracy *reply_accuracy(struct arena *arena,
                                                   const struct report_figures *figures)
{
    Holdfast__V1__CountAccuracy *accuracy = NEW_MESSAGE(arena, count_accuracy);
    accuracy->lines = (uint64_t)figures->counted_lines;
    accuracy->exact_lines = (uint64_t)figures->exact_lines;
    accuracy->accuracy = report_ratio((double)figures->exact_lines, (double)figures->counted_lines);
    accuracy->units_over = figures->units_over;
    accuracy->units_short = figures->units_short;
    return accuracy;
}

static Holdfast__V1__ReportRow *reply_figures(struct arena *arena, enum report_kind kind,
                                              const struct report_figures *figures)
{
    Holdfast__V1__ReportRow *row = NEW_MESSAGE(arena, report_row);
    row->sold = figures->sold;
    row->returned = figures->returned;
    row->net_sold = report_net_sold(figures);
    row->on_hand = figures->on_hand;
    row->sellable = figures->sellable;
    row->average_on_hand = figures->average_on_hand;
    row->turnover = report_turnover(figures);
    if (row->net_sold > 0 && figures->daily_sales > 0) {
        row->cover_case = HOLDFAST__V1__REPORT_ROW__COVER_DAYS_OF_COVER;
        row->days_of_cover = report_days_of_cover(figures);
    }
    row->stock_out_rate = report_stock_out_rate(figures);
    row->ended_hold_units = figures->ended_hold_units;
    row->expired_units = figures->expired_units;
    row->expiry_rate = report_ratio((double)row->expired_units, (double)row->ended_hold_units);
    row->available = figures->available;
    row->incoming = figures->incoming;
    row->stock_levels = (uint64_t)figures->stock_levels;
    row->low_levels = (uint64_t)figures->low_levels;
    row->sold_out_levels = (uint64_t)figures->sold_out_levels;
    row->reorder = kind == REPORT_REORDER ? reply_advice(arena, figures) : NULL;
    row->accuracy = kind == REPORT_ACCURACY ? reply_accuracy(arena, figures) : NULL;
    return row;
}

static bool reply_rows(struct query_run *run, enum report_kind kind, const struct report_rows *rows,
                       Holdfast__V1__ReportRow ***messages, size_t *count)
{
    *count = rows->count;
    *messages = must_alloc(run->arena, (rows->count + 1) * sizeof(Holdfast__V1__ReportRow *));
    for (uint32_t i = 0; i < rows->count; i++) {
        const struct report_row *row = &rows->items[i];
        struct bytes id = report_key_id(&row->key);
        Holdfast__V1__ReportRow *message = reply_figures(run->arena, kind, &row->figures);
        struct item_record item;
        bool has_item = false;
        /* `id` is a count id in the accuracy report. In all other reports it is a SKU, whose item
         * record supplies the name. */
        if (kind != REPORT_ACCURACY &&
            !ledger_get_item(run->ledger, id, &item, &has_item, run->error)) {
            return false;
        }
        if (kind == REPORT_ACCURACY) {
            message->count_id = copy_text(run->arena, id);
        } else {
            message->sku = copy_text(run->arena, id);
        }
        if (has_item) {
            message->name = copy_text(run->arena, item.name);
        }
        message->warehouse = row->key.warehouse;
        size_t class_len = row->abc_class != 0 ? 1 : 0; /* one letter, or none */
        message->abc_class = copy_text(run->arena, bytes_of(&row->abc_class, class_len));
        (*messages)[i] = message;
    }
    return true;
}

/* ---- the reply ---- */

static void reply_days(struct arena *arena, const struct report *report,
                       Holdfast__V1__GetReportResponse *response)
{
    response->n_days = report->day_count;
    response->days = must_alloc(arena, (report->day_count + 1) * sizeof(Holdfast__V1__ReportDay *));
    for (uint32_t i = 0; i < report->day_count; i++) {
        Holdfast__V1__ReportDay *day = NEW_MESSAGE(arena, report_day);
        day->since = timestamp(arena, report->since_ms + i * SETTING_DAY_MS);
        day->sold = report->days[i].sold;
        day->returned = report->days[i].returned;
        day->expired_units = report->days[i].expired_units;
        response->days[i] = day;
    }
}

static void reply_classes(struct arena *arena, const struct report *report,
                          Holdfast__V1__GetReportResponse *response)
{
    static const char class_letters[] = "ABC";
    response->n_classes = REPORT_CLASSES;
    response->classes = must_alloc(arena, REPORT_CLASSES * sizeof(Holdfast__V1__ReportClass *));
    for (int i = 0; i < REPORT_CLASSES; i++) {
        Holdfast__V1__ReportClass *sum = NEW_MESSAGE(arena, report_class);
        sum->abc_class = copy_text(arena, bytes_of(&class_letters[i], 1));
        sum->skus = report->classes[i].skus;
        sum->net_sold = report->classes[i].net_sold;
        response->classes[i] = sum;
    }
}

static void reply_warehouses(struct arena *arena, const struct report_warehouses *warehouses,
                             Holdfast__V1__GetReportResponse *response)
{
    response->n_warehouse_totals = warehouses->count;
    response->warehouse_totals =
        must_alloc(arena, (warehouses->count + 1) * sizeof(Holdfast__V1__ReportRow *));
    for (uint32_t i = 0; i < warehouses->count; i++) {
        Holdfast__V1__ReportRow *row =
            reply_figures(arena, REPORT_STOCK, &warehouses->items[i].totals);
        row->warehouse = warehouses->items[i].warehouse;
        response->warehouse_totals[i] = row;
    }
}

static bool reply_report(struct query_run *run, const struct report_request *request,
                         const struct report *report)
{
    Holdfast__V1__GetReportResponse response = HOLDFAST__V1__GET_REPORT_RESPONSE__INIT;
    if (!reply_rows(run, request->kind, &report->page, &response.rows, &response.n_rows) ||
        !reply_rows(run, request->kind, &report->low_stock, &response.low_stock,
                    &response.n_low_stock)) {
        return false;
    }
    if (report->next_cursor.len > 0) {
        response.next_page_token =
            page_token_encode(run->arena, buffer_bytes(&report->next_cursor));
    }
    response.log_index = report->log_index;
    response.age = run->age;
    response.incomplete_until = timestamp(run->arena, report->incomplete_until_ms);
    response.since = timestamp(run->arena, report->since_ms);
    response.until = timestamp(run->arena, report->until_ms);
    response.by_occurred = report->by_occurred;
    response.row_count = report->row_count;
    response.totals = reply_figures(run->arena, request->kind, &report->totals);
    response.totals->warehouse = request->warehouse;
    reply_days(run->arena, report, &response);
    reply_warehouses(run->arena, &report->warehouses, &response);
    if (request->kind == REPORT_ABC) {
        reply_classes(run->arena, report, &response);
    }
    reply_pack(run->response, &response.base);
    return true;
}

/* ---- the movement report ---- */

static Holdfast__V1__ReportRow *reply_movements(struct arena *arena, uint32_t warehouse,
                                                const struct movement_summary *summary)
{
    Holdfast__V1__ReportRow *row = NEW_MESSAGE(arena, report_row);
    Holdfast__V1__MovementSummary *message = NEW_MESSAGE(arena, movement_summary);
    message->opening = summary->opening;
#define X(name) message->name = summary->changes[CAUSE_##name];
    MOVEMENT_CAUSES(X)
#undef X
    message->closing = summary->closing;
    message->lost_in_transit = summary->lost_in_transit;
    message->late_added = summary->late_added;
    message->late_removed = summary->late_removed;
    message->estimated_levels = summary->estimated_levels;
    message->provisional_levels = summary->provisional_levels;
    message->n_reasons = summary->reason_count;
    message->reasons =
        must_alloc(arena, (summary->reason_count + 1) * sizeof(Holdfast__V1__ReasonUnits *));
    for (uint32_t i = 0; i < summary->reason_count; i++) {
        Holdfast__V1__ReasonUnits *units = NEW_MESSAGE(arena, reason_units);
        units->reason = copy_text(arena, buffer_bytes(&summary->reasons[i].reason));
        units->added = summary->reasons[i].added;
        units->removed = summary->reasons[i].removed;
        message->reasons[i] = units;
    }
    row->warehouse = warehouse;
    row->movements = message;
    return row;
}

static bool reply_movement_rows(struct query_run *run, const struct movement_report *report,
                                Holdfast__V1__GetReportResponse *response)
{
    response->n_rows = report->count;
    response->rows =
        must_alloc(run->arena, (report->count + 1) * sizeof(Holdfast__V1__ReportRow *));
    for (uint32_t i = 0; i < report->count; i++) {
        const struct movement_row *row = &report->rows[i];
        const struct bytes sku = report_key_id(&row->key);
        Holdfast__V1__ReportRow *message =
            reply_movements(run->arena, row->key.warehouse, &row->summary);
        struct item_record item;
        bool has_item;
        response->rows[i] = message;
        if (i > 0 && bytes_equal(sku, report_key_id(&report->rows[i - 1].key))) {
            message->sku = response->rows[i - 1]->sku;
            message->name = response->rows[i - 1]->name;
            continue;
        }
        if (!ledger_get_item(run->ledger, sku, &item, &has_item, run->error)) {
            return false;
        }
        message->sku = copy_text(run->arena, sku);
        if (has_item) {
            message->name = copy_text(run->arena, item.name);
        }
    }
    return true;
}

static bool reply_movement_report(struct query_run *run, const struct report_request *request,
                                  const struct movement_report *report)
{
    Holdfast__V1__GetReportResponse response = HOLDFAST__V1__GET_REPORT_RESPONSE__INIT;
    if (!reply_movement_rows(run, report, &response)) {
        return false;
    }
    if (report->next_cursor.len > 0) {
        response.next_page_token =
            page_token_encode(run->arena, buffer_bytes(&report->next_cursor));
    }
    if (request->totals_only) {
        response.totals = reply_movements(run->arena, request->warehouse, &report->totals);
        response.row_count = report->row_count;
    }
    response.log_index = report->log_index;
    response.is_final = report->is_final;
    response.final_at = timestamp(run->arena, report->final_ms);
    response.age = run->age;
    response.since = timestamp(run->arena, report->since_ms);
    response.until = timestamp(run->arena, report->until_ms);
    response.by_occurred = request->by_occurred;
    reply_pack(run->response, &response.base);
    return true;
}

/* Returns a time before which nothing can be booked that the state lacks. An idle cluster writes no
 * entries, so the time of the last one is not enough. A stale state may lack any later entry. */
static int64_t state_time_ms(const struct query_run *run)
{
    int64_t last_entry_ms = ledger_time_ms(run->ledger);
    int64_t settled_ms = run->age == nullptr ? run->now_ms - LONGEST_COMMIT_MS : 0;
    return last_entry_ms > settled_ms ? last_entry_ms : settled_ms;
}

static bool run_movement_report(struct query_run *run, struct report_request *request)
{
    struct movement_report report;
    request->log_index = run->applied_index;
    request->state_ms = state_time_ms(run);
    bool ok = ledger_report_movements(run->ledger, request, run->breaks, &report, run->error) &&
              reply_movement_report(run, request, &report);
    if (report.purged_until_ms != 0) {
        query_refuse_purged(run, report.purged_until_ms);
    }
    movement_report_free(&report);
    return ok;
}

/* ---- the request ---- */

int64_t query_duration_ms(const Google__Protobuf__Duration *duration)
{
    int64_t ms = 0;
    struct error error;
    bool is_valid = duration == NULL ||
                    proto_duration_from(duration->seconds, duration->nanos, "", &ms, &error);
    assert(is_valid);
    (void)is_valid;
    return ms;
}

struct report_request query_report_request(const Holdfast__V1__GetReportRequest *message,
                                           struct arena *arena)
{
    return (struct report_request){
        .kind = (enum report_kind)message->kind,
        .warehouse = message->warehouse,
        .sku_prefix = bytes_of_string(message->sku_prefix),
        .since_ms = query_time_ms(message->since),
        .until_ms = query_time_ms(message->until),
        .max_rows = (uint32_t)message->max_rows,
        .cursor = page_token_decode(arena, message->page_token),
        .ascending = message->ascending,
        .abc_class = message->abc_class[0],
        .lead_time_ms = query_duration_ms(message->lead_time),
        .service_level = message->service_level,
        .keep_safety_stock = message->keep_safety_stock,
        .totals_only = message->totals_only,
        .by_occurred = message->by_occurred,
        .cut_off_ms = query_duration_ms(message->cut_off),
    };
}

uint64_t query_report_min_index(const Holdfast__V1__GetReportRequest *message, struct arena *arena)
{
    if ((int)message->kind != REPORT_MOVEMENTS) {
        return 0;
    }
    const struct report_request request = query_report_request(message, arena);
    return movement_report_min_index(&request);
}

bool query_run_get_report(struct query_run *run, const void *decoded)
{
    struct report_source unshared = {0};
    struct report_source *source = run->report != NULL ? run->report : &unshared;
    struct report_request request = query_report_request(decoded, run->arena);
    const struct report_result *result = source->cached;
    request.now_ms = run->now_ms;
    if (request.kind == REPORT_MOVEMENTS) {
        return run_movement_report(run, &request);
    }
    if (result == NULL) {
        request.log_index = run->applied_index;
        request.row_bytes = source->row_bytes;
        request.work_bytes = source->work_bytes;
        /* A summary accepts a cached result. Compute the most rows that such a request
         * may ask for, so that the cached result can serve later requests with any max_rows. */
        struct report_request scan = request;
        if (query_report_is_summary(decoded)) {
            scan.max_rows = LIMIT_SUMMARY_ROWS;
        }
        source->computed = report_compute(run->ledger, &scan, run->breaks, run->error);
        result = source->computed;
    }
    if (result == NULL) {
        return false;
    }
    struct report report;
    report_result_page(result, &request, &report);
    source->has_next_page = report.next_cursor.len > 0;
    struct report_request next = request;
    next.cursor = bytes_of(report.next_cursor.data, report.next_cursor.len);
    source->is_exhausted = !source->has_next_page || !report_result_has_page(result, &next);
    bool ok = reply_report(run, &request, &report);
    report_free(&report);
    report_result_free(unshared.computed);
    return ok;
}
