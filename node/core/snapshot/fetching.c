/*
 * fetching.c - fetches a copy of another node's state (its ledger database). The other node offers
 * a checkpoint, which is the set of files that make up the copy. fetching.h describes the phases,
 * and fetching_install.c installs the fetched state.
 *
 * Invariants:
 * - At most one job runs in the thread pool, and only in the phases `opening`, `writing`,
 *   `checking`, `installing` and `cleaning`.
 * - `receiver` exists from `opening` to `checking`, and `state` from `checking` to `installing`.
 * - A newer offer waits in `next` until the running job has finished.
 */
#include "fetching_internal.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

#include "core/core_private.h"
#include "ledger/audit_options.h"
#include "snapshots.h"
#include "storage/checkpoint.h"

/* A fetch is aborted when more than this many files have arrived with a wrong checksum. */
#define MAX_BAD_FILES 3

struct fetching *fetching_new(struct core *core)
{
    struct fetching *fetching = memory_zalloc(sizeof *fetching);
    fetching->core = core;
    return fetching;
}

void fetching_free_transfer(struct fetching *fetching)
{
    if (fetching->receiver != NULL) {
        checkpoint_receiver_close(fetching->receiver);
        fetching->receiver = NULL;
    }
    checkpoint_list_free(&fetching->list);
    buffer_free(&fetching->list_bytes);
    part_window_close(&fetching->window);
    entry_release(fetching->part.reply);
    fetching->part.reply = nullptr;
}

/* Closes a state that was replaced or never used. Errors are ignored, because its data is no longer
 * needed. */
static void close_state(struct state_store *state)
{
    struct error ignored;
    if (state->ops != NULL) {
        (void)state->ops->close(state->state, &ignored);
        *state = (struct state_store){0};
    }
}

void fetching_free(struct fetching *fetching)
{
    if (fetching == NULL) {
        return;
    }
    fetching_free_transfer(fetching);
    close_state(&fetching->state);
    close_state(&fetching->old_state);
    free(fetching->old_checkpoint);
    free(fetching->path);
    free(fetching);
}

bool fetching_progress_get(const struct fetching *fetching, struct fetching_progress *progress)
{
    *progress = (struct fetching_progress){
        .peer_id = fetching->offer.peer_id,
        .index = fetching->offer.snapshot.index,
        .bytes = fetching->bytes,
        .total_bytes = fetching->total_bytes,
        .audit_count = fetching->audit_count,
        .is_installing =
            fetching->phase == FETCHING_STAGED || fetching->phase == FETCHING_INSTALLING,
    };
    return fetching->phase != FETCHING_IDLE && fetching->phase != FETCHING_WAITING &&
           fetching->phase != FETCHING_CLEANING;
}

bool fetching_installed_get(const struct fetching *fetching, struct fetching_installed *installed)
{
    *installed = fetching->installed;
    return installed->count > 0;
}

bool fetching_is_staged(const struct fetching *fetching)
{
    /* FETCHING_CLEANING does not count, because it only removes a state that is not in use. */
    return fetching->phase == FETCHING_STAGED || fetching->phase == FETCHING_INSTALLING;
}

static void begin_fetch(struct fetching *fetching);

/* Submits the current job. If the pool refuses it, the next upkeep retries. */
static void start_step(struct fetching *fetching)
{
    struct error ignored;
    fetching->needs_resubmit = !core_work_start(fetching->core, &fetching->work, &ignored);
}

void fetching_run_step(struct fetching *fetching, enum fetching_phase phase,
                       void (*run)(struct pool_work *work), void (*done)(struct pool_work *work))
{
    fetching->phase = phase;
    fetching->ok = false;
    fetching->error.text[0] = '\0';
    fetching->work = (struct pool_work){run, done};
    start_step(fetching);
}

/* ---- aborting and cleaning up ---- */

