/*
 * snapshots.c - the state machine of snapshots.h. It takes one snapshot or removes one checkpoint
 * at a time.
 *
 * A snapshot is the manifest's record that the state is durable up to a log index. A checkpoint is
 * a copy of the state's files at that index, which can be offered to peers.
 *
 * The steps of a snapshot are ordered so that the node can restart after a crash at any point
 * (storage/data_directory.h, raft/snapshot.c):
 * 1. Flush the state up to some index, by creating a checkpoint.
 * 2. Make the directory entries of the state and its files durable.
 * 3. Record {index, term, members} in the manifest.
 * 4. Tell libraft that its log starts after that index.
 * 5. Delete the old log segments.
 *
 * The checkpoint itself need not survive a crash, because the next start removes it.
 */
#include "snapshots.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

#include "base/planted.h"
#include "checkpoint_server.h"
#include "core/core_private.h"
#include "core/membership/incarnations.h"

/* A request for a checkpoint expires after this time. A peer that still needs the checkpoint
 * repeats its request. */
#define PEER_REQUEST_LIFETIME_MS 2000
/* Timeout of a snapshot_call. It is much longer than a memtable flush takes. */
#define CALL_TIMEOUT_MS 30000

enum snapshots_phase {
    SNAPSHOTS_IDLE,
    SNAPSHOTS_TAKING,
    SNAPSHOTS_TAKEN,
    SNAPSHOTS_STORING,
    SNAPSHOTS_TRIMMING,
    SNAPSHOTS_REMOVING,
};

struct snapshots {
    struct pool_work work; /* must be the first member */
    struct core *core;
    enum snapshots_phase phase;
    bool is_suspended; /* set by snapshots_suspend; no new operation starts */
    bool is_abandoned; /* new requests are refused */
    struct checkpoint_server server;

    bool is_wanted; /* a peer needs a checkpoint that does not exist yet */
    /* When a peer last asked for that checkpoint. */
    uint64_t wanted_ms;
    bool is_wanted_for_repair; /* valid while is_wanted is set */
    uint64_t applied_bytes;    /* bytes applied since the last snapshot, or since startup */
    uint64_t stored_index;     /* index of the manifest's snapshot, which limits log trimming */
    int64_t taken_ms;
    uint64_t must_trim_to; /* set by snapshots_must_trim */

    STAILQ_HEAD(snapshot_calls, snapshot_call) calls; /* in order of arrival */
    size_t call_count;

    /* State of the operation in progress. */
    bool needs_resubmit; /* the pool refused the current step */
    bool ok;
    struct error error;
    struct buffer incarnations;
    char *old_path; /* checkpoint to remove first, or NULL */
    char *path;
    bool will_offer; /* the checkpoint will be offered, so it needs a file list */
    bool keeps_log;  /* the snapshot trims no entries */
    /* The value of applied_bytes when the operation began. */
    uint64_t bytes_before;
    uint64_t index; /* applied index of the checkpoint */
    struct checkpoint_list list;
    struct replica_snapshot point;
    struct snapshot snapshot;
    uint64_t trim_up_to;
};

static void reload_stored_snapshot(struct snapshots *snapshots)
{
    data_directory_snapshot(snapshots->core->directory, &snapshots->snapshot);
    snapshots->stored_index = snapshots->snapshot.index;
}

struct snapshots *snapshots_new(struct core *core)
{
    struct snapshots *snapshots = memory_zalloc(sizeof *snapshots);
    snapshots->core = core;
    snapshots->server.core = core;
    reload_stored_snapshot(snapshots);
    STAILQ_INIT(&snapshots->calls);
    return snapshots;
}

/* Frees the memory of the current operation and returns to the idle phase. */
static void clear_work(struct snapshots *snapshots)
{
    free(snapshots->old_path);
    free(snapshots->path);
    snapshots->old_path = NULL;
    snapshots->path = NULL;
    buffer_free(&snapshots->incarnations);
    checkpoint_list_free(&snapshots->list);
    snapshots->phase = SNAPSHOTS_IDLE;
}

void snapshots_free(struct snapshots *snapshots)
{
    if (snapshots == NULL) {
        return;
    }
    assert(snapshots->call_count == 0);
    clear_work(snapshots);
    free(checkpoint_server_withdraw(&snapshots->server));
    free(snapshots);
}

