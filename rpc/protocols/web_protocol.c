/*
 * web_protocol.c - reads and writes the bodies of Connect and JSON calls. Messages are JSON or
 * protobuf. A body holds a single message, one message per line, or a series of envelopes. An
 * envelope is a message with a prefix of flags and length. Errors are written as Connect error
 * objects. web_convert.c converts the messages.
 */
#include "web_protocol.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <time.h>

#include "base/json_text.h"
#include "grpc_protocol.h"
#include "message_json.h"
#include "server/call_ending.h"
#include "server/server_stream.h"
#include "web_convert.h"

const struct web_form web_plain = {
    .type = "application/json", .is_json = true, .framing = WEB_SINGLE_MESSAGE};
/* The form of REST-style routes. json/message_json.h defines "common JSON". */
const struct web_form web_common = {.type = "application/json",
                                    .is_json = true,
                                    .framing = WEB_SINGLE_MESSAGE,
                                    .is_common_json = true};
const struct web_form web_plain_stream = {
    .type = "application/x-ndjson", .is_json = true, .framing = WEB_LINES};
const struct web_form web_connect_json = {
    .type = "application/json", .is_json = true, .is_connect = true, .framing = WEB_SINGLE_MESSAGE};
const struct web_form web_connect_proto = {
    .type = "application/proto", .is_connect = true, .framing = WEB_SINGLE_MESSAGE};
const struct web_form web_connect_json_stream = {.type = "application/connect+json",
                                                 .is_json = true,
                                                 .is_connect = true,
                                                 .framing = WEB_ENVELOPES};
const struct web_form web_connect_proto_stream = {
    .type = "application/connect+proto", .is_connect = true, .framing = WEB_ENVELOPES};

#define FLAG_END 2 /* envelope flag for the end of the stream */

/* ---- the request ---- */

static bool read_body(struct rpc_call *call, struct bytes data, struct call_refusal *why)
{
    size_t limit = call->registry->limits.message_bytes;
    if (call->headers.is_get) {
        return true; /* the message is in the query, so ignore the body */
    }
    if (call->form->framing == WEB_ENVELOPES) {
        bool taken = grpc_take_message(call, data, why);
        why->field = NULL; /* drop the gRPC-specific header */
        return taken;
    }
    if (data.len > limit || call->message.body.len > limit - data.len) {
        call_refuse(why, RPC_RESOURCE_EXHAUSTED, "the request exceeds the limit of %zu bytes",
                    limit);
        why->http_status = web_too_large_status(call);
        rpc_call_set_not_overload(call);
        return false;
    }
    if (!call_charge_request(call, data.len)) {
        return call_refuse(why, RPC_RESOURCE_EXHAUSTED, CALL_BYTES_EXHAUSTED);
    }
    buffer_append_bytes(&call->message.body, data);
    return true;
}

static enum call_step complete(struct rpc_call *call, struct call_refusal *why)
{
    if (call->form->framing == WEB_ENVELOPES && !grpc_check_message(call, why)) {
        return CALL_STEP_FAILED;
    }
    return call->headers.is_get || call->form->is_json ? web_convert_request(call, why)
                                                       : CALL_STEP_DONE;
}

/* ---- response headers ---- */

/* Returns the value of the Date header, which is cached until the next full second. The modulo
 * operations only show the compiler that the text fits. */
static const char *date_of(struct call_registry *registry)
{
    static const char days[][4] = {"Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"};
    static const char months[][4] = {"Jan", "Feb", "Mar", "Apr", "May", "Jun",
                                     "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"};
    if (registry->now_ms >= registry->date_until_ms) {
        struct timespec now;
        struct tm utc;
        clock_gettime(CLOCK_REALTIME, &now);
        gmtime_r(&now.tv_sec, &utc);
        snprintf(registry->date, sizeof registry->date, "%s, %02u %s %04u %02u:%02u:%02u GMT",
                 days[utc.tm_wday], (unsigned)utc.tm_mday % 100, months[utc.tm_mon],
                 (unsigned)(utc.tm_year + 1900) % 10000, (unsigned)utc.tm_hour % 100,
                 (unsigned)utc.tm_min % 100, (unsigned)utc.tm_sec % 100);
        registry->date_until_ms = registry->now_ms + 1000 - (uint64_t)(now.tv_nsec / 1000000);
    }
    return registry->date;
}

void web_add_standard_headers(struct answer_fields *head, struct call_registry *registry)
{
    ANSWER_ADD(head, "date", bytes_of_string(date_of(registry)));
    ANSWER_ADD_LITERAL(head, "x-content-type-options", "nosniff");
    ANSWER_ADD_LITERAL(head, "cross-origin-resource-policy", "same-origin");
}

void web_add_challenge(struct answer_fields *head)
{
    if (head->http_status == 401) {
        ANSWER_ADD_LITERAL(head, "www-authenticate", "Bearer");
    }
}

void web_add_length(struct answer_fields *head, size_t bytes)
{
    int len = snprintf(head->length, sizeof head->length, "%zu", bytes);
    ANSWER_ADD(head, "content-length", bytes_of(head->length, (size_t)len));
}

