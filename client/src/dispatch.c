/*
 * dispatch.c - attempts, retries and batching of calls. See dispatch.h.
 *
 * A call normally goes to the preferred endpoint, which is the leader. A call that any node can
 * serve equally well goes to a random endpoint. Failures are handled as follows:
 *
 * - If the connection fails, the attempt times out, or the node is unavailable or has lost
 *   leadership, the endpoint becomes suspect for a while. After a pause, the same request goes to
 *   another endpoint. A long attempt that times out on a busy leader is an exception
 *   (long_attempts.h).
 * - If the node is overloaded, the call is retried on the same endpoint after a pause.
 * - A permanent error ends the call immediately.
 * - If a batch is refused, each of its calls is retried alone, because a single call may have
 *   caused the refusal.
 *
 * `may_have_executed` becomes true after the first attempt with an unknown outcome, and stays true.
 * That attempt may still be in flight, so later attempts of a command set the request's `resent`
 * field. If the ledger refuses such a retry, it will also refuse the earlier attempt, should that
 * attempt arrive later.
 *
 * To "gather" calls is to hold them back, so that they can be sent as one batch. A delegated call
 * is made on behalf of another user, its "guest" (hf_client_for).
 */
#include "dispatch.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/limits.h"
#include "codec/encode.h"
#include "guest.h"
#include "rpc/client.h"

/* New calls are held back for batching while this many batches of their kind are in flight. */
#define GATHER_MAX_IN_FLIGHT 2

/* During a leader election, a call retries quickly: the pauses after its first ELECTION_ATTEMPTS
 * attempts are at most ELECTION_PAUSE_MS. Together, those attempts take longer than an election. */
#define ELECTION_ATTEMPTS 10
#define ELECTION_PAUSE_MS 200

static void attempt(struct call *call);
static void on_timer(uv_timer_t *timer);

/* ---- ending a call ---- */

static void end(struct call *call, hf_verdict verdict)
{
    assert(verdict != HF_VERDICT_UNSPECIFIED);
    call->verdict = verdict;
    call_enter(call, CALL_ENDED);
    call->ended(call);
}

static void end_without_answer(struct call *call, hf_verdict verdict, const char *message)
{
    assert(verdict < 0);
    decode_failure(call->shape, call->object,
                   &(struct reply_failure){
                       .verdict = verdict,
                       .may_have_executed = call->may_have_executed && !call->shape->is_read,
                       .attempts = call->attempts,
                       .message = message,
                   });
    end(call, verdict);
}

void dispatch_end_closed(struct call *call)
{
    end_without_answer(call, HF_CLOSED, hf_verdict_text(HF_CLOSED));
}

/* Strips a leading "ADDRESS: " from a connection error, because the call's message already includes
 * the address. */
static const char *without_address(const char *cause, const char *node_address)
{
    size_t len = strlen(node_address);
    bool repeated = strncmp(cause, node_address, len) == 0 && strncmp(cause + len, ": ", 2) == 0;
    return repeated ? cause + len + 2 : cause;
}

/* Saves the error of a failed attempt. If a later attempt merely times out, the saved error is the
 * more useful one to report. */
static void save_attempt_error(struct call *call, const char *node_address, const char *cause)
{
    if (call->last_failure == NULL) {
        call->last_failure = memory_zalloc(sizeof *call->last_failure);
    }
    call->last_failure->attempt = call->attempts;
    snprintf(call->last_failure->node_address, sizeof call->last_failure->node_address, "%s",
             node_address);
    error_set(&call->last_failure->cause, "%s", without_address(cause, node_address));
}

/* Ends a call whose last attempt failed. The message gives the endpoint and the error of the last
 * attempt that has a useful one. */
