/*
 * backup_calls.c - the public calls that back up a node's state, with their encoders and decoders.
 * Each call goes to a single node and is safe to retry.
 *
 * A reply is treated as malformed if a backup has no id or no files, or if a part of a file has no
 * data.
 */
#include <stdlib.h>

#include "background.h"
#include "codec/decode_parts.h"
#include "codec/method.h"
#include "holdfast/v1/cluster.pb-c.h"

#define REPLY_ARENA_BYTES 512

/* Packs `message` into the request. Fails if backup_id is NULL or the message is too large. The
 * caller must already have stored backup_id in `message`. A message that is too large is reported
 * as "backup_id is too long", because no other field has an unbounded size. */
static bool encode(struct request *request, const char *backup_id, const ProtobufCMessage *message)
{
    struct buffer *out = &request->call->request;
    size_t size = protobuf_c_message_get_packed_size(message);
    if (backup_id == NULL || size > LIMIT_MESSAGE_BYTES) {
        return error_set(&request->error, "backup_id is %s",
                         backup_id == NULL ? "NULL" : "too long");
    }
    out->len += protobuf_c_message_pack(message, buffer_reserve(out, size));
    return true;
}

/* ---- beginning a backup ---- */

static void fill_backup(hf_incremental_backup *incremental, struct arena *arena,
                        const Holdfast__V1__BeginBackupResponse *reply)
{
    hf_backup *backup = &incremental->backup;
    hf_file_identity *identities = arena_zalloc_array(arena, reply->n_files, sizeof(*identities));
    hf_backup_file *files = arena_zalloc_array(arena, reply->n_files, sizeof(*files));
    for (size_t i = 0; i < reply->n_files; i++) {
        files[i] =
            (hf_backup_file){decode_text(arena, reply->files[i]->name), reply->files[i]->size};
        /* An identity lets an incremental backup recognize a file that it has already copied. A
         * file that can still change has no identity, so its entry stays zeroed. */
        if (reply->files[i]->identity.len == sizeof identities[i].bytes) {
            memcpy(identities[i].bytes, reply->files[i]->identity.data, sizeof identities[i].bytes);
        }
    }
    incremental->identities = identities;
    incremental->max_reads = reply->max_reads;
    backup->backup_id = decode_text(arena, reply->backup_id);
    backup->node_id = reply->node_id;
    backup->cluster_id = decode_text(arena, reply->cluster_id);
    backup->log_index = reply->log_index;
    backup->taken_at_ms = decode_timestamp_ms(reply->taken_at);
    backup->file_count = reply->n_files;
    backup->files = files;
}

static hf_verdict decode_backup(void *object, struct bytes reply, uint32_t attempts,
                                struct error *error)
{
    hf_backup *backup = object;
    struct scratch scratch;
    const Holdfast__V1__BeginBackupResponse *message =
        decode_unpack(&scratch, &holdfast__v1__begin_backup_response__descriptor, reply, error);
    bool is_valid = message != NULL;
    if (is_valid && (message->backup_id[0] == '\0' || message->n_files == 0)) {
        is_valid = error_set(error, "the reply has no backup id");
    }
    if (is_valid) {
        backup->verdict = HF_OK;
        backup->message = hf_verdict_text(HF_OK);
        backup->attempts = attempts;
        fill_backup(object, object_arena(object), message);
    }
    arena_free(&scratch.arena);
    return is_valid ? HF_OK : HF_VERDICT_UNSPECIFIED;
}

static void fail_backup(void *object, const struct reply_failure *failure)
{
    hf_backup *backup = object;
    backup->verdict = failure->verdict;
    backup->message = arena_copy_string(object_arena(object), failure->message);
    backup->attempts = failure->attempts;
}

/* Beginning a backup is classed as a read because it has no lasting effect: the node discards an
 * unused backup. */
static const struct reply_shape REPLY_BACKUP = {.size = sizeof(hf_incremental_backup),
                                                .is_read = true,
                                                .decode = decode_backup,
                                                .set_failure = fail_backup,
                                                .marks_resent = false};

/* An hf_incremental_backup begins with an hf_backup, so `out` may point to either. */
static hf_verdict begin(hf_client *client, const char *endpoint, const hf_call_options *options,
                        void *out)
{
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_BACKUP, REPLY_ARENA_BYTES)) {
        request_pin_endpoint(&request, endpoint);
    }
    return request_wait(&request, METHOD_PATH(begin_backup), options, out);
}

