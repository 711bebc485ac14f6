/*
 * request_stream.c - splits a response stream into messages, and delivers them to the receiver (the
 * on_message callback). The receiver sets the pace: it asks for a number of messages with
 * rpc_client_want.
 *
 * Invariants:
 * - Input is buffered only while the receiver wants no message. Once the receiver asks for one,
 *   delivery resumes at the end of that event-loop iteration.
 * - The message parser (request->reply) holds a partial message only while the receiver wants a
 *   message.
 * - The server gets flow-control credit for exactly the bytes that were fed to the parser.
 *
 * A framing error, or exceeding the client's memory limit, ends the call.
 */
#include "request_stream.h"

#include <assert.h>
#include <stdlib.h>

#include "base/limits.h"
#include "http/http2_client_session.h"

/* The maximum capacity that the message buffer keeps between messages. */
#define MAX_RETAINED_BUFFER_BYTES (64u << 10)

/* ---- delivering messages ---- */

static void fail_request(struct rpc_request *request, enum rpc_status status,
                         const char *status_message)
{
    if (request->session != NULL) {
        http2_client_session_drop(request);
    } else {
        request_list_remove(request);
    }
    request_end(request, status, REQUEST_LOST, status_message);
}

/* Passes the complete message to on_message. Returns false if the request has ended. */
static bool deliver_message(struct rpc_request *request)
{
    struct request_stream *stream = request->stream;
    /* on_message may end the request, which frees `stream`. request_stream_free then sets this
     * local flag, so that the stream is not touched again here. */
    bool ended_flag = false;
    stream->wanted--;
    stream->ended_flag = &ended_flag;
    stream->on_message(request->context, request, buffer_bytes(&request->reply.body));
    if (ended_flag) {
        return false;
    }
    stream->ended_flag = NULL;
    request_uncharge(request, GRPC_PREFIX_BYTES + request->reply.body.len);
    grpc_message_reader_reset(&request->reply);
    if (request->reply.body.capacity > MAX_RETAINED_BUFFER_BYTES) {
        buffer_free(&request->reply.body);
    }
    return true;
}

/* Delivers messages from `data` while the receiver wants more, and stores the number of bytes
 * consumed in `used`. Returns false if the request has ended. */
static bool deliver(struct rpc_request *request, struct bytes data, size_t *used)
{
    *used = 0;
    while (request->stream->wanted > 0 && *used < data.len) {
        size_t left = data.len - *used;
        size_t missing = grpc_message_reader_missing(&request->reply);
        size_t part = left < missing ? left : missing;
        switch (grpc_message_reader_feed(&request->reply, bytes_of(data.data + *used, part),
                                         LIMIT_REPLY_BYTES)) {
        case GRPC_MESSAGE_INCOMPLETE:
            break;
        case GRPC_MESSAGE_COMPLETE:
            if (!deliver_message(request)) {
                return false;
            }
            break;
        case GRPC_MESSAGE_TOO_LARGE:
            fail_request(request, RPC_INTERNAL, "a message exceeds the client's size limit");
            return false;
        case GRPC_MESSAGE_COMPRESSED:
            fail_request(request, RPC_INTERNAL,
                         "received a compressed message, but compression was not requested");
            return false;
        case GRPC_MESSAGE_BAD_FLAG:
        case GRPC_MESSAGE_EXTRA_DATA: /* impossible: at most one message is fed */
            fail_request(request, RPC_INTERNAL, "a message has an invalid compression flag");
            return false;
        }
        *used += part;
    }
    return true;
}

/* Gives the server flow-control credit for `bytes`, unless the request is no longer attached to an
 * HTTP/2 session. */
static void grant_credit(struct rpc_request *request, size_t bytes)
{
    if (request->session != NULL && bytes != 0) {
        http2_client_session_consume(request, bytes);
    }
}

/* ---- buffered input ---- */

bool request_stream_is_drained(const struct rpc_request *request)
{
    return request->stream->waiting.len == 0 && !grpc_message_reader_begun(&request->reply);
}

/* Ends the request if the server has finished the stream and no complete message is left to
 * deliver. */
static void conclude_if_delivered(struct rpc_request *request)
{
    struct request_stream *stream = request->stream;
    if (stream->finished && !grpc_begins_with_message(buffer_bytes(&stream->waiting))) {
        request_list_remove(request);
        request_conclude(request);
    }
}

static void deliver_buffered(struct deferred_item *item)
{
    struct request_stream *stream =
        (struct request_stream *)(void *)((char *)item - offsetof(struct request_stream, item));
    struct rpc_request *request = stream->request;
    size_t used;
    /* The buffer cannot change during delivery, because new input arrives in another loop
     * callback. */
    if (!deliver(request, buffer_bytes(&stream->waiting), &used)) {
        return;
    }
    stream->waiting.len -= used;
    memmove(stream->waiting.data, stream->waiting.data + used, stream->waiting.len);
    if (stream->waiting.len == 0) {
        buffer_free(&stream->waiting);
    }
    grant_credit(request, used);
    conclude_if_delivered(request);
}

void request_stream_feed(struct rpc_request *request, struct bytes data)
{
    struct request_stream *stream = request->stream;
    size_t used = 0;
    if (!request_charge(request, data.len)) {
        fail_request(request, RPC_RESOURCE_EXHAUSTED,
                     "the client's buffer is full; read messages faster");
        return;
    }
    /* Deliver straight from `data` only if no earlier input is buffered, to keep the order.
     * Whatever is not delivered is buffered. */
    if (stream->waiting.len == 0 && !deliver(request, data, &used)) {
        return;
    }
    buffer_append(&stream->waiting, data.data + used, data.len - used);
    grant_credit(request, used);
}

void request_stream_finish(struct rpc_request *request)
{
    request->stream->finished = true;
    request_list_add(request->stream->finished_streams, request);
    conclude_if_delivered(request);
}

void rpc_client_want(struct rpc_request *request, size_t messages)
{
    struct request_stream *stream = request->stream;
    assert(stream != NULL && request->state != REQUEST_ENDED);
    stream->wanted = messages > SIZE_MAX - stream->wanted ? SIZE_MAX : stream->wanted + messages;
    if (stream->waiting.len != 0) {
        deferred_queue_add(stream->deferred_work, &stream->item);
    }
}

/* ---- creation and destruction ---- */

struct request_stream *request_stream_new(struct rpc_request *request,
                                          rpc_message_callback on_message,
                                          struct deferred_queue *deferred_work,
                                          struct request_list *finished_streams)
{
    struct request_stream *stream = memory_zalloc(sizeof *stream);
    stream->request = request;
    stream->on_message = on_message;
    stream->deferred_work = deferred_work;
    stream->item.run = deliver_buffered;
    stream->finished_streams = finished_streams;
    return stream;
}

void request_stream_free(struct request_stream *stream)
{
    if (stream == NULL) {
        return;
    }
    if (stream->ended_flag != NULL) {
        *stream->ended_flag = true;
    }
    deferred_queue_remove(stream->deferred_work, &stream->item);
    buffer_free(&stream->waiting);
    free(stream);
}
