/*
 * checkpoint_server.c - answers requests for parts of a checkpoint. See checkpoint_server.h.
 *
 * A request is served if it names the offered checkpoint and a valid range, after the earlier
 * requests of that peer. The range is read in the thread pool, and the part is sent with
 * core_env.send_bulk. Files are numbered from 1. File 0 is the file list, which is in memory and is
 * sent immediately.
 *
 * Each peer has a slot with its read state. A busy slot uses the offered checkpoint, so the
 * checkpoint must not be withdrawn until the slot's job has finished.
 */
#include "checkpoint_server.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

#include "core/core_private.h"

void checkpoint_server_offer(struct checkpoint_server *server, char *path, uint64_t index,
                             struct checkpoint_list *list)
{
    assert(server->path == NULL);
    server->path = path;
    server->index = index;
    server->is_checked = false;
    server->list = *list;
    *list = (struct checkpoint_list){0};
    buffer_clear(&server->encoded);
    checkpoint_list_encode(&server->list, &server->encoded);
    server->name = hash128_of(buffer_bytes(&server->encoded));
}

bool checkpoint_server_is_busy(const struct checkpoint_server *server)
{
    for (size_t i = 0; i < LIMIT_CHECKPOINT_READERS; i++) {
        if (server->slots[i].is_busy) {
            return true;
        }
    }
    return false;
}

static void free_slot(struct checkpoint_slot *slot)
{
    assert(!slot->is_busy);
    if (slot->reader != NULL) {
        checkpoint_reader_close(slot->reader);
    }
    *slot = (struct checkpoint_slot){0};
}

char *checkpoint_server_withdraw(struct checkpoint_server *server)
{
    char *path = server->path;
    for (size_t i = 0; i < LIMIT_CHECKPOINT_READERS; i++) {
        free_slot(&server->slots[i]);
    }
    checkpoint_list_free(&server->list);
    buffer_free(&server->encoded);
    server->path = NULL;
    server->index = 0;
    return path;
}

/* Sends a part, and takes ownership of the bytes in `data`. If `data` is NULL, the reply tells the
 * peer that the checkpoint is no longer offered. */
static void send_part(const struct checkpoint_server *server, uint64_t peer_id,
                      const struct peer_message *ask, uint64_t size, struct buffer *data)
{
    struct peer_message part = {
        .type = PEER_CHECKPOINT_PART,
        .checkpoint_part =
            {
                .checkpoint = ask->checkpoint_ask.checkpoint,
                .file = ask->checkpoint_ask.file,
                .offset = ask->checkpoint_ask.offset,
                .size = size,
                .data = data != NULL ? entry_new_take(ENTRY_COMMAND, data) : NULL,
            },
    };
    server->core->env.send_bulk(server->core->env.context, peer_id, &part);
    peer_message_free(&part);
}

static void send_list(const struct checkpoint_server *server, uint64_t peer_id,
                      const struct peer_message *ask, size_t max_bytes)
{
    uint64_t offset = ask->checkpoint_ask.offset;
    if (offset < server->encoded.len) {
        size_t left = server->encoded.len - (size_t)offset;
        struct buffer part = {0};
        buffer_append(&part, server->encoded.data + offset, left < max_bytes ? left : max_bytes);
        send_part(server, peer_id, ask, server->encoded.len, &part);
    }
}

/* Updates the checksum of a file that is read sequentially, and compares it with the file list
 * after the last part. The sender makes this check because only the sender can tell that its file
 * has changed since the list was made. */
static bool update_checksum(struct checkpoint_slot *slot)
{
    const struct checkpoint_server *server = slot->server;
    const struct checkpoint_file *file = &server->list.files[slot->request.file - 1];
    if (slot->request.offset == 0) {
        slot->sum_file = slot->request.file;
        slot->sum_offset = 0;
        slot->sum = 0;
    }
    if (slot->sum_file != slot->request.file || slot->sum_offset != slot->request.offset) {
        /* This part does not continue the checksum. Either it was requested twice, or the earlier
         * parts of the file were read through another slot. */
        return true;
    }
    slot->sum = crc32c(slot->sum, slot->data.data, slot->data.len);
    slot->sum_offset += slot->data.len;
    /* Succeed if the file is not complete yet, or if it is complete and its checksum matches. */
    return slot->sum_offset < file->size || slot->sum == file->crc ||
           error_refuse(&slot->error, ERROR_DAMAGED,
                        "%s/%s is damaged: it has changed since the snapshot was taken",
                        server->path, file->name);
}

