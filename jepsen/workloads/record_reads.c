/*
 * record_reads.c - sends reads to the cluster and records them in the test's history.
 *
 * A read with any response is recorded as :ok, even if the response is "order not found". A read
 * without a response is recorded as :fail. It is never :info (outcome unknown), because reads have
 * no effect.
 *
 * The library returns a positive verdict for a response, and a negative one if there was none.
 * It allocates a result in both cases. client->answer owns that result until the next operation.
 */
#include <assert.h>

#include <holdfast/messages.h>

#include "recording.h"

static struct event read_invocation(enum event_function function, const hf_call_options *options)
{
    return (struct event){
        .function = function,
        .stale = options != NULL && options->consistency != HF_LINEARIZABLE,
        .max_age_ms = options != NULL && options->consistency > HF_BOUNDED
                          ? options->consistency - HF_BOUNDED
                          : 0,
        .min_index = options != NULL ? options->min_log_index : 0,
    };
}

static struct event read_completion(hf_verdict verdict, uint64_t log_index, int64_t age_ms)
{
    return (struct event){
        .type = EVENT_OK, .verdict = (int)verdict, .log_index = log_index, .age_ms = age_ms};
}

/* ---- items ---- */

enum client_outcome client_read_item(struct client *client, const char *sku)
{
    struct event invocation = read_invocation(FUNCTION_READ_ITEM, NULL);
    invocation.order = bytes_of_string(sku);
    recording_invoke(client, &invocation);

    const hf_v1_get_item_request request = {.size = sizeof request, .sku = sku};
    hf_v1_get_item_response *response = NULL;
    hf_verdict verdict = hf_v1_get_item(client->library, &request, NULL, &response);
    client->answer = response;
    if (verdict <= 0) {
        return recording_no_response(client, &invocation, verdict, response->message, false);
    }
    struct event answer = read_completion(verdict, response->log_index, response->age_ms);
    answer.name = bytes_of_string(response->item != NULL ? response->item->name : NULL);
    return recording_complete(client, &invocation, &answer);
}

/* ---- stock levels ---- */

static const struct event_stock *convert_stocks(struct client *client, const hf_stock_list *list)
{
    buffer_clear(&client->response_items);
    struct event_stock *recorded = (struct event_stock *)buffer_reserve(
        &client->response_items, list->count * sizeof *recorded);
    for (size_t i = 0; i < list->count; i++) {
        recorded[i] = recording_stock(&list->items[i].stock, hf_stock_list_details(list, i));
        recorded[i].found = list->items[i].verdict == HF_OK;
        const hf_v1_stock *message = hf_stock_message_at(list, i);
        if (message != NULL) {
            recorded[i].confirmed = message->confirmed;
            recorded[i].damaged = message->damaged;
            recorded[i].inspection = message->inspection;
            recorded[i].shortfall = message->shortfall;
        }
    }
    return recorded;
}

static hf_verdict get_stocks(struct client *client, const hf_line *stocks, size_t count,
                             const hf_call_options *options, hf_stock_list **list)
{
    if (count == 1) {
        return hf_get_stock(client->library, stocks[0].sku, stocks[0].warehouse, options, list);
    }
    hf_stock_key keys[EVENT_LINES];
    for (size_t i = 0; i < count; i++) {
        keys[i] = (hf_stock_key){stocks[i].sku, stocks[i].warehouse};
    }
    return hf_get_stocks(client->library, keys, count, options, list);
}

enum client_outcome client_read_stock(struct client *client, const hf_line *stocks, size_t count,
                                      const hf_call_options *options, const hf_stock_list **answer)
{
    assert(count >= 1 && count <= EVENT_LINES);
    struct event invocation = read_invocation(FUNCTION_READ_STOCK, options);
    invocation.lines = recording_lines(client, stocks, count);
    invocation.line_count = (uint32_t)count;
    recording_invoke(client, &invocation);

    hf_stock_list *list = NULL;
    hf_verdict verdict = get_stocks(client, stocks, count, options, &list);
    client->answer = list;
    if (answer != NULL) {
        *answer = verdict > 0 ? list : NULL;
    }
    if (verdict < 0) {
        return recording_no_response(client, &invocation, verdict, list->message, false);
    }
    struct event recorded = read_completion(HF_OK, list->log_index, list->age_ms);
    recorded.stocks = convert_stocks(client, list);
    recorded.stock_count = (uint32_t)list->count;
    return recording_complete(client, &invocation, &recorded);
}

enum client_outcome client_check_stock(struct client *client, const hf_line *lines, size_t count,
                                       const hf_call_options *options,
                                       const hf_availability **answer)
{
    assert(count >= 1 && count <= EVENT_LINES);
    struct event invocation = read_invocation(FUNCTION_CHECK_STOCK, options);
    invocation.lines = recording_lines(client, lines, count);
    invocation.line_count = (uint32_t)count;
    recording_invoke(client, &invocation);

    hf_availability *availability = NULL;
    hf_verdict verdict = hf_check_stock(client->library, lines, count, options, &availability);
    client->answer = availability;
    if (answer != NULL) {
        *answer = verdict > 0 ? availability : NULL;
    }
    if (verdict < 0) {
        return recording_no_response(client, &invocation, verdict, availability->message, false);
    }
    struct event completion =
        read_completion(verdict, availability->log_index, availability->age_ms);
    completion.failed =
        recording_failed(client, availability->failed_lines, availability->failed_line_count);
    completion.failed_count = (uint32_t)availability->failed_line_count;
    return recording_complete(client, &invocation, &completion);
}

/* ---- orders ---- */

