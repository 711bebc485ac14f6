/*
 * conformance_service.c - does what each request asks for: the headers, messages, pauses, failure
 * and trailers of its `response_definition`, and tells what it has seen of the request.
 *
 * It looks at the call's own headers, for the client wants to hear all of them.
 */
#include <assert.h>
#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>

#include "answer.h"
#include "conformance_types.h"
#include "protocols/web_protocol.h"
#include "server/call.h"
#include "services.h"
#include "wire.h"

#define PACKAGE   "connectrpc.conformance.v1."
#define SERVICE   "/" PACKAGE "ConformanceService/"
#define ANY_PLACE "type.googleapis.com/"

/* Fields of its messages. */
enum {
    REQUEST_DEFINITION = 1,
    REQUEST_FULL_DUPLEX = 2, /* of BidiStreamRequest alone */
    REPLY_PAYLOAD = 1,
    PAYLOAD_DATA = 1,
    PAYLOAD_INFO = 2,
    INFO_HEADERS = 1,
    INFO_TIMEOUT_MS = 2,
    INFO_REQUESTS = 3,
    INFO_QUERY = 4,
    HEADER_NAME = 1,
    HEADER_VALUE = 2,
    ERROR_CODE = 1,
    ERROR_MESSAGE = 2,
    ERROR_DETAILS = 3,
    ANY_TYPE = 1,
    ANY_VALUE = 2,
};

/* Where the parts of a response definition stand: in that of one message, and of many. */
struct definition_fields {
    uint32_t headers;
    uint32_t data;
    uint32_t error;
    uint32_t trailers;
    uint32_t pause_ms;
};
static const struct definition_fields of_one = {1, 2, 3, 4, 6};
static const struct definition_fields of_many = {1, 2, 4, 5, 3};

struct talk {
    struct answer *answer;
    struct rpc_call *call;
    const char *request_type; /* "UnaryRequest" */
    const struct definition_fields *fields;
    struct buffer first;   /* the first request, in which the definition stands */
    struct bytes data;     /* what is left of the definition, for the next answer */
    struct buffer heard;   /* requests since the last answer that told them, as Any */
    struct buffer spelled; /* the same as JSON has them (conformance_types.h) */
    size_t requests;
    size_t answers;
    bool is_duplex;
};

static void on_gone(void *context)
{
    struct talk *talk = context;
    buffer_free(&talk->first);
    buffer_free(&talk->heard);
    buffer_free(&talk->spelled);
    free(talk);
}

static struct bytes definition_of(const struct talk *talk)
{
    return part_of(buffer_bytes(&talk->first), REQUEST_DEFINITION);
}

/* ---- what the request was ---- */

static void put_header(struct buffer *out, const struct header_list *list, struct bytes name)
{
    size_t part = begin_part(out, INFO_HEADERS);
    put_bytes(out, HEADER_NAME, name);
    for (struct header_cursor at = {0}; header_list_next(list, &at);) {
        if (bytes_equal(at.name, name)) {
            put_bytes(out, HEADER_VALUE, at.value);
        }
    }
    wire_end_delimited(out, part);
}

/* Requests alone, or all of the request. */
static void put_info(struct buffer *out, const struct talk *talk, bool is_whole, bool is_spelled)
{
    const struct header_list *list = &talk->call->headers.list;
    for (struct header_cursor at = {0}; is_whole && header_list_next(list, &at);) {
        const char *name = (const char *)at.name.data;
        if (name[0] != ':' && header_list_find(list, name) == (const char *)at.value.data) {
            put_header(out, list, at.name);
        }
    }
    if (is_whole && talk->call->headers.timeout_ms != UINT64_MAX) {
        put_number(out, INFO_TIMEOUT_MS, talk->call->headers.timeout_ms);
    }
    buffer_append_bytes(out, buffer_bytes(is_spelled ? &talk->spelled : &talk->heard));
    if (is_whole && talk->call->headers.is_get) {
        put_bytes(out, INFO_QUERY, (struct bytes){NULL, 0});
    }
}

