/*
 * encode.c - reads as bytes: check what can't be left to the node, fill protobuf-c's structs in a
 * scratch arena (strings are not copied), pack. Commands: encode_command.c.
 */
#include "encode.h"

#include <assert.h>
#include <stdalign.h>

#include "base/limits.h"
#include "holdfast/v1/cluster.pb-c.h"
#include "holdfast/v1/ledger.pb-c.h"

#define SCRATCH_BYTES 2048

struct scratch {
    alignas(max_align_t) uint8_t room[SCRATCH_BYTES];
    struct arena arena;
};

static void scratch_init(struct scratch *scratch)
{
    arena_init(&scratch->arena, scratch->room, sizeof(scratch->room));
}

static bool pack(struct buffer *out, const ProtobufCMessage *message, struct error *error)
{
    size_t size = protobuf_c_message_get_packed_size(message);
    if (size > ENCODE_MOST_BYTES) {
        return error_set(
            error, "the request has %zu bytes; the maximum is %u. Split it into smaller requests",
            size, ENCODE_MOST_BYTES);
    }
    uint8_t *end = buffer_reserve(out, size);
    size_t packed = protobuf_c_message_pack(message, end);
    assert(packed == size);
    out->len += packed;
    return true;
}

static Holdfast__V1__Line **new_lines(struct arena *arena, const hf_line *lines, size_t count)
{
    Holdfast__V1__Line **pointers = arena_alloc(arena, count * sizeof(void *));
    Holdfast__V1__Line *items = arena_alloc(arena, count * sizeof(*items));
    for (size_t i = 0; i < count; i++) {
        holdfast__v1__line__init(&items[i]);
        items[i].sku = (char *)lines[i].sku;
        items[i].warehouse = lines[i].warehouse;
        items[i].quantity = lines[i].quantity;
        pointers[i] = &items[i];
    }
    return pointers;
}

_Static_assert((int)HF_LINEARIZABLE == HOLDFAST__V1__CONSISTENCY__LINEARIZABLE, "ledger.proto");
_Static_assert((int)HF_STALE == HOLDFAST__V1__CONSISTENCY__STALE, "");

/* The fields that every read has. */
#define FILL_FRESHNESS(message)                                                                    \
    do {                                                                                           \
        (message)->consistency = (Holdfast__V1__Consistency)freshness->consistency;                \
        (message)->min_log_index = freshness->min_log_index;                                       \
    } while (0)

static bool check_key(const hf_stock_key *key, struct error *error)
{
    return key->sku != NULL || error_set(error, "sku is NULL");
}

bool encode_get_stock(struct buffer *out, const hf_stock_key *key,
                      const struct encode_freshness *freshness, struct error *error)
{
    if (!check_key(key, error)) {
        return false;
    }
    Holdfast__V1__GetStockRequest request = HOLDFAST__V1__GET_STOCK_REQUEST__INIT;
    request.sku = (char *)key->sku;
    request.warehouse = key->warehouse;
    FILL_FRESHNESS(&request);
    return pack(out, &request.base, error);
}

bool encode_get_stocks(struct buffer *out, const hf_stock_key *keys, size_t count,
                       const struct encode_freshness *freshness, struct error *error)
{
    assert(count >= 1 && count <= LIMIT_QUERY_ITEMS && keys != NULL);
    struct scratch scratch;
    scratch_init(&scratch);
    Holdfast__V1__StockKey **pointers = arena_alloc(&scratch.arena, count * sizeof(void *));
    Holdfast__V1__StockKey *items = arena_alloc(&scratch.arena, count * sizeof(*items));
    bool good = true;
    for (size_t i = 0; i < count && good; i++) {
        holdfast__v1__stock_key__init(&items[i]);
        items[i].sku = (char *)keys[i].sku;
        items[i].warehouse = keys[i].warehouse;
        pointers[i] = &items[i];
        good = check_key(&keys[i], error) || error_wrap(error, "keys[%zu]", i);
    }
    if (good) {
        Holdfast__V1__BatchGetStockRequest request = HOLDFAST__V1__BATCH_GET_STOCK_REQUEST__INIT;
        request.n_keys = count;
        request.keys = pointers;
        FILL_FRESHNESS(&request);
        good = pack(out, &request.base, error);
    }
    arena_free(&scratch.arena);
    return good;
}

