/*
 * feed.c - passes ("feeds") one event to libraft's core, and processes the resulting update.
 *
 * The update is processed in the following order, which is safe if the process crashes at any point
 * (docs/internals/replication.md, "Processing an event"):
 *   1. Store and sync the term and vote, before any message that depends on them (rule 3).
 *   2. Report a change of state, term or leader to the owner.
 *   3. Begin a snapshot install, which empties the log and starts a new generation (snapshot.c).
 *   4. Queue the write of new entries. A truncation first starts a new generation (rule 4).
 *   5. Advance the commit index, so that it is never below the commit index in a sent message.
 *   6. Send the messages, which are valid only until the next raft_step.
 *   7. Arm the timer (rule 14).
 *
 * A generation is a number that tags log writes, so that the completion of an outdated write can be
 * ignored. replication.md also lists the numbered rules.
 *
 * Before the next event, the caller feeds a CONFIGURATION event for each membership change that is
 * now committed (rule 8). Entries are applied just before the replica's public function returns.
 *
 * Entry data is never copied, because libraft 0.22.1 needs almost none of it:
 * - It keeps only the index and term of each entry, in its `trail`.
 * - It reads `buf` only for RAFT_CHANGE entries, through configurationDecode, which copies the data
 *   (restore.c, RestoreEntries; replication.c, replicationAppend; client.c, ClientSubmit).
 * - It frees only `entries[0].batch`, and only if a received message has no new entries
 *   (recv_append_entries.c, at `reply`).
 *
 * libraft is therefore given empty buffers and a one-byte batch that it can free. The replica
 * writes its own struct entry objects, and does not depend on where update.entries.batch points.
 *
 * Errors: a failure of raft_step, a failed disk call and a broken contract are all fatal (rule 2).
 * libraft's assertions are compiled out, so this file checks the contracts in every build.
 */
#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

#include "base/planted.h"
#include "configuration.h"
#include "replica_internal.h"

static_assert((int)RAFT_COMMAND == (int)ENTRY_COMMAND && (int)RAFT_BARRIER == (int)ENTRY_BARRIER &&
                  (int)RAFT_CHANGE == (int)ENTRY_CHANGE,
              "entry types are libraft's");
static_assert((int)RAFT_FOLLOWER == (int)REPLICA_FOLLOWER &&
                  (int)RAFT_CANDIDATE == (int)REPLICA_CANDIDATE &&
                  (int)RAFT_LEADER == (int)REPLICA_LEADER,
              "states are libraft's");

static const char *event_name(enum raft_event_type type)
{
    switch (type) {
    case RAFT_START:
        return "START";
    case RAFT_RECEIVE:
        return "RECEIVE";
    case RAFT_PERSISTED_ENTRIES:
        return "PERSISTED_ENTRIES";
    case RAFT_CONFIGURATION:
        return "CONFIGURATION";
    case RAFT_TIMEOUT:
        return "TIMEOUT";
    case RAFT_SUBMIT:
        return "SUBMIT";
    case RAFT_SNAPSHOT:
        return "SNAPSHOT";
    case RAFT_PERSISTED_SNAPSHOT:
        return "PERSISTED_SNAPSHOT";
    case RAFT_TRANSFER:
        return "TRANSFER";
    default:
        return "an unexpected event";
    }
}

struct raft_entry *replica_raft_entries(struct replica *replica, struct entry *const *entries,
                                        size_t count, struct error *error)
{
    if (count > replica->scratch_capacity) {
        replica->scratch = memory_realloc(replica->scratch, count * sizeof *replica->scratch);
        replica->scratch_capacity = count;
    }
    void *batch = raft_malloc(1);
    if (batch == NULL) {
        error_set(error, "out of memory for a batch of %zu entries", count);
        return NULL;
    }
    for (size_t i = 0; i < count; i++) {
        replica->scratch[i] = (struct raft_entry){
            .term = entries[i]->term,
            .type = (enum raft_entry_type)entries[i]->type,
            .batch = batch,
        };
        if (entries[i]->type == ENTRY_CHANGE) {
            replica->scratch[i].buf = configuration_raft_buffer(entries[i]->data);
        }
    }
    return replica->scratch;
}

void replica_add_pending_change(struct replica *replica, struct entry *entry)
{
    if (replica->change_count == replica->change_capacity) {
        replica->change_capacity = replica->change_capacity * 2 + 4;
        replica->changes = memory_realloc((void *)replica->changes,
                                          replica->change_capacity * sizeof(struct entry *));
    }
    replica->changes[replica->change_count++] = entry_reference(entry);
    replica->members_version++;
}

