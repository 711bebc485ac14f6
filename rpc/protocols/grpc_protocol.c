/*
 * grpc_protocol.c - the server side of gRPC: reads length-prefixed request messages, and writes
 * replies and the status. The status goes in trailers, or in the headers if the response has no
 * body.
 *
 * The error statuses follow the gRPC project's PROTOCOL-HTTP2.md, statuscodes.md and
 * compression.md.
 */
#include "grpc_protocol.h"

#include <stdio.h>

#include "server/call_ending.h"
#include "server/server_stream.h"

/* ---- the request ---- */

bool grpc_take_message(struct rpc_call *call, struct bytes data, struct call_refusal *why)
{
    size_t limit = call->registry->limits.message_bytes;
    size_t before = call->message.body.len;
    if (!call_charge_request(call, data.len)) {
        return call_refuse(why, RPC_RESOURCE_EXHAUSTED, CALL_BYTES_EXHAUSTED);
    }
    switch (grpc_message_reader_feed(&call->message, data, limit)) {
    case GRPC_MESSAGE_INCOMPLETE:
    case GRPC_MESSAGE_COMPLETE:
        /* All of `data` was charged to the memory limit above. Refund the bytes that were not
         * stored in the body, which are those of the length prefix. */
        call_uncharge(call, data.len - (call->message.body.len - before));
        return true;
    case GRPC_MESSAGE_COMPRESSED:
        call_refuse(why, RPC_INTERNAL,
                    "the message is marked as compressed, but grpc-encoding is not set");
        grpc_add_accept_encoding(why);
        return false;
    case GRPC_MESSAGE_BAD_FLAG:
        return call_refuse(why, RPC_INTERNAL, "the message has an invalid compression flag");
    case GRPC_MESSAGE_TOO_LARGE:
        rpc_call_set_not_overload(call);
        return call_refuse(why, RPC_RESOURCE_EXHAUSTED,
                           "the message is too large: %u bytes (maximum: %zu)",
                           call->message.announced_bytes, limit);
    case GRPC_MESSAGE_EXTRA_DATA:
        break;
    }
    return call_refuse(why, RPC_UNIMPLEMENTED,
                       "a unary method requires exactly one message, but several were sent");
}

bool grpc_check_message(struct rpc_call *call, struct call_refusal *why)
{
    if (!grpc_message_reader_begun(&call->message)) {
        return call_refuse(why, RPC_UNIMPLEMENTED,
                           "a unary method requires exactly one message, but none was sent");
    }
    /* Feeding no bytes only queries the reader's state. */
    if (grpc_message_reader_feed(&call->message, (struct bytes){NULL, 0}, SIZE_MAX) !=
        GRPC_MESSAGE_COMPLETE) {
        return call_refuse(why, RPC_INTERNAL, "the message is truncated");
    }
    return true;
}

static enum call_step complete(struct rpc_call *call, struct call_refusal *why)
{
    return grpc_check_message(call, why) ? CALL_STEP_DONE : CALL_STEP_FAILED;
}

/* ---- the response ---- */

static void begin_head(struct answer_fields *head, const struct header_list *metadata)
{
    answer_begin(head, 200, metadata);
    ANSWER_ADD_LITERAL(head, "content-type", "application/grpc");
}

static void begin(const struct rpc_call *call, struct answer_fields *head)
{
    begin_head(head, &call->reply_headers);
}

static enum call_step encode_reply(struct rpc_call *call, struct error *)
{
    grpc_prefix_write(call->prefix, call->reply.len);
    call->prefix_bytes = GRPC_PREFIX_BYTES;
    return CALL_STEP_DONE;
}

static bool append(const struct rpc_call *, struct buffer *out, struct bytes message,
                   struct error *)
{
    uint8_t *at = buffer_reserve(out, GRPC_PREFIX_BYTES + message.len);
    grpc_prefix_write(at, message.len);
    if (message.len != 0) {
        memcpy(at + GRPC_PREFIX_BYTES, message.data, message.len);
    }
    out->len += GRPC_PREFIX_BYTES + message.len;
    return true;
}

