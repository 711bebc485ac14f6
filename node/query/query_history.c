/*
 * query_history.c - ListHistory, TraceLot, SumHistory and ListPastStock.
 *
 * SumHistory and ListPastStock can read many records, so they run in the thread pool on a frozen
 * view of the state (view_query.h).
 */
#include <stdlib.h>
#include <time.h>

#include "ledger/lot_queries.h"
#include "query_page.h"
#include "requests/proto_time.h"
#include "requests/reply.h"

/* ---- ListHistory ---- */

/* A page of history rows. The row of a transfer needs a lookup of the transfer's other
 * warehouse, and no lookup is allowed while the ledger is visiting records. The rows are
 * therefore collected first, and encoded after the search. */
struct changes {
    struct page page;
    Holdfast__V1__HistoryRow **rows;
    uint32_t transfers;              /* number of rows that need that lookup */
    Holdfast__V1__HistoryRow__Op op; /* the only one to list; 0 for all */
};

/* Adds a row to the page, unless the caller may not see it. Like all visitors in this file, it
 * returns true to continue the search and false to end it. */
static bool visit_change(void *context, struct bytes sku, uint32_t warehouse,
                         const struct history_record *row, struct bytes cursor)
{
    struct changes *changes = context;
    struct page *page = &changes->page;
    bool is_other_op = changes->op != 0 && changes->op != (Holdfast__V1__HistoryRow__Op)row->op;
    if (is_other_op || !query_shows(page->run, sku, warehouse)) {
        return true;
    }
    /* Limit the lookups for one page, by shrinking the page so that it ends with this row. */
    if (changes->transfers == LIMIT_PAGE_TRANSFERS && page->rows < page->size) {
        page->size = page->rows + 1; /* the current row still fits */
    }
    if (!page_add_row(page, cursor)) {
        return false;
    }
    Holdfast__V1__HistoryRow *change = reply_change(page->run->arena, sku, warehouse, row);
    if (reply_lacks_other_end(change)) {
        changes->transfers++;
    }
    changes->rows[page->rows - 1] = change;
    return true;
}

static bool pack_changes(const struct changes *changes)
{
    struct query_run *run = changes->page.run;
    for (uint32_t i = 0; i < changes->page.rows; i++) {
        Holdfast__V1__HistoryRow *row = changes->rows[i];
        if (!reply_add_other_end(run->ledger, bytes_of_string(row->sku), row->warehouse, row,
                                 run->error)) {
            return false;
        }
        reply_pack_field(run->response, ROWS_AFTER_VERDICT_FIELD, &row->base);
    }
    return true;
}

static bool find_changes(struct changes *changes, const struct ledger_history_filter *filter,
                         struct bytes cursor, struct buffer *resume_cursor)
{
    struct query_run *run = changes->page.run;
    changes->rows = memory_alloc(changes->page.size * sizeof(Holdfast__V1__HistoryRow *));
    bool found = ledger_find_changes(run->ledger, filter, cursor, visit_change, changes,
                                     resume_cursor, run->error) &&
                 pack_changes(changes);
    free((void *)changes->rows);
    return found;
}

/* Sets *verdict according to whether the filter's stock level and order exist. Sets *since_ms to
 * the earliest time that a matching row can have. Returns false on a storage error. */
static bool check_filter_exists(struct query_run *run, const struct ledger_history_filter *filter,
                                Holdfast__V1__Verdict *verdict, int64_t *since_ms)
{
    struct stock_record stock;
    struct order_record order;
    bool found = true;
    *verdict = HOLDFAST__V1__VERDICT__OK;
    *since_ms = filter->since_ms;
    if (filter->sku.len > 0) {
        if (!ledger_get_stock(run->ledger, filter->sku, filter->warehouse, &stock, &found,
                              run->error)) {
            return false;
        }
        if (!found) {
            *verdict = HOLDFAST__V1__VERDICT__SKU_NOT_FOUND;
        }
    }
    if (found && filter->order_id.len > 0) {
        if (!ledger_get_order(run->ledger, filter->order_id, &order, &found, run->error)) {
            return false;
        }
        if (!found) {
            *verdict = HOLDFAST__V1__VERDICT__ORDER_NOT_FOUND;
        }
        /* An order has no history from before its creation. */
        if (order.created_ms > *since_ms) {
            *since_ms = order.created_ms;
        }
    }
    return true;
}

/* With a SKU, warehouse 0 means warehouse 1, so there is nothing to narrow. */
static uint32_t searched_warehouse(const struct query_run *run, const char *sku, uint32_t warehouse)
{
    return sku[0] != '\0' ? warehouse : query_levels(run, "", warehouse).warehouse;
}

