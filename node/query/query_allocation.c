/*
 * query_allocation.c - ListQuotas and ListPools.
 */
#include "ledger/allocation.h"
#include "query_page.h"
#include "requests/reply_parts.h"

/* The ledger starts a separate scan for each stock level. Starting a scan costs as much as
 * reading this many records. */
enum { RECORDS_PER_LEVEL = 10 };

/* A page of quotas. The page size is a number of stock levels, not of quotas, so all quotas of a
 * stock level are on the same page. */
struct quota_page {
    struct page page;
    struct bytes channel; /* empty for all channels */
};

static bool shows_quota(const struct quota_page *list, struct stock_key level,
                        const struct quota *quota)
{
    const struct page *page = &list->page;
    return (page->warehouse == 0 || page->warehouse == level.warehouse) &&
           (list->channel.len == 0 || bytes_equal(list->channel, quota_channel(quota))) &&
           query_shows(page->run, level.sku, level.warehouse);
}

static bool shows_any_quota(const struct quota_page *list, struct stock_key level,
                            const struct quota_table *table)
{
    for (uint32_t i = 0; i < table->count; i++) {
        if (shows_quota(list, level, &table->quotas[i])) {
            return true;
        }
    }
    return false;
}

static void pack_quotas(const struct quota_page *list, struct stock_key level,
                        const struct stock_record *stock, const struct quota_table *table)
{
    struct query_run *run = list->page.run;
    const struct quota_shares division =
        quota_table_divide(table, stock_available_without_quotas(stock), run->now_ms);
    Holdfast__V1__Quota row = HOLDFAST__V1__QUOTA__INIT;
    row.sku = copy_text(run->arena, level.sku);
    row.warehouse = level.warehouse;
    for (uint32_t i = 0; i < table->count; i++) {
        const struct quota *quota = &table->quotas[i];
        if (!shows_quota(list, level, quota)) {
            continue;
        }
        row.channel = copy_text(run->arena, quota_channel(quota));
        row.quantity = quota->quantity;
        row.priority = quota->priority;
        row.starts_at = timestamp(run->arena, quota->starts_ms);
        row.ends_at = timestamp(run->arena, quota->ends_ms);
        row.cap = quota->cap;
        row.borrow = quota->borrow;
        row.active = quota_is_active(quota, run->now_ms);
        row.used = quota->used;
        row.share = division.shares[i];
        row.available = stock->disabled ? 0 : division.available[i];
        reply_pack_field(run->response, ROWS_FIELD, &row.base);
    }
}

static bool visit_quotas(void *context, struct stock_key level, const struct stock_record *stock,
                         const struct quota_table *table, struct bytes cursor)
{
    struct quota_page *list = context;
    list->page.records += RECORDS_PER_LEVEL;
    if (!shows_any_quota(list, level, table)) {
        return page_skip_record(&list->page, cursor);
    }
    if (!page_add_row(&list->page, cursor)) {
        return false;
    }
    pack_quotas(list, level, stock, table);
    return true;
}

bool query_run_list_quotas(struct query_run *run, const void *decoded)
{
    const Holdfast__V1__ListQuotasRequest *request = decoded;
    struct quota_page list = {.page = page_of(run, request->page_size),
                              .channel = bytes_of_string(request->channel)};
    struct bytes cursor = page_token_decode(run->arena, request->page_token);
    list.page.warehouse = request->warehouse;
    if (!ledger_list_quotas(run->ledger, bytes_of_string(request->sku), cursor, visit_quotas, &list,
                            run->error)) {
        return false;
    }
    Holdfast__V1__ListQuotasResponse response = HOLDFAST__V1__LIST_QUOTAS_RESPONSE__INIT;
    PAGE_ANSWER(&list.page, NULL, &response);
    return true;
}

static bool visit_pool(void *context, struct bytes name, const struct pool_record *pool,
                       struct bytes cursor)
{
    struct page *page = context;
    struct pool_record copy = *pool; /* protobuf-c has no pointers to const */
    Holdfast__V1__Pool row = HOLDFAST__V1__POOL__INIT;
    row.pool = copy_text(page->run->arena, name);
    row.n_warehouses = copy.count;
    row.warehouses = copy.warehouses;
    return page_pack_row(page, &row.base, cursor);
}

bool query_run_list_pools(struct query_run *run, const void *decoded)
{
    const Holdfast__V1__ListPoolsRequest *request = decoded;
    struct page page = page_of(run, request->page_size);
    struct bytes cursor = page_token_decode(run->arena, request->page_token);
    if (!ledger_list_pools(run->ledger, cursor, visit_pool, &page, run->error)) {
        return false;
    }
    Holdfast__V1__ListPoolsResponse response = HOLDFAST__V1__LIST_POOLS_RESPONSE__INIT;
    PAGE_ANSWER(&page, NULL, &response);
    return true;
}
