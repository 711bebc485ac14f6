/*
 * decode_stocks.c - replies that tell of stocks, and what is available of them: see decode.h.
 */
#include <assert.h>

#include "decode_parts.h"

const hf_stock_details *hf_stock_list_details(const hf_stock_list *list, size_t at)
{
    return (const hf_stock_details *)list->details + at;
}

void decode_prepare_stocks(hf_stock_list *list, const hf_stock_key *keys, size_t count)
{
    struct arena *arena = object_arena(list);
    hf_stock_item *items = arena_zalloc_array(arena, count, sizeof(*items));
    for (size_t i = 0; i < count; i++) {
        items[i].stock.sku = arena_copy_string(arena, keys[i].sku);
        items[i].stock.warehouse = keys[i].warehouse != 0 ? keys[i].warehouse : 1;
    }
    list->items = items;
    list->details = arena_zalloc_array(arena, count, sizeof(hf_stock_details));
    list->count = count;
    list->next_page_token = "";
}

static hf_stock_item *stock_items_of(hf_stock_list *list)
{
    return (hf_stock_item *)list->items;
}

static hf_stock_details *stock_details_of(hf_stock_list *list)
{
    return (hf_stock_details *)list->details;
}

/* Numbers only: the key is ours, and stands. */
static bool fill_stock_item(hf_stock_list *list, size_t at,
                            const Holdfast__V1__GetStockResponse *reply, struct error *error)
{
    hf_stock_item *item = &stock_items_of(list)[at];
    hf_verdict verdict = decode_verdict((int)reply->verdict, error);
    if (verdict == HF_VERDICT_UNSPECIFIED) {
        return false;
    }
    if (verdict == HF_OK && reply->stock == NULL) {
        return error_set(error, "the reply is OK but has no stock");
    }
    item->verdict = verdict;
    if (verdict == HF_OK) {
        const Holdfast__V1__Stock *stock = reply->stock;
        item->stock.on_hand = stock->on_hand;
        item->stock.reserved = stock->reserved;
        item->stock.available = stock->available;
        item->stock.version = stock->version;
        item->stock.low_stock_threshold = stock->low_stock_threshold;
        item->stock.created_at_ms = decode_timestamp_ms(stock->created_at);
        item->stock.updated_at_ms = decode_timestamp_ms(stock->updated_at);
        item->stock.last_index = stock->last_index;
        stock_details_of(list)[at] = decode_details_of(stock);
    }
    return true;
}

static bool decode_single_stock(hf_stock_list *list, struct bytes reply, uint32_t attempts,
                                struct error *error)
{
    assert(list->count == 1);
    struct scratch scratch;
    const Holdfast__V1__GetStockResponse *message =
        decode_unpack(&scratch, &holdfast__v1__get_stock_response__descriptor, reply, error);
    bool good = message != NULL && fill_stock_item(list, 0, message, error);
    if (good) {
        list->log_index = message->log_index;
        list->age_ms = decode_duration_ms(message->age);
        list->attempts = attempts;
    }
    arena_free(&scratch.arena);
    return good;
}

static hf_verdict stock_list_end(hf_stock_list *list, bool good, hf_verdict verdict)
{
    list->verdict = good ? verdict : HF_VERDICT_UNSPECIFIED;
    list->message = hf_verdict_text(verdict);
    return list->verdict;
}

static hf_verdict decode_stock(void *object, struct bytes reply, uint32_t attempts,
                               struct error *error)
{
    hf_stock_list *list = object;
    bool good = decode_single_stock(list, reply, attempts, error);
    return stock_list_end(list, good, list->items[0].verdict);
}

static hf_verdict decode_stocks_of_one(void *object, struct bytes reply, uint32_t attempts,
                                       struct error *error)
{
    hf_stock_list *list = object;
    bool good = decode_single_stock(list, reply, attempts, error);
    return stock_list_end(list, good, HF_OK);
}

static bool fill_stocks(hf_stock_list *list, const Holdfast__V1__BatchGetStockResponse *reply,
                        uint32_t attempts, struct error *error)
{
    if (reply->n_stocks != list->count) {
        return error_set(error, "the reply has %zu stock levels for %zu keys", reply->n_stocks,
                         list->count);
    }
    for (size_t i = 0; i < list->count; i++) {
        if (!fill_stock_item(list, i, reply->stocks[i], error)) {
            return error_wrap(error, "stocks[%zu]", i);
        }
    }
    list->log_index = reply->log_index;
    list->age_ms = decode_duration_ms(reply->age);
    list->attempts = attempts;
    return true;
}