static const struct event_order_line *convert_order_lines(struct client *client,
                                                          const hf_order *order)
{
    buffer_clear(&client->response_items);
    struct event_order_line *recorded = (struct event_order_line *)buffer_reserve(
        &client->response_items, order->line_count * sizeof *recorded);
    for (size_t i = 0; i < order->line_count; i++) {
        const hf_order_line *line = &order->lines[i];
        recorded[i] = (struct event_order_line){.sku = bytes_of_string(line->sku),
                                                .warehouse = line->warehouse,
                                                .reserved = line->reserved,
                                                .deducted = line->deducted,
                                                .released = line->released,
                                                .expired = line->expired,
                                                .returned = line->returned,
                                                .backordered = order->backordered[i]};
    }
    return recorded;
}

enum client_outcome client_read_order(struct client *client, const char *order,
                                      const hf_call_options *options, const hf_order **answer)
{
    struct event invocation = read_invocation(FUNCTION_READ_ORDER, options);
    invocation.order = bytes_of_string(order);
    recording_invoke(client, &invocation);

    hf_order *read = NULL;
    hf_verdict verdict = hf_get_order(client->library, order, options, &read);
    client->answer = read;
    if (answer != NULL) {
        *answer = verdict > 0 ? read : NULL;
    }
    if (verdict < 0) {
        return recording_no_response(client, &invocation, verdict, read->message, false);
    }
    struct event recorded = read_completion(verdict, read->log_index, read->age_ms);
    if (verdict == HF_OK) {
        recorded.state = read->state;
        recorded.order_lines = convert_order_lines(client, read);
        recorded.order_line_count = (uint32_t)read->line_count;
    }
    return recording_complete(client, &invocation, &recorded);
}

/* ---- the ledger's stock history ---- */

#define PAGE_ROWS 1000

/* Appends the page's rows. Each row gets only the length of its order id, and set_row_pointers
 * fills in the pointer later. */
static void append_rows(struct client *client, const hf_history *page)
{
    for (size_t i = 0; i < page->count; i++) {
        const hf_history_row *row = &page->rows[i];
        struct event_row converted = recording_row(row, &page->details[i]);
        converted.order = bytes_of(NULL, strlen(row->order_id));
        buffer_append(&client->response_items, &converted, sizeof converted);
        buffer_append(&client->row_texts, row->order_id, converted.order.len);
    }
}

/* Points the rows at their order ids, and returns the rows. This is done after the last page,
 * because the string buffer may move as it grows. */
static const struct event_row *set_row_pointers(struct client *client, size_t count)
{
    struct event_row *rows = (struct event_row *)client->response_items.data;
    const uint8_t *text = client->row_texts.data;
    for (size_t i = 0; i < count; i++) {
        rows[i].order.data = text;
        text += rows[i].order.len;
    }
    return rows;
}

/* Reads all pages of a stock level's history, and records them as one read. History rows are only
 * ever appended, and each page is read at a log index no lower than that of the previous page.
 * Together, the pages therefore equal the history at the last page's index. */
enum client_outcome client_read_history(struct client *client, const char *sku, uint32_t warehouse,
                                        uint32_t *row_count)
{
    struct event invocation = read_invocation(FUNCTION_READ_HISTORY, NULL);
    hf_line stock = {.sku = sku, .warehouse = warehouse};
    invocation.lines = recording_lines(client, &stock, 1);
    invocation.line_count = 1;
    buffer_clear(&client->response_items);
    buffer_clear(&client->row_texts);
    recording_invoke(client, &invocation);

    hf_call_options options = {.min_log_index = 0};
    size_t count = 0;
    for (const char *token = NULL;;) {
        hf_history *page = NULL;
        hf_verdict verdict =
            hf_list_history(client->library, sku, warehouse, PAGE_ROWS, token, &options, &page);
        hf_free(client->answer); /* the previous page, which owns `token` */
        client->answer = page;
        if (verdict < 0) {
            return recording_no_response(client, &invocation, verdict, page->message, false);
        }
        append_rows(client, page);
        count += page->count;
        if (count > EVENT_ROWS) {
            return recording_no_response(client, &invocation, HF_INVALID_ARGUMENT,
                                         "more rows than a history can have here", false);
        }
        token = page->next_page_token;
        options.min_log_index = page->log_index;
        if (token == NULL || token[0] == '\0') {
            struct event recorded = read_completion(verdict, page->log_index, 0);
            recorded.rows = set_row_pointers(client, count);
            recorded.row_count = (uint32_t)count;
            if (row_count != NULL) {
                *row_count = recorded.row_count;
            }
            return recording_complete(client, &invocation, &recorded);
        }
    }
}

/* ---- digests ---- */

enum client_outcome client_read_digest(struct client *client, uint32_t node, const char *endpoint,
                                       uint64_t at_index, uint32_t timeout_ms,
                                       const hf_verification **answer)
{
    struct event invocation = {.function = FUNCTION_READ_DIGEST, .node = node};
    recording_invoke(client, &invocation);

    hf_verification *verification = NULL;
    hf_call_options options = {.timeout_ms = timeout_ms};
    hf_verdict verdict = hf_verify_at(client->library, endpoint, at_index, &options, &verification);
    client->answer = verification;
    if (answer != NULL) {
        *answer = verdict > 0 ? verification : NULL;
    }
    if (verdict < 0) {
        return recording_no_response(client, &invocation, verdict, verification->message, false);
    }
    struct event completion = read_completion(verdict, verification->applied_index, 0);
    completion.digest = bytes_of_string(verification->recomputed_digest);
    return recording_complete(client, &invocation, &completion);
}
