/*
 * late_orders.h - the queue of orders that await a late check (expiry/late_check.h). It is only in
 * memory: after a restart, the history and the unacknowledged events fill it again.
 *
 * Times are Unix times. Threads: any.
 */
#ifndef GATEWAY_LATE_ORDERS_H
#define GATEWAY_LATE_ORDERS_H

#include <stddef.h>
#include <stdint.h>

#include "expiry/check.h"
#include "expiry/options.h"

/* Above this size, only payment events add orders. Their number has its own limit. */
#define LATE_ORDERS_MAX 100000

struct late_orders;

/* The step at which the check of an expired order begins, unless it has a payment event. */
enum late_stage {
    LATE_LOOK_UP, /* find out whether it was answered already */
    LATE_ASK,
    LATE_RECORD, /* record that it is not to be sold */
};

/* A copy of the entry that a worker has taken. */
struct late_order {
    const char *id;        /* valid until late_orders_finish */
    int64_t expired_at_ms; /* the window begins then */
    unsigned failures;     /* consecutive checks without a result */
    bool has_payment;      /* a payment event has arrived for the order */
    enum late_stage stage;
    int64_t answered_expiry_ms; /* of a hold whose answer is yet to be recorded, or 0 */
};

/* `options` must outlive the queue. */
struct late_orders *late_orders_new(const struct expiry_options *options);
void late_orders_free(struct late_orders *orders); /* accepts NULL */

/* Returns true if the order service is asked about this order. False if `orders` is NULL. */
bool late_orders_covers(const struct late_orders *orders, const char *order_id);
/* Returns the longest time that one late check waits for the order service. */
uint64_t late_orders_answer_ms(const struct late_orders *orders);

/* Adds an order whose hold expires or has expired at that time, unless it is queued already.
 * `findings` are those of the hold's check, if any; `is_paid` overrules an earlier answer. */
void late_orders_add(struct late_orders *orders, const char *order_id, int64_t expired_at_ms,
                     struct expiry_findings findings, int64_t now_ms);
/* Queues a check that begins after this call, behind earlier payments but before all other orders.
 * The order's window begins now. */
void late_orders_add_payment(struct late_orders *orders, const char *order_id);
/* Queues a check that begins after this call, because a payment call could not finish its own. */
void late_orders_add_call(struct late_orders *orders, const char *order_id, int64_t expired_at_ms,
                          bool is_refused);
/* Returns true if the order is still queued after a refused payment call. */
bool late_orders_has_refusal(struct late_orders *orders, const char *order_id);
/* Returns true if the queue was too full for an order since the last call of this function. */
bool late_orders_take_overflow(struct late_orders *orders);

enum late_progress {
    LATE_QUEUED,  /* the check is due, and waits for a worker */
    LATE_RUNNING, /* it is in progress, or pauses before another attempt */
    LATE_DONE,    /* the order is not in the queue */
};
enum late_progress late_orders_progress(struct late_orders *orders, const char *order_id);
size_t late_orders_count(struct late_orders *orders);

/* Makes the postponed orders that are due available. Returns true if any order can be taken. */
bool late_orders_advance(struct late_orders *orders, int64_t now_ms);
/* Returns false if no order is due. Otherwise late_orders_finish must follow. */
bool late_orders_take(struct late_orders *orders, struct late_order *order);
/* Postpones the order until again_ms, or removes it if that is 0. */
void late_orders_finish(struct late_orders *orders, const struct late_order *order,
                        int64_t again_ms);

#endif