static void note_request(struct talk *talk, struct bytes message)
{
    struct buffer type = {0};
    buffer_printf(&type, ANY_PLACE PACKAGE "%s", talk->request_type);
    size_t part = begin_part(&talk->heard, INFO_REQUESTS);
    put_bytes(&talk->heard, ANY_TYPE, buffer_bytes(&type));
    put_bytes(&talk->heard, ANY_VALUE, message);
    wire_end_delimited(&talk->heard, part);
    part = begin_part(&talk->spelled, INFO_REQUESTS);
    buffer_append_bytes(&talk->spelled, message);
    put_bytes(&talk->spelled, SPELLED_TYPE_FIELD, buffer_bytes(&type));
    wire_end_delimited(&talk->spelled, part);
    buffer_free(&type);
    if (talk->requests++ == 0) {
        buffer_append_bytes(&talk->first, message);
    }
}

/* ---- what is answered ---- */

typedef void (*metadata_setter)(struct rpc_call *call, const char *name, const char *value);

static void set_values(struct rpc_call *call, struct bytes header, metadata_setter set)
{
    struct bytes text = part_of(header, HEADER_NAME);
    struct wire_record value;
    char name[200];
    char content[200];
    snprintf(name, sizeof name, "%.*s", (int)text.len, text.data);
    for (char *at = name; *at != '\0'; at++) {
        *at = (char)tolower((unsigned char)*at);
    }
    while (wire_take_record(&header, &value)) {
        if (value.id == HEADER_VALUE) {
            snprintf(content, sizeof content, "%.*s", (int)value.part.len, value.part.data);
            set(call, name, content);
        }
    }
}

static void set_fields(const struct talk *talk, uint32_t id, metadata_setter set)
{
    struct bytes definition = definition_of(talk);
    struct wire_record header;
    while (wire_take_record(&definition, &header)) {
        if (header.id == id) {
            set_values(talk->call, header.part, set);
        }
    }
}

static void set_metadata(const struct talk *talk)
{
    set_fields(talk, talk->fields->headers, rpc_call_set_metadata);
    set_fields(talk, talk->fields->trailers, rpc_call_set_trailer);
    answer_set_pause(talk->answer, number_of(definition_of(talk), talk->fields->pause_ms));
}

static void add_answer(struct talk *talk, struct bytes data)
{
    const struct web_form *form = talk->call->form;
    bool is_spelled = form != NULL && form->is_json;
    struct buffer reply = {0};
    size_t payload = begin_part(&reply, REPLY_PAYLOAD);
    put_bytes(&reply, PAYLOAD_DATA, data);
    if (talk->answers == 0 || talk->is_duplex) {
        size_t info = begin_part(&reply, PAYLOAD_INFO);
        put_info(&reply, talk, talk->answers == 0, is_spelled);
        wire_end_delimited(&reply, info);
    }
    wire_end_delimited(&reply, payload);
    talk->answers++;
    buffer_clear(&talk->heard);
    buffer_clear(&talk->spelled);
    answer_add(talk->answer, &reply);
}

/* False: the definition has no further data. */
static bool answer_next(struct talk *talk)
{
    struct wire_record record;
    while (wire_take_record(&talk->data, &record)) {
        if (record.id == talk->fields->data) {
            add_answer(talk, record.part);
            return true;
        }
    }
    return false;
}

static void add_detail(struct rpc_call *call, struct bytes any)
{
    struct bytes type = part_of(any, ANY_TYPE);
    size_t prefix = sizeof ANY_PLACE - 1;
    char name[200];
    assert(type.len > prefix);
    snprintf(name, sizeof name, "%.*s", (int)(type.len - prefix), type.data + prefix);
    rpc_call_add_detail(call, name, part_of(any, ANY_VALUE));
}

/* With the failure that is wanted, or without one. */
static void finish(struct talk *talk)
{
    struct wire_record error;
    struct wire_record detail;
    if (!find_field(definition_of(talk), talk->fields->error, &error)) {
        answer_finish(talk->answer, RPC_OK, "");
        return;
    }
    struct bytes words = part_of(error.part, ERROR_MESSAGE);
    struct bytes rest = error.part;
    char text[300];
    snprintf(text, sizeof text, "%.*s", (int)words.len, words.data);
    while (wire_take_record(&rest, &detail)) {
        if (detail.id == ERROR_DETAILS) {
            add_detail(talk->call, detail.part);
        }
    }
    if (talk->answers == 0) {
        struct buffer info = {0};
        put_info(&info, talk, true, false);
        rpc_call_add_detail(talk->call, PACKAGE "ConformancePayload.RequestInfo",
                            buffer_bytes(&info));
        buffer_free(&info);
    }
    answer_finish(talk->answer, rpc_status_of_number((long)number_of(error.part, ERROR_CODE)),
                  text);
}

