/*
 * start.c - opens a replica, validates the state found on disk, and feeds libraft the START event.
 * The C files cited below are libraft's. The numbered rules are in docs/internals/replication.md.
 *
 * The log must have consecutive indexes and non-decreasing terms. If it begins at index 1, that
 * entry must be the configuration whose hash is the cluster id (rule 0). The snapshot, the stored
 * term and the applied index must be consistent with the log. If the data is damaged or belongs to
 * another cluster, startup fails with an error that describes the problem.
 *
 * A node with neither a log nor a snapshot is new. If it is an initial member, it creates entry 1.
 * If it joins an existing cluster, it starts with an empty log, and has no configuration and does
 * not campaign until a leader sends it one (timeout.c: "server not in current configuration").
 *
 * A new node's entry 1 is passed with START, so libraft considers it durable before it is written.
 * This is safe because the node would create the same entry again after a crash. The replica's own
 * durable index waits for the write, so the entry is not applied early.
 *
 * A sole voter elects itself during START, in the term that was stored on disk (raft.c,
 * maybeSelfElect; convert.c, convertToCandidate). Entries from before and after a restart would
 * then share a term, and a follower could not tell them apart. So before START, the replica stores
 * the next term and a vote for itself (rule 11).
 *
 * The applied state is presented to libraft as a snapshot, because it is durable and committed.
 * Without this, a restarted leader whose only follower needs a snapshot could deadlock. The
 * follower would wait for a new snapshot of the leader's state. That snapshot would wait until
 * libraft knows that the state is committed. And libraft would learn that only from the follower's
 * acknowledgement.
 */
#include <inttypes.h>
#include <limits.h>
#include <stdlib.h>

#include "base/planted.h"
#include "configuration.h"
#include "replica_internal.h"

struct replica *replica_open(const struct replica_config *config, const struct replica_env *env,
                             struct error *error)
{
    struct replica *replica = memory_zalloc(sizeof *replica);
    uint64_t cluster_id;
    int rv;
    replica->env = *env;
    replica->id = config->id;
    replica->election_timeout_ms = config->election_timeout_ms != 0 ? config->election_timeout_ms
                                                                    : DEFAULT_ELECTION_TIMEOUT_MS;
    uint32_t longest_heartbeat_ms = replica->election_timeout_ms / HEARTBEATS_PER_ELECTION_TIMEOUT;
    replica->heartbeat_ms = config->heartbeat_ms != 0 ? config->heartbeat_ms : longest_heartbeat_ms;
    if (config->id == 0 || config->address == NULL) {
        error_set(error, "a member needs an id above 0 and an address");
        goto err;
    }
    if (replica->heartbeat_ms == 0 || replica->heartbeat_ms > longest_heartbeat_ms) {
        error_set(error,
                  "the heartbeat interval of %u ms is too long for an election timeout of %u ms "
                  "(maximum: %u ms)",
                  replica->heartbeat_ms, replica->election_timeout_ms, longest_heartbeat_ms);
        goto err;
    }
    replica->cluster_id = config->cluster_id;
    if (config->member_count > 0) {
        if (!replica_bootstrap_entry(config->members, config->member_count, &replica->bootstrap,
                                     &cluster_id, error)) {
            error_wrap(error, "the initial members");
            goto err;
        }
        if (config->cluster_id != 0 && config->cluster_id != cluster_id) {
            error_set(error,
                      "the initial members define cluster %016" PRIx64
                      ", but this is cluster %016" PRIx64,
                      cluster_id, config->cluster_id);
            goto err;
        }
        replica->cluster_id = cluster_id;
    }
    if (replica->cluster_id == 0) {
        error_set(error, "a node needs initial members or the id of the cluster that it joins");
        goto err;
    }
    rv = raft_init(&replica->raft, NULL, NULL, config->id, config->address);
    if (rv != 0) {
        error_set(error, "raft_init: %s", raft_strerror(rv));
        goto err;
    }
    replica->raft.tracer = NULL;
    raft_seed(&replica->raft, config->seed);
    raft_set_election_timeout(&replica->raft, replica->election_timeout_ms);
    raft_set_heartbeat_timeout(&replica->raft, replica->heartbeat_ms);
    raft_set_pre_vote(&replica->raft, true);
    replica->limits = replica_limits_complete(&config->limits);
    raft_set_max_inflight_entries(&replica->raft, (unsigned)replica->limits.raft_inflight_entries);
    raft_set_install_snapshot_timeout(&replica->raft, replica->election_timeout_ms *
                                                          REPLICA_OFFER_ELECTION_TIMEOUTS);
    replica->state = REPLICA_FOLLOWER;
    replica->generation = 1;
    replica->offer.type = PEER_INSTALL_SNAPSHOT;
    replica_reads_open(replica, config->seed);
    return replica;

err:
    buffer_free(&replica->bootstrap);
    free(replica);
    return NULL;
}

