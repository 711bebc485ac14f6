/* node_env.c - opens the core, with callbacks that run it on libuv (struct core_env). */
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>

#include "build.h"
#include "core/membership/upgrade.h"
#include "core/repair/discarded.h"
#include "fatal.h"
#include "node_internal.h"
#include "storage/state_db.h"

/*
 * Size of the thread pool. There is one thread for each job that can run concurrently, so that an
 * entry never has to queue behind an audit. The jobs are:
 * - the core: one job each for applying an entry, auditing, taking a snapshot, taking a backup,
 *   receiving a snapshot, checking the disk space and updating the log mark (storage/log_mark.h),
 *   plus LIMIT_CHECKPOINT_READERS, and LIMIT_VIEW_READS for each enum view_kind
 * - the RPC server: LIMIT_POOL_JOBS
 * - the scrubber and Verify: one disk scan each, in place of which the scrubber may run its audit
 * - ReadLog: one read
 * - prefetching for entries: LIMIT_PREFETCH_PARTS
 * - the console's uploads: TABLE_UPLOADS
 *
 * DNS lookups, prefetching for reads and the check for missing segments use whichever threads are
 * idle.
 */
#define POOL_THREADS "28"

void node_size_pool(void)
{
    setenv("UV_THREADPOOL_SIZE", POOL_THREADS, 0); /* libuv reads this on the pool's first use */
}

static uint64_t env_monotonic_ms(void *)
{
    return node_now_ms();
}

static int64_t env_wall_ms(void *)
{
    return build_wall_ms();
}

static uint64_t env_iteration_us(void *context)
{
    const struct node *node = context;
    /* Time since this iteration polled for events. */
    return uv_hrtime() / 1000 - uv_now(node->loop) * 1000;
}

static void env_send(void *context, uint64_t peer_id, const struct peer_message *message)
{
    struct node *node = context;
    transport_send(node->peers.transport, peer_id, message);
}

static void env_send_bulk(void *context, uint64_t peer_id, const struct peer_message *message)
{
    struct node *node = context;
    bulk_sender_send(&node->bulk_sender, peer_id, message);
}

static uint32_t env_checkpoint_window(void *context, uint64_t peer_id)
{
    const struct node *node = context;
    return transport_checkpoint_window(node->peers.transport, peer_id);
}

static bool env_write_log(void *context, uint64_t generation, uint64_t first_index,
                          struct entry *const *entries, size_t count, struct error *error)
{
    struct node *node = context;
    if (core_role(node->core) == REPLICA_FOLLOWER) {
        answer_first_writing(&node->answer_first, first_index, uv_now(node->loop));
    }
    return log_writer_queue(node->log_writer, generation, first_index, entries, count) ||
           error_set(error, "the log writer's queue is full: the disk is too slow, or the replica "
                            "exceeded its in-flight limit");
}

static bool env_applies_later(void *context, uint64_t index)
{
    const struct node *node = context;
    return answer_first_defers(&node->answer_first, index, uv_now(node->loop));
}

static bool env_prefetches(void *context, const struct entry *entry)
{
    struct node *node = context;
    return stock_prefetch_delays(&node->prefetch, node->core, entry);
}

static void env_warn(void *, const char *what, const char *message_text)
{
    if (strcmp(what, EVENT_SUPERSEDED) == 0) {
        log_info(what, LOG_TEXT("message", message_text));
    } else {
        log_warning(what, LOG_TEXT("message", message_text));
    }
}

static bool env_open_state(void *context, const char *path, struct state_store *state,
                           bool *is_foreign, struct error *error)
{
    const struct node *node = context;
    const struct memory_plan *memory = &node->options->memory;
    struct state_db_options options = {
        .path = path,
        .write_buffer_bytes = memory->write_buffer,
        .stock_cache_bytes = memory->stock_cache,
        .block_cache_bytes = memory->block_cache,
        .id_filter_bytes = memory->id_filter,
        .node_id = node->options->id,
        .is_foreign = is_foreign,
        .compacts_history = node->options->compact_history && is_foreign == NULL,
        .warn = env_warn,
    };
    if (options.compacts_history) {
        log_warning(
            "disk",
            LOG_TEXT("message", "compact-history is on: rewriting the history before starting"));
    }
    struct state_db *db = state_db_open(&options, error);
    if (db == NULL) {
        return false;
    }
    *state = state_db_interface(db);
    return true;
}

