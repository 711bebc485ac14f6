/*
 * http1_server_response.c - writes HTTP/1.1 responses. A unary response has a Content-Length. A
 * stream uses chunked encoding, or in HTTP/1.0 ends when the connection closes (RFC 9112, sections
 * 6 and 7). A stream is always the last response on its connection. Pipelined requests would
 * otherwise wait unread in the socket, and the server could not read past them to notice a
 * disconnect.
 *
 * If the client stops reading, the stall timeout closes the connection. The response is left
 * unterminated, so that the client does not mistake it for a complete one.
 */
#include <assert.h>

#include "base/limits.h"
#include "http1_server_state.h"
#include "protocols/web_protocol.h"
#include "server/server_stream.h"

/* A chunk is framed by four hexadecimal length digits and two CRLFs. */
#define CHUNK_HEAD_BYTES  6
#define CHUNK_FRAME_BYTES (CHUNK_HEAD_BYTES + 2)
#define LARGEST_CHUNK     0xffff

/* ---- headers ---- */

/* Returns the reason phrase. Programs use only the status code, so "" is fine for other codes. */
static const char *reason_of(int http_status)
{
    switch (http_status) {
    case 200:
        return "OK";
    case 201:
        return "Created";
    case 304:
        return "Not Modified";
    case 400:
        return "Bad Request";
    case 401:
        return "Unauthorized";
    case 403:
        return "Forbidden";
    case 404:
        return "Not Found";
    case 405:
        return "Method Not Allowed";
    case 409:
        return "Conflict";
    case 410:
        return "Gone";
    case 413:
        return "Content Too Large";
    case 415:
        return "Unsupported Media Type";
    case 422:
        return "Unprocessable Content";
    case 429:
        return "Too Many Requests";
    case 431:
        return "Request Header Fields Too Large";
    case 500:
        return "Internal Server Error";
    case 501:
        return "Not Implemented";
    case 503:
        return "Service Unavailable";
    case 504:
        return "Gateway Timeout";
    case 505:
        return "HTTP Version Not Supported";
    default:
        return "";
    }
}

/* Copies `text` to `at`, and returns the end of the copy. */
static uint8_t *put(uint8_t *at, struct bytes text)
{
    if (text.len != 0) {
        memcpy(at, text.data, text.len);
    }
    return at + text.len;
}

static void append_field(struct buffer *out, struct bytes name, struct bytes value)
{
    /* The 4 extra bytes are ": " and CRLF. */
    uint8_t *at = buffer_reserve(out, name.len + value.len + 4);
    at = put(put(at, name), BYTES_LITERAL(": "));
    at = put(put(at, value), BYTES_LITERAL("\r\n"));
    out->len = (size_t)(at - out->data);
}

static void append_head(struct buffer *out, const struct answer_fields *head)
{
    buffer_printf(out, "HTTP/1.1 %d %s\r\n", head->http_status, reason_of(head->http_status));
    for (size_t i = 0; i < head->count; i++) {
        append_field(out, head->server_fields[i].name, head->server_fields[i].value);
    }
    if (head->metadata != NULL) {
        for (struct header_cursor at = {0}; header_list_next(head->metadata, &at);) {
            append_field(out, at.name, at.value);
        }
    }
}

void http1_server_answer(struct server_session *base, int32_t, const struct answer_fields *head,
                         bool has_body)
{
    struct http1_server_session *session = http1_server_of(base);
    bool is_stream = has_body && session->call->stream != NULL;
    bool keeps_receiving = session->call != NULL && session->call->intake != NULL;
    assert(!base->disconnected && session->answer == HTTP1_NO_ANSWER);
    if (!has_body) {
        session->answer = HTTP1_HEAD_ONLY;
    } else if (is_stream && !session->is_http10) {
        session->answer = HTTP1_CHUNKS;
    } else {
        session->answer = HTTP1_PLAIN;
    }
    /* If the response starts before the request body has fully arrived, the rest of the body is
     * discarded and the connection closes. A client stream (call->intake) is different: its body
     * keeps arriving during the response. */
    session->discards_input = !session->body_complete && !keeps_receiving;
    session->will_close =
        session->will_close || session->discards_input || !session->keeps_alive || is_stream;
    append_head(&session->header_out, head);
    if (session->answer == HTTP1_CHUNKS) {
        append_field(&session->header_out, BYTES_LITERAL("transfer-encoding"),
                     BYTES_LITERAL("chunked"));
    }
    if (session->will_close || session->is_http10) {
        append_field(&session->header_out, BYTES_LITERAL("connection"),
                     session->will_close ? BYTES_LITERAL("close") : BYTES_LITERAL("keep-alive"));
    }
    buffer_append(&session->header_out, "\r\n", 2);
    if (session->will_close && session->pending.len != 0) {
        /* Have the session process its buffered input, which discards the pipelined requests. */
        base->has_input = true;
    }
    base->wake(base->owner);
}

