/*
 * call_policy.c - detects callers that have left, and connects calls with their shedders.
 *
 * A caller's wait is measured with the kernel's timestamps (socket_times.h). A busy or paused
 * server reads a request and the end of its connection at other times than they arrived, often
 * both at once.
 */
#include "call_policy.h"

#include <assert.h>
#include <sys/param.h>

#include "base/hash.h"
#include "call_request.h"
#include "protocols/web_protocol.h"

/* A handler that waits for another server fails shortly before the deadline. An error in the last
 * eighth of the time therefore counts as a timeout. */
#define TIMEOUT_DIVISOR 8

bool rpc_call_uses_http1(const struct rpc_call *call)
{
    return call->session != NULL && call->session->type->half_close != NULL;
}

/* ---- departures ---- */

static bool is_droppable(const struct rpc_call *call)
{
    return call->policy == RPC_POLICY_DROPPABLE || call->policy == RPC_POLICY_SHEDDABLE;
}

/* Updates call->arrived_ms and call->left_ms. */
static void observe_socket(struct rpc_call *call, bool input_has_ended)
{
    const struct server_session *session = call->session;
    struct socket_times times = {.data_ms = call->received_ms, .packet_ms = call->registry->now_ms};
    if (session->read_times != NULL) {
        session->read_times(session->owner, &times);
    }
    /* The last data can be later than the request: TLS announces a close with an alert. */
    if (call->arrived_ms == 0) {
        call->arrived_ms = MIN(times.data_ms, call->received_ms);
    }
    /* The last packet is the close, unless it acknowledges something that the server sent. */
    uint64_t waits_since_ms = MAX(call->arrived_ms, times.sent_ms);
    if (call->left_ms == 0 && (input_has_ended || times.has_ended) &&
        times.packet_ms >= waits_since_ms + RPC_DEPARTURE_MS) {
        call->left_ms = times.packet_ms;
    }
}

/* The connection stays open for a pipelined request, which may be a payment. */
static void drop_connection(struct server_session *session)
{
    session->registry->calls_abandoned++;
    session->is_dropped = !session->has_next_request;
    session->wake(session->owner);
}

void call_policy_end_input(struct rpc_call *call)
{
    if (call->left_ms != 0) { /* rpc_call_set_policy has dropped it, and its handler will fail it */
        return;
    }
    observe_socket(call, true);
    if (call->left_ms != 0 && is_droppable(call)) {
        drop_connection(call->session);
        call_abandon(call);
    }
}

/* ---- shedding ---- */

/* A caller is a token, or an address if there is none. Calls with very different timeouts count as
 * different callers, so that a patient job is not refused along with its user's buyers. */
static uint64_t caller_key(const struct rpc_call *call)
{
    const char *token = rpc_call_metadata(call, "authorization");
    uint64_t key = hash64_of(bytes_of_string(token != NULL ? token : call->session->origin));
    for (uint64_t timeout_ms = call->headers.timeout_ms; timeout_ms != 0; timeout_ms /= 2) {
        key++;
    }
    return key;
}

static uint64_t waited_ms(const struct rpc_call *call)
{
    uint64_t until_ms = call->left_ms != 0 ? call->left_ms : call->registry->now_ms;
    return until_ms - MIN(call->arrived_ms, until_ms);
}

/* Returns false if the call is shed. */
static bool enter_shedder(struct rpc_call *call)
{
    struct call_registry *registry = call->registry;
    struct shedder *shedder = shedder_find(registry->shedders, caller_key(call), registry->now_ms);
    if (shedder == NULL) {
        return true;
    }
    if (call->left_ms != 0) {
        shedder_count_missed(shedder, waited_ms(call), registry->now_ms);
        if (registry->now_ms < shedder->sheds_until_ms) {
            registry->newest_first_until_ms = registry->now_ms + RPC_DEPARTURE_MS;
        }
        return true;
    }
    if (!shedder_admit(shedder, MAX(waited_ms(call), registry->read_delay_ms), registry->now_ms)) {
        return false;
    }
    call->shedder = shedder;
    return true;
}

static enum shedder_outcome outcome_of(const struct rpc_call *call, enum rpc_status status)
{
    if (call->left_ms != 0 || status == RPC_CANCELLED || status == RPC_DEADLINE_EXCEEDED) {
        return SHEDDER_TIMED_OUT;
    }
    if (status != RPC_UNAVAILABLE && status != RPC_UNKNOWN && status != RPC_RESOURCE_EXHAUSTED) {
        return status == RPC_OK ? SHEDDER_ANSWERED : SHEDDER_REJECTED;
    }
    bool is_near_deadline =
        call->deadline_ms != UINT64_MAX &&
        call->registry->now_ms + call->headers.timeout_ms / TIMEOUT_DIVISOR >= call->deadline_ms;
    return is_near_deadline ? SHEDDER_TIMED_OUT : SHEDDER_FAILED;
}

void call_policy_count_outcome(struct rpc_call *call, enum rpc_status status)
{
    /* If reading is the bottleneck, the close is still unread when the call is answered. */
    if (call->session != NULL && call->left_ms == 0 && waited_ms(call) >= RPC_DEPARTURE_MS) {
        observe_socket(call, false);
    }
    shedder_finish(call->shedder, outcome_of(call, status), waited_ms(call),
                   call->registry->now_ms);
    call->shedder = NULL;
}

/* ---- setting the policy ---- */

bool rpc_call_set_policy(struct rpc_call *call, enum rpc_call_policy policy,
                         struct rpc_denial *refusal)
{
    assert(!call->is_stream);
    if (call->policy != RPC_POLICY_NONE) {
        return true;
    }
    call->policy = policy;
    if (!is_droppable(call)) {
        return true;
    }
    if (rpc_call_uses_http1(call)) {
        observe_socket(call, false);
        if (policy == RPC_POLICY_SHEDDABLE && !enter_shedder(call)) {
            call->registry->calls_shed++;
            call->registry->stats.calls_overloaded++;
            rpc_call_set_not_overload(call); /* it has just been counted */
            rpc_call_set_retry_delay(call, 0);
            refusal->status = RPC_RESOURCE_EXHAUSTED;
            return error_set(&refusal->why, "more reservations are arriving than can be served in "
                                            "time; nothing was executed, try again later");
        }
        if (call->left_ms != 0) {
            drop_connection(call->session);
        }
    }
    if (call->session == NULL || call->left_ms != 0) {
        refusal->status = RPC_CANCELLED;
        return error_set(&refusal->why, "the caller has left; nothing was executed");
    }
    return true;
}

bool call_policy_check_json(struct rpc_call *call, struct call_refusal *why)
{
    struct rpc_denial refusal;
    bool is_sheddable = rpc_call_uses_http1(call) && call->form->is_json &&
                        call->target->method.is_sheddable_json(buffer_bytes(&call->message.body));
    return !is_sheddable || rpc_call_set_policy(call, RPC_POLICY_SHEDDABLE, &refusal) ||
           call_refuse(why, refusal.status, "%s", refusal.why.text);
}