void replica_close(struct replica *replica)
{
    if (replica == NULL) {
        return;
    }
    raft_close(&replica->raft, NULL);
    tail_free(&replica->tail);
    entry_release(replica->applying);
    replica_snapshots_close(replica);
    for (size_t i = 0; i < replica->change_count; i++) {
        entry_release(replica->changes[i]);
    }
    free((void *)replica->changes);
    free(replica->scratch);
    buffer_free(&replica->bootstrap);
    free(replica);
}

/* Returns the first index of the log, or the index after the snapshot if the log is empty. */
static uint64_t first_index_of(const struct replica_disk *disk)
{
    return disk->entry_count > 0 ? disk->entries[0]->index : disk->snapshot.index + 1;
}

static uint64_t last_index_of(const struct replica_disk *disk)
{
    return first_index_of(disk) + disk->entry_count - 1;
}

/* Returns the entry at `index`, or NULL if the log does not contain it. */
static struct entry *entry_at(const struct replica_disk *disk, uint64_t index)
{
    uint64_t first = first_index_of(disk);
    return index >= first && index <= last_index_of(disk) ? disk->entries[index - first] : NULL;
}

static bool check_entries(const struct replica_disk *disk, struct error *error)
{
    uint64_t first = first_index_of(disk);
    /* The lowest term that the next entry may have. Terms never decrease along the log. */
    uint64_t term = 1;
    for (size_t i = 0; i < disk->entry_count; i++) {
        const struct entry *entry = disk->entries[i];
        if (entry->index != first + i || entry->term < term || entry->term > disk->term) {
            return error_set(error,
                             "the log on disk is damaged: found entry %" PRIu64 " of term %" PRIu64
                             ", expected entry %" PRIu64 " of a term from %" PRIu64 " to %" PRIu64,
                             entry->index, entry->term, first + i, term, disk->term);
        }
        term = entry->term;
        if (entry->type != ENTRY_COMMAND && entry->type != ENTRY_BARRIER &&
            entry->type != ENTRY_CHANGE) {
            return error_set(error, "entry %" PRIu64 " on disk has the unknown type %d",
                             entry->index, (int)entry->type);
        }
        if (entry->type == ENTRY_CHANGE && !configuration_is_valid(entry->data, error)) {
            return error_wrap(error, "the configuration in entry %" PRIu64 " on disk",
                              entry->index);
        }
    }
    return true;
}

static bool check_applied(const struct replica_disk *disk, struct error *error)
{
    if (disk->applied_index > last_index_of(disk)) {
        return error_set(error,
                         "the state has applied entry %" PRIu64
                         ", but the log on disk ends at %" PRIu64
                         ": the log has lost entries; " ADVICE_NODE_LOST,
                         disk->applied_index, last_index_of(disk));
    }
    if (disk->applied_index < disk->snapshot.index) {
        return error_set(error,
                         "the state has applied entry %" PRIu64
                         ", but the snapshot is at entry %" PRIu64
                         ": the state is outdated or belongs to another node; " ADVICE_NODE_LOST,
                         disk->applied_index, disk->snapshot.index);
    }
    return true;
}

/* Checks that entry 1 matches the cluster id. If entry 1 has been trimmed, there is nothing to
 * check: the cluster id in the data directory is already its hash. */
static bool check_initial_members(const struct replica *replica, const struct replica_disk *disk,
                                  struct error *error)
{
    const struct entry *first = entry_at(disk, 1);
    bool is_trimmed = first == NULL && disk->snapshot.index > 0;
    bool matches = first != NULL && first->term == 1 && first->type == ENTRY_CHANGE &&
                   replica_cluster_id(first->data) == replica->cluster_id;
    if (is_trimmed || matches) {
        return true;
    }
    return error_set(error, "the log on disk was initialized with different members than those "
                            "configured; start this node with its original initial members");
}

