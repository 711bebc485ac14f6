/*
 * read_calls.c - the public calls that ask: stocks, orders, history, and one node about itself.
 * Each is: begin a request, encode it, hand it over, wait or not.
 */
#include "background.h"

#include "base/limits.h"
#include "holdfast/v1/cluster.pb-c.h"
#include "holdfast/v1/ledger.pb-c.h"
#include "method.h"

#define READ_ROOM_BYTES 512

/* How fresh the answer must be, as the options say. */
static bool take_freshness(struct request *request, const hf_call_options *options,
                           struct encode_freshness *freshness)
{
    *freshness = (struct encode_freshness){0};
    request->takes_freshness = true;
    if (options == NULL) {
        return true;
    }
    if (options->consistency != HF_LINEARIZABLE && options->consistency != HF_STALE) {
        return error_set(&request->error, "consistency is %d; expected HF_LINEARIZABLE or HF_STALE",
                         (int)options->consistency);
    }
    request->call->is_spread = options->consistency == HF_STALE;
    freshness->consistency = options->consistency;
    freshness->min_log_index = options->min_log_index;
    return true;
}

/* ---- stocks ---- */

/* Only reads that need no age and no index are gathered. */
static bool encode_key(struct request *request, const hf_stock_key *key,
                       const struct encode_freshness *freshness)
{
    if (freshness->consistency == HF_LINEARIZABLE && freshness->min_log_index == 0) {
        request->call->gathered_as = GATHERED_STOCKS;
    }
    return encode_get_stock(&request->call->request, key, freshness, &request->error);
}

hf_verdict hf_get_stock(hf_client *client, const char *sku, uint32_t warehouse,
                        const hf_call_options *options, hf_stock_list **out)
{
    hf_stock_key key = {sku, warehouse};
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_STOCK, READ_ROOM_BYTES)) {
        struct encode_freshness freshness;
        bool encoded =
            take_freshness(&request, options, &freshness) && encode_key(&request, &key, &freshness);
        request_check(&request, encoded);
        if (encoded) {
            decode_prepare_stocks(request.object, &key, 1);
        }
    }
    return request_wait(&request, METHOD_PATH(get_stock), options, out);
}

static bool check_keys(const hf_stock_key *keys, size_t count, struct error *error)
{
    if (keys == NULL) {
        return error_set(error, "keys is NULL");
    }
    return (count >= 1 && count <= LIMIT_QUERY_ITEMS) ||
           error_set(error, "%zu keys given; expected 1 to %d", count, LIMIT_QUERY_ITEMS);
}

static const char *encode_keys(struct request *request, const hf_stock_key *keys, size_t count,
                               const hf_call_options *options)
{
    struct buffer *out = &request->call->request;
    struct encode_freshness freshness;
    bool encoded = check_keys(keys, count, &request->error) &&
                   take_freshness(request, options, &freshness) &&
                   (count == 1 ? encode_key(request, keys, &freshness)
                               : encode_get_stocks(out, keys, count, &freshness, &request->error));
    request_check(request, encoded);
    if (encoded) {
        decode_prepare_stocks(request->object, keys, count);
    }
    return count == 1 ? METHOD_PATH(get_stock) : METHOD_PATH(batch_get_stock);
}

static const struct reply_shape *shape_of(size_t count)
{
    return count == 1 ? &REPLY_STOCKS_OF_ONE : &REPLY_STOCKS;
}

hf_verdict hf_get_stocks(hf_client *client, const hf_stock_key *keys, size_t count,
                         const hf_call_options *options, hf_stock_list **out)
{
    struct request request;
    const char *path = NULL;
    if (request_begin(&request, client, REQUEST_WAITS, shape_of(count), READ_ROOM_BYTES)) {
        path = encode_keys(&request, keys, count, options);
    }
    return request_wait(&request, path, options, out);
}

