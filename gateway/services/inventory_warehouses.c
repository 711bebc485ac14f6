/*
 * inventory_warehouses.c - the warehouse methods of inventory.InventoryService.
 *
 * A new warehouse gets the next free number. The ledger accepts any warehouse number, so two
 * concurrent calls could choose the same one. To prevent that, the atomic batch that creates the
 * warehouse also creates an empty placeholder stock level in the warehouse. Creating the
 * placeholder succeeds for only one of the calls. The same batch retires the placeholder, so users
 * never see it.
 *
 * With an idempotency key, the batch's request id consists of the key and the warehouse number. A
 * retry does not know which number the first attempt chose. So a call with a key first tries the
 * numbers of the existing warehouses that have the requested name and a placeholder. If the first
 * attempt created one of those warehouses, the ledger recognizes the request id and replays the
 * result. For any other number, the ledger refuses the batch, because the placeholder exists.
 */
#include <stdlib.h>
#include <string.h>

#include "base/limits.h"
#include "batch_failure.h"
#include "inventory_service.h"
#include "shop_values.h"

#define PLACEHOLDER_SKU "holdfast-gateway-warehouse" /* SKU of the placeholder stock level */
/* The ledger has a single contact field, so name and phone number are joined, as in "Li Ming,
 * 13800000000". */
#define PHONE_SEPARATOR ", "

/* ---- conversion and lookup ---- */

static hf_request make_put_request(struct job *job, const Inventory__WarehouseInfo *in,
                                   uint32_t number, bool enabled)
{
    /* fill_warehouse splits the field at its last separator. If the contact's name contains the
     * separator, a second separator must therefore follow the name, even if there is no phone
     * number. */
    bool is_contact_alone = *in->phone == '\0' && strstr(in->contact, PHONE_SEPARATOR) == NULL;
    hf_request request = HF_REQUEST(HF_PUT_WAREHOUSE);
    request.command.warehouse = number;
    request.name = in->name;
    request.address = in->address;
    request.contact = is_contact_alone
                          ? in->contact
                          : job_text(job, "%s" PHONE_SEPARATOR "%s", in->contact, in->phone);
    request.has_enabled = true;
    request.enabled = enabled;
    return request;
}

static bool check_phone(struct job *job, const Inventory__WarehouseInfo *in)
{
    if (strstr(in->phone, PHONE_SEPARATOR) == NULL) {
        return true;
    }
    job_fail(job, RPC_INVALID_ARGUMENT, "phone '%s' contains a comma. Specify a single number",
             in->phone);
    return false;
}

static void fill_warehouse(struct job *job, const hf_warehouse *from, Inventory__WarehouseInfo *out)
{
    char *separator = NULL;
    inventory__warehouse_info__init(out);
    out->id = shop_int32(from->warehouse);
    out->name = job_text(job, "%s", from->name);
    out->address = job_text(job, "%s", from->address);
    out->contact = job_text(job, "%s", from->contact);
    out->status = from->enabled;
    /* The phone number follows the last separator. */
    for (char *at = strstr(out->contact, PHONE_SEPARATOR); at != NULL;
         at = strstr(at + 1, PHONE_SEPARATOR)) {
        separator = at;
    }
    if (separator != NULL) {
        *separator = '\0';
        out->phone = separator + strlen(PHONE_SEPARATOR);
    }
}

/* Calls `visit` for every warehouse, in ascending order of number. On error, fails the job and
 * returns false. */
static bool visit_warehouses(struct job *job,
                             void (*visit)(void *context, const hf_warehouse *warehouse),
                             void *context)
{
    const char *token = "";
    while (token != NULL) {
        hf_warehouse_list *list;
        hf_verdict verdict =
            hf_list_warehouses(job_client(job), LIMIT_PAGE_ROWS, token, job_options(job), &list);
        if (verdict != HF_OK) {
            job_refuse(job, verdict, list->message);
            hf_free(list);
            return false;
        }
        for (size_t i = 0; i < list->count; i++) {
            visit(context, &list->items[i]);
        }
        token = *list->next_page_token != '\0' ? job_text(job, "%s", list->next_page_token) : NULL;
        hf_free(list);
    }
    return true;
}

/* ---- create ---- */

struct existing_warehouses {
    const char *name;
    uint32_t last_number;
    uint32_t *namesakes; /* numbers of the warehouses called `name`, in ascending order */
    size_t namesake_count;
};

static void note_existing(void *context, const hf_warehouse *warehouse)
{
    struct existing_warehouses *existing = context;
    existing->last_number = warehouse->warehouse;
    if (strcmp(warehouse->name, existing->name) == 0) {
        existing->namesakes = memory_realloc(existing->namesakes, (existing->namesake_count + 1) *
                                                                      sizeof *existing->namesakes);
        existing->namesakes[existing->namesake_count++] = warehouse->warehouse;
    }
}

/* Creates a warehouse with the given number. Returns HF_ALREADY_EXISTS if another call has taken
 * that number. After any other error, fails the job. */
