/*
 * http2_server_session.c - the server side of one HTTP/2 connection, built on nghttp2. It does no
 * I/O.
 *
 * A successful call goes through these steps:
 * - on_begin_headers calls call_begin, and on_header calls call_take_header.
 * - on_frame_recv calls call_end_headers, and on_data_chunk_recv calls call_take_body.
 * - At END_STREAM, on_frame_recv calls call_end_request, which runs the handler.
 * - http2_server_answer and read_answer send the reply and the trailers.
 * - on_stream_close calls call_abandon. It also does so if the client resets the stream.
 *
 * call_request.c answers invalid requests. On a connection error, nghttp2 either sends GOAWAY,
 * which finishes the session, or returns an error, and the owner closes the connection.
 *
 * Flow control: a unary call's window is replenished as its message arrives, up to the message size
 * limit. A message that would exceed the server's memory limit is refused. A client stream's window
 * is replenished as the handler consumes messages. A stream without a call has already been
 * answered, so its data is discarded and only the connection's window is replenished.
 */
#include "http2_server_session.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/limits.h"
#include "http2_server_state.h"
#include "server/call_intake.h"
#include "server/call_request.h"

/* An estimate of nghttp2's memory for one queued frame. */
#define QUEUED_FRAME_BYTES 256
static const uint8_t shutdown_ping[8] = {'g', 'o', 'o', 'd', 'b', 'y', 'e', 0};

/* Returns the stream's call, or NULL. Checks the most recently used call (`latest`) first, because
 * consecutive frames usually belong to the same stream. */
static struct rpc_call *call_of_stream(const struct http2_server_session *session,
                                       int32_t stream_id)
{
    return session->latest != NULL && session->latest->stream_id == stream_id
               ? session->latest
               : nghttp2_session_get_stream_user_data(session->h2, stream_id);
}

static int on_begin_headers(nghttp2_session *, const nghttp2_frame *frame, void *user_data)
{
    struct http2_server_session *session = user_data;
    if (session->base.disconnected) {
        return NGHTTP2_ERR_CALLBACK_FAILURE;
    }
    bool is_request =
        frame->hd.type == NGHTTP2_HEADERS && frame->headers.cat == NGHTTP2_HCAT_REQUEST;
    session->latest = is_request ? call_begin(&session->base, frame->hd.stream_id) : NULL;
    session->refused_is_grpc = false;
    session->refused_is_head = false;
    return 0;
}

/* Passes a header to its call. If no call could be created because of the server's limits, notes
 * only the two headers that decide the format of the refusal. */
static int on_header(nghttp2_session *, const nghttp2_frame *, const uint8_t *name, size_t name_len,
                     const uint8_t *value, size_t value_len, uint8_t, void *user_data)
{
    struct http2_server_session *session = user_data;
    if (session->latest != NULL) {
        call_take_header(session->latest, bytes_of(name, name_len), bytes_of(value, value_len));
    } else if (bytes_equal(bytes_of(name, name_len), BYTES_LITERAL("content-type"))) {
        session->refused_is_grpc = grpc_content_type_matches(bytes_of(value, value_len));
    } else if (bytes_equal(bytes_of(name, name_len), BYTES_LITERAL(":method"))) {
        session->refused_is_head = bytes_equal(bytes_of(value, value_len), BYTES_LITERAL("HEAD"));
    }
    return 0;
}