/* Fills `time` and returns it; NULL for 0, so that the field is left out. */
static Google__Protobuf__Timestamp *fill_time(Google__Protobuf__Timestamp *time, int64_t ms)
{
    google__protobuf__timestamp__init(time);
    time->seconds = ms / 1000;
    time->nanos = (int32_t)(ms % 1000) * 1000000;
    return ms != 0 ? time : NULL;
}

bool encode_sum_stock(struct buffer *out, const char *const *skus, size_t count,
                      int64_t promise_by_ms, const struct encode_freshness *freshness,
                      struct error *error)
{
    if (skus == NULL || count == 0 || count > LIMIT_SUMMED_SKUS) {
        return skus == NULL
                   ? error_set(error, "skus is NULL")
                   : error_set(error, "%zu skus given; expected 1 to %d", count, LIMIT_SUMMED_SKUS);
    }
    for (size_t i = 0; i < count; i++) {
        if (skus[i] == NULL) {
            return error_set(error, "skus[%zu] is NULL", i);
        }
    }
    Google__Protobuf__Timestamp by;
    Holdfast__V1__SumStockRequest request = HOLDFAST__V1__SUM_STOCK_REQUEST__INIT;
    request.n_skus = count;
    request.skus = (char **)skus;
    request.promise_by = fill_time(&by, promise_by_ms);
    FILL_FRESHNESS(&request);
    return pack(out, &request.base, error);
}

bool encode_check_stock(struct buffer *out, const hf_order_check *check,
                        const struct encode_freshness *freshness, struct error *error)
{
    if (check == NULL || check->size != sizeof(*check)) { /* it has not grown yet */
        return error_set(error, "the check's size is %zu; initialize it with HF_ORDER_CHECK",
                         check != NULL ? check->size : 0);
    }
    if (check->line_count == 0) {
        return error_set(error, "no lines");
    }
    if (!encode_check_lines(check->lines, check->line_count, error)) {
        return false;
    }
    struct scratch scratch;
    scratch_init(&scratch);
    Holdfast__V1__CheckStockRequest request = HOLDFAST__V1__CHECK_STOCK_REQUEST__INIT;
    request.n_lines = check->line_count;
    request.lines = new_lines(&scratch.arena, check->lines, check->line_count);
    request.replaces = (char *)check->replaces;
    request.allow_backorder = check->allow_backorder;
    FILL_FRESHNESS(&request);
    bool packed = pack(out, &request.base, error);
    arena_free(&scratch.arena);
    return packed;
}

static bool check_page(uint32_t page_size, struct error *error)
{
    return page_size <= LIMIT_PAGE_ROWS ||
           error_set(error, "page_size is %u; the maximum is %d", page_size, LIMIT_PAGE_ROWS);
}

bool encode_list_stock(struct buffer *out, const hf_stock_filter *filter, uint32_t page_size,
                       const char *page_token, const struct encode_freshness *freshness,
                       struct error *error)
{
    const hf_stock_filter all = HF_STOCK_FILTER;
    filter = filter != NULL ? filter : &all;
    if (filter->size != sizeof(*filter)) { /* it has not grown yet */
        return error_set(error, "the filter's size is %zu; initialize it with HF_STOCK_FILTER",
                         filter->size);
    }
    if (!check_page(page_size, error)) {
        return false;
    }
    Holdfast__V1__ListStockRequest request = HOLDFAST__V1__LIST_STOCK_REQUEST__INIT;
    request.sku_prefix = (char *)filter->sku_prefix;
    request.warehouse = filter->warehouse;
    request.low_stock_only = filter->low_only;
    request.overcommitted_only = filter->overcommitted_only;
    request.retired_too = filter->retired_too;
    request.page_size = (int32_t)page_size;
    request.page_token = (char *)page_token;
    FILL_FRESHNESS(&request);
    return pack(out, &request.base, error);
}

