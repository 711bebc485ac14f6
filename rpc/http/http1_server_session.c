/*
 * http1_server_session.c - parses the requests of an HTTP/1.1 connection with llhttp in strict
 * mode. It does no I/O.
 *
 * A successful call goes through these steps:
 * - on_message_begin calls call_begin.
 * - on_url_complete and on_header_value_complete call call_take_header.
 * - on_headers_complete calls call_end_headers, and on_body calls call_take_body.
 * - on_message_complete calls call_end_request, which runs the handler, and pauses the parser.
 * - http1_server_answer and http1_server_gather send the reply, and http1_server_next_request
 *   resumes the parser.
 *
 * call_request.c answers invalid requests. Malformed HTTP gets an error and closes the connection.
 * Any response sent before the end of its request also closes the connection, because the start of
 * the next request could be ambiguous (request smuggling, RFC 9112, section 11.2). llhttp rejects a
 * request with two Content-Length headers, or with both Content-Length and Transfer-Encoding.
 *
 * A stalled request times out through its call's entry in the deadline queue.
 */
#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "base/limits.h"
#include "http1_server_state.h"
#include "protocols/web_protocol.h"
#include "server/call_intake.h"
#include "server/call_policy.h"
#include "server/call_request.h"

/* The callback result that stops the parser permanently. */
#define STOP (-1)

static struct http1_server_session *session_of(llhttp_t *parser)
{
    return parser->data;
}

/* Answers the request with an error, and discards all further input. The message is
 * `status_message` followed by `detail`. If the server was at its limit on calls, the request has
 * no call object. The response then reports that limit, and the arguments are ignored. Returns
 * STOP. */
static int refuse(struct http1_server_session *session, enum rpc_status status, int http_status,
                  const char *status_message, const char *detail)
{
    session->will_close = true;
    bool has_client_stream = session->call != NULL && session->call->intake != NULL;
    /* Report the error through the call in two cases:
     * - The response has not started.
     * - The call is a client stream. Its response may have started while the request is still
     *   arriving. */
    if ((session->answer == HTTP1_NO_ANSWER && session->call != NULL) || has_client_stream) {
        struct call_refusal why;
        call_refuse(&why, status, "%s%s", status_message, detail);
        why.http_status = http_status;
        /* The request itself is at fault, so do not count this error as server overload. */
        rpc_call_set_not_overload(session->call);
        call_refuse_request(session->call, &why);
    } else if (session->answer == HTTP1_NO_ANSWER) {
        http1_server_refuse_call(session);
    }
    session->discards_input = true;
    return STOP;
}

/* ---- llhttp's callbacks ---- */

static int on_message_begin(llhttp_t *parser)
{
    struct http1_server_session *session = session_of(parser);
    session->body_complete = false;
    session->keeps_alive = true;
    session->host_headers = 0;
    session->transfer_encodings = 0;
    session->head_bytes = 0;
    struct rpc_call *call = call_begin(&session->base, 0);
    if (call != NULL) {
        call->protocol = &web_protocol;
        call->form = &web_plain;
        call_await_headers(call);
    }
    return 0; /* if there is no call, on_headers_complete refuses the request */
}

/* Counts bytes of the URL, a header or a chunk extension against the header size limit. */
static int on_head_bytes(llhttp_t *parser, const char *, size_t len)
{
    struct http1_server_session *session = session_of(parser);
    session->head_bytes += len;
    return session->head_bytes <= session->base.registry->limits.header_bytes
               ? 0
               : refuse(session, RPC_RESOURCE_EXHAUSTED, 431, "the request headers are too large",
                        "");
}

static int on_text(llhttp_t *parser, const char *at, size_t len)
{
    struct http1_server_session *session = session_of(parser);
    if (on_head_bytes(parser, at, len) != 0) {
        return STOP;
    }
    buffer_append(&session->text, at, len);
    return 0;
}

static void forward_header(struct http1_server_session *session, struct bytes name,
                           struct bytes value)
{
    if (session->call != NULL && !session->call->headers.complete) {
        call_take_header(session->call, name, value);
    }
}

/* Passes the request target to the call as pseudo-headers. The target may be an absolute URL, which
 * clients send to proxies and every server must accept (RFC 9112, section 3.2.2). The host in an
 * absolute URL overrides the Host header. */
