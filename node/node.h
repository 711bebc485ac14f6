/*
 * node.h - one running node: what a node does (core/core.h), its transport and its services on one
 * libuv loop.
 *
 * Life: node_start -> (the loop runs) -> node_stop -> drained -> closed. What can't be survived (a
 * failed disk, libraft breaking a contract) ends the process at once with one line (log_fatal);
 * nothing is acknowledged after it. Threads: all on the loop's, but for the log's own thread
 * (log_writer.h) and what core_env.run_in_pool takes: audits, snapshots and their files.
 */
#ifndef NODE_NODE_H
#define NODE_NODE_H

#include <uv.h>

#include "answer_first.h"
#include "bulk_sender.h"
#include "log_writer.h"
#include "recovery/standby_contact.h"
#include "requests/cluster_guard.h"
#include "scrub/scrubber.h"
#include "services/backup_service.h"
#include "services/handlers.h"
#include "services/log_service.h"
#include "services/pages.h"
#include "services/service.h"
#include "services/snapshot_service.h"
#include "stock_prefetch.h"
#include "stopping.h"
#include "telemetry/call_trace.h"
#include "telemetry/metrics.h"
#include "watch/watch.h"

/* Each part holds pointers to the few others that it needs. */
struct node {
    const struct node_options *options;
    uv_loop_t *loop;

    struct core core;
    struct log_writer *log_writer;
    struct answer_first answer_first;
    struct stock_prefetch prefetch;
    struct scrubber scrubber;
    struct standby_contact contact;
    struct certificates certificates;
    struct peers peers;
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
    struct reflection *reflection;
    struct metrics metrics;
    struct call_traces traces;

    struct {
        bool takes_commands;       /* as grpc.health.v1 was last told */
        bool counts_for_quorum;    /* likewise */
        uint64_t serving_since_ms; /* or not serving: since the start, or the last change */
        uint64_t notice_ms;
        uint64_t slow_turn_ms;
        struct snapshot_seen snapshots;
    } reported;

    uv_timer_t replica_timer; /* Raft's timeouts */
    uv_timer_t upkeep_timer;  /* ticks, registrations, health */
    uv_check_t turn;          /* the end of each turn: submit what waits */
    struct stopping stopping;
    unsigned closing; /* parts that have still to close */
    void (*stopped)(void *context);
    void *stopped_context;
};

/* Must be called before anything uses libuv's thread pool. */
void node_size_pool(void);
/* Opens everything and begins to serve. False and one clear reason if it can't; then nothing runs
 * and the process should end. */
bool node_start(struct node *node, uv_loop_t *loop, const struct node_options *options,
                struct error *error);
/* Hands the leadership over, refuses new calls, lets those that run end (all of it bounded), writes
 * what is in memory, closes; then calls `stopped`. Called again: cuts off whoever still waits. */
void node_stop(struct node *node, void (*stopped)(void *context), void *context);

/* Applies the options that a reload may change. */
void node_apply_options(struct node *node);

#endif
