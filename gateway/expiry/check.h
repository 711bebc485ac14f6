/*
 * check.h - checks one hold that is about to expire. The gateway asks the shop's order service what
 * to do with the order, and applies the answer to the ledger.
 */
#ifndef GATEWAY_EXPIRY_CHECK_H
#define GATEWAY_EXPIRY_CHECK_H

#include <holdfast/holdfast.h>

#include "expiry/messages.h"
#include "expiry/order_service.h"
#include "expiry/schedule.h"

/* Timeout of each call to the cluster. It is long enough to outlast a leader failover. */
#define EXPIRY_LEDGER_TIMEOUT_MS 5000
#define EXPIRY_REASON            "EXPIRY_CHECK" /* the reason that the history records */

enum expiry_outcome {
    /* The answer was applied. */
    OUTCOME_CONFIRMED,
    OUTCOME_DEDUCTED,
    OUTCOME_EXTENDED,
    OUTCOME_RELEASED,
    OUTCOME_LEFT_TO_EXPIRE,
    /* There was no valid answer, or the ledger refused the action that the answer asked for. */
    OUTCOME_AUTO_EXTENDED,
    OUTCOME_GIVEN_UP, /* no automatic extension is possible */
    /* The check did not finish. */
    OUTCOME_CHANGED,     /* the order was changed meanwhile */
    OUTCOME_MISSED,      /* the hold expired meanwhile */
    OUTCOME_INTERRUPTED, /* the cluster did not respond, or the gateway is stopping */
    /* No check began, because the order had changed since the scan for expiring holds. The metrics
     * omit this outcome. */
    OUTCOME_SKIPPED,
    OUTCOME_COUNT
};

/* What a check leaves to the hold's late check. */
struct expiry_findings {
    bool is_paid;       /* the answer was "confirm" or "deduct", even if it could not be applied */
    bool is_unrecorded; /* the hold is left to expire, but the ledger did not take the answer */
};

/* What a thread needs to check holds. */
struct expiry_worker {
    const struct expiry_options *options;
    const struct expiry_schedule *schedule;
    hf_client *client;
    struct order_service *service;
    struct order_service_connection *connection;
};

/* Returns the wall clock as Unix time. Expiry times are compared with it. */
int64_t expiry_now_ms(void);

/* Asks the order service about the order. Returns false and sets `error` without a valid answer. */
[[nodiscard]] bool expiry_ask(struct order_service_connection *connection, const hf_order *order,
                              bool is_late, int64_t timeout_ms, struct expiry_answer *answer,
                              struct error *error);

/* Checks the order's hold, unless its expiry time is no longer `expires_at_ms`. Blocks until the
 * check has finished. Logs a warning if the outcome needs attention. */
enum expiry_outcome expiry_check(const struct expiry_worker *worker, const char *order_id,
                                 int64_t expires_at_ms, struct expiry_findings *findings);

#endif
