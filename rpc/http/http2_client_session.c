/*
 * http2_client_session.c - the client side of gRPC over one HTTP/2 connection, built on nghttp2. It
 * does no I/O.
 *
 * http2_client_session_submit sends a request's headers, and read_message supplies its body. The
 * response arrives through on_header and on_data_chunk_recv. At END_STREAM, on_frame_recv ends the
 * request through request_conclude.
 *
 * A request can fail in four ways:
 * - The server returns an error in grpc-status.
 * - The response is malformed.
 * - RST_STREAM or GOAWAY closes the stream (on_stream_close).
 * - The connection fails. http2_client_session_receive or http2_client_session_gather returns the
 *   error, and the owner disconnects the session.
 *
 * The first failure ends the request and detaches it from its stream, so later events for that
 * stream are ignored.
 */
#include "http2_client_session.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/limits.h"
#include "client/request_stream.h"
#include "http2_common.h"

struct http2_client_session {
    nghttp2_session *h2;
    struct http2_client_session_events events;
    const char *authority;
    struct request_list requests;
    bool received_goaway;  /* the server sent GOAWAY */
    char goaway_text[256]; /* the GOAWAY's debug text, prefixed with ": "; or "" */
    bool disconnected;
};

/* ---- ending a request ---- */

static void detach_request(struct rpc_request *request)
{
    nghttp2_session_set_stream_user_data(request->session->h2, request->stream_id, NULL);
    request_list_remove(request);
    request->session = NULL;
}

static void reset_stream(struct http2_client_session *session, int32_t stream_id, uint32_t code)
{
    int result = nghttp2_submit_rst_stream(session->h2, NGHTTP2_FLAG_NONE, stream_id, code);
    assert(result == 0);
    session->events.wake(session->events.owner);
}

void http2_client_session_drop(struct rpc_request *request)
{
    struct http2_client_session *session = request->session;
    int32_t stream_id = request->stream_id;
    detach_request(request);
    if (!session->disconnected) {
        reset_stream(session, stream_id, NGHTTP2_CANCEL);
    }
}

/* Ends a request whose response is unusable. */
static void fail_request(struct rpc_request *request, enum rpc_status status, const char *message)
{
    http2_client_session_drop(request);
    request_end(request, status, REQUEST_LOST, message);
}

/* Maps an RST_STREAM error code as in the gRPC project's PROTOCOL-HTTP2.md, "Errors". */
static enum rpc_status status_of_reset(uint32_t code)
{
    switch (code) {
    case NGHTTP2_REFUSED_STREAM:
        return RPC_UNAVAILABLE;
    case NGHTTP2_CANCEL:
        return RPC_CANCELLED;
    case NGHTTP2_ENHANCE_YOUR_CALM:
        return RPC_RESOURCE_EXHAUSTED;
    case NGHTTP2_INADEQUATE_SECURITY:
        return RPC_PERMISSION_DENIED;
    default:
        return RPC_INTERNAL;
    }
}

/* ---- sending ---- */

static ssize_t read_message(nghttp2_session *h2, int32_t stream_id, uint8_t *out, size_t length,
                            uint32_t *flags, nghttp2_data_source *, void *)
{
    /* Look the request up by stream id. A pointer in `source` could refer to a freed request. */
    struct rpc_request *request = nghttp2_session_get_stream_user_data(h2, stream_id);
    if (request == NULL) {
        return NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE;
    }
    size_t left = request->message.len - request->message_sent;
    size_t part = left < length ? left : length;
    memcpy(out, request->message.data + request->message_sent, part);
    request->message_sent += part;
    if (request_is_sent(request)) {
        *flags |= NGHTTP2_DATA_FLAG_EOF;
    }
    return (ssize_t)part;
}

bool http2_client_session_has_free_stream(const struct http2_client_session *session)
{
    return session->requests.count < nghttp2_session_get_remote_settings(
                                         session->h2, NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS);
}

