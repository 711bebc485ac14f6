/*
 * forwarder.c - forwards clients' calls to the leader, and relays the replies.
 *
 * The forwarder keeps one RPC client for the current leader. When the leader changes, the old
 * client stays open while that node still answers. If it hangs, its calls end a grace period after
 * another leader is known, which is long before the connection's keepalive would notice.
 *
 * The leader can skip late reservations only if they are in its own queue (core/waiting.h). The
 * client therefore uses several connections if one is full, up to this node's equal share of
 * LIMIT_FORWARDED_CALLS.
 */
#include "forwarder.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

#include "access/access.h"
#include "base/limits.h"
#include "cluster_guard.h"
#include "rpc/client.h"
#include "telemetry/call_trace.h"

/* The grace period is the election timeout, but at least this long. */
#define MIN_GRACE_MS 1000

/* The client for the current leader or for a former one. */
struct target {
    struct forwarder *forwarder;
    struct target *next; /* link in the list of former leaders */
    struct rpc_client *client;
    char *address;
    char identity[GUARD_IDENTITY_BYTES];
    uint64_t node_id;
    bool is_replaced;         /* another node is known as the leader */
    uint64_t silent_since_ms; /* its replacement or its last answer, whichever is later */
    bool closing;
};

struct forwarder {
    uv_loop_t *loop;
    struct tls_context *tls;
    struct target *leader; /* NULL if no leader is known */
    struct target *former;
    size_t open_targets;
    size_t max_streams; /* this node's share of LIMIT_FORWARDED_CALLS */
    uint64_t grace_ms;
    uint64_t connect_failures;
    bool closing;
    void (*closed)(void *context);
    void *closed_context;
};

/* A client's call that is waiting for the leader's reply. */
struct forwarded {
    struct target *target;
    struct rpc_call *call;
    struct rpc_request *request;
    bool is_read;
};

struct forwarder *forwarder_new(uv_loop_t *loop, struct tls_context *tls,
                                uint32_t election_timeout_ms)
{
    struct forwarder *forwarder = memory_zalloc(sizeof *forwarder);
    forwarder->loop = loop;
    forwarder->tls = tls;
    forwarder->grace_ms = election_timeout_ms > MIN_GRACE_MS ? election_timeout_ms : MIN_GRACE_MS;
    forwarder_set_member_count(forwarder, 0);
    return forwarder;
}

void forwarder_set_member_count(struct forwarder *forwarder, size_t member_count)
{
    /* A node that does not know the members yet assumes the largest cluster. */
    size_t followers = (member_count > 1 ? member_count : LIMIT_NODES) - 1;
    forwarder->max_streams = LIMIT_FORWARDED_CALLS / followers;
    if (forwarder->leader != NULL) {
        rpc_client_set_max_streams(forwarder->leader->client, forwarder->max_streams);
    }
}

const char *forwarder_leader(const struct forwarder *forwarder)
{
    return forwarder->leader != NULL ? forwarder->leader->address : NULL;
}

uint64_t forwarder_connect_failures(const struct forwarder *forwarder)
{
    return forwarder->connect_failures;
}

static void free_if_closed(struct forwarder *forwarder)
{
    if (forwarder->closing && forwarder->open_targets == 0) {
        void (*closed)(void *) = forwarder->closed;
        void *context = forwarder->closed_context;
        free(forwarder);
        closed(context);
    }
}

static void on_target_closed(void *context)
{
    struct target *target = context;
    struct forwarder *forwarder = target->forwarder;
    forwarder->open_targets--;
    free(target->address);
    free(target);
    free_if_closed(forwarder);
}

static void target_close(struct target *target)
{
    if (!target->closing) {
        target->closing = true;
        rpc_client_close(target->client, on_target_closed, target);
    }
}

/* Closes the connections to former leaders that have no calls in flight, or that have been replaced
 * and do not answer. */