static void forward_url(struct http1_server_session *session, struct bytes url)
{
    static const char scheme[] = "http://";
    size_t len = sizeof scheme - 1;
    if (url.len > len && strncasecmp((const char *)url.data, scheme, len) == 0) {
        struct bytes rest = bytes_of(url.data + len, url.len - len);
        size_t host_len = 0;
        while (host_len < rest.len && rest.data[host_len] != '/' && rest.data[host_len] != '?') {
            host_len++;
        }
        forward_header(session, BYTES_LITERAL(":authority"), bytes_of(rest.data, host_len));
        url = host_len < rest.len ? bytes_of(rest.data + host_len, rest.len - host_len)
                                  : BYTES_LITERAL("/");
    }
    forward_header(session, BYTES_LITERAL(":path"), url);
}

static int on_url_complete(llhttp_t *parser)
{
    struct http1_server_session *session = session_of(parser);
    const char *method = llhttp_method_name((llhttp_method_t)parser->method);
    forward_header(session, BYTES_LITERAL(":method"), bytes_of_string(method));
    forward_url(session, buffer_bytes(&session->text));
    buffer_clear(&session->text);
    return 0;
}

static int on_header_field_complete(llhttp_t *parser)
{
    struct http1_server_session *session = session_of(parser);
    session->name_len = session->text.len;
    for (size_t i = 0; i < session->name_len; i++) {
        /* Convert the name to lower case, as in HTTP/2. */
        uint8_t c = session->text.data[i];
        if (c >= 'A' && c <= 'Z') {
            session->text.data[i] = (uint8_t)(c - 'A' + 'a');
        }
    }
    return session->name_len != 0
               ? 0
               : refuse(session, RPC_INVALID_ARGUMENT, 400, "a header has no name", "");
}

static bool is_chunked(struct bytes coding)
{
    static const char chunked[] = "chunked";
    return coding.len == sizeof chunked - 1 &&
           strncasecmp((const char *)coding.data, chunked, coding.len) == 0;
}

static int on_header_value_complete(llhttp_t *parser)
{
    struct http1_server_session *session = session_of(parser);
    struct bytes name = bytes_of(session->text.data, session->name_len);
    struct bytes value =
        bytes_of(session->text.data + name.len, session->text.len - session->name_len);
    while (value.len > 0 && strchr(" \t", value.data[value.len - 1]) != NULL) {
        value.len--;
    }
    /* Count the Host and Transfer-Encoding headers for on_headers_complete, which refuses the
     * request if either counter reaches 2. Counting further is unnecessary. An encoding other than
     * chunked must be refused too, so it counts as 2. */
    if (bytes_equal(name, BYTES_LITERAL("host")) && session->host_headers < 2) {
        session->host_headers++;
    } else if (bytes_equal(name, BYTES_LITERAL("transfer-encoding")) &&
               session->transfer_encodings < 2) {
        session->transfer_encodings += is_chunked(value) ? 1u : 2u;
    }
    forward_header(session, name, value);
    buffer_clear(&session->text);
    return session->call == NULL || !session->call->headers.too_large
               ? 0
               : refuse(session, RPC_RESOURCE_EXHAUSTED, 431, "the request has too many headers",
                        "");
}

/* Returns whether the client waits for "100 Continue" before sending the body. */
static bool awaits_continue(const struct http1_server_session *session)
{
    const char *expect = header_list_find(&session->call->headers.list, "expect");
    return expect != NULL && !session->is_http10 && !session->body_complete &&
           strcasecmp(expect, "100-continue") == 0;
}

/* Returns whether the method is client-streaming. Such a request has no size limit, and its handler
 * runs before the body arrives. */
static bool client_streaming(const struct http1_server_session *session)
{
    return session->call->target != NULL && session->call->target->method.client_streaming;
}

