/*
 * call_ending.c - stores and encodes the trailers and error details that end a call. Handlers must
 * keep both within the size limits.
 */
#include "call_ending.h"

#include <assert.h>
#include <stdlib.h>

#include "base/json_text.h"
#include "base/limits.h"
#include "base64.h"
#include "wire_fields.h"
#include "wire_write.h"

#define TYPE_PREFIX "type.googleapis.com/"

/* Field numbers of google.rpc.Status and google.protobuf.Any. */
enum { STATUS_CODE = 1, STATUS_MESSAGE = 2, STATUS_DETAILS = 3, ANY_TYPE = 1, ANY_VALUE = 2 };

static struct call_ending *ending_of(struct rpc_call *call)
{
    if (call->ending == NULL) {
        call->ending = memory_zalloc(sizeof *call->ending);
    }
    return call->ending;
}

void call_ending_free(struct call_ending *ending)
{
    if (ending != NULL) {
        header_list_free(&ending->trailers);
        buffer_free(&ending->details);
        free(ending);
    }
}

/* ---- for handlers ---- */

void rpc_call_set_trailer(struct rpc_call *call, const char *name, const char *value)
{
    if (call->stream != NULL) {
        /* The stream's headers have been sent, so any header that is added now goes out as a
         * trailer. */
        rpc_call_set_metadata(call, name, value);
        return;
    }
    assert(call->state == CALL_HANDLED);
    call_add_field(&ending_of(call)->trailers, name, value);
}

static void put_text(struct buffer *out, uint32_t id, struct bytes text)
{
    wire_put_tag(out, id, WIRE_BYTES);
    wire_put_varint(out, text.len);
    buffer_append_bytes(out, text);
}

void rpc_call_add_detail(struct rpc_call *call, const char *type, struct bytes message)
{
    struct buffer *details = &ending_of(call)->details;
    struct buffer url = {0};
    assert(call->state == CALL_HANDLED);
    buffer_printf(&url, TYPE_PREFIX "%s", type);
    wire_put_tag(details, STATUS_DETAILS, WIRE_BYTES);
    size_t value_offset = wire_begin_delimited(details);
    put_text(details, ANY_TYPE, buffer_bytes(&url));
    put_text(details, ANY_VALUE, message);
    wire_end_delimited(details, value_offset);
    assert(details->len <= LIMIT_STATUS_DETAILS_BYTES);
    buffer_free(&url);
}

/* ---- for protocols ---- */

void call_ending_merge_headers(const struct rpc_call *call, const struct header_list *metadata,
                               const char *prefix, struct header_list *out)
{
    const struct header_list *trailers = call_trailers(call);
    struct buffer name = {0};
    for (struct header_cursor at = {0}; metadata != NULL && header_list_next(metadata, &at);) {
        header_list_add(out, at.name, at.value);
    }
    for (struct header_cursor at = {0}; trailers != NULL && header_list_next(trailers, &at);) {
        buffer_clear(&name);
        buffer_printf(&name, "%s%s", prefix, (const char *)at.name.data);
        header_list_add(out, buffer_bytes(&name), at.value);
    }
    buffer_free(&name);
}

/* Appends base64 without padding, as both gRPC and Connect expect. */
static void append_base64(struct buffer *out, struct bytes data)
{
    base64_append(out, data);
    while (out->len > 0 && out->data[out->len - 1] == '=') {
        out->len--;
    }
}

void call_ending_append_status(const struct rpc_call *call, enum rpc_status status,
                               const char *status_message, struct buffer *out)
{
    if (call->ending == NULL || call->ending->details.len == 0) {
        return;
    }
    struct buffer message = {0};
    wire_put_tag(&message, STATUS_CODE, WIRE_VARINT);
    wire_put_varint(&message, status);
    put_text(&message, STATUS_MESSAGE, bytes_of_string(status_message));
    buffer_append_bytes(&message, buffer_bytes(&call->ending->details));
    append_base64(out, buffer_bytes(&message));
    buffer_free(&message);
}

void call_ending_append_details(const struct rpc_call *call, struct buffer *out)
{
    struct wire_record detail;
    struct wire_record type;
    struct wire_record value;
    if (call->ending == NULL || call->ending->details.len == 0) {
        return;
    }
    struct bytes details = buffer_bytes(&call->ending->details);
    const char *separator =
        ",\"details\":["; /* precedes the first detail; later ones get a comma */
    /* Each detail is an Any with two fields, in the order in which rpc_call_add_detail wrote them.
     */
    while (wire_take_record(&details, &detail) && wire_take_record(&detail.part, &type) &&
           wire_take_record(&detail.part, &value)) {
        size_t prefix = sizeof TYPE_PREFIX - 1;
        buffer_printf(out, "%s{\"type\":", separator);
        json_append_text(out, bytes_of(type.part.data + prefix, type.part.len - prefix));
        buffer_printf(out, ",\"value\":\"");
        append_base64(out, value.part);
        buffer_printf(out, "\"}");
        separator = ",";
    }
    buffer_printf(out, "]");
}
