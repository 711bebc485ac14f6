/*
 * server_stream.c - buffers the messages of a server stream, bounds the cost of a slow client, and
 * ends the stream.
 *
 * Invariants:
 * - A stream buffers at most limits.stream_bytes, or one larger message, plus its final status.
 * - There are at most limits.streams streams, and stats.stream_bytes is the sum of their buffered
 *   bytes.
 * - While a stream has buffered data, its entry in the deadline queue is due no later than its
 *   stall timeout.
 *
 * A client that stops reading, resets the stream or disconnects does not affect other calls. The
 * first limits.stream_bytes bytes in a stream's buffer count neither against the memory limit for
 * calls nor against the connection's back-pressure limit.
 */
#include "server_stream.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/limits.h"
#include "call_ending.h"
#include "call_intake.h"

static_assert(LIMIT_STREAM_MESSAGE_BYTES + GRPC_PREFIX_BYTES == LIMIT_STREAM_BYTES,
              "the largest message must fit the stream buffer");

static bool client_is_connected(const struct rpc_call *call)
{
    return call->session != NULL && !call->session->disconnected;
}

/* Tells the session that a message or the end of the stream is ready. */
static void resume(struct rpc_call *call)
{
    call->session->type->resume(call->session, call);
}

/* ---- timeouts ---- */

uint64_t server_stream_stall_deadline_ms(const struct rpc_call *call)
{
    const struct server_stream *stream = call->stream;
    uint64_t timeout_ms = call->registry->limits.stall_timeout_ms;
    if (stream == NULL || server_stream_held_bytes(stream) == 0) {
        return UINT64_MAX;
    }
    if (stream->aborted && timeout_ms > STREAM_SHUTDOWN_GRACE_MS) {
        timeout_ms = STREAM_SHUTDOWN_GRACE_MS;
    }
    return stream->progress_ms + timeout_ms;
}

/* ---- ending a stream ---- */

/* Accounts for newly buffered data. `buffered` is the number of bytes that were buffered before. If
 * `buffered` is 0, the stall timeout starts. */
static void account_buffered(struct rpc_call *call, size_t buffered)
{
    struct server_stream *stream = call->stream;
    call->registry->stats.stream_bytes += server_stream_held_bytes(stream) - buffered;
    if (buffered == 0) {
        stream->progress_ms = call->registry->now_ms;
        call_update_timeout(call);
    }
}

/* Sets the final status, unless one is already set. */
static void set_final_status(struct rpc_call *call, enum rpc_status status,
                             const char *status_message)
{
    struct server_stream *stream = call->stream;
    if (stream->ending) {
        return;
    }
    stream->ending = true;
    stream->status = status;
    stream->status_message = memory_strdup(status_message);
    if (call->protocol->append_final_status != NULL) {
        size_t buffered = server_stream_held_bytes(stream);
        call->protocol->append_final_status(call, &stream->waiting);
        account_buffered(call, buffered);
    }
}

void server_stream_end(struct rpc_call *call, enum rpc_status status, const char *status_message)
{
    if (!client_is_connected(call)) {
        call_end(call);
        return;
    }
    set_final_status(call, status, status_message);
    call->cancelled = NULL; /* the handler is done with the call */
    call_intake_close(call);
    call_set_state(call, CALL_SENDING);
    resume(call);
}

/* Sets the final status, which is sent after the buffered messages. The client then has only a
 * short time to read them (server_stream_stall_deadline_ms). */
static void abort_after_flush(struct rpc_call *call, enum rpc_status status,
                              const char *status_message)
{
    set_final_status(call, status, status_message);
    call->stream->aborted = true;
    call_update_timeout(call);
    resume(call);
}

void server_stream_abort(struct rpc_call *call, enum rpc_status status, const char *status_message)
{
    abort_after_flush(call, status, status_message);
    stream_task_add(call->registry, &call->stream->task);
}

/*
 * Ends the stream at once and discards its buffered data. If a final status of OK is waiting to be
 * sent, `status` replaces it, because the client will not get all messages.
 */
static void abort_now(struct rpc_call *call, enum rpc_status status, const char *status_message)
{
    struct server_stream *stream = call->stream;
    if (!stream->ended) {
        stream->ended = true;
        if (call->protocol->send_trailers == NULL) {
            call->session->type->abort_response(call->session, call->stream_id);
        } else {
            /* Clear a pending OK, because set_final_status would not replace it. */
            if (stream->status == RPC_OK) {
                free(stream->status_message);
                stream->ending = false;
            }
            set_final_status(call, status, status_message);
            call->protocol->send_trailers(call);
            call->session->wake(call->session->owner);
        }
    }
    call_abandon(call);
}

