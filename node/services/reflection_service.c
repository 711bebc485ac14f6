/*
 * reflection_service.c - the handler for gRPC server reflection (api/reflection.h). The client
 * streams requests, and receives one response to each, in order.
 *
 * The next request is read only after the previous response has been accepted for sending. A client
 * that does not read its responses therefore ties up only one extra response. A malformed request
 * ends the stream.
 */
#include "api/reflection.h"

#include <stdlib.h>

#include "handlers.h"

struct stream {
    const struct reflection *reflection;
    struct buffer answer; /* the response that is waiting for buffer space */
    bool is_input_closed; /* the client has sent its last request */
};

static void end_stream(struct stream *stream, struct rpc_call *call)
{
    buffer_free(&stream->answer);
    free(stream);
    rpc_call_end(call);
}

/* Sends the pending response, and then asks for the next request or ends the stream. If the send
 * buffer is full, on_ready tries again later. */
static void send_answer(struct stream *stream, struct rpc_call *call)
{
    if (!rpc_call_send(call, buffer_bytes(&stream->answer))) {
        return;
    }
    buffer_free(&stream->answer);
    if (stream->is_input_closed) {
        end_stream(stream, call);
    } else {
        rpc_call_want(call, 1);
    }
}

static void on_ready(void *context, struct rpc_call *call)
{
    struct stream *stream = context;
    if (stream->answer.len != 0) {
        send_answer(stream, call);
    }
}

static void on_request(void *context, struct rpc_call *call, struct bytes message)
{
    struct stream *stream = context;
    struct error error;
    if (reflection_answer(stream->reflection, message, &stream->answer, &error)) {
        send_answer(stream, call);
        return;
    }
    buffer_free(&stream->answer);
    free(stream);
    rpc_call_fail(call, RPC_INVALID_ARGUMENT, "%s", error.text);
}

static void on_end(void *context, struct rpc_call *call)
{
    struct stream *stream = context;
    stream->is_input_closed = true;
    if (stream->answer.len == 0) {
        end_stream(stream, call);
    }
}

static void on_cancelled(void *context, struct rpc_call *call)
{
    end_stream(context, call);
}

void reflection_service_begin(void *context, struct rpc_call *call, struct bytes message)
{
    (void)message; /* the requests arrive through on_request */
    struct stream *stream = memory_zalloc(sizeof *stream);
    if (!rpc_call_stream(call, on_ready, stream)) {
        free(stream);
        return;
    }
    stream->reflection = context;
    rpc_call_set_cancelled(call, on_cancelled, stream);
    rpc_call_receive(call, on_request, on_end, stream);
    rpc_call_want(call, 1);
}