static void abort_fetch(struct fetching *fetching, const char *why)
{
    struct core *core = fetching->core;
    struct error warning;
    error_set(&warning, "receiving the snapshot at entry %" PRIu64 " from node %" PRIu64 ": %s",
              fetching->offer.snapshot.index, fetching->offer.peer_id, why);
    core->env.warn(core->env.context, "snapshot", warning.text);
    fetching_free_transfer(fetching);
    fetching->phase = FETCHING_WAITING;
    fetching->asked_ms = core_now_ms(core);
}

/* Closes and removes the state that is not in use: the old one after an installation, and otherwise
 * the fetched one. */
static void clean(struct pool_work *work)
{
    struct fetching *fetching = (struct fetching *)work;
    struct core *core = fetching->core;
    const struct file_system *files = core->config.files;
    bool installed = fetching->has_switched;
    close_state(&fetching->old_state);
    close_state(&fetching->state);
    fetching->ok = installed ? (!fetching->keeps_old_state ||
                                data_directory_keep_old(core->directory, &fetching->error)) &&
                                   data_directory_remove_old(core->directory, &fetching->error)
                             : files->remove_tree(files->context, fetching->path, &fetching->error);
    if (fetching->ok && fetching->old_checkpoint != NULL) {
        fetching->ok =
            files->remove_tree(files->context, fetching->old_checkpoint, &fetching->error);
    }
}

static bool is_paused(const struct fetching *fetching)
{
    return core_now_ms(fetching->core) < fetching->paused_until_ms;
}

static void clean_done(struct pool_work *work)
{
    struct fetching *fetching = (struct fetching *)work;
    struct core *core = fetching->core;
    free(fetching->old_checkpoint);
    fetching->old_checkpoint = NULL;
    fetching->has_leftovers = false;
    fetching->has_switched = false;
    fetching->phase = is_paused(fetching) ? FETCHING_WAITING : FETCHING_IDLE;
    if (!fetching->ok) {
        core_fail(core, &fetching->error);
    } else if (fetching->next.peer_id != 0 && core_is_working(core)) {
        begin_fetch(fetching);
    }
    core_work_ended(core);
}

void fetching_clean(struct fetching *fetching)
{
    fetching_run_step(fetching, FETCHING_CLEANING, clean, clean_done);
}

void fetching_drop_staged(struct fetching *fetching)
{
    snapshots_resume(fetching->core->snapshots);
    fetching_free_transfer(fetching);
    fetching_clean(fetching);
}

/* ---- requests ---- */

/* Files are numbered from 1, and 0 is the file list. */
static void send_request(struct fetching *fetching, uint32_t file, uint64_t offset, uint32_t bytes)
{
    struct core *core = fetching->core;
    const struct peer_message request = {
        .type = PEER_CHECKPOINT_ASK,
        .checkpoint_ask =
            {
                .checkpoint = fetching->offer.checkpoint,
                .file = file,
                .offset = offset,
                .max_bytes = bytes,
            },
    };
    fetching->asked_ms = core_now_ms(core);
    core->env.send_bulk(core->env.context, fetching->offer.peer_id, &request);
}

static void request_list(struct fetching *fetching)
{
    send_request(fetching, 0, fetching->list_bytes.len, LIMIT_CHECKPOINT_PART_BYTES);
}

static void fill_window(struct fetching *fetching)
{
    const struct window_part *part;
    while ((part = part_window_add(&fetching->window, core_now_ms(fetching->core))) != nullptr) {
        send_request(fetching, part->position.file + 1, part->position.offset, part->bytes);
    }
}

/* Forgets the requested parts, so that the next request is for the first missing byte. */
static void restart_window(struct fetching *fetching)
{
    struct checkpoint_range range;
    if (checkpoint_receiver_wants(fetching->receiver, &range)) {
        part_window_restart(&fetching->window,
                            (struct part_position){(uint32_t)range.file, range.offset});
    }
}

static void repeat_request(struct fetching *fetching)
{
    fetching->attempts++;
    if (fetching->phase == FETCHING_LIST) {
        request_list(fetching);
    } else {
        restart_window(fetching);
        fill_window(fetching);
    }
}

/* Tells the sender that its checkpoint is damaged. The notice has the form of a request for 0 bytes
 * (checkpoint_server.h). */
