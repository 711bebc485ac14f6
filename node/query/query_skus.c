/*
 * query_skus.c - SearchSkus.
 */
#include "ledger/sku_search.h"
#include "query_page.h"
#include "requests/reply_parts.h"

static enum sku_step visit_sku(void *context, struct stock_key level, struct bytes cursor)
{
    struct page *page = context;
    if (!query_shows(page->run, level.sku, level.warehouse)) {
        return SKU_HIDDEN;
    }
    Holdfast__V1__StockKey row = HOLDFAST__V1__STOCK_KEY__INIT;
    row.sku = copy_text(page->run->arena, level.sku);
    row.warehouse = level.warehouse;
    return page_pack_row(page, &row.base, cursor) ? SKU_LISTED : SKU_STOP;
}

bool query_run_search_skus(struct query_run *run, const void *decoded)
{
    const Holdfast__V1__SearchSkusRequest *request = decoded;
    Holdfast__V1__SearchSkusResponse response = HOLDFAST__V1__SEARCH_SKUS_RESPONSE__INIT;
    struct bytes *terms = must_alloc(run->arena, request->n_terms * sizeof *terms);
    for (size_t i = 0; i < request->n_terms; i++) {
        terms[i] = bytes_of_string(request->terms[i]);
    }
    const struct sku_filter filter = {.terms = terms,
                                      .term_count = request->n_terms,
                                      .is_whole = request->whole,
                                      .levels = query_levels(run, "", 0)};
    struct page page = page_of(run, request->page_size);
    struct bytes cursor = page_token_decode(run->arena, request->page_token);
    struct buffer resume_cursor = {0};
    bool ok = ledger_search_skus(run->ledger, &filter, cursor, visit_sku, &page, &resume_cursor,
                                 run->error);
    if (ok) {
        PAGE_ANSWER(&page, &resume_cursor, &response);
    }
    buffer_free(&resume_cursor);
    return ok;
}