static bool env_check_state(void *, const char *path, struct error *error)
{
    enum check_result result = file_check_state(path, error);
    error->kind = result == CHECK_DAMAGED ? ERROR_DAMAGED : ERROR_OTHER;
    return result == CHECK_SOUND;
}

struct pool_request {
    uv_work_t request;
    struct pool_work *work;
};

static void env_run_in_pool_run(uv_work_t *request)
{
    struct pool_request *pool_request = request->data;
    state_db_enter_thread();
    pool_request->work->run(pool_request->work);
}

static void env_run_in_pool_done(uv_work_t *request, int status)
{
    struct pool_request *pool_request = request->data;
    (void)status; /* work is never cancelled */
    pool_request->work->done(pool_request->work);
    free(pool_request);
}

static bool env_run_in_pool(void *context, struct pool_work *work, struct error *error)
{
    struct node *node = context;
    struct pool_request *request = memory_zalloc(sizeof *request);
    request->request.data = request;
    request->work = work;
    int status =
        uv_queue_work(node->loop, &request->request, env_run_in_pool_run, env_run_in_pool_done);
    if (status != 0) {
        free(request);
        return error_set(error, "cannot queue work on the thread pool: %s", uv_strerror(status));
    }
    return true;
}

/* During shutdown, the core's pool jobs together count as one closing part (see close_parts). */
static void env_jobs_finished(void *context)
{
    const struct node *node = context;
    if (node->closing > 0) {
        node_part_closed(context);
    }
}

static const char *state_name(enum replica_state state)
{
    switch (state) {
    case REPLICA_FOLLOWER:
        return "follower";
    case REPLICA_CANDIDATE:
        return "candidate";
    case REPLICA_LEADER:
        break;
    }
    return "leader";
}

static void env_role_changed(void *context)
{
    struct node *node = context;
    log_info("role", LOG_TEXT("state", state_name(core_role(node->core))),
             LOG_NUMBER("term", core_term(node->core)),
             LOG_NUMBER("leader", core_leader_id(node->core)));
    peers_log_leader_change(&node->peers);
    if (node->peers.forwarder != NULL) {
        peers_sync_leader(&node->peers);
    }
}

bool node_open_core(struct node *node, struct error *error)
{
    const struct node_options *options = node->options;
    /* random[0] must not be 0. It goes into the incarnation, the random id of a new data
     * directory. random[1] is the core's random seed. */
    uint64_t random[2] = {0};
    while (random[0] == 0) {
        if (getrandom(random, sizeof random, 0) != sizeof random) {
            return error_set(error, "cannot get random bytes from the system");
        }
    }
    const struct core_env env = {
        .context = node,
        .monotonic_ms = env_monotonic_ms,
        .wall_ms = env_wall_ms,
        .iteration_us = env_iteration_us,
        .send = env_send,
        .send_bulk = env_send_bulk,
        .checkpoint_window = env_checkpoint_window,
        .write_log = env_write_log,
        .applies_later = env_applies_later,
        .prefetches = env_prefetches,
        .open_state = env_open_state,
        .check_state = env_check_state,
        .run_in_pool = env_run_in_pool,
        .role_changed = env_role_changed,
        .warn = env_warn,
        .jobs_finished = env_jobs_finished,
    };
    const struct core_config config = {
        .id = options->id,
        .address = options->advertise_peer,
        .members = options->members,
        .member_count = options->member_count,
        .cluster_id = options->cluster_id,
        .election_timeout_ms = options->election_timeout_ms,
        .heartbeat_ms = options->heartbeat_ms,
        .replica_limits = {.tail_bytes = options->memory.log_tail,
                           .unsynced_bytes = options->memory.log_unsynced,
                           .inflight_bytes = options->memory.log_unsynced},
        .proposer_limits.waiting_bytes = options->memory.waiting_commands,
        .waiting_read_bytes = options->memory.waiting_reads,
        .state_open_bytes = options->memory.write_buffer,
        .disk_reserve_bytes = options->disk_reserve_bytes,
        .data = options->data,
        .files = &file_system_posix,
        .new_incarnation = core_new_incarnation(random[0], build_ledger_version_known()),
        .log_segment_bytes = options->log_segment_bytes,
        .snapshot_log_entries = options->snapshot_log_entries,
        .snapshot_log_bytes = options->snapshot_log_bytes,
        .held_log_bytes = options->held_log_bytes,
        .ledger_version_known = build_ledger_version_known(),
        .accepted_loss_term = options->accepted_loss_term,
        .seed = (uint32_t)random[1],
    };
    return core_open(node->core, &config, &env, error);
}