static void end_after_attempt(struct call *call, struct attempt_end last, const char *node_address,
                              const char *cause)
{
    hf_verdict verdict = retry_end_verdict(last, call->shape->is_read, call->may_have_executed);
    struct error message;
    bool is_auth_failure =
        call->guest != NULL && (verdict == HF_DENIED || verdict == HF_UNAUTHENTICATED);
    if (verdict == HF_INVALID_ARGUMENT || verdict == HF_REFUSED || is_auth_failure) {
        error_set(&message, "%s", cause); /* the node's message is sufficient */
    } else if (last.ran_out_of_time && call->last_failure != NULL) {
        error_set(&message, "%s (attempt %u, %s: %s)", hf_verdict_text(verdict),
                  call->last_failure->attempt, call->last_failure->node_address,
                  call->last_failure->cause.text);
    } else {
        error_set(&message, "%s (attempt %u, %s: %s)", hf_verdict_text(verdict), call->attempts,
                  node_address, without_address(cause, node_address));
    }
    end_without_answer(call, verdict, message.text);
}

/* ---- attempts ---- */

static void begin_pause(struct call *call, uint64_t pause_ms)
{
    struct dispatch *dispatch = call->dispatch;
    call->pause_ends_ms = uv_now(dispatch->loop) + pause_ms;
    call_enter(call, CALL_PAUSING);
    pauses_push(&dispatch->pauses, call);
    if (pauses_first(&dispatch->pauses) == call) {
        int rc = uv_timer_start(&dispatch->timer, on_timer, pause_ms, 0);
        assert(rc == 0);
    }
}

static void on_timer(uv_timer_t *timer)
{
    struct dispatch *dispatch = timer->data;
    uint64_t now_ms = uv_now(dispatch->loop);
    struct call *first;
    while ((first = pauses_first(&dispatch->pauses)) != NULL && first->pause_ends_ms <= now_ms) {
        attempt(pauses_pop(&dispatch->pauses));
    }
    dispatch_flush(dispatch);
    first = pauses_first(&dispatch->pauses); /* the calls above may have started new pauses */
    if (first != NULL) {
        uint64_t pause_ms = first->pause_ends_ms > now_ms ? first->pause_ends_ms - now_ms : 0;
        int rc = uv_timer_start(timer, on_timer, pause_ms, 0);
        assert(rc == 0);
    }
}

/* Decides from a reply whether this client's reads may be batched. They may not if the user has
 * rate limits, because the node would count many GetStock calls as one BatchGetStock call. The node
 * reports that the user has limits by adding RPC_LIMITED_MARK to its reply.
 *
 * Replies to delegated calls (call->guest) are ignored, because each delegated caller has its own
 * limits. */
static void update_read_batching(const struct call *call, const struct rpc_outcome *outcome)
{
    if (call->gathered_as != GATHERED_NEVER && call->guest == NULL) {
        call->dispatch->gathers_reads =
            outcome->status == RPC_OK && rpc_outcome_metadata(outcome, RPC_LIMITED_MARK) == NULL;
    }
}

static void update_endpoint_health(struct dispatch *dispatch, const struct call *call,
                                   enum attempt_class class)
{
    switch (class) {
    case ATTEMPT_ANSWERED:
    case ATTEMPT_OVERLOADED:
    case ATTEMPT_REFUSED:
        endpoints_answered(&dispatch->connections.endpoints, call->endpoint);
        break;
    case ATTEMPT_NOT_EXECUTED:
    case ATTEMPT_UNKNOWN:
        endpoints_failed(&dispatch->connections.endpoints, call->endpoint, call->attempt_began_ms,
                         uv_now(dispatch->loop));
        break;
    }
}

/* Returns true if a leader election may be in progress, so that the pause should be capped at
 * ELECTION_PAUSE_MS. Without the cap, the call could still be waiting long after a new leader was
 * elected. Returns false if the application has configured its own backoff. */
static bool awaits_election(const struct call *call, struct attempt_end last)
{
    struct retry_backoff backoff = call->dispatch->backoff;
    return last.class != ATTEMPT_OVERLOADED && call->attempts <= ELECTION_ATTEMPTS &&
           backoff.min_ms == DEFAULT_BACKOFF_MIN_MS && backoff.max_ms == DEFAULT_BACKOFF_MAX_MS;
}

