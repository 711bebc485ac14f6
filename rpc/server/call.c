/*
 * call.c - the life cycle of a server-side call. call.h has the state diagram.
 *
 * A successful unary call goes through call_begin, call_start_timeouts, call_handle and
 * rpc_call_reply (call_answer.c). The session sends the reply, and calls call_abandon when the
 * stream closes. A request over the limit on calls or memory is refused at once.
 *
 * Invariants:
 * - stats.calls counts the non-streaming calls in RECEIVING and HANDLED.
 * - stats.call_bytes is the sum of held_bytes over all calls, plus the messages in the thread pool.
 * - A call is in a session's list exactly while call->session is set.
 * - A unary call is in the deadline queue only while it has a session and is in RECEIVING or
 *   HANDLED.
 */
#include "call.h"

#include <assert.h>
#include <stdlib.h>

#include "call_ending.h"
#include "call_intake.h"
#include "call_policy.h"
#include "protocols/grpc_protocol.h"
#include "server_stream.h"

/* Released calls are kept on a free list for reuse. The list holds at most MAX_FREE_CALLS, and a
 * buffer larger than MAX_RETAINED_BUFFER_BYTES is freed rather than kept. */
#define MAX_FREE_CALLS            1024
#define MAX_RETAINED_BUFFER_BYTES 4096
/* The fixed memory charge of a call. It covers our structs and nghttp2's, so that empty calls count
 * too. */
#define CALL_OVERHEAD_BYTES 1024
/* Once half of the memory limit is in use, a connection may hold at most this multiple of the
 * remaining memory. */
#define CONNECTION_SHARE 8

void call_set_state(struct rpc_call *call, enum call_state next)
{
    static const bool allowed[4][4] = {
        [CALL_FREE] = {[CALL_RECEIVING] = true, [CALL_SENDING] = true},
        [CALL_RECEIVING] = {[CALL_HANDLED] = true, [CALL_FREE] = true},
        [CALL_HANDLED] = {[CALL_SENDING] = true, [CALL_FREE] = true},
        [CALL_SENDING] = {[CALL_FREE] = true},
    };
    assert(allowed[call->state][next]);
    call->state = next;
}

static void link_to(struct rpc_call *call, struct server_session *session)
{
    call->session = session;
    call->previous = NULL;
    call->next = session->calls;
    if (call->next != NULL) {
        call->next->previous = call;
    }
    session->calls = call;
    session->type->assign(session, call->stream_id, call);
}

static void unlink_from_session(struct rpc_call *call)
{
    struct server_session *session = call->session;
    if (session == NULL) {
        return;
    }
    if (call->previous != NULL) {
        call->previous->next = call->next;
    } else {
        session->calls = call->next;
    }
    if (call->next != NULL) {
        call->next->previous = call->previous;
    }
    if (call->state == CALL_SENDING && call->stream == NULL) {
        session->reply_bytes -= call_body_left(call);
    }
    session->type->assign(session, call->stream_id, NULL);
    call->session = NULL;
    call->next = NULL;
    call->previous = NULL;
}

/* Returns a call from the free list, or a newly allocated one. */
static struct rpc_call *allocate_call(struct call_registry *registry)
{
    struct rpc_call *call = registry->free_calls;
    if (call != NULL) {
        registry->free_calls = call->next;
        registry->free_count--;
    } else {
        call = memory_zalloc(sizeof *call);
        call->registry = registry;
    }
    registry->references++;
    call->held_bytes = CALL_OVERHEAD_BYTES;
    registry->stats.call_bytes += CALL_OVERHEAD_BYTES;
    return call;
}

struct rpc_call *call_begin(struct server_session *session, int32_t stream_id)
{
    struct call_registry *registry = session->registry;
    if (registry->stats.calls >= registry->limits.calls ||
        registry->stats.call_bytes + CALL_OVERHEAD_BYTES > registry->limits.call_bytes) {
        return NULL;
    }
    struct rpc_call *call = allocate_call(registry);
    registry->stats.calls++;
    call_set_state(call, CALL_RECEIVING);
    call->protocol = &grpc_protocol;
    call->stream_id = stream_id;
    call->headers.timeout_ms = UINT64_MAX;
    link_to(call, session);
    return call;
}

