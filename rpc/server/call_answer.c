/*
 * call_answer.c - the handler's accessors for a call, and the path of a response from the handler
 * to the session. The session reads the response as flow control allows.
 *
 * A response is dropped if the client no longer waits for it. An oversized reply is replaced by an
 * error.
 */
#include <assert.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>

#include "base/limits.h"
#include "call_intake.h"
#include "protocols/web_protocol.h"
#include "server_stream.h"

/* ---- for sessions ---- */

/* Copies up to `length` bytes of a unary response: first the length prefix, then the body.
 * body_sent counts the bytes of both. */
static size_t read_body(struct rpc_call *call, uint8_t *out, size_t length)
{
    size_t prefix = call->prefix_bytes;
    size_t used = 0;
    if (call->body_sent < prefix) {
        size_t left = prefix - call->body_sent;
        used = left < length ? left : length;
        memcpy(out, call->prefix + call->body_sent, used);
        call->body_sent += used;
    }
    size_t left = call_body_left(call);
    if (call->body_sent >= prefix && left > 0 && used < length) {
        size_t part = left < length - used ? left : length - used;
        memcpy(out + used, call->body.data + (call->body_sent - prefix), part);
        call->body_sent += part;
        used += part;
    }
    assert(used <= call->session->reply_bytes);
    call->session->reply_bytes -= used;
    return used;
}

size_t call_answer_read(struct rpc_call *call, uint8_t *out, size_t length)
{
    size_t used =
        call->stream != NULL ? server_stream_read(call, out, length) : read_body(call, out, length);
    call->session->framed_bytes += used;
    return used;
}

size_t call_answer_available_bytes(const struct rpc_call *call)
{
    return call->stream != NULL ? server_stream_held_bytes(call->stream) : call_body_left(call);
}

bool call_answer_is_complete(struct rpc_call *call)
{
    return call->stream != NULL ? server_stream_check_ended(call) : call_body_left(call) == 0;
}

/* ---- for protocols ---- */

/* Charges the reply to the memory limit. If the reply does not fit, the result depends on the
 * client:
 * - The client keeps up with its replies. The reply is accepted over the limit, because the work
 *   is already done.
 * - The client has left earlier replies unread. The call ends, the session fails, and this
 *   function returns false. */
static bool charge_reply(struct rpc_call *call)
{
    struct server_session *session = call->session;
    if (call_charge(call, call->reply.len)) {
        return true;
    }
    if (session->has_unsent_replies) {
        call_end(call);
        server_session_fail(session,
                            "is not reading its replies while the server is over its memory limit");
        return false;
    }
    call->held_bytes += call->reply.len;
    call->registry->stats.call_bytes += call->reply.len;
    return true;
}

void call_send(struct rpc_call *call, const struct answer_fields *head, struct bytes body)
{
    struct server_session *session = call->session;
    assert(call->state == CALL_SENDING);
    call->body = body;
    session->reply_bytes += call_body_left(call);
    if (!charge_reply(call)) {
        return;
    }
    session->type->answer(session, call->stream_id, head, !call->headers.is_head);
    if (call->headers.is_head) {
        call_end(call);
    }
}

static void count_if_denied(const struct rpc_call *call, enum rpc_status status)
{
    const struct call_target *target = call->target;
    bool is_command = target != NULL && target->method.handler != NULL && !target->method.reads;
    struct denied_calls *denied =
        is_command ? &call->registry->denied_commands : &call->registry->denied_reads;
    if (status == RPC_UNAUTHENTICATED) {
        denied->unauthenticated++;
    } else if (status == RPC_PERMISSION_DENIED) {
        denied->permission_denied++;
    }
}

void call_answer_failure(struct rpc_call *call, enum rpc_status status, int http_status,
                         const char *status_message, const struct header_list *metadata)
{
    count_if_denied(call, status);
    if (!call->session->disconnected) {
        call->protocol->fail(call, status, http_status, status_message, metadata);
    }
}

/* ---- for handlers ---- */

const char *rpc_call_path(const struct rpc_call *call)
{
    return call->target->path;
}

size_t rpc_call_method(const struct rpc_call *call)
{
    return call->target->number;
}

const char *rpc_call_subject(const struct rpc_call *call)
{
    return call->session != NULL ? call->session->subject : NULL;
}

bool rpc_call_is_from_node(const struct rpc_call *call)
{
    const struct server_session *session = call->session;
    return session != NULL && session->tls != NULL && session->registry->is_node != NULL &&
           session->registry->is_node(session->registry->hook_context, session->tls);
}

