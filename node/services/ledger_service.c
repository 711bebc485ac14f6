/*
 * ledger_service.c - the handlers for all commands and reads of the Ledger service.
 *
 * The leader validates a command (admission.h) and proposes it. A follower forwards commands to the
 * leader. Any node can answer a read, but a follower that is far behind forwards linearizable
 * reads.
 *
 * A call fails immediately with:
 * - INVALID_ARGUMENT if the request is malformed
 * - FAILED_PRECONDITION if the command needs a later ledger version, or the ledger is read-only
 * - RESOURCE_EXHAUSTED if the queue is full, or the call is shed (rpc/call_policy.h)
 * - UNAVAILABLE if no leader is known, the leader has only just been elected, or a forwarded call
 *   reached a node that cannot answer it
 *
 * A call is "undecided" (access_is_undecided) if this node could not authorize it from its own
 * state. A follower leaves that decision to the leader.
 */
#include <stdio.h>
#include <stdlib.h>

#include "core/time/timekeeping.h"
#include "daemon/log.h"
#include "handlers.h"
#include "holdfast/v1/ledger.pb-c.h"
#include "requests/call_limits.h"
#include "requests/command_policy.h"
#include "requests/message_check.h"
#include "requests/pending_call.h"
#include "requests/read_only.h"
#include "requests/slow_check.h"
#include "service.h"
#include "telemetry/call_trace.h"

static void refuse_leaderless(const struct requests *requests, struct rpc_call *call)
{
    char reason[256];
    if (!peers_describe_non_member(requests->peers, reason, sizeof reason)) {
        snprintf(reason, sizeof reason,
                 "no leader is known: the cluster has no quorum, or an election is in progress; "
                 "nothing was executed, try again");
    }
    rpc_call_fail(call, RPC_UNAVAILABLE, "%s", reason);
}

/* A removed node serves no reads, not even stale ones, because it learns of no revoked token. */
static bool refuse_if_removed(const struct requests *requests, struct rpc_call *call)
{
    if (core_removed_index(requests->core) != 0) {
        refuse_leaderless(requests, call);
    }
    return core_removed_index(requests->core) != 0;
}

/* Forwards a call to the leader. Fails the call in three cases: no leader is known, another node
 * has already forwarded the call, or the caller's identity cannot be forwarded. */
static void forward_to_leader(struct requests *requests, struct rpc_call *call,
                              struct bytes message, bool is_read)
{
    const char *leader = forwarder_leader(requests->peers->forwarder);
    if (leader == NULL) {
        refuse_leaderless(requests, call);
    } else if (rpc_call_metadata(call, METADATA_FORWARDED) != NULL &&
               access_is_undecided(requests->access, call)) {
        /* The caller is not authorized yet, so the reply does not name the leader. */
        rpc_call_fail(call, RPC_UNAVAILABLE, "this node is not the leader; nothing was executed");
    } else if (rpc_call_metadata(call, METADATA_FORWARDED) != NULL) {
        forwarder_add_hint(requests->peers->forwarder, call);
        rpc_call_fail(call, RPC_UNAVAILABLE, "leadership has moved to %s; nothing was executed",
                      leader);
    } else if (!access_can_forward(requests->access, call)) {
        forwarder_add_hint(requests->peers->forwarder, call);
        rpc_call_fail(
            call, RPC_UNAVAILABLE,
            "cannot forward a certificate identity to the leader %s without TLS. Call the leader "
            "directly, or start the nodes with --tls dial; nothing was executed",
            leader);
    } else {
        forwarder_forward(requests->peers->forwarder, call, message, is_read);
    }
}

/* If this node is not the leader, forwards or fails the command and returns true. */
static bool forward_unless_leader(struct requests *requests, struct rpc_call *call,
                                  struct bytes message)
{
    if (core_leads(requests->core)) {
        return false;
    }
    forward_to_leader(requests, call, message, false);
    return true;
}