int hf_submit_get_stocks(hf_client *client, const hf_stock_key *keys, size_t count,
                         const hf_call_options *options, hf_stock_callback callback, void *user)
{
    struct request request;
    const char *path = NULL;
    if (request_begin(&request, client, REQUEST_SUBMITS, shape_of(count), READ_ROOM_BYTES)) {
        path = encode_keys(&request, keys, count, options);
    }
    return request_submit(&request, path, options,
                          (struct program_callback){.on_stocks = callback, .user = user});
}

hf_verdict hf_find_stock(hf_client *client, const hf_stock_filter *filter, uint32_t page_size,
                         const char *page_token, const hf_call_options *options,
                         hf_stock_list **out)
{
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_STOCK_PAGE, READ_ROOM_BYTES)) {
        struct encode_freshness freshness;
        request_check(&request, take_freshness(&request, options, &freshness) &&
                                    encode_list_stock(&request.call->request, filter, page_size,
                                                      page_token, &freshness, &request.error));
    }
    return request_wait(&request, METHOD_PATH(list_stock), options, out);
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
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_SUMS, READ_ROOM_BYTES)) {
        struct encode_freshness freshness;
        request_check(&request, take_freshness(&request, options, &freshness) &&
                                    encode_sum_stock(&request.call->request, skus, count,
                                                     promise_by_ms, &freshness, &request.error));
    }
    return request_wait(&request, METHOD_PATH(sum_stock), options, out);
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
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_AVAILABILITY, READ_ROOM_BYTES)) {
        struct encode_freshness freshness;
        request_check(&request, take_freshness(&request, options, &freshness) &&
                                    encode_check_stock(&request.call->request, check, &freshness,
                                                       &request.error));
    }
    return request_wait(&request, METHOD_PATH(check_stock), options, out);
}

/* ---- stocktakings ---- */

hf_verdict hf_get_count(hf_client *client, const char *count_id, const hf_call_options *options,
                        hf_count_list **out)
{
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_COUNT, READ_ROOM_BYTES)) {
        struct encode_freshness freshness;
        request_check(&request, take_freshness(&request, options, &freshness) &&
                                    encode_get_count(&request.call->request, count_id, &freshness,
                                                     &request.error));
    }
    return request_wait(&request, METHOD_PATH(get_count), options, out);
}

hf_verdict hf_list_counts(hf_client *client, uint32_t page_size, const char *page_token,
                          const hf_call_options *options, hf_count_list **out)
{
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_COUNT_PAGE, READ_ROOM_BYTES)) {
        struct encode_freshness freshness;
        request_check(&request, take_freshness(&request, options, &freshness) &&
                                    encode_list_counts(&request.call->request, page_size,
                                                       page_token, &freshness, &request.error));
    }
    return request_wait(&request, METHOD_PATH(list_counts), options, out);
}

hf_verdict hf_list_count_lines(hf_client *client, const char *count_id, hf_count_lines which,
                               uint32_t page_size, const char *page_token,
                               const hf_call_options *options, hf_counted_list **out)
{
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_COUNT_LINES, READ_ROOM_BYTES)) {
        struct encode_freshness freshness;
        request_check(&request, take_freshness(&request, options, &freshness) &&
                                    encode_list_count_lines(&request.call->request, count_id, which,
                                                            page_size, page_token, &freshness,
                                                            &request.error));
    }
    return request_wait(&request, METHOD_PATH(list_count_lines), options, out);
}

/* ---- what awaits approval ---- */

hf_verdict hf_list_waiting_adjustments(hf_client *client, uint32_t page_size,
                                       const char *page_token, const hf_call_options *options,
                                       hf_adjustment_list **out)
{
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_ADJUSTMENT_PAGE, READ_ROOM_BYTES)) {
        struct encode_freshness freshness;
        request_check(&request,
                      take_freshness(&request, options, &freshness) &&
                          encode_list_waiting_adjustments(&request.call->request, page_size,
                                                          page_token, &freshness, &request.error));
    }
    return request_wait(&request, METHOD_PATH(list_waiting_adjustments), options, out);
}

