/*
 * snapshot.c - takes, sends and installs snapshots (rule 12 in docs/internals/replication.md;
 * Ongaro's Raft dissertation, chapter 5).
 *
 * The replica knows only a snapshot's index, term and configuration. The code that uses the replica
 * is called its owner. The owner stores, transfers and installs the actual state, through the
 * callbacks in struct replica_env.
 *
 * Taking: the owner makes its state durable at some applied index, gets the metadata from
 * replica_snapshot_at, stores it, and calls replica_snapshot_taken. libraft then trims its log up
 * to the snapshot, except for the trailing entries, and the owner may trim the log on disk to
 * match. With this order, a crash can leave a log that is too long, but never one that is too
 * short.
 *
 * Sending: if a follower needs trimmed entries, libraft asks for a snapshot to be sent. It asks
 * again after a rejection at the snapshot's index, and after install_snapshot_timeout
 * (replication.c, sendSnapshot). The message, called an offer, only describes the snapshot. No
 * offer is sent until the owner has a checkpoint of that state.
 *
 * Receiving: an offer from the current leader is passed to the owner, which fetches the checkpoint
 * separately. A repeated offer only updates the stored offer's term. Once the checkpoint is staged
 * (completely fetched), the offer is fed to libraft, unless the follower no longer needs the
 * snapshot. libraft discards its log immediately (TrailRestore) and waits (snapshot.installing).
 * The replica waits for the pending log writes, and then has the owner install the state. The
 * PERSISTED_SNAPSHOT event completes the install.
 *
 * Invariants:
 * - A snapshot is taken only if libraft knows that its index and configuration are committed.
 *   Otherwise replicationSnapshot would record one configuration as committed but keep the index of
 *   another.
 * - libraft's log never begins before the log on disk, so every entry that libraft sends can be
 *   read.
 * - During an install, no entry is applied or written, the commit index does not change, and
 *   neither a SNAPSHOT event nor another offer is fed. Without these restrictions, two things could
 *   go wrong. A heartbeat at the snapshot's index would make libraft commit the snapshot before it
 *   is durable. A second offer would leak memory in libraft. libraft would not reply to either
 *   message anyway.
 * - An install never discards committed entries that the snapshot does not cover.
 *   replica_begin_install checks this.
 *
 * Errors: a failure of libraft or of the owner's disk is fatal (rule 2). After a failed fetch, the
 * offer is discarded.
 *
 * A "settled" configuration is a membership change that has been reported to libraft as committed.
 * replica->settled lists them, oldest first, so that a snapshot can find the one in effect at its
 * index.
 */
#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

#include "base/planted.h"
#include "configuration.h"
#include "filter.h"
#include "replica_internal.h"

/* ---- metadata ---- */

void replica_settle_configuration(struct replica *replica, struct entry *configuration)
{
    if (replica->settled_count == replica->settled_capacity) {
        replica->settled_capacity = replica->settled_capacity * 2 + 4;
        replica->settled = memory_realloc((void *)replica->settled,
                                          replica->settled_capacity * sizeof(struct entry *));
    }
    replica->settled[replica->settled_count++] = entry_reference(configuration);
}

/* Removes the `count` oldest settled configurations. */
static void drop_settled(struct replica *replica, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        entry_release(replica->settled[i]);
    }
    replica->settled_count -= count;
    if (replica->settled_count == 0) {
        return; /* on a joining node, the array may still be NULL */
    }
    memmove((void *)replica->settled, (void *)(replica->settled + count),
            replica->settled_count * sizeof(struct entry *));
}

void replica_set_snapshot(struct replica *replica, uint64_t index, uint64_t term,
                          struct entry *configuration)
{
    struct entry *before = replica->snapshot.configuration;
    replica->snapshot =
        (struct replica_snapshot_point){index, term, entry_reference(configuration)};
    entry_release(before);
}

/* Returns the position in `settled` of the configuration that is in effect at `index`. */
static size_t settled_position_at(const struct replica *replica, uint64_t index)
{
    size_t position = 0;
    assert(replica->settled_count > 0 && replica->settled[0]->index <= index);
    if (PLANTED(SNAPSHOT_OF_LATEST_MEMBERS)) {
        return replica->settled_count - 1;
    }
    while (position + 1 < replica->settled_count &&
           replica->settled[position + 1]->index <= index) {
        position++;
    }
    return position;
}

static struct replica_snapshot to_public_snapshot(uint64_t index, uint64_t term,
                                                  const struct entry *configuration)
{
    return (struct replica_snapshot){
        .index = index,
        .term = term,
        .configuration_index = configuration->index,
        .configuration = configuration->data,
    };
}

