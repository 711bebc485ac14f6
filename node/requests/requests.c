/* requests.c - see requests.h. */
#include "requests.h"

#include "message_check.h"
#include "reply.h"

void *requests_decode(struct requests *requests, struct rpc_call *call,
                      const ProtobufCMessageDescriptor *descriptor, struct bytes message)
{
    struct error error;
    if (!message_check(descriptor, message, &error)) {
        rpc_call_fail(call, RPC_INVALID_ARGUMENT, "%s", error.text);
        return NULL;
    }
    arena_reset(&requests->arena);
    void *request = protobuf_c_message_unpack(descriptor, &requests->arena.allocator, message.len,
                                              message.data);
    if (request == NULL) {
        rpc_call_fail(call, RPC_INVALID_ARGUMENT, "%s is malformed", descriptor->short_name);
    }
    return request;
}

void requests_reply(struct rpc_call *call, const ProtobufCMessage *response)
{
    struct buffer out = {0};
    reply_pack(&out, response);
    rpc_call_reply_take(call, &out);
}

static void set_flag(void *flag, struct rpc_call *)
{
    *(bool *)flag = true;
}

void requests_flag_on_cancel(struct rpc_call *call, bool *cancelled)
{
    rpc_call_set_cancelled(call, set_flag, cancelled);
}