static void notify_sender(const struct fetching *fetching)
{
    const struct core *core = fetching->core;
    const struct peer_message notice = {
        .type = PEER_CHECKPOINT_ASK,
        .checkpoint_ask = {.checkpoint = fetching->offer.checkpoint},
    };
    core->env.send_bulk(core->env.context, fetching->offer.peer_id, &notice);
}

static void begin_fetch(struct fetching *fetching)
{
    fetching_free_transfer(fetching);
    fetching->offer = fetching->next;
    fetching->next.peer_id = 0;
    fetching->begun_ms = core_now_ms(fetching->core);
    /* If this checkpoint was recently found to be damaged, do not fetch it again. */
    if (fetching->begun_ms < fetching->damaged_until_ms &&
        hash128_equal(fetching->offer.checkpoint, fetching->damaged)) {
        notify_sender(fetching); /* the first notice may have been lost */
        fetching->phase = FETCHING_WAITING;
        fetching->asked_ms = fetching->begun_ms;
        return;
    }
    fetching->bad_file_count = 0;
    fetching->bytes = 0;
    fetching->total_bytes = 0;
    free(fetching->path);
    fetching->path = memory_strdup(data_directory_staging_path(fetching->core->directory));
    fetching->phase = FETCHING_LIST;
    fetching->attempts = 1;
    request_list(fetching);
}

void fetching_offer(struct fetching *fetching, uint64_t peer_id,
                    const struct replica_snapshot *snapshot, struct hash128 checkpoint)
{
    if (is_paused(fetching)) {
        /* Drop this offer. When the pause ends, fetching_upkeep calls
         * replica_snapshot_fetch_failed, and the replica then passes on the leader's next offer. */
        return;
    }
    fetching->next.peer_id = peer_id;
    fetching->next.checkpoint = checkpoint;
    fetching->next.is_repair = false;
    core_snapshot_of(snapshot, &fetching->next.snapshot);
    switch (fetching->phase) {
    case FETCHING_IDLE:
    case FETCHING_WAITING:
    case FETCHING_LIST:
    case FETCHING_PARTS:
        begin_fetch(fetching);
        break;
    case FETCHING_STAGED:
        fetching_drop_staged(fetching);
        break;
    case FETCHING_OPENING:
    case FETCHING_WRITING:
    case FETCHING_CHECKING:
    case FETCHING_INSTALLING:
    case FETCHING_CLEANING:
        break; /* the new offer starts when the running job has finished */
    }
}

bool fetching_is_idle(const struct fetching *fetching)
{
    return fetching->phase == FETCHING_IDLE && fetching->next.peer_id == 0;
}

void fetching_repair(struct fetching *fetching, uint64_t peer_id, const struct replica_copy *copy,
                     struct hash128 checkpoint)
{
    assert(fetching_is_idle(fetching));
    fetching->next = (struct offer){
        .peer_id = peer_id,
        .snapshot = {.index = copy->index},
        .checkpoint = checkpoint,
        .is_repair = true,
        .copy = *copy,
    };
    begin_fetch(fetching);
}

/* Called when a job has finished. Returns true if the fetch may continue. Returns false after an
 * error, during shutdown, or after switching to a newer offer. */
static bool can_continue(struct fetching *fetching)
{
    if (!fetching->ok) {
        core_fail(fetching->core, &fetching->error);
        return false;
    }
    if (!core_is_working(fetching->core)) {
        return false;
    }
    if (fetching->next.peer_id == 0) {
        return true;
    }
    /* A newer offer is waiting. If the fetched state is already open, remove it first. clean_done
     * then begins the new fetch. */
    if (fetching->state.ops != NULL) {
        fetching_drop_staged(fetching);
    } else {
        begin_fetch(fetching);
    }
    return false;
}

/* ---- checking ---- */

/* Verifies the database's own checksums. The transfer's checksums only prove that the files match
 * those on the sender's disk. */
static bool verify_files(struct fetching *fetching)
{
    const struct core_env *env = &fetching->core->env;
    if (env->check_state == NULL ||
        env->check_state(env->context, fetching->path, &fetching->error)) {
        return true;
    }
    fetching->is_damaged = fetching->error.kind == ERROR_DAMAGED;
    fetching->is_incompatible = !fetching->is_damaged;
    return false;
}

