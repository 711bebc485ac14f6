/*
 * decode_stocks.c - fills the public objects for stock levels, their totals and availability. See
 * decode_reads.c.
 */
#include "codecs.h"
#include "decode_parts.h"

/* An element of the array behind hf_stock_list.details. There is one for each item. */
struct stock_extra {
    hf_stock_details details;
    const hf_v1_stock *message;
};

const hf_stock_details *hf_stock_list_details(const hf_stock_list *list, size_t at)
{
    return &((const struct stock_extra *)list->details)[at].details;
}

const hf_v1_stock *hf_stock_message_at(const hf_stock_list *list, size_t at)
{
    return at < list->count ? ((const struct stock_extra *)list->details)[at].message : NULL;
}

static hf_stock_item *allocate_items(hf_stock_list *list, size_t count)
{
    hf_stock_item *items = arena_zalloc_array(object_arena(list), count, sizeof *items);
    list->items = items;
    list->details = arena_zalloc_array(object_arena(list), count, sizeof(struct stock_extra));
    list->count = count;
    return items;
}

void decode_prepare_stocks(hf_stock_list *list, const hf_stock_key *keys, size_t count)
{
    hf_stock_item *items = allocate_items(list, count);
    for (size_t i = 0; i < count; i++) {
        items[i].stock.sku = arena_copy_string(object_arena(list), keys[i].sku);
        /* Warehouse 0 means the default warehouse, 1. */
        items[i].stock.warehouse = keys[i].warehouse != 0 ? keys[i].warehouse : 1;
    }
}

/* Fills item `at` of the list. `stock` is used only with HF_OK. The casts remove a const that is
 * meant only for the application. */
static void fill_item(hf_stock_list *list, size_t at, hf_verdict verdict, const hf_v1_stock *stock)
{
    hf_stock_item *item = (hf_stock_item *)&list->items[at];
    struct stock_extra *extra = (struct stock_extra *)list->details + at;
    const hf_stock_key key = {item->stock.sku, item->stock.warehouse};
    item->verdict = verdict;
    if (verdict == HF_OK) {
        fill_stock(&item->stock, stock, object_arena(list));
        fill_stock_details(&extra->details, stock, object_arena(list));
        extra->message = stock;
    }
    /* In a read by key, decode_prepare_stocks has stored the requested key in the item. Restore
     * that key, which fill_stock has overwritten. The items of a page have no such key. */
    if (key.sku != NULL) {
        item->stock.sku = key.sku;
        item->stock.warehouse = key.warehouse;
    }
}

static void fill_one(void *object, const void *source, struct arena *)
{
    const hf_v1_get_stock_response *response = source;
    hf_stock_list *list = object;
    list->next_page_token = "";
    if (list->count == 1) { /* the count is 0 if the arguments were invalid */
        fill_item(list, 0, response->verdict, response->stock);
    }
}

/* Like fill_one, for hf_get_stocks with a single key. The list's verdict is HF_OK whenever the
 * ledger answered, as it is with several keys. A verdict such as HF_SKU_NOT_FOUND appears only in
 * the item. */
static void fill_list_of_one(void *object, const void *source, struct arena *arena)
{
    hf_stock_list *list = object;
    fill_one(list, source, arena);
    if (list->verdict > 0) { /* the ledger's verdicts are positive, and errors are negative */
        list->verdict = HF_OK;
        list->message = hf_verdict_text(HF_OK);
    }
}

static bool check_many(const void *object, const void *source, struct error *error)
{
    const hf_v1_batch_get_stock_response *response = source;
    const hf_stock_list *list = object;
    if (response->stocks_count != list->count) {
        return error_set(error, "the reply has %zu stock levels for %zu keys",
                         response->stocks_count, list->count);
    }
    for (size_t i = 0; i < list->count; i++) {
        const hf_v1_get_stock_response *one = response->stocks[i];
        if (decode_verdict((int)one->verdict, error) == HF_VERDICT_UNSPECIFIED) {
            return error_wrap(error, "stocks[%zu]", i);
        }
        if (one->verdict == HF_OK && one->stock == NULL) {
            return error_set(error, "stocks[%zu]: the reply is OK but has no stock", i);
        }
    }
    return true;
}

static void fill_many(void *object, const void *source, struct arena *)
{
    const hf_v1_batch_get_stock_response *response = source;
    hf_stock_list *list = object;
    list->next_page_token = "";
    for (size_t i = 0; i < list->count; i++) {
        if (list->verdict == HF_OK) {
            fill_item(list, i, response->stocks[i]->verdict, response->stocks[i]->stock);
        } else {
            fill_item(list, i, list->verdict, NULL);
        }
    }
}

