/*
 * record_events.c - implements client_read_events, a consumer of the change feed.
 *
 * The consumer stores a group of events together with their last position, and records them in the
 * test history as the result of one operation. A call fails if no node serves the stream, or if the
 * consumer simulates a crash (feed->killed) before storing the events. After a crash, the next call
 * receives the same events again.
 *
 * A stream reports the age of its data only when it has no more events. client_read_events records
 * that age only in the call that opened the stream. In a later call, the report might have been
 * waiting in the library's buffer and be out of date.
 */
#include <assert.h>
#include <stdlib.h>

#include "clock.h"
#include "recording.h"

#define EVENTS_MAX 500 /* maximum number of events per call */

/* The result of reading from the stream during one call. */
struct received {
    uint32_t count;
    int64_t age_ms; /* -1 if the stream did not report an age */
    char *position; /* position of the last event, or NULL if none arrived */
    hf_verdict verdict;
};

static bool open_stream(struct client *client, const char *sku_prefix)
{
    hf_watch_options options = HF_WATCH_OPTIONS;
    options.position = client->position;
    options.from_oldest = client->position == NULL;
    options.sku_prefix = sku_prefix;
    client->watch = hf_watch_open(client->library, &options);
    return client->watch != NULL;
}

/* Appends the event as a row. The row holds only the lengths of its strings, because the string
 * buffer may move as it grows. set_row_pointers sets the pointers afterwards. */
static void add_row(struct client *client, const hf_event *event)
{
    struct event_row row = recording_row(event->change, &event->details);
    row.warehouse = event->warehouse;
    row.sku = bytes_of(NULL, strlen(event->sku));
    row.order = bytes_of(NULL, strlen(event->change->order_id));
    buffer_append(&client->response_items, &row, sizeof row);
    buffer_append(&client->row_texts, event->sku, row.sku.len);
    buffer_append(&client->row_texts, event->change->order_id, row.order.len);
}

static const struct event_row *set_row_pointers(struct client *client, uint32_t count)
{
    struct event_row *rows = (struct event_row *)client->response_items.data;
    const uint8_t *text = client->row_texts.data;
    for (uint32_t i = 0; i < count; i++) {
        rows[i].sku.data = text;
        rows[i].order.data = text + rows[i].sku.len;
        text += rows[i].sku.len + rows[i].order.len;
    }
    return rows;
}

/* Reads events until the stream has no more, `wait_ms` has passed, or EVENTS_MAX is reached. */
static struct received receive_events(struct client *client, uint32_t wait_ms)
{
    struct received received = {.age_ms = -1, .verdict = HF_OK};
    int64_t until_ms = clock_now_ms() + wait_ms;
    bool more = true;
    buffer_clear(&client->response_items);
    buffer_clear(&client->row_texts);
    while (more && received.verdict == HF_OK && received.count < EVENTS_MAX) {
        hf_event *event;
        int64_t left_ms = until_ms - clock_now_ms();
        /* Wait at least 1 ms, because a timeout of 0 would select the client's default. */
        received.verdict =
            hf_watch_next(client->watch, left_ms > 1 ? (uint32_t)left_ms : 1, &event);
        if (received.verdict == HF_OK) {
            free(received.position);
            received.position = memory_strdup(event->position);
            received.age_ms = event->age_ms;
        }
        const hf_v1_watch_event *message = hf_event_message(event);
        /* An event without any change means that the stream has nothing more for now. */
        more = message != NULL && (message->change != NULL || message->warehouse_change != NULL);
        /* Keep only events that have a history row, because the checkers compare the events with
         * the stock history. */
        if (more && event->change != NULL && event->op != HF_OP_SOLD_OUT &&
            event->op != HF_OP_BACK_IN_STOCK) {
            add_row(client, event);
            received.count++;
        }
        hf_free(event);
    }
    return received;
}

static void store_position(struct client *client, struct received *received)
{
    if (received->position != NULL && received->position[0] != '\0') {
        free(client->position);
        client->position = received->position;
        received->position = NULL;
    }
}

bool client_follows_events(const struct client *client)
{
    return client->position != NULL;
}

enum client_outcome client_read_events(struct client *client, const struct client_feed *feed,
                                       int64_t *age_ms)
{
    bool opens_stream = client->watch == NULL;
    struct event invocation = {.function = FUNCTION_READ_EVENTS,
                               .order = bytes_of_string(feed->consumer),
                               .resumed = opens_stream && client->position != NULL};
    *age_ms = -1;
    recording_invoke(client, &invocation);
    if (opens_stream && !open_stream(client, feed->sku_prefix)) {
        return recording_no_response(client, &invocation, HF_CLOSED, hf_last_error(), false);
    }
    struct received received = receive_events(client, feed->wait_ms);
    struct event completion = {.type = EVENT_OK, .verdict = HF_OK};
    enum client_outcome outcome;
    if (feed->killed || (received.count == 0 && received.verdict != HF_OK)) {
        outcome =
            recording_no_response(client, &invocation, feed->killed ? HF_CLOSED : received.verdict,
                                  hf_verdict_text(received.verdict), false);
    } else {
        store_position(client, &received);
        completion.rows = set_row_pointers(client, received.count);
        completion.row_count = received.count;
        completion.log_index =
            received.count > 0 ? completion.rows[received.count - 1].log_index : 0;
        *age_ms = opens_stream ? received.age_ms : -1;
        /* The history uses 0 for "no age", so store the age plus 1. That turns -1 into 0. */
        completion.age_ms = *age_ms + 1;
        outcome = recording_complete(client, &invocation, &completion);
    }
    /* After HF_UNREACHABLE the stream can be read again. Any other error ends it. */
    bool has_ended = received.verdict != HF_OK && received.verdict != HF_UNREACHABLE;
    if (feed->killed || has_ended) {
        hf_watch_close(client->watch);
        client->watch = NULL;
    }
    free(received.position);
    return outcome;
}