void http1_server_refuse_call(struct http1_server_session *session)
{
    struct call_registry *registry = session->base.registry;
    struct answer_fields head;
    const char *body = web_fill_call_limit_error(&head, registry);
    registry->stats.calls_refused++;
    registry->stats.calls_overloaded++;
    http1_server_answer(&session->base, 0, &head, false);
    if (session->parser.method != HTTP_HEAD) {
        buffer_append_bytes(&session->header_out, bytes_of_string(body));
    }
}

void http1_server_send_continue(struct http1_server_session *session)
{
    buffer_append_bytes(&session->header_out, BYTES_LITERAL("HTTP/1.1 100 Continue\r\n\r\n"));
    session->base.wake(session->base.owner);
}

void http1_server_resume(struct server_session *session, struct rpc_call *)
{
    session->wake(session->owner);
}

void http1_server_abort_response(struct server_session *session, int32_t)
{
    server_session_fail(session, "is not reading the stream that it requested");
}

/* ---- bodies ---- */

/* Appends up to `space` bytes of the response body, framed as a chunk if needed. Returns the number
 * of body bytes. */
static size_t append_body_part(struct http1_server_session *session, struct buffer *out,
                               size_t space)
{
    size_t ready = call_answer_available_bytes(session->call);
    bool is_chunk = session->answer == HTTP1_CHUNKS;
    size_t limit = is_chunk && space > LARGEST_CHUNK ? LARGEST_CHUNK : space;
    size_t chunk_head_bytes = is_chunk ? CHUNK_HEAD_BYTES : 0;
    if (ready < limit) {
        limit = ready;
    }
    uint8_t *at = buffer_reserve(out, limit + CHUNK_FRAME_BYTES);
    size_t len = call_answer_read(session->call, at + chunk_head_bytes, limit);
    if (is_chunk && len != 0) {
        /* The chunk's length as four hexadecimal digits, and CRLF. */
        static const char digits[] = "0123456789abcdef";
        const uint8_t head[CHUNK_HEAD_BYTES] = {(uint8_t)digits[len >> 12],
                                                (uint8_t)digits[len >> 8 & 15],
                                                (uint8_t)digits[len >> 4 & 15],
                                                (uint8_t)digits[len & 15],
                                                '\r',
                                                '\n'};
        (void)put(at, bytes_of(head, sizeof head));
        (void)put(at + chunk_head_bytes + len, BYTES_LITERAL("\r\n"));
        out->len += CHUNK_FRAME_BYTES;
    }
    out->len += len;
    return len;
}

/* Returns whether to keep an incomplete response open while it has no data to send. An idle stream
 * is ended if the client has half-closed the connection, because the server cannot tell whether
 * that client is still reading. The response stays open if any of these holds:
 * - The response is not a stream.
 * - The client has not half-closed the connection.
 * - The stream's task is queued, so the handler is about to resume.
 * - A client stream has fully arrived (the parser is paused), and the handler is still working
 *   through it. */
static bool should_keep_open(const struct http1_server_session *session)
{
    const struct rpc_call *call = session->call;
    return call->stream == NULL || !session->is_half_closed || call->stream->task.is_queued ||
           (call->intake != NULL && session->is_paused);
}

/* Appends the next part of the response, and finishes the request after the last part. Returns
 * false if there is nothing more to send for now. */
static bool write_next_part(struct http1_server_session *session, struct buffer *out,
                            size_t target_bytes)
{
    if (session->answer == HTTP1_NO_ANSWER) {
        return false;
    }
    if (session->answer != HTTP1_HEAD_ONLY) {
        size_t len = append_body_part(session, out, target_bytes - out->len);
        bool is_complete = call_answer_is_complete(session->call);
        if (!is_complete && (len != 0 || should_keep_open(session))) {
            return len != 0;
        }
        /* The response ends here. Only a complete one gets the terminating empty chunk. */
        if (is_complete && session->answer == HTTP1_CHUNKS) {
            buffer_append_bytes(out, BYTES_LITERAL("0\r\n\r\n"));
        }
        /* The session is done with the call, whether or not the response is complete. */
        call_abandon(session->call);
    }
    http1_server_next_request(session);
    return false;
}

bool http1_server_gather(struct server_session *base, struct buffer *out, size_t target_bytes,
                         struct error *error)
{
    struct http1_server_session *session = http1_server_of(base);
    assert(!base->disconnected);
    buffer_append_bytes(out, buffer_bytes(&session->header_out));
    buffer_free(&session->header_out);
    while (!base->failed && out->len < target_bytes) {
        if (!write_next_part(session, out, target_bytes)) {
            break;
        }
    }
    return base->failed ? error_set(error, "%s", base->fault) : true;
}