/* Finds a cookie in a header value such as "a=1; b=2" (RFC 6265, section 4.2). */
static bool find_cookie(struct bytes cookies, struct bytes name, struct bytes *value)
{
    while (cookies.len > 0) {
        const uint8_t *end = memchr(cookies.data, ';', cookies.len);
        size_t len = end != NULL ? (size_t)(end - cookies.data) : cookies.len;
        struct bytes cookie = bytes_trim(bytes_of(cookies.data, len));
        if (bytes_begin_with(cookie, name) && cookie.len > name.len &&
            cookie.data[name.len] == '=') {
            *value = bytes_of(cookie.data + name.len + 1, cookie.len - name.len - 1);
            return true;
        }
        if (end != NULL) {
            len++; /* skip the semicolon */
        }
        cookies = bytes_of(cookies.data + len, cookies.len - len);
    }
    return false;
}

/* In HTTP/2, each cookie may arrive in a separate header (RFC 9113, section 8.2.3). */
struct bytes rpc_call_cookie(const struct rpc_call *call, const char *name)
{
    struct bytes value = {0};
    for (struct header_cursor at = {0}; header_list_next(&call->headers.list, &at);) {
        if (bytes_equal(at.name, BYTES_LITERAL("cookie")) &&
            find_cookie(at.value, bytes_of_string(name), &value)) {
            break;
        }
    }
    return value;
}

const char *rpc_call_origin(const struct rpc_call *call)
{
    return call->session != NULL ? call->session->origin : "";
}

bool rpc_call_uses_tls(const struct rpc_call *call)
{
    return call->session != NULL && call->session->uses_tls;
}

void rpc_call_set_account(struct rpc_call *call, void *account)
{
    call->account = account;
}

void *rpc_call_account(const struct rpc_call *call)
{
    return call->account;
}

void rpc_call_set_caller(struct rpc_call *call, void *caller)
{
    if (call->caller != NULL) {
        call->registry->release_caller(call->caller);
    }
    call->caller = caller;
}

void rpc_call_set_fallback_denial(struct rpc_call *call, const struct rpc_denial *denial)
{
    assert(call->state == CALL_RECEIVING && call->fallback_denial == NULL);
    call->fallback_denial = memory_copy(denial, sizeof *denial);
}

void *rpc_call_caller(const struct rpc_call *call)
{
    return call->caller;
}

const char *rpc_call_metadata(const struct rpc_call *call, const char *name)
{
    return header_list_find(&call->headers.list, name);
}

void *rpc_call_trace(const struct rpc_call *call)
{
    return call->trace;
}

void rpc_call_set_trace(struct rpc_call *call, void *trace)
{
    assert(call->state == CALL_HANDLED && call->trace == NULL && call->registry->tracing_enabled);
    call->trace = trace;
}

bool rpc_call_is_retry(const struct rpc_call *call)
{
    const char *attempts = rpc_call_metadata(call, RPC_PREVIOUS_ATTEMPTS);
    return attempts != NULL && strcmp(attempts, "0") != 0;
}

uint64_t rpc_call_deadline_ms(const struct rpc_call *call)
{
    return call->deadline_ms;
}

void rpc_call_set_cancelled(struct rpc_call *call,
                            void (*cancelled)(void *context, struct rpc_call *call), void *context)
{
    assert(call->state == CALL_HANDLED);
    call->cancelled = cancelled;
    call->cancelled_context = context;
}

void call_add_field(struct header_list *list, const char *name, const char *value)
{
    assert(name[0] != '\0' && list->count < LIMIT_REPLY_HEADERS);
    for (const char *at = name; *at != '\0'; at++) {
        assert((*at >= 'a' && *at <= 'z') || (*at >= '0' && *at <= '9') || *at == '-' ||
               *at == '_' || *at == '.');
    }
    for (const char *at = value; *at != '\0'; at++) {
        assert(*at >= 0x20 && *at <= 0x7e);
    }
    header_list_add(list, bytes_of_string(name), bytes_of_string(value));
}

void rpc_call_set_metadata(struct rpc_call *call, const char *name, const char *value)
{
    /* CALL_RECEIVING is allowed because the admission hooks set metadata before the handler
     * runs. */
    assert(call->state == CALL_HANDLED || call->state == CALL_RECEIVING);
    call_add_field(&call->reply_headers, name, value);
}

void rpc_call_allow_caching(struct rpc_call *call, uint64_t until_ms, bool is_public)
{
    assert(call->state == CALL_HANDLED);
    call->cache_until_ms = until_ms;
    call->is_public = is_public;
}

