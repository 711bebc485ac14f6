/*
 * cluster.c - the public calls that change the cluster's membership, leader, ledger version or
 * ledger time. Like commands, they go to the leader. If the leader is not known, they go to another
 * node, whose reply names the leader.
 *
 * A membership change is safe to retry after an unknown outcome, because the node replies with
 * `unchanged` if the change is already done. A leadership transfer without a target is not retried,
 * because a second attempt would transfer leadership again.
 */
#include <assert.h>

#include "background.h"
#include "codec/method.h"
#include "holdfast/v1/cluster.pb-c.h"

#define REPLY_ARENA_BYTES 1024

static void pack(struct request *request, const ProtobufCMessage *message)
{
    struct buffer *out = &request->call->request;
    size_t size = protobuf_c_message_get_packed_size(message);
    uint8_t *end = buffer_reserve(out, size);
    size_t packed = protobuf_c_message_pack(message, end);
    assert(packed == size);
    out->len += packed;
}

hf_verdict hf_add_server(hf_client *client, uint64_t node_id, const char *peer_address,
                         const hf_call_options *options, hf_membership **out)
{
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_MEMBERSHIP, REPLY_ARENA_BYTES)) {
        if (peer_address == NULL) {
            request_check(&request, error_set(&request.error, "peer_address is NULL"));
        } else {
            Holdfast__V1__AddServerRequest message = HOLDFAST__V1__ADD_SERVER_REQUEST__INIT;
            message.node_id = node_id;
            /* protobuf-c's strings are not const; packing does not change them */
            message.peer_address = (char *)(uintptr_t)peer_address;
            pack(&request, &message.base);
        }
    }
    return request_wait(&request, METHOD_PATH(add_server), options, out);
}

hf_verdict hf_promote_server(hf_client *client, uint64_t node_id, const hf_call_options *options,
                             hf_membership **out)
{
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_MEMBERSHIP, REPLY_ARENA_BYTES)) {
        Holdfast__V1__PromoteServerRequest message = HOLDFAST__V1__PROMOTE_SERVER_REQUEST__INIT;
        message.node_id = node_id;
        pack(&request, &message.base);
    }
    return request_wait(&request, METHOD_PATH(promote_server), options, out);
}

hf_verdict hf_remove_server(hf_client *client, uint64_t node_id, const hf_call_options *options,
                            hf_membership **out)
{
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_MEMBERSHIP, REPLY_ARENA_BYTES)) {
        Holdfast__V1__RemoveServerRequest message = HOLDFAST__V1__REMOVE_SERVER_REQUEST__INIT;
        message.node_id = node_id;
        pack(&request, &message.base);
    }
    return request_wait(&request, METHOD_PATH(remove_server), options, out);
}

hf_verdict hf_transfer_leadership(hf_client *client, uint64_t node_id,
                                  const hf_call_options *options, hf_leadership **out)
{
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_LEADERSHIP, REPLY_ARENA_BYTES)) {
        Holdfast__V1__TransferLeadershipRequest message =
            HOLDFAST__V1__TRANSFER_LEADERSHIP_REQUEST__INIT;
        message.node_id = node_id;
        pack(&request, &message.base);
        /* Node id 0 lets the leader choose the target. A retry would transfer leadership again. */
        request.call->at_most_once = node_id == 0;
    }
    return request_wait(&request, METHOD_PATH(transfer_leadership), options, out);
}

hf_verdict hf_raise_ledger_version(hf_client *client, uint32_t to, const hf_call_options *options,
                                   hf_upgrade **out)
{
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_UPGRADE, REPLY_ARENA_BYTES)) {
        Holdfast__V1__RaiseLedgerVersionRequest message =
            HOLDFAST__V1__RAISE_LEDGER_VERSION_REQUEST__INIT;
        message.to = to;
        pack(&request, &message.base);
    }
    return request_wait(&request, METHOD_PATH(raise_ledger_version), options, out);
}

hf_verdict hf_confirm_time(hf_client *client, int64_t expected_time_ms,
                           const hf_call_options *options, hf_time_confirmation **out)
{
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_TIME_CONFIRMATION,
                      REPLY_ARENA_BYTES)) {
        Holdfast__V1__ConfirmTimeRequest message = HOLDFAST__V1__CONFIRM_TIME_REQUEST__INIT;
        Google__Protobuf__Timestamp expected = GOOGLE__PROTOBUF__TIMESTAMP__INIT;
        expected.seconds = expected_time_ms / 1000;
        expected.nanos = (int32_t)(expected_time_ms % 1000) * 1000000;
        message.expected_time = expected_time_ms != 0 ? &expected : NULL;
        pack(&request, &message.base);
    }
    return request_wait(&request, METHOD_PATH(confirm_time), options, out);
}
