/* delivery.c - see delivery.h. */
#include "delivery.h"

#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "base/derived_id.h"
#include "event_lines.h"

struct delivery *delivery_new(struct broker_message *message, const struct event_rows *rows)
{
    struct delivery *delivery = memory_zalloc(sizeof *delivery);
    const struct event_source source = {message->key,         message->type,
                                        message->id,          message->sender,
                                        message->fallback_id, message->fallback_sender};
    struct error why;
    delivery->message = message;
    if (!event_read(&delivery->event, rows, &source, buffer_bytes(&message->body), &why)) {
        delivery->dead_letter_reason = memory_strdup(why.text);
        return delivery;
    }
    const struct event_row *row = delivery->event.row;
    delivery->has_lines = (event_action_is_payment(row->action) ||
                           (row->action->kind == HF_CANCEL && !row->ignore_lines)) &&
                          event_lines_exist(&delivery->event);
    return delivery;
}

static struct stage_id format_id(const char *prefix, struct hash128 hash)
{
    struct stage_id id;
    snprintf(id.text, sizeof id.text, "%s%s", prefix, derived_id_digits(hash).text);
    return id;
}

struct stage_id delivery_stage_id(const struct delivery *delivery, enum delivery_stage stage)
{
    return format_id(stage == STAGE_ORDER_FOUND ? DERIVED_ID_WAITED : DERIVED_ID_LATE,
                     hash128_of(bytes_of_string(delivery->event.request_id)));
}

struct stage_id delivery_wait_id(const struct delivery *delivery)
{
    return format_id("wait-end:", hash128_of_pair(bytes_of_string(delivery->event.request_id),
                                                  buffer_bytes(&delivery->message->position)));
}

hf_request delivery_request(struct delivery *delivery)
{
    hf_request request = delivery->event.request;
    bool is_hashed = bytes_begin_with(bytes_of_string(request.command.request_id),
                                      BYTES_LITERAL(DERIVED_ID_LONG_EVENT));
    if (delivery->stage != STAGE_FIRST) {
        delivery->stage_id = delivery_stage_id(delivery, delivery->stage);
        request.command.request_id = delivery->stage_id.text;
        is_hashed = true;
    }
    /* A node takes the hashed id of an undated return for one from content, and keeps it for only a
     * day. */
    if (request.command.kind == HF_RETURN_ORDER && delivery->event.has_own_id && is_hashed) {
        request.command.requested_at_ms = 0;
    }
    return request;
}

void delivery_set_order(struct delivery *delivery, hf_order *order)
{
    struct comparison *comparison = &delivery->comparison;
    hf_free(comparison->read);
    free(comparison->lines);
    free(comparison->listed.items);
    *comparison = (struct comparison){.read = order};
    if (order != NULL) {
        comparison->order = *order;
    }
}

bool delivery_hold_is_ending(const struct delivery *delivery)
{
    struct timespec now;
    return delivery->hold_ends_unix_ms != 0 && clock_gettime(CLOCK_REALTIME, &now) == 0 &&
           (int64_t)now.tv_sec * 1000 >= delivery->hold_ends_unix_ms;
}

void deliveries_push(struct deliveries *queue, struct delivery *delivery)
{
    delivery->next = NULL;
    if (queue->first == NULL) {
        queue->first = delivery;
    } else {
        queue->last->next = delivery;
    }
    queue->last = delivery;
}

struct delivery *deliveries_pop(struct deliveries *queue)
{
    struct delivery *delivery = queue->first;
    if (delivery != NULL) {
        queue->first = delivery->next;
    }
    return delivery;
}

void deliveries_clear(struct deliveries *queue)
{
    for (struct delivery *delivery; (delivery = deliveries_pop(queue)) != NULL;) {
        broker_message_free(delivery->message);
        event_free(&delivery->event);
        outgoing_free(&delivery->result);
        delivery_set_order(delivery, NULL);
        free(delivery->missing.lines);
        free(delivery->dead_letter_reason);
        free(delivery);
    }
}