void snapshots_applied(struct snapshots *snapshots, size_t bytes)
{
    snapshots->applied_bytes += bytes;
}

uint64_t snapshots_stored_index(const struct snapshots *snapshots)
{
    return snapshots->stored_index;
}

/* Returns the index after which libraft's log starts. This is the index of the manifest's snapshot,
 * or the applied index at startup. */
static uint64_t last_snapshot_index(const struct snapshots *snapshots)
{
    struct replica_status status;
    replica_status_get(snapshots->core->replica, &status);
    return status.snapshot_index;
}

/* ---- steps ---- */

/* Submits the current step. If the pool refuses it, the next upkeep retries. */
static void start_step(struct snapshots *snapshots)
{
    struct error ignored;
    snapshots->needs_resubmit = !core_work_start(snapshots->core, &snapshots->work, &ignored);
}

static void run_step(struct snapshots *snapshots, enum snapshots_phase phase,
                     void (*run)(struct pool_work *work), void (*done)(struct pool_work *work))
{
    snapshots->phase = phase;
    snapshots->ok = false;
    snapshots->error = (struct error){0};
    snapshots->work = (struct pool_work){run, done};
    start_step(snapshots);
}

/* Called when a step has finished. Returns true if the next step may run. A failed step is
 * fatal. */
static bool can_continue(struct snapshots *snapshots)
{
    if (!snapshots->ok) {
        core_fail(snapshots->core, &snapshots->error);
    }
    return snapshots->ok && core_is_working(snapshots->core);
}

static bool remove_tree(const struct snapshots *snapshots, const char *path, struct error *error)
{
    const struct file_system *files = snapshots->core->config.files;
    return path == NULL || files->remove_tree(files->context, path, error);
}

/* Trims the log unless trim_up_to is 0. Then removes the new checkpoint, unless it will be offered
 * to a peer. */
static void trim(struct pool_work *work)
{
    struct snapshots *snapshots = (struct snapshots *)work;
    snapshots->ok =
        (snapshots->trim_up_to == 0 ||
         log_store_trim(snapshots->core->log, snapshots->trim_up_to, &snapshots->error)) &&
        (snapshots->will_offer || remove_tree(snapshots, snapshots->path, &snapshots->error));
}

static void trim_done(struct pool_work *work)
{
    struct snapshots *snapshots = (struct snapshots *)work;
    struct core *core = snapshots->core;
    if (can_continue(snapshots) && snapshots->will_offer) {
        /* Restart the idle timeout only if a peer has asked for this checkpoint. Otherwise the
         * checkpoint inherits the expiry time of the previous one. */
        if (snapshots->is_wanted) {
            snapshots->server.asked_ms = core_now_ms(core);
        }
        checkpoint_server_offer(&snapshots->server, snapshots->path, snapshots->index,
                                &snapshots->list);
        snapshots->path = NULL;
        snapshots->is_wanted = false;
    }
    clear_work(snapshots);
    core_work_ended(core);
}

static void store(struct pool_work *work)
{
    struct snapshots *snapshots = (struct snapshots *)work;
    struct core *core = snapshots->core;
    const struct file_system *files = core->config.files;
    /* This process may have created the state's directory. Sync its parent before the manifest
     * depends on it. */
    snapshots->ok =
        files->sync_directory(files->context, core->config.data, &snapshots->error) &&
        incarnations_store(core, buffer_bytes(&snapshots->incarnations), &snapshots->error) &&
        data_directory_store_snapshot(core->directory, &snapshots->snapshot, &snapshots->error);
}

static void store_done(struct pool_work *work)
{
    struct snapshots *snapshots = (struct snapshots *)work;
    struct core *core = snapshots->core;
    struct error error;
    if (!can_continue(snapshots)) {
        clear_work(snapshots);
    } else if (!replica_snapshot_taken(core->replica, &snapshots->point, snapshots->keeps_log,
                                       core_now_ms(core), &snapshots->trim_up_to, &error)) {
        core_fail(core, &error);
        clear_work(snapshots);
    } else {
        snapshots->applied_bytes -= snapshots->bytes_before;
        reload_stored_snapshot(snapshots);
        snapshots->trim_up_to = log_holds_limit_trim(core, snapshots->trim_up_to);
        if (PLANTED(TRIM_PAST_SNAPSHOT)) {
            snapshots->trim_up_to = core_applied_index(core);
        }
        snapshots->taken_ms = core->env.wall_ms(core->env.context);
        run_step(snapshots, SNAPSHOTS_TRIMMING, trim, trim_done);
    }
    core_work_ended(core);
}