hf_verdict hf_begin_backup(hf_client *client, const char *endpoint, const hf_call_options *options,
                           hf_backup **out)
{
    return begin(client, endpoint, options, (void *)out);
}

hf_verdict hf_begin_incremental_backup(hf_client *client, const char *endpoint,
                                       const hf_call_options *options, hf_incremental_backup **out)
{
    return begin(client, endpoint, options, (void *)out);
}

/* ---- reading and finishing a backup ---- */

static hf_verdict fill_part(hf_backup_part *part, const ProtobufCBinaryData *bytes,
                            uint32_t attempts, struct error *error)
{
    if (bytes->len == 0) {
        error_set(error, "the reply has no data");
        return HF_VERDICT_UNSPECIFIED;
    }
    void *data = arena_alloc(object_arena(part), bytes->len);
    memcpy(data, bytes->data, bytes->len);
    part->verdict = HF_OK;
    part->message = hf_verdict_text(HF_OK);
    part->attempts = attempts;
    part->data = data;
    part->size = bytes->len;
    return HF_OK;
}

static hf_verdict decode_part(void *object, struct bytes reply, uint32_t attempts,
                              struct error *error)
{
    struct scratch scratch;
    const Holdfast__V1__ReadBackupResponse *message =
        decode_unpack(&scratch, &holdfast__v1__read_backup_response__descriptor, reply, error);
    hf_verdict verdict = message != NULL ? fill_part(object, &message->data, attempts, error)
                                         : HF_VERDICT_UNSPECIFIED;
    arena_free(&scratch.arena);
    return verdict;
}

static hf_verdict decode_finish(void *object, struct bytes reply, uint32_t attempts,
                                struct error *error)
{
    struct scratch scratch;
    const Holdfast__V1__FinishBackupResponse *message =
        decode_unpack(&scratch, &holdfast__v1__finish_backup_response__descriptor, reply, error);
    hf_verdict verdict = message != NULL ? fill_part(object, &message->description, attempts, error)
                                         : HF_VERDICT_UNSPECIFIED;
    arena_free(&scratch.arena);
    return verdict;
}

/* Decodes a reply that carries no data. */
static hf_verdict decode_nothing(void *object, struct bytes, uint32_t attempts, struct error *)
{
    *(hf_backup_part *)object = (hf_backup_part){HF_OK, hf_verdict_text(HF_OK), attempts, NULL, 0};
    return HF_OK;
}

static void fail_part(void *object, const struct reply_failure *failure)
{
    hf_backup_part *part = object;
    part->verdict = failure->verdict;
    part->message = arena_copy_string(object_arena(object), failure->message);
    part->attempts = failure->attempts;
}

static const struct reply_shape REPLY_PART = {.size = sizeof(hf_backup_part),
                                              .is_read = true,
                                              .decode = decode_part,
                                              .set_failure = fail_part,
                                              .marks_resent = false};
static const struct reply_shape REPLY_NOTHING = {.size = sizeof(hf_backup_part),
                                                 .is_read = true,
                                                 .decode = decode_nothing,
                                                 .set_failure = fail_part,
                                                 .marks_resent = false};
static const struct reply_shape REPLY_FINISH = {.size = sizeof(hf_backup_part),
                                                .is_read = true,
                                                .decode = decode_finish,
                                                .set_failure = fail_part,
                                                .marks_resent = false};

static void prepare_read(struct request *request, const char *endpoint, const char *backup_id,
                         const hf_backup_range *range)
{
    if (range == nullptr) {
        request_check(request, error_set(&request->error, "range is NULL"));
        return;
    }
    Holdfast__V1__ReadBackupRequest message = HOLDFAST__V1__READ_BACKUP_REQUEST__INIT;
    message.backup_id = (char *)backup_id;
    message.file = range->file;
    message.offset = range->offset;
    message.max_bytes = range->max_bytes;
    request_check(request, encode(request, backup_id, &message.base));
    request_pin_endpoint(request, endpoint);
}