/* Ends a stream whose deadline has passed. The stream ends at once if its protocol has trailers,
 * or if its final status is already set. Otherwise the status must go in the body, after the
 * buffered messages, and the client gets a short time to read them. */
static void expire_deadline(struct rpc_call *call)
{
    const char *status_message = rpc_status_text(RPC_DEADLINE_EXCEEDED);
    if (call->protocol->send_trailers != NULL || call->stream->ending) {
        abort_now(call, RPC_DEADLINE_EXCEEDED, status_message);
        return;
    }
    call->deadline_ms = UINT64_MAX;
    deadline_queue_remove(&call->registry->deadlines, &call->deadline);
    server_stream_abort(call, RPC_DEADLINE_EXCEEDED, status_message);
}

void server_stream_expire(struct rpc_call *call)
{
    struct call_registry *registry = call->registry;
    if (call->deadline_ms <= registry->now_ms) {
        expire_deadline(call);
    } else if (server_stream_stall_deadline_ms(call) <= registry->now_ms) {
        char status_message[128];
        snprintf(status_message, sizeof status_message,
                 "the client did not read from the stream for %.1f s; call again and read faster",
                 (double)registry->limits.stall_timeout_ms / 1000);
        abort_now(call, RPC_RESOURCE_EXHAUSTED,
                  registry->stopping ? STREAM_STOPPING : status_message);
    } else {
        deadline_queue_remove(&registry->deadlines, &call->deadline);
        call_update_timeout(call);
    }
}

void server_stream_free(struct server_stream *stream)
{
    if (stream == NULL) {
        return;
    }
    struct call_registry *registry = stream->call->registry;
    stream_task_remove(registry, &stream->task);
    registry->stats.stream_bytes -= server_stream_held_bytes(stream);
    buffer_free(&stream->waiting);
    free(stream->status_message);
    free(stream);
}

void server_streams_stop(struct call_registry *registry, struct rpc_call *calls)
{
    registry->stopping = true;
    for (struct rpc_call *at = calls; at != NULL; at = at->next) {
        if (at->stream != NULL) {
            stream_task_add(registry, &at->stream->task);
        } else {
            call_intake_stop(at);
        }
    }
}

/*
 * Runs the handler's `ready` or `cancelled` callback from the event loop. Also aborts the stream if
 * the server is stopping.
 */
static void run_task(struct stream_task *task)
{
    struct server_stream *stream =
        (struct server_stream *)(void *)((char *)task - offsetof(struct server_stream, task));
    struct rpc_call *call = stream->call;
    if (!client_is_connected(call)) {
        return;
    }
    if (call->registry->stopping) {
        abort_after_flush(call, RPC_UNAVAILABLE, STREAM_STOPPING);
    }
    if (stream->aborted) {
        call_notify_cancelled(call);
    } else if (!stream->ending) {
        stream->ready(stream->context, call);
    }
}

/* ---- for sessions ---- */

size_t server_stream_read(struct rpc_call *call, uint8_t *out, size_t length)
{
    struct server_stream *stream = call->stream;
    size_t buffered = server_stream_held_bytes(stream);
    size_t part = buffered < length ? buffered : length;
    if (part == 0) {
        return 0;
    }
    memcpy(out, stream->waiting.data + stream->sent, part);
    stream->sent += part;
    stream->progress_ms = call->registry->now_ms;
    call->registry->stats.stream_bytes -= part;
    buffered -= part;
    if (buffered == 0) {
        buffer_free(&stream->waiting); /* keep idle streams cheap */
        stream->sent = 0;
        call_uncharge(call, stream->excess_bytes);
        stream->excess_bytes = 0;
    }
    /* If the handler is waiting to send a message of wanted_bytes, wake it once that message
     * fits. Also wait until half of the buffer is free, so that the handler is not woken for
     * each message. */
    size_t limit = call->registry->limits.stream_bytes;
    if (stream->wanted_bytes != 0 && buffered <= limit / 2 &&
        buffered + stream->wanted_bytes <= limit) {
        stream->wanted_bytes = 0;
        stream_task_add(call->registry, &stream->task);
    }
    return part;
}