bool http2_client_session_submit(struct http2_client_session *session, struct rpc_request *request,
                                 uint64_t timeout_ms)
{
    assert(!session->disconnected && request->state == REQUEST_WAITING);
    static const nghttp2_nv method = HTTP2_STATIC_HEADER(":method", "POST");
    static const nghttp2_nv scheme = HTTP2_STATIC_HEADER(":scheme", "http");
    static const nghttp2_nv te = HTTP2_STATIC_HEADER("te", "trailers");
    static const nghttp2_nv content_type = HTTP2_STATIC_HEADER("content-type", "application/grpc");
    char timeout[GRPC_TIMEOUT_TEXT_BYTES];
    /* The seven standard fields below, and the caller's metadata. */
    nghttp2_nv fields[7 + LIMIT_REPLY_HEADERS];
    size_t count = 0;
    fields[count++] = method;
    fields[count++] = scheme;
    fields[count++] = http2_header_named(":path", buffer_bytes(&request->path));
    fields[count] = http2_header_named(":authority", bytes_of_string(session->authority));
    fields[count++].flags |= NGHTTP2_NV_FLAG_NO_COPY_VALUE;
    if (timeout_ms != UINT64_MAX) {
        grpc_timeout_format(timeout_ms, timeout);
        fields[count] = http2_header_named("grpc-timeout", bytes_of_string(timeout));
        /* A timeout that is a multiple of 100 ms was probably configured, and will repeat. Any
         * other value is a remaining time that differs for each call. Indexing such a value would
         * only evict useful headers from the HPACK table. */
        if (timeout_ms % 100 != 0) {
            fields[count].flags |= NGHTTP2_NV_FLAG_NO_INDEX;
        }
        count++;
    }
    fields[count++] = content_type;
    fields[count++] = te;
    for (struct header_cursor at = {0}; header_list_next(&request->headers, &at);) {
        fields[count++] = http2_header(at.name, at.value);
    }
    nghttp2_data_provider provider = {.read_callback = read_message};
    int32_t stream_id =
        nghttp2_submit_request(session->h2, NULL, fields, count, &provider, request);
    assert(stream_id > 0);
    request->stream_id = stream_id;
    request->state = REQUEST_SUBMITTED;
    request->session = session;
    request_list_add(&session->requests, request);
    session->events.wake(session->events.owner);
    return stream_id < INT32_MAX;
}

void http2_client_session_ping(struct http2_client_session *session)
{
    int result = nghttp2_submit_ping(session->h2, NGHTTP2_FLAG_NONE, NULL);
    assert(result == 0);
    session->events.wake(session->events.owner);
}

/* ---- nghttp2's callbacks ---- */

static struct rpc_request *request_of_stream(nghttp2_session *h2, int32_t stream_id)
{
    return nghttp2_session_get_stream_user_data(h2, stream_id);
}

#define IS(bytes, wanted) bytes_equal(bytes, BYTES_LITERAL(wanted))

/* Parses a decimal number of up to `digits` digits. Returns -1 if the text is invalid. */
static long parse_number(struct bytes text, size_t digits)
{
    if (text.len == 0 || text.len > digits) {
        return -1;
    }
    long value = 0;
    for (size_t i = 0; i < text.len; i++) {
        if (text.data[i] < '0' || text.data[i] > '9') {
            return -1;
        }
        value = value * 10 + (text.data[i] - '0');
    }
    return value;
}

/* Resets has_server_mark at the start of each header block. The RPC_SERVER_MARK header shows that a
 * status comes from the server and not from a proxy. A proxy may forward the server's headers and
 * then generate its own trailers, so the mark applies only to a status in the same block. */
static int on_begin_headers(nghttp2_session *h2, const nghttp2_frame *frame, void *)
{
    struct rpc_request *request = request_of_stream(h2, frame->hd.stream_id);
    if (request != NULL) {
        request->has_server_mark = false;
    }
    return 0;
}

