/* delivery.h - a message of the shop, from its receipt to its acknowledgement. */
#ifndef GATEWAY_QUEUE_DELIVERY_H
#define GATEWAY_QUEUE_DELIVERY_H

#include "outgoing.h"

/* Selects the request id of an event. See executor.h. */
enum delivery_stage { STAGE_FIRST, STAGE_ORDER_FOUND, STAGE_REACQUIRED };

struct stage_id {
    char text[48];
};

/* The order with which an event is compared before it is executed. */
struct comparison {
    hf_order *read;       /* the ledger's reply; NULL if the order was not read */
    hf_order order;       /* a copy, with the lines that the event's batch adds before the event */
    hf_order_line *lines; /* private: those of `order`, if they differ from the reply's */
    struct listed_lines listed; /* the event's merged lines, if it has_lines */
};

struct delivery {
    struct delivery *next;
    struct broker_message *message;
    struct event event;
    enum delivery_stage stage;
    struct stage_id stage_id; /* the request id after STAGE_FIRST */
    bool missed_order; /* the ledger has refused the first id for lack of the order or a line */
    bool has_lines;    /* it is a cancellation or a payment whose lines are compared */
    struct comparison comparison;
    int64_t hold_ends_unix_ms; /* when a payment must stop waiting for a line; 0 if never */
    bool has_waited;
    bool is_wait_over;      /* the event no longer waits for its order or for lines */
    bool awaits_late_check; /* it waits for that, and not for its order or for lines */
    bool had_late_check;
    bool is_late_check_done; /* the check has ended, and has reported the order if necessary */
    uint64_t wait_ends_ms;   /* on the executor's clock; set with has_waited */
    struct line_differences missing; /* see struct event_outcome */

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

/* Returns the request id for a stage after STAGE_FIRST. */
struct stage_id delivery_stage_id(const struct delivery *delivery, enum delivery_stage stage);
/* Returns the request id under which the end of the message's wait is recorded. */
struct stage_id delivery_wait_id(const struct delivery *delivery);
/* Returns the request for the current stage. It points into the delivery. */
hf_request delivery_request(struct delivery *delivery);
/* Replaces the comparison, and takes ownership of `order`, which may be NULL. */
void delivery_set_order(struct delivery *delivery, hf_order *order);
bool delivery_hold_is_ending(const struct delivery *delivery);

void deliveries_push(struct deliveries *queue, struct delivery *delivery);
struct delivery *deliveries_pop(struct deliveries *queue); /* NULL if the queue is empty */
void deliveries_clear(struct deliveries *queue);

#endif
