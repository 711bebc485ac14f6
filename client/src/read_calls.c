/*
 * read_calls.c - the public reads of holdfast.h, and the single-node calls of node.h. Each read is
 * converted to the corresponding request of messages.h.
 */
#include "client/private.h"
#include "codec/method.h"
#include "codecs.h"
#include "holdfast/v1/cluster.pb-c.h"
#include "read_call.h"

/* Checks the `size` of a filter struct. These structs never grow, so the size must match
 * exactly. */
static bool check_size(size_t size, size_t expected, const char *initializer, struct error *error)
{
    return size == expected ||
           error_set(error, "size is %zu; initialize it with %s", size, initializer);
}

static bool check_count(const char *name, const void *items, size_t count, size_t maximum,
                        struct error *error)
{
    if (items == NULL) {
        return error_set(error, "%s is NULL", name);
    }
    return (count >= 1 && count <= maximum) ||
           error_set(error, "%zu %s given; expected 1 to %zu", count, name, maximum);
}

/* ---- stock levels ---- */

/* Encodes a read of stock levels: a GetStock for one key, or a BatchGetStock for several. Returns
 * the path of the RPC method. Invalid keys are recorded as a refusal in `request`. */
static const char *encode_keys(struct request *request, const hf_stock_key *keys, size_t count,
                               const hf_call_options *options)
{
    if (!check_count("keys", keys, count, LIMIT_QUERY_ITEMS, &request->error)) {
        request_check(request, false);
        return NULL;
    }
    const hf_v1_get_stock_request one = {.sku = keys->sku, .warehouse = keys->warehouse};
    const hf_v1_batch_get_stock_request many = {.keys = keys, .keys_count = count};
    bool encoded = count == 1 ? read_encode(request, &READ_GET_STOCK, &one, options)
                              : read_encode(request, &READ_BATCH_GET_STOCK, &many, options);
    if (encoded) {
        decode_prepare_stocks(request->object, keys, count);
    }
    /* Allow a read of one key to be combined with other calls into a batch (gather.h). A batch is
     * always linearizable and has no min_log_index, so only reads with those options may join
     * one. */
    if (count == 1 && (options == NULL ||
                       (options->consistency == HF_LINEARIZABLE && options->min_log_index == 0))) {
        request->call->gathered_as = GATHERED_STOCKS;
    }
    return count == 1 ? METHOD_PATH(get_stock) : METHOD_PATH(batch_get_stock);
}

static hf_verdict get_stocks(hf_client *client, const hf_stock_key *keys, size_t count,
                             const struct reply_shape *shape, const hf_call_options *options,
                             hf_stock_list **out)
{
    struct request request;
    const char *path = NULL;
    if (request_begin(&request, client, REQUEST_WAITS, shape, READ_ARENA_BYTES)) {
        path = encode_keys(&request, keys, count, options);
    }
    return request_wait(&request, path, options, out);
}

hf_verdict hf_get_stock(hf_client *client, const char *sku, uint32_t warehouse,
                        const hf_call_options *options, hf_stock_list **out)
{
    return get_stocks(client, &(hf_stock_key){sku, warehouse}, 1, &REPLY_STOCK, options, out);
}

static const struct reply_shape *shape_of(size_t count)
{
    return count == 1 ? &REPLY_STOCKS_OF_ONE : &REPLY_STOCKS;
}

hf_verdict hf_get_stocks(hf_client *client, const hf_stock_key *keys, size_t count,
                         const hf_call_options *options, hf_stock_list **out)
{
    return get_stocks(client, keys, count, shape_of(count), options, out);
}

int hf_submit_get_stocks(hf_client *client, const hf_stock_key *keys, size_t count,
                         const hf_call_options *options, hf_stock_callback callback, void *user)
{
    struct request request;
    const char *path = NULL;
    if (request_begin(&request, client, REQUEST_SUBMITS, shape_of(count), READ_ARENA_BYTES)) {
        path = encode_keys(&request, keys, count, options);
    }
    return request_submit(&request, path, options,
                          (struct program_callback){.on_stocks = callback, .user = user});
}