static void store_header(struct rpc_request *request, struct bytes name, struct bytes value)
{
    if (IS(name, ":status")) {
        request->http_status = (int)parse_number(value, 3);
        return;
    }
    if (IS(name, "grpc-status")) {
        long number = parse_number(value, 9);
        request->grpc_status = number >= 0 ? number : RPC_UNKNOWN;
        return;
    }
    if (IS(name, RPC_SERVER_MARK)) {
        request->has_server_mark = true;
    }
    /* Headers beyond the limits are dropped. gRPC's own headers come early enough to fit. */
    request->reply_header_bytes += name.len + value.len;
    if (request->reply_headers.count < LIMIT_HEADERS &&
        request->reply_header_bytes <= LIMIT_HEADER_BYTES) {
        header_list_add(&request->reply_headers, name, value);
    }
}

static int on_header(nghttp2_session *h2, const nghttp2_frame *frame, const uint8_t *name,
                     size_t name_len, const uint8_t *value, size_t value_len, uint8_t, void *)
{
    struct rpc_request *request = request_of_stream(h2, frame->hd.stream_id);
    if (request != NULL) {
        store_header(request, bytes_of(name, name_len), bytes_of(value, value_len));
    }
    return 0;
}

static void receive_reply_bytes(struct rpc_request *request, struct bytes data)
{
    if (request->http_status != 200) {
        return; /* ignore the error page of a non-gRPC server */
    }
    if (!request_charge(request, data.len)) {
        fail_request(request, RPC_UNKNOWN, "the reply does not fit in the client's buffer");
        return;
    }
    switch (grpc_message_reader_feed(&request->reply, data, LIMIT_REPLY_BYTES)) {
    case GRPC_MESSAGE_INCOMPLETE:
        return;
    case GRPC_MESSAGE_COMPLETE:
        request->reply_complete = true;
        return;
    case GRPC_MESSAGE_COMPRESSED:
        fail_request(request, RPC_INTERNAL,
                     "the reply is compressed, but compression was not requested");
        return;
    case GRPC_MESSAGE_BAD_FLAG:
        fail_request(request, RPC_INTERNAL, "the reply has an invalid compression flag");
        return;
    case GRPC_MESSAGE_TOO_LARGE:
        fail_request(request, RPC_INTERNAL, "the reply exceeds the client's size limit");
        return;
    case GRPC_MESSAGE_EXTRA_DATA:
        fail_request(request, RPC_INTERNAL, "the server sent a second reply to a unary call");
        return;
    }
}

/* Consumes response data of a streaming call. The connection's flow-control window is replenished
 * at once, so that a slow receiver does not block other calls. The stream's window is replenished
 * as messages are delivered. */
static int receive_stream_bytes(struct http2_client_session *session, struct rpc_request *request,
                                struct bytes data)
{
    int result = nghttp2_session_consume_connection(session->h2, data.len);
    request_stream_feed(request, data);
    return result == 0 && !session->disconnected ? 0 : NGHTTP2_ERR_CALLBACK_FAILURE;
}

void http2_client_session_consume(struct rpc_request *request, size_t bytes)
{
    struct http2_client_session *session = request->session;
    int result = nghttp2_session_consume_stream(session->h2, request->stream_id, bytes);
    assert(result == 0);
    session->events.wake(session->events.owner);
}

static int on_data_chunk_recv(nghttp2_session *h2, uint8_t, int32_t stream_id, const uint8_t *data,
                              size_t len, void *user_data)
{
    struct http2_client_session *session = user_data;
    if (session->disconnected) {
        return NGHTTP2_ERR_CALLBACK_FAILURE;
    }
    struct rpc_request *request = request_of_stream(h2, stream_id);
    if (request != NULL && request->stream != NULL && request->http_status == 200) {
        return receive_stream_bytes(session, request, bytes_of(data, len));
    }
    if (request != NULL) {
        receive_reply_bytes(request, bytes_of(data, len));
        if (session->disconnected) {
            return NGHTTP2_ERR_CALLBACK_FAILURE;
        }
        /* Look the request up again, because an invalid reply ends it. */
        request = request_of_stream(h2, stream_id);
    }
    /* If the request has ended, give flow-control credit only to the connection, and not to the
     * stream. */
    int result = request != NULL ? nghttp2_session_consume(h2, stream_id, len)
                                 : nghttp2_session_consume_connection(h2, len);
    return result == 0 ? 0 : NGHTTP2_ERR_CALLBACK_FAILURE;
}

