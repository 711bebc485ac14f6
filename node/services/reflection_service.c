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

struct asker {
    const struct reflection *reflection;
    struct buffer answer; /* the response that is waiting for buffer space */
    bool has_end;         /* the client has sent its last request */
};

static void leave(struct asker *asker, struct rpc_call *call)
{
    buffer_free(&asker->answer);
    free(asker);
    rpc_call_end(call);
}

/* Sends the pending response, and then asks for the next request or ends the stream. If the send
 * buffer is full, on_ready tries again later. */
static void send_answer(struct asker *asker, struct rpc_call *call)
{
    if (!rpc_call_send(call, buffer_bytes(&asker->answer))) {
        return;
    }
    buffer_free(&asker->answer);
    if (asker->has_end) {
        leave(asker, call);
    } else {
        rpc_call_want(call, 1);
    }
}

static void on_ready(void *context, struct rpc_call *call)
{
    struct asker *asker = context;
    if (asker->answer.len != 0) {
        send_answer(asker, call);
    }
}

static void on_question(void *context, struct rpc_call *call, struct bytes message)
{
    struct asker *asker = context;
    struct error error;
    if (reflection_answer(asker->reflection, message, &asker->answer, &error)) {
        send_answer(asker, call);
        return;
    }
    buffer_free(&asker->answer);
    free(asker);
    rpc_call_fail(call, RPC_INVALID_ARGUMENT, "%s", error.text);
}

static void on_end(void *context, struct rpc_call *call)
{
    struct asker *asker = context;
    asker->has_end = true;
    if (asker->answer.len == 0) {
        leave(asker, call);
    }
}

static void on_cancelled(void *context, struct rpc_call *call)
{
    leave(context, call);
}

void reflection_service_begin(void *context, struct rpc_call *call, struct bytes message)
{
    (void)message; /* the requests arrive through on_question */
    struct asker *asker = memory_zalloc(sizeof *asker);
    if (!rpc_call_stream(call, on_ready, asker)) {
        free(asker);
        return;
    }
    asker->reflection = context;
    rpc_call_set_cancelled(call, on_cancelled, asker);
    rpc_call_receive(call, on_question, on_end, asker);
    rpc_call_want(call, 1);
}
