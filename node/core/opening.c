/*
 * opening.c - opens, starts and closes a core (core.h).
 *
 * A failure to open is reported as a one-line message. Closing fails if a disk error has occurred
 * since the last event-loop iteration, or if the state cannot be flushed.
 */
#include "core_private.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

#include "base/planted.h"
#include "core/membership/incarnations.h"
#include "core/membership/startup_load.h"
#include "part_envs.h"
#include "replica_env.h"
#include "state_audit.h"

static void set_defaults(struct core_config *config)
{
    if (config->ledger_version_known == 0) {
        config->ledger_version_known = LEDGER_VERSION;
    }
    if (config->snapshot_log_entries == 0) {
        config->snapshot_log_entries = SNAPSHOT_LOG_ENTRIES;
    }
    if (config->snapshot_log_bytes == 0) {
        config->snapshot_log_bytes = SNAPSHOT_LOG_BYTES;
    }
    if (config->held_log_bytes == 0) {
        config->held_log_bytes = HELD_LOG_BYTES;
    }
    if (config->digest_interval == 0) {
        config->digest_interval = DIGEST_INTERVAL_ENTRIES;
    }
    if (config->checkpoint_ask_ms == 0) {
        config->checkpoint_ask_ms = CHECKPOINT_ASK_MS;
    }
    if (config->checkpoint_kept_ms == 0) {
        config->checkpoint_kept_ms = CHECKPOINT_KEPT_MS;
    }
    if (config->staging_kept_ms == 0) {
        config->staging_kept_ms = STAGING_KEPT_MS;
    }
    if (config->election_timeout_ms == 0) {
        config->election_timeout_ms = DEFAULT_ELECTION_TIMEOUT_MS;
    }
    /* The replica can offer a snapshot only if a checkpoint exists. If there is none, the replica
     * skips the offer, and the core creates a checkpoint for the next offer. To make sure that the
     * checkpoint still exists then, keep it for at least two offer intervals. */
    uint64_t two_offers_ms =
        UINT64_C(2) * REPLICA_OFFER_ELECTION_TIMEOUTS * config->election_timeout_ms;
    if (config->checkpoint_kept_ms < two_offers_ms) {
        config->checkpoint_kept_ms = two_offers_ms;
    }
}

/* Asserts that the replica allows more entries in flight than the proposer. That leaves room for
 * the barrier, which is the first entry of a new leader (base/limits.h). */
static void assert_limits(const struct core_config *config)
{
    struct replica_limits replica = replica_limits_complete(&config->replica_limits);
    struct proposer_limits proposer = proposer_limits_complete(&config->proposer_limits);
    assert(proposer.inflight_entries < replica.inflight_entries);
}

bool core_configured_cluster_id(const struct core_config *config, uint64_t *cluster_id,
                                struct error *error)
{
    struct buffer bootstrap = {0};
    *cluster_id = config->cluster_id;
    if (config->member_count == 0) {
        return true;
    }
    bool has_id = replica_bootstrap_entry(config->members, config->member_count, &bootstrap,
                                          cluster_id, error);
    buffer_free(&bootstrap);
    return has_id && (config->cluster_id == 0 || config->cluster_id == *cluster_id ||
                      error_set(error,
                                "--initial-cluster gives cluster id %016" PRIx64
                                ", but --cluster-id is %016" PRIx64 ": correct one of them",
                                *cluster_id, config->cluster_id));
}

struct core *core_new(void)
{
    return memory_zalloc(sizeof(struct core));
}

void core_free(struct core *core)
{
    assert(core->directory == NULL);
    free(core);
}

bool core_open(struct core *core, const struct core_config *config, const struct core_env *env,
               struct error *error)
{
    *core = (struct core){.config = *config, .env = *env, .state = REPLICA_FOLLOWER};
    assert_limits(config);
    set_defaults(&core->config);
    core->found = memory_zalloc(sizeof *core->found);
    if (!core_configured_cluster_id(config, &core->cluster_id, error) ||
        !startup_load_open(core, core->found, error)) {
        struct error ignored; /* nothing was applied, so a failed flush loses nothing */
        (void)core_close(core, &ignored);
        return false;
    }
    return true;
}

