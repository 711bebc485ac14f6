/*
 * enrollment_calls.c - the public calls for enrollment, which gives a node without data its cluster
 * id and node id. Each call goes to one node and is safe to repeat.
 */
#include "background.h"
#include "codec/decode_parts.h"
#include "codec/method.h"
#include "holdfast/v1/cluster.pb-c.h"

#define REPLY_ARENA_BYTES 1024

static void fill_enrollment(hf_enrollment *enrollment, struct arena *arena,
                            const Holdfast__V1__EnrollmentResponse *reply)
{
    const char **join = arena_zalloc_array(arena, reply->n_join, sizeof(*join));
    for (size_t i = 0; i < reply->n_join; i++) {
        join[i] = decode_text(arena, reply->join[i]);
    }
    enrollment->state = (hf_enrollment_state)reply->state;
    enrollment->join_count = reply->n_join;
    enrollment->join = join;
    enrollment->peer_address = decode_text(arena, reply->peer_address);
    enrollment->cluster_id = decode_text(arena, reply->cluster_id);
    enrollment->node_id = reply->node_id;
    enrollment->founder = reply->founder;
    enrollment->replaces_node_id = reply->replaces_node_id;
    enrollment->standby = reply->standby;
    enrollment->next_node_id = reply->next_node_id;
}

static hf_verdict decode_enrollment(void *object, struct bytes reply, uint32_t attempts,
                                    struct error *error)
{
    hf_enrollment *enrollment = object;
    struct scratch scratch;
    const Holdfast__V1__EnrollmentResponse *message =
        decode_unpack(&scratch, &holdfast__v1__enrollment_response__descriptor, reply, error);
    bool good = message != NULL;
    if (good && (message->state < HOLDFAST__V1__ENROLLMENT_RESPONSE__STATE__EMPTY ||
                 message->state > HOLDFAST__V1__ENROLLMENT_RESPONSE__STATE__MEMBER)) {
        good = error_set(error, "the reply has an unknown enrollment state");
    }
    if (good) {
        enrollment->verdict = HF_OK;
        enrollment->message = hf_verdict_text(HF_OK);
        enrollment->attempts = attempts;
        fill_enrollment(enrollment, object_arena(object), message);
    }
    arena_free(&scratch.arena);
    return good ? HF_OK : HF_VERDICT_UNSPECIFIED;
}

static void fail_enrollment(void *object, const struct reply_failure *failure)
{
    hf_enrollment *enrollment = object;
    enrollment->verdict = failure->verdict;
    enrollment->message = arena_copy_string(object_arena(object), failure->message);
    enrollment->attempts = failure->attempts;
    enrollment->peer_address = "";
    enrollment->cluster_id = "";
}

/* A reply_shape describes how to build a call's result. These two differ only in their second
 * member, is_read, which is false for the calls that change the node. If such a call gets no reply,
 * the change may still have happened, so the call can end with HF_OUTCOME_UNKNOWN. */
static const struct reply_shape REPLY_ENROLLMENT = {sizeof(hf_enrollment), true, decode_enrollment,
                                                    fail_enrollment, .marks_resent = false};
static const struct reply_shape REPLY_ENROLLMENT_CHANGE = {
    sizeof(hf_enrollment), false, decode_enrollment, fail_enrollment, .marks_resent = false};

static bool encode(struct request *request, const ProtobufCMessage *message)
{
    struct buffer *out = &request->call->request;
    size_t size = protobuf_c_message_get_packed_size(message);
    if (size > LIMIT_MESSAGE_BYTES) {
        return error_set(&request->error, "the request is too large");
    }
    out->len += protobuf_c_message_pack(message, buffer_reserve(out, size));
    return true;
}

hf_verdict hf_get_enrollment(hf_client *client, const char *endpoint,
                             const hf_call_options *options, hf_enrollment **out)
{
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_ENROLLMENT, REPLY_ARENA_BYTES)) {
        request_pin_endpoint(&request, endpoint);
    }
    return request_wait(&request, METHOD_PATH(get_enrollment), options, out);
}

static bool encode_plan(struct request *request, const hf_enrollment_plan *plan)
{
    if (plan == NULL || plan->size < sizeof *plan) {
        return error_set(&request->error,
                         "plan is NULL, or was not initialized with HF_ENROLLMENT_PLAN");
    }
    for (size_t i = 0; i < plan->founder_count; i++) {
        if (plan->founders == NULL || plan->founders[i] == NULL) {
            return error_set(&request->error, "founder %zu is NULL", i + 1);
        }
    }
    Holdfast__V1__PrepareEnrollmentRequest message = HOLDFAST__V1__PREPARE_ENROLLMENT_REQUEST__INIT;
    /* protobuf-c's strings are not const; packing does not change them */
    if (plan->cluster_id != NULL) {
        message.cluster_id = (char *)(uintptr_t)plan->cluster_id;
    }
    message.node_id = plan->node_id;
    message.n_founders = plan->founder_count;
    message.founders = (char **)(uintptr_t)plan->founders;
    message.replaces_node_id = plan->replaces_node_id;
    message.standby = plan->standby;
    return encode(request, &message.base);
}

hf_verdict hf_prepare_enrollment(hf_client *client, const char *endpoint,
                                 const hf_enrollment_plan *plan, const hf_call_options *options,
                                 hf_enrollment **out)
{
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_ENROLLMENT_CHANGE,
                      REPLY_ARENA_BYTES)) {
        request_pin_endpoint(&request, endpoint);
        request_check(&request, encode_plan(&request, plan));
    }
    return request_wait(&request, METHOD_PATH(prepare_enrollment), options, out);
}

hf_verdict hf_commit_enrollment(hf_client *client, const char *endpoint, const char *cluster_id,
                                uint64_t node_id, const hf_call_options *options,
                                hf_enrollment **out)
{
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_ENROLLMENT_CHANGE,
                      REPLY_ARENA_BYTES)) {
        Holdfast__V1__CommitEnrollmentRequest message =
            HOLDFAST__V1__COMMIT_ENROLLMENT_REQUEST__INIT;
        message.cluster_id = (char *)(uintptr_t)cluster_id;
        message.node_id = node_id;
        request_pin_endpoint(&request, endpoint);
        bool encoded = cluster_id != NULL ? encode(&request, &message.base)
                                          : error_set(&request.error, "cluster_id is NULL");
        request_check(&request, encoded);
    }
    return request_wait(&request, METHOD_PATH(commit_enrollment), options, out);
}