static void fill_page(void *object, const void *source, struct arena *)
{
    const hf_v1_list_stock_response *response = source;
    hf_stock_list *list = object;
    allocate_items(list, response->count);
    list->next_page_token = response->next_page_token;
    for (size_t i = 0; i < list->count; i++) {
        fill_item(list, i, HF_OK, response->items[i]);
    }
}

const struct reply_shape REPLY_STOCK =
    READ_REPLY(hf_stock_list, GET_STOCK_RESPONSE, fill_one, NULL);
const struct reply_shape REPLY_STOCKS_OF_ONE =
    READ_REPLY(hf_stock_list, GET_STOCK_RESPONSE, fill_list_of_one, NULL);
const struct reply_shape REPLY_STOCKS =
    READ_REPLY(hf_stock_list, BATCH_GET_STOCK_RESPONSE, fill_many, check_many);
const struct reply_shape REPLY_STOCK_PAGE =
    READ_REPLY(hf_stock_list, LIST_STOCK_RESPONSE, fill_page, NULL);

/* ---- totals ---- */

static bool check_sums(const void *, const void *source, struct error *error)
{
    const hf_v1_sum_stock_response *response = source;
    for (size_t i = 0; i < response->sums_count; i++) {
        const hf_v1_stock_sum *sum = response->sums[i];
        if (decode_verdict((int)sum->verdict, error) == HF_VERDICT_UNSPECIFIED) {
            return error_wrap(error, "sums[%zu]", i);
        }
        for (size_t k = 0; k < sum->places_count; k++) {
            if (sum->places[k]->stock == NULL) {
                return error_set(error, "sums[%zu]: the reply has no stock field in places[%zu]", i,
                                 k);
            }
        }
    }
    return true;
}

static const hf_stock_sum *sum_of(const hf_v1_stock_sum *message, struct arena *arena)
{
    hf_stock_sum *sum = fill_stock_sum_array(arena, &message, 1);
    const hf_stock_place **places = arena_zalloc_array(arena, sum->place_count, sizeof *places);
    for (size_t i = 0; i < sum->place_count; i++) {
        hf_stock_place *place = fill_stock_place_array(arena, &message->places[i], 1);
        place->stock = fill_stock_array(arena, &message->places[i]->stock, 1);
        place->details = fill_stock_details_array(arena, &message->places[i]->stock, 1);
        places[i] = place;
    }
    sum->places = places;
    return sum;
}

static void fill_sums(void *object, const void *source, struct arena *arena)
{
    const hf_v1_sum_stock_response *response = source;
    hf_stock_sums *sums = object;
    const hf_stock_sum **items = arena_zalloc_array(arena, response->sums_count, sizeof *items);
    for (size_t i = 0; i < response->sums_count; i++) {
        items[i] = sum_of(response->sums[i], arena);
    }
    sums->items = items;
    sums->count = response->sums_count;
}

const struct reply_shape REPLY_SUMS =
    READ_REPLY(hf_stock_sums, SUM_STOCK_RESPONSE, fill_sums, check_sums);

/* ---- availability ---- */

static bool check_availability(const void *, const void *source, struct error *error)
{
    const hf_v1_check_stock_response *response = source;
    if (response->available != (response->failed_lines_count == 0)) {
        return error_set(error, "the reply has available: %s, but %zu failed lines",
                         response->available ? "true" : "false", response->failed_lines_count);
    }
    /* The first failed line's reason becomes the call's verdict, so it must be a refusal. The
     * ledger's refusals are the verdicts greater than HF_OK. */
    return response->available || (int)response->failed_lines[0]->reason > HF_OK ||
           error_set(error, "the reply has a failed line without a reason");
}

/* The verdict is the first failed line's reason, as it would be for a Reserve. */
static void fill_availability_reply(void *object, const void *source, struct arena *arena)
{
    hf_availability *availability = object;
    fill_availability(availability, source, arena);
    if (availability->failed_line_count > 0) {
        availability->verdict = availability->failed_lines[0].reason;
        availability->message = hf_verdict_text(availability->verdict);
    }
}

const struct reply_shape REPLY_AVAILABILITY =
    READ_REPLY(hf_availability, CHECK_STOCK_RESPONSE, fill_availability_reply, check_availability);