static int on_data_chunk_recv(nghttp2_session *h2, uint8_t, int32_t stream_id, const uint8_t *data,
                              size_t len, void *user_data)
{
    struct http2_server_session *session = user_data;
    if (session->base.disconnected) {
        return NGHTTP2_ERR_CALLBACK_FAILURE;
    }
    struct rpc_call *call = call_of_stream(session, stream_id);
    session->latest = call;
    /* The connection's flow-control window is always replenished below. The stream's window is
     * replenished too, except in three cases:
     * - The stream has no call.
     * - call_take_body refuses the call because of this data.
     * - The call is a client stream. */
    bool replenishes_stream = call != NULL;
    if (call != NULL && call->state == CALL_RECEIVING &&
        !call_take_body(call, bytes_of(data, len))) {
        replenishes_stream = false;
    } else if (call != NULL && call->intake != NULL) {
        call_intake_feed(call, bytes_of(data, len)); /* replenishes the stream's window itself */
        replenishes_stream = false;
    }
    int result = replenishes_stream ? nghttp2_session_consume(h2, stream_id, len)
                                    : nghttp2_session_consume_connection(h2, len);
    return result == 0 ? 0 : NGHTTP2_ERR_CALLBACK_FAILURE;
}

static void on_request_headers(struct http2_server_session *session, int32_t stream_id)
{
    if (session->latest != NULL) {
        call_end_headers(session->latest);
    } else {
        http2_server_refuse_call(session, stream_id);
    }
}

static int on_frame_recv(nghttp2_session *, const nghttp2_frame *frame, void *user_data)
{
    struct http2_server_session *session = user_data;
    if (session->base.disconnected) {
        return NGHTTP2_ERR_CALLBACK_FAILURE;
    }
    switch (frame->hd.type) {
    case NGHTTP2_HEADERS:
        if (frame->headers.cat == NGHTTP2_HCAT_REQUEST) {
            on_request_headers(session, frame->hd.stream_id);
        }
        break;
    case NGHTTP2_SETTINGS:
        session->base.received_preface = true;
        return 0;
    case NGHTTP2_PING:
        if ((frame->hd.flags & NGHTTP2_FLAG_ACK) != 0 && session->is_shutting_down &&
            memcmp(frame->ping.opaque_data, shutdown_ping, sizeof shutdown_ping) == 0) {
            session->base.type->finish_shutdown(&session->base);
        }
        return 0;
    case NGHTTP2_DATA:
        break;
    default:
        return 0;
    }
    /* Only HEADERS and DATA frames get here. Either can end the request. */
    if ((frame->hd.flags & NGHTTP2_FLAG_END_STREAM) != 0) {
        struct rpc_call *call = call_of_stream(session, frame->hd.stream_id);
        if (call != NULL && call->state == CALL_RECEIVING) {
            call_end_request(call);
        } else if (call != NULL && call->intake != NULL) {
            call_intake_end(call);
        }
    }
    return session->base.disconnected ? NGHTTP2_ERR_CALLBACK_FAILURE : 0;
}

static int on_frame_send(nghttp2_session *h2, const nghttp2_frame *frame, void *user_data)
{
    struct http2_server_session *session = user_data;
    /* The shutdown PING must follow the GOAWAY notice. The PING's acknowledgement then proves
     * that the client has read the notice. nghttp2 sends a queued PING ahead of other frames, so
     * the PING is submitted only here, after the notice has been sent. */
    if (frame->hd.type == NGHTTP2_GOAWAY && session->is_shutting_down &&
        !session->sent_shutdown_ping) {
        session->sent_shutdown_ping = true;
        int result = nghttp2_submit_ping(h2, NGHTTP2_FLAG_NONE, shutdown_ping);
        assert(result == 0);
    }
    /* If the response ended before the request did, tell the client to stop sending. */
    bool may_end = frame->hd.type == NGHTTP2_HEADERS || frame->hd.type == NGHTTP2_DATA;
    if (may_end && (frame->hd.flags & NGHTTP2_FLAG_END_STREAM) != 0 &&
        nghttp2_session_get_stream_remote_close(h2, frame->hd.stream_id) == 0) {
        int result =
            nghttp2_submit_rst_stream(h2, NGHTTP2_FLAG_NONE, frame->hd.stream_id, NGHTTP2_NO_ERROR);
        assert(result == 0);
    }
    return 0;
}

static int on_stream_close(nghttp2_session *, int32_t stream_id, uint32_t, void *user_data)
{
    struct rpc_call *call = call_of_stream(user_data, stream_id);
    if (call != NULL) {
        call_abandon(call);
    }
    return 0;
}