static void fill_head(struct answer_fields *head, struct call_registry *registry, int http_status,
                      const char *type, const struct header_list *metadata)
{
    answer_begin(head, http_status, metadata);
    ANSWER_ADD(head, "content-type", bytes_of_string(type));
    ANSWER_ADD_LITERAL(head, "cache-control", "no-store");
    web_add_standard_headers(head, registry);
}

/* ---- successful responses ---- */

/* The name prefix of a trailer that is sent as a header. */
#define TRAILER "trailer-"

static int http_status_of(const struct rpc_call *call)
{
    const struct rpc_method *method = &call->target->method;
    if (call->form->is_connect) {
        return 200;
    }
    if (call->http_status != 0) {
        return call->http_status;
    }
    return method->http_status != NULL ? method->http_status(buffer_bytes(&call->reply)) : 200;
}

static enum call_step encode_reply(struct rpc_call *call, struct error *error)
{
    call->http_status = http_status_of(call);
    enum call_step step = call->form->is_json ? web_convert_reply(call, error) : CALL_STEP_DONE;
    if (step == CALL_STEP_DONE) {
        web_end_reply(call);
    }
    return step;
}

/* Returns the reply's remaining lifetime in a cache, rounded down. The registry's time is not used,
 * because it may not have advanced while a slow handler ran. */
static uint64_t cache_seconds(const struct rpc_call *call)
{
    if (!call->headers.is_get || call->stream != NULL || call->cache_until_ms == 0) {
        return 0;
    }
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    uint64_t now_ms = (uint64_t)now.tv_sec * 1000 + (uint64_t)now.tv_nsec / 1000000;
    return call->cache_until_ms > now_ms ? (call->cache_until_ms - now_ms) / 1000 : 0;
}

static void add_cache_control(const struct rpc_call *call, struct answer_fields *head)
{
    uint64_t seconds = cache_seconds(call);
    if (seconds == 0) {
        ANSWER_ADD_LITERAL(head, "cache-control", "no-store");
        return;
    }
    /* Without must-revalidate, a cache may serve an expired reply while the node is down. */
    snprintf(head->cache_control, sizeof head->cache_control,
             "%s, max-age=%" PRIu64 ", must-revalidate", call->is_public ? "public" : "private",
             seconds);
    ANSWER_ADD(head, "cache-control", bytes_of_string(head->cache_control));
    /* Another user of the same cache may be allowed to see other rows. */
    ANSWER_ADD_LITERAL(head, "vary", "authorization, cookie");
}

static void begin(const struct rpc_call *call, struct answer_fields *head)
{
    bool is_stream = call->stream != NULL;
    answer_begin(head, is_stream ? 200 : call->http_status, &call->reply_headers);
    ANSWER_ADD(head, "content-type", bytes_of_string(call->form->type));
    add_cache_control(call, head);
    web_add_standard_headers(head, call->registry);
    if (is_stream) {
        /* nginx would otherwise hold back the messages until its buffer is full. */
        ANSWER_ADD_LITERAL(head, "x-accel-buffering", "no");
    } else {
        web_add_length(head, call->prefix_bytes + call->reply.len);
    }
}

/* Fills in the prefix of the envelope that starts at offset `at` and ends at the end of `out`. */
static void write_prefix(struct buffer *out, size_t at, uint8_t flags)
{
    /* A Connect envelope has gRPC's prefix, with its own flags in the first byte. */
    grpc_prefix_write(out->data + at, out->len - at - GRPC_PREFIX_BYTES);
    out->data[at] = flags;
}

static bool append(const struct rpc_call *call, struct buffer *out, struct bytes message,
                   struct error *error)
{
    bool is_enveloped = call->form->framing == WEB_ENVELOPES;
    size_t at = out->len;
    if (is_enveloped) {
        buffer_reserve(out, GRPC_PREFIX_BYTES + message.len);
        out->len += GRPC_PREFIX_BYTES;
    }
    if (!call->form->is_json) {
        buffer_append_bytes(out, message);
    } else if (!message_to_json(call->target->method.output, message, out, error)) {
        out->len = at;
        return false;
    }
    if (is_enveloped) {
        write_prefix(out, at, 0);
    } else {
        buffer_append(out, "\n", 1);
    }
    return true;
}

/* ---- errors ---- */

static void append_error(const struct rpc_call *call, struct buffer *out, enum rpc_status status,
                         const char *status_message)
{
    /* Connect's codes are gRPC's names in lower case, except that "canceled" has one L. */
    const char *name = status == RPC_CANCELLED ? "CANCELED" : rpc_status_name(status);
    buffer_printf(out, "{\"code\":\"");
    for (const char *at = name; *at != '\0'; at++) {
        char lower = (char)tolower((unsigned char)*at);
        buffer_append(out, &lower, 1);
    }
    buffer_printf(out, "\",\"message\":");
    json_append_text(out, bytes_of_string(status_message));
    call_ending_append_details(call, out);
    buffer_append(out, "}", 1);
}

/*
 * Returns the HTTP status of an error. REST-style routes, which use the form web_common, map
 * FAILED_PRECONDITION to 409. Their clients expect that status for errors such as insufficient
 * stock.
 */
