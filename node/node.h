/*
 * node.h - a running node: the core (core/core.h), the peer transport and the RPC services on one
 * libuv loop.
 *
 * The caller calls node_start, runs the loop, and eventually calls node_stop, which drains and
 * closes the node. A fatal error, such as a disk failure or a contract violation by libraft,
 * terminates the process with one log line (log_fatal). Nothing is acknowledged afterwards.
 *
 * Threads: everything runs on the event loop, except for the log writer (log_writer.h) and the work
 * passed to core_env.run_in_pool, such as audits, snapshots and their file I/O.
 */
#ifndef NODE_NODE_H
#define NODE_NODE_H

#include <uv.h>

#include "answer_first.h"
#include "bulk_sender.h"
#include "log_writer.h"
#include "port_probes.h"
#include "recovery/sibling_check.h"
#include "recovery/standby_contact.h"
#include "requests/cluster_guard.h"
#include "scrub/scrubber.h"
#include "scrub/segment_watch.h"
#include "services/backup_service.h"
#include "services/handlers.h"
#include "services/log_service.h"
#include "services/pages.h"
#include "services/service.h"
#include "services/snapshot_service.h"
#include "stock_prefetch.h"
#include "stopping.h"
#include "tables/table_service.h"
#include "telemetry/call_trace.h"
#include "telemetry/metrics.h"
#include "telemetry/stall_report.h"
#include "watch/watch.h"

/* Owns all parts of a node. Each part holds pointers to the few others that it needs. */
struct node {
    const struct node_options *options;
    uv_loop_t *loop;

    struct core *core;
    struct log_writer *log_writer;
    struct answer_first answer_first;
    struct stock_prefetch prefetch;
    uint64_t cpu_sampled_ms; /* when metrics.loop_cpu_ns was last updated */
    struct scrubber scrubber;
    struct segment_watch segment_watch;
    struct standby_contact contact;
    struct certificates certificates;
    struct peers peers;
    struct port_probes probes;
    struct sibling_check siblings;
    struct bulk_sender bulk_sender;

    struct rpc_server *server;
    struct service service;
    struct pages pages;
    struct cluster_guard guard;
    struct access access;
    struct requests requests;
    struct ledger_service ledger;
    struct watches watches;
    struct cluster_service cluster;
    struct verify_service verify;
    struct backup_service backup;
    struct log_service log_reads;
    struct table_service tables;
    struct reflection *reflection;
    struct metrics metrics;
    struct call_traces traces;

    struct {
        bool counts_for_quorum;     /* last status published for the health service "quorum" */
        uint64_t serving_since_ms;  /* time of the last change of serving status, or of the start */
        uint64_t notice_ms;         /* time of the last "client" warning */
        uint64_t slow_iteration_ms; /* time of the last "slow-turn" warning */
        struct snapshot_seen snapshots;
        struct stall_report stall;
    } reported;

    uv_timer_t replica_timer;   /* wakes the loop for Raft's timeouts */
    uv_timer_t upkeep_timer;    /* periodic work: ticks, registrations, health checks */
    uv_check_t iteration_check; /* runs at the end of each iteration, and submits queued commands */
    struct stopping stopping;
    unsigned closing; /* number of parts that are still closing */
    void (*stopped)(void *context);
    void *stopped_context;
};

/* Sets the size of libuv's thread pool. Must be called before the pool is first used. */
void node_size_pool(void);
/* Opens all parts and starts serving. Returns false on failure, in which case the node is not
 * running and the process should exit. */
[[nodiscard]] bool node_start(struct node *node, uv_loop_t *loop,
                              const struct node_options *options, struct error *error);
/* Stops the node gracefully: transfers leadership, rejects new calls, and waits a limited time for
 * calls in flight. Then flushes the state to disk, closes all parts and calls `stopped`. A second
 * call cancels the remaining calls without waiting. */
void node_stop(struct node *node, void (*stopped)(void *context), void *context);

/* Applies the options that a reload may change. */
void node_apply_options(struct node *node);

#endif
