/*
 * checker.h - asks the shop's order service about each hold before it expires.
 *
 * One thread scans the ledger for holds that are due (schedule.h), and a fixed number of threads
 * check them (check.h). Holds that expired without an answer get a late check (late_check.h). The
 * ledger is the only durable state, so gateways need no coordination.
 */
#ifndef GATEWAY_EXPIRY_CHECKER_H
#define GATEWAY_EXPIRY_CHECKER_H

#include <holdfast/holdfast.h>
#include <uv.h>

#include "base/metrics_text.h"
#include "expiry/late_orders.h"
#include "expiry/order_service.h"

/* File descriptors that one checking thread may need: for its connection and for name lookups. */
#define EXPIRY_DESCRIPTORS_PER_THREAD 8

struct expiry_checker;

struct expiry_checker_config {
    uv_loop_t *loop;
    /* `options`, `service`, `late_orders` and `client` must outlive the checker. */
    const struct expiry_options *options;
    struct order_service *service;
    struct late_orders *late_orders;
    hf_client *client;
    void (*stopped)(void *context);
    void *context;
};

/* Starts the threads. Neither the cluster nor the order service need be reachable yet. */
struct expiry_checker *expiry_checker_start(const struct expiry_checker_config *config);
void expiry_checker_write_metrics(struct expiry_checker *checker, struct metrics_text *text);
/* Cancels the requests to the order service that are in flight. Once the threads have exited, the
 * checker is freed and `stopped` runs on the event-loop thread. */
void expiry_checker_stop(struct expiry_checker *checker);

#endif