/* Fails a call that admission rejected. The status is:
 * - INVALID_ARGUMENT for any error other than ERROR_PRECONDITION.
 * - FAILED_PRECONDITION for ERROR_PRECONDITION, if the leader is serving.
 * - UNAVAILABLE for ERROR_PRECONDITION, if a new leader is not serving yet. The error can mean that
 *   the ledger version is too low, and a retry may find a higher version. The leader may still have
 *   log entries to apply, or may be raising the version of a new cluster. */
static void refuse_unadmitted(const struct requests *requests, struct rpc_call *call,
                              const struct error *why)
{
    if (why->kind != ERROR_PRECONDITION) {
        rpc_call_fail(call, RPC_INVALID_ARGUMENT, "%s", why->text);
    } else if (core_can_serve(requests->core)) {
        rpc_call_fail(call, RPC_FAILED_PRECONDITION, "%s", why->text);
    } else {
        rpc_call_fail(
            call, RPC_UNAVAILABLE,
            "the new leader does not know the ledger version yet; nothing was executed, try again");
    }
}

/* Returns true if this node can admit commands now. Otherwise forwards, defers or fails the call.
 */
static bool can_admit(struct ledger_service *service, struct rpc_call *call, struct bytes message)
{
    struct requests *requests = service->requests;
    /* A fenced node no longer serves, because a recovered cluster has replaced its own. */
    if (fence_is_set(&requests->peers->fence)) {
        refuse_leaderless(requests, call);
        return false;
    }
    if (forward_unless_leader(requests, call, message)) {
        return false;
    }
    if (!core_is_caught_up_leader(requests->core)) {
        pending_call_wait_for_catch_up(requests, call, message, ledger_service_command, service);
        return false;
    }
    return true;
}

/* Handles a single command or an Execute batch, as a slow_check_handler. The leader authenticates
 * the caller and sheds load. Then it validates, authorizes, encodes and proposes the commands. */
static bool handle_commands(void *context, struct rpc_call *call, struct bytes message,
                            struct state_attempt *attempt)
{
    struct ledger_service *service = context;
    struct requests *requests = service->requests;
    struct access_authorization authorization;
    if (!can_admit(service, call, message) ||
        !access_begin_commands(requests->access, call, &authorization)) {
        return true;
    }
    uint32_t queue_key = call_queue_key(requests->peers, call);
    enum ledger_command_kind kind = service_method_of(service->methods, call)->command;
    enum pending_shape shape = kind == 0 ? PENDING_BATCH : PENDING_SINGLE;
    /* Revocations and settings must work even if disk space is low. A batch is not decoded yet, so
     * assume for now that it contains a revocation. */
    bool may_be_exempt =
        shape == PENDING_BATCH || kind == LEDGER_CHANGE_SETTINGS || command_may_be_revocation(kind);
    if (pending_call_shed_command(requests, call, message.len, queue_key, may_be_exempt)) {
        return true;
    }
    struct call_batch rate_count = call_batch_of(service->limits, call);
    const struct command_trace_hook trace_hook =
        call_trace_command_hook(service->traces, call, shape == PENDING_SINGLE);
    const struct request_times times = core_request_times(requests->core);
    struct admitted admitted = {.resent = rpc_call_is_retry(call),
                                .queue_key = queue_key,
                                .ledger_version = core_ledger_version(requests->core),
                                .times = {times.after_ms, times.until_ms, times.replacement_ms},
                                .hook = tracer_is_on(service->traces->tracer) ? &trace_hook.hook
                                                                              : NULL};
    struct error error;
    struct error read_only;
    if (read_only_is_on(requests->core, &read_only)) {
        admitted.read_only = read_only.text;
    }
    /* If the caller has a rate limit, let admission count the commands of a batch toward that
     * limit. */
    if (rate_count.account != NULL && shape == PENDING_BATCH) {
        admitted.count = call_batch_count;
        admitted.rate_count = &rate_count;
    }
    if (authorization.scope.caller != NULL) {
        admitted.actor = bytes_of_string(authorization.scope.caller->name);
        admitted.authorize = access_authorize_command;
        admitted.authorization = &authorization;
    }
    attempt = authorization.scope.ledger != NULL ? attempt : NULL;
    core_begin_attempt(requests->core, attempt);
    bool is_admitted = admission_call(service->admission, kind, message, &admitted, &error);
    bool is_decided = core_end_attempt(requests->core, attempt);
    if (!is_decided) {
        call_trace_discard_commands(rpc_call_trace(call));
    } else if (is_admitted) {
        if (authorization.has_admin_command && shape == PENDING_BATCH) {
            access_audit_batch(requests->access, call);
        }
        /* The commands are decoded now. Check the disk space unless all of them are exempt. */
        if (!admitted.needs_disk_reserve || !pending_call_refused_for_disk(requests, call)) {
            call_batch_charge(&rate_count);
            pending_call_propose(requests, call, &admitted, shape, &authorization.scope.claims);
        }
    } else if (rate_count.wait_ms > 0) { /* the caller has exceeded its rate limit */
        rpc_call_set_retry_delay(call, rate_count.wait_ms);
        rpc_call_set_not_overload(call);
        rpc_call_fail(call, RPC_RESOURCE_EXHAUSTED, "%s", error.text);
    } else if (authorization.status != RPC_OK) {
        access_refuse(requests->access, call, authorization.status, &error);
    } else {
        refuse_unadmitted(requests, call, &error);
    }
    claims_release(&authorization.scope.claims);
    buffer_free(&admitted.encoded);
    buffer_free(&admitted.descriptions);
    return is_decided;
}