static void close_former_leaders(struct forwarder *forwarder, uint64_t leader_id)
{
    uint64_t now_ms = uv_now(forwarder->loop);
    struct target **link = &forwarder->former;
    while (*link != NULL) {
        struct target *target = *link;
        if (!target->is_replaced) {
            target->silent_since_ms = now_ms;
        }
        if (leader_id != 0) {
            /* A node that leads again may still have the calls in its queue. */
            target->is_replaced = target->node_id != leader_id;
        }
        bool hangs = target->is_replaced && now_ms - target->silent_since_ms >= forwarder->grace_ms;
        if (hangs || rpc_client_call_count(target->client) == 0) {
            *link = target->next;
            target_close(target);
        } else {
            link = &target->next;
        }
    }
}

static void switch_leader(struct forwarder *forwarder, uint64_t leader_id,
                          const char *client_address, const char *identity)
{
    const char *current_address = forwarder_leader(forwarder);
    bool stays_unknown = current_address == NULL && client_address == NULL;
    bool is_same_leader = current_address != NULL && client_address != NULL &&
                          strcmp(current_address, client_address) == 0 &&
                          strcmp(forwarder->leader->identity, identity) == 0;
    if (stays_unknown || is_same_leader) {
        return;
    }
    if (forwarder->leader != NULL) {
        forwarder->leader->next = forwarder->former;
        forwarder->former = forwarder->leader;
        forwarder->leader = NULL;
    }
    if (client_address == NULL) {
        return;
    }
    struct target *target = memory_zalloc(sizeof *target);
    struct rpc_client_config config = {.address = client_address, .tls = forwarder->tls};
    struct error error;
    target->client = rpc_client_open(forwarder->loop, &config, &error);
    if (target->client == NULL) {
        free(target); /* the advertised address is invalid, so treat the leader as unknown */
        return;
    }
    rpc_client_set_max_streams(target->client, forwarder->max_streams);
    target->forwarder = forwarder;
    target->node_id = leader_id;
    target->address = memory_strdup(client_address);
    snprintf(target->identity, sizeof target->identity, "%s", identity);
    forwarder->open_targets++;
    forwarder->leader = target;
}

void forwarder_set_leader(struct forwarder *forwarder, uint64_t leader_id,
                          const char *client_address, const char *identity)
{
    if (!forwarder->closing) {
        switch_leader(forwarder, leader_id, client_address, identity);
        close_former_leaders(forwarder, leader_id);
    }
}

/* Adds the leader hint to the response: the address and identity of the node to call next time. */
static void add_hint(const struct target *target, struct rpc_call *call)
{
    rpc_call_set_metadata(call, RPC_LEADER, target->address);
    rpc_call_set_metadata(call, RPC_LEADER_ID, target->identity);
}

void forwarder_add_hint(const struct forwarder *forwarder, struct rpc_call *call)
{
    if (forwarder->leader != NULL) {
        add_hint(forwarder->leader, call);
    }
}

/* Relays the leader's reply to the client. A command that was sent but not answered may have
 * been executed, so it fails with UNKNOWN. */
static void on_outcome(void *context, const struct rpc_outcome *outcome)
{
    struct forwarded *forwarded = context;
    struct rpc_call *call = forwarded->call;
    struct target *target = forwarded->target;
    bool is_abandoned = target->is_replaced && !outcome->answered;
    const char *cause = is_abandoned ? "another node has replaced it" : outcome->message;
    if (outcome->answered) {
        target->silent_since_ms = uv_now(target->forwarder->loop);
    }
    if (is_abandoned) {
        forwarder_add_hint(target->forwarder, call);
    } else if (outcome->status != RPC_UNAUTHENTICATED) { /* unauthenticated clients get no hint */
        add_hint(target, call);
    }
    if (outcome->status == RPC_OK) {
        rpc_call_reply(call, outcome->body);
    } else if (outcome->never_sent && outcome->status == RPC_RESOURCE_EXHAUSTED) {
        rpc_call_fail(call, RPC_RESOURCE_EXHAUSTED,
                      "too many calls are being forwarded to the leader; nothing was executed, try "
                      "again later");
    } else if (outcome->never_sent) {
        target->forwarder->connect_failures += is_abandoned ? 0 : 1;
        rpc_call_fail(call, RPC_UNAVAILABLE, "cannot reach the leader; nothing was executed: %s",
                      cause);
    } else if (!outcome->answered) {
        rpc_call_fail(call, forwarded->is_read ? RPC_UNAVAILABLE : RPC_UNKNOWN,
                      "the leader did not respond: %s", cause);
    } else {
        uint32_t pause_ms = rpc_outcome_retry_delay_ms(outcome);
        if (pause_ms > 0) {
            rpc_call_set_retry_delay(call, pause_ms);
        }
        rpc_call_set_not_overload(call); /* the leader counts its own refusals */
        rpc_call_fail(call, outcome->status, "%s", outcome->message);
    }
    free(forwarded);
}