static void create_checkpoint(struct pool_work *work)
{
    struct snapshots *snapshots = (struct snapshots *)work;
    const struct core *core = snapshots->core;
    const struct state_store *state = &core->applier.state;
    snapshots->ok =
        remove_tree(snapshots, snapshots->old_path, &snapshots->error) &&
        state->ops->checkpoint(state->state, snapshots->path, &snapshots->index,
                               &snapshots->error) &&
        (!snapshots->will_offer || checkpoint_list_make(core->config.files, snapshots->path,
                                                        &snapshots->list, &snapshots->error));
    if (snapshots->ok && snapshots->will_offer) {
        data_directory_lineage(core->directory, &snapshots->list.lineage);
    }
}

/* Removes the checkpoint directory. Creates the directory first, because a failed checkpoint may
 * have left none, and removing a missing directory is an error. */
static void remove_new_checkpoint(struct pool_work *work)
{
    struct snapshots *snapshots = (struct snapshots *)work;
    const struct file_system *files = snapshots->core->config.files;
    snapshots->ok = files->make_directory(files->context, snapshots->path, &snapshots->error) &&
                    remove_tree(snapshots, snapshots->path, &snapshots->error);
}

/* Removes the checkpoint of a damaged state, without storing or offering it. */
static void discard(struct snapshots *snapshots)
{
    snapshots->will_offer = false;
    run_step(snapshots, SNAPSHOTS_REMOVING, remove_new_checkpoint, trim_done);
}

/* Continues after the checkpoint was created. The checkpoint may include an entry that the pool has
 * committed but the event loop has not yet seen as applied. In that case, the next upkeep calls
 * this again. */
static void store_when_applied(struct snapshots *snapshots)
{
    struct core *core = snapshots->core;
    snapshots->phase = SNAPSHOTS_TAKEN;
    if (core_is_halted(core)) {
        discard(snapshots);
        return;
    }
    if (snapshots->index > core_applied_index(core)) {
        return;
    }
    if (PLANTED(SNAPSHOT_AHEAD)) {
        snapshots->index = core_applied_index(core);
    }
    if (snapshots->index == last_snapshot_index(snapshots)) {
        /* Nothing was applied since the last snapshot, so the manifest needs no update. */
        snapshots->trim_up_to = 0;
        run_step(snapshots, SNAPSHOTS_TRIMMING, trim, trim_done);
    } else if (!replica_snapshot_at(core->replica, snapshots->index, &snapshots->point,
                                    &snapshots->error)) {
        core_fail(core, &snapshots->error);
        clear_work(snapshots);
    } else {
        core_snapshot_of(&snapshots->point, &snapshots->snapshot);
        incarnations_encode(core, &snapshots->incarnations);
        run_step(snapshots, SNAPSHOTS_STORING, store, store_done);
    }
}

static void create_checkpoint_done(struct pool_work *work)
{
    struct snapshots *snapshots = (struct snapshots *)work;
    struct core *core = snapshots->core;
    bool is_damaged = !snapshots->ok && snapshots->error.kind == ERROR_DAMAGED;
    if (is_damaged) {
        damage_or_fail(core, DAMAGE_BY_USE, &snapshots->error);
    }
    if (is_damaged && core_is_working(core)) {
        discard(snapshots);
    } else if (!is_damaged && can_continue(snapshots)) {
        store_when_applied(snapshots);
    } else {
        clear_work(snapshots);
    }
    core_work_ended(core);
}

static void remove_checkpoint(struct pool_work *work)
{
    struct snapshots *snapshots = (struct snapshots *)work;
    snapshots->ok = remove_tree(snapshots, snapshots->old_path, &snapshots->error);
}