static void retry_or_end(struct call *call, struct attempt_end last, const char *node_address,
                         const char *cause)
{
    struct dispatch *dispatch = call->dispatch;
    /* The call is not retried in four cases:
     * - The error is permanent.
     * - The call goes to one specific node.
     * - The call must run at most once, and may have been executed.
     * - The node is overloaded, and the application has set fail_when_overloaded. */
    bool final = last.class == ATTEMPT_REFUSED || call->only_endpoint != NULL ||
                 (call->at_most_once && call->may_have_executed) ||
                 (last.class == ATTEMPT_OVERLOADED && dispatch->fail_when_overloaded);
    if (!final) {
        uint64_t now_ms = uv_now(dispatch->loop);
        uint64_t left_ms = call->deadline_ms > now_ms ? call->deadline_ms - now_ms : 0;
        uint64_t pause_ms = retry_pause_ms(dispatch->backoff, call->attempts, last.wait_ms, left_ms,
                                           random_next(&dispatch->random));
        if (pause_ms > ELECTION_PAUSE_MS && awaits_election(call, last)) {
            pause_ms = ELECTION_PAUSE_MS;
        }
        /* A pause of 0 means that too little time is left for another attempt. */
        if (pause_ms > 0) {
            begin_pause(call, pause_ms);
            return;
        }
    }
    end_after_attempt(call, last, node_address, cause);
}

/* Returns true if the attempt timed out, and there is no message that explains why. Either the node
 * did not reply, or it replied DEADLINE_EXCEEDED with a message that is empty or only repeats the
 * status. */
static bool ran_out_of_time(const struct rpc_outcome *outcome)
{
    return outcome->status == RPC_DEADLINE_EXCEEDED &&
           (!outcome->answered || outcome->message[0] == '\0' ||
            strcmp(outcome->message, rpc_status_text(outcome->status)) == 0);
}

/* Returns true if the call reports failed authentication as HF_UNAUTHENTICATED. For compatibility,
 * all other calls report it as HF_DENIED. */
static bool reports_unauthenticated(const struct call *call)
{
    return call->guest != NULL || call->shape == &REPLY_IDENTITY;
}

/* Such a timeout must not send later calls to a follower, which would forward them to the same
 * queue. */
static bool timed_out_on_busy_leader(const struct call *call, const struct rpc_outcome *outcome)
{
    return call->is_long_attempt && outcome->status == RPC_DEADLINE_EXCEEDED &&
           long_attempts_is_responsive(&call->dispatch->long_attempts, call->endpoint,
                                       call->attempt_began_ms, call->attempt_timeout_ms);
}

/* Only a follower adds a leader hint to a reply, so the hint shows that it was forwarded. */
static void count_answer(const struct call *call, const struct rpc_outcome *outcome)
{
    if (call->shape->marks_resent) { /* only the ledger's commands have that mark */
        call->dispatch->answered_commands++;
        if (rpc_outcome_metadata(outcome, RPC_LEADER) != NULL) {
            call->dispatch->forwarded_commands++;
        }
    }
}

