/* health_call.c - calls a node's grpc.health.v1 service. */
#include "background.h"
#include "codec/method.h"
#include "codec/object_arena.h"
#include "read_call.h"

/* The encoding of HealthCheckRequest {service: "commands"}. */
#define COMMANDS_REQUEST BYTES_LITERAL("\012\010commands")

static hf_verdict decode_health(void *object, struct bytes reply, uint32_t attempts, struct error *)
{
    hf_health *health = object;
    bool is_serving = bytes_begin_with(reply, HEALTH_SERVING);
    health->verdict = is_serving ? HF_OK : HF_REFUSED;
    health->message = is_serving ? hf_verdict_text(HF_OK) : "the node does not accept commands";
    health->attempts = attempts;
    return health->verdict;
}

static void fail_health(void *object, const struct reply_failure *failure)
{
    hf_health *health = object;
    health->verdict = failure->verdict;
    health->message = arena_copy_string(object_arena(object), failure->message);
    health->attempts = failure->attempts;
}

static const struct reply_shape REPLY_HEALTH = {.size = sizeof(hf_health),
                                                .is_read = true,
                                                .decode = decode_health,
                                                .set_failure = fail_health};

int hf_submit_check_commands(hf_client *client, const hf_call_options *options,
                             hf_health_callback callback, void *user)
{
    struct request request;
    if (request_begin(&request, client, REQUEST_SUBMITS, &REPLY_HEALTH, READ_ARENA_BYTES)) {
        buffer_append_bytes(&request.call->request, COMMANDS_REQUEST);
    }
    return request_submit(&request, HEALTH_CHECK, options,
                          (struct program_callback){.on_health = callback, .user = user});
}