static int on_error(nghttp2_session *, int, const char *text, size_t len, void *user_data)
{
    struct http2_server_session *session = user_data;
    snprintf(session->base.protocol_error, sizeof session->base.protocol_error, "%.*s", (int)len,
             text);
    return 0;
}

/* Records a protocol error when nghttp2 is about to send a GOAWAY with an error code. */
static int before_frame_send(nghttp2_session *, const nghttp2_frame *frame, void *user_data)
{
    struct http2_server_session *session = user_data;
    if (frame->hd.type == NGHTTP2_GOAWAY && frame->goaway.error_code != NGHTTP2_NO_ERROR) {
        session->base.has_protocol_error = true;
        if (session->base.protocol_error[0] == '\0') {
            snprintf(session->base.protocol_error, sizeof session->base.protocol_error,
                     "HTTP/2 error %s", nghttp2_http2_strerror(frame->goaway.error_code));
        }
    }
    return 0;
}

/* ---- the session ---- */

static nghttp2_session *open_h2(struct http2_server_session *session)
{
    nghttp2_session_callbacks *callbacks = NULL;
    int result = nghttp2_session_callbacks_new(&callbacks);
    assert(result == 0);
    nghttp2_session_callbacks_set_on_begin_headers_callback(callbacks, on_begin_headers);
    nghttp2_session_callbacks_set_on_header_callback(callbacks, on_header);
    nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, on_data_chunk_recv);
    nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks, on_frame_recv);
    nghttp2_session_callbacks_set_before_frame_send_callback(callbacks, before_frame_send);
    nghttp2_session_callbacks_set_on_frame_send_callback(callbacks, on_frame_send);
    nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, on_stream_close);
    nghttp2_session_callbacks_set_error_callback2(callbacks, on_error);
    nghttp2_option *options = http2_options_new();
#ifdef RPC_HAVE_STREAM_RESET_RATE_LIMIT
    nghttp2_option_set_stream_reset_rate_limit(options, LIMIT_STREAM_RESETS_BURST,
                                               LIMIT_STREAM_RESETS_PER_SECOND);
#endif
    nghttp2_session *h2 = NULL;
    result = nghttp2_session_server_new3(&h2, callbacks, session, options, http2_memory());
    assert(result == 0);
    nghttp2_option_del(options);
    nghttp2_session_callbacks_del(callbacks);
    return h2;
}

static bool receive(struct server_session *base, struct bytes data, struct error *error)
{
    assert(!base->disconnected);
    base->in_callback = true;
    ssize_t used = nghttp2_session_mem_recv(http2_server_of(base)->h2, data.data, data.len);
    base->in_callback = false;
    if (base->failed) {
        return error_set(error, "%s", base->fault);
    }
    if (used < 0) {
        return error_set(error, "sent invalid HTTP/2: %s", nghttp2_strerror((int)used));
    }
    assert((size_t)used == data.len);
    return true;
}

static bool gather(struct server_session *base, struct buffer *out, size_t target_bytes,
                   struct error *error)
{
    assert(!base->disconnected);
    while (!base->failed && out->len < target_bytes) {
        const uint8_t *data;
        base->in_callback = true;
        ssize_t len = nghttp2_session_mem_send(http2_server_of(base)->h2, &data);
        base->in_callback = false;
        if (len < 0) {
            return error_set(error, "%s", nghttp2_strerror((int)len));
        }
        if (len == 0) {
            return true;
        }
        buffer_append(out, data, (size_t)len);
    }
    return base->failed ? error_set(error, "%s", base->fault) : true;
}

static bool is_finished(const struct server_session *base)
{
    nghttp2_session *h2 = ((const struct http2_server_session *)(const void *)base)->h2;
    return nghttp2_session_want_read(h2) == 0 && nghttp2_session_want_write(h2) == 0;
}

