/*
 * query_lists.c - the paged lists of stock levels, orders, pending adjustments, warehouses,
 * transfers and counts.
 */
#include "query_page.h"
#include "requests/reply.h"

/* Moves past a record without adding a row. Returns false and ends the page if LIMIT_PAGE_RECORDS
 * records have been examined. */
static bool page_skip_record(struct page *page, struct bytes cursor)
{
    page->has_more = page->records >= LIMIT_PAGE_RECORDS;
    if (page->has_more) {
        page->next_token = page_token_encode(page->run->arena, cursor);
    }
    return !page->has_more;
}

/* Applies the filters of ListStock. Retired stock levels are left out, unless the request asks for
 * them or lists the overcommitted ones. */
static bool matches_filters(const struct page *page, uint32_t warehouse,
                            const struct stock_record *stock)
{
    if (page->warehouse != 0 && page->warehouse != warehouse) {
        return false;
    }
    if (page->overcommitted_only && stock_overcommitted(stock) == 0) {
        return false;
    }
    if (!page->overcommitted_only && stock->retired && !page->retired_too) {
        return false;
    }
    return !page->low_only || stock_available_if_enabled(stock) <= stock->low_stock_threshold;
}

static bool visit_stock(void *context, struct bytes sku, uint32_t warehouse,
                        const struct stock_record *stock, struct bytes cursor)
{
    struct page *page = context;
    page->records++;
    if (!matches_filters(page, warehouse, stock)) {
        return page_skip_record(page, cursor);
    }
    if (!page_add_row(page, cursor)) {
        return false;
    }
    reply_pack_field(page->run->response, ROWS_FIELD,
                     &reply_stock(page->run->arena, sku, warehouse, stock)->base);
    return true;
}

static bool visit_adjustment(void *context, uint64_t number,
                             const struct adjustment_record *adjustment, struct bytes cursor)
{
    struct page *page = context;
    if (!page_add_row(page, cursor)) {
        return false;
    }
    reply_pack_field(page->run->response, ROWS_FIELD,
                     &reply_adjustment(page->run->arena, number, adjustment)->base);
    return true;
}

static bool visit_warehouse(void *context, uint32_t number,
                            const struct warehouse_record *warehouse, struct bytes cursor)
{
    struct page *page = context;
    if (!page_add_row(page, cursor)) {
        return false;
    }
    reply_pack_field(page->run->response, ROWS_FIELD,
                     &reply_warehouse(page->run->arena, number, warehouse)->base);
    return true;
}

static bool visit_transfer(void *context, struct bytes id, const struct transfer_record *transfer,
                           struct bytes cursor)
{
    struct page *page = context;
    if (!page_add_row(page, cursor)) {
        return false;
    }
    reply_pack_field(page->run->response, ROWS_FIELD,
                     &reply_transfer(page->run->arena, id, transfer, false)->base);
    page->records += transfer->line_count; /* every line had to be read */
    return page->records < LIMIT_PAGE_RECORDS || page_skip_record(page, cursor);
}

bool query_run_list_stock(struct query_run *run, const void *decoded)
{
    const Holdfast__V1__ListStockRequest *request = decoded;
    struct page page = page_of(run, request->page_size);
    struct bytes cursor = page_token_decode(run->arena, request->page_token);
    page.low_only = request->low_stock_only;
    page.overcommitted_only = request->overcommitted_only;
    page.retired_too = request->retired_too;
    page.warehouse = request->warehouse;
    if (!ledger_list_warehouse_stock(run->ledger, bytes_of_string(request->sku_prefix),
                                     page.warehouse, cursor, visit_stock, &page, run->error)) {
        return false;
    }
    Holdfast__V1__ListStockResponse response = HOLDFAST__V1__LIST_STOCK_RESPONSE__INIT;
    PAGE_ANSWER(&page, NULL, &response);
    return true;
}

static bool visit_order(void *context, struct bytes order_id, const struct order_record *order,
                        struct bytes cursor)
{
    struct page *page = context;
    if (!page_add_row(page, cursor)) {
        return false;
    }
    reply_pack_field(page->run->response, ROWS_FIELD,
                     &reply_order(page->run->arena, order_id, order)->base);
    return true;
}

bool query_run_list_orders(struct query_run *run, const void *decoded)
{
    const Holdfast__V1__ListOrdersRequest *request = decoded;
    struct ledger_order_filter filter = {
        .state = (enum order_state)request->state,
        .sku = bytes_of_string(request->sku),
        .warehouse = request->warehouse,
        .confirmed_only = request->confirmed_only,
        .expires_before_ms = query_time_ms(request->expires_before),
    };
    struct page page = page_of(run, request->page_size);
    struct bytes cursor = page_token_decode(run->arena, request->page_token);
    struct buffer resume_cursor = {0};
    bool ok = ledger_list_orders(run->ledger, &filter, cursor, visit_order, &page, &resume_cursor,
                                 run->error);
    if (ok) {
        Holdfast__V1__ListOrdersResponse response = HOLDFAST__V1__LIST_ORDERS_RESPONSE__INIT;
        PAGE_ANSWER(&page, &resume_cursor, &response);
    }
    buffer_free(&resume_cursor);
    return ok;
}