bool encode_get_warehouse(struct buffer *out, uint32_t warehouse,
                          const struct encode_freshness *freshness, struct error *error)
{
    Holdfast__V1__GetWarehouseRequest request = HOLDFAST__V1__GET_WAREHOUSE_REQUEST__INIT;
    request.warehouse = warehouse;
    FILL_FRESHNESS(&request);
    return pack(out, &request.base, error);
}

bool encode_get_settings(struct buffer *out, const struct encode_freshness *freshness,
                         struct error *error)
{
    Holdfast__V1__GetSettingsRequest request = HOLDFAST__V1__GET_SETTINGS_REQUEST__INIT;
    FILL_FRESHNESS(&request);
    return pack(out, &request.base, error);
}

bool encode_list_users(struct buffer *out, uint32_t page_size, const char *page_token,
                       const struct encode_freshness *freshness, struct error *error)
{
    if (!check_page(page_size, error)) {
        return false;
    }
    Holdfast__V1__ListUsersRequest request = HOLDFAST__V1__LIST_USERS_REQUEST__INIT;
    request.page_size = (int32_t)page_size;
    request.page_token = (char *)page_token;
    FILL_FRESHNESS(&request);
    return pack(out, &request.base, error);
}

bool encode_list_warehouses(struct buffer *out, uint32_t page_size, const char *page_token,
                            const struct encode_freshness *freshness, struct error *error)
{
    if (!check_page(page_size, error)) {
        return false;
    }
    Holdfast__V1__ListWarehousesRequest request = HOLDFAST__V1__LIST_WAREHOUSES_REQUEST__INIT;
    request.page_size = (int32_t)page_size;
    request.page_token = (char *)page_token;
    FILL_FRESHNESS(&request);
    return pack(out, &request.base, error);
}

bool encode_get_transfer(struct buffer *out, const char *transfer_id,
                         const struct encode_freshness *freshness, struct error *error)
{
    if (transfer_id == NULL) {
        return error_set(error, "transfer_id is NULL");
    }
    Holdfast__V1__GetTransferRequest request = HOLDFAST__V1__GET_TRANSFER_REQUEST__INIT;
    request.transfer_id = (char *)transfer_id;
    FILL_FRESHNESS(&request);
    return pack(out, &request.base, error);
}

bool encode_list_transfers(struct buffer *out, uint32_t page_size, const char *page_token,
                           const struct encode_freshness *freshness, struct error *error)
{
    if (!check_page(page_size, error)) {
        return false;
    }
    Holdfast__V1__ListTransfersRequest request = HOLDFAST__V1__LIST_TRANSFERS_REQUEST__INIT;
    request.page_size = (int32_t)page_size;
    request.page_token = (char *)page_token;
    FILL_FRESHNESS(&request);
    return pack(out, &request.base, error);
}

bool encode_list_waiting_adjustments(struct buffer *out, uint32_t page_size, const char *page_token,
                                     const struct encode_freshness *freshness, struct error *error)
{
    if (!check_page(page_size, error)) {
        return false;
    }
    Holdfast__V1__ListWaitingAdjustmentsRequest request =
        HOLDFAST__V1__LIST_WAITING_ADJUSTMENTS_REQUEST__INIT;
    request.page_size = (int32_t)page_size;
    request.page_token = (char *)page_token;
    FILL_FRESHNESS(&request);
    return pack(out, &request.base, error);
}

static bool check_count_id(const char *count_id, struct error *error)
{
    return count_id != NULL || error_set(error, "count_id is NULL");
}

bool encode_get_count(struct buffer *out, const char *count_id,
                      const struct encode_freshness *freshness, struct error *error)
{
    if (!check_count_id(count_id, error)) {
        return false;
    }
    Holdfast__V1__GetCountRequest request = HOLDFAST__V1__GET_COUNT_REQUEST__INIT;
    request.count_id = (char *)count_id;
    FILL_FRESHNESS(&request);
    return pack(out, &request.base, error);
}