static bool store_hard_state(struct replica *replica, struct error *error)
{
    uint64_t term = raft_current_term(&replica->raft);
    uint64_t vote = raft_voted_for(&replica->raft);
    if (term == replica->stored_term && vote == replica->stored_vote) {
        return true;
    }
    if (term < replica->stored_term) {
        return error_set(error, "the Raft term decreased from %" PRIu64 " to %" PRIu64,
                         replica->stored_term, term);
    }
    if (!replica->env.store_hard_state(replica->env.context, term, vote, error)) {
        return error_wrap(error, "storing term %" PRIu64 " and vote %" PRIu64, term, vote);
    }
    replica->stored_term = term;
    replica->stored_vote = vote;
    if (vote != 0) {
        replica_note_vote(replica);
    }
    return true;
}

static uint64_t known_leader(struct replica *replica)
{
    raft_id leader = 0;
    const char *address;
    /* libraft still reports the previous leader after it learns of a new term from another node
     * (recv.c, recvBumpCurrentTerm). Trust the reported leader only if a leader has sent an append
     * or a snapshot in this term. */
    if (replica->state == REPLICA_FOLLOWER && replica->leader_term != replica->term) {
        return 0;
    }
    raft_leader(&replica->raft, &leader, &address);
    return leader;
}

static void report_state(struct replica *replica)
{
    enum replica_state old_state = replica->state;
    uint64_t old_term = replica->term;
    uint64_t old_leader = replica->leader_id;
    replica->state = (enum replica_state)raft_state(&replica->raft);
    replica->term = raft_current_term(&replica->raft);
    replica->leader_id = known_leader(replica);
    bool new_leadership = replica->state == REPLICA_LEADER &&
                          (old_state != REPLICA_LEADER || old_term != replica->term);
    if (new_leadership) {
        replica->own_first_index = replica->last_index + 1;
        replica->inflight_bytes = 0;
    }
    if (replica->state != old_state || replica->term != old_term ||
        replica->leader_id != old_leader) {
        replica->env.state_changed(replica->env.context, replica->state, replica->term,
                                   replica->leader_id);
    }
    /* During a leadership transfer libraft reports no leader, although this replica still leads. */
    bool same_leader = replica->state == REPLICA_LEADER || replica->leader_id == old_leader;
    if (replica->state != old_state || replica->term != old_term || !same_leader) {
        replica_reads_fail(replica);
    }
}

void replica_discard_durable(struct replica *replica, uint64_t first_index, uint64_t snapshot_term)
{
    if (replica->durable_index < first_index) {
        return;
    }
    if (replica->env.discarding != NULL) {
        replica->env.discarding(replica->env.context, first_index, replica->durable_index,
                                snapshot_term);
    }
    replica->durable_index = first_index - 1;
}

static void truncate_from(struct replica *replica, uint64_t index)
{
    /* Rule 4: the completions of earlier writes refer to truncated entries and must be ignored. */
    replica->generation++;
    /* Subtract the removed entries that were not durable yet from unsynced_bytes. */
    for (uint64_t i = replica->last_index; i >= index && i > replica->durable_index; i--) {
        struct entry *entry = tail_get(&replica->tail, i);
        assert(entry != NULL);
        replica->unsynced_bytes -= entry->data.len;
    }
    replica_discard_durable(replica, index, 0);
    tail_truncate(&replica->tail, index);
    replica->last_index = index - 1;
    while (replica->change_count > 0 &&
           replica->changes[replica->change_count - 1]->index >= index) {
        entry_release(replica->changes[--replica->change_count]);
        replica->members_version++;
    }
}

void replica_write(struct replica *replica, struct entry *const *entries, size_t count)
{
    uint64_t first = entries[0]->index;
    assert(first == replica->last_index + 1);
    for (size_t i = 0; i < count; i++) {
        tail_append(&replica->tail, entries[i]);
        replica->unsynced_bytes += entries[i]->data.len;
        if (replica->state == REPLICA_LEADER) {
            replica->inflight_bytes += entries[i]->data.len;
        }
    }
    replica->last_index += count;
    assert(replica->write_count < LIMIT_LOG_WRITES);
    size_t position = (replica->write_head + replica->write_count++) % LIMIT_LOG_WRITES;
    replica->writes[position] =
        (struct replica_write){replica->generation, replica->last_index, replica->now_ms};
    replica->env.write_log(replica->env.context, replica->generation, first, entries, count);
}

void replica_became_durable(struct replica *replica, uint64_t index)
{
    for (uint64_t i = replica->durable_index + 1; i <= index; i++) {
        struct entry *entry = tail_get(&replica->tail, i);
        assert(entry != NULL);
        replica->unsynced_bytes -= entry->data.len;
    }
    replica->durable_index = index;
}