struct rpc_call *call_take_over(struct rpc_call *call)
{
    struct server_session *session = call->session;
    struct rpc_call *other = allocate_call(call->registry);
    call_set_state(other, CALL_SENDING);
    other->protocol = call->protocol;
    other->form = call->form;
    other->stream_id = call->stream_id;
    other->headers.is_head = call->headers.is_head;
    unlink_from_session(call);
    link_to(other, session);
    return other;
}

void call_destroy(struct rpc_call *call)
{
    header_list_free(&call->headers.list);
    header_list_free(&call->reply_headers);
    buffer_free(&call->message.body);
    buffer_free(&call->reply);
    free(call);
}

static void clear_and_trim(struct buffer *buffer)
{
    buffer_clear(buffer);
    if (buffer->capacity > MAX_RETAINED_BUFFER_BYTES) {
        buffer_free(buffer);
    }
}

/* Frees what the call owns, and puts the call on the free list with its emptied buffers. */
static void release(struct rpc_call *call)
{
    if (call->in_handler) {
        /* The handler is still running and may read the request message. Postpone the release until
         * the handler returns (call_leave_handler). */
        call->released_in_handler = true;
        return;
    }
    struct call_registry *registry = call->registry;
    if (call->trace != NULL) {
        registry->call_tracer.end(registry->hook_context, call->trace);
    }
    if (call->shedder != NULL) { /* it never reached its handler */
        call_policy_count_outcome(call, RPC_UNAVAILABLE);
    }
    if (call->is_stream) {
        server_stream_free(call->stream);
        registry->stats.streams--;
    }
    call_uncharge(call, call->held_bytes);
    if (call->caller != NULL) {
        registry->release_caller(call->caller);
    }
    if (call->account != NULL) {
        registry->release_call_slot(call->account, call->target->number);
    }
    free(call->fallback_denial);
    free(call->refusal);
    if (call->ending != NULL) {
        call_ending_free(call->ending);
    }
    clear_and_trim(&call->headers.list.text);
    clear_and_trim(&call->reply_headers.text);
    clear_and_trim(&call->message.body);
    clear_and_trim(&call->reply);
    *call = (struct rpc_call){
        .registry = registry,
        .headers.list.text = call->headers.list.text,
        .reply_headers.text = call->reply_headers.text,
        .message.body = call->message.body,
        .reply = call->reply,
        .next = registry->free_calls,
    };
    if (registry->free_count < MAX_FREE_CALLS) {
        registry->free_calls = call;
        registry->free_count++;
    } else {
        call_destroy(call);
    }
    call_registry_unref(registry);
}

void call_end(struct rpc_call *call)
{
    if (!call->is_stream && (call->state == CALL_RECEIVING || call->state == CALL_HANDLED)) {
        call->registry->stats.calls--;
    }
    if (call->intake != NULL) {
        call_intake_close(call);
    }
    if (call->work != NULL) {
        call_work_cancel(call->work);
        call->work = NULL;
    }
    deadline_queue_remove(&call->registry->deadlines, &call->deadline);
    unlink_from_session(call);
    call_set_state(call, CALL_FREE);
    release(call);
}

/* Returns when an incomplete request times out: at its deadline, or earlier if the header timeout
 * or the stall timeout expires. */
static uint64_t receive_deadline_ms(const struct rpc_call *call)
{
    const struct rpc_server_limits *limits = &call->registry->limits;
    uint64_t timeout_span_ms =
        call->headers.complete ? limits->stall_timeout_ms : limits->preface_timeout_ms;
    uint64_t stalled_ms = call->received_ms + timeout_span_ms;
    return call->deadline_ms < stalled_ms ? call->deadline_ms : stalled_ms;
}

void call_await_headers(struct rpc_call *call)
{
    struct call_registry *registry = call->registry;
    call->deadline_ms = UINT64_MAX;
    call->received_ms = registry->now_ms;
    deadline_queue_add(&registry->deadlines, &call->deadline, receive_deadline_ms(call));
}

void call_start_timeouts(struct rpc_call *call)
{
    struct call_registry *registry = call->registry;
    uint64_t timeout_ms = call->headers.timeout_ms;
    call->deadline_ms = timeout_ms != UINT64_MAX ? registry->now_ms + timeout_ms : UINT64_MAX;
    call->received_ms = registry->now_ms;
    deadline_queue_remove(&registry->deadlines, &call->deadline);
    deadline_queue_add(&registry->deadlines, &call->deadline, receive_deadline_ms(call));
}

