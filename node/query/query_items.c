/*
 * query_items.c - GetItem, BatchGetItems and SearchItems.
 */
#include "ledger/item.h"
#include "query_page.h"
#include "requests/reply_parts.h"

static Holdfast__V1__Item *reply_item(struct arena *arena, struct bytes sku,
                                      const struct item_record *item)
{
    Holdfast__V1__Item *message = NEW_MESSAGE(arena, item);
    message->sku = copy_text(arena, sku);
    message->name = copy_text(arena, item->name);
    message->barcode = copy_text(arena, item->barcode);
    message->updated_at = timestamp(arena, item->updated_ms);
    return message;
}

bool query_run_get_item(struct query_run *run, const void *decoded)
{
    const Holdfast__V1__GetItemRequest *request = decoded;
    Holdfast__V1__GetItemResponse response = HOLDFAST__V1__GET_ITEM_RESPONSE__INIT;
    struct bytes sku = bytes_of_string(request->sku);
    struct item_record item;
    bool found;
    if (!ledger_get_item(run->ledger, sku, &item, &found, run->error)) {
        return false;
    }
    response.verdict = found ? HOLDFAST__V1__VERDICT__OK : HOLDFAST__V1__VERDICT__SKU_NOT_FOUND;
    response.item = found ? reply_item(run->arena, sku, &item) : NULL;
    response.log_index = run->applied_index;
    response.age = run->age;
    reply_pack(run->response, &response.base);
    return true;
}

bool query_run_batch_get_items(struct query_run *run, const void *decoded)
{
    const Holdfast__V1__BatchGetItemsRequest *request = decoded;
    Holdfast__V1__BatchGetItemsResponse response = HOLDFAST__V1__BATCH_GET_ITEMS_RESPONSE__INIT;
    for (size_t i = 0; i < request->n_skus; i++) {
        struct bytes sku = bytes_of_string(request->skus[i]);
        struct item_record item;
        bool found;
        if (!ledger_get_item(run->ledger, sku, &item, &found, run->error)) {
            return false;
        }
        if (found) {
            reply_pack_field(run->response, ROWS_FIELD, &reply_item(run->arena, sku, &item)->base);
        }
    }
    response.log_index = run->applied_index;
    response.age = run->age;
    reply_pack(run->response, &response.base);
    return true;
}

/* Adds an item to the page if the caller may read its SKU in at least one warehouse. Returns false
 * to end the search when the page is full. */
static bool visit_item(void *context, struct bytes sku, const struct item_record *item,
                       struct bytes cursor)
{
    struct page *page = context;
    const struct caller *caller = page->run->scoped_caller;
    if (caller != NULL && !caller_may_touch_anywhere(caller, NEED_READ, sku)) {
        return true;
    }
    if (!page_add_row(page, cursor)) {
        return false;
    }
    reply_pack_field(page->run->response, ROWS_FIELD,
                     &reply_item(page->run->arena, sku, item)->base);
    return true;
}

bool query_run_search_items(struct query_run *run, const void *decoded)
{
    const Holdfast__V1__SearchItemsRequest *request = decoded;
    Holdfast__V1__SearchItemsResponse response = HOLDFAST__V1__SEARCH_ITEMS_RESPONSE__INIT;
    struct item_filter filter = {.query = bytes_of_string(request->query),
                                 .barcode = bytes_of_string(request->barcode),
                                 .sku_prefix = bytes_of_string(request->sku_prefix)};
    /* If the caller may read only some SKUs, narrow the search to their prefix. Items belong to no
     * warehouse, so the narrowed warehouse is not used. */
    uint32_t any_warehouse = 0;
    if (run->scoped_caller != NULL) {
        caller_narrow(run->scoped_caller, NEED_READ, &filter.sku_prefix, &any_warehouse);
    }
    struct page page = page_of(run, request->page_size);
    struct bytes cursor = page_token_decode(run->arena, request->page_token);
    struct buffer resume_cursor = {0};
    bool ok = ledger_search_items(run->ledger, &filter, cursor, visit_item, &page, &resume_cursor,
                                  run->error);
    if (ok) {
        PAGE_ANSWER(&page, &resume_cursor, &response);
    }
    buffer_free(&resume_cursor);
    return ok;
}