/* Audits the open copy, whose source may have wrong records without knowing it. */
static bool audit_copy(struct fetching *fetching)
{
    const struct state_store_ops *ops = fetching->state.ops;
    const struct ledger_audit_options options = {.is_digest_only = true,
                                                 .stop = &fetching->core->audits_stopped};
    struct ledger_audit result;
    void *view = ops->view_open(fetching->state.state);
    bool ok = ledger_audit_run_with(ops->view_records(view), &options, &result, &fetching->error);
    ops->view_close(view);
    fetching->has_mismatch = ok && !digest_audit_matches(&result);
    fetching->is_damaged = !ok && fetching->error.kind == ERROR_DAMAGED;
    return ok || atomic_load(options.stop); /* check_done discards the copy if the node stops */
}

static void check(struct pool_work *work)
{
    struct fetching *fetching = (struct fetching *)work;
    struct core *core = fetching->core;
    bool is_opened = false;
    fetching->is_incompatible = false;
    fetching->is_damaged = false;
    fetching->has_mismatch = false;
    if (checkpoint_receiver_finish(fetching->receiver, &fetching->error) &&
        verify_files(fetching)) {
        is_opened = core->env.open_state(core->env.context, fetching->path, &fetching->state,
                                         &fetching->is_incompatible, &fetching->error) &&
                    (!fetching->needs_audit || audit_copy(fetching));
    }
    /* A damaged or incompatible snapshot is not a fatal error. check_done discards it. */
    fetching->ok = is_opened || fetching->is_incompatible || fetching->is_damaged;
    if (!is_opened) {
        error_wrap(&fetching->error, "the snapshot at entry %" PRIu64 " from node %" PRIu64,
                   fetching->offer.snapshot.index, fetching->offer.peer_id);
    }
}

/* Discards a state that arrived intact but cannot be opened, for example because the sender has a
 * newer release or database library. The local state is unaffected. Fetching pauses, because an
 * immediate retry would only waste bandwidth. */
static void discard_incompatible(struct fetching *fetching)
{
    struct core *core = fetching->core;
    struct error warning;
    error_set(&warning,
              "%s; the snapshot was not installed; retrying in %" PRIu64
              " s. If the sender runs a newer release, upgrade this node",
              fetching->error.text, core->config.staging_kept_ms / 1000);
    core->env.warn(core->env.context, "snapshot", warning.text);
    fetching->paused_until_ms = core_now_ms(core) + core->config.staging_kept_ms;
    fetching_drop_staged(fetching);
}

/* Discards a damaged state and notifies its sender. Only this checkpoint is blocked, so any other
 * offer is fetched immediately. */
static void discard_damaged(struct fetching *fetching)
{
    struct core *core = fetching->core;
    struct error message;
    error_set(&message,
              "%s; the snapshot was discarded and its sender notified; if that node keeps "
              "offering it, transfer leadership to another node",
              fetching->error.text);
    core->env.warn(core->env.context, "snapshot", message.text);
    notify_sender(fetching);
    fetching->damaged = fetching->offer.checkpoint;
    fetching->damaged_until_ms = core_now_ms(core) + core->config.staging_kept_ms;
    replica_snapshot_fetch_failed(core->replica);
    fetching_drop_staged(fetching);
}

static void discard_mismatched(struct fetching *fetching)
{
    struct core *core = fetching->core;
    struct error message;
    error_set(&message, "discarded the copy from node %" PRIu64 ": " DAMAGE_MISMATCH_MESSAGE,
              fetching->offer.peer_id);
    core->env.warn(core->env.context, "repair", message.text);
    repair_note_wrong_copy(core, fetching->offer.peer_id);
    fetching_drop_staged(fetching);
}

