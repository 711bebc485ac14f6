/*
 * http2_server_response.c - sends HTTP/2 responses: headers, body and trailers.
 *
 * nghttp2 pulls the body when the socket and the client's flow-control windows have space. The call
 * may have ended by then, so the callback always looks the call up by its stream id.
 */
#include <assert.h>
#include <stdio.h>

#include "base/limits.h"
#include "http2_server_state.h"
#include "protocols/grpc_protocol.h"
#include "protocols/web_protocol.h"
#include "server/server_stream.h"

/* ---- fields ---- */

struct field_list {
    /* Space for :status, the server's own fields, and the handler's headers and trailers. */
    nghttp2_nv fields[1 + ANSWER_MAX_FIELDS + 2 * LIMIT_REPLY_HEADERS];
    size_t count;
    char status[4];
};

static void add_status(struct field_list *out, int http_status)
{
    static const nghttp2_nv status_200 = HTTP2_STATIC_HEADER(":status", "200");
    if (http_status == 200) {
        out->fields[0] = status_200;
    } else {
        /* The modulo only shows the compiler that three digits are enough. */
        snprintf(out->status, sizeof out->status, "%u", (unsigned)http_status % 1000);
        out->fields[0] = http2_header_named(":status", bytes_of(out->status, 3));
    }
    out->count = 1;
}

static void fill(struct field_list *out, const struct answer_fields *from)
{
    out->count = 0;
    if (from->http_status != 0) {
        add_status(out, from->http_status);
    }
    for (size_t i = 0; i < from->count; i++) {
        const struct answer_field *field = &from->server_fields[i];
        out->fields[out->count++] = (nghttp2_nv){
            .name = (uint8_t *)field->name.data,
            .value = (uint8_t *)field->value.data,
            .namelen = field->name.len,
            .valuelen = field->value.len,
            .flags = field->is_literal
                         ? NGHTTP2_NV_FLAG_NO_COPY_NAME | NGHTTP2_NV_FLAG_NO_COPY_VALUE
                         : NGHTTP2_NV_FLAG_NO_COPY_NAME,
        };
    }
    if (from->metadata != NULL) {
        for (struct header_cursor at = {0}; header_list_next(from->metadata, &at);) {
            out->fields[out->count++] = http2_header(at.name, at.value);
        }
    }
}

/* ---- responses ---- */

static ssize_t read_answer(nghttp2_session *h2, int32_t stream_id, uint8_t *out, size_t length,
                           uint32_t *flags, nghttp2_data_source *, void *)
{
    /* Look the call up by stream id. A pointer in `source` could refer to a freed call. */
    struct rpc_call *call = nghttp2_session_get_stream_user_data(h2, stream_id);
    if (call == NULL) {
        return NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE;
    }
    size_t used = call_answer_read(call, out, length);
    if (call_answer_is_complete(call)) {
        *flags |= NGHTTP2_DATA_FLAG_EOF;
        if (call->protocol->send_trailers != NULL) {
            /* The body ends here, but the trailers will close the HTTP/2 stream. */
            *flags |= NGHTTP2_DATA_FLAG_NO_END_STREAM;
            call->protocol->send_trailers(call);
        }
    } else if (used == 0) {
        /* A streaming call has no data to send yet. nghttp2 stops asking until http2_server_resume
         * is called. */
        call->stream->deferred = true;
        return NGHTTP2_ERR_DEFERRED;
    }
    return (ssize_t)used;
}

/* Queues a response in nghttp2. `body` may be NULL. */
static void submit(struct http2_server_session *session, int32_t stream_id,
                   const struct answer_fields *head, const nghttp2_data_provider *body)
{
    struct field_list fields;
    fill(&fields, head);
    int result = nghttp2_submit_response(session->h2, stream_id, fields.fields, fields.count, body);
    assert(result == 0);
    session->base.wake(session->base.owner);
}

void http2_server_answer(struct server_session *session, int32_t stream_id,
                         const struct answer_fields *head, bool has_body)
{
    static const nghttp2_data_provider body = {.read_callback = read_answer};
    assert(!session->disconnected);
    submit(http2_server_of(session), stream_id, head, has_body ? &body : NULL);
}

void http2_server_resume(struct server_session *session, struct rpc_call *call)
{
    if (call->stream->deferred) {
        call->stream->deferred = false;
        int result = nghttp2_session_resume_data(http2_server_of(session)->h2, call->stream_id);
        assert(result == 0);
    }
    session->wake(session->owner);
}

/* Queues the trailers, which close the stream. nghttp2 sends them even if flow control still
 * blocks some of the body. */
void http2_server_send_trailers(struct server_session *session, int32_t stream_id,
                                const struct answer_fields *trailers)
{
    struct field_list fields;
    fill(&fields, trailers);
    int result = nghttp2_submit_trailer(http2_server_of(session)->h2, stream_id, fields.fields,
                                        fields.count);
    assert(result == 0);
}

void http2_server_abort_response(struct server_session *session, int32_t stream_id)
{
    int result = nghttp2_submit_rst_stream(http2_server_of(session)->h2, NGHTTP2_FLAG_NONE,
                                           stream_id, NGHTTP2_CANCEL);
    assert(result == 0);
    session->wake(session->owner);
}

/* ---- responses without a call ---- */

/* Supplies a static string as the body. source->ptr points to its unsent part. */
static ssize_t read_literal(nghttp2_session *, int32_t, uint8_t *out, size_t length,
                            uint32_t *flags, nghttp2_data_source *source, void *)
{
    size_t left = strlen(source->ptr);
    size_t part = left < length ? left : length;
    memcpy(out, source->ptr, part);
    source->ptr = (char *)source->ptr + part;
    if (part == left) {
        *flags |= NGHTTP2_DATA_FLAG_EOF;
    }
    return (ssize_t)part;
}

void http2_server_refuse_call(struct http2_server_session *session, int32_t stream_id)
{
    struct call_registry *registry = session->base.registry;
    struct answer_fields head;
    registry->stats.calls_refused++;
    registry->stats.calls_overloaded++;
    if (session->refused_is_grpc) {
        struct buffer storage = {0};
        grpc_fill_failure(&head, registry, RPC_RESOURCE_EXHAUSTED, CALLS_EXHAUSTED, NULL, &storage);
        submit(session, stream_id, &head, NULL);
        buffer_free(&storage);
        return;
    }
    const char *status_message = web_fill_call_limit_error(&head, registry);
    const nghttp2_data_provider body = {.source.ptr = (char *)(uintptr_t)status_message,
                                        .read_callback = read_literal};
    submit(session, stream_id, &head, session->refused_is_head ? NULL : &body);
}
