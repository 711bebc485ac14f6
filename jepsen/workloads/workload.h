/*
 * workload.h - the interface of a workload, which defines what the clients do. To add one, define a
 * `struct workload` in a new file and list it in workloads.c.
 *
 * The load generator (load.h) calls the functions of a workload in this order:
 * 1. `open` creates the state that the clients share.
 * 2. One client calls `begin` on a healthy cluster without faults. `begin` must set every stock
 *    level, because several checkers assume that no SetStock follows. A workload that does send
 *    SetStock later must skip those checkers in `configure_checks`.
 * 3. Every client thread calls `step` repeatedly while faults are injected. A step performs one
 *    operation or a few related ones. It must not block beyond the timeouts of its requests.
 * 4. After the cluster has recovered, every client thread calls `end` once. It reads the client's
 *    share of all orders, stock levels and histories for the checkers.
 */
#ifndef JEPSEN_WORKLOAD_H
#define JEPSEN_WORKLOAD_H

#include "check.h"
#include "recording_client.h"

#define WORKLOAD_STOCKS 10000 /* maximum number of SKUs in a workload */

struct workload_options {
    uint64_t seed; /* seeds the random choices, and appears in SKU and order names */
    uint32_t client_count;
    uint32_t stock_count; /* number of SKUs; 0 for the workload's default */
    const char *part;     /* tag for names if several workloads run together (parts.h), or NULL */
};

struct workload {
    const char *name;
    const char *help; /* one-line description */
    /* Maximum operations per second over all clients, or 0 for no limit. A limit keeps the history
     * small enough for expensive checkers. */
    uint32_t rate;
    /* Returns the state that all clients share. The workload must synchronize access to it. */
    void *(*open)(const struct workload_options *options);
    void (*close)(void *shared);
    bool (*begin)(void *shared, struct client *client, struct error *error);
    void (*step)(void *shared, struct client *client, uint32_t client_number);
    /* A step that sends no command, for clients that only read. If NULL, there are none. */
    void (*read)(void *shared, struct client *client);
    bool (*end)(void *shared, struct client *client, uint32_t client_number, struct error *error);
    /* Adjusts the checker options for this workload. NULL keeps the defaults. */
    void (*configure_checks)(struct check_options *options);
};

extern const struct workload *const workloads[]; /* NULL-terminated */
const struct workload *workload_find(const char *name);

#endif
