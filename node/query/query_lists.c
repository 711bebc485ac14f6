/*
 * query_lists.c - the paged lists of stock levels, orders, pending adjustments, warehouses,
 * transfers and counts. A scoped caller is one whose permissions cover only some SKUs or
 * warehouses. It gets only the rows that it could also read one by one. The ledger calls a visit_
 * function for each record. That function returns true to continue the list and false to stop it.
 */
#include <string.h>

#include "access/scope.h"
#include "ledger/count_scan.h"
#include "ledger/lot_queries.h"
#include "query_page.h"
#include "requests/reply_parts.h"

/* A page of a list that can be paused. For some rows, deciding whether the caller may see them
 * requires reading other records, which a visitor must not do. The visitor therefore stops the
 * list at such a row (pause_at). The query then does the check, and continues the list from
 * `cursor` (resume). */
struct paused_page {
    struct page page;
    const ProtobufCMessage *row; /* NULL unless the list was stopped for this row */
    const char *document_id;
    struct bytes cursor;
};

/* Stopping and continuing a list costs about as much as examining this many records. */
enum { RECORDS_PER_PAUSE = 100 };

static bool pause_at(struct paused_page *paused, const ProtobufCMessage *row,
                     const char *document_id, struct bytes cursor)
{
    paused->page.records += RECORDS_PER_PAUSE;
    paused->row = row;
    paused->document_id = document_id;
    paused->cursor = bytes_of(copy_text(paused->page.run->arena, cursor), cursor.len);
    return false;
}

/* Adds or skips the row at which the list was stopped. Returns true if the list continues. */
static bool resume(struct paused_page *paused, bool is_shown)
{
    const ProtobufCMessage *row = paused->row;
    paused->row = NULL;
    /* page_skip_record is called even if the row was added. It ends the page if too many records
     * have been examined. */
    return (!is_shown || page_pack_row(&paused->page, row, paused->cursor)) &&
           page_skip_record(&paused->page, paused->cursor);
}

/* Reads the record with this id, and adds it to the page if it exists. Returns false on error. */
typedef bool read_by_id(struct page *page, struct bytes id, struct bytes cursor);

/* Lists the records of the request's ids. The cursor is a marker, and the number of ids read. */
static bool list_by_ids(struct page *page, char *const *ids, size_t count, struct bytes cursor,
                        read_by_id *read)
{
    constexpr uint8_t marker = 0xFF;
    static_assert(LIMIT_PAGE_ROWS <= UINT16_MAX);
    const bool has_format = cursor.len == 3 && cursor.data[0] == marker;
    size_t done = has_format ? (size_t)cursor.data[1] << 8 | cursor.data[2] : 0;
    if ((cursor.len != 0 && !has_format) || done > count) {
        return error_refuse(page->run->error, ERROR_ARGUMENT,
                            "invalid page token for these ids; omit it to start from the first");
    }
    while (done < count && !page->has_more) {
        const struct bytes id = bytes_of_string(ids[done++]);
        const uint8_t next[] = {marker, (uint8_t)(done >> 8), (uint8_t)done};
        if (!read(page, id, bytes_of(next, sizeof next))) {
            return false;
        }
    }
    return true;
}

/* Applies the filters of ListStock. Retired stock levels are left out, unless the request asks for
 * them or lists the overcommitted ones. */