/* ---- taking ---- */

bool replica_can_snapshot(const struct replica *replica)
{
    return replica->started && !replica->broken && !replica->install.in_progress &&
           replica->applied_index > replica->snapshot.index &&
           replica->raft_commit_index >= replica->applied_index;
}

bool replica_term_of(struct replica *replica, uint64_t index, uint64_t *term, struct error *error)
{
    struct entry *entry;
    /* Read one entry. A byte limit of 1 is enough, because replica_entries_get always returns the
     * first entry, whatever its size. */
    if (replica_entries_get(replica, index, 1, 1, &entry, error) == 0) {
        return false;
    }
    *term = entry->term;
    entry_release(entry);
    return true;
}

bool replica_snapshot_at(struct replica *replica, uint64_t index, struct replica_snapshot *snapshot,
                         struct error *error)
{
    assert(replica_can_snapshot(replica) && !replica->in_call);
    assert(index > replica->snapshot.index && index <= replica->applied_index);
    uint64_t term;
    if (!replica_term_of(replica, index, &term, error)) {
        replica->broken = true;
        replica->failure = *error;
        return false;
    }
    *snapshot =
        to_public_snapshot(index, term, replica->settled[settled_position_at(replica, index)]);
    return true;
}

static bool feed_snapshot(struct replica *replica, const struct replica_snapshot *snapshot,
                          bool keeps_log, uint64_t *trim_up_to, struct error *error)
{
    size_t position = settled_position_at(replica, snapshot->index);
    struct entry *configuration = replica->settled[position];
    uint64_t kept =
        keeps_log ? snapshot->index + 1 - replica->first_index : replica->limits.trailing_entries;
    /* Keep fewer trailing entries if they would include damaged ones (replica_discard_entries). */
    if (snapshot->index > replica->discarded_index && replica->discarded_index != 0 &&
        snapshot->index - replica->discarded_index < kept) {
        kept = snapshot->index - replica->discarded_index;
    }
    struct raft_event event = {
        .type = RAFT_SNAPSHOT,
        .snapshot = {.metadata = {.index = snapshot->index,
                                  .term = snapshot->term,
                                  .configuration_index = configuration->index},
                     .trailing = (unsigned)kept},
    };
    if (configuration->index > replica->raft.configuration_committed_index) {
        return error_set(error,
                         "a snapshot at %" PRIu64 " has the configuration of entry %" PRIu64
                         ", but libraft's committed configuration is entry %llu",
                         snapshot->index, configuration->index,
                         replica->raft.configuration_committed_index);
    }
    /* libraft takes ownership of the configuration (replication.c, replicationSnapshot). */
    if (!configuration_decode(configuration->data, &event.snapshot.metadata.configuration, error) ||
        !replica_feed(replica, &event, NULL, 0, error)) {
        return false;
    }
    const struct raft_trail *trail = &replica->raft.trail;
    if (trail->snapshot.index != snapshot->index || trail->snapshot.term != snapshot->term) {
        return error_set(error,
                         "libraft has entry %llu of term %llu where a snapshot was taken at "
                         "%" PRIu64 " of term %" PRIu64,
                         trail->snapshot.index, trail->snapshot.term, snapshot->index,
                         snapshot->term);
    }
    /* Of the entries that the snapshot covers, the log keeps the last `kept`. All earlier entries
     * may be trimmed. */
    *trim_up_to = snapshot->index > kept ? snapshot->index - kept : 0;
    if (*trim_up_to + 1 > replica->first_index) {
        replica->first_index = *trim_up_to + 1;
    }
    replica_set_snapshot(replica, snapshot->index, snapshot->term, configuration);
    drop_settled(replica, position);
    return true;
}

bool replica_snapshot_taken(struct replica *replica, const struct replica_snapshot *snapshot,
                            bool keeps_log, uint64_t now_ms, uint64_t *trim_up_to,
                            struct error *error)
{
    assert(replica_can_snapshot(replica));
    assert(snapshot->index > replica->snapshot.index && snapshot->index <= replica->applied_index);
    return replica_call_begin(replica, now_ms, error) &&
           replica_call_end(replica, feed_snapshot(replica, snapshot, keeps_log, trim_up_to, error),
                            error);
}

/* ---- sending ---- */