/* Copies and writes the entries that libraft created itself. The only such entry is a new leader's
 * no-op, which is stored in `struct raft` and is valid until the next raft_step. */
static void write_libraft_entries(struct replica *replica, const struct raft_update *update)
{
    for (unsigned i = 0; i < update->entries.n; i++) {
        const struct raft_entry *own = &update->entries.batch[i];
        struct entry *entry =
            entry_new_copy(update->entries.index + i, own->term, (enum entry_type)own->type,
                           bytes_of(own->buf.base, own->buf.len));
        replica_write(replica, &entry, 1);
        entry_release(entry);
    }
}

/* Queues the write of the update's new entries. `source` holds the entries that the event
 * carried. */
static bool write_new_entries(struct replica *replica, const struct raft_update *update,
                              struct entry *const *source, size_t source_count, struct error *error)
{
    uint64_t index = update->entries.index;
    unsigned count = update->entries.n;
    /* The new entries must leave no gap after the log, and must not overwrite a committed entry. */
    if (count == 0 || index == 0 || index > replica->last_index + 1 ||
        index <= replica->commit_index) {
        return error_set(error,
                         "libraft returned %u entries from %" PRIu64
                         ", but the log ends at %" PRIu64 " and is committed up to %" PRIu64,
                         count, index, replica->last_index, replica->commit_index);
    }
    if (index <= replica->last_index) {
        truncate_from(replica, index);
    }
    /* If the event carried no entries, a single RAFT_BARRIER entry is the no-op that libraft
     * creates for a new leader. */
    if (source_count == 0 && count == 1 && update->entries.batch[0].type == RAFT_BARRIER) {
        write_libraft_entries(replica, update);
    } else {
        /* libraft skips the leading entries of `source` that the log already has. Check that the
         * update contains all the remaining entries. */
        uint64_t skipped = source_count > 0 ? index - source[0]->index : 0;
        if (source_count == 0 || index < source[0]->index || skipped + count != source_count) {
            return error_set(error,
                             "libraft returned %u entries from %" PRIu64
                             " that do not match the %zu submitted",
                             count, index, source_count);
        }
        for (size_t i = skipped; i < source_count; i++) {
            if (source[i]->type == ENTRY_CHANGE) {
                replica_add_pending_change(replica, source[i]);
            }
        }
        replica_write(replica, source + skipped, count);
    }
    if (raft_last_index(&replica->raft) != replica->last_index) {
        return error_set(error, "libraft's log ends at %llu, but this node's log ends at %" PRIu64,
                         raft_last_index(&replica->raft), replica->last_index);
    }
    return true;
}

static bool note_commit(struct replica *replica, struct error *error)
{
    uint64_t commit = raft_commit_index(&replica->raft);
    if (commit < replica->raft_commit_index || commit > replica->last_index) {
        return error_set(error,
                         "libraft's commit index went from %" PRIu64 " to %" PRIu64
                         " in a log that ends at %" PRIu64,
                         replica->raft_commit_index, commit, replica->last_index);
    }
    replica->raft_commit_index = commit;
    if (commit > replica->commit_index) {
        replica->commit_index = commit;
    }
    return true;
}

/*
 * Sets the time of the next TIMEOUT event (rule 14). Two TIMEOUT events must be at least `gap`
 * apart. The gap is measured from the last TIMEOUT rather than from now. Otherwise a steady stream
 * of events would postpone the timeout forever.
 *
 * A leader delays its TIMEOUT by up to one heartbeat interval, until heartbeats are due for all
 * followers at once. This keeps the first write after an idle period fast, for the following
 * reason.
 *
 * libraft marks a follower as lost if the follower has not replied since the last TIMEOUT
 * (timeout.c, checkContactQuorum). If each follower had its own TIMEOUT, that event would mark the
 * other followers as lost. libraft then holds back their new entries until the next heartbeat, and
 * keeps doing so until they reply (progress.c, progressShouldReplicate).
 */
static void arm_timer(struct replica *replica)
{
    uint64_t timeout = raft_timeout(&replica->raft);
    uint64_t gap = REPLICA_TIMER_GAP_MS;
    if (replica->state == REPLICA_LEADER && !PLANTED(HEARTBEATS_NOT_ALIGNED)) {
        /* all_due is one heartbeat interval after the last append to any follower. Delay the
         * timeout until all_due, but by no more than one interval. */
        uint64_t all_due = replica->last_append_ms + replica->heartbeat_ms;
        uint64_t latest = timeout + replica->heartbeat_ms;
        gap = replica->heartbeat_ms;
        if (all_due > timeout) {
            timeout = all_due < latest ? all_due : latest;
        }
    }
    uint64_t earliest = replica->last_timeout_ms + gap;
    replica->timer_ms = timeout > earliest ? timeout : earliest;
}

