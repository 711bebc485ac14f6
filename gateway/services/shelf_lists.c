/*
 * shelf_lists.c - the list methods of shelf.Inventory.
 *
 * This API numbers its pages, whereas the ledger paginates with continuation tokens. A list method
 * therefore scans all rows before the requested page. It also scans the rows after the page, to
 * compute the total.
 */
#include <string.h>

#include "base/limits.h"
#include "shelf_service.h"
#include "shop_history.h"

/* ---- pages ---- */

struct page {
    int64_t number; /* starts at 1 */
    int64_t size;
};

/* Determines the page from the request, which has either a page number and size, or a limit and
 * offset. Fails the job and returns false if they are invalid. */
static bool read_page(struct job *job, struct page requested, int32_t limit, int32_t offset,
                      struct page *page)
{
    int64_t size = SHOP_PAGE_ROWS;
    if (requested.size > 0) {
        size = requested.size;
    } else if (limit > 0) {
        size = limit;
    }
    page->size = size < SHOP_PAGE_MAX_ROWS ? size : SHOP_PAGE_MAX_ROWS;
    page->number = 1;
    if (requested.number > 0) {
        page->number = requested.number;
    } else if (offset > 0) {
        page->number = offset / page->size + 1;
    }
    if (requested.number <= 0 && offset > 0 && offset % page->size != 0) {
        job_fail(job, RPC_INVALID_ARGUMENT, "offset is %d; it must be a multiple of limit (%lld)",
                 offset, (long long)page->size);
        return false;
    }
    if (page->number * page->size > LIMIT_SHOP_LIST_ROWS) {
        job_fail(job, RPC_INVALID_ARGUMENT, "page %lld is beyond the first %d rows",
                 (long long)page->number, LIMIT_SHOP_LIST_ROWS);
        return false;
    }
    return true;
}

/* ---- stock levels ---- */

struct listing {
    struct page page;
    Shelf__ListResponse out;
};

/* Processes one page from the ledger. Counts all its stock levels in the total, and adds those that
 * fall on the client's requested page to the response. */
static void add_stocks_on_page(struct job *job, const hf_stock_list *ledger_page,
                               struct listing *listing)
{
    Shelf__ListResponse *out = &listing->out;
    int64_t begin = (listing->page.number - 1) * listing->page.size;
    for (size_t i = 0; i < ledger_page->count; i++) {
        if (out->total >= begin && out->total < begin + listing->page.size) {
            struct shelf_stock *stock = job_alloc(job, sizeof *stock);
            shelf_fill_stock(job, &ledger_page->items[i].stock, stock);
            out->items[out->n_items++] = &stock->stock;
        }
        out->total++;
    }
}

static void list_stocks(struct job *job, bool low_only)
{
    const Shelf__ListRequest *in = job_input(job);
    struct listing listing = {.out = SHELF__LIST_RESPONSE__INIT};
    if (!read_page(job, (struct page){in->page, in->page_size}, in->limit, in->offset,
                   &listing.page)) {
        return;
    }
    hf_stock_filter filter = HF_STOCK_FILTER;
    hf_verdict verdict = HF_OK;
    filter.warehouse = 1; /* this API uses only the default warehouse */
    filter.low_only = low_only;
    listing.out.page = listing.page.number;
    listing.out.page_size = listing.page.size;
    listing.out.items = job_alloc(job, (size_t)listing.page.size * sizeof(Shelf__Stock *));
    const char *token = "";
    while (verdict == HF_OK && token != NULL && listing.out.total < LIMIT_SHOP_LIST_ROWS) {
        hf_stock_list *ledger_page;
        verdict = hf_find_stock(job_client(job), &filter, LIMIT_PAGE_ROWS, token, job_options(job),
                                &ledger_page);
        if (verdict == HF_OK) {
            add_stocks_on_page(job, ledger_page, &listing);
            token = *ledger_page->next_page_token != '\0'
                        ? job_text(job, "%s", ledger_page->next_page_token)
                        : NULL;
        } else {
            job_refuse(job, verdict, ledger_page->message);
        }
        hf_free(ledger_page);
    }
    if (verdict == HF_OK) {
        job_reply(job, &listing.out);
    }
}