bool encode_list_counts(struct buffer *out, uint32_t page_size, const char *page_token,
                        const struct encode_freshness *freshness, struct error *error)
{
    if (!check_page(page_size, error)) {
        return false;
    }
    Holdfast__V1__ListCountsRequest request = HOLDFAST__V1__LIST_COUNTS_REQUEST__INIT;
    request.page_size = (int32_t)page_size;
    request.page_token = (char *)page_token;
    FILL_FRESHNESS(&request);
    return pack(out, &request.base, error);
}

bool encode_list_count_lines(struct buffer *out, const char *count_id, hf_count_lines which,
                             uint32_t page_size, const char *page_token,
                             const struct encode_freshness *freshness, struct error *error)
{
    if (!check_count_id(count_id, error) || !check_page(page_size, error)) {
        return false;
    }
    Holdfast__V1__ListCountLinesRequest request = HOLDFAST__V1__LIST_COUNT_LINES_REQUEST__INIT;
    request.count_id = (char *)count_id;
    request.which = (Holdfast__V1__ListCountLinesRequest__Which)which;
    request.page_size = (int32_t)page_size;
    request.page_token = (char *)page_token;
    FILL_FRESHNESS(&request);
    return pack(out, &request.base, error);
}

bool encode_list_orders(struct buffer *out, const hf_order_filter *filter, uint32_t page_size,
                        const char *page_token, const struct encode_freshness *freshness,
                        struct error *error)
{
    const hf_order_filter all = HF_ORDER_FILTER;
    Google__Protobuf__Timestamp before;
    Holdfast__V1__ListOrdersRequest request = HOLDFAST__V1__LIST_ORDERS_REQUEST__INIT;
    filter = filter != NULL ? filter : &all;
    if (filter->size != sizeof(*filter)) { /* it has not grown yet */
        return error_set(error, "the filter's size is %zu; initialize it with HF_ORDER_FILTER",
                         filter->size);
    }
    if (!check_page(page_size, error)) {
        return false;
    }
    request.state = (Holdfast__V1__Order__State)filter->state;
    request.sku = (char *)filter->sku;
    request.warehouse = filter->warehouse;
    request.expires_before = fill_time(&before, filter->expires_before_ms);
    request.page_size = (int32_t)page_size;
    request.page_token = (char *)page_token;
    FILL_FRESHNESS(&request);
    return pack(out, &request.base, error);
}

bool encode_get_order(struct buffer *out, const char *order_id,
                      const struct encode_freshness *freshness, struct error *error)
{
    if (order_id == NULL) {
        return error_set(error, "order_id is NULL");
    }
    Holdfast__V1__GetOrderRequest request = HOLDFAST__V1__GET_ORDER_REQUEST__INIT;
    request.order_id = (char *)order_id;
    FILL_FRESHNESS(&request);
    return pack(out, &request.base, error);
}

bool encode_list_history(struct buffer *out, const hf_stock_key *key, uint32_t page_size,
                         const char *page_token, const struct encode_freshness *freshness,
                         struct error *error)
{
    if (!check_key(key, error) || !check_page(page_size, error)) {
        return false;
    }
    Holdfast__V1__ListHistoryRequest request = HOLDFAST__V1__LIST_HISTORY_REQUEST__INIT;
    request.sku = (char *)key->sku;
    request.warehouse = key->warehouse;
    request.page_size = (int32_t)page_size;
    request.page_token = (char *)page_token;
    FILL_FRESHNESS(&request);
    return pack(out, &request.base, error);
}

/* ---- the past ---- */

static bool check_filter(const hf_history_filter *filter, struct error *error)
{
    return filter->size == sizeof(*filter) || /* it has not grown yet */
           error_set(error, "the filter's size is %zu; initialize it with HF_HISTORY_FILTER",
                     filter->size);
}