static hf_verdict decode_stocks(void *object, struct bytes reply, uint32_t attempts,
                                struct error *error)
{
    hf_stock_list *list = object;
    struct scratch scratch;
    const Holdfast__V1__BatchGetStockResponse *message =
        decode_unpack(&scratch, &holdfast__v1__batch_get_stock_response__descriptor, reply, error);
    bool good = message != NULL && fill_stocks(list, message, attempts, error);
    arena_free(&scratch.arena);
    return stock_list_end(list, good, HF_OK);
}

static hf_verdict decode_stock_page(void *object, struct bytes reply, uint32_t attempts,
                                    struct error *error)
{
    hf_stock_list *list = object;
    struct arena *arena = object_arena(object);
    struct scratch scratch;
    const Holdfast__V1__ListStockResponse *message =
        decode_unpack(&scratch, &holdfast__v1__list_stock_response__descriptor, reply, error);
    if (message != NULL) {
        hf_stock_item *items = arena_zalloc_array(arena, message->n_stocks, sizeof(*items));
        hf_stock_details *details = arena_zalloc_array(arena, message->n_stocks, sizeof(*details));
        for (size_t i = 0; i < message->n_stocks; i++) {
            items[i].verdict = HF_OK;
            items[i].stock = decode_stock_of(arena, message->stocks[i]);
            details[i] = decode_details_of(message->stocks[i]);
        }
        list->items = items;
        list->details = details;
        list->count = message->n_stocks;
        list->next_page_token = decode_text(arena, message->next_page_token);
        list->log_index = message->log_index;
        list->age_ms = decode_duration_ms(message->age);
        list->attempts = attempts;
    }
    arena_free(&scratch.arena);
    return stock_list_end(list, message != NULL, HF_OK);
}

static void fail_stock_list(void *object, const struct reply_failure *failure)
{
    hf_stock_list *list = object;
    list->verdict = failure->verdict;
    list->message = arena_copy_string(object_arena(object), failure->message);
    list->attempts = failure->attempts;
    list->next_page_token = "";
    for (size_t i = 0; i < list->count; i++) {
        stock_items_of(list)[i].verdict = failure->verdict;
    }
}

const struct reply_shape REPLY_STOCK = {sizeof(hf_stock_list), true, decode_stock, fail_stock_list,
                                        .says_resent = false};
const struct reply_shape REPLY_STOCKS_OF_ONE = {sizeof(hf_stock_list), true, decode_stocks_of_one,
                                                fail_stock_list, .says_resent = false};
const struct reply_shape REPLY_STOCKS = {sizeof(hf_stock_list), true, decode_stocks,
                                         fail_stock_list, .says_resent = false};
const struct reply_shape REPLY_STOCK_PAGE = {sizeof(hf_stock_list), true, decode_stock_page,
                                             fail_stock_list, .says_resent = false};

/* ---- availability ---- */

/* The verdict is the first failing line's reason, as it would be a Reserve's. */
static hf_verdict fill_availability(hf_availability *availability, struct arena *arena,
                                    const Holdfast__V1__CheckStockResponse *reply,
                                    struct error *error)
{
    if (reply->available != (reply->n_failed_lines == 0)) {
        error_set(error, "the reply has available: %s, but %zu failed lines",
                  reply->available ? "true" : "false", reply->n_failed_lines);
        return HF_VERDICT_UNSPECIFIED;
    }
    hf_verdict verdict =
        reply->available ? HF_OK : decode_verdict((int)reply->failed_lines[0]->reason, error);
    if (!reply->available && verdict == HF_OK) {
        error_set(error, "the reply has a failed line whose reason is OK");
        return HF_VERDICT_UNSPECIFIED;
    }
    availability->verdict = verdict;
    availability->message = hf_verdict_text(verdict);
    availability->log_index = reply->log_index;
    availability->age_ms = decode_duration_ms(reply->age);
    availability->failed_lines =
        decode_failed_lines(arena, reply->failed_lines, reply->n_failed_lines);
    availability->failed_line_count = reply->n_failed_lines;
    return verdict;
}

static hf_verdict decode_availability(void *object, struct bytes reply, uint32_t attempts,
                                      struct error *error)
{
    hf_availability *availability = object;
    struct scratch scratch;
    hf_verdict verdict = HF_VERDICT_UNSPECIFIED;
    const Holdfast__V1__CheckStockResponse *message =
        decode_unpack(&scratch, &holdfast__v1__check_stock_response__descriptor, reply, error);
    if (message != NULL) {
        verdict = fill_availability(availability, object_arena(object), message, error);
        availability->attempts = attempts;
    }
    arena_free(&scratch.arena);
    return verdict;
}

static void fail_availability(void *object, const struct reply_failure *failure)
{
    hf_availability *availability = object;
    availability->verdict = failure->verdict;
    availability->message = arena_copy_string(object_arena(object), failure->message);
    availability->attempts = failure->attempts;
}

const struct reply_shape REPLY_AVAILABILITY = {sizeof(hf_availability), true, decode_availability,
                                               fail_availability, .says_resent = false};