static int on_headers_complete(llhttp_t *parser)
{
    struct http1_server_session *session = session_of(parser);
    buffer_free(&session->text); /* keep idle connections cheap */
    parser->upgrade = 0;         /* ignore any offer to upgrade the protocol */
    session->is_http10 = parser->http_minor == 0;
    session->keeps_alive = llhttp_should_keep_alive(parser) != 0;
    session->body_complete = (parser->flags & F_CHUNKED) == 0 && parser->content_length == 0;
    if (parser->http_major != 1) {
        return refuse(session, RPC_UNIMPLEMENTED, 505,
                      "this port supports only HTTP/1.1 and HTTP/2", "");
    }
    /* Only HTTP/1.0 may omit the Host header. */
    if (session->host_headers != 1 && !(session->is_http10 && session->host_headers == 0)) {
        return refuse(session, RPC_INVALID_ARGUMENT, 400,
                      "the request must have exactly one Host header", "");
    }
    unsigned max_encodings = session->is_http10 ? 0u : 1u;
    if (session->transfer_encodings > max_encodings) {
        return refuse(
            session, RPC_INVALID_ARGUMENT, 400,
            "unsupported Transfer-Encoding: only a single chunked encoding in HTTP/1.1 is allowed",
            "");
    }
    if (session->call == NULL) {
        return refuse(session, RPC_RESOURCE_EXHAUSTED, 0, CALLS_EXHAUSTED, "");
    }
    bool is_client_stream = client_streaming(session);
    bool expects_continue = awaits_continue(session);
    if (expects_continue && is_client_stream) {
        /* Send "100 Continue" now, because call_end_headers runs the handler of a client stream,
         * and the handler may start its response. */
        http1_server_send_continue(session);
    }
    call_end_headers(session->call);
    if (session->discards_input || session->base.disconnected) {
        return STOP;
    }
    /* Refuse an oversized body before reading it. The body may hold a length prefix in addition
     * to the message. */
    size_t limit = session->base.registry->limits.message_bytes;
    if (!is_client_stream && session->call != NULL &&
        parser->content_length > limit + GRPC_PREFIX_BYTES) {
        char sizes[80];
        snprintf(sizes, sizeof sizes, "%" PRIu64 " bytes (maximum: %zu)", parser->content_length,
                 limit);
        return refuse(session, RPC_RESOURCE_EXHAUSTED, web_too_large_status(session->call),
                      "the request is too large: ", sizes);
    }
    if (expects_continue && !is_client_stream) {
        http1_server_send_continue(session);
    }
    return 0;
}

static int on_body(llhttp_t *parser, const char *at, size_t len)
{
    struct http1_server_session *session = session_of(parser);
    struct rpc_call *call = session->call;
    if (call != NULL && call->state == CALL_RECEIVING) {
        return call_take_body(call, bytes_of(at, len)) ? 0 : STOP;
    }
    if (call != NULL && call->intake != NULL) {
        call_intake_feed(call, bytes_of(at, len));
    }
    return session->discards_input || session->base.disconnected ? STOP : 0;
}

static int on_message_complete(llhttp_t *parser)
{
    struct http1_server_session *session = session_of(parser);
    session->body_complete = true;
    session->is_paused = true;
    if (session->call != NULL && session->call->state == CALL_RECEIVING) {
        call_end_request(session->call);
    } else if (session->call != NULL && session->call->intake != NULL) {
        call_intake_end(session->call);
    }
    return HPE_PAUSED;
}

static const llhttp_settings_t callbacks = {
    .on_message_begin = on_message_begin,
    .on_url = on_text,
    .on_url_complete = on_url_complete,
    .on_header_field = on_text,
    .on_header_field_complete = on_header_field_complete,
    .on_header_value = on_text,
    .on_header_value_complete = on_header_value_complete,
    .on_headers_complete = on_headers_complete,
    .on_body = on_body,
    .on_chunk_extension_name = on_head_bytes,
    .on_chunk_extension_value = on_head_bytes,
    .on_message_complete = on_message_complete,
};

/* ---- the session ---- */

/* Parses `data`, stopping after the first complete request. Returns the number of bytes
 * consumed. */
static size_t parse(struct http1_server_session *session, struct bytes data)
{
    llhttp_t *parser = &session->parser;
    llhttp_errno_t result = llhttp_execute(parser, (const char *)data.data, data.len);
    if (result == HPE_PAUSED) {
        return (size_t)(llhttp_get_error_pos(parser) - (const char *)data.data);
    }
    if (result != HPE_OK && !session->discards_input && !session->base.disconnected) {
        (void)refuse(session, RPC_INVALID_ARGUMENT, 400,
                     "malformed HTTP/1.1 request: ", llhttp_get_error_reason(parser));
    }
    return data.len;
}

static bool receive(struct server_session *base, struct bytes data, struct error *error)
{
    struct http1_server_session *session = http1_server_of(base);
    assert(!base->disconnected);
    /* Parse the input left over from earlier calls first, followed by `data`. Whatever remains
     * unparsed goes back into `pending` below. */
    struct buffer leftover = session->pending;
    struct bytes input = data;
    if (leftover.len != 0) {
        buffer_append_bytes(&leftover, data);
        input = buffer_bytes(&leftover);
    }
    session->pending = (struct buffer){0};
    base->has_input = false;
    base->has_next_request = false;
    size_t used = 0;
    if (!session->discards_input && !session->is_paused && input.len != 0) {
        base->in_callback = true;
        used = parse(session, input);
        base->in_callback = false;
    }
    if (used < input.len && !session->discards_input && !session->will_close) {
        buffer_append(&session->pending, input.data + used, input.len - used);
    }
    buffer_free(&leftover);
    base->has_next_request = session->pending.len != 0;
    base->is_dropped &= !base->has_next_request; /* the handler ran before that was known */
    if (session->is_half_closed && !session->is_paused) {
        session->discards_input = true; /* a partial request can never be completed */
    }
    base->is_full = session->pending.len >= LIMIT_PIPELINED_BYTES ||
                    (session->call != NULL && call_intake_is_full(session->call));
    if (base->disconnected) {
        return error_set(error, "disconnected"); /* a handler has closed the server */
    }
    return base->failed ? error_set(error, "%s", base->fault) : true;
}

