/*
 * backup_service.c - BeginBackup, ReadBackup and FinishBackup, with which a client copies this
 * node's state.
 *
 * A backup begins with a linearizable read, which waits until this node's state is up to date. The
 * node then takes a checkpoint, a copy of the state's files. On any node, the backup therefore
 * contains every write that was acknowledged before the call. Backups share a token bucket with
 * snapshot transfers (bulk_sender.h), so together they stay within --snapshot-rate.
 *
 * A call can fail with:
 * - UNAVAILABLE if no leader is known or the node is stopping
 * - FAILED_PRECONDITION if another backup is in progress, disk space is low, or the backup no
 *   longer exists
 * - RESOURCE_EXHAUSTED if LIMIT_CHECKPOINT_WINDOW reads are already in progress
 */
#include "backup_service.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "build.h"
#include "daemon/log.h"
#include "holdfast/v1/cluster.pb-c.h"
#include "member_view.h"
#include "requests/proto_time.h"

#define BACKUP_ID_TEXT_BYTES 33

/* Parses a backup id, which is 32 hexadecimal digits: 16 for the high half, then 16 for the low
 * half. Returns zero, which matches no backup, if the text is malformed. */
static struct hash128 parse_backup_id(const char *text)
{
    char high[17];
    size_t len = strlen(text);
    if (len != BACKUP_ID_TEXT_BYTES - 1 || strspn(text, "0123456789abcdef") != len) {
        return (struct hash128){0};
    }
    snprintf(high, sizeof high, "%.16s", text);
    return (struct hash128){.high = strtoull(high, NULL, 16), .low = strtoull(text + 16, NULL, 16)};
}

static void refuse(struct rpc_call *call, const struct error *why)
{
    rpc_call_fail(call,
                  why->kind == ERROR_ARGUMENT ? RPC_INVALID_ARGUMENT : RPC_FAILED_PRECONDITION,
                  "backup failed: %s", why->text);
}

/* ---- BeginBackup ---- */

struct backup_call {
    struct state_read read;  /* must be first: the callbacks cast it to this struct */
    struct backup_wait wait; /* waits for the checkpoint once the read is ready */
    struct backup_service *service;
    struct rpc_call *call;
};

static void reply_begun(const struct backup_call *begin)
{
    const struct backups *backups = core_backups(begin->service->requests->core);
    struct hash128 name = backups_name(backups);
    const struct backup_description *description = backups_find(backups, name);
    const struct checkpoint_list *list = &description->list;
    char id_text[BACKUP_ID_TEXT_BYTES];
    char cluster_id[CLUSTER_ID_TEXT_BYTES];
    Google__Protobuf__Timestamp taken_at;
    Holdfast__V1__BackupFile *files = memory_alloc(list->count * sizeof *files);
    Holdfast__V1__BackupFile **pointers = memory_alloc(list->count * sizeof *pointers);
    for (size_t i = 0; i < list->count; i++) {
        holdfast__v1__backup_file__init(&files[i]);
        files[i].name = list->files[i].name;
        files[i].size = list->files[i].size;
        struct bytes identity = backups_identity(backups, i);
        files[i].identity =
            (ProtobufCBinaryData){identity.len, (uint8_t *)(uintptr_t)identity.data};
        pointers[i] = &files[i];
    }
    snprintf(id_text, sizeof id_text, "%016" PRIx64 "%016" PRIx64, name.high, name.low);
    Holdfast__V1__BeginBackupResponse response = HOLDFAST__V1__BEGIN_BACKUP_RESPONSE__INIT;
    response.backup_id = id_text;
    response.node_id = description->node_id;
    response.cluster_id = cluster_id_text(cluster_id, description->cluster_id);
    response.log_index = description->index;
    response.taken_at = proto_time_to(&taken_at, description->taken_ms);
    response.n_files = list->count;
    response.files = pointers;
    response.max_reads = LIMIT_CHECKPOINT_WINDOW;
    requests_reply(begin->call, &response.base);
    free((void *)pointers);
    free(files);
    log_info("backup", LOG_NUMBER("index", description->index),
             LOG_NUMBER("bytes", description->list.bytes));
}

static void on_checkpoint_done(struct backup_wait *wait)
{
    struct backup_call *begin =
        (struct backup_call *)(void *)((char *)wait - offsetof(struct backup_call, wait));
    if (wait->ok) {
        reply_begun(begin);
    } else {
        rpc_call_fail(begin->call, RPC_UNAVAILABLE, "backup failed: %s", wait->error.text);
    }
    free(begin);
}