/* Checks that the snapshot is valid and consistent with the log. */
static bool check_snapshot(const struct replica_disk *disk, struct error *error)
{
    const struct replica_snapshot *snapshot = &disk->snapshot;
    if (snapshot->index == 0) {
        return first_index_of(disk) == 1 ||
               error_set(error,
                         "the log on disk begins at entry %" PRIu64
                         ", but no snapshot precedes it; " ADVICE_NODE_LOST,
                         first_index_of(disk));
    }
    if (snapshot->index >= LIMIT_RAFT_NUMBER || snapshot->term == 0 ||
        snapshot->term > disk->term || snapshot->configuration_index == 0 ||
        snapshot->configuration_index > snapshot->index ||
        !configuration_is_valid(snapshot->configuration, error)) {
        return error_set(error,
                         "the snapshot on disk is damaged: entry %" PRIu64 " of term %" PRIu64
                         ", members of entry %" PRIu64,
                         snapshot->index, snapshot->term, snapshot->configuration_index);
    }
    if (first_index_of(disk) > snapshot->index + 1 || last_index_of(disk) < snapshot->index) {
        return error_set(error,
                         "the log on disk has entries %" PRIu64 " to %" PRIu64
                         " and does not follow the snapshot at %" PRIu64 "; " ADVICE_NODE_LOST,
                         first_index_of(disk), last_index_of(disk), snapshot->index);
    }
    const struct entry *snapshot_entry = entry_at(disk, snapshot->index);
    const struct entry *next_entry = entry_at(disk, snapshot->index + 1);
    bool is_consistent = (snapshot_entry == NULL || snapshot_entry->term == snapshot->term) &&
                         (next_entry == NULL || next_entry->term >= snapshot->term);
    /* If the log still has the snapshot's configuration entry, that entry must be an ENTRY_CHANGE
     * with the same data. No other ENTRY_CHANGE may follow it up to the snapshot's index. */
    for (uint64_t i = first_index_of(disk); is_consistent && i <= snapshot->index; i++) {
        const struct entry *entry = entry_at(disk, i);
        bool is_snapshot_configuration = i == snapshot->configuration_index;
        if (i >= snapshot->configuration_index &&
            (entry->type == ENTRY_CHANGE) != is_snapshot_configuration) {
            is_consistent = false;
        }
        if (is_snapshot_configuration && !bytes_equal(entry->data, snapshot->configuration)) {
            is_consistent = false;
        }
    }
    return is_consistent || error_set(error,
                                      "the log on disk conflicts with the snapshot at %" PRIu64
                                      " of term %" PRIu64 "; " ADVICE_NODE_LOST,
                                      snapshot->index, snapshot->term);
}

/* Sets *is_sole_voter to true if this replica is the only voter in the latest configuration (rule
 * 11). That configuration comes from the log, or from the snapshot if the log contains none. */
static bool check_sole_voter(const struct replica *replica, const struct replica_disk *disk,
                             bool *is_sole_voter, struct error *error)
{
    struct raft_configuration configuration;
    struct bytes latest = disk->snapshot.configuration;
    for (size_t i = 0; i < disk->entry_count; i++) {
        if (disk->entries[i]->type == ENTRY_CHANGE) {
            latest = disk->entries[i]->data;
        }
    }
    *is_sole_voter = false;
    if (latest.len == 0) {
        return true; /* a joining node has no configuration yet */
    }
    if (!configuration_decode(latest, &configuration, error)) {
        return false;
    }
    for (unsigned k = 0; k < configuration.n; k++) {
        if (configuration.servers[k].id == replica->id) {
            *is_sole_voter = configuration.servers[k].role == RAFT_VOTER &&
                             configuration_voter_count(&configuration) == 1;
        }
    }
    raft_configuration_close(&configuration);
    return true;
}

/* Converts the log to libraft's entries, for START. Only configuration entries carry their data.
 * Returns NULL if memory is exhausted. */
static struct raft_entry *start_entries(const struct replica_disk *disk, void *batch)
{
    struct raft_entry *array = raft_calloc(disk->entry_count, sizeof *array);
    for (size_t i = 0; array != NULL && i < disk->entry_count; i++) {
        array[i].term = disk->entries[i]->term;
        array[i].type = (enum raft_entry_type)disk->entries[i]->type;
        if (disk->entries[i]->type == ENTRY_CHANGE) {
            array[i].buf = configuration_raft_buffer(disk->entries[i]->data);
        }
        array[i].batch = batch;
    }
    return array;
}