static void read_part(struct pool_work *work)
{
    struct checkpoint_slot *slot = (struct checkpoint_slot *)work;
    if (checkpoint_reader_read(slot->reader, slot->request.file - 1, slot->request.offset,
                               slot->request.max_bytes, &slot->data, &slot->error)) {
        slot->ok = update_checksum(slot);
    } else {
        slot->error.kind = ERROR_OTHER; /* an I/O error is fatal, as for any read of the state */
    }
}

static void start_next_read(struct checkpoint_slot *slot);

static void read_part_done(struct pool_work *work)
{
    struct checkpoint_slot *slot = (struct checkpoint_slot *)work;
    struct checkpoint_server *server = slot->server;
    struct core *core = server->core;
    slot->is_busy = false;
    if (!slot->ok) {
        buffer_free(&slot->data);
        damage_or_fail(core, DAMAGE_BY_SCAN, &slot->error);
    } else if (core_is_working(core)) {
        const struct peer_message ask = {
            .type = PEER_CHECKPOINT_ASK,
            .checkpoint_ask = {.checkpoint = server->name,
                               .file = slot->request.file,
                               .offset = slot->request.offset},
        };
        send_part(server, slot->peer_id, &ask, server->list.files[slot->request.file - 1].size,
                  &slot->data);
    } else {
        buffer_free(&slot->data);
    }
    start_next_read(slot);
    core_work_ended(core);
}

/* Returns the peer's slot, or else reassigns the least recently used idle slot. Returns NULL if
 * other peers keep all slots busy. */
static struct checkpoint_slot *find_slot(struct checkpoint_server *server, uint64_t peer_id)
{
    struct checkpoint_slot *oldest = NULL;
    for (size_t i = 0; i < LIMIT_CHECKPOINT_READERS; i++) {
        struct checkpoint_slot *slot = &server->slots[i];
        if (slot->peer_id == peer_id) {
            return slot;
        }
        if (!slot->is_busy && (oldest == NULL || slot->asked_ms < oldest->asked_ms)) {
            oldest = slot;
        }
    }
    if (oldest != NULL) {
        free_slot(oldest);
        oldest->server = server;
        oldest->peer_id = peer_id;
        oldest->reader =
            checkpoint_reader_open(server->core->config.files, server->path, &server->list);
    }
    return oldest;
}

/* Starts the oldest queued request. If that is not possible, drops the queue, so that an idle slot
 * has none. */
static void start_next_read(struct checkpoint_slot *slot)
{
    struct core *core = slot->server->core;
    struct error ignored;
    assert(!slot->is_busy);
    if (slot->queue_count > 0 && core_is_working(core) && !slot->server->is_suspended &&
        repair_may_offer_state(core)) {
        slot->request = slot->queue[0];
        slot->queue_count--;
        memmove(slot->queue, slot->queue + 1, slot->queue_count * sizeof slot->queue[0]);
        slot->work = (struct pool_work){read_part, read_part_done};
        slot->ok = false;
        slot->error = (struct error){0};
        buffer_clear(&slot->data);
        slot->is_busy = core_work_start(core, &slot->work, &ignored);
    }
    if (!slot->is_busy) {
        slot->queue_count = 0;
    }
}

static bool is_same_part(const struct checkpoint_request *a, const struct checkpoint_request *b)
{
    return a->file == b->file && a->offset == b->offset;
}

/* Returns true if the request repeats one that is being read or is queued. */
static bool is_pending(const struct checkpoint_slot *slot, const struct checkpoint_request *request)
{
    bool is_found = slot->is_busy && is_same_part(&slot->request, request);
    for (size_t i = 0; i < slot->queue_count; i++) {
        is_found |= is_same_part(&slot->queue[i], request);
    }
    return is_found;
}