bool server_stream_check_ended(struct rpc_call *call)
{
    struct server_stream *stream = call->stream;
    if (stream->ending && server_stream_held_bytes(stream) == 0) {
        stream->ended = true;
    }
    return stream->ended;
}

/* ---- for handlers ---- */

bool rpc_call_stream(struct rpc_call *call, void (*ready)(void *context, struct rpc_call *call),
                     void *context)
{
    struct call_registry *registry = call->registry;
    assert(call->state == CALL_HANDLED && call->stream == NULL);
    if (!client_is_connected(call)) {
        call_end(call);
        return false;
    }
    struct call_refusal why;
    if (!call_become_stream(call, &why)) {
        if (why.status == RPC_RESOURCE_EXHAUSTED) {
            registry->stats.calls_refused++;
        }
        rpc_call_fail(call, why.status, "%s", why.text);
        return false;
    }
    struct server_stream *stream = memory_zalloc(sizeof *stream);
    stream->call = call;
    stream->ready = ready;
    stream->context = context;
    stream->task.run = run_task;
    call->stream = stream;
    struct answer_fields head;
    call->protocol->begin(call, &head);
    call->session->type->answer(call->session, call->stream_id, &head, true);
    /* The headers are sent. From now on, reply_headers collects the trailers. */
    header_list_clear(&call->reply_headers);
    call_ending_merge_headers(call, NULL, "", &call->reply_headers);
    return true;
}

/* Compacts the buffer if appending `len` bytes would otherwise grow it. */
static void compact_buffer(struct server_stream *stream, size_t len)
{
    struct buffer *waiting = &stream->waiting;
    if (stream->sent != 0 && waiting->capacity - waiting->len < len) {
        memmove(waiting->data, waiting->data + stream->sent, server_stream_held_bytes(stream));
        waiting->len -= stream->sent;
        stream->sent = 0;
    }
}

/* Accounts for an oversized message. The `bytes` by which the message exceeds the stream's buffer
 * count against the server's memory limit for calls until the message has been sent. Returns false
 * if they do not fit within that limit. */
static bool charge_excess(struct rpc_call *call, size_t bytes)
{
    if (!call_charge(call, bytes)) {
        return false;
    }
    call->stream->excess_bytes = bytes;
    return true;
}

bool rpc_call_send(struct rpc_call *call, struct bytes message)
{
    struct call_registry *registry = call->registry;
    struct server_stream *stream = call->stream;
    size_t limit = registry->limits.stream_bytes;
    size_t len = GRPC_PREFIX_BYTES + message.len;
    struct error error;
    assert(stream != NULL && call->state == CALL_HANDLED && message.len <= LIMIT_REPLY_BYTES);
    if (!client_is_connected(call) || stream->ending) {
        return false;
    }
    size_t buffered = server_stream_held_bytes(stream);
    if (buffered != 0 && buffered + len > limit) {
        /* Record how much free space the message needs. An oversized message is recorded as needing
         * the whole buffer, so the `ready` callback runs once the buffer is empty. */
        stream->wanted_bytes = len < limit ? len : limit;
        return false;
    }
    /* The message fits, or the buffer is empty. An empty buffer accepts a message of any size. */
    compact_buffer(stream, len);
    size_t before = stream->waiting.len;
    if (!call->protocol->append(call, &stream->waiting, message, &error)) {
        server_stream_abort(call, RPC_INTERNAL, error.text);
        /* Return true so that the handler does not retry the message. The `cancelled` callback
         * reports the failure. */
        return true;
    }
    /* The encoded message may be larger than estimated, so check the space again. */
    len = stream->waiting.len - before;
    if (buffered != 0 && buffered + len > limit) {
        stream->waiting.len = before;
        stream->wanted_bytes = len < limit ? len : limit;
        return false;
    }
    if (len > limit && !charge_excess(call, len - limit)) {
        stream->waiting.len = before;
        server_stream_abort(call, RPC_RESOURCE_EXHAUSTED, CALL_BYTES_EXHAUSTED);
        return true;
    }
    account_buffered(call, buffered);
    resume(call);
    return true;
}

void rpc_call_end(struct rpc_call *call)
{
    assert(call->stream != NULL && call->state == CALL_HANDLED);
    server_stream_end(call, RPC_OK, "");
}