/* Retry-After is in whole seconds, so the delay is rounded up to at least 1 second. */
void rpc_call_set_retry_delay(struct rpc_call *call, uint64_t delay_ms)
{
    char text[24];
    if (call->protocol == &web_protocol) {
        uint64_t seconds = (delay_ms + 999) / 1000;
        snprintf(text, sizeof text, "%" PRIu64, seconds > 0 ? seconds : 1);
        rpc_call_set_metadata(call, "retry-after", text);
    } else if (delay_ms > 0) {
        snprintf(text, sizeof text, "%" PRIu64, delay_ms);
        rpc_call_set_metadata(call, RPC_RETRY_PUSHBACK, text);
    }
}

void rpc_call_set_not_overload(struct rpc_call *call)
{
    call->is_not_overload = true;
}

void rpc_call_set_http_status(struct rpc_call *call, int http_status)
{
    assert(call->state == CALL_HANDLED && http_status >= 200 && http_status < 600);
    call->http_status = http_status;
}

/* Sends call->reply, or drops it if the client no longer waits. */
static void reply(struct rpc_call *call)
{
    struct server_session *session = call->session;
    assert(call->state == CALL_HANDLED && call->stream == NULL);
    if (session == NULL || session->disconnected) {
        call_report_outcome(call, RPC_CANCELLED, bytes_of(NULL, 0));
        call_end(call);
        return;
    }
    if (call->reply.len > LIMIT_REPLY_BYTES) {
        size_t len = call->reply.len;
        rpc_call_fail(call, RPC_INTERNAL, "the reply is too large: %zu bytes (maximum: %u)", len,
                      LIMIT_REPLY_BYTES);
        return;
    }
    struct error error;
    call_report_outcome(call, RPC_OK, buffer_bytes(&call->reply));
    call->cancelled = NULL; /* the handler is done with the call */
    if (call->intake != NULL) {
        call_intake_close(call);
    }
    switch (call->protocol->encode_reply(call, &error)) {
    case CALL_STEP_DONE:
        call_finish_reply(call);
        return;
    case CALL_STEP_FAILED:
        rpc_call_fail(call, RPC_INTERNAL, "%s", error.text);
        return;
    case CALL_STEP_LATER:
        return;
    }
}

void call_finish_reply(struct rpc_call *call)
{
    if (!call->is_stream) {
        call->registry->stats.calls--;
    }
    deadline_queue_remove(&call->registry->deadlines, &call->deadline);
    call_set_state(call, CALL_SENDING);
    struct answer_fields head;
    call->protocol->begin(call, &head);
    call_send(call, &head, buffer_bytes(&call->reply));
}

void rpc_call_reply(struct rpc_call *call, struct bytes message)
{
    buffer_clear(&call->reply);
    if (call->session != NULL) {
        buffer_append_bytes(&call->reply, message);
    }
    reply(call);
}

void rpc_call_reply_take(struct rpc_call *call, struct buffer *message)
{
    buffer_free(&call->reply);
    call->reply = *message;
    *message = (struct buffer){0};
    reply(call);
}

/* Makes a status message valid UTF-8, and returns its length. Truncated text is shortened to a
 * character boundary. In invalid text, every non-ASCII byte becomes '?'. */
static size_t sanitize_message(char *text, size_t len, bool truncated)
{
    /* text[len] is the first byte that is cut off. If it is a UTF-8 continuation byte
     * (10xxxxxx), the cut splits a character, so move the cut back. */
    while (truncated && len > 0 && ((unsigned char)text[len] & 0xc0) == 0x80) {
        len--;
    }
    if (!bytes_is_utf8(bytes_of(text, len))) {
        for (size_t i = 0; i < len; i++) {
            if ((unsigned char)text[i] >= 0x80) {
                text[i] = '?';
            }
        }
    }
    text[len] = '\0';
    return len;
}

void rpc_call_fail(struct rpc_call *call, enum rpc_status status, const char *format, ...)
{
    assert(call->state == CALL_HANDLED && status != RPC_OK);
    if (call->session == NULL) {
        call_end(call);
        return;
    }
    if (status == RPC_RESOURCE_EXHAUSTED && !call->is_not_overload) {
        call->registry->stats.calls_overloaded++;
    }
    call_report_outcome(call, status, bytes_of(NULL, 0));
    /* One extra byte shows whether the limit splits a character, and one is for the NUL. */
    char text[LIMIT_STATUS_MESSAGE_BYTES + 2];
    va_list arguments;
    va_start(arguments, format);
    int len = vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    assert(len >= 0);
    bool truncated = len > LIMIT_STATUS_MESSAGE_BYTES;
    sanitize_message(text, truncated ? LIMIT_STATUS_MESSAGE_BYTES : (size_t)len, truncated);
    if (call->stream != NULL) {
        server_stream_end(call, status, text);
        return;
    }
    call_answer_failure(call, status, 0, text, &call->reply_headers);
    call_end(call);
}
