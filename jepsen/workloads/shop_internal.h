/*
 * shop_internal.h - internal definitions of the shop (shop.h), shared by shop.c and
 * shop_commands.c.
 */
#ifndef JEPSEN_SHOP_INTERNAL_H
#define JEPSEN_SHOP_INTERNAL_H

#include <stdatomic.h>

#include "shop.h"

/* The maximum number of unresolved commands per client. A command is unresolved, or "in doubt",
 * while its outcome is unknown. A workload step adds at most two such commands, and the client
 * starts no new step until they are resolved. */
#define UNRESOLVED_MAX 16

/* A copy of a command or batch, saved for retries. */
struct saved_request {
    uint32_t count;
    hf_request requests[SHOP_PARTS];
    hf_line lines[SHOP_PARTS][SHOP_LINES];
    hf_setting_value settings[SHOP_PARTS];
    char names[SHOP_PARTS][SHOP_NAME]; /* order, transfer or count ids */
    char id[SHOP_NAME];
};

struct unresolved_command {
    uint64_t order; /* number of the order in doubt, or 0 if `saved_request` must be retried */
    /* True for a Reserve or DeductNow. Such a command stays unresolved if a read does not find the
     * order, because the command may still be on its way to the ledger. */
    bool creates_order;
    /* True if the attempt to resolve this command also had an unknown outcome. The client then only
     * reads until it gets a response. Otherwise a long outage would pile up unknown commands on one
     * order. */
    bool must_read_first;
    struct saved_request saved_request;
};

/* The state of one client. Only that client's thread accesses it. */
struct shop_client {
    struct unresolved_command unresolved[UNRESOLVED_MAX];
    uint32_t unresolved_count;
    /* The reserved orders that this client has yet to finish, each no earlier than due_ns. */
    struct {
        uint64_t order;
        int64_t due_ns;
    } open[SHOP_OPEN];
    uint32_t open_count;
    uint32_t requests; /* number of request ids generated so far */
};

struct shop {
    struct shop_shape shape;
    struct workload_options options;
    /* A tag that keeps names distinct if several workloads run together, or "". */
    const char *part;
    char sku_prefix[20];
    char (*skus)[SHOP_NAME];
    double *weights; /* cumulative distribution of demand over the SKUs */
    atomic_uint_fast64_t orders;
    atomic_uint_fast64_t final_reads; /* number of orders that shop_end has begun to read */
    struct shop_client *clients;
};

#endif