static void stage(struct fetching *fetching)
{
    struct core *core = fetching->core;
    uint64_t applied = fetching->state.ops->applied_index(fetching->state.state);
    if (applied == fetching->offer.snapshot.index) {
        fetching->phase = FETCHING_STAGED;
        fetching_upkeep(fetching);
    } else {
        struct error warning;
        error_set(&warning,
                  "node %" PRIu64 " offered a snapshot at entry %" PRIu64
                  ", but sent one at entry %" PRIu64,
                  fetching->offer.peer_id, fetching->offer.snapshot.index, applied);
        core->env.warn(core->env.context, "snapshot", warning.text);
        replica_snapshot_fetch_failed(core->replica);
        fetching_drop_staged(fetching);
    }
}

static void check_done(struct pool_work *work)
{
    struct fetching *fetching = (struct fetching *)work;
    struct core *core = fetching->core;
    if (!can_continue(fetching)) {
        core_work_ended(core);
        return;
    }
    if (fetching->is_damaged) {
        discard_damaged(fetching);
    } else if (fetching->is_incompatible) {
        discard_incompatible(fetching);
    } else if (fetching->needs_audit && atomic_load(&core->audits_stopped)) {
        fetching_drop_staged(fetching); /* its audit may be incomplete */
    } else if (fetching->has_mismatch && fetching->offer.is_repair &&
               !repair_accepts_mismatch(core)) {
        discard_mismatched(fetching);
    } else {
        stage(fetching);
    }
    core_work_ended(core);
}

/* ---- parts ---- */

static void write_part(struct pool_work *work)
{
    struct fetching *fetching = (struct fetching *)work;
    const struct entry *data = fetching->part.reply;
    fetching->taken = checkpoint_receiver_take(fetching->receiver, data->data, &fetching->error);
    fetching->ok = fetching->taken != CHECKPOINT_FAILED;
}

static void write_part_done(struct pool_work *work);

/* Writes the next part if it has arrived, and requests more. Starts the check if all files are
 * complete. No job may be running. */
static void fetch_next(struct fetching *fetching)
{
    struct checkpoint_range range;
    fetching->bytes = checkpoint_receiver_bytes(fetching->receiver);
    fetching->total_bytes = fetching->list.bytes;
    if (!checkpoint_receiver_wants(fetching->receiver, &range)) {
        /* A new member has no state to lose, so it does not wait for an audit. */
        fetching->needs_audit = fetching->offer.is_repair || core_applied_index(fetching->core) > 0;
        fetching->audit_count += fetching->needs_audit;
        fetching_run_step(fetching, FETCHING_CHECKING, check, check_done);
        return;
    }
    fetching->phase = FETCHING_PARTS;
    if (part_window_take(&fetching->window, &fetching->part)) {
        const struct entry *data = fetching->part.reply;
        assert(fetching->part.position.file == range.file &&
               fetching->part.position.offset == range.offset);
        if (data->data.len > range.left) {
            abort_fetch(fetching, "a file is larger than announced");
            return;
        }
        fetching_run_step(fetching, FETCHING_WRITING, write_part, write_part_done);
    }
    fill_window(fetching);
}

static void write_part_done(struct pool_work *work)
{
    struct fetching *fetching = (struct fetching *)work;
    struct entry *data = fetching->part.reply;
    bool has_requested_size = data->data.len == fetching->part.bytes;
    entry_release(data);
    fetching->part.reply = nullptr;
    if (can_continue(fetching)) {
        fetching->bad_file_count += fetching->taken == CHECKPOINT_WRONG;
        if (fetching->taken == CHECKPOINT_WRONG || !has_requested_size) {
            restart_window(fetching);
        }
        if (fetching->bad_file_count > MAX_BAD_FILES) {
            abort_fetch(fetching, fetching->error.text);
        } else {
            fetch_next(fetching);
        }
    }
    core_work_ended(fetching->core);
}

/* ---- opening ---- */

/* Computes how much more disk space is needed to fetch the remaining bytes and open the state.
 * Returns false if the free space cannot be measured. */
