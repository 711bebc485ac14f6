/*
 * call_intake.c - splits a client stream into messages, at the pace that the handler requests.
 *
 * Invariants:
 * - Input is buffered in only three situations: the handler wants no message, the thread pool is
 *   converting a message from JSON (call->work), or the delivery task is queued.
 * - The reader (call->message) holds a partial message only while the handler wants a message.
 * - The client gets flow-control credit for exactly the bytes that were fed to the reader.
 * - All buffered input counts against the server's memory limit for calls.
 *
 * An invalid or oversized message, a stall in the middle of a message, or the memory limit ends the
 * call and runs the handler's `cancelled` callback.
 */
#include "call_intake.h"

#include <assert.h>
#include <stdlib.h>

#include "base/limits.h"
#include "call_request.h"
#include "server_stream.h"

/* The maximum number of buffered bytes delivered per task run, so that other streams get to run. */
#define BYTES_PER_TASK (64u << 10)

/* ---- delivering messages ---- */

/* Passes the complete message to on_message. Returns false if delivery must stop, in which case the
 * call may have been freed. */
static bool deliver_message(struct rpc_call *call)
{
    struct call_intake *intake = call->intake;
    assert(intake->wanted > 0);
    intake->wanted--;
    call->in_handler = true;
    intake->on_message(intake->context, call, buffer_bytes(&call->message.body));
    return call_leave_handler(call) && call->intake != NULL;
}

/* Feeds part of a message to the protocol, and delivers the message once it is complete. Returns
 * false if delivery must stop; the call may then have been freed. */
static bool feed(struct rpc_call *call, struct bytes part)
{
    struct call_refusal why;
    if (!call->protocol->read_body(call, part, &why)) {
        call_refuse_request(call, &why);
        return false;
    }
    if (grpc_message_reader_missing(&call->message) != 0) {
        return true;
    }
    switch (call->protocol->complete(call, &why)) {
    case CALL_STEP_DONE:
        return deliver_message(call);
    case CALL_STEP_FAILED:
        call_refuse_request(call, &why);
        return false;
    case CALL_STEP_LATER:
        break;
    }
    return true;
}

/* Delivers messages from `data` while the handler wants more, and stores the number of bytes
 * consumed in `used`. Returns false if delivery must stop; the call may then have been freed. */
static bool deliver(struct rpc_call *call, struct bytes data, bool was_buffered, size_t *used)
{
    struct call_intake *intake = call->intake;
    *used = 0;
    while (intake->wanted > 0 && call->work == NULL && *used < data.len) {
        size_t left = data.len - *used;
        size_t missing = grpc_message_reader_missing(&call->message);
        size_t part = left < missing ? left : missing;
        if (was_buffered) {
            /* These bytes were charged to the memory limit when they were buffered. Refund them,
             * because `feed` charges them again. */
            call_uncharge(call, part);
            intake->consumed += part;
        }
        if (!feed(call, bytes_of(data.data + *used, part))) {
            return false;
        }
        *used += part;
    }
    return true;
}

/* Calls on_end once all input has been delivered, or fails the call if its last message is
 * truncated. */
static void deliver_end(struct rpc_call *call)
{
    struct call_intake *intake = call->intake;
    void (*on_end)(void *context, struct rpc_call *ended_call) = intake->on_end;
    void *context = intake->context;
    if (grpc_message_reader_begun(&call->message)) {
        struct call_refusal why;
        call_refuse(&why, RPC_INTERNAL, "the last message is truncated");
        call_refuse_request(call, &why);
        return;
    }
    assert(on_end != NULL && "a client-streaming handler must call rpc_call_receive");
    call_intake_close(call);
    on_end(context, call);
}

/* Returns flow-control credit for `used` bytes. Then schedules more delivery, ends the stream or
 * starts the stall timeout, as needed. */
static void after_delivery(struct rpc_call *call, size_t used)
{
    const struct call_intake *intake = call->intake;
    if (used != 0) {
        call->session->type->consumed(call->session, call->stream_id, used);
    }
    if (intake->waiting.len != 0 && intake->wanted > 0 && call->work == NULL) {
        stream_task_add(call->registry, &call->intake->task);
    } else if (intake->input_ended && intake->waiting.len == 0 && call->work == NULL) {
        deliver_end(call);
    } else if (call_intake_stall_deadline_ms(call) != UINT64_MAX) {
        call_update_timeout(call);
    }
}

/* ---- buffered input ---- */

/* Drops the delivered bytes from the front of the buffer. To limit copying, the rest is moved
 * only once more than half of the buffer has been consumed. */
static void discard_consumed(struct call_intake *intake)
{
    struct buffer *waiting = &intake->waiting;
    if (intake->consumed == waiting->len) {
        buffer_free(waiting);
        intake->consumed = 0;
    } else if (intake->consumed > waiting->len / 2) {
        waiting->len -= intake->consumed;
        memmove(waiting->data, waiting->data + intake->consumed, waiting->len);
        intake->consumed = 0;
    }
}