static void finish_attempt(struct call *call, const struct rpc_outcome *outcome)
{
    struct dispatch *dispatch = call->dispatch;
    struct endpoint *endpoint = &dispatch->connections.endpoints.items[call->endpoint];
    struct attempt_end last =
        retry_classify(outcome->status, outcome->answered, outcome->never_sent);

    if (last.class == ATTEMPT_OVERLOADED) {
        last.wait_ms = rpc_outcome_retry_delay_ms(outcome);
    }
    if (outcome->status == RPC_UNAUTHENTICATED && last.class == ATTEMPT_REFUSED &&
        reports_unauthenticated(call)) {
        last.refusal = HF_UNAUTHENTICATED;
    }
    struct error error;
    const char *cause =
        outcome->message[0] != '\0' ? outcome->message : rpc_status_text(outcome->status);
    hf_verdict verdict = HF_VERDICT_UNSPECIFIED;
    if (last.class == ATTEMPT_ANSWERED) {
        verdict = decode_reply(call->shape, call->object, outcome->body, call->attempts, &error);
        /* The reply is malformed, so the outcome of the attempt is unknown. */
        if (verdict == HF_VERDICT_UNSPECIFIED) {
            last.class = ATTEMPT_UNKNOWN;
            cause = error.text;
        }
    }
    call->last_class = last.class;
    call->may_have_executed |= last.class == ATTEMPT_UNKNOWN;
    /* If a read times out, it reports the error of an earlier attempt. A command reports the
     * timeout itself, because the timeout is the reason why its outcome is unknown. */
    last.ran_out_of_time = call->shape->is_read && ran_out_of_time(outcome);
    if (!last.ran_out_of_time && last.class != ATTEMPT_ANSWERED) {
        save_attempt_error(call, endpoint->address, cause);
    }

    if (!dispatch->connections.closing) {
        /* A call to a specific node must not affect the routing of other calls. */
        if (call->only_endpoint == NULL && !timed_out_on_busy_leader(call, outcome)) {
            hints_learn(&dispatch->hints, call->endpoint, outcome,
                        last.class == ATTEMPT_NOT_EXECUTED || last.class == ATTEMPT_UNKNOWN);
            update_endpoint_health(dispatch, call, last.class);
        }
        if (call->is_long_attempt) {
            long_attempts_learn(&dispatch->long_attempts, call->endpoint, call->attempt_began_ms,
                                outcome);
        }
        update_read_batching(call, outcome);
    }
    /* Release the endpoint only after the updates above. Once it has no calls in flight, a new
     * leader hint may evict its entry. */
    endpoints_end(&dispatch->connections.endpoints, call->endpoint);

    if (last.class == ATTEMPT_ANSWERED) {
        count_answer(call, outcome);
        end(call, verdict);
    } else if (dispatch->connections.closing) {
        dispatch_end_closed(call);
    } else {
        retry_or_end(call, last, endpoint->address, cause);
    }
}

/* ---- sending one call ---- */

static void on_attempt_done(void *context, const struct rpc_outcome *outcome)
{
    struct call *call = context;
    struct dispatch *dispatch = call->dispatch;
    finish_attempt(call, outcome);
    dispatch_flush(dispatch);
}

/* Records the start of an attempt, and shortens the request's time limits to those of the call. */
static void begin_attempt(struct call *call, struct attempt_request *request, uint64_t now_ms)
{
    size_t index = request->endpoint;
    if (call->may_have_executed && call->shape->marks_resent && !call->is_resent) {
        encode_resent(&call->request);
        call->is_resent = true;
    }
    call->endpoint = index;
    call->attempt_began_ms = now_ms;
    /* Without hints, an endpoint may be a load balancer, whose replies come from any node. */
    call->is_long_attempt = call->allows_long_attempts && !call->dispatch->hints.are_ignored;
    call->attempts++;
    call_enter(call, CALL_ATTEMPTING);
    endpoints_begin(&call->dispatch->connections.endpoints, index, now_ms);
    if (call->deadline_ms < request->deadline_ms) {
        request->deadline_ms = call->deadline_ms;
    }
    if (call->attempt_timeout_ms < request->timeout_ms) {
        request->timeout_ms = call->attempt_timeout_ms;
    }
}

static struct attempt_request new_request(size_t index, rpc_callback done, void *context)
{
    return (struct attempt_request){.endpoint = index,
                                    .deadline_ms = UINT64_MAX,
                                    .timeout_ms = UINT32_MAX,
                                    .done = done,
                                    .context = context};
}