hf_verdict hf_find_stock(hf_client *client, const hf_stock_filter *filter, uint32_t page_size,
                         const char *page_token, const hf_call_options *options,
                         hf_stock_list **out)
{
    const hf_stock_filter all = HF_STOCK_FILTER;
    struct error error;
    if (filter == NULL) {
        filter = &all;
    }
    if (!check_size(filter->size, sizeof all, "HF_STOCK_FILTER", &error)) {
        return read_call_refuse(client, &error, &REPLY_STOCK_PAGE, out);
    }
    const hf_v1_list_stock_request read = {.page_size = page_size,
                                           .page_token = page_token,
                                           .sku_prefix = filter->sku_prefix,
                                           .warehouse = filter->warehouse,
                                           .low_stock_only = filter->low_only,
                                           .overcommitted_only = filter->overcommitted_only,
                                           .retired_too = filter->retired_too};
    return read_call(client, &READ_LIST_STOCK, &read, &REPLY_STOCK_PAGE, options, out);
}

hf_verdict hf_list_stock(hf_client *client, uint32_t page_size, const char *page_token,
                         const hf_call_options *options, hf_stock_list **out)
{
    return hf_find_stock(client, NULL, page_size, page_token, options, out);
}

hf_verdict hf_list_low_stock(hf_client *client, uint32_t page_size, const char *page_token,
                             const hf_call_options *options, hf_stock_list **out)
{
    hf_stock_filter filter = HF_STOCK_FILTER;
    filter.low_only = true;
    return hf_find_stock(client, &filter, page_size, page_token, options, out);
}

hf_verdict hf_list_all_stock(hf_client *client, uint32_t page_size, const char *page_token,
                             const hf_call_options *options, hf_stock_list **out)
{
    hf_stock_filter filter = HF_STOCK_FILTER;
    filter.retired_too = true;
    return hf_find_stock(client, &filter, page_size, page_token, options, out);
}

hf_verdict hf_list_overcommitted(hf_client *client, uint32_t page_size, const char *page_token,
                                 const hf_call_options *options, hf_stock_list **out)
{
    hf_stock_filter filter = HF_STOCK_FILTER;
    filter.overcommitted_only = true;
    return hf_find_stock(client, &filter, page_size, page_token, options, out);
}

hf_verdict hf_sum_stock(hf_client *client, const char *const *skus, size_t count,
                        int64_t promise_by_ms, const hf_call_options *options, hf_stock_sums **out)
{
    struct error error;
    if (!check_count("skus", (const void *)skus, count, LIMIT_SUMMED_SKUS, &error)) {
        return read_call_refuse(client, &error, &REPLY_SUMS, out);
    }
    const hf_v1_sum_stock_request read = {
        .skus = skus, .skus_count = count, .promise_by_ms = promise_by_ms};
    return read_call(client, &READ_SUM_STOCK, &read, &REPLY_SUMS, options, out);
}

hf_verdict hf_check_stock(hf_client *client, const hf_line *lines, size_t line_count,
                          const hf_call_options *options, hf_availability **out)
{
    hf_order_check check = HF_ORDER_CHECK;
    check.lines = lines;
    check.line_count = line_count;
    return hf_check_order(client, &check, options, out);
}

hf_verdict hf_check_order(hf_client *client, const hf_order_check *check,
                          const hf_call_options *options, hf_availability **out)
{
    struct error error;
    size_t size = check != NULL ? check->size : 0;
    bool is_valid = check_size(size, sizeof *check, "HF_ORDER_CHECK", &error) &&
                    (check->line_count > 0 || error_set(&error, "no lines"));
    if (!is_valid) {
        return read_call_refuse(client, &error, &REPLY_AVAILABILITY, out);
    }
    const hf_v1_check_stock_request read = {.lines = check->lines,
                                            .lines_count = check->line_count,
                                            .replaces = check->replaces,
                                            .allow_backorder = check->allow_backorder};
    return read_call(client, &READ_CHECK_STOCK, &read, &REPLY_AVAILABILITY, options, out);
}