/* ---- warehouses, and what is on its way between them ---- */

hf_verdict hf_get_transfer(hf_client *client, const char *transfer_id,
                           const hf_call_options *options, hf_transfer_list **out)
{
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_TRANSFER, READ_ROOM_BYTES)) {
        struct encode_freshness freshness;
        request_check(&request, take_freshness(&request, options, &freshness) &&
                                    encode_get_transfer(&request.call->request, transfer_id,
                                                        &freshness, &request.error));
    }
    return request_wait(&request, METHOD_PATH(get_transfer), options, out);
}

hf_verdict hf_list_transfers(hf_client *client, uint32_t page_size, const char *page_token,
                             const hf_call_options *options, hf_transfer_list **out)
{
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_TRANSFER_PAGE, READ_ROOM_BYTES)) {
        struct encode_freshness freshness;
        request_check(&request, take_freshness(&request, options, &freshness) &&
                                    encode_list_transfers(&request.call->request, page_size,
                                                          page_token, &freshness, &request.error));
    }
    return request_wait(&request, METHOD_PATH(list_transfers), options, out);
}

hf_verdict hf_get_warehouse(hf_client *client, uint32_t warehouse, const hf_call_options *options,
                            hf_warehouse_list **out)
{
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_WAREHOUSE, READ_ROOM_BYTES)) {
        struct encode_freshness freshness;
        request_check(&request, take_freshness(&request, options, &freshness) &&
                                    encode_get_warehouse(&request.call->request, warehouse,
                                                         &freshness, &request.error));
    }
    return request_wait(&request, METHOD_PATH(get_warehouse), options, out);
}

hf_verdict hf_list_warehouses(hf_client *client, uint32_t page_size, const char *page_token,
                              const hf_call_options *options, hf_warehouse_list **out)
{
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_WAREHOUSE_PAGE, READ_ROOM_BYTES)) {
        struct encode_freshness freshness;
        request_check(&request, take_freshness(&request, options, &freshness) &&
                                    encode_list_warehouses(&request.call->request, page_size,
                                                           page_token, &freshness, &request.error));
    }
    return request_wait(&request, METHOD_PATH(list_warehouses), options, out);
}

hf_verdict hf_get_settings(hf_client *client, const hf_call_options *options, hf_settings **out)
{
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_SETTINGS, READ_ROOM_BYTES)) {
        struct encode_freshness freshness;
        request_check(&request,
                      take_freshness(&request, options, &freshness) &&
                          encode_get_settings(&request.call->request, &freshness, &request.error));
    }
    return request_wait(&request, METHOD_PATH(get_settings), options, out);
}

int hf_submit_identify(hf_client *client, const hf_call_options *options,
                       hf_identity_callback callback, void *user)
{
    struct request request; /* whose message is empty */
    (void)request_begin(&request, client, REQUEST_SUBMITS, &REPLY_IDENTITY, READ_ROOM_BYTES);
    return request_submit(&request, METHOD_PATH(identify), options,
                          (struct program_callback){.on_identity = callback, .user = user});
}

hf_verdict hf_list_users(hf_client *client, uint32_t page_size, const char *page_token,
                         const hf_call_options *options, hf_user_list **out)
{
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_USERS, READ_ROOM_BYTES)) {
        struct encode_freshness freshness;
        request_check(&request, take_freshness(&request, options, &freshness) &&
                                    encode_list_users(&request.call->request, page_size, page_token,
                                                      &freshness, &request.error));
    }
    return request_wait(&request, METHOD_PATH(list_users), options, out);
}

/* ---- orders and history ---- */

hf_verdict hf_get_order(hf_client *client, const char *order_id, const hf_call_options *options,
                        hf_order **out)
{
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_ORDER, READ_ROOM_BYTES)) {
        struct encode_freshness freshness;
        request_check(&request, take_freshness(&request, options, &freshness) &&
                                    encode_get_order(&request.call->request, order_id, &freshness,
                                                     &request.error));
    }
    return request_wait(&request, METHOD_PATH(get_order), options, out);
}