/* `first` is the request's first call. All calls in a batch have equal guests. */
static void send_request(const struct call *first, struct attempt_request request)
{
    struct dispatch *dispatch = first->dispatch;
    struct rpc_metadata metadata[GUEST_METADATA + HINTS_METADATA];
    size_t count = guest_metadata(first->guest, dispatch->connections.authorization, metadata);
    if (first->only_endpoint == NULL) {
        count += hints_metadata(&dispatch->hints, request.endpoint, metadata + count);
    }
    if (first->is_long_attempt) {
        long_attempts_send(&dispatch->long_attempts, &request, metadata, count);
        return;
    }
    uint64_t until_ms = first->attempt_began_ms + request.timeout_ms;
    rpc_client_call(dispatch->connections.endpoints.items[request.endpoint].connection,
                    request.path, request.message,
                    until_ms < request.deadline_ms ? until_ms : request.deadline_ms, metadata,
                    count, request.done, request.context);
}

static void send_to(struct call *call, size_t index, uint64_t now_ms, rpc_callback done)
{
    struct attempt_request request = new_request(index, done, call);
    begin_attempt(call, &request, now_ms);
    request.first = call;
    request.count = 1;
    request.path = call->path;
    request.message = buffer_bytes(&call->request);
    send_request(call, request);
}

/* ---- sending a batch ---- */

struct call_batch {
    struct dispatch *dispatch;
    struct call *first;
    size_t count;
    bool is_counted; /* in the `in_flight` of its queue */
};

static size_t count_results(struct bytes response)
{
    size_t count = 0;
    struct bytes result;
    while (gather_next_result(&response, &result)) {
        count++;
    }
    return count;
}

/* Retries a call alone after its batch was refused. Nothing in the batch was executed, and the
 * error does not identify the call that caused it. */
static void retry_unbatched(struct call *call)
{
    call->is_unbatched = true;
    call->last_class = ATTEMPT_NOT_EXECUTED;
    endpoints_answered(&call->dispatch->connections.endpoints, call->endpoint);
    endpoints_end(&call->dispatch->connections.endpoints, call->endpoint);
    begin_pause(call, 0);
}

static void on_batch_done(void *context, const struct rpc_outcome *outcome)
{
    struct call_batch call_batch = *(struct call_batch *)context;
    struct dispatch *dispatch = call_batch.dispatch;
    struct attempt_end last =
        retry_classify(outcome->status, outcome->answered, outcome->never_sent);
    bool is_refused = last.class == ATTEMPT_REFUSED && !dispatch->connections.closing;
    bool has_all_results = count_results(outcome->body) == call_batch.count;
    struct bytes rest = outcome->body;
    free(context);
    if (call_batch.is_counted) {
        dispatch->gathers[call_batch.first->gathered_as].in_flight--;
    }
    for (struct call *call = call_batch.first, *next; call != NULL; call = next) {
        struct rpc_outcome part = *outcome;
        next = call->next;
        /* Each call gets the batch's status and its own result. If the number of results is wrong,
         * the body stays empty, which the call treats as a malformed reply. */
        part.body = bytes_of(NULL, 0);
        if (is_refused) {
            retry_unbatched(call);
            continue;
        }
        if (has_all_results) {
            gather_next_result(&rest, &part.body);
        }
        finish_attempt(call, &part);
    }
    dispatch_flush(dispatch);
}

/* Completes a batch that had only one call, which was sent as a plain request. */
static void on_batch_of_one_done(void *context, const struct rpc_outcome *outcome)
{
    struct call *call = context;
    call->dispatch->gathers[call->gathered_as].in_flight--;
    on_attempt_done(call, outcome);
}

/* Sends a list of calls as one request. */
static void send_together(struct call *first, size_t index, uint64_t now_ms, bool is_counted)
{
    struct dispatch *dispatch = first->dispatch;
    if (is_counted) {
        dispatch->gathers[first->gathered_as].in_flight++;
    }
    if (first->next == NULL) {
        send_to(first, index, now_ms, is_counted ? on_batch_of_one_done : on_attempt_done);
        return;
    }
    if (first->gathered_as == GATHERED_COMMANDS) {
        dispatch->command_batches++;
    }
    struct call_batch *call_batch = memory_alloc(sizeof *call_batch);
    *call_batch =
        (struct call_batch){.dispatch = dispatch, .first = first, .is_counted = is_counted};
    struct attempt_request request = new_request(index, on_batch_done, call_batch);
    for (struct call *call = first; call != NULL; call = call->next) {
        call_batch->count++;
        begin_attempt(call, &request, now_ms);
    }
    struct buffer message = {0};
    request.first = first;
    request.count = call_batch->count;
    request.path = gather_encode(first, &message);
    request.message = buffer_bytes(&message);
    send_request(first, request);
    buffer_free(&message);
}