/* ---- other records ---- */

hf_verdict hf_get_count(hf_client *client, const char *count_id, const hf_call_options *options,
                        hf_count_list **out)
{
    const hf_v1_get_count_request read = {.count_id = count_id};
    return read_call(client, &READ_GET_COUNT, &read, &REPLY_COUNT, options, out);
}

hf_verdict hf_list_counts(hf_client *client, uint32_t page_size, const char *page_token,
                          const hf_call_options *options, hf_count_list **out)
{
    const hf_v1_list_counts_request read = {.page_size = page_size, .page_token = page_token};
    return read_call(client, &READ_LIST_COUNTS, &read, &REPLY_COUNT_PAGE, options, out);
}

hf_verdict hf_list_count_lines(hf_client *client, const char *count_id, hf_count_lines which,
                               uint32_t page_size, const char *page_token,
                               const hf_call_options *options, hf_counted_list **out)
{
    const hf_v1_list_count_lines_request read = {
        .page_size = page_size, .page_token = page_token, .count_id = count_id, .which = which};
    return read_call(client, &READ_LIST_COUNT_LINES, &read, &REPLY_COUNT_LINES, options, out);
}

hf_verdict hf_list_waiting_adjustments(hf_client *client, uint32_t page_size,
                                       const char *page_token, const hf_call_options *options,
                                       hf_adjustment_list **out)
{
    const hf_v1_list_waiting_adjustments_request read = {.page_size = page_size,
                                                         .page_token = page_token};
    return read_call(client, &READ_LIST_WAITING_ADJUSTMENTS, &read, &REPLY_ADJUSTMENT_PAGE, options,
                     out);
}

hf_verdict hf_get_transfer(hf_client *client, const char *transfer_id,
                           const hf_call_options *options, hf_transfer_list **out)
{
    const hf_v1_get_transfer_request read = {.transfer_id = transfer_id};
    return read_call(client, &READ_GET_TRANSFER, &read, &REPLY_TRANSFER, options, out);
}

hf_verdict hf_list_transfers(hf_client *client, uint32_t page_size, const char *page_token,
                             const hf_call_options *options, hf_transfer_list **out)
{
    const hf_v1_list_transfers_request read = {.page_size = page_size, .page_token = page_token};
    return read_call(client, &READ_LIST_TRANSFERS, &read, &REPLY_TRANSFER_PAGE, options, out);
}

hf_verdict hf_get_warehouse(hf_client *client, uint32_t warehouse, const hf_call_options *options,
                            hf_warehouse_list **out)
{
    const hf_v1_get_warehouse_request read = {.warehouse = warehouse};
    return read_call(client, &READ_GET_WAREHOUSE, &read, &REPLY_WAREHOUSE, options, out);
}

hf_verdict hf_list_warehouses(hf_client *client, uint32_t page_size, const char *page_token,
                              const hf_call_options *options, hf_warehouse_list **out)
{
    const hf_v1_list_warehouses_request read = {.page_size = page_size, .page_token = page_token};
    return read_call(client, &READ_LIST_WAREHOUSES, &read, &REPLY_WAREHOUSE_PAGE, options, out);
}

hf_verdict hf_get_settings(hf_client *client, const hf_call_options *options, hf_settings **out)
{
    const hf_v1_get_settings_request read = {0};
    return read_call(client, &READ_GET_SETTINGS, &read, &REPLY_SETTINGS, options, out);
}

hf_verdict hf_list_users(hf_client *client, uint32_t page_size, const char *page_token,
                         const hf_call_options *options, hf_user_list **out)
{
    const hf_v1_list_users_request read = {.page_size = page_size, .page_token = page_token};
    return read_call(client, &READ_LIST_USERS, &read, &REPLY_USERS, options, out);
}