static void run_task(struct stream_task *task)
{
    struct call_intake *intake =
        (struct call_intake *)(void *)((char *)task - offsetof(struct call_intake, task));
    struct rpc_call *call = intake->call;
    /* At shutdown, end a client stream that is still arriving. If the response is a stream too,
     * server_stream.c ends the call instead. */
    if (call->registry->stopping && call->stream == NULL && !intake->input_ended) {
        struct call_refusal why;
        call_refuse(&why, RPC_UNAVAILABLE, STREAM_STOPPING);
        call_refuse_request(call, &why);
        return;
    }
    size_t left = intake->waiting.len - intake->consumed;
    size_t used;
    /* If a handler closes the server, this task runs from within that handler. The handler is
     * still using the current message, so the next message must not be read. */
    if (left == 0 || call->in_handler) {
        return;
    }
    call->received_ms = call->registry->now_ms;
    size_t len = left < BYTES_PER_TASK ? left : BYTES_PER_TASK;
    if (deliver(call, bytes_of(intake->waiting.data + intake->consumed, len), true, &used)) {
        discard_consumed(intake);
        after_delivery(call, used);
    }
}

/* ---- for sessions ---- */

void call_intake_feed(struct rpc_call *call, struct bytes data)
{
    struct call_intake *intake = call->intake;
    size_t used = 0;
    call->received_ms = call->registry->now_ms;
    /* Deliver straight from `data` only if no earlier input is buffered, to keep the order.
     * Whatever is not delivered is charged and buffered. */
    if (intake->waiting.len == 0 && !deliver(call, data, false, &used)) {
        return;
    }
    if (!call_charge_request(call, data.len - used)) {
        struct call_refusal why;
        call_refuse(&why, RPC_RESOURCE_EXHAUSTED, CALL_BYTES_EXHAUSTED);
        call_refuse_request(call, &why);
        return;
    }
    buffer_append(&intake->waiting, data.data + used, data.len - used);
    after_delivery(call, used);
}

void call_intake_end(struct rpc_call *call)
{
    call->intake->input_ended = true;
    after_delivery(call, 0);
}

bool call_intake_is_full(const struct rpc_call *call)
{
    const struct call_intake *intake = call->intake;
    return intake != NULL && intake->waiting.len - intake->consumed >= LIMIT_STREAM_BYTES;
}

/* ---- for the other call modules ---- */

bool call_intake_open(struct rpc_call *call, struct call_refusal *why)
{
    if (!call_become_stream(call, why)) {
        return false;
    }
    struct call_intake *intake = memory_zalloc(sizeof *intake);
    intake->call = call;
    intake->task.run = run_task;
    call->intake = intake;
    call_handle(call);
    return true;
}

void call_intake_resume(struct rpc_call *call)
{
    if (deliver_message(call)) {
        after_delivery(call, 0);
    }
}

void call_intake_close(struct rpc_call *call)
{
    struct call_intake *intake = call->intake;
    struct server_session *session = call->session;
    if (intake == NULL) {
        return;
    }
    size_t left = intake->waiting.len - intake->consumed;
    call->intake = NULL;
    /* Cancel any JSON conversion. Only a request message can be in conversion, because there is no
     * reply yet. */
    if (call->work != NULL) {
        call_work_cancel(call->work);
        call->work = NULL;
    }
    call_uncharge(call, left);
    stream_task_remove(call->registry, &intake->task);
    buffer_free(&intake->waiting);
    free(intake);
    if (left != 0 && session != NULL && !session->disconnected) {
        session->type->consumed(session, call->stream_id, left);
    }
}

uint64_t call_intake_stall_deadline_ms(const struct rpc_call *call)
{
    const struct call_intake *intake = call->intake;
    bool is_mid_message = intake != NULL && grpc_message_reader_begun(&call->message) &&
                          intake->waiting.len == 0 && call->work == NULL;
    return is_mid_message ? call->received_ms + call->registry->limits.stall_timeout_ms
                          : UINT64_MAX;
}

void call_intake_time_out(struct rpc_call *call)
{
    struct call_refusal why;
    call_refuse(&why, RPC_ABORTED, "timed out after %.1f s waiting for the rest of a message",
                (double)call->registry->limits.stall_timeout_ms / 1000);
    call_refuse_request(call, &why);
}

void call_intake_stop(struct rpc_call *call)
{
    if (call->intake != NULL) {
        stream_task_add(call->registry, &call->intake->task);
    }
}

/* ---- for handlers ---- */

void rpc_call_receive(struct rpc_call *call,
                      void (*on_message)(void *context, struct rpc_call *call,
                                         struct bytes message),
                      void (*on_end)(void *context, struct rpc_call *call), void *context)
{
    struct call_intake *intake = call->intake;
    assert(intake != NULL && intake->on_message == NULL && call->in_handler);
    intake->on_message = on_message;
    intake->on_end = on_end;
    intake->context = context;
}

void rpc_call_want(struct rpc_call *call, size_t messages)
{
    struct call_intake *intake = call->intake;
    if (intake == NULL) {
        return; /* the stream has ended or was cancelled */
    }
    assert(intake->on_message != NULL);
    intake->wanted = messages > SIZE_MAX - intake->wanted ? SIZE_MAX : intake->wanted + messages;
    if (intake->waiting.len != 0) {
        stream_task_add(call->registry, &intake->task);
    }
}
