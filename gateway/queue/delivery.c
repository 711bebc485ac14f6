/* delivery.c - see delivery.h. */
#include "delivery.h"

#include <stdlib.h>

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
    }
    return delivery;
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
        free(delivery->missing.lines);
        free(delivery->dead_letter_reason);
        free(delivery);
    }
}