hf_verdict hf_get_order(hf_client *client, const char *order_id, const hf_call_options *options,
                        hf_order **out)
{
    const hf_v1_get_order_request read = {.order_id = order_id};
    return read_call(client, &READ_GET_ORDER, &read, &REPLY_ORDER, options, out);
}

int client_submit_get_order(hf_client *client, const char *order_id, const hf_call_options *options,
                            void (*callback)(void *user, hf_order *order), void *user)
{
    const hf_v1_get_order_request read = {.order_id = order_id};
    struct request request;
    if (request_begin(&request, client, REQUEST_SUBMITS, &REPLY_ORDER, READ_ARENA_BYTES)) {
        /* request_submit reports a failure. */
        (void)read_encode(&request, &READ_GET_ORDER, &read, options);
    }
    return request_submit(&request, METHOD_PATH(get_order), options,
                          (struct program_callback){.on_order = callback, .user = user});
}

hf_verdict hf_list_orders(hf_client *client, const hf_order_filter *filter, uint32_t page_size,
                          const char *page_token, const hf_call_options *options,
                          hf_order_list **out)
{
    const hf_order_filter all = HF_ORDER_FILTER;
    struct error error;
    if (filter == NULL) {
        filter = &all;
    }
    if (!check_size(filter->size, sizeof all, "HF_ORDER_FILTER", &error)) {
        return read_call_refuse(client, &error, &REPLY_ORDERS, out);
    }
    const hf_v1_list_orders_request read = {.page_size = page_size,
                                            .page_token = page_token,
                                            .state = filter->state,
                                            .sku = filter->sku,
                                            .warehouse = filter->warehouse,
                                            .expires_before_ms = filter->expires_before_ms};
    return read_call(client, &READ_LIST_ORDERS, &read, &REPLY_ORDERS, options, out);
}

int hf_submit_identify(hf_client *client, const hf_call_options *options,
                       hf_identity_callback callback, void *user)
{
    struct request request; /* Identify has an empty request, so there is nothing to encode */
    (void)request_begin(&request, client, REQUEST_SUBMITS, &REPLY_IDENTITY, READ_ARENA_BYTES);
    return request_submit(&request, METHOD_PATH(identify), options,
                          (struct program_callback){.on_identity = callback, .user = user});
}

/* ---- history ---- */

hf_verdict hf_list_history(hf_client *client, const char *sku, uint32_t warehouse,
                           uint32_t page_size, const char *page_token,
                           const hf_call_options *options, hf_history **out)
{
    struct error error;
    if (sku == NULL) {
        error_set(&error, "sku is NULL");
        return read_call_refuse(client, &error, &REPLY_HISTORY, out);
    }
    const hf_v1_list_history_request read = {
        .page_size = page_size, .page_token = page_token, .sku = sku, .warehouse = warehouse};
    return read_call(client, &READ_LIST_HISTORY, &read, &REPLY_HISTORY, options, out);
}

hf_verdict hf_find_history(hf_client *client, const hf_history_filter *filter, uint32_t page_size,
                           const char *page_token, const hf_call_options *options, hf_history **out)
{
    const hf_history_filter all = HF_HISTORY_FILTER;
    struct error error;
    if (filter == NULL) {
        filter = &all;
    }
    if (!check_size(filter->size, sizeof all, "HF_HISTORY_FILTER", &error)) {
        return read_call_refuse(client, &error, &REPLY_HISTORY, out);
    }
    const hf_v1_list_history_request read = {.sku = filter->sku,
                                             .warehouse = filter->warehouse,
                                             .actor = filter->actor,
                                             .since_ms = filter->since_ms,
                                             .until_ms = filter->until_ms,
                                             .page_size = page_size,
                                             .page_token = page_token,
                                             .order_id = filter->order_id,
                                             .newest_first = filter->newest_first,
                                             .all_skus =
                                                 filter->sku == NULL && filter->order_id == NULL};
    return read_call(client, &READ_LIST_HISTORY, &read, &REPLY_HISTORY, options, out);
}