hf_verdict hf_list_orders(hf_client *client, const hf_order_filter *filter, uint32_t page_size,
                          const char *page_token, const hf_call_options *options,
                          hf_order_list **out)
{
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_ORDERS, READ_ROOM_BYTES)) {
        struct encode_freshness freshness;
        request_check(&request, take_freshness(&request, options, &freshness) &&
                                    encode_list_orders(&request.call->request, filter, page_size,
                                                       page_token, &freshness, &request.error));
    }
    return request_wait(&request, METHOD_PATH(list_orders), options, out);
}

hf_verdict hf_list_history(hf_client *client, const char *sku, uint32_t warehouse,
                           uint32_t page_size, const char *page_token,
                           const hf_call_options *options, hf_history **out)
{
    hf_stock_key key = {sku, warehouse};
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_HISTORY, READ_ROOM_BYTES)) {
        struct encode_freshness freshness;
        request_check(&request, take_freshness(&request, options, &freshness) &&
                                    encode_list_history(&request.call->request, &key, page_size,
                                                        page_token, &freshness, &request.error));
    }
    return request_wait(&request, METHOD_PATH(list_history), options, out);
}

/* ---- the past ---- */

hf_verdict hf_find_history(hf_client *client, const hf_history_filter *filter, uint32_t page_size,
                           const char *page_token, const hf_call_options *options, hf_history **out)
{
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_HISTORY, READ_ROOM_BYTES)) {
        struct encode_freshness freshness;
        request_check(&request, take_freshness(&request, options, &freshness) &&
                                    encode_find_history(&request.call->request, filter, page_size,
                                                        page_token, &freshness, &request.error));
    }
    return request_wait(&request, METHOD_PATH(list_history), options, out);
}

hf_verdict hf_sum_history(hf_client *client, const hf_history_filter *filter, uint32_t page_size,
                          const char *page_token, const hf_call_options *options,
                          hf_history_sums **out)
{
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_HISTORY_SUMS, READ_ROOM_BYTES)) {
        struct encode_freshness freshness;
        request_check(&request, take_freshness(&request, options, &freshness) &&
                                    encode_sum_history(&request.call->request, filter, page_size,
                                                       page_token, &freshness, &request.error));
    }
    return request_wait(&request, METHOD_PATH(sum_history), options, out);
}

hf_verdict hf_list_past_stock(hf_client *client, int64_t at_ms, const hf_stock_key *keys,
                              size_t key_count, uint32_t page_size, const char *page_token,
                              const hf_call_options *options, hf_past_stock_list **out)
{
    const struct past_question question = {at_ms, keys, key_count, page_size, page_token};
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_PAST_STOCK, READ_ROOM_BYTES)) {
        struct encode_freshness freshness;
        request_check(&request, take_freshness(&request, options, &freshness) &&
                                    encode_list_past_stock(&request.call->request, &question,
                                                           &freshness, &request.error));
    }
    return request_wait(&request, METHOD_PATH(list_past_stock), options, out);
}

/* ---- one node ---- */

hf_verdict hf_get_status(hf_client *client, const char *endpoint, const hf_call_options *options,
                         hf_status **out)
{
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_STATUS, READ_ROOM_BYTES)) {
        request_ask_only(&request, endpoint);
    }
    return request_wait(&request, METHOD_PATH(status), options, out);
}

hf_verdict hf_verify_at(hf_client *client, const char *endpoint, uint64_t at_index,
                        const hf_call_options *options, hf_verification **out)
{
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_VERIFICATION, READ_ROOM_BYTES)) {
        encode_verify(&request.call->request, at_index);
        request_ask_only(&request, endpoint);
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
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_SNAPSHOT, READ_ROOM_BYTES)) {
        request_ask_only(&request, endpoint);
    }
    return request_wait(&request, METHOD_PATH(take_snapshot), options, out);
}