static bool feed_start(struct replica *replica, const struct replica_disk *disk,
                       struct error *error)
{
    struct raft_snapshot_metadata metadata = {
        .index = disk->snapshot.index,
        .term = disk->snapshot.term,
        .configuration_index = disk->snapshot.configuration_index,
    };
    /* libraft takes ownership of the configuration (restore.c, RestoreSnapshot). */
    bool has_snapshot = disk->snapshot.index > 0;
    if (has_snapshot &&
        !configuration_decode(disk->snapshot.configuration, &metadata.configuration, error)) {
        return false;
    }
    /* If START fails, libraft frees the array and the batch (restore.c, entryBatchesDestroy), and
     * the process stops. On success this function frees them. */
    void *batch = raft_malloc(1);
    struct raft_entry *array = disk->entry_count > 0 ? start_entries(disk, batch) : NULL;
    if (batch == NULL || (array == NULL && disk->entry_count > 0)) {
        return error_set(error, "out of memory for a log of %zu entries", disk->entry_count);
    }
    struct raft_event event = {
        .type = RAFT_START,
        .start =
            {
                .term = replica->stored_term,
                .voted_for = replica->stored_vote,
                .metadata = has_snapshot ? &metadata : NULL,
                .start_index = first_index_of(disk),
                .entries = array,
                .n_entries = (unsigned)disk->entry_count,
            },
    };
    /* Rule 16: a sole voter that has lost entries must not elect itself during START. With the id
     * 0, libraft treats the node as a non-member. */
    replica->raft.id = replica_has_lost_entries(replica) ? 0 : replica->id;
    bool fed = replica_feed(replica, &event, NULL, 0, error);
    replica->raft.id = replica->id;
    if (!fed) {
        return false;
    }
    raft_free(batch);
    raft_free(array);
    return true;
}

/* Returns a copy of `disk` whose snapshot is advanced to the applied index, for the START event. */
static struct replica_disk with_snapshot_at_applied(const struct replica_disk *disk)
{
    struct replica_disk advanced = *disk;
    const struct entry *applied = entry_at(disk, disk->applied_index);
    if (disk->applied_index <= disk->snapshot.index || applied == NULL ||
        PLANTED(START_FORGETS_APPLIED)) {
        return advanced;
    }
    advanced.snapshot.index = applied->index;
    advanced.snapshot.term = applied->term;
    for (uint64_t i = first_index_of(disk); i <= applied->index; i++) {
        const struct entry *entry = entry_at(disk, i);
        if (entry->type == ENTRY_CHANGE && i > disk->snapshot.index) {
            advanced.snapshot.configuration_index = i;
            advanced.snapshot.configuration = entry->data;
        }
    }
    return advanced;
}

/* Initializes the lists of settled and pending configurations (rule 8). A configuration is settled
 * once libraft knows that it is committed. START treats only the snapshot as committed, or only
 * entry 1 if there is no snapshot (raft.c, stepStart). All later changes are pending. */
static void init_configurations(struct replica *replica, const struct replica_disk *disk)
{
    uint64_t last_settled_index = disk->snapshot.index > 0 ? disk->snapshot.index : 1;
    if (disk->snapshot.index > 0) {
        struct entry *configuration =
            entry_new_copy(disk->snapshot.configuration_index, disk->snapshot.term, ENTRY_CHANGE,
                           disk->snapshot.configuration);
        replica_set_snapshot(replica, disk->snapshot.index, disk->snapshot.term, configuration);
        replica_settle_configuration(replica, configuration);
        entry_release(configuration);
    } else if (disk->entry_count > 0) {
        replica_settle_configuration(replica, disk->entries[0]);
    } else {
        return; /* a joining node receives entry 1 like any other change */
    }
    for (size_t i = 0; i < disk->entry_count; i++) {
        struct entry *entry = disk->entries[i];
        if (entry->type == ENTRY_CHANGE && entry->index > last_settled_index) {
            replica_add_pending_change(replica, entry);
        }
    }
}

/* Stores the term, initializes the log indexes and feeds START. `is_new` means that `disk` holds a
 * newly created entry 1, which still has to be written. */