bool core_start(struct core *core, struct error *error)
{
    const struct proposer_env proposer = core_proposer_env(core);
    core->proposer = proposer_new(&proposer, &core->config.proposer_limits);
    const struct applier_env applier = core_applier_env(core);
    applier_start(&core->applier, &applier, core->config.light_lines);
    struct reads_env reads = core_reads_env(core);
    reads.max_bytes = core->config.waiting_read_bytes;
    core->reads = reads_new(&reads);
    core->snapshots = snapshots_new(core);
    core->backups = backups_new(core);
    core->fetching = fetching_new(core);
    core->disk_watch = disk_watch_new(core);
    const struct replica_env env = core_replica_env(core);
    const struct digests_env digests = core_digests_env(core, &env);
    core->digests = digests_new(core->config.id, core->config.digest_interval, &digests);
    core_begin_digests(core);
    if (PLANTED(LINEAGE_FORGOTTEN)) {
        digests_set_lineage(core->digests, &(struct lineage){0});
    }
    const struct replica_config config = {
        .id = core->config.id,
        .address = core->address,
        .members = core->config.members,
        .member_count = core->config.member_count,
        .cluster_id = core->cluster_id,
        .election_timeout_ms = core->config.election_timeout_ms,
        .heartbeat_ms = core->config.heartbeat_ms,
        .seed = core->config.seed,
        .limits = core->config.replica_limits,
    };
    core->replica = replica_open(&config, &env, error);
    if (core->replica == NULL) {
        return false;
    }
    const struct snapshot *snapshot = &core->found->snapshot;
    bool knows_incarnations;
    uint64_t lost_term;
    if (!incarnations_start(core, snapshot->index, &knows_incarnations, error) ||
        !log_tail_start(core, &lost_term, error)) {
        return false;
    }
    if (core_is_halted(core)) {
        /* A halted node is one whose state is damaged and unusable. It may vote only if it still
         * knows all registered incarnations, the ids of the nodes' data directories
         * (incarnations.h). */
        replica_halt(core->replica, knows_incarnations || PLANTED(VOTES_WITHOUT_INCARNATIONS));
    }
    const struct replica_disk disk = {
        .snapshot =
            {
                .index = snapshot->index,
                .term = snapshot->term,
                .configuration_index = snapshot->configuration_index,
                .configuration = bytes_of(snapshot->configuration, snapshot->configuration_len),
            },
        .term = data_directory_term(core->directory),
        .voted_for = data_directory_voted_for(core->directory),
        .entries = core->found->entries,
        .entry_count = core->found->count,
        .applied_index = core_applied_index(core),
        .lost_term = lost_term,
    };
    bool started = replica_start(core->replica, &disk, core_now_ms(core), error);
    if (started) {
        damage_start(core, &core->found->state_error);
    }
    startup_load_free(core->found);
    core->found = NULL;
    return core_checked(core, started, error);
}

void core_abandon(struct core *core)
{
    core->is_abandoned = true;
    audit_abandon(core);
    view_reads_stop(core);
    proposer_abandon(core->proposer);
    reads_abandon(core->reads);
    snapshots_abandon(core->snapshots);
}

void core_reconfigure(struct core *core, const struct core_config *config)
{
    core->config.disk_reserve_bytes = config->disk_reserve_bytes;
    core->config.snapshot_log_entries = config->snapshot_log_entries;
    core->config.snapshot_log_bytes = config->snapshot_log_bytes;
    core->config.held_log_bytes = config->held_log_bytes;
}

bool core_close(struct core *core, struct error *error)
{
    assert(core->pool_jobs == 0);
    if (core->proposer != NULL) {
        core_abandon(core);
        proposer_free(core->proposer);
        reads_free(core->reads);
    }
    disk_watch_free(core->disk_watch);
    digests_free(core->digests);
    fetching_free(core->fetching);
    snapshots_free(core->snapshots);
    backups_free(core->backups);
    replica_close(core->replica);
    startup_load_free(core->found);
    bool flushed = log_tail_close(core, error);
    flushed = applier_close(&core->applier, error) && flushed;
    if (core->log != NULL) {
        log_store_close(core->log);
    }
    if (core->directory != NULL) {
        data_directory_close(core->directory);
    }
    registrations_free(&core->logged);
    if (core->failed) { /* an error during shutdown that no call has returned yet */
        *error = core->failure;
        flushed = false;
    }
    *core = (struct core){0};
    return flushed;
}