static size_t queued_bytes(const struct server_session *base)
{
    nghttp2_session *h2 = ((const struct http2_server_session *)(const void *)base)->h2;
    return QUEUED_FRAME_BYTES * nghttp2_session_get_outbound_queue_size(h2);
}

static void send_ping(struct server_session *base)
{
    assert(!base->disconnected);
    int result = nghttp2_submit_ping(http2_server_of(base)->h2, NGHTTP2_FLAG_NONE, NULL);
    assert(result == 0);
    base->wake(base->owner);
}

/* Sends a GOAWAY notice. on_frame_send follows it with a PING, whose acknowledgement triggers the
 * final GOAWAY. */
static void begin_shutdown(struct server_session *base)
{
    struct http2_server_session *session = http2_server_of(base);
    if (base->disconnected || session->is_shutting_down) {
        return;
    }
    session->is_shutting_down = true;
    int result = nghttp2_submit_shutdown_notice(session->h2);
    assert(result == 0);
    base->wake(base->owner);
}

/* Sends the final GOAWAY. */
static void finish_shutdown(struct server_session *base)
{
    struct http2_server_session *session = http2_server_of(base);
    if (base->disconnected || session->sent_final_goaway) {
        return;
    }
    session->sent_final_goaway = true;
    int result = nghttp2_submit_goaway(session->h2, NGHTTP2_FLAG_NONE,
                                       nghttp2_session_get_last_proc_stream_id(session->h2),
                                       NGHTTP2_NO_ERROR, NULL, 0);
    assert(result == 0);
    base->wake(base->owner);
}

static void assign(struct server_session *base, int32_t stream_id, struct rpc_call *call)
{
    struct http2_server_session *session = http2_server_of(base);
    if (session->latest != NULL && session->latest->stream_id == stream_id) {
        session->latest = call;
    }
    nghttp2_session_set_stream_user_data(session->h2, stream_id, call);
}

static void consumed(struct server_session *base, int32_t stream_id, size_t bytes)
{
    int result = nghttp2_session_consume_stream(http2_server_of(base)->h2, stream_id, bytes);
    assert(result == 0);
    base->wake(base->owner);
}

static void free_session(struct server_session *base)
{
    nghttp2_session_del(http2_server_of(base)->h2);
    free(base);
}

static const struct server_session_type http2 = {
    .receive = receive,
    .gather = gather,
    .is_finished = is_finished,
    .queued_bytes = queued_bytes,
    .send_ping = send_ping,
    .begin_shutdown = begin_shutdown,
    .finish_shutdown = finish_shutdown,
    .free = free_session,
    .assign = assign,
    .answer = http2_server_answer,
    .resume = http2_server_resume,
    .consumed = consumed,
    .send_trailers = http2_server_send_trailers,
    .abort_response = http2_server_abort_response,
};

struct server_session *http2_server_session_new(struct call_registry *registry,
                                                void (*wake)(void *owner), void *owner)
{
    struct http2_server_session *session = memory_zalloc(sizeof *session);
    session->base =
        (struct server_session){.type = &http2, .registry = registry, .wake = wake, .owner = owner};
    session->h2 = open_h2(session);
    const nghttp2_settings_entry settings[] = {
        {NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS,
         (uint32_t)registry->limits.streams_per_connection},
        {NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, LIMIT_WINDOW_BYTES_PER_STREAM},
        {NGHTTP2_SETTINGS_MAX_HEADER_LIST_SIZE, (uint32_t)registry->limits.header_bytes},
        {NGHTTP2_SETTINGS_NO_RFC7540_PRIORITIES, 1},
    };
    int result = nghttp2_submit_settings(session->h2, NGHTTP2_FLAG_NONE, settings,
                                         sizeof settings / sizeof settings[0]);
    assert(result == 0);
    /* Stream id 0 selects the window of the whole connection. */
    result = nghttp2_session_set_local_window_size(session->h2, NGHTTP2_FLAG_NONE, 0,
                                                   LIMIT_WINDOW_BYTES_PER_CONNECTION);
    assert(result == 0);
    return &session->base;
}
