/*
 * log_calls.c - implements hf_read_log. The reply is unpacked into the returned object's arena, so
 * the data of the entries is not copied again.
 */
#include <stdlib.h>

#include "background.h"
#include "codec/decode_parts.h"
#include "codec/method.h"
#include "holdfast/v1/cluster.pb-c.h"

#define REPLY_ARENA_BYTES 512

static void fill_log(hf_log *log, struct arena *arena, const Holdfast__V1__ReadLogResponse *reply)
{
    hf_log_entry *entries = arena_zalloc_array(arena, reply->n_entries, sizeof(*entries));
    hf_registration *nodes = arena_zalloc_array(arena, reply->n_registrations, sizeof(*nodes));
    for (size_t i = 0; i < reply->n_entries; i++) {
        const Holdfast__V1__LogEntry *entry = reply->entries[i];
        entries[i] = (hf_log_entry){entry->term, entry->type, entry->time_ms, entry->data.data,
                                    entry->data.len};
    }
    for (size_t i = 0; i < reply->n_registrations; i++) {
        /* The reply has the incarnation, a node's random id, as hexadecimal text. */
        nodes[i] = (hf_registration){reply->registrations[i]->node_id,
                                     strtoull(reply->registrations[i]->incarnation, NULL, 16)};
    }
    hf_ancestor *ancestors = arena_zalloc_array(arena, reply->n_ancestors, sizeof(*ancestors));
    for (size_t i = 0; i < reply->n_ancestors; i++) {
        const Holdfast__V1__Ancestor *ancestor = reply->ancestors[i];
        ancestors[i] = (hf_ancestor){decode_text(arena, ancestor->cluster_id),
                                     ancestor->known_index, decode_timestamp_ms(ancestor->left_at)};
    }
    log->ancestor_count = reply->n_ancestors;
    log->ancestors = ancestors;
    log->cluster_id = decode_text(arena, reply->cluster_id);
    log->predecessor_cluster_id = decode_text(arena, reply->predecessor_cluster_id);
    log->node_id = reply->node_id;
    log->first_index = reply->first_index;
    log->applied_index = reply->applied_index;
    log->digest = decode_text(arena, reply->digest);
    log->ledger_time_ms = decode_timestamp_ms(reply->ledger_time);
    log->age_known = reply->age != NULL;
    log->age_ms = (uint64_t)decode_duration_ms(reply->age);
    log->previous_term = reply->previous_term;
    log->previous_checksum = reply->previous_checksum;
    log->entry_count = reply->n_entries;
    log->entries = entries;
    log->registration_count = reply->n_registrations;
    log->registrations = nodes;
}

static hf_verdict decode_log(void *object, struct bytes reply, uint32_t attempts,
                             struct error *error)
{
    hf_log *log = object;
    const Holdfast__V1__ReadLogResponse *message = decode_unpack_into(
        object_arena(object), &holdfast__v1__read_log_response__descriptor, reply, error);
    if (message == NULL) {
        return HF_VERDICT_UNSPECIFIED;
    }
    if (message->cluster_id[0] == '\0') {
        error_set(error, "the reply has no cluster id");
        return HF_VERDICT_UNSPECIFIED;
    }
    log->verdict = HF_OK;
    log->message = hf_verdict_text(HF_OK);
    log->attempts = attempts;
    fill_log(log, object_arena(object), message);
    return HF_OK;
}

static void fail_log(void *object, const struct reply_failure *failure)
{
    hf_log *log = object;
    log->verdict = failure->verdict;
    log->message = arena_copy_string(object_arena(object), failure->message);
    log->attempts = failure->attempts;
}

/* The positional members are size, is_read, decode and set_failure. */
static const struct reply_shape REPLY_LOG = {sizeof(hf_log), true, decode_log, fail_log,
                                             .marks_resent = false};

hf_verdict hf_read_log(hf_client *client, const char *endpoint, uint64_t from_index,
                       const hf_log_hold *hold, const hf_call_options *options, hf_log **out)
{
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_LOG, REPLY_ARENA_BYTES)) {
        struct buffer *encoded = &request.call->request;
        Holdfast__V1__ReadLogRequest message = HOLDFAST__V1__READ_LOG_REQUEST__INIT;
        message.from_index = from_index;
        message.reader_id = hold != NULL ? hold->reader_id : 0;
        message.retain_from_index = hold != NULL ? hold->from_index : 0;
        size_t size = protobuf_c_message_get_packed_size(&message.base);
        encoded->len += protobuf_c_message_pack(&message.base, buffer_reserve(encoded, size));
        request_pin_endpoint(&request, endpoint);
    }
    return request_wait(&request, METHOD_PATH(read_log), options, out);
}