static bool measure_missing_space(struct fetching *fetching, struct error *error)
{
    const struct core *core = fetching->core;
    uint64_t needed_bytes = fetching->list.bytes - checkpoint_receiver_bytes(fetching->receiver) +
                            core->config.state_open_bytes;
    if (!data_directory_make_space(core->directory, needed_bytes, &fetching->free_bytes, error)) {
        return false;
    }
    fetching->missing_bytes =
        needed_bytes > fetching->free_bytes ? needed_bytes - fetching->free_bytes : 0;
    return true;
}

static void open_receiver(struct pool_work *work)
{
    struct fetching *fetching = (struct fetching *)work;
    fetching->receiver = checkpoint_receiver_open(fetching->core->config.files, fetching->path,
                                                  &fetching->list, &fetching->error);
    fetching->ok = fetching->receiver != NULL && measure_missing_space(fetching, &fetching->error);
}

static void release_reply(void *reply)
{
    entry_release(reply);
}

static void open_window(struct fetching *fetching)
{
    const struct core_env *env = &fetching->core->env;
    const struct checkpoint_list *list = &fetching->list;
    uint64_t *sizes = memory_alloc(list->count * sizeof *sizes);
    for (size_t i = 0; i < list->count; i++) {
        sizes[i] = checkpoint_receiver_has(fetching->receiver, i) ? 0 : list->files[i].size;
    }
    part_window_open(&fetching->window, sizes, list->count,
                     env->checkpoint_window(env->context, fetching->offer.peer_id), release_reply);
}

static void open_receiver_done(struct pool_work *work)
{
    struct fetching *fetching = (struct fetching *)work;
    if (can_continue(fetching)) {
        if (fetching->missing_bytes > 0) {
            struct error warning;
            error_set(&warning, "not enough disk space: %" PRIu64 " more bytes are needed",
                      fetching->missing_bytes);
            abort_fetch(fetching, warning.text);
            if (fetching->offer.is_repair) {
                repair_note_full_disk(fetching->core, fetching->free_bytes,
                                      fetching->missing_bytes);
            }
        } else {
            open_window(fetching);
            fetch_next(fetching);
        }
    }
    core_work_ended(fetching->core);
}

/* ---- replies ---- */

static constexpr char GONE_MESSAGE[] = "the sender no longer has it";

static void receive_list_part(struct fetching *fetching, const struct peer_message *part)
{
    struct error why;
    struct buffer *bytes = &fetching->list_bytes;
    if (part->checkpoint_part.data == nullptr) {
        abort_fetch(fetching, GONE_MESSAGE);
        return;
    }
    struct bytes data = part->checkpoint_part.data->data;
    /* `size` is the length of the whole list. This part must not extend the list beyond that
     * length. */
    if (part->checkpoint_part.size > LIMIT_PEER_FRAME_BYTES ||
        data.len > part->checkpoint_part.size - bytes->len) {
        abort_fetch(fetching, "the file list is too long");
        return;
    }
    buffer_append_bytes(bytes, data);
    fetching->attempts = 1;
    if (bytes->len < part->checkpoint_part.size) {
        request_list(fetching);
        return;
    }
    if (!hash128_equal(hash128_of(buffer_bytes(bytes)), fetching->offer.checkpoint)) {
        abort_fetch(fetching, "the file list does not match the offer");
    } else if (!checkpoint_list_decode(buffer_bytes(bytes), &fetching->list, &why)) {
        abort_fetch(fetching, why.text);
    } else {
        buffer_free(bytes);
        /* The lineage lists the nodes from which this state was copied. */
        fetching->lineage = fetching->list.lineage;
        lineage_add(&fetching->lineage, fetching->offer.peer_id);
        fetching->has_leftovers = true;
        fetching_run_step(fetching, FETCHING_OPENING, open_receiver, open_receiver_done);
    }
}