bool replica_send_snapshot(struct replica *replica, uint64_t peer_id,
                           const struct raft_install_snapshot *install, struct error *error)
{
    const struct replica_snapshot_point *snapshot = &replica->snapshot;
    if (install->term != replica->term || install->last_index != snapshot->index ||
        install->last_term != snapshot->term) {
        return error_set(error,
                         "libraft tried to send a snapshot at %llu of term %llu in term %llu, but "
                         "this node's snapshot is at %" PRIu64 " of term %" PRIu64
                         " in term %" PRIu64,
                         install->last_index, install->last_term, install->term, snapshot->index,
                         snapshot->term, replica->term);
    }
    struct peer_message message = {
        .type = PEER_INSTALL_SNAPSHOT,
        .sent_term = replica->term,
        .install_snapshot =
            {
                .term = replica->term,
                .index = snapshot->index,
                .last_term = snapshot->term,
                .configuration = snapshot->configuration,
            },
    };
    if (replica->env.describe_snapshot(replica->env.context, peer_id, snapshot->index,
                                       &message.install_snapshot.checkpoint)) {
        replica_send_message(replica, peer_id, &message);
    }
    return true;
}

/* ---- receiving ---- */

static bool has_offer(const struct replica *replica)
{
    return replica->offer.install_snapshot.term != 0;
}

static bool is_same_offer(const struct replica *replica, uint64_t peer_id,
                          const struct peer_message *offer)
{
    const struct peer_message *known = &replica->offer;
    return has_offer(replica) && replica->offer_peer == peer_id &&
           known->install_snapshot.index == offer->install_snapshot.index &&
           known->install_snapshot.last_term == offer->install_snapshot.last_term &&
           hash128_equal(known->install_snapshot.checkpoint, offer->install_snapshot.checkpoint);
}

static void clear_offer(struct replica *replica)
{
    if (has_offer(replica)) {
        peer_message_free(&replica->offer);
    }
    replica->offer = (struct peer_message){.type = PEER_INSTALL_SNAPSHOT};
    replica->offer_peer = 0;
}

/* Returns true if this follower needs the offered snapshot: the offer comes from the leader of the
 * current term, the snapshot is ahead of the commit index, and no install is running. */
static bool is_wanted(const struct replica *replica, uint64_t peer_id,
                      const struct peer_message *offer)
{
    return replica->state == REPLICA_FOLLOWER && replica->leader_id == peer_id &&
           offer->install_snapshot.term == replica->term && !replica->install.in_progress &&
           offer->install_snapshot.index > replica->commit_index;
}

void replica_receive_snapshot(struct replica *replica, uint64_t peer_id,
                              const struct peer_message *offer)
{
    if (filter_offer_is_stale(offer, replica->term)) {
        const struct peer_message rejection = filter_stale_offer_rejection(offer, replica->term);
        replica_send_message(replica, peer_id, &rejection);
        return;
    }
    /* A leader offers a snapshot only after this node has replied to it in the current term. The
     * term and the leader are therefore already known, and any other offer can be ignored. */
    if (!is_wanted(replica, peer_id, offer)) {
        return;
    }
    if (is_same_offer(replica, peer_id, offer)) {
        replica->offer.sent_term = offer->sent_term;
        replica->offer.install_snapshot.term = offer->install_snapshot.term;
        return;
    }
    clear_offer(replica);
    replica->offer = peer_message_copy(offer);
    replica->offer_peer = peer_id;
    const struct replica_snapshot snapshot =
        to_public_snapshot(offer->install_snapshot.index, offer->install_snapshot.last_term,
                           offer->install_snapshot.configuration);
    replica->env.fetch_snapshot(replica->env.context, peer_id, &snapshot,
                                offer->install_snapshot.checkpoint);
}

void replica_snapshot_fetch_failed(struct replica *replica)
{
    assert(!replica->in_call && !replica->install.in_progress);
    clear_offer(replica);
}

static bool feed_offer(struct replica *replica, struct error *error)
{
    const struct peer_message *offer = &replica->offer;
    struct raft_message message = {
        .type = RAFT_INSTALL_SNAPSHOT,
        .install_snapshot =
            {
                .term = offer->install_snapshot.term,
                .last_index = offer->install_snapshot.index,
                .last_term = offer->install_snapshot.last_term,
                .conf_index = offer->install_snapshot.configuration->index,
                .data = {NULL, 0},
            },
    };
    if (!configuration_decode(offer->install_snapshot.configuration->data,
                              &message.install_snapshot.conf, error)) {
        return false;
    }
    replica->answering = offer;
    replica->leader_term = offer->install_snapshot.term;
    bool fed = replica_feed_message(replica, replica->offer_peer, &message, NULL, 0, error);
    replica->answering = NULL;
    return fed;
}