/* Adds grpc-status. For an error, also adds grpc-message and the header RPC_SERVER_MARK, which
 * names this server. The header values point into `storage`. */
static void add_status(struct answer_fields *fields, const struct call_registry *registry,
                       enum rpc_status status, const char *status_message, struct buffer *storage)
{
    /* `storage` receives the status number, directly followed by the encoded message. Reserve
     * space for both at once, so that `text` stays valid: 4 bytes for the number, and up to 3
     * for each byte of the message. The modulo only shows the compiler that the number fits. */
    uint8_t *text = buffer_reserve(storage, 4 + 3 * strlen(status_message));
    int len = snprintf((char *)text, 4, "%u", (unsigned)status % 100);
    storage->len = (size_t)len;
    ANSWER_ADD(fields, "grpc-status", bytes_of(text, (size_t)len));
    if (status != RPC_OK) {
        grpc_percent_encode(storage, bytes_of_string(status_message));
        ANSWER_ADD(fields, "grpc-message", bytes_of(text + len, storage->len - (size_t)len));
        if (registry->name != NULL) {
            ANSWER_ADD(fields, RPC_SERVER_MARK, bytes_of_string(registry->name));
        }
    }
}

void grpc_fill_failure(struct answer_fields *head, const struct call_registry *registry,
                       enum rpc_status status, const char *status_message,
                       const struct header_list *metadata, struct buffer *storage)
{
    begin_head(head, metadata);
    add_status(head, registry, status, status_message, storage);
}

/* Adds grpc-status-details-bin if the call has error details. The header value points into
 * `storage`. */
static void add_details(struct answer_fields *fields, const struct rpc_call *call,
                        enum rpc_status status, const char *status_message, struct buffer *storage)
{
    call_ending_append_status(call, status, status_message, storage);
    if (storage->len != 0) {
        ANSWER_ADD(fields, "grpc-status-details-bin", buffer_bytes(storage));
    }
}

static void send_trailers(const struct rpc_call *call)
{
    const struct server_stream *stream = call->stream;
    struct server_session *session = call->session;
    struct answer_fields trailers;
    /* A unary call has trailers only if it succeeded. Its errors are sent by `fail`. */
    if (stream == NULL) {
        answer_begin(&trailers, 0, call_trailers(call));
        ANSWER_ADD_LITERAL(&trailers, "grpc-status", "0");
        session->type->send_trailers(session, call->stream_id, &trailers);
        return;
    }
    struct buffer storage = {0};
    struct buffer details = {0};
    answer_begin(&trailers, 0, &call->reply_headers);
    add_status(&trailers, call->registry, stream->status, stream->status_message, &storage);
    if (stream->status != RPC_OK) {
        add_details(&trailers, call, stream->status, stream->status_message, &details);
    }
    session->type->send_trailers(session, call->stream_id, &trailers);
    buffer_free(&storage);
    buffer_free(&details);
}

static void fail(struct rpc_call *call, enum rpc_status status, int, const char *status_message,
                 const struct header_list *metadata)
{
    struct server_session *session = call->session;
    struct answer_fields head;
    struct buffer storage = {0};
    struct buffer details = {0};
    struct header_list all = {0};
    /* `ending` is set if the call has trailers or error details. A failure response is a single
     * header block, so the trailers are sent among the headers. */
    if (call->ending != NULL) {
        call_ending_merge_headers(call, metadata, "", &all);
        metadata = &all;
    }
    grpc_fill_failure(&head, call->registry, status, status_message, metadata, &storage);
    add_details(&head, call, status, status_message, &details);
    session->type->answer(session, call->stream_id, &head, false);
    buffer_free(&storage);
    buffer_free(&details);
    header_list_free(&all);
}

const struct call_protocol grpc_protocol = {
    .read_body = grpc_take_message,
    .complete = complete,
    .begin = begin,
    .encode_reply = encode_reply,
    .append = append,
    .send_trailers = send_trailers,
    .fail = fail,
};