static void queue_read(struct checkpoint_server *server, uint64_t peer_id,
                       const struct checkpoint_request *request)
{
    struct checkpoint_slot *slot = find_slot(server, peer_id);
    if (slot == NULL || slot->queue_count == LIMIT_CHECKPOINT_WINDOW || is_pending(slot, request)) {
        return;
    }
    slot->asked_ms = server->asked_ms;
    slot->queue[slot->queue_count++] = *request;
    if (!slot->is_busy) {
        start_next_read(slot);
    }
}

static void check_files(struct pool_work *work)
{
    struct checkpoint_slot *slot = (struct checkpoint_slot *)work;
    const struct core_env *env = &slot->server->core->env;
    slot->ok = env->check_state(env->context, slot->server->path, &slot->error);
}

static void check_files_done(struct pool_work *work)
{
    struct checkpoint_slot *slot = (struct checkpoint_slot *)work;
    struct core *core = slot->server->core;
    slot->is_busy = false;
    /* If the files are intact, slot->error is reused for the text of the warning below. */
    if (slot->ok) {
        error_set(&slot->error,
                  "node %" PRIu64 " rejected this node's snapshot as damaged, but the local files "
                  "are intact; check the disk of that node",
                  slot->peer_id);
    }
    if (!slot->ok && slot->error.kind == ERROR_DAMAGED) {
        damage_or_fail(core, DAMAGE_BY_SCAN, &slot->error);
    } else {
        core->env.warn(core->env.context, "snapshot", slot->error.text);
    }
    start_next_read(slot);
    core_work_ended(core);
}

/* Handles a peer's notice that the checkpoint is damaged, by verifying the local files. Each
 * checkpoint is verified at most once. */
static void handle_damage_notice(struct checkpoint_server *server, uint64_t peer_id)
{
    if (server->is_checked || server->is_suspended || server->core->env.check_state == NULL) {
        return;
    }
    struct checkpoint_slot *slot = find_slot(server, peer_id);
    if (slot != NULL && !slot->is_busy) {
        struct error ignored; /* if the pool refuses the job, the peer repeats its notice */
        slot->request = (struct checkpoint_request){};
        slot->work = (struct pool_work){check_files, check_files_done};
        slot->is_busy = core_work_start(server->core, &slot->work, &ignored);
        server->is_checked = slot->is_busy;
    }
}

static bool is_valid_range(const struct checkpoint_server *server, const struct peer_message *ask)
{
    uint32_t file = ask->checkpoint_ask.file;
    return file <= server->list.count &&
           ask->checkpoint_ask.offset < server->list.files[file - 1].size;
}

void checkpoint_server_answer(struct checkpoint_server *server, uint64_t peer_id,
                              const struct peer_message *ask)
{
    uint32_t requested_bytes = ask->checkpoint_ask.max_bytes;
    size_t max_bytes = requested_bytes < LIMIT_CHECKPOINT_PART_BYTES ? requested_bytes
                                                                     : LIMIT_CHECKPOINT_PART_BYTES;
    if (server->path == NULL || !repair_may_offer_state(server->core) ||
        !hash128_equal(server->name, ask->checkpoint_ask.checkpoint)) {
        send_part(server, peer_id, ask, 0, NULL);
        return;
    }
    server->asked_ms = core_now_ms(server->core);
    /* A request for zero bytes means that the peer found the checkpoint damaged. */
    if (max_bytes == 0) {
        handle_damage_notice(server, peer_id);
        return;
    }
    if (ask->checkpoint_ask.file == 0) {
        send_list(server, peer_id, ask, max_bytes);
    } else if (is_valid_range(server, ask) && !server->is_suspended) {
        const struct checkpoint_request request = {ask->checkpoint_ask.file,
                                                   ask->checkpoint_ask.offset, max_bytes};
        queue_read(server, peer_id, &request);
    }
}
