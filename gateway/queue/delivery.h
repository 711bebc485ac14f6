/* delivery.h - a message of the shop, from its receipt to its acknowledgement. */
#ifndef GATEWAY_QUEUE_DELIVERY_H
#define GATEWAY_QUEUE_DELIVERY_H

#include "outgoing.h"

enum delivery_wait { WAIT_NOT_BEGUN, WAIT_FOUND_ORDER, WAIT_TIMED_OUT };

struct delivery {
    struct delivery *next;
    struct broker_message *message;
    struct event event;
    enum delivery_wait wait;
    bool missed_order;  /* the ledger has answered the event's request id with ORDER_NOT_FOUND */
    char second_id[40]; /* the request id after that, or "" */

    /* The outcome. At most one of these is set. */
    struct outgoing result; /* set if it has a type */
    char *dead_letter_reason;
    bool is_silent_refusal;
};

/* A queue that owns its deliveries. Must be zero-initialized. */
struct deliveries {
    struct delivery *first;
    struct delivery *last;
};

/* Takes ownership of the message, and reads its event or sets dead_letter_reason. */
struct delivery *delivery_new(struct broker_message *message, const struct event_rows *rows);

void deliveries_push(struct deliveries *queue, struct delivery *delivery);
struct delivery *deliveries_pop(struct deliveries *queue); /* NULL if the queue is empty */
void deliveries_clear(struct deliveries *queue);

#endif