/* Both parts of a split batch use one connection, so that they reach its node in order. They count
 * as one batch in flight, so that splitting does not hold later calls back for longer. */
static void send_batch(struct dispatch *dispatch, struct gather *gather)
{
    uint64_t now_ms = uv_now(dispatch->loop);
    size_t index = endpoints_choose(&dispatch->connections.endpoints, now_ms);
    struct call *others = gather_take(gather);
    struct call *reservations = gather_split(&others);
    if (others != NULL) {
        send_together(others, index, now_ms, reservations == NULL);
    }
    if (reservations != NULL) {
        send_together(reservations, index, now_ms, true);
    }
}

/* Sends the held-back calls of each kind as long as fewer than max_in_flight batches of that kind
 * are in flight. Returns true if any calls are still held back. */
static bool send_held_back(struct dispatch *dispatch, uint32_t max_in_flight)
{
    bool any_held_back = false;
    for (size_t kind = 0; kind < GATHERED_KINDS; kind++) {
        struct gather *gather = &dispatch->gathers[kind];
        while (gather->count > 0 && gather->in_flight < max_in_flight) {
            send_batch(dispatch, gather);
        }
        any_held_back |= gather->count > 0;
    }
    return any_held_back;
}

/* The held-back calls have waited long enough. Sends all of them, however many requests are in
 * flight. */
static void on_gather_timer(uv_timer_t *timer)
{
    send_held_back(timer->data, UINT32_MAX);
}

void dispatch_flush(struct dispatch *dispatch)
{
    if (dispatch->connections.closing) {
        return;
    }
    bool any_held_back = send_held_back(dispatch, GATHER_MAX_IN_FLIGHT);
    if (any_held_back && !uv_is_active((uv_handle_t *)&dispatch->gather_timer)) {
        uint64_t wait_ms = gather_wait_ms(&dispatch->gathers[GATHERED_COMMANDS]);
        int rc = uv_timer_start(&dispatch->gather_timer, on_gather_timer, wait_ms, 0);
        assert(rc == 0);
    }
}

/* A single command may always be batched. A stock read may be batched only if it is not delegated
 * and the user has no rate limits; see update_read_batching. */
static bool is_batchable(const struct call *call)
{
    return call->gathered_as == GATHERED_COMMANDS ||
           (call->gathered_as == GATHERED_STOCKS && call->guest == NULL &&
            call->dispatch->gathers_reads);
}

static size_t choose_endpoint(struct call *call, uint64_t now_ms)
{
    struct dispatch *dispatch = call->dispatch;
    const struct endpoints *endpoints = &dispatch->connections.endpoints;
    if (call->is_bounded) {
        size_t index = endpoints_choose_bounded(endpoints, random_next(&dispatch->random), now_ms);
        return endpoints_choose_untried(endpoints, index, &call->tried_endpoints);
    }
    return call->uses_any_node
               ? endpoints_choose_any(endpoints, random_next(&dispatch->random), now_ms)
               : endpoints_choose(endpoints, now_ms);
}