void ledger_service_command(void *context, struct rpc_call *call, struct bytes message)
{
    struct ledger_service *service = context;
    enum ledger_command_kind kind = service_method_of(service->methods, call)->command;
    struct rpc_denial refusal;
    /* Over HTTP/2, a caller cancels its call explicitly, and a timeout costs no connection. */
    if (rpc_call_uses_http1(call) &&
        !rpc_call_set_policy(call, command_policy(kind, message), &refusal)) {
        rpc_call_fail(call, refusal.status, "%s", refusal.why.text);
    } else if (!handle_commands(service, call, message, &service->requests->checks)) {
        slow_check_start(service->requests, call, kind, message, handle_commands, service);
    }
}

void ledger_service_read(void *context, struct rpc_call *call, struct bytes message)
{
    const struct ledger_service *service = context;
    struct requests *requests = service->requests;
    const struct query *query = service_method_of(service->methods, call)->query;
    struct query_freshness freshness;
    struct error error;
    if (refuse_if_removed(requests, call)) {
        return;
    }
    if (access_is_undecided(requests->access, call) && !core_leads(requests->core)) {
        forward_to_leader(requests, call, message, true);
        return;
    }
    const struct caller *caller;
    if (!access_caller(requests->access, call, &caller) ||
        pending_call_shed_read(requests, call, message.len)) {
        return;
    }
    /* A follower forwards the read if its state is unusable. It also forwards a linearizable read
     * if it is far behind. A stale read needs no leader, and one with max_age may not need one.
     * A fenced node cannot meet max_age, because it misses the writes of the new cluster. */
    if (!query_check(query, &requests->arena, message, &freshness, &error)) {
        rpc_call_fail(call, RPC_INVALID_ARGUMENT, "%s", error.text);
    } else if (!core_has_usable_state(requests->core) && !core_leads(requests->core)) {
        forward_to_leader(requests, call, message, true);
    } else if (freshness.max_age_ms != 0 ? !core_is_fenced(requests->core)
                                         : freshness.consistency == READ_STALE) {
        pending_call_read(requests, call, query, &freshness, message);
    } else if (!core_knows_leader(requests->core) || fence_is_set(&requests->peers->fence)) {
        refuse_leaderless(requests, call);
    } else if (!core_leads(requests->core) && core_is_behind(requests->core) &&
               forwarder_leader(requests->peers->forwarder) != NULL) {
        forward_to_leader(requests, call, message, true);
    } else {
        pending_call_read(requests, call, query, &freshness, message);
    }
}