bool query_run_list_history(struct query_run *run, const void *decoded)
{
    const Holdfast__V1__ListHistoryRequest *request = decoded;
    Holdfast__V1__ListHistoryResponse response = HOLDFAST__V1__LIST_HISTORY_RESPONSE__INIT;
    struct changes changes = {.page = page_of(run, request->page_size), .op = request->op};
    struct bytes cursor = page_token_decode(run->arena, request->page_token);
    struct buffer resume_cursor = {0};
    Google__Protobuf__Timestamp incomplete;
    int64_t since_ms;
    const struct ledger_history_filter filter = {
        .sku = bytes_of_string(request->sku),
        .warehouse = searched_warehouse(run, request->sku, request->warehouse),
        .by_level = request->by_stock_level,
        .sku_prefix = query_levels(run, request->sku_prefix, request->warehouse).sku_prefix,
        .after_index = request->after_log_index,
        .levels = page_level_set(run, request->keys, request->n_keys),
        .order_id = bytes_of_string(request->order_id),
        .actor = bytes_of_string(request->actor),
        .since_ms = query_time_ms(request->since),
        .until_ms = query_time_ms(request->until),
        .newest_first = request->newest_first,
    };
    if (!check_filter_exists(run, &filter, &response.verdict, &since_ms) ||
        (response.verdict == HOLDFAST__V1__VERDICT__OK &&
         !find_changes(&changes, &filter, cursor, &resume_cursor))) {
        buffer_free(&resume_cursor);
        return false;
    }
    bool is_by_stock = filter.sku.len > 0 || filter.by_level;
    response.incomplete_until =
        proto_time_to(&incomplete, ledger_incomplete_until_ms(run->ledger, is_by_stock, since_ms));
    PAGE_ANSWER(&changes.page, &resume_cursor, &response);
    return true;
}

/* ---- TraceLot ---- */

static bool trace_lot(struct changes *changes, const struct lot_filter *filter, struct bytes cursor,
                      struct buffer *resume_cursor)
{
    struct query_run *run = changes->page.run;
    changes->rows = memory_alloc(changes->page.size * sizeof(Holdfast__V1__HistoryRow *));
    bool ok = ledger_trace_lot(run->ledger, filter, cursor, visit_change, changes, resume_cursor,
                               run->error) &&
              pack_changes(changes);
    free((void *)changes->rows);
    return ok;
}

bool query_run_trace_lot(struct query_run *run, const void *decoded)
{
    const Holdfast__V1__TraceLotRequest *request = decoded;
    Holdfast__V1__TraceLotResponse response = HOLDFAST__V1__TRACE_LOT_RESPONSE__INIT;
    struct lot_filter filter = {.sku = bytes_of_string(request->sku),
                                .warehouse = request->warehouse,
                                .lot = bytes_of_string(request->lot)};
    struct changes changes = {.page = page_of(run, request->page_size)};
    struct bytes cursor = page_token_decode(run->arena, request->page_token);
    struct buffer resume_cursor = {0};
    Google__Protobuf__Timestamp incomplete;
    struct lot_record lot;
    bool found;
    if (run->scoped_caller != NULL) {
        caller_narrow(run->scoped_caller, NEED_READ, &filter.sku_prefix, &filter.warehouse);
    }
    if (!ledger_get_lot(run->ledger, filter.sku, filter.lot, &lot, &found, run->error) ||
        (found && !trace_lot(&changes, &filter, cursor, &resume_cursor))) {
        buffer_free(&resume_cursor);
        return false;
    }
    response.verdict = found ? HOLDFAST__V1__VERDICT__OK : HOLDFAST__V1__VERDICT__LOT_NOT_FOUND;
    response.incomplete_until =
        proto_time_to(&incomplete, ledger_incomplete_until_ms(run->ledger, true, 0));
    PAGE_ANSWER(&changes.page, &resume_cursor, &response);
    return true;
}

/* ---- SumHistory ---- */

static bool visit_sums(void *context, struct bytes sku, uint32_t warehouse,
                       const struct ledger_kind_sum kinds[HISTORY_KINDS], struct bytes cursor)
{
    struct page *page = context;
    if (!query_shows(page->run, sku, warehouse)) {
        return true;
    }
    if (!page_add_row(page, cursor)) {
        return false;
    }
    reply_pack_field(page->run->response, ROWS_AFTER_VERDICT_FIELD,
                     &reply_sums(page->run->arena, sku, warehouse, kinds)->base);
    return true;
}