bool encode_find_history(struct buffer *out, const hf_history_filter *filter, uint32_t page_size,
                         const char *page_token, const struct encode_freshness *freshness,
                         struct error *error)
{
    const hf_history_filter all = HF_HISTORY_FILTER;
    Google__Protobuf__Timestamp since;
    Google__Protobuf__Timestamp until;
    Holdfast__V1__ListHistoryRequest request = HOLDFAST__V1__LIST_HISTORY_REQUEST__INIT;
    filter = filter != NULL ? filter : &all;
    if (!check_filter(filter, error) || !check_page(page_size, error)) {
        return false;
    }
    request.sku = (char *)filter->sku;
    request.warehouse = filter->warehouse;
    request.order_id = (char *)filter->order_id;
    request.actor = (char *)filter->actor;
    request.since = fill_time(&since, filter->since_ms);
    request.until = fill_time(&until, filter->until_ms);
    request.newest_first = filter->newest_first;
    request.all_skus = filter->sku == NULL && filter->order_id == NULL;
    request.page_size = (int32_t)page_size;
    request.page_token = (char *)page_token;
    FILL_FRESHNESS(&request);
    return pack(out, &request.base, error);
}

bool encode_sum_history(struct buffer *out, const hf_history_filter *filter, uint32_t page_size,
                        const char *page_token, const struct encode_freshness *freshness,
                        struct error *error)
{
    const hf_history_filter all = HF_HISTORY_FILTER;
    Google__Protobuf__Timestamp since;
    Google__Protobuf__Timestamp until;
    Holdfast__V1__SumHistoryRequest request = HOLDFAST__V1__SUM_HISTORY_REQUEST__INIT;
    filter = filter != NULL ? filter : &all;
    if (!check_filter(filter, error) || !check_page(page_size, error)) {
        return false;
    }
    if (filter->order_id != NULL || filter->newest_first) {
        return error_set(error, "%s is not supported by hf_sum_history",
                         filter->order_id != NULL ? "order_id" : "newest_first");
    }
    request.sku = (char *)filter->sku;
    request.warehouse = filter->warehouse;
    request.actor = (char *)filter->actor;
    request.since = fill_time(&since, filter->since_ms);
    request.until = fill_time(&until, filter->until_ms);
    request.page_size = (int32_t)page_size;
    request.page_token = (char *)page_token;
    FILL_FRESHNESS(&request);
    return pack(out, &request.base, error);
}

bool encode_list_past_stock(struct buffer *out, const struct past_question *question,
                            const struct encode_freshness *freshness, struct error *error)
{
    Google__Protobuf__Timestamp at;
    Holdfast__V1__ListPastStockRequest request = HOLDFAST__V1__LIST_PAST_STOCK_REQUEST__INIT;
    if (!check_page(question->page_size, error)) {
        return false;
    }
    if (question->keys == NULL ? question->key_count != 0
                               : question->key_count < 1 || question->key_count > LIMIT_PAGE_ROWS) {
        return error_set(error, "%zu keys given; expected 1 to %d, or NULL for all",
                         question->key_count, LIMIT_PAGE_ROWS);
    }
    struct scratch scratch;
    scratch_init(&scratch);
    request.n_keys = question->key_count;
    request.keys = arena_alloc(&scratch.arena, question->key_count * sizeof(void *));
    bool good = true;
    for (size_t i = 0; good && i < question->key_count; i++) {
        Holdfast__V1__StockKey *key = arena_alloc(&scratch.arena, sizeof(*key));
        good = check_key(&question->keys[i], error) || error_wrap(error, "keys[%zu]", i);
        holdfast__v1__stock_key__init(key);
        key->sku = (char *)question->keys[i].sku;
        key->warehouse = question->keys[i].warehouse;
        request.keys[i] = key;
    }
    (void)fill_time(&at, question->at_ms); /* 0 is a time here */
    request.at = &at;
    request.page_size = (int32_t)question->page_size;
    request.page_token = (char *)question->page_token;
    FILL_FRESHNESS(&request);
    good = good && pack(out, &request.base, error);
    arena_free(&scratch.arena);
    return good;
}

void encode_verify(struct buffer *out, uint64_t at_index)
{
    Holdfast__V1__VerifyRequest request = HOLDFAST__V1__VERIFY_REQUEST__INIT;
    struct error error;
    request.at_index = at_index;
    bool packed = pack(out, &request.base, &error);
    assert(packed); /* a number is not too large */
}
