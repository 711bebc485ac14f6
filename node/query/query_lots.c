/*
 * query_lots.c - ListLots, ListLotStock and ListUnverifiedStock. TraceLot is in query_history.c.
 */
#include "ledger/lot_queries.h"
#include "ledger/unverified.h"
#include "query_page.h"
#include "requests/reply_parts.h"

static char *date_text(struct arena *arena, int64_t date)
{
    char *text = must_alloc(arena, LOT_DATE_TEXT_BYTES);
    (void)lot_date_format(date, text);
    return text;
}

/* Restricts the filter to the SKUs and warehouses that the caller may read, so that the ledger
 * examines fewer records. */
static void narrow_to_scope(const struct query_run *run, struct lot_filter *filter)
{
    if (run->scoped_caller != NULL) {
        caller_narrow(run->scoped_caller, NEED_READ, &filter->sku_prefix, &filter->warehouse);
    }
}

/* ---- ListLots ---- */

struct lot_page {
    struct page page;
    bool recalled_only;
};

/* Adds a lot to the page if it matches the request and the caller may see it. Read access to the
 * SKU in any one warehouse is enough, because a lot's record reveals no quantities. */
static bool visit_lot(void *context, struct bytes sku, struct bytes lot,
                      const struct lot_record *record, struct bytes cursor)
{
    struct lot_page *list = context;
    struct arena *arena = list->page.run->arena;
    const struct caller *caller = list->page.run->scoped_caller;
    if ((list->recalled_only && !lot_is_recalled(record)) ||
        (caller != NULL && !caller_may_touch_anywhere(caller, NEED_READ, sku))) {
        return true;
    }
    Holdfast__V1__Lot row = HOLDFAST__V1__LOT__INIT;
    row.sku = copy_text(arena, sku);
    row.lot = copy_text(arena, lot);
    row.expires = date_text(arena, record->expires);
    row.expires_at = timestamp(arena, record->expires_ms);
    row.recalled = lot_is_recalled(record);
    row.recalled_at = timestamp(arena, row.recalled ? record->recalled_ms : 0);
    return page_pack_row(&list->page, &row.base, cursor);
}

static bool list_lot_keys(struct lot_page *list, const Holdfast__V1__ListLotsRequest *request)
{
    struct query_run *run = list->page.run;
    list->page.size = LIMIT_PAGE_ROWS;
    for (size_t i = 0; i < request->n_keys; i++) {
        const struct bytes sku = bytes_of_string(request->keys[i]->sku);
        const struct bytes lot = bytes_of_string(request->keys[i]->lot);
        struct lot_record record;
        bool found;
        if (!ledger_get_lot(run->ledger, sku, lot, &record, &found, run->error)) {
            return false;
        }
        if (found) {
            visit_lot(list, sku, lot, &record, bytes_of(nullptr, 0));
        }
    }
    return true;
}

bool query_run_list_lots(struct query_run *run, const void *decoded)
{
    const Holdfast__V1__ListLotsRequest *request = decoded;
    Holdfast__V1__ListLotsResponse response = HOLDFAST__V1__LIST_LOTS_RESPONSE__INIT;
    struct lot_filter filter = {.sku = bytes_of_string(request->sku),
                                .sku_prefix = bytes_of_string(request->sku_prefix),
                                .lot = bytes_of_string(request->lot)};
    struct lot_page list = {page_of(run, request->page_size), request->recalled_only};
    struct bytes cursor = page_token_decode(run->arena, request->page_token);
    struct buffer resume_cursor = {0};
    narrow_to_scope(run, &filter);
    bool ok = request->n_keys > 0 ? list_lot_keys(&list, request)
                                  : ledger_list_lots(run->ledger, &filter, cursor, visit_lot, &list,
                                                     &resume_cursor, run->error);
    if (ok) {
        PAGE_ANSWER(&list.page, &resume_cursor, &response);
    }
    buffer_free(&resume_cursor);
    return ok;
}

/* ---- ListLotStock ---- */

struct lot_stock_page {
    struct page page;
    const Holdfast__V1__ListLotStockRequest *request;
};

static Holdfast__V1__LotStock__State state_of(const struct lot_record *lot,
                                              const struct stock_record *stock, int64_t now_ms)
{
    static const Holdfast__V1__LotStock__State states[] = {
        [LOT_AVAILABLE] = HOLDFAST__V1__LOT_STOCK__STATE__AVAILABLE,
        [LOT_SHORT_DATED] = HOLDFAST__V1__LOT_STOCK__STATE__SHORT_DATED,
        [LOT_BLOCKED] = HOLDFAST__V1__LOT_STOCK__STATE__EXPIRED,
    };
    return lot_is_recalled(lot) ? HOLDFAST__V1__LOT_STOCK__STATE__RECALLED
                                : states[lot_state_at(lot, stock, now_ms)];
}

static void pack_lot(struct query_run *run, const struct lot_stock *level,
                     const struct stocked_lot *lot)
{
    Holdfast__V1__LotStock row = HOLDFAST__V1__LOT_STOCK__INIT;
    row.sku = copy_text(run->arena, level->level.sku);
    row.warehouse = level->level.warehouse;
    row.lot = copy_text(run->arena, lot->balance.lot);
    if (lot->record.expires_ms != 0) {
        row.expires = date_text(run->arena, lot->record.expires);
        row.expires_at = timestamp(run->arena, lot->record.expires_ms);
        row.ships_until = timestamp(run->arena, lot_shipping_ends_ms(&lot->record, level->stock));
    }
    row.recalled = lot_is_recalled(&lot->record);
    row.state = state_of(&lot->record, level->stock, run->now_ms);
    row.quantity = lot->balance.quantity;
    row.pinned = lot->balance.pinned;
    row.marked = lot->balance.marked;
    reply_pack_field(run->response, ROWS_FIELD, &row.base);
}