bool replica_snapshot_staged(struct replica *replica, uint64_t now_ms, bool *wanted,
                             struct error *error)
{
    assert(replica->started && has_offer(replica) && !replica->install.in_progress);
    *wanted = false;
    if (!replica_call_begin(replica, now_ms, error)) {
        return false;
    }
    bool fed = true;
    if (is_wanted(replica, replica->offer_peer, &replica->offer)) {
        fed = feed_offer(replica, error);
        *wanted = replica->install.in_progress;
    }
    if (!*wanted) {
        clear_offer(replica);
    }
    return replica_call_end(replica, fed, error);
}

/* ---- installing ---- */

static void discard_log(struct replica *replica)
{
    replica->generation++; /* rule 4: ignore the completions of pending writes */
    replica->matched_term = 0;
    tail_free(&replica->tail);
    replica->unsynced_bytes = 0;
    replica_discard_durable(replica, replica->commit_index + 1, replica->install.metadata.term);
    for (size_t i = 0; i < replica->change_count; i++) {
        entry_release(replica->changes[i]);
    }
    replica->change_count = 0;
    replica->members_version++;
}

bool replica_begin_install(struct replica *replica, const struct raft_update *update,
                           struct error *error)
{
    struct replica_install *install = &replica->install;
    assert(!install->in_progress && has_offer(replica));
    install->metadata = update->snapshot.metadata;
    uint64_t index = install->metadata.index;
    install->in_progress = true;
    if (index != replica->offer.install_snapshot.index ||
        install->metadata.term != replica->offer.install_snapshot.last_term ||
        index <= replica->commit_index || raft_last_index(&replica->raft) != index) {
        return error_set(
            error,
            "libraft installed an unexpected snapshot at %" PRIu64
            " of term %llu: the commit index is %" PRIu64 " and the log now ends at %llu",
            index, install->metadata.term, replica->commit_index, raft_last_index(&replica->raft));
    }
    discard_log(replica);
    tail_init(&replica->tail, index + 1, replica->limits.tail_entries, replica->limits.tail_bytes);
    replica->last_index = index;
    replica->first_index = index + 1;
    return true;
}

void replica_install_when_drained(struct replica *replica)
{
    struct replica_install *install = &replica->install;
    if (!install->in_progress || install->asked || replica->write_count > 0) {
        return;
    }
    install->asked = true;
    const struct peer_message *offer = &replica->offer;
    const struct replica_snapshot snapshot =
        to_public_snapshot(offer->install_snapshot.index, offer->install_snapshot.last_term,
                           offer->install_snapshot.configuration);
    replica->env.install_snapshot(replica->env.context, &snapshot);
}

/* Updates the replica after an install. All entries up to the snapshot count as committed, durable
 * and applied. */
static void advance_to_snapshot(struct replica *replica)
{
    const struct peer_message *offer = &replica->offer;
    struct entry *configuration = offer->install_snapshot.configuration;
    uint64_t index = offer->install_snapshot.index;
    replica_end_halt(replica);
    replica->durable_index = index;
    replica->commit_index = index;
    replica->applied_index = index;
    replica->applied_term = offer->install_snapshot.last_term;
    replica_set_snapshot(replica, index, offer->install_snapshot.last_term, configuration);
    drop_settled(replica, replica->settled_count);
    replica_settle_configuration(replica, configuration);
    replica->members_version++;
    clear_offer(replica);
}

static bool feed_installed(struct replica *replica, struct error *error)
{
    struct replica_install *install = &replica->install;
    /* libraft takes ownership of the configuration (restore.c, RestoreSnapshot), and sends the
     * result to the leader. */
    struct raft_event event = {
        .type = RAFT_PERSISTED_SNAPSHOT,
        .persisted_snapshot = {.metadata = install->metadata, .offset = 0, .last = true},
    };
    *install = (struct replica_install){0};
    advance_to_snapshot(replica);
    if (!replica_feed(replica, &event, NULL, 0, error)) {
        return false;
    }
    return replica->raft_commit_index == replica->snapshot.index ||
           error_set(error, "libraft is committed up to %" PRIu64 " after a snapshot at %" PRIu64,
                     replica->raft_commit_index, replica->snapshot.index);
}

bool replica_snapshot_installed(struct replica *replica, uint64_t now_ms, struct error *error)
{
    assert(replica->started && replica->install.in_progress && replica->install.asked);
    return replica_call_begin(replica, now_ms, error) &&
           replica_call_end(replica, feed_installed(replica, error), error);
}

void replica_snapshots_close(struct replica *replica)
{
    if (replica->install.in_progress) {
        raft_configuration_close(&replica->install.metadata.configuration);
    }
    clear_offer(replica);
    drop_settled(replica, replica->settled_count);
    free((void *)replica->settled);
    entry_release(replica->snapshot.configuration);
}