static int http_status_of_failure(const struct rpc_call *call, enum rpc_status status)
{
    return call->form->is_common_json && status == RPC_FAILED_PRECONDITION
               ? 409
               : rpc_status_http(status);
}

/* Appends the metadata as JSON members. Each name appears once, with an array of its values. */
static void append_metadata(struct buffer *out, const struct header_list *metadata)
{
    const char *comma = "";
    for (struct header_cursor at = {0}; header_list_next(metadata, &at);) {
        /* header_list_find returns the first value of a name, so a different pointer means that
         * this header repeats an earlier name. */
        if (header_list_find(metadata, (const char *)at.name.data) != (const char *)at.value.data) {
            continue; /* already written with the first value of this name */
        }
        buffer_printf(out, "%s", comma);
        json_append_text(out, at.name);
        const char *before_value = ":[";
        for (struct header_cursor other = {0}; header_list_next(metadata, &other);) {
            if (bytes_equal(other.name, at.name)) {
                buffer_printf(out, "%s", before_value);
                json_append_text(out, other.value);
                before_value = ",";
            }
        }
        buffer_printf(out, "]");
        comma = ",";
    }
}

/* Appends Connect's EndStreamResponse, in an envelope. */
static void append_end(const struct rpc_call *call, struct buffer *out, enum rpc_status status,
                       const char *status_message, const struct header_list *metadata)
{
    size_t at = out->len;
    const char *comma = "";
    /* The spaces are a placeholder for the prefix, which write_prefix fills in. */
    buffer_printf(out, "%*s{", GRPC_PREFIX_BYTES, "");
    if (status != RPC_OK) {
        buffer_printf(out, "\"error\":");
        append_error(call, out, status, status_message);
        comma = ",";
    }
    if (metadata != NULL && metadata->count != 0) {
        buffer_printf(out, "%s\"metadata\":{", comma);
        append_metadata(out, metadata);
        buffer_printf(out, "}");
    }
    buffer_printf(out, "}");
    write_prefix(out, at, FLAG_END);
}

void web_end_reply(struct rpc_call *call)
{
    if (call->form->framing == WEB_ENVELOPES) {
        grpc_prefix_write(call->prefix, call->reply.len);
        call->prefix_bytes = GRPC_PREFIX_BYTES;
        append_end(call, &call->reply, RPC_OK, "", call_trailers(call));
    } else if (call->ending != NULL) {
        call_ending_merge_headers(call, NULL, TRAILER, &call->reply_headers);
    }
}

static void append_final_status(const struct rpc_call *call, struct buffer *out)
{
    const struct server_stream *stream = call->stream;
    if (call->form->framing == WEB_ENVELOPES) {
        append_end(call, out, stream->status, stream->status_message, &call->reply_headers);
    } else if (stream->status != RPC_OK) {
        append_error(call, out, stream->status, stream->status_message);
        buffer_append(out, "\n", 1);
    }
}

/* Sends the error through a second rpc_call object, because the handler may still own `call`. */
static void fail(struct rpc_call *call, enum rpc_status status, int http_status,
                 const char *status_message, const struct header_list *metadata)
{
    struct call_registry *registry = call->registry;
    struct rpc_call *answer = call_take_over(call);
    struct buffer *body = &answer->reply;
    struct answer_fields head;
    struct header_list all = {0};
    if (answer->form->framing == WEB_ENVELOPES) {
        append_end(call, body, status, status_message, call_trailers(call));
        /* A Connect stream reports its error in the body, so the HTTP status is 200. */
        fill_head(&head, registry, 200, answer->form->type, metadata);
    } else {
        append_error(call, body, status, status_message);
        buffer_append(body, "\n", 1);
        if (call->ending != NULL) {
            call_ending_merge_headers(call, metadata, TRAILER, &all);
            metadata = &all;
        }
        fill_head(&head, registry,
                  http_status != 0 ? http_status : http_status_of_failure(answer, status),
                  "application/json", metadata);
    }
    if (registry->name != NULL) {
        ANSWER_ADD(&head, RPC_SERVER_MARK, bytes_of_string(registry->name));
    }
    web_add_challenge(&head);
    web_add_length(&head, body->len);
    call_send(answer, &head, buffer_bytes(body));
    header_list_free(&all);
}

const char *web_fill_call_limit_error(struct answer_fields *head, struct call_registry *registry)
{
    static const char body[] =
        "{\"code\":\"resource_exhausted\",\"message\":\"" CALLS_EXHAUSTED "\"}\n";
    fill_head(head, registry, rpc_status_http(RPC_RESOURCE_EXHAUSTED), "application/json", NULL);
    if (registry->name != NULL) {
        ANSWER_ADD(head, RPC_SERVER_MARK, bytes_of_string(registry->name));
    }
    web_add_length(head, sizeof body - 1);
    return body;
}

const struct call_protocol web_protocol = {
    .read_body = read_body,
    .complete = complete,
    .begin = begin,
    .encode_reply = encode_reply,
    .append = append,
    .append_final_status = append_final_status,
    .fail = fail,
};