static void on_end_stream(struct http2_client_session *session, struct rpc_request *request)
{
    int32_t stream_id = request->stream_id;
    detach_request(request);
    if (!request_is_sent(request)) {
        reset_stream(session, stream_id, NGHTTP2_NO_ERROR); /* stop sending the request */
    }
    if (request->stream != NULL) {
        request_stream_finish(request);
    } else {
        request_conclude(request);
    }
}

/* Saves the GOAWAY's debug text for error messages, with unprintable bytes replaced. */
static void save_goaway_text(struct http2_client_session *session, struct bytes status_message)
{
    if (status_message.len == 0) {
        return;
    }
    snprintf(session->goaway_text, sizeof session->goaway_text, ": %.*s", (int)status_message.len,
             (const char *)status_message.data);
    for (char *at = session->goaway_text; *at != '\0'; at++) {
        if ((unsigned char)*at < 0x20 || (unsigned char)*at > 0x7e) {
            *at = '?';
        }
    }
}

static int on_frame_recv(nghttp2_session *h2, const nghttp2_frame *frame, void *user_data)
{
    struct http2_client_session *session = user_data;
    if (session->disconnected) {
        return NGHTTP2_ERR_CALLBACK_FAILURE;
    }
    switch (frame->hd.type) {
    case NGHTTP2_SETTINGS:
        if ((frame->hd.flags & NGHTTP2_FLAG_ACK) == 0) {
            session->events.settings(session->events.owner);
        }
        break;
    case NGHTTP2_GOAWAY:
        if (!session->received_goaway) {
            session->received_goaway = true;
            save_goaway_text(session,
                             bytes_of(frame->goaway.opaque_data, frame->goaway.opaque_data_len));
            session->events.goaway(session->events.owner);
        }
        break;
    case NGHTTP2_HEADERS:
    case NGHTTP2_DATA:
        if ((frame->hd.flags & NGHTTP2_FLAG_END_STREAM) != 0) {
            struct rpc_request *request = request_of_stream(h2, frame->hd.stream_id);
            if (request != NULL) {
                on_end_stream(session, request);
            }
        }
        break;
    default:
        break;
    }
    return session->disconnected ? NGHTTP2_ERR_CALLBACK_FAILURE : 0;
}

static int on_stream_close(nghttp2_session *h2, int32_t stream_id, uint32_t error_code,
                           void *user_data)
{
    const struct http2_client_session *session = user_data;
    struct rpc_request *request = request_of_stream(h2, stream_id);
    if (request == NULL) {
        return 0;
    }
    char text[sizeof session->goaway_text + 40];
    bool refused = error_code == NGHTTP2_REFUSED_STREAM;
    if (refused) {
        snprintf(text, sizeof text, "the server refused the call%s", session->goaway_text);
    } else {
        snprintf(text, sizeof text, "the server reset the call: %s",
                 nghttp2_http2_strerror(error_code));
    }
    enum request_fate fate = refused ? REQUEST_NEVER_SENT : request_fate_without_answer(request);
    detach_request(request);
    request_end(request, status_of_reset(error_code), fate, text);
    return 0;
}

static int on_frame_not_send(nghttp2_session *, const nghttp2_frame *frame, int code,
                             void *user_data)
{
    struct http2_client_session *session = user_data;
    /* A cancelled request has already ended. */
    if (frame->hd.type != NGHTTP2_HEADERS || code == NGHTTP2_ERR_CANCEL) {
        return 0;
    }
    /* The request was still queued in nghttp2 when GOAWAY arrived. The request has no stream to
     * look it up by, so search session->requests. */
    for (struct rpc_request *at = session->requests.first; at != NULL; at = at->next) {
        if (at->stream_id == frame->hd.stream_id) {
            char text[sizeof session->goaway_text + 40];
            snprintf(text, sizeof text, "the server is no longer accepting calls%s",
                     session->goaway_text);
            detach_request(at);
            request_end(at, RPC_UNAVAILABLE, REQUEST_NEVER_SENT, text);
            break;
        }
    }
    return 0;
}