bool query_run_list_waiting_adjustments(struct query_run *run, const void *decoded)
{
    const Holdfast__V1__ListWaitingAdjustmentsRequest *request = decoded;
    struct page page = page_of(run, request->page_size);
    struct bytes cursor = page_token_decode(run->arena, request->page_token);
    if (!ledger_list_adjustments(run->ledger, cursor, visit_adjustment, &page, run->error)) {
        return false;
    }
    Holdfast__V1__ListWaitingAdjustmentsResponse response =
        HOLDFAST__V1__LIST_WAITING_ADJUSTMENTS_RESPONSE__INIT;
    PAGE_ANSWER(&page, NULL, &response);
    return true;
}

bool query_run_list_warehouses(struct query_run *run, const void *decoded)
{
    const Holdfast__V1__ListWarehousesRequest *request = decoded;
    struct page page = page_of(run, request->page_size);
    struct bytes cursor = page_token_decode(run->arena, request->page_token);
    if (!ledger_list_warehouses(run->ledger, cursor, visit_warehouse, &page, run->error)) {
        return false;
    }
    Holdfast__V1__ListWarehousesResponse response = HOLDFAST__V1__LIST_WAREHOUSES_RESPONSE__INIT;
    PAGE_ANSWER(&page, NULL, &response);
    return true;
}

bool query_run_list_transfers(struct query_run *run, const void *decoded)
{
    const Holdfast__V1__ListTransfersRequest *request = decoded;
    struct page page = page_of(run, request->page_size);
    struct bytes cursor = page_token_decode(run->arena, request->page_token);
    if (!ledger_list_transfers(run->ledger, request->closed, cursor, visit_transfer, &page,
                               run->error)) {
        return false;
    }
    Holdfast__V1__ListTransfersResponse response = HOLDFAST__V1__LIST_TRANSFERS_RESPONSE__INIT;
    PAGE_ANSWER(&page, NULL, &response);
    return true;
}

static bool visit_count(void *context, struct bytes id, const struct count_record *count,
                        struct bytes cursor)
{
    struct page *page = context;
    if (!page_add_row(page, cursor)) {
        return false;
    }
    reply_pack_field(page->run->response, ROWS_FIELD,
                     &reply_count(page->run->arena, id, count)->base);
    return true;
}

bool query_run_list_counts(struct query_run *run, const void *decoded)
{
    const Holdfast__V1__ListCountsRequest *request = decoded;
    struct page page = page_of(run, request->page_size);
    struct bytes cursor = page_token_decode(run->arena, request->page_token);
    if (!ledger_list_counts(run->ledger, cursor, visit_count, &page, run->error)) {
        return false;
    }
    Holdfast__V1__ListCountsResponse response = HOLDFAST__V1__LIST_COUNTS_RESPONSE__INIT;
    PAGE_ANSWER(&page, NULL, &response);
    return true;
}

static bool visit_counted(void *context, const struct ledger_counted *line, struct bytes cursor)
{
    struct page *page = context;
    if (!page_add_row(page, cursor)) {
        return false;
    }
    reply_pack_field(page->run->response, ROWS_AFTER_VERDICT_FIELD,
                     &reply_counted(page->run->arena, line)->base);
    return true;
}

bool query_run_list_count_lines(struct query_run *run, const void *decoded)
{
    const Holdfast__V1__ListCountLinesRequest *request = decoded;
    Holdfast__V1__ListCountLinesResponse response = HOLDFAST__V1__LIST_COUNT_LINES_RESPONSE__INIT;
    struct page page = page_of(run, request->page_size);
    struct bytes cursor = page_token_decode(run->arena, request->page_token);
    struct bytes id = bytes_of_string(request->count_id);
    struct buffer resume_cursor = {0};
    struct count_record count;
    bool found;
    bool ok = ledger_get_count(run->ledger, id, &count, &found, run->error) &&
              ledger_list_count_lines(run->ledger, id, (enum ledger_count_lines)request->which,
                                      cursor, visit_counted, &page, &resume_cursor, run->error);
    if (ok) {
        response.verdict = found ? HOLDFAST__V1__VERDICT__OK : HOLDFAST__V1__VERDICT__COUNT_CLOSED;
        PAGE_ANSWER(&page, &resume_cursor, &response);
    }
    buffer_free(&resume_cursor);
    return ok;
}