/* A Grant message, and the storage for its strings. */
struct grant_reply {
    Holdfast__V1__Grant message;
    char sku_prefix[LIMIT_ID_BYTES + 1];
    char channel[LIMIT_CHANNEL_BYTES + 1];
};

static void describe_grant(const struct caller *caller, const struct caller_grant *grant,
                           struct grant_reply *out)
{
    static const Holdfast__V1__Grant__Role roles[NEED_COUNT] = {
        [NEED_READ] = HOLDFAST__V1__GRANT__ROLE__READ,
        [NEED_SELL] = HOLDFAST__V1__GRANT__ROLE__SELL,
        [NEED_STOCK] = HOLDFAST__V1__GRANT__ROLE__STOCK,
        [NEED_ADMIN] = HOLDFAST__V1__GRANT__ROLE__ADMIN,
        [NEED_BACKUP] = HOLDFAST__V1__GRANT__ROLE__BACKUP,
        [NEED_RECORD] = HOLDFAST__V1__GRANT__ROLE__RECORD,
        [NEED_AVAILABILITY] = HOLDFAST__V1__GRANT__ROLE__AVAILABILITY,
    };
    struct bytes prefix = caller_grant_prefix(caller, grant);
    if (prefix.len > 0) {
        snprintf(out->sku_prefix, sizeof out->sku_prefix, "%.*s", (int)prefix.len,
                 (const char *)prefix.data);
    }
    snprintf(out->channel, sizeof out->channel, "%.*s", (int)grant->channel.len,
             (const char *)grant->channel.name);
    holdfast__v1__grant__init(&out->message);
    out->message.channel = out->channel;
    out->message.role = roles[grant->role];
    out->message.sku_prefix = out->sku_prefix;
    out->message.warehouse = grant->warehouse;
}

/* `caller` is NULL if access control is off. */
static void reply_with_identity(struct rpc_call *call, const struct caller *caller)
{
    Holdfast__V1__IdentifyResponse response = HOLDFAST__V1__IDENTIFY_RESPONSE__INIT;
    struct grant_reply *grants = NULL;
    if (caller != NULL) {
        response.user = (char *)(uintptr_t)caller->name;
        response.n_grants = caller->grant_count;
    }
    if (response.n_grants > 0) {
        grants = memory_zalloc(response.n_grants * sizeof *grants);
        response.grants = (Holdfast__V1__Grant **)memory_zalloc(response.n_grants *
                                                                sizeof(Holdfast__V1__Grant *));
    }
    for (size_t i = 0; i < response.n_grants; i++) {
        describe_grant(caller, &caller->grants[i], &grants[i]);
        response.grants[i] = &grants[i].message;
    }
    requests_reply(call, &response.base);
    free((void *)response.grants);
    free(grants);
}

/* Handles Identify, which replies with the caller's name and roles. The ledger is not read, because
 * the caller was authenticated when the call arrived. */
void ledger_service_identify(void *context, struct rpc_call *call, struct bytes message)
{
    struct requests *requests = ((struct ledger_service *)context)->requests;
    const struct caller *caller;
    struct error error;
    if (refuse_if_removed(requests, call)) {
        return;
    }
    if (access_is_undecided(requests->access, call) && !core_leads(requests->core)) {
        forward_to_leader(requests, call, message, true);
        return;
    }
    if (!access_caller(requests->access, call, &caller)) {
        return;
    }
    if (!message_check(&holdfast__v1__identify_request__descriptor, message, &error)) {
        rpc_call_fail(call, RPC_INVALID_ARGUMENT, "%s", error.text);
        return;
    }
    reply_with_identity(call, caller);
}