static bool start_log(struct replica *replica, const struct replica_disk *disk, bool is_new,
                      struct error *error)
{
    bool is_sole_voter;
    uint64_t term = replica->stored_term > 0 ? replica->stored_term : 1;
    uint64_t vote = replica->stored_vote;
    if (!check_sole_voter(replica, disk, &is_sole_voter, error)) {
        return false;
    }
    const struct entry *last = entry_at(disk, last_index_of(disk));
    uint64_t last_term = last != NULL ? last->term : disk->snapshot.term;
    /* Rule 16: disk->lost_term is the term in which acknowledged entries were lost, or 0. The loss
     * is repaired only once the log has an entry of a later term. Until then, the replica starts in
     * a term after the loss, so that the old leader steps down. */
    if (last_term <= disk->lost_term) {
        replica->lost_term = disk->lost_term;
    }
    if (term <= replica->lost_term && !PLANTED(LOST_TAIL_KEEPS_TERM)) {
        term = replica->lost_term + 1; /* rule 16 */
        vote = 0;
    }
    if (is_sole_voter && !replica_has_lost_entries(replica) && !PLANTED(LONE_VOTER_KEEPS_TERM)) {
        term++;
        vote = replica->id;
        /* Setting has_voted keeps term_before_vote at 0. replica_note_reverted uses that term to
         * decide whether the log is known to be complete. Only entries that arrived before the
         * replica voted can prove that. A sole voter has no such entries, because it has voted in
         * every term of its log. */
        replica->has_voted = true;
    }
    if (term != replica->stored_term || vote != replica->stored_vote) {
        if (!replica->env.store_hard_state(replica->env.context, term, vote, error)) {
            return false;
        }
        replica->stored_term = term;
        replica->stored_vote = vote;
    }
    /* Write the log only after the term has been stored. Otherwise a crash could leave an entry
     * with a higher term than the stored term, and the next start would reject the log as
     * damaged. */
    uint64_t last_stored_index = is_new ? 0 : last_index_of(disk);
    tail_init(&replica->tail, last_stored_index + 1, replica->limits.tail_entries,
              replica->limits.tail_bytes);
    replica->first_index = first_index_of(disk);
    replica->last_index = last_stored_index;
    replica->durable_index = last_stored_index;
    if (is_new) {
        replica_write(replica, disk->entries, disk->entry_count);
    }
    init_configurations(replica, disk);
    const struct entry *applied = entry_at(disk, disk->applied_index);
    replica->applied_index = disk->applied_index;
    replica->applied_term = applied != NULL ? applied->term : disk->snapshot.term;
    replica->commit_index = disk->applied_index;
    replica->last_timeout_ms = replica->now_ms;
    return feed_start(replica, disk, error);
}

bool replica_start_from(struct replica *replica, const struct replica_disk *disk,
                        struct error *error)
{
    replica->stored_term = disk->term;
    replica->stored_vote = disk->voted_for;
    if (disk->term >= LIMIT_RAFT_NUMBER || disk->entry_count > UINT_MAX) {
        return error_set(error, "invalid term %" PRIu64 " or log length %zu on disk", disk->term,
                         disk->entry_count);
    }
    if (disk->entry_count > 0 || disk->snapshot.index > 0) {
        if (!check_entries(disk, error) || !check_snapshot(disk, error) ||
            !check_applied(disk, error) || !check_initial_members(replica, disk, error)) {
            return false;
        }
        const struct replica_disk advanced = with_snapshot_at_applied(disk);
        return start_log(replica, &advanced, false, error);
    }
    if (disk->applied_index > 0) {
        return error_set(error,
                         "the state has applied entry %" PRIu64
                         ", but there is no log on disk: " ADVICE_NODE_LOST,
                         disk->applied_index);
    }
    /* The node is new. A joining node starts with an empty log, and an initial member creates entry
     * 1. */
    if (replica->bootstrap.len == 0) {
        return start_log(replica, disk, false, error);
    }
    struct entry *first = entry_new_copy(1, 1, ENTRY_CHANGE, buffer_bytes(&replica->bootstrap));
    struct replica_disk bootstrapped = *disk;
    bootstrapped.entries = &first;
    bootstrapped.entry_count = 1;
    bool started = start_log(replica, &bootstrapped, true, error);
    entry_release(first);
    return started;
}