static void attempt(struct call *call)
{
    struct dispatch *dispatch = call->dispatch;
    uint64_t now_ms = uv_now(dispatch->loop);
    bool is_late = now_ms >= call->deadline_ms; /* the loop reached this call too late */
    if (is_late || call_is_abandoned(call)) {
        const struct attempt_end last = {
            .class = call->attempts > 0 ? call->last_class : ATTEMPT_NOT_EXECUTED,
            .ran_out_of_time = true,
        };
        end_after_attempt(call, last, "not sent",
                          is_late ? "the deadline passed before the attempt was sent"
                                  : "the caller has left");
        return;
    }
    struct gather *gather = &dispatch->gathers[call->gathered_as];
    if (is_batchable(call) && gather_accepts(gather, call, now_ms)) {
        gather_add(gather, call);
        return;
    }
    if (call->only_endpoint == NULL) {
        send_to(call, choose_endpoint(call, now_ms), now_ms, on_attempt_done);
        return;
    }
    struct error error;
    size_t index = connections_find_or_add(&dispatch->connections, call->only_endpoint,
                                           ENDPOINT_DIRECT, &error);
    if (index == ENDPOINT_NONE) {
        end_without_answer(call, HF_INVALID_ARGUMENT, error.text);
        return;
    }
    send_to(call, index, now_ms, on_attempt_done);
}

/* ---- opening and closing ---- */

bool dispatch_open(struct dispatch *dispatch, uv_loop_t *loop, const struct dispatch_config *config,
                   struct error *error)
{
    *dispatch = (struct dispatch){
        .loop = loop,
        .backoff = config->backoff,
        .fail_when_overloaded = config->fail_when_overloaded,
        .random = {config->random},
        .connections = {.loop = loop, .tls = config->tls},
        .hints = {.connections = &dispatch->connections},
    };
    struct endpoints *endpoints = &dispatch->connections.endpoints;
    if (!endpoints_init(endpoints, config->endpoints, random_next(&dispatch->random), error)) {
        return false;
    }
    /* The sum is 0 only if both calls succeed. */
    int rc = uv_timer_init(loop, &dispatch->timer) + uv_timer_init(loop, &dispatch->gather_timer);
    assert(rc == 0); /* uv_timer_init cannot fail */
    dispatch->timer.data = dispatch;
    dispatch->gather_timer.data = dispatch;
    long_attempts_open(&dispatch->long_attempts, &dispatch->hints);
    for (size_t kind = 0; kind < GATHERED_KINDS; kind++) {
        gather_init(&dispatch->gathers[kind]);
    }
    for (size_t i = 0; i < endpoints->count; i++) {
        struct endpoint *endpoint = &endpoints->items[i];
        endpoint->connection = connections_open(&dispatch->connections, endpoint->address, error);
        if (endpoint->connection == NULL) {
            error_wrap(error, "endpoints");
            dispatch_close(dispatch);
            return false;
        }
    }
    return true;
}

void dispatch_begin(struct dispatch *dispatch, struct call *call)
{
    assert(!dispatch->connections.closing && call->state == CALL_QUEUED);
    call->dispatch = dispatch;
    attempt(call);
}

static void end_held_back(struct gather *gather)
{
    while (gather->count > 0) {
        for (struct call *call = gather_take(gather), *next; call != NULL; call = next) {
            next = call->next;
            dispatch_end_closed(call);
        }
    }
}

void dispatch_close(struct dispatch *dispatch)
{
    dispatch->connections.closing = true;
    struct call *call;
    while ((call = pauses_pop(&dispatch->pauses)) != NULL) {
        dispatch_end_closed(call);
    }
    pauses_free(&dispatch->pauses);
    for (size_t kind = 0; kind < GATHERED_KINDS; kind++) {
        end_held_back(&dispatch->gathers[kind]);
    }
    for (size_t i = 0; i < dispatch->connections.endpoints.count; i++) {
        struct endpoint *endpoint = &dispatch->connections.endpoints.items[i];
        if (endpoint->connection != NULL) {
            rpc_client_close(endpoint->connection, NULL, NULL); /* ends its calls in flight */
            endpoint->connection = NULL;
        }
    }
    long_attempts_close(&dispatch->long_attempts);
    uv_close((uv_handle_t *)&dispatch->timer, NULL);
    uv_close((uv_handle_t *)&dispatch->gather_timer, NULL);
}
