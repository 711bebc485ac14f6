/*
 * grpc_testing_service.c - as the gRPC project's "gRPC Interop Test Case Descriptions" have it:
 * payloads of the sizes that the client asks for, statuses and metadata that it wants back.
 */
#include <stdio.h>
#include <stdlib.h>

#include "answer.h"
#include "services.h"
#include "wire.h"

/* Fields of its messages; those of requests and responses that stream are others than of one. */
enum {
    PAYLOAD_BODY = 2,
    UNARY_SIZE = 2,
    UNARY_PAYLOAD = 3,
    STREAMED_PARAMETERS = 2,
    PARAMETER_SIZE = 1,
    PARAMETER_INTERVAL_US = 2,
    SENT_PAYLOAD = 1,
    REPLY_PAYLOAD = 1,
    REPLY_TOTAL = 1,
    WANTED_STATUS = 7,
    STATUS_CODE = 1,
    STATUS_MESSAGE = 2,
};

struct talk {
    struct answer *answer;
    uint64_t received_bytes;
};

static void echo_metadata(struct rpc_call *call)
{
    static const char initial[] = "x-grpc-test-echo-initial";
    static const char trailing[] = "x-grpc-test-echo-trailing-bin";
    const char *value = rpc_call_metadata(call, initial);
    if (value != NULL) {
        rpc_call_set_metadata(call, initial, value);
    }
    value = rpc_call_metadata(call, trailing);
    if (value != NULL) {
        rpc_call_set_trailer(call, trailing, value);
    }
}

static void put_payload(struct buffer *out, uint64_t size)
{
    size_t payload = begin_part(out, REPLY_PAYLOAD);
    size_t body = begin_part(out, PAYLOAD_BODY);
    memset(buffer_reserve(out, (size_t)size), 0, (size_t)size);
    out->len += (size_t)size;
    wire_end_delimited(out, body);
    wire_end_delimited(out, payload);
}

/* False: none is asked for. */
static bool take_status(struct bytes request, enum rpc_status *status, char words[100])
{
    struct wire_record wanted;
    if (!find_field(request, WANTED_STATUS, &wanted)) {
        return false;
    }
    struct bytes text = part_of(wanted.part, STATUS_MESSAGE);
    *status = rpc_status_of_number((long)number_of(wanted.part, STATUS_CODE));
    snprintf(words, 100, "%.*s", (int)text.len, (const char *)text.data);
    return true;
}

/* ---- one message ---- */

static void on_empty(void *context, struct rpc_call *call, struct bytes message)
{
    (void)context;
    (void)message;
    rpc_call_reply(call, BYTES_LITERAL(""));
}

static void on_unary(void *context, struct rpc_call *call, struct bytes message)
{
    enum rpc_status status;
    char words[100];
    (void)context;
    echo_metadata(call);
    if (take_status(message, &status, words)) {
        rpc_call_fail(call, status, "%s", words);
        return;
    }
    struct buffer reply = {0};
    put_payload(&reply, number_of(message, UNARY_SIZE));
    rpc_call_reply_take(call, &reply);
}

/* ---- many ---- */

static void on_gone(void *context)
{
    free(context);
}

static struct talk *begin_talk(void *loop, struct rpc_call *call)
{
    struct talk *talk = memory_zalloc(sizeof *talk);
    echo_metadata(call);
    talk->answer = answer_open(loop, call, on_gone, talk);
    return talk;
}

/* Each payload that the request wants. False: it wants a failure, and has it. */
static bool answer_request(struct talk *talk, struct bytes request)
{
    struct wire_record record;
    enum rpc_status status;
    char words[100];
    if (take_status(request, &status, words)) {
        answer_finish(talk->answer, status, words);
        return false;
    }
    while (wire_take_record(&request, &record)) {
        if (record.id == STREAMED_PARAMETERS) {
            struct buffer reply = {0};
            answer_set_pause(talk->answer, number_of(record.part, PARAMETER_INTERVAL_US) / 1000);
            put_payload(&reply, number_of(record.part, PARAMETER_SIZE));
            answer_add(talk->answer, &reply);
        }
    }
    return true;
}

static void on_streaming_output(void *context, struct rpc_call *call, struct bytes message)
{
    struct talk *talk = begin_talk(context, call);
    if (answer_stream(talk->answer) && answer_request(talk, message)) {
        answer_finish(talk->answer, RPC_OK, "");
    }
}

static void on_input(void *context, struct rpc_call *call, struct bytes message)
{
    struct talk *talk = context;
    talk->received_bytes += part_of(part_of(message, SENT_PAYLOAD), PAYLOAD_BODY).len;
    rpc_call_want(call, 1);
}

static void on_input_end(void *context, struct rpc_call *call)
{
    struct talk *talk = context;
    struct buffer reply = {0};
    (void)call;
    /* Only cancel_after_begin sends nothing. Its client ends the stream right after it cancels the
     * call, and fails if a reply arrives before it has processed its own cancellation. */
    if (talk->received_bytes == 0) {
        return;
    }
    put_number(&reply, REPLY_TOTAL, talk->received_bytes);
    answer_add(talk->answer, &reply);
    answer_finish(talk->answer, RPC_OK, "");
}

static void on_streaming_input(void *context, struct rpc_call *call, struct bytes message)
{
    (void)message;
    rpc_call_receive(call, on_input, on_input_end, begin_talk(context, call));
    rpc_call_want(call, 1);
}

static void on_duplex_request(void *context, struct rpc_call *call, struct bytes message)
{
    if (answer_request(context, message)) {
        rpc_call_want(call, 1);
    }
}

static void on_duplex_end(void *context, struct rpc_call *call)
{
    struct talk *talk = context;
    (void)call;
    answer_finish(talk->answer, RPC_OK, "");
}

static void on_duplex(void *context, struct rpc_call *call, struct bytes message)
{
    struct talk *talk = begin_talk(context, call);
    (void)message;
    if (answer_stream(talk->answer)) {
        rpc_call_receive(call, on_duplex_request, on_duplex_end, talk);
        rpc_call_want(call, 1);
    }
}

struct service_table grpc_testing_service(void)
{
#define METHOD(name, function, ...)                                                                \
    {                                                                                              \
        "/grpc.testing.TestService/" name, function, __VA_ARGS__                                   \
    }
    static const struct rpc_method methods[] = {
        METHOD("EmptyCall", on_empty, .reads = true),
        METHOD("UnaryCall", on_unary, .reads = true),
        METHOD("StreamingOutputCall", on_streaming_output, .streams = true),
        METHOD("StreamingInputCall", on_streaming_input, .client_streaming = true),
        METHOD("FullDuplexCall", on_duplex, .client_streaming = true, .streams = true),
    };
#undef METHOD
    return (struct service_table){methods, sizeof methods / sizeof methods[0]};
}