void call_keep_deadline_only(struct rpc_call *call)
{
    if (call->deadline.due_ms != call->deadline_ms) {
        deadline_queue_remove(&call->registry->deadlines, &call->deadline);
        if (call->deadline_ms != UINT64_MAX) {
            deadline_queue_add(&call->registry->deadlines, &call->deadline, call->deadline_ms);
        }
    }
}

bool call_charge(struct rpc_call *call, size_t bytes)
{
    struct call_registry *registry = call->registry;
    if (bytes > registry->limits.call_bytes ||
        registry->stats.call_bytes > registry->limits.call_bytes - bytes) {
        return false;
    }
    registry->stats.call_bytes += bytes;
    call->held_bytes += bytes;
    return true;
}

/* Returns whether the call's connection is within its share of memory. Shares apply only once half
 * of the limit is in use. */
static bool is_within_share(const struct rpc_call *call)
{
    const struct call_registry *registry = call->registry;
    size_t left = registry->limits.call_bytes - registry->stats.call_bytes;
    size_t held = 0;
    if (call->session == NULL || left > registry->limits.call_bytes / 2) {
        return true;
    }
    for (const struct rpc_call *at = call->session->calls; at != NULL; at = at->next) {
        held += at->held_bytes;
    }
    /* The connection's calls may hold up to CONNECTION_SHARE times the memory that is still
     * free. */
    return held / CONNECTION_SHARE <= left;
}

bool call_charge_request(struct rpc_call *call, size_t bytes)
{
    if (!call_charge(call, bytes)) {
        return false;
    }
    if (!is_within_share(call)) {
        call_uncharge(call, bytes);
        return false;
    }
    return true;
}

void call_uncharge(struct rpc_call *call, size_t bytes)
{
    assert(bytes <= call->held_bytes && bytes <= call->registry->stats.call_bytes);
    call->held_bytes -= bytes;
    call->registry->stats.call_bytes -= bytes;
}

void call_handle(struct rpc_call *call)
{
    call_set_state(call, CALL_HANDLED);
    call_keep_deadline_only(call);
    call->registry->stats.calls_total++;
    call->in_handler = true;
    /* Trace only unary calls, and not those of built-in methods (number SIZE_MAX). */
    if (call->registry->tracing_enabled && call->target->number != SIZE_MAX &&
        !call->target->method.streams && !call->target->method.client_streaming) {
        call->trace = call->registry->call_tracer.begin(call->registry->hook_context, call);
    }
    call->target->method.handler(call->target->context, call, buffer_bytes(&call->message.body));
    if (call->trace != NULL) {
        call->registry->call_tracer.returned(call->registry->hook_context, call->trace);
    }
    (void)call_leave_handler(call);
}

bool call_leave_handler(struct rpc_call *call)
{
    call->in_handler = false;
    if (call->released_in_handler) {
        release(call);
        return false;
    }
    call_uncharge(call, call->message.body.len);
    grpc_message_reader_reset(&call->message);
    clear_and_trim(&call->message.body);
    return true;
}

bool call_become_stream(struct rpc_call *call, struct call_refusal *why)
{
    struct call_registry *registry = call->registry;
    if (registry->stopping) {
        return call_refuse(why, RPC_UNAVAILABLE, STREAM_STOPPING);
    }
    if (call->is_stream) {
        return true;
    }
    if (registry->stats.streams >= registry->limits.streams) {
        return call_refuse(why, RPC_RESOURCE_EXHAUSTED,
                           "the server has reached its limit of %zu streams; try another node",
                           registry->limits.streams);
    }
    registry->stats.streams++;
    registry->stats.calls--;
    call->is_stream = true;
    return true;
}

void call_report_outcome(struct rpc_call *call, enum rpc_status status, struct bytes reply)
{
    const struct call_registry *registry = call->registry;
    if (call->shedder != NULL) {
        call_policy_count_outcome(call, status);
    }
    /* Report only calls of methods in the server's method table. Requests for unknown paths, pages
     * and built-in methods are not reported. */
    bool is_counted = call->target != NULL && call->target->method.handler != NULL &&
                      call->target->number != SIZE_MAX;
    if ((registry->on_outcome == NULL && call->trace == NULL) || call->outcome_reported ||
        call->is_stream || !is_counted) {
        return;
    }
    const struct rpc_call_outcome outcome = {
        .call = call,
        .method = call->target->number,
        .status = status,
        .reply = reply,
        .received_ms = call->received_ms,
    };
    call->outcome_reported = true;
    if (registry->on_outcome != NULL) {
        registry->on_outcome(registry->hook_context, &outcome);
    }
    if (call->trace != NULL) {
        registry->call_tracer.answered(registry->hook_context, call->trace, &outcome);
    }
}