void http1_server_next_request(struct http1_server_session *session)
{
    session->answer = HTTP1_NO_ANSWER;
    if (session->will_close) {
        session->discards_input = true;
        buffer_free(&session->pending);
        return;
    }
    session->is_paused = false;
    llhttp_resume(&session->parser);
    if (session->pending.len != 0 || session->base.is_full) {
        /* Set has_input even if no input is buffered, because the flag also makes the connection
         * resume reading. */
        session->base.has_input = true;
        session->base.wake(session->base.owner);
    } else if (session->is_half_closed) {
        session->discards_input = true;
    }
}

/* Handles a client that has stopped sending (a TCP half-close). The first invocation records
 * the half-close, and drops the call of a client that has left (rpc/call_policy.h). Later
 * invocations send "100 Continue" to a client that awaits a response, to check that the client is
 * still there. If the client has closed completely, that write causes a TCP error. Clients must
 * tolerate this interim response even if they did not ask for it (RFC 9110, section 15.2). */
static void half_close(struct server_session *base)
{
    struct http1_server_session *session = http1_server_of(base);
    bool is_answered = session->answer != HTTP1_NO_ANSWER;
    if (!session->is_half_closed) {
        session->is_half_closed = true;
        bool has_work = session->is_paused || is_answered || session->pending.len != 0;
        if (!has_work) {
            session->discards_input = true;
        } else if (!is_answered && session->call != NULL && session->pending.len == 0) {
            call_policy_end_input(session->call);
        }
    } else if (session->is_paused && !is_answered && !session->is_http10) {
        http1_server_send_continue(session);
    }
    base->wake(base->owner);
}

static bool is_finished(const struct server_session *base)
{
    const struct http1_server_session *session = (const void *)base;
    return session->discards_input && session->answer == HTTP1_NO_ANSWER;
}

static size_t queued_bytes(const struct server_session *base)
{
    const struct http1_server_session *session = (const void *)base;
    return session->header_out.len;
}

/* Closes the connection after the current request. An idle connection closes at once, because
 * HTTP/1.1 has no shutdown notice. */
static void begin_shutdown(struct server_session *base)
{
    struct http1_server_session *session = http1_server_of(base);
    session->will_close = true;
    if (base->calls == NULL && session->answer == HTTP1_NO_ANSWER && session->pending.len == 0) {
        session->discards_input = true;
    }
    base->wake(base->owner);
}

/* Does nothing, because an HTTP/1.1 shutdown has no second step. */
static void finish_shutdown(struct server_session *)
{
}

static void assign(struct server_session *base, int32_t, struct rpc_call *call)
{
    http1_server_of(base)->call = call;
}

static void free_session(struct server_session *base)
{
    struct http1_server_session *session = http1_server_of(base);
    buffer_free(&session->text);
    buffer_free(&session->pending);
    buffer_free(&session->header_out);
    free(session);
}

/* HTTP/1.1 has no flow-control windows, so this only resumes reading if it was paused. */
static void consumed(struct server_session *base, int32_t, size_t)
{
    if (base->is_full) {
        base->has_input = true;
        base->wake(base->owner);
    }
}

/* HTTP/1.1 has no ping, so TCP keepalive is used instead (protocol_detection.c). Trailers are not
 * supported, because few clients would read them. */
static const struct server_session_type http1 = {
    .receive = receive,
    .half_close = half_close,
    .gather = http1_server_gather,
    .is_finished = is_finished,
    .queued_bytes = queued_bytes,
    .begin_shutdown = begin_shutdown,
    .finish_shutdown = finish_shutdown,
    .free = free_session,
    .assign = assign,
    .answer = http1_server_answer,
    .resume = http1_server_resume,
    .consumed = consumed,
    .abort_response = http1_server_abort_response,
};

struct server_session *http1_server_session_new(struct call_registry *registry,
                                                void (*wake)(void *owner), void *owner)
{
    struct http1_server_session *session = memory_zalloc(sizeof *session);
    session->base = (struct server_session){.type = &http1,
                                            .registry = registry,
                                            .wake = wake,
                                            .owner = owner,
                                            .received_preface = true,
                                            .frees_buffers = true};
    llhttp_init(&session->parser, HTTP_REQUEST, &callbacks);
    session->parser.data = session;
    return &session->base;
}
