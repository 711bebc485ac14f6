/*
 * sibling_check.h - lets only one of several recoveries of the same cluster serve.
 *
 * Each restore creates a cluster, so a backup that is restored on every machine would sell each
 * unit several times. Two recovered clusters are siblings if they share an ancestor, or if one is
 * an ancestor of the other. Before a provisional cluster (provisional.h) serves, its node
 * asks each --join address for its status:
 *
 *   CHECKING ── no sibling, or only ones that this cluster replaces ──► PASSED
 *      └─────── a sibling serves, or is checking and has a lower id ──► YIELDED
 *
 * A node also waits for the result of a checking sibling with a higher id, which may have asked
 * before this node listened. Every node listens before it asks, so of two siblings that reach each
 * other, at least one sees the other.
 *
 * Until it has passed, the node refuses all methods and all peers, and so fences nobody. A node
 * that has yielded keeps running. If it exited, its supervisor would repeat the check until the
 * sibling happened to be down.
 *
 * Threads: event loop only.
 */
#ifndef NODE_SIBLING_CHECK_H
#define NODE_SIBLING_CHECK_H

#include <uv.h>

#include "access/callers.h"
#include "ancestry.h"
#include "config/options.h"
#include "core/core.h"
#include "fence.h"
#include "rpc/server.h"

enum sibling_check_state {
    SIBLING_CHECK_PASSED, /* also the state of a check that was never started */
    SIBLING_CHECK_CHECKING,
    SIBLING_CHECK_YIELDED,
};

struct sibling_check_config {
    uv_loop_t *loop;
    const struct node_options *options;
    struct tls_context *tls;       /* NULL for plaintext */
    const struct callers *callers; /* has the admin token; NULL if access control is off */
    uint64_t cluster_id;
    uint64_t predecessor_id;
    struct ancestry ancestry;
    const char *peer_address; /* at which other nodes reach this one */
    bool is_replacement;      /* this cluster fences earlier ones */
};

struct sibling_probe {
    struct sibling_check *owner;
    struct rpc_client *client; /* NULL once closed */
    const char *address;
    bool is_pending;
    uint64_t asked_ms;
    bool has_ended;       /* a call has ended, with or without an answer */
    uint64_t sibling_id;  /* the sibling in the last answer, or 0 */
    bool is_checking;     /* that sibling has not decided yet */
    struct error problem; /* why the last call has shown nothing; empty if it has */
};

/* Zero-initialize. */
struct sibling_check {
    enum sibling_check_state state;

    /* The remaining members are private. */
    struct sibling_check_config config;
    struct sibling_probe probes[LIMIT_NODES];
    uint64_t yielded_to_id;
    struct error refusal;
    size_t open_clients;
    void (*closed)(void *context);
    void *closed_context;
};

/* Starts the check, unless the cluster has no predecessor or the node has no --join. */
[[nodiscard]] bool sibling_check_start(struct sibling_check *check,
                                       const struct sibling_check_config *config,
                                       struct error *error);
/* Sends the calls that are due, and updates `state`. Call it periodically. */
void sibling_check_upkeep(struct sibling_check *check);
/* Adds what a sibling needs to know to a node's status. */
void sibling_check_describe(struct rpc_call *status_call, const struct core *core,
                            const struct fence *fence);
/* Returns false, and sets `denial`, for a method of a node that has not passed. The refusal may
 * name clusters, so authenticate the call first. */
bool sibling_check_admits(const struct sibling_check *check, struct rpc_call *call,
                          const struct rpc_request_target *target, struct rpc_denial *denial);
/* Calls `closed`, possibly before it returns, once all connections are closed. */
void sibling_check_close(struct sibling_check *check, void (*closed)(void *context), void *context);

#endif