static hf_verdict try_create(struct job *job, const Inventory__WarehouseInfo *in, uint32_t number)
{
    hf_request create_placeholder = HF_REQUEST(HF_SET_STOCK);
    hf_request retire_placeholder = HF_REQUEST(HF_RETIRE_SKU);
    create_placeholder.command.sku = retire_placeholder.command.sku = PLACEHOLDER_SKU;
    create_placeholder.command.warehouse = retire_placeholder.command.warehouse = number;
    /* The expected version is 0, so the stock level must not exist yet. */
    create_placeholder.command.has_expected_version = true;
    const hf_request requests[] = {create_placeholder, retire_placeholder,
                                   make_put_request(job, in, number, true)};
    const char *key = job_key(job);
    const char *request_id = key != NULL ? job_text(job, "%s %u", key, number) : NULL;
    hf_results *results;
    hf_verdict verdict =
        hf_execute_atomic(job_client(job), requests, 3, request_id, key != NULL ? HF_UNDATED : 0,
                          job_options(job), &results);
    if (verdict != HF_OK && verdict != HF_ALREADY_EXISTS) {
        job_refuse(job, verdict, batch_failure_message(results));
    }
    hf_free(results);
    return verdict;
}

/* Checks whether an earlier call with the same idempotency key created the existing warehouse
 * `number`, by sending the batch again. Returns HF_OK if so, and HF_ALREADY_EXISTS if not. After
 * any other error, fails the job. The batch is sent only if the warehouse has a placeholder,
 * because without a placeholder the batch would succeed and overwrite the warehouse. */
static hf_verdict try_replay(struct job *job, const Inventory__WarehouseInfo *in, uint32_t number)
{
    const hf_stock_key placeholder = {PLACEHOLDER_SKU, number};
    hf_stock_list *found;
    hf_verdict verdict = hf_get_stocks(job_client(job), &placeholder, 1, job_options(job), &found);
    if (verdict != HF_OK) {
        job_refuse(job, verdict, found->message);
    } else {
        verdict =
            found->items[0].verdict == HF_OK ? try_create(job, in, number) : HF_ALREADY_EXISTS;
    }
    hf_free(found);
    return verdict;
}

void inventory_create_warehouse(struct job *job, const void *input)
{
    Inventory__WarehouseInfo out = *(const Inventory__WarehouseInfo *)input;
    struct existing_warehouses existing = {.name = out.name};
    uint32_t number = 0;
    hf_verdict verdict = HF_ALREADY_EXISTS;
    if (!check_phone(job, &out) || !visit_warehouses(job, note_existing, &existing)) {
        free(existing.namesakes);
        return;
    }
    /* A call with an idempotency key may be a retry. See the top of this file. */
    size_t candidates = job_key(job) != NULL ? existing.namesake_count : 0;
    while (verdict == HF_ALREADY_EXISTS && candidates > 0) {
        number = existing.namesakes[--candidates];
        verdict = try_replay(job, &out, number);
    }
    free(existing.namesakes);
    while (verdict == HF_ALREADY_EXISTS) {
        number = ++existing.last_number;
        verdict = try_create(job, &out, number);
    }
    if (verdict == HF_OK) {
        out.id = shop_int32(number);
        out.status = 1; /* enabled */
        job_reply(job, &out);
    }
}

/* ---- update ---- */

void inventory_update_warehouse(struct job *job, const void *input)
{
    const Inventory__WarehouseInfo *in = input;
    if (in->id <= 0) {
        job_fail(job, RPC_INVALID_ARGUMENT, "id is %d; it must be at least 1", in->id);
        return;
    }
    if (!check_phone(job, in)) {
        return;
    }
    hf_warehouse_list *found;
    hf_verdict verdict =
        hf_get_warehouse(job_client(job), (uint32_t)in->id, job_options(job), &found);
    if (verdict != HF_OK) {
        job_refuse(job, verdict, found->message);
        hf_free(found);
        return;
    }
    hf_free(found);
    hf_request request = make_put_request(job, in, (uint32_t)in->id, in->status != 0);
    hf_result *result;
    if (hf_call_request(job_client(job), &request, job_options(job), &result) == HF_OK) {
        job_reply_empty(job);
    } else {
        job_refuse_result(job, result);
    }
    hf_free(result);
}

/* ---- list ---- */

struct page {
    struct job *job;
    int64_t first; /* zero-based index of the page's first row */
    int64_t end;
    Inventory__WarehouseListResponse out;
};

static void add_row_if_on_page(void *context, const hf_warehouse *warehouse)
{
    struct page *page = context;
    int64_t at = page->out.total++;
    if (at >= page->first && at < page->end) {
        Inventory__WarehouseInfo *row = job_alloc(page->job, sizeof *row);
        fill_warehouse(page->job, warehouse, row);
        page->out.data[page->out.n_data++] = row;
    }
}

void inventory_get_warehouse_list(struct job *job, const void *input)
{
    const Inventory__WarehouseQuery *in = input;
    int64_t size = shop_page_size(in->pagesize);
    int64_t number = in->page > 0 ? in->page : 1;
    struct page page = {.job = job, .first = (number - 1) * size, .end = number * size};
    inventory__warehouse_list_response__init(&page.out);
    page.out.data = job_alloc(job, (size_t)size * sizeof(Inventory__WarehouseInfo *));
    if (visit_warehouses(job, add_row_if_on_page, &page)) {
        job_reply(job, &page.out);
    }
}