void shelf_list(struct job *job, const void *)
{
    list_stocks(job, false);
}

void shelf_list_low(struct job *job, const void *)
{
    list_stocks(job, true);
}

/* ---- logs ---- */

/* Returns this API's name for the row's operation, and stores the number of units in *quantity. */
static const char *operation_of(const hf_history_row *row, int64_t *quantity)
{
    *quantity = row->reserved_change < 0 ? -row->reserved_change : row->reserved_change;
    switch (row->op) {
    case HF_OP_RESERVE:
    case HF_OP_COVER:
        return "reserve";
    case HF_OP_RELEASE:
    case HF_OP_EXPIRE:
        return "release";
    case HF_OP_DEDUCT:
        *quantity = -row->on_hand_change;
        return "deduct";
    case HF_OP_CORRECTION: /* never a restock, even if its reason is "RECEIVE" */
        *quantity = row->on_hand_change;
        return "adjust";
    default:
        *quantity = row->on_hand_change;
        return strcmp(row->reason, "RECEIVE") == 0 ? "restock" : "adjust";
    }
}

static const char *reason_of(const hf_history_row *row)
{
    if (row->op == HF_OP_EXPIRE) {
        return "expired";
    }
    const char *remark = shop_change_remark(row);
    return *remark != '\0' ? remark : row->reason;
}

struct shelf_log {
    Shelf__Log log;
    Google__Protobuf__Timestamp created_at;
};

/* Converts a history row to this API's log entry. `message` is the same row in its full form, which
 * also has the available quantities. */
static Shelf__Log *make_log(struct job *job, const hf_history_row *row,
                            const hf_v1_history_row *message)
{
    const Shelf__ListLogsRequest *in = job_input(job);
    struct shelf_log *entry = job_alloc(job, sizeof *entry);
    Shelf__Log *log = &entry->log;
    shelf__log__init(log);
    log->id = shop_change_id(row);
    log->product_id = in->product_id;
    log->operation = job_text(job, "%s", operation_of(row, &log->quantity));
    /* Rows from before ledger version 4 do not record `available`. For those, on_hand minus
     * reserved is used, which ignores any units withheld from sale. */
    bool has_available = message->has_available_after;
    log->available_before =
        has_available ? message->available_before : row->on_hand_before - row->reserved_before;
    log->available_after =
        has_available ? message->available_after : row->on_hand_after - row->reserved_after;
    log->reserved_before = row->reserved_before;
    log->reserved_after = row->reserved_after;
    log->order_id = job_text(job, "%s", row->order_id);
    log->operator_ = job_text(job, "%s", row->actor);
    log->reason = job_text(job, "%s", reason_of(row));
    log->created_at = shop_time(&entry->created_at, row->time_ms);
    return log;
}

void shelf_list_logs(struct job *job, const void *input)
{
    const Shelf__ListLogsRequest *in = input;
    struct shop_history history;
    struct page page;
    if (!read_page(job, (struct page){in->page, in->page_size}, in->limit, in->offset, &page)) {
        return;
    }
    const struct shop_history_query query = {
        .sku = in->product_id, .page = (int32_t)page.number, .page_size = (int32_t)page.size};
    if (!shop_history_read(job, &query, &history)) {
        return;
    }
    Shelf__ListLogsResponse out = SHELF__LIST_LOGS_RESPONSE__INIT;
    out.total = history.total;
    out.page = page.number;
    out.page_size = page.size;
    out.n_logs = history.count;
    out.logs = job_alloc(job, history.count * sizeof(Shelf__Log *));
    for (size_t i = 0; i < history.count; i++) {
        out.logs[i] = make_log(job, history.rows[i], history.messages[i]);
    }
    job_reply(job, &out);
    shop_history_free(&history);
}