static bool on_read_ready(struct state_read *read, struct error *)
{
    struct backup_call *begin = (struct backup_call *)read;
    struct error why = {0};
    begin->wait.ended = on_checkpoint_done;
    if (!backups_begin(core_backups(begin->service->requests->core), &begin->wait, &why)) {
        refuse(begin->call, &why);
        free(begin);
    }
    return true;
}

static void begin_failed(struct state_read *read, enum read_failure failure)
{
    struct backup_call *begin = (struct backup_call *)read;
    if (failure == READ_CANCELLED) {
        rpc_call_fail(begin->call, RPC_CANCELLED, "cancelled before the backup began");
    } else {
        peers_refuse_call(begin->service->requests->peers, begin->call, "backup failed: ");
    }
    free(begin);
}

void backup_service_begin(void *context, struct rpc_call *call, struct bytes message)
{
    static const struct state_read_ops ops = {.answer = on_read_ready, .failed = begin_failed};
    struct backup_service *service = context;
    if (requests_decode(service->requests, call, &holdfast__v1__begin_backup_request__descriptor,
                        message) == NULL) {
        return;
    }
    if (cluster_is_remote(service->requests->peers)) {
        rpc_call_fail(call, RPC_FAILED_PRECONDITION,
                      "this node is a remote standby and serves no backups; use another node");
        return;
    }
    struct backup_call *begin = memory_zalloc(sizeof *begin);
    begin->read.ops = &ops;
    begin->service = service;
    begin->call = call;
    if (core_read(service->requests->core, &begin->read)) {
        requests_flag_on_cancel(call, &begin->read.cancelled);
    } else {
        begin_failed(&begin->read, READ_UNANSWERED);
    }
}

/* ---- ReadBackup ---- */

struct backup_part {
    struct backup_wait wait; /* must be first: the callback casts it to this struct */
    struct backup_service *service;
    struct rpc_call *call;
    bool is_cancelled;
    bool is_being_read;
    struct hash128 backup;
    uint32_t file;
    uint64_t offset;
    size_t max_bytes;
};

/* Removes a call that has been answered from the queue. */
static void remove_part(struct backup_service *service, size_t place)
{
    buffer_free(&service->parts[place]->wait.data);
    free(service->parts[place]);
    service->part_count--;
    for (size_t i = place; i < service->part_count; i++) {
        service->parts[i] = service->parts[i + 1];
    }
}

/* Starts reading the first part in the queue. Fails the calls before it that cannot be served. */
static void read_next(struct backup_service *service)
{
    while (service->part_count > 0) {
        struct backup_part *part = service->parts[0];
        struct error why = {0};
        if (part->is_cancelled) {
            rpc_call_fail(part->call, RPC_CANCELLED, "cancelled before the part was read");
        } else if (backups_read(core_backups(service->requests->core), part->backup, part->file,
                                part->offset, part->max_bytes, &part->wait, &why)) {
            part->is_being_read = true;
            return;
        } else {
            refuse(part->call, &why);
        }
        remove_part(service, 0);
    }
}

static void send_first(struct backup_service *service)
{
    const struct backup_part *part = service->parts[0];
    Holdfast__V1__ReadBackupResponse response = HOLDFAST__V1__READ_BACKUP_RESPONSE__INIT;
    response.data = (ProtobufCBinaryData){part->wait.data.len, part->wait.data.data};
    requests_reply(part->call, &response.base);
    remove_part(service, 0);
    read_next(service);
}

static void on_timer(uv_timer_t *timer)
{
    send_first(
        (struct backup_service *)(void *)((char *)timer - offsetof(struct backup_service, timer)));
}

/* Sends the first part as soon as the rate limit allows. */
static void send_when_allowed(struct backup_service *service)
{
    uint64_t wait_ms =
        token_bucket_reserve_ms(service->bucket, uv_hrtime(), service->parts[0]->wait.data.len);
    if (wait_ms == 0) {
        send_first(service);
    } else {
        uv_update_time(service->timer.loop);
        uv_timer_start(&service->timer, on_timer, wait_ms, 0);
    }
}