/* Returns how many lots expire earlier than `before`, or the number of all lots if `before` is
 * NULL. level->lots is sorted by expiry, so the counted lots are at its start. */
static uint32_t count_expiring(const struct lot_stock *level,
                               const Google__Protobuf__Timestamp *before)
{
    if (before == NULL) {
        return level->count;
    }
    uint32_t count = 0;
    while (count < level->count && level->lots[count].record.expires_ms != 0 &&
           level->lots[count].record.expires_ms < query_time_ms(before)) {
        count++;
    }
    return count;
}

static bool lists_unassigned(const Holdfast__V1__ListLotStockRequest *request)
{
    return request->lot[0] == '\0' && request->expires_before == NULL;
}

/* Adds a stock level to the page: one row for each lot, and one for any units that belong to no lot
 * (`unassigned`). The rows are never split across pages, so that their quantities add up to the
 * level's on_hand. */
static bool visit_level(void *context, const struct lot_stock *level, struct bytes cursor)
{
    struct lot_stock_page *list = context;
    struct page *page = &list->page;
    const struct stocked_lot unassigned = {.balance.quantity =
                                               level->stock->on_hand - level->stock->in_lots};
    bool has_unassigned = unassigned.balance.quantity != 0 && lists_unassigned(list->request);
    uint32_t lots = count_expiring(level, list->request->expires_before);
    uint32_t rows = lots + has_unassigned;
    if (rows == 0 || !query_shows(page->run, level->level.sku, level->level.warehouse)) {
        return true;
    }
    if (page->rows != 0 && page->rows + rows > page->size) {
        page->has_more = true;
        return false;
    }
    for (uint32_t i = 0; i < rows; i++) {
        pack_lot(page->run, level, i < lots ? &level->lots[i] : &unassigned);
    }
    page->rows += rows;
    page->next_token = page_token_encode(page->run->arena, cursor);
    return true;
}

bool query_run_list_lot_stock(struct query_run *run, const void *decoded)
{
    const Holdfast__V1__ListLotStockRequest *request = decoded;
    Holdfast__V1__ListLotStockResponse response = HOLDFAST__V1__LIST_LOT_STOCK_RESPONSE__INIT;
    struct lot_filter filter = {.sku = bytes_of_string(request->sku),
                                .sku_prefix = bytes_of_string(request->sku_prefix),
                                .warehouse = request->warehouse,
                                .lot = bytes_of_string(request->lot),
                                .needs_lots = !lists_unassigned(request),
                                .levels = page_level_set(run, request->keys, request->n_keys)};
    struct lot_stock_page list = {page_of(run, request->page_size), request};
    struct bytes cursor = page_token_decode(run->arena, request->page_token);
    struct buffer resume_cursor = {0};
    narrow_to_scope(run, &filter);
    bool ok = ledger_list_lot_stock(run->ledger, &filter, cursor, visit_level, &list,
                                    &resume_cursor, run->error);
    if (ok) {
        PAGE_ANSWER(&list.page, &resume_cursor, &response);
    }
    buffer_free(&resume_cursor);
    return ok;
}

/* ---- ListUnverifiedStock ---- */

static bool visit_unverified(void *context, const struct unverified_level *level,
                             struct bytes cursor)
{
    static const Holdfast__V1__UnverifiedStock__Reason reasons[] = {
        [UNVERIFIED_UNASSIGNED] = HOLDFAST__V1__UNVERIFIED_STOCK__REASON__UNASSIGNED,
        [UNVERIFIED_UNSCANNED] = HOLDFAST__V1__UNVERIFIED_STOCK__REASON__UNSCANNED,
        [UNVERIFIED_NO_HISTORY] = HOLDFAST__V1__UNVERIFIED_STOCK__REASON__NO_HISTORY,
    };
    struct page *page = context;
    struct arena *arena = page->run->arena;
    if (!query_shows(page->run, level->key.sku, level->key.warehouse)) {
        return true;
    }
    Holdfast__V1__UnverifiedStock row = HOLDFAST__V1__UNVERIFIED_STOCK__INIT;
    row.sku = copy_text(arena, level->key.sku);
    row.warehouse = level->key.warehouse;
    row.reason = reasons[level->reason];
    row.sellable = stock_sellable(level->stock);
    row.unassigned = level->stock->on_hand - level->stock->in_lots;
    row.counted_at = timestamp(arena, level->stock->observed.lots_counted_ms);
    row.expires = date_text(arena, level->expires);
    return page_pack_row(page, &row.base, cursor);
}

bool query_run_list_unverified_stock(struct query_run *run, const void *decoded)
{
    const Holdfast__V1__ListUnverifiedStockRequest *request = decoded;
    Holdfast__V1__ListUnverifiedStockResponse response =
        HOLDFAST__V1__LIST_UNVERIFIED_STOCK_RESPONSE__INIT;
    struct unverified_filter filter = {
        .levels = {.sku = bytes_of_string(request->sku),
                   .sku_prefix = bytes_of_string(request->sku_prefix),
                   .warehouse = request->warehouse},
        .is_date_check = request->date_check,
        .now_ms = run->now_ms};
    struct page page = page_of(run, request->page_size);
    struct bytes cursor = page_token_decode(run->arena, request->page_token);
    struct buffer resume_cursor = {0};
    narrow_to_scope(run, &filter.levels);
    bool ok = ledger_list_unverified(run->ledger, &filter, cursor, visit_unverified, &page,
                                     &resume_cursor, run->error);
    if (ok) {
        PAGE_ANSWER(&page, &resume_cursor, &response);
    }
    buffer_free(&resume_cursor);
    return ok;
}