static void remove_checkpoint_done(struct pool_work *work)
{
    struct snapshots *snapshots = (struct snapshots *)work;
    struct core *core = snapshots->core;
    (void)can_continue(snapshots); /* no step follows, but a failure must be recorded */
    clear_work(snapshots);
    core_work_ended(core);
}

/* ---- deciding when to take a snapshot ---- */

static bool is_being_fetched(const struct snapshots *snapshots)
{
    const struct checkpoint_server *server = &snapshots->server;
    return server->path != NULL && repair_may_offer_state(snapshots->core) &&
           core_now_ms(snapshots->core) - server->asked_ms <
               snapshots->core->config.checkpoint_kept_ms;
}

/* Returns true if the log is too large to postpone a snapshot any longer. */
static bool is_log_too_large(const struct core *core)
{
    uint64_t entries = log_store_last_index(core->log) + 1 - log_store_first_index(core->log);
    return log_store_disk_bytes(core->log) >= core->config.held_log_bytes ||
           entries >= LIMIT_HELD_LOG_ENTRIES;
}

static bool is_due(const struct snapshots *snapshots)
{
    const struct core *core = snapshots->core;
    if (!replica_can_snapshot(core->replica)) {
        return false;
    }
    if (is_being_fetched(snapshots) && !is_log_too_large(core)) {
        return false;
    }
    /* repair_log.c wants a damaged log segment trimmed. That is possible once all entries of the
     * segment have been applied. */
    if (snapshots->must_trim_to != 0 && core_applied_index(core) > snapshots->must_trim_to) {
        return true;
    }
    uint64_t entries = core_applied_index(core) - snapshots->stored_index;
    /* If disk space is low, take the snapshot early. A trim always keeps the last trailing_entries
     * entries, so wait for twice that many to make the trim worthwhile. */
    if (disk_watch_is_low(core->disk_watch) &&
        entries >
            2 * (uint64_t)replica_limits_complete(&core->config.replica_limits).trailing_entries) {
        return true;
    }
    /* Postpone snapshots during a repair. The repair fetches a copy of the state from a peer, and
     * that copy is unusable if it is older than this node's snapshot. */
    if (repair_awaits_copy(core) && !is_log_too_large(core)) {
        return false;
    }
    return snapshots->applied_bytes >= core->config.snapshot_log_bytes ||
           entries >= core->config.snapshot_log_entries;
}

/* Returns true if a checkpoint should be taken now for a peer. A checkpoint must have the same
 * index as a snapshot. It can therefore be taken only if a new snapshot is possible, or if the
 * state is still at the last snapshot.
 *
 * As a side effect, drops the peer's request if it has expired or the state is damaged. */
static bool should_checkpoint_for_peer(struct snapshots *snapshots)
{
    const struct core *core = snapshots->core;
    if (core_now_ms(core) - snapshots->wanted_ms >= PEER_REQUEST_LIFETIME_MS ||
        !repair_may_offer_state(core)) {
        snapshots->is_wanted = false;
    }
    return snapshots->is_wanted && (replica_can_snapshot(core->replica) ||
                                    core_applied_index(core) == last_snapshot_index(snapshots));
}

/* Returns true if a snapshot that only a peer needs must leave the log untrimmed. During a repair,
 * this state may be wrong too, even if no audit has found that yet. A sound member that is absent
 * must then be able to catch up from the log. */
static bool holds_log_for_repair(const struct snapshots *snapshots)
{
    const struct core *core = snapshots->core;
    return (snapshots->is_wanted_for_repair || repair_awaits_copy(core)) &&
           !is_log_too_large(core) && !disk_watch_is_low(core->disk_watch);
}

/* ---- operator requests ---- */

static void end_first_call(struct snapshots *snapshots, bool ok, uint64_t index, const char *why)
{
    struct snapshot_call *call = STAILQ_FIRST(&snapshots->calls);
    STAILQ_REMOVE_HEAD(&snapshots->calls, next);
    snapshots->call_count--;
    call->ok = ok;
    call->index = index;
    error_set(&call->error, "%s", why);
    call->ended(call);
}

/* Ends the requests that are satisfied or have timed out. The loop stops at the first request that
 * must still wait, because later requests have neither a lower index nor an earlier deadline. */