void call_notify_cancelled(struct rpc_call *call)
{
    void (*cancelled)(void *context, struct rpc_call *cancelled_call) = call->cancelled;
    call->cancelled = NULL;
    call_intake_close(call);
    if (cancelled != NULL) {
        cancelled(call->cancelled_context, call);
    }
}

void call_abandon(struct rpc_call *call)
{
    /* Determine whether the handler has already answered. call->work is a JSON conversion in the
     * thread pool. Normally it converts the reply, so the handler has answered although the call is
     * still in HANDLED. But while a client stream is being received (call->intake), it converts a
     * request message, and the handler has not answered. */
    bool is_answered = call->work != NULL && call->intake == NULL;
    if (call->state != CALL_HANDLED || is_answered) {
        call_end(call);
        return;
    }
    bool deadline_passed = call->deadline_ms <= call->registry->now_ms;
    call_report_outcome(call, deadline_passed ? RPC_DEADLINE_EXCEEDED : RPC_CANCELLED,
                        bytes_of(NULL, 0));
    deadline_queue_remove(&call->registry->deadlines, &call->deadline);
    unlink_from_session(call);
    if (call->policy != RPC_POLICY_ESSENTIAL || deadline_passed) {
        call_notify_cancelled(call);
    }
}

/* ---- timeouts ---- */

/* Schedules the call's next timeout: its deadline, or a stall timeout if that is earlier. An entry
 * that is already in the deadline queue is only ever moved to an earlier time. If progress has
 * postponed the timeout, the entry fires early, and call_registry_expire reschedules it. */
void call_update_timeout(struct rpc_call *call)
{
    struct deadline_queue *deadlines = &call->registry->deadlines;
    uint64_t send_stall_ms = server_stream_stall_deadline_ms(call);
    uint64_t due_ms = call_intake_stall_deadline_ms(call);
    if (send_stall_ms < due_ms) {
        due_ms = send_stall_ms;
    }
    if (call->deadline_ms < due_ms) {
        due_ms = call->deadline_ms;
    }
    bool is_queued = call->deadline.heap_position != 0;
    if (!is_queued || due_ms < call->deadline.due_ms) {
        deadline_queue_remove(deadlines, &call->deadline);
        if (due_ms != UINT64_MAX) {
            deadline_queue_add(deadlines, &call->deadline, due_ms);
        }
    }
}

static struct rpc_call *call_of_deadline(struct deadline_entry *entry)
{
    return (struct rpc_call *)(void *)((char *)entry - offsetof(struct rpc_call, deadline));
}

void call_registry_expire(struct call_registry *registry)
{
    struct deadline_entry *entry;
    while ((entry = deadline_queue_first(&registry->deadlines)) != NULL &&
           entry->due_ms <= registry->now_ms) {
        struct rpc_call *call = call_of_deadline(entry);
        bool deadline_passed = call->deadline_ms <= registry->now_ms;
        /* A client stream has stalled in the middle of a message. */
        if (!deadline_passed && call_intake_stall_deadline_ms(call) <= registry->now_ms) {
            call_intake_time_out(call);
            continue;
        }
        /* A streaming response handles its own deadline and stall timeout. */
        if (call->stream != NULL) {
            server_stream_expire(call);
            continue;
        }
        if (deadline_passed) {
            call_answer_failure(call, RPC_DEADLINE_EXCEEDED, 0,
                                rpc_status_text(RPC_DEADLINE_EXCEEDED), &call->reply_headers);
        } else if (call->is_stream) {
            /* A client stream made progress after its entry was queued. Reschedule it. */
            deadline_queue_remove(&registry->deadlines, entry);
            call_update_timeout(call);
            continue;
        } else if (receive_deadline_ms(call) <= registry->now_ms) {
            call_answer_failure(call, RPC_UNAVAILABLE, 0,
                                "timed out receiving the request: nothing was executed", NULL);
        } else {
            /* More of the request arrived in the meantime, so the stall timeout is later now. */
            deadline_queue_remove(&registry->deadlines, entry);
            deadline_queue_add(&registry->deadlines, entry, receive_deadline_ms(call));
            continue;
        }
        call_abandon(call);
    }
}
