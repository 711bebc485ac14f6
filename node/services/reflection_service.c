/*
 * reflection_service.c - gRPC's server reflection: a stream of questions, and an answer to each, in
 * order (api/reflection.h). The next question is taken when the last one's answer has found room,
 * so a tool that does not read costs one answer.
 *
 * What can fail is a message that is no question: it ends the stream.
 */
#include "api/reflection.h"

#include <stdlib.h>

#include "handlers.h"

struct asker {
    const struct reflection *reflection;
    struct buffer answer; /* that found no room */
    bool has_end;         /* there are no more questions */
};

static void leave(struct asker *asker, struct rpc_call *call)
{
    buffer_free(&asker->answer);
    free(asker);
    rpc_call_end(call);
}

/* Sends the answer, and goes on; or waits for on_ready. */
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
    (void)message; /* none has come yet */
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