static void receive_file_part(struct fetching *fetching, const struct peer_message *reply)
{
    const struct part_position position = {reply->checkpoint_part.file - 1,
                                           reply->checkpoint_part.offset};
    struct window_part *part = part_window_find(&fetching->window, position);
    if (reply->checkpoint_part.data == nullptr) {
        /* A running job needs the receiver. In that case, the timeout repeats the request. */
        if (part != nullptr && fetching->phase == FETCHING_PARTS) {
            abort_fetch(fetching, GONE_MESSAGE);
        }
        return;
    }
    /* A duplicate postpones the timeout too, because the expected part may be queued behind it. */
    fetching->asked_ms = core_now_ms(fetching->core);
    if (part == nullptr) {
        return;
    }
    fetching->attempts = 1;
    part_window_measure(&fetching->window, part, fetching->asked_ms);
    part_window_answer(&fetching->window, part, entry_reference(reply->checkpoint_part.data));
    if (fetching->phase == FETCHING_PARTS) {
        fetch_next(fetching);
    } else {
        fill_window(fetching);
    }
}

void fetching_part(struct fetching *fetching, uint64_t peer_id, const struct peer_message *part)
{
    if (peer_id != fetching->offer.peer_id ||
        !hash128_equal(part->checkpoint_part.checkpoint, fetching->offer.checkpoint)) {
        return; /* a reply to an abandoned request */
    }
    if (part->checkpoint_part.file > 0) {
        if (fetching->phase == FETCHING_PARTS || fetching->phase == FETCHING_WRITING) {
            receive_file_part(fetching, part);
        }
    } else if (fetching->phase == FETCHING_LIST &&
               part->checkpoint_part.offset == fetching->list_bytes.len) {
        receive_list_part(fetching, part);
    }
}

/* ---- periodic work ---- */

static void remove_leftovers(struct pool_work *work)
{
    struct fetching *fetching = (struct fetching *)work;
    const struct file_system *files = fetching->core->config.files;
    fetching->ok = files->remove_tree(files->context, fetching->path, &fetching->error);
}

static void start_removing_leftovers(struct fetching *fetching)
{
    if (fetching->has_leftovers) {
        fetching_run_step(fetching, FETCHING_CLEANING, remove_leftovers, clean_done);
    }
}

/* Cancels the fetch and returns true if the fetch is no longer needed. A repair is not needed once
 * the local state is no longer damaged. Any other fetch is not needed once the node has caught up
 * from the log. */
static bool cancel_if_obsolete(struct fetching *fetching)
{
    struct core *core = fetching->core;
    bool is_needed = fetching->offer.is_repair
                         ? damage_find(core, DAMAGE_STATE) != NULL
                         : core_applied_index(core) < fetching->offer.snapshot.index;
    if (is_needed) {
        return false;
    }
    fetching_free_transfer(fetching);
    fetching->phase = FETCHING_IDLE;
    replica_snapshot_fetch_failed(core->replica);
    start_removing_leftovers(fetching);
    return true;
}

void fetching_upkeep(struct fetching *fetching)
{
    struct core *core = fetching->core;
    uint64_t waited_ms = core_now_ms(core) - fetching->asked_ms;
    bool has_timed_out = waited_ms >= core->config.checkpoint_ask_ms;
    switch (fetching->phase) {
    case FETCHING_LIST:
    case FETCHING_PARTS:
        if (cancel_if_obsolete(fetching)) {
            break;
        }
        if (has_timed_out && fetching->attempts == LIMIT_CHECKPOINT_ASKS) {
            abort_fetch(fetching, "the sender does not respond");
        } else if (has_timed_out) {
            repeat_request(fetching);
        }
        break;
    case FETCHING_WAITING:
        /* Make the replica accept the next offer, which the leader repeats regularly. */
        if (has_timed_out && !is_paused(fetching)) {
            fetching->phase = FETCHING_IDLE;
            fetching->unused_since_ms = core_now_ms(core);
            replica_snapshot_fetch_failed(core->replica);
        }
        break;
    case FETCHING_STAGED:
        fetching_try_install(fetching);
        break;
    case FETCHING_IDLE:
        if (core_now_ms(core) - fetching->unused_since_ms >= core->config.staging_kept_ms) {
            start_removing_leftovers(fetching);
        }
        break;
    case FETCHING_OPENING:
    case FETCHING_WRITING:
    case FETCHING_CHECKING:
    case FETCHING_INSTALLING:
    case FETCHING_CLEANING:
        if (fetching->needs_resubmit) {
            start_step(fetching);
        }
        break;
    }
}