static void end_calls(struct snapshots *snapshots)
{
    const struct core *core = snapshots->core;
    uint64_t index = last_snapshot_index(snapshots);
    const struct snapshot_call *first;
    while ((first = STAILQ_FIRST(&snapshots->calls)) != NULL) {
        if (first->min_index <= index) {
            end_first_call(snapshots, true, index, "");
        } else if (core_now_ms(core) - first->begun_ms >= CALL_TIMEOUT_MS) {
            end_first_call(
                snapshots, false, 0,
                "timed out: this node is catching up, has no leader, or has a very slow disk");
        } else {
            break;
        }
    }
}

void snapshots_abandon(struct snapshots *snapshots)
{
    snapshots->is_abandoned = true;
    while (snapshots->call_count > 0) {
        end_first_call(snapshots, false, 0, "this node is stopping");
    }
}

/* Returns true if the log could be trimmed, but no snapshot is possible until a new entry is
 * applied. At startup, libraft's log starts after the applied index (raft/start.c), so libraft
 * cannot accept a snapshot at that index. The log on disk, however, still reaches back to the
 * manifest's older snapshot. */
static bool needs_entry_to_trim(const struct snapshots *snapshots)
{
    const struct core *core = snapshots->core;
    const size_t trailing = replica_limits_complete(&core->config.replica_limits).trailing_entries;
    struct replica_status status;
    replica_status_get(core->replica, &status);
    return snapshots->stored_index < status.snapshot_index &&
           core_applied_index(core) == status.snapshot_index &&
           status.snapshot_index >= status.first_index + trailing;
}

bool snapshots_request(struct snapshots *snapshots, struct snapshot_call *call, struct error *why)
{
    const struct core *core = snapshots->core;
    if (!core_is_working(core) || snapshots->is_abandoned) {
        return error_set(why, "this node is stopping");
    }
    if (!core_has_usable_state(core)) {
        return error_set(why, "the state of this node is being repaired; try again afterwards");
    }
    if (snapshots->call_count == LIMIT_SNAPSHOT_CALLS) {
        return error_set(why, "%d calls are already waiting for a snapshot of this node",
                         LIMIT_SNAPSHOT_CALLS);
    }
    if (is_being_fetched(snapshots)) {
        return error_set(why,
                         "the snapshot at entry %" PRIu64
                         " is being sent to another node, or was in the last %" PRIu64
                         " s. A new snapshot would restart that transfer: try again later",
                         snapshots->server.index, core->config.checkpoint_kept_ms / 1000);
    }
    if (needs_entry_to_trim(snapshots)) {
        return error_set(
            why,
            "nothing has been written since this node started: its state at entry %" PRIu64
            " is on disk, but the log can be trimmed only after a new entry. Try again after the "
            "next write",
            core_applied_index(core));
    }
    call->min_index = core_applied_index(core);
    call->begun_ms = core_now_ms(core);
    STAILQ_INSERT_TAIL(&snapshots->calls, call, next);
    snapshots->call_count++;
    return true;
}

int64_t snapshots_taken_ms(const struct snapshots *snapshots)
{
    return snapshots->taken_ms;
}

static bool is_requested(const struct snapshots *snapshots)
{
    return snapshots->call_count > 0 && !is_being_fetched(snapshots) &&
           replica_can_snapshot(snapshots->core->replica);
}

/* ---- periodic work ---- */

static void begin_snapshot(struct snapshots *snapshots, bool will_offer)
{
    struct core *core = snapshots->core;
    snapshots->old_path = checkpoint_server_withdraw(&snapshots->server);
    snapshots->path = data_directory_checkpoint_path(core->directory, core_applied_index(core));
    snapshots->will_offer = will_offer;
    snapshots->bytes_before = snapshots->applied_bytes;
    run_step(snapshots, SNAPSHOTS_TAKING, create_checkpoint, create_checkpoint_done);
}