hf_verdict hf_read_backup(hf_client *client, const char *endpoint, const char *backup_id,
                          uint32_t file, uint64_t offset, const hf_call_options *options,
                          hf_backup_part **out)
{
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_PART, REPLY_ARENA_BYTES)) {
        prepare_read(&request, endpoint, backup_id,
                     &(hf_backup_range){.file = file, .offset = offset});
    }
    return request_wait(&request, METHOD_PATH(read_backup), options, out);
}

int hf_submit_read_backup(hf_client *client, const char *endpoint, const char *backup_id,
                          const hf_backup_range *range, const hf_call_options *options,
                          hf_backup_part_callback callback, void *user)
{
    struct request request;
    if (request_begin(&request, client, REQUEST_SUBMITS, &REPLY_PART, REPLY_ARENA_BYTES)) {
        prepare_read(&request, endpoint, backup_id, range);
    }
    return request_submit(&request, METHOD_PATH(read_backup), options,
                          (struct program_callback){.on_backup_part = callback, .user = user});
}

static hf_verdict finish(hf_client *client, const char *endpoint, const char *backup_id,
                         bool abandons, const hf_call_options *options, hf_backup_part **out)
{
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, abandons ? &REPLY_NOTHING : &REPLY_FINISH,
                      REPLY_ARENA_BYTES)) {
        Holdfast__V1__FinishBackupRequest message = HOLDFAST__V1__FINISH_BACKUP_REQUEST__INIT;
        message.backup_id = (char *)backup_id;
        message.abandon = abandons;
        request_check(&request, encode(&request, backup_id, &message.base));
        request_pin_endpoint(&request, endpoint);
    }
    return request_wait(&request, METHOD_PATH(finish_backup), options, out);
}

hf_verdict hf_finish_backup(hf_client *client, const char *endpoint, const char *backup_id,
                            const hf_call_options *options, hf_backup_part **out)
{
    return finish(client, endpoint, backup_id, false, options, out);
}

static bool encode_skipped(struct request *request, const char *backup_id,
                           const hf_skipped_file *skipped, size_t count)
{
    if (count > LIMIT_CHECKPOINT_FILES || (count > 0 && skipped == NULL)) {
        return error_set(&request->error, "skipped is NULL or has more than %d files",
                         LIMIT_CHECKPOINT_FILES);
    }
    Holdfast__V1__FinishBackupRequest message = HOLDFAST__V1__FINISH_BACKUP_REQUEST__INIT;
    Holdfast__V1__SkippedFile *files = memory_alloc(count * sizeof *files);
    message.backup_id = (char *)backup_id;
    message.n_skipped = count;
    message.skipped = memory_alloc(count * sizeof *message.skipped);
    for (size_t i = 0; i < count; i++) {
        holdfast__v1__skipped_file__init(&files[i]);
        files[i].file = skipped[i].file;
        files[i].checksum = skipped[i].checksum;
        message.skipped[i] = &files[i];
    }
    bool encoded = encode(request, backup_id, &message.base);
    free((void *)message.skipped);
    free(files);
    return encoded;
}

hf_verdict hf_finish_incremental_backup(hf_client *client, const char *endpoint,
                                        const char *backup_id, const hf_skipped_file *skipped,
                                        size_t skipped_count, const hf_call_options *options,
                                        hf_backup_part **out)
{
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_FINISH, REPLY_ARENA_BYTES)) {
        request_check(&request, encode_skipped(&request, backup_id, skipped, skipped_count));
        request_pin_endpoint(&request, endpoint);
    }
    return request_wait(&request, METHOD_PATH(finish_backup), options, out);
}

hf_verdict hf_confirm_backup(hf_client *client, const char *endpoint, const char *backup_id,
                             const hf_call_options *options)
{
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_NOTHING, REPLY_ARENA_BYTES)) {
        Holdfast__V1__FinishBackupRequest message = HOLDFAST__V1__FINISH_BACKUP_REQUEST__INIT;
        message.backup_id = (char *)backup_id;
        message.verified = true;
        request_check(&request, encode(&request, backup_id, &message.base));
        request_pin_endpoint(&request, endpoint);
    }
    return request_wait(&request, METHOD_PATH(finish_backup), options, NULL);
}

hf_verdict hf_abandon_backup(hf_client *client, const char *endpoint, const char *backup_id,
                             const hf_call_options *options)
{
    return finish(client, endpoint, backup_id, true, options, NULL);
}