bool query_run_sum_history(struct query_run *run, const void *decoded)
{
    const Holdfast__V1__SumHistoryRequest *request = decoded;
    Holdfast__V1__SumHistoryResponse response = HOLDFAST__V1__SUM_HISTORY_RESPONSE__INIT;
    struct page page = page_of(run, request->page_size);
    struct bytes cursor = page_token_decode(run->arena, request->page_token);
    struct buffer resume_cursor = {0};
    Google__Protobuf__Timestamp incomplete;
    int64_t since_ms;
    const struct ledger_history_filter filter = {
        .sku = bytes_of_string(request->sku),
        .warehouse = searched_warehouse(run, request->sku, request->warehouse),
        .actor = bytes_of_string(request->actor),
        .since_ms = query_time_ms(request->since),
        .until_ms = query_time_ms(request->until),
    };
    if (!check_filter_exists(run, &filter, &response.verdict, &since_ms) ||
        !ledger_sum_changes(run->ledger, &filter, cursor, run->breaks, visit_sums, &page,
                            &resume_cursor, run->error)) {
        buffer_free(&resume_cursor);
        return false;
    }
    response.incomplete_until =
        proto_time_to(&incomplete, ledger_incomplete_until_ms(run->ledger, true, since_ms));
    PAGE_ANSWER(&page, &resume_cursor, &response);
    return true;
}

/* ---- ListPastStock ---- */

static void pack_past_stock(struct query_run *run, struct bytes sku, uint32_t warehouse,
                            const struct ledger_past_stock *stock)
{
    reply_pack_field(run->response, ROWS_FIELD,
                     &reply_past_stock(run->arena, sku, warehouse, stock)->base);
}

static bool visit_key(void *context, struct bytes sku, uint32_t warehouse,
                      const struct ledger_past_stock *stock, struct bytes)
{
    pack_past_stock(context, sku, warehouse, stock);
    return true;
}

static bool visit_past_stock(void *context, struct bytes sku, uint32_t warehouse,
                             const struct ledger_past_stock *stock, struct bytes cursor)
{
    struct page *page = context;
    if (!query_shows(page->run, sku, warehouse)) {
        return true;
    }
    if (!page_add_row(page, cursor)) {
        return false;
    }
    pack_past_stock(page->run, sku, warehouse, stock);
    return true;
}

/* Encodes the past state of each stock level that is listed in request->keys. The result is not
 * paged. */
static bool list_keys(struct query_run *run, const Holdfast__V1__ListPastStockRequest *request,
                      int64_t at_ms)
{
    struct ledger_line *keys = memory_alloc(request->n_keys * sizeof *keys);
    for (size_t i = 0; i < request->n_keys; i++) {
        keys[i] = (struct ledger_line){.sku = bytes_of_string(request->keys[i]->sku),
                                       .warehouse = request->keys[i]->warehouse};
    }
    bool listed = ledger_get_past_stocks(run->ledger, at_ms, keys, (uint32_t)request->n_keys,
                                         visit_key, run, run->error);
    free(keys);
    return listed;
}

bool query_refuse_purged(const struct query_run *run, int64_t until_ms)
{
    char text[32] = "";
    /* The message reports the first whole second after the purged period. */
    time_t seconds = (time_t)(until_ms / 1000 + 1);
    struct tm utc;
    strftime(text, sizeof text, "%Y-%m-%dT%H:%M:%SZ", gmtime_r(&seconds, &utc));
    return error_refuse(
        run->error, ERROR_ARGUMENT,
        "the history for that time has been purged. The earliest available time is %s", text);
}

bool query_run_list_past_stock(struct query_run *run, const void *decoded)
{
    const Holdfast__V1__ListPastStockRequest *request = decoded;
    Holdfast__V1__ListPastStockResponse response = HOLDFAST__V1__LIST_PAST_STOCK_RESPONSE__INIT;
    struct page page = page_of(run, request->page_size);
    struct bytes cursor = page_token_decode(run->arena, request->page_token);
    struct buffer resume_cursor = {0};
    int64_t at_ms = query_time_ms(request->at);
    int64_t incomplete_ms = ledger_incomplete_until_ms(run->ledger, true, at_ms);
    /* If the history for at_ms has been purged, incomplete_ms is the end of the purged period. */
    if (incomplete_ms != 0) {
        return query_refuse_purged(run, incomplete_ms);
    }
    bool listed = request->n_keys > 0
                      ? list_keys(run, request, at_ms)
                      : ledger_list_past_stock(run->ledger, at_ms, query_levels(run, "", 0), cursor,
                                               visit_past_stock, &page, &resume_cursor, run->error);
    if (listed) {
        PAGE_ANSWER(&page, &resume_cursor, &response);
    }
    buffer_free(&resume_cursor);
    return listed;
}