static void on_cancelled(void *context, struct rpc_call *)
{
    struct forwarded *forwarded = context;
    rpc_client_cancel(forwarded->request);
}

/* Returns the traceparent to send to the leader. It is this node's span if the call is traced here,
 * and otherwise the caller's traceparent. Returns NULL if there is neither. */
static const char *outgoing_traceparent(const struct rpc_call *call,
                                        char text[TRACE_PARENT_BYTES + 1])
{
    struct call_trace *trace = rpc_call_trace(call);
    if (trace == NULL) {
        return rpc_call_metadata(call, TRACE_PARENT);
    }
    call_trace_step(trace, "forward");
    call_trace_parent(trace, text);
    return text;
}

/* Returns the caller's tracestate. Returns NULL unless the caller also sent a valid traceparent,
 * because a trace that starts on this node has no tracestate. */
static const char *outgoing_tracestate(const struct rpc_call *call)
{
    const char *parent = rpc_call_metadata(call, TRACE_PARENT);
    struct trace_context context;
    return parent != NULL && trace_context_parse(bytes_of_string(parent), &context)
               ? rpc_call_metadata(call, TRACE_STATE)
               : NULL;
}

void forwarder_forward(struct forwarder *forwarder, struct rpc_call *call, struct bytes message,
                       bool is_read)
{
    assert(forwarder->leader != NULL);
    struct forwarded *forwarded = memory_zalloc(sizeof *forwarded);
    forwarded->target = forwarder->leader;
    forwarded->call = call;
    forwarded->is_read = is_read;
    char parent[TRACE_PARENT_BYTES + 1];
    /* This function adds up to five entries after those of access_forwarding_metadata. */
    struct rpc_metadata metadata[5 + ACCESS_METADATA];
    struct buffer scratch = {0};
    const char *origin = rpc_call_origin(call);
    size_t metadata_count = access_forwarding_metadata(call, metadata, &scratch);
    /* The value is the address of the client. If that is unknown, "1" just marks the call as
     * forwarded. */
    metadata[metadata_count++] =
        (struct rpc_metadata){METADATA_FORWARDED, origin[0] != '\0' ? origin : "1"};
    metadata[metadata_count++] = (struct rpc_metadata){RPC_EXPECT, forwarded->target->identity};
    if (rpc_call_is_retry(call)) {
        metadata[metadata_count++] = (struct rpc_metadata){RPC_PREVIOUS_ATTEMPTS, "1"};
    }
    const char *traceparent = outgoing_traceparent(call, parent);
    if (traceparent != NULL) {
        metadata[metadata_count++] = (struct rpc_metadata){TRACE_PARENT, traceparent};
    }
    const char *state = outgoing_tracestate(call);
    if (state != NULL) {
        metadata[metadata_count++] = (struct rpc_metadata){TRACE_STATE, state};
    }
    forwarded->request = rpc_client_call(forwarder->leader->client, rpc_call_path(call), message,
                                         rpc_call_deadline_ms(call), metadata, metadata_count,
                                         on_outcome, forwarded);
    rpc_call_set_cancelled(call, on_cancelled, forwarded);
    buffer_free(&scratch);
}

void forwarder_close(struct forwarder *forwarder, void (*closed)(void *context), void *context)
{
    forwarder->closing = true;
    forwarder->closed = closed;
    forwarder->closed_context = context;
    forwarder->open_targets++; /* keep the forwarder alive until this function is done */
    if (forwarder->leader != NULL) {
        struct target *leader = forwarder->leader;
        forwarder->leader = NULL;
        target_close(leader);
    }
    while (forwarder->former != NULL) {
        struct target *target = forwarder->former;
        forwarder->former = target->next;
        target_close(target);
    }
    forwarder->open_targets--;
    free_if_closed(forwarder);
}