static void on_part_read(struct backup_wait *wait)
{
    struct backup_part *part = (struct backup_part *)wait;
    struct backup_service *service = part->service;
    assert(part == service->parts[0]);
    part->is_being_read = false;
    if (!wait->ok) {
        /* The backup cannot be completed, so each call gets the cause. */
        while (service->part_count > 0) {
            size_t last = service->part_count - 1;
            rpc_call_fail(service->parts[last]->call, RPC_INTERNAL, "backup failed: %s",
                          wait->error.text);
            remove_part(service, last);
        }
    } else if (uv_is_closing((uv_handle_t *)&service->timer)) {
        backup_service_abandon(service);
    } else {
        send_when_allowed(service);
    }
}

void backup_service_read(void *context, struct rpc_call *call, struct bytes message)
{
    struct backup_service *service = context;
    const Holdfast__V1__ReadBackupRequest *request = requests_decode(
        service->requests, call, &holdfast__v1__read_backup_request__descriptor, message);
    if (request == NULL) {
        return;
    }
    if (service->part_count == LIMIT_CHECKPOINT_WINDOW) {
        rpc_call_set_not_overload(call);
        rpc_call_fail(call, RPC_RESOURCE_EXHAUSTED,
                      "%d parts of the backup are already being sent; retry after one of them",
                      LIMIT_CHECKPOINT_WINDOW);
        return;
    }
    bool is_smaller = request->max_bytes > 0 && request->max_bytes < LIMIT_CHECKPOINT_PART_BYTES;
    struct backup_part *part = memory_alloc(sizeof *part);
    *part = (struct backup_part){
        .wait.ended = on_part_read,
        .service = service,
        .call = call,
        .backup = parse_backup_id(request->backup_id),
        .file = request->file,
        .offset = request->offset,
        .max_bytes = is_smaller ? request->max_bytes : LIMIT_CHECKPOINT_PART_BYTES,
    };
    requests_flag_on_cancel(call, &part->is_cancelled);
    service->parts[service->part_count++] = part;
    if (service->part_count == 1) {
        read_next(service);
    }
}

/* ---- FinishBackup ---- */

/*
 * Marks as skipped the files that the client did not read, which request->skipped lists. Checks
 * every file before marking any, so that a refused request changes nothing.
 */
static bool skip_files(struct backups *backups, const Holdfast__V1__FinishBackupRequest *request,
                       struct error *why)
{
    struct hash128 name = parse_backup_id(request->backup_id);
    for (size_t i = 0; i < request->n_skipped; i++) {
        if (!backups_may_skip(backups, name, request->skipped[i]->file, why)) {
            return false;
        }
    }
    for (size_t i = 0; i < request->n_skipped; i++) {
        backups_skip(backups, request->skipped[i]->file, request->skipped[i]->checksum);
    }
    return true;
}

void backup_service_finish(void *context, struct rpc_call *call, struct bytes message)
{
    struct backup_service *service = context;
    struct bytes description;
    struct error why = {0};
    const Holdfast__V1__FinishBackupRequest *request = requests_decode(
        service->requests, call, &holdfast__v1__finish_backup_request__descriptor, message);
    if (request == NULL) {
        return;
    }
    Holdfast__V1__FinishBackupResponse response = HOLDFAST__V1__FINISH_BACKUP_RESPONSE__INIT;
    if (request->abandon) {
        backups_abandon(core_backups(service->requests->core), parse_backup_id(request->backup_id));
        requests_reply(call, &response.base);
        return;
    }
    if (request->verified) {
        if (hash128_equal(parse_backup_id(request->backup_id), service->finished_id)) {
            service->verified_ms = service->finished_ms;
            requests_reply(call, &response.base);
        } else {
            rpc_call_fail(call, RPC_FAILED_PRECONDITION,
                          "backup_id is not the last backup that this node finished");
        }
        return;
    }
    if (!skip_files(core_backups(service->requests->core), request, &why) ||
        !backups_finish(core_backups(service->requests->core), parse_backup_id(request->backup_id),
                        &description, &why)) {
        refuse(call, &why);
        return;
    }
    service->finished_ms = build_wall_ms();
    service->finished_id = parse_backup_id(request->backup_id);
    response.description =
        (ProtobufCBinaryData){description.len, (uint8_t *)(uintptr_t)description.data};
    requests_reply(call, &response.base);
}

/* ---- shutdown ---- */

void backup_service_abandon(struct backup_service *service)
{
    while (service->part_count > 0 && !service->parts[service->part_count - 1]->is_being_read) {
        size_t last = service->part_count - 1;
        rpc_call_fail(service->parts[last]->call, RPC_UNAVAILABLE,
                      "backup failed: this node is stopping");
        remove_part(service, last);
    }
}