/* ---- the methods ---- */

static struct talk *begin_talk(void *loop, struct rpc_call *call, const char *request_type,
                               const struct definition_fields *fields)
{
    struct talk *talk = memory_zalloc(sizeof *talk);
    talk->call = call;
    talk->request_type = request_type;
    talk->fields = fields;
    talk->answer = answer_open(loop, call, on_gone, talk);
    return talk;
}

/* The one answer to one request, or to many. */
static void answer_once(struct talk *talk)
{
    struct wire_record error;
    talk->data = definition_of(talk);
    set_metadata(talk);
    if (!find_field(definition_of(talk), talk->fields->error, &error) && !answer_next(talk)) {
        add_answer(talk, (struct bytes){NULL, 0});
    }
    finish(talk);
}

static void on_unary(void *context, struct rpc_call *call, struct bytes message)
{
    struct talk *talk = begin_talk(context, call, "UnaryRequest", &of_one);
    note_request(talk, message);
    answer_once(talk);
}

static void on_idempotent(void *context, struct rpc_call *call, struct bytes message)
{
    struct talk *talk = begin_talk(context, call, "IdempotentUnaryRequest", &of_one);
    note_request(talk, message);
    answer_once(talk);
}

/* The head leaves before the first pause, and also where a failure is all that follows: in gRPC its
 * fields would else stand among the trailers. */
static bool begin_answers(struct talk *talk)
{
    talk->data = definition_of(talk);
    set_metadata(talk);
    return answer_stream(talk->answer);
}

static void answer_rest(struct talk *talk)
{
    while (answer_next(talk)) {
    }
    finish(talk);
}

static void on_server_stream(void *context, struct rpc_call *call, struct bytes message)
{
    struct talk *talk = begin_talk(context, call, "ServerStreamRequest", &of_many);
    note_request(talk, message);
    if (begin_answers(talk)) {
        answer_rest(talk);
    }
}

static void on_part(void *context, struct rpc_call *call, struct bytes message)
{
    note_request(context, message);
    rpc_call_want(call, 1);
}

static void on_client_end(void *context, struct rpc_call *call)
{
    (void)call;
    answer_once(context);
}

static void on_client_stream(void *context, struct rpc_call *call, struct bytes message)
{
    (void)message;
    rpc_call_receive(call, on_part, on_client_end,
                     begin_talk(context, call, "ClientStreamRequest", &of_one));
    rpc_call_want(call, 1);
}

static void on_bidi_message(void *context, struct rpc_call *call, struct bytes message)
{
    struct talk *talk = context;
    note_request(talk, message);
    if (talk->requests == 1) {
        talk->is_duplex = number_of(message, REQUEST_FULL_DUPLEX) != 0;
        if (talk->is_duplex && !begin_answers(talk)) {
            return;
        }
    }
    if (talk->is_duplex && !answer_next(talk)) {
        answer_rest(talk); /* there are more requests than answers */
        return;
    }
    rpc_call_want(call, 1);
}

static void on_bidi_end(void *context, struct rpc_call *call)
{
    struct talk *talk = context;
    (void)call;
    bool has_begun = talk->is_duplex;
    talk->is_duplex = false; /* no answer tells a request any more */
    if (has_begun || begin_answers(talk)) {
        answer_rest(talk);
    }
}

static void on_bidi(void *context, struct rpc_call *call, struct bytes message)
{
    (void)message;
    rpc_call_receive(call, on_bidi_message, on_bidi_end,
                     begin_talk(context, call, "BidiStreamRequest", &of_many));
    rpc_call_want(call, 1);
}

struct service_table conformance_service(const char *types)
{
    static struct rpc_method methods[] = {
        {.path = SERVICE "Unary", .handler = on_unary},
        {.path = SERVICE "IdempotentUnary", .handler = on_idempotent, .reads = true},
        {.path = SERVICE "ServerStream", .handler = on_server_stream, .streams = true},
        {.path = SERVICE "ClientStream", .handler = on_client_stream, .client_streaming = true},
        {.path = SERVICE "BidiStream",
         .handler = on_bidi,
         .client_streaming = true,
         .streams = true},
    };
    size_t count = sizeof methods / sizeof methods[0];
    for (size_t i = 0; i < count && types != NULL; i++) {
        conformance_describe(types, methods[i].path + sizeof SERVICE - 1, &methods[i]);
    }
    return (struct service_table){methods, count};
}