/* ---- the session ---- */

static nghttp2_session *open_h2(struct http2_client_session *session)
{
    nghttp2_session_callbacks *callbacks = NULL;
    int result = nghttp2_session_callbacks_new(&callbacks);
    assert(result == 0);
    nghttp2_session_callbacks_set_on_begin_headers_callback(callbacks, on_begin_headers);
    nghttp2_session_callbacks_set_on_header_callback(callbacks, on_header);
    nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, on_data_chunk_recv);
    nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks, on_frame_recv);
    nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, on_stream_close);
    nghttp2_session_callbacks_set_on_frame_not_send_callback(callbacks, on_frame_not_send);
    nghttp2_option *options = http2_options_new();
    nghttp2_session *h2 = NULL;
    result = nghttp2_session_client_new3(&h2, callbacks, session, options, http2_memory());
    assert(result == 0);
    nghttp2_option_del(options);
    nghttp2_session_callbacks_del(callbacks);
    return h2;
}

struct http2_client_session *
http2_client_session_new(const char *authority, const struct http2_client_session_events *events)
{
    struct http2_client_session *session = memory_zalloc(sizeof *session);
    session->events = *events;
    session->authority = authority;
    session->h2 = open_h2(session);
    static const nghttp2_settings_entry settings[] = {
        {NGHTTP2_SETTINGS_ENABLE_PUSH, 0},
        {NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, LIMIT_WINDOW_BYTES_PER_STREAM},
        {NGHTTP2_SETTINGS_MAX_HEADER_LIST_SIZE, LIMIT_HEADER_BYTES},
        {NGHTTP2_SETTINGS_NO_RFC7540_PRIORITIES, 1},
    };
    int result = nghttp2_submit_settings(session->h2, NGHTTP2_FLAG_NONE, settings,
                                         sizeof settings / sizeof settings[0]);
    assert(result == 0);
    /* Stream id 0 selects the window of the whole connection. */
    result = nghttp2_session_set_local_window_size(session->h2, NGHTTP2_FLAG_NONE, 0,
                                                   LIMIT_WINDOW_BYTES_PER_CONNECTION);
    assert(result == 0);
    return session;
}

void http2_client_session_disconnect(struct http2_client_session *session, const char *reason)
{
    session->disconnected = true;
    while (session->requests.first != NULL) {
        struct rpc_request *request = session->requests.first;
        enum request_fate fate = request_fate_without_answer(request);
        detach_request(request);
        request_end(request, reason != NULL ? RPC_UNAVAILABLE : RPC_CANCELLED, fate,
                    reason != NULL ? reason : "the client was closed");
    }
}

void http2_client_session_free(struct http2_client_session *session)
{
    assert(session->disconnected && session->requests.first == NULL);
    nghttp2_session_del(session->h2);
    free(session);
}

bool http2_client_session_receive(struct http2_client_session *session, struct bytes data,
                                  struct error *error)
{
    assert(!session->disconnected);
    ssize_t used = nghttp2_session_mem_recv(session->h2, data.data, data.len);
    return used >= 0 ? true : error_set(error, "%s", nghttp2_strerror((int)used));
}

bool http2_client_session_gather(struct http2_client_session *session, struct buffer *out,
                                 size_t target_bytes, struct error *error)
{
    while (!session->disconnected && out->len < target_bytes) {
        const uint8_t *data;
        ssize_t len = nghttp2_session_mem_send(session->h2, &data);
        if (len < 0) {
            return error_set(error, "%s", nghttp2_strerror((int)len));
        }
        if (len == 0) {
            break;
        }
        buffer_append(out, data, (size_t)len);
    }
    return true;
}

bool http2_client_session_is_finished(const struct http2_client_session *session)
{
    return nghttp2_session_want_read(session->h2) == 0 &&
           nghttp2_session_want_write(session->h2) == 0;
}

size_t http2_client_session_request_count(const struct http2_client_session *session)
{
    return session->requests.count;
}