static bool matches_filters(const struct page *page, const struct stock_record *stock)
{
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
    if (!matches_filters(page, stock) || !query_shows(page->run, sku, warehouse)) {
        return true;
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
    struct paused_page *paused = context;
    struct page *page = &paused->page;
    Holdfast__V1__WaitingAdjustment *row = reply_adjustment(page->run->arena, number, adjustment);
    if (query_shows(page->run, adjustment->sku, adjustment->warehouse)) {
        return page_pack_row(page, &row->base, cursor);
    }
    /* The caller has no read access to the adjusted stock level, but might still need the row.
     * Receiving a transfer can need approval because it changes the stock at the source. The staff
     * of the destination must see that row to approve it, but must not learn the source's
     * quantity. */
    row->on_hand = 0;
    /* If the adjustment refers to an existing transfer, pause so that check_waiting_transfer can
     * decide. Otherwise skip the row. A pending ShipTransfer has not created its transfer yet,
     * so any transfer with that id is unrelated. */
    bool has_transfer = row->transfer_id[0] != '\0' &&
                        strcmp(row->command, ledger_command_row(LEDGER_SHIP_TRANSFER)->name) != 0;
    return !has_transfer || pause_at(paused, &row->base, row->transfer_id, cursor);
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

struct transfer_page {
    struct page page;
    bool with_lines;
    bool closed;
};

/* A line that is sent costs about as much as examining this many records. */
enum { RECORDS_PER_SENT_LINE = 4 };

static bool visit_transfer(void *context, struct bytes id, const struct transfer_record *transfer,
                           struct bytes cursor)
{
    struct transfer_page *list = context;
    struct page *page = &list->page;
    const struct caller *caller = page->run->scoped_caller;
    if ((caller == NULL || scope_shows_transfer(caller, transfer)) &&
        !page_pack_row(page,
                       &reply_transfer(page->run->arena, id, transfer, list->with_lines)->base,
                       cursor)) {
        return false;
    }
    /* Every line had to be read. */
    page->records += transfer->line_count * (list->with_lines ? RECORDS_PER_SENT_LINE : 1);
    for (uint32_t i = 0; i < transfer->line_count; i++) {
        page->records += lot_list_page_cost(transfer->lines[i].lots);
    }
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
    const struct ledger_level_filter filter =
        query_levels(run, request->sku_prefix, request->warehouse);
    uint32_t record_budget = LIMIT_PAGE_RECORDS;
    struct buffer resume_cursor = {0};
    bool ok = ledger_find_stock(run->ledger, filter, cursor, &record_budget, visit_stock, &page,
                                &resume_cursor, run->error);
    if (ok) {
        Holdfast__V1__ListStockResponse response = HOLDFAST__V1__LIST_STOCK_RESPONSE__INIT;
        PAGE_ANSWER(&page, &resume_cursor, &response);
    }
    buffer_free(&resume_cursor);
    return ok;
}

static bool visit_order(void *context, struct bytes order_id, const struct order_record *order,
                        struct bytes cursor)
{
    struct page *page = context;
    if (page->run->scoped_caller != NULL && !scope_shows_order(page->run->scoped_caller, order)) {
        return true;
    }
    if (!page_add_row(page, cursor)) {
        return false;
    }
    reply_pack_field(page->run->response, ROWS_FIELD,
                     &reply_order(page->run->arena, order_id, order)->base);
    return true;
}

static bool read_order(struct page *page, struct bytes id, struct bytes cursor)
{
    struct order_record order;
    bool found;
    if (!ledger_get_order(page->run->ledger, id, &order, &found, page->run->error)) {
        return false;
    }
    /* Each id is already authorized. Unlike visit_order, that admits an order without lines. */
    if (found && page_pack_row(page, &reply_order(page->run->arena, id, &order)->base, cursor)) {
        for (uint32_t i = 0; i < order.line_count; i++) {
            page->records += 1 + lot_list_page_cost(order.lines[i].lots);
        }
        page_skip_record(page, cursor);
    }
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
        .recently_closed = request->recently_closed,
        .expires_before_ms = query_time_ms(request->expires_before),
    };
    struct page page = page_of(run, request->page_size);
    struct bytes cursor = page_token_decode(run->arena, request->page_token);
    struct buffer resume_cursor = {0};
    bool ok = request->n_order_ids > 0
                  ? list_by_ids(&page, request->order_ids, request->n_order_ids, cursor, read_order)
                  : ledger_list_orders(run->ledger, &filter, cursor, visit_order, &page,
                                       &resume_cursor, run->error);
    if (ok) {
        Holdfast__V1__ListOrdersResponse response = HOLDFAST__V1__LIST_ORDERS_RESPONSE__INIT;
        PAGE_ANSWER(&page, &resume_cursor, &response);
    }
    buffer_free(&resume_cursor);
    return ok;
}

static bool transfer_has_level(const struct transfer_record *transfer, struct bytes sku,
                               uint32_t warehouse)
{
    for (uint32_t i = 0; i < transfer->line_count; i++) {
        const struct transfer_line *line = &transfer->lines[i];
        bool is_source = !transfer->from_outside && line->warehouse == warehouse;
        if ((is_source || transfer->to_warehouse == warehouse) && bytes_equal(line->sku, sku)) {
            return true;
        }
    }
    return false;
}

/* Decides whether to show the pending adjustment at which the list was stopped. It is shown if
 * the caller may read its transfer. The transfer id may have been reused, so the transfer must
 * also include the stock level of the adjustment. */
static bool check_waiting_transfer(struct paused_page *paused, bool *is_shown)
{
    const struct query_run *run = paused->page.run;
    const Holdfast__V1__WaitingAdjustment *row = (const void *)paused->row;
    struct transfer_record transfer;
    bool found;
    if (!ledger_get_transfer(run->ledger, bytes_of_string(paused->document_id), false, &transfer,
                             &found, run->error)) {
        return false;
    }
    paused->page.records += transfer.line_count;
    *is_shown = found && scope_shows_transfer(run->scoped_caller, &transfer) &&
                transfer_has_level(&transfer, bytes_of_string(row->sku), row->warehouse);
    return true;
}

bool query_run_list_waiting_adjustments(struct query_run *run, const void *decoded)
{
    const Holdfast__V1__ListWaitingAdjustmentsRequest *request = decoded;
    struct paused_page paused = {.page = page_of(run, request->page_size),
                                 .cursor = page_token_decode(run->arena, request->page_token)};
    bool is_shown = false;
    do {
        if (!ledger_list_adjustments(run->ledger, paused.cursor, visit_adjustment, &paused,
                                     run->error) ||
            (paused.row != NULL && !check_waiting_transfer(&paused, &is_shown))) {
            return false;
        }
    } while (paused.row != NULL && resume(&paused, is_shown));
    Holdfast__V1__ListWaitingAdjustmentsResponse response =
        HOLDFAST__V1__LIST_WAITING_ADJUSTMENTS_RESPONSE__INIT;
    PAGE_ANSWER(&paused.page, NULL, &response);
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

static bool read_transfer(struct page *page, struct bytes id, struct bytes cursor)
{
    struct transfer_page *list = (struct transfer_page *)page;
    struct transfer_record transfer;
    bool found;
    if (!ledger_get_transfer(page->run->ledger, id, list->closed, &transfer, &found,
                             page->run->error)) {
        return false;
    }
    if (found) {
        visit_transfer(list, id, &transfer, cursor);
    }
    return true;
}

bool query_run_list_transfers(struct query_run *run, const void *decoded)
{
    const Holdfast__V1__ListTransfersRequest *request = decoded;
    struct transfer_page list = {page_of(run, request->page_size), request->with_lines,
                                 request->closed};
    struct bytes cursor = page_token_decode(run->arena, request->page_token);
    bool ok = request->n_transfer_ids > 0
                  ? list_by_ids(&list.page, request->transfer_ids, request->n_transfer_ids, cursor,
                                read_transfer)
                  : ledger_list_transfers(run->ledger, request->closed, cursor, visit_transfer,
                                          &list, run->error);
    if (!ok) {
        return false;
    }
    Holdfast__V1__ListTransfersResponse response = HOLDFAST__V1__LIST_TRANSFERS_RESPONSE__INIT;
    PAGE_ANSWER(&list.page, NULL, &response);
    return true;
}

struct count_page {
    struct paused_page paused;
    bool with_lines;
    Holdfast__V1__Count *row; /* the count at which the list was stopped */
};

static bool sends_lines(const struct count_page *list, const struct count_record *count)
{
    return list->with_lines && count->totals.lines > 0 && count->totals.lines <= LIMIT_PAGE_ROWS;
}

static bool shows_all_skus(const struct page *page, const struct count_record *count)
{
    return query_shows(page->run, bytes_of(NULL, 0), count->warehouse);
}

static bool visit_count(void *context, struct bytes id, const struct count_record *count,
                        struct bytes cursor)
{
    const struct bytes all_skus = {NULL, 0};
    struct count_page *list = context;
    struct page *page = &list->paused.page;
    if (!shows_all_skus(page, count)) {
        page->records++;
        /* The caller lacks access to at least some SKUs of the warehouse. Skip the stock count if
         * it covers the whole warehouse, or if the caller may read nothing there. Otherwise the
         * count's SKUs must be checked. */
        if (count->whole || !caller_may_touch_some(page->run->scoped_caller, NEED_READ, all_skus,
                                                   count->warehouse)) {
            return page_skip_record(page, cursor);
        }
        page->records += count->totals.lines;
    } else if (!sends_lines(list, count)) {
        return page_pack_row(page, &reply_count(page->run->arena, id, count)->base, cursor);
    }
    list->row = reply_count(page->run->arena, id, count);
    return pause_at(&list->paused, &list->row->base, list->row->count_id, cursor);
}

static bool visit_line_status(void *context, struct bytes sku, const struct count_line *line)
{
    struct count_page *list = context;
    struct page *page = &list->paused.page;
    Holdfast__V1__CountLineStatus *status = NEW_MESSAGE(page->run->arena, count_line_status);
    status->sku = copy_text(page->run->arena, sku);
    status->counted_at = timestamp(page->run->arena, line->is_counted ? line->counted_ms : 0);
    status->posted = line->is_posted;
    list->row->lines[list->row->n_lines++] = status;
    page->records += RECORDS_PER_SENT_LINE + lot_list_page_cost(line->lots);
    return list->row->n_lines < list->row->totals->lines;
}

/* Checks the SKUs of the count at which the list was stopped, and adds its lines if requested. */
static bool complete_count(struct count_page *list, bool *is_shown)
{
    const struct query_run *run = list->paused.page.run;
    struct count_record count;
    bool found;
    if (!ledger_get_count(run->ledger, bytes_of_string(list->row->count_id), &count, &found,
                          run->error)) {
        return false;
    }
    *is_shown = shows_all_skus(&list->paused.page, &count);
    if (!*is_shown && !scope_counted_skus(run->scoped_caller, NEED_READ, run->ledger, &count,
                                          is_shown, run->error)) {
        return false;
    }
    if (!*is_shown || !sends_lines(list, &count)) {
        return true;
    }
    list->row->lines = (Holdfast__V1__CountLineStatus **)must_alloc(
        run->arena, list->row->totals->lines * sizeof(void *));
    return ledger_scan_count_lines(run->ledger, &count, visit_line_status, list, run->error);
}

bool query_run_list_counts(struct query_run *run, const void *decoded)
{
    const Holdfast__V1__ListCountsRequest *request = decoded;
    struct count_page list = {
        .paused = {.page = page_of(run, request->page_size),
                   .cursor = page_token_decode(run->arena, request->page_token)},
        .with_lines = request->with_lines};
    struct paused_page *paused = &list.paused;
    bool is_shown = false;
    do {
        if (!ledger_list_counts(run->ledger, paused->cursor, visit_count, &list, run->error) ||
            (paused->row != NULL && !complete_count(&list, &is_shown))) {
            return false;
        }
    } while (paused->row != NULL && resume(paused, is_shown));
    Holdfast__V1__ListCountsResponse response = HOLDFAST__V1__LIST_COUNTS_RESPONSE__INIT;
    PAGE_ANSWER(&paused->page, NULL, &response);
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
