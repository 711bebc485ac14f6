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

#include "access/access.h"
#include "answer_first.h"
#include "bulk_sender.h"
#include "config/certificates.h"
#include "config/options.h"
#include "core/core.h"
#include "log_writer.h"
#include "raft/transport.h"
#include "refusals.h"
#include "requests/admission.h"
#include "requests/cluster_guard.h"
#include "requests/decode_arena.h"
#include "requests/forwarder.h"
#include "rpc/server.h"
#include "scrub/scrubber.h"
#include "services/backup_service.h"
#include "services/cluster_change.h"
#include "services/pages.h"
#include "services/service.h"
#include "services/snapshot_service.h"
#include "stopping.h"
#include "storage/state_db.h"
#include "telemetry/call_trace.h"
#include "telemetry/metrics.h"
#include "trace/tracer.h"
#include "watch/watch.h"

/* Whom the transport was last told to follow. */
struct followed {
    uint64_t version; /* of the members */
    uint64_t committed_index;
    bool nobody;
};

/* Who led last, as far as this node knows. */
struct led {
    uint64_t leader_id; /* 0: nobody yet */
    uint64_t term;
    uint64_t lost_ms; /* when it was last heard; 0: it leads */
};

struct node {
    const struct node_options *options;
    uv_loop_t *loop;

    struct core core;
    struct log_writer *log_writer;
    struct answer_first answer_first;
    struct transport *transport;
    struct bulk_sender bulk_sender;
    struct backup_service backup;
    struct scrubber scrubber;
    bool is_verifying; /* a Verify call is being served */
    struct certificates certificates;
    struct rpc_server *server;
    struct forwarder *forwarder;
    struct cluster_guard guard;
    struct admission *admission;
    struct access access;
    struct call_limits *call_limits; /* NULL: there are none */
    struct service service;
    struct pages pages;
    struct reflection *reflection;  /* of our own API, for tools */
    struct watches watches;         /* readers of the ledger's events */
    struct cluster_changes changes; /* of members and leaders, that wait for their outcome */
    struct arena arena;             /* for reads, as they were sent */
    struct arena replies;           /* for their answers */

    struct refusals refusals;
    struct led led;
    uint64_t unreached_ms; /* since when no other node connects to this one; 0: one does */
    bool is_unreached;     /* for so long that it was said */
    bool is_following;
    struct followed followed;
    uint64_t removed_index;    /* as the log was last told; 0: this node was not removed */
    bool serving;              /* as grpc.health.v1 was last told; */
    bool takes_commands;       /* this, too */
    uint64_t serving_since_ms; /* or not serving: since the start, or the last change */
    uint64_t last_notice_ms;
    uint64_t last_slow_ms;
    uint64_t turn_cpu_ns; /* of the loop's thread when the last turn ended */
    struct snapshot_seen snapshots_seen;
    struct metrics metrics;
    struct tracer *tracer;
    size_t traced; /* calls and commands that are followed now */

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

/* What the core has met can't be survived: ends the process. `event` is the log line's. */
void node_must(const char *event, bool ok, const struct error *error);
/* Returns `ok`, the result of a read of the state. If it failed on damage the core halts, and the
 * caller must do without; any other failure ends the process. */
bool node_has_read(struct node *node, bool ok, const struct error *error);

/* ---- for the services ---- */

/* Who leads, for people and for clients that are turned away: nothing was executed, and why. */
void node_describe_leader(const struct node *node, char *text, size_t size);
/* Tells the forwarder where the leader's clients connect, as far as it is known by now. */
void node_follow_leader(struct node *node);

#endif