void snapshots_upkeep(struct snapshots *snapshots)
{
    struct checkpoint_server *server = &snapshots->server;
    end_calls(snapshots);
    if (snapshots->phase == SNAPSHOTS_TAKEN) {
        store_when_applied(snapshots);
    } else if (snapshots->phase != SNAPSHOTS_IDLE && snapshots->needs_resubmit) {
        start_step(snapshots);
    }
    if (snapshots->phase != SNAPSHOTS_IDLE || snapshots->is_suspended) {
        return;
    }
    /* There are three reasons to act: a peer needs a checkpoint (`wanted`), a snapshot is due or
     * requested (`due`), or no peer uses the offered checkpoint any longer (`removal`). */
    bool has_state = !core_is_halted(snapshots->core);
    bool wanted = has_state && should_checkpoint_for_peer(snapshots);
    bool due = has_state && (is_due(snapshots) || is_requested(snapshots));
    bool removal = server->path != NULL && !is_being_fetched(snapshots);
    /* The offered checkpoint must be withdrawn first. Block new reads of it, and wait for running
     * ones to finish. */
    server->is_suspended = wanted || due || removal;
    if (!server->is_suspended || checkpoint_server_is_busy(server)) {
        return;
    }
    if (wanted || due) {
        snapshots->keeps_log = !due && holds_log_for_repair(snapshots);
        /* A peer that was fetching the old checkpoint will need the new one, so the new checkpoint
         * is offered in that case too. */
        begin_snapshot(snapshots, wanted || is_being_fetched(snapshots));
    } else {
        snapshots->old_path = checkpoint_server_withdraw(server);
        run_step(snapshots, SNAPSHOTS_REMOVING, remove_checkpoint, remove_checkpoint_done);
    }
    server->is_suspended = false;
}

/* ---- serving peers and repairs ---- */

static bool describe(struct snapshots *snapshots, uint64_t min_index, bool is_repair,
                     struct hash128 *checkpoint)
{
    struct checkpoint_server *server = &snapshots->server;
    uint64_t now = core_now_ms(snapshots->core);
    if (server->path != NULL && server->index >= min_index) {
        /* The offered checkpoint always belongs to the last snapshot, because it is withdrawn
         * before a new snapshot starts. */
        assert(server->index == last_snapshot_index(snapshots));
        server->asked_ms = now;
        *checkpoint = server->name;
        return true;
    }
    snapshots->is_wanted_for_repair =
        is_repair || (snapshots->is_wanted && snapshots->is_wanted_for_repair);
    snapshots->is_wanted = true;
    snapshots->wanted_ms = now;
    return false;
}

bool snapshots_describe(struct snapshots *snapshots, uint64_t index, struct hash128 *checkpoint)
{
    if (!repair_may_offer_state(snapshots->core) || repair_has_sound_successor(snapshots->core)) {
        repair_note_refused_snapshot(snapshots->core);
        return false;
    }
    assert(snapshots->server.path == NULL || snapshots->server.index == index);
    return describe(snapshots, index, false, checkpoint);
}

void snapshots_must_trim(struct snapshots *snapshots, uint64_t up_to)
{
    snapshots->must_trim_to = up_to;
    replica_discard_entries(snapshots->core->replica, up_to);
}

bool snapshots_describe_since(struct snapshots *snapshots, uint64_t min_index,
                              struct hash128 *checkpoint)
{
    return describe(snapshots, min_index, true, checkpoint);
}

void snapshots_answer(struct snapshots *snapshots, uint64_t peer_id, const struct peer_message *ask)
{
    checkpoint_server_answer(&snapshots->server, peer_id, ask);
}

/* ---- replacing the state ---- */

bool snapshots_suspend(struct snapshots *snapshots)
{
    snapshots->is_suspended = true;
    snapshots->server.is_suspended = true;
    return snapshots->phase == SNAPSHOTS_IDLE && !checkpoint_server_is_busy(&snapshots->server);
}

void snapshots_resume(struct snapshots *snapshots)
{
    snapshots->is_suspended = false;
    snapshots->server.is_suspended = false;
}

char *snapshots_replaced(struct snapshots *snapshots)
{
    assert(snapshots->phase == SNAPSHOTS_IDLE);
    char *path = checkpoint_server_withdraw(&snapshots->server);
    snapshots->applied_bytes = 0;
    reload_stored_snapshot(snapshots);
    snapshots->taken_ms = snapshots->core->env.wall_ms(snapshots->core->env.context);
    snapshots->is_wanted = false;
    snapshots_resume(snapshots);
    return path;
}