hf_verdict hf_sum_history(hf_client *client, const hf_history_filter *filter, uint32_t page_size,
                          const char *page_token, const hf_call_options *options,
                          hf_history_sums **out)
{
    const hf_history_filter all = HF_HISTORY_FILTER;
    struct error error;
    if (filter == NULL) {
        filter = &all;
    }
    if (!check_size(filter->size, sizeof all, "HF_HISTORY_FILTER", &error)) {
        return read_call_refuse(client, &error, &REPLY_HISTORY_SUMS, out);
    }
    if (filter->order_id != NULL || filter->newest_first) {
        error_set(&error, "%s is not supported by hf_sum_history",
                  filter->order_id != NULL ? "order_id" : "newest_first");
        return read_call_refuse(client, &error, &REPLY_HISTORY_SUMS, out);
    }
    const hf_v1_sum_history_request read = {.sku = filter->sku,
                                            .warehouse = filter->warehouse,
                                            .actor = filter->actor,
                                            .since_ms = filter->since_ms,
                                            .until_ms = filter->until_ms,
                                            .page_size = page_size,
                                            .page_token = page_token};
    return read_call(client, &READ_SUM_HISTORY, &read, &REPLY_HISTORY_SUMS, options, out);
}

hf_verdict hf_list_past_stock(hf_client *client, int64_t at_ms, const hf_stock_key *keys,
                              size_t key_count, uint32_t page_size, const char *page_token,
                              const hf_call_options *options, hf_past_stock_list **out)
{
    struct error error;
    if (keys != NULL && !check_count("keys", keys, key_count, LIMIT_PAGE_ROWS, &error)) {
        return read_call_refuse(client, &error, &REPLY_PAST_STOCK, out);
    }
    const hf_v1_list_past_stock_request read = {.page_size = page_size,
                                                .page_token = page_token,
                                                .at_ms = at_ms,
                                                .keys = keys,
                                                .keys_count = key_count};
    return read_call(client, &READ_LIST_PAST_STOCK, &read, &REPLY_PAST_STOCK, options, out);
}

/* ---- single-node calls ---- */

hf_verdict hf_get_status(hf_client *client, const char *endpoint, const hf_call_options *options,
                         hf_status **out)
{
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_STATUS, READ_ARENA_BYTES)) {
        request_pin_endpoint(&request, endpoint);
    }
    return request_wait(&request, METHOD_PATH(status), options, out);
}

hf_verdict hf_verify_at(hf_client *client, const char *endpoint, uint64_t at_index,
                        const hf_call_options *options, hf_verification **out)
{
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_VERIFICATION, READ_ARENA_BYTES)) {
        encode_verify(&request.call->request, at_index);
        request_pin_endpoint(&request, endpoint);
    }
    return request_wait(&request, METHOD_PATH(verify), options, out);
}

hf_verdict hf_verify(hf_client *client, const char *endpoint, const hf_call_options *options,
                     hf_verification **out)
{
    return hf_verify_at(client, endpoint, 0, options, out);
}

hf_verdict hf_take_snapshot(hf_client *client, const char *endpoint, const hf_call_options *options,
                            hf_snapshot **out)
{
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_SNAPSHOT, READ_ARENA_BYTES)) {
        request_pin_endpoint(&request, endpoint);
    }
    return request_wait(&request, METHOD_PATH(take_snapshot), options, out);
}

hf_verdict hf_lift_fence(hf_client *client, const char *endpoint, const hf_call_options *options,
                         hf_fence **out)
{
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_FENCE, READ_ARENA_BYTES)) {
        request_pin_endpoint(&request, endpoint);
    }
    return request_wait(&request, METHOD_PATH(lift_fence), options, out);
}