/* Processes the update from raft_step, in the order listed at the top of this file. */
static bool process_update(struct replica *replica, const struct raft_update *update,
                           struct entry *const *source, size_t source_count, struct error *error)
{
    if (!PLANTED(VOTE_AFTER_MESSAGES) && !store_hard_state(replica, error)) {
        return false;
    }
    report_state(replica);
    if ((update->flags & RAFT_UPDATE_SNAPSHOT) && !replica_begin_install(replica, update, error)) {
        return false;
    }
    if ((update->flags & RAFT_UPDATE_ENTRIES) &&
        !write_new_entries(replica, update, source, source_count, error)) {
        return false;
    }
    if (!note_commit(replica, error)) {
        return false;
    }
    if (update->flags & RAFT_UPDATE_MESSAGES) {
        for (unsigned i = 0; i < update->messages.n; i++) {
            if (!replica_send(replica, &update->messages.batch[i], error)) {
                return false;
            }
        }
    }
    if (PLANTED(VOTE_AFTER_MESSAGES) && !store_hard_state(replica, error)) {
        return false;
    }
    arm_timer(replica);
    return true;
}

static bool fail_conflict(const struct replica *replica, uint64_t leader_id, struct error *error)
{
    return error_set(error,
                     "the log of node %" PRIu64 " conflicts with entries that this node has "
                     "committed (up to %" PRIu64 "); the other nodes may run on older copies. Keep "
                     "this data directory, which may have the only copy of acknowledged writes. To "
                     "read them or recover from them, use holdfastd --force-new-cluster",
                     leader_id, replica->commit_index);
}

bool replica_feed(struct replica *replica, struct raft_event *event, struct entry *const *source,
                  size_t source_count, struct error *error)
{
    struct raft_update update = {0};
    event->time = replica->now_ms;
    event->capacity = 0;
    if (PLANTED(STALE_APPEND_FED)) {
        planted_poison_stack();
    }
    struct replica_voter_override voter_override;
    replica_begin_voter_override(replica, event, &voter_override);
    int rv = raft_step(&replica->raft, event, &update);
    replica_end_voter_override(replica, &voter_override);
    if (rv != 0) {
        if (event->type == RAFT_SUBMIT) {
            raft_free(event->submit.entries[0].batch);
        }
        if (rv == RAFT_SHUTDOWN && event->type == RAFT_RECEIVE) {
            return fail_conflict(replica, event->receive.message->server_id, error);
        }
        const char *detail = raft_errmsg(&replica->raft);
        return error_set(error, "libraft failed after %s: %s%s%s", event_name(event->type),
                         raft_strerror(rv), detail[0] != '\0' ? ": " : "", detail);
    }
    bool has_entries = (update.flags & RAFT_UPDATE_ENTRIES) != 0 && update.entries.n > 0;
    void *batch = has_entries ? update.entries.batch[0].batch : NULL;
    bool processed = process_update(replica, &update, source, source_count, error);
    raft_free(batch); /* the replica owns the batch, even if process_update failed */
    return processed;
}

bool replica_settle_changes(struct replica *replica, uint64_t up_to, struct error *error)
{
    if (PLANTED(NO_CONFIGURATION_EVENTS)) {
        return true;
    }
    if (PLANTED(CONFIGURATIONS_WAIT_FOR_APPLY) && up_to > replica->applied_index) {
        up_to = replica->applied_index;
    }
    while (replica->change_count > 0 && replica->changes[0]->index <= up_to) {
        struct entry *change = replica->changes[0];
        replica->change_count--;
        memmove((void *)replica->changes, (void *)(replica->changes + 1),
                replica->change_count * sizeof(struct entry *));
        struct raft_event event = {.type = RAFT_CONFIGURATION,
                                   .configuration = {.index = change->index}};
        /* libraft takes ownership of the decoded configuration (replication.c,
         * replicationApplyConfigurationChange). */
        bool fed = configuration_decode(change->data, &event.configuration.conf, error) &&
                   replica_feed(replica, &event, NULL, 0, error);
        replica_settle_configuration(replica, change);
        entry_release(change);
        if (!fed) {
            return false;
        }
    }
    return true;
}

bool replica_feed_configurations(struct replica *replica, struct error *error)
{
    return replica_settle_changes(replica, replica->raft_commit_index, error);
}
