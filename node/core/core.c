/*
 * core.c - the event functions of core.h, which drive the parts of a node.
 *
 * The main call paths are:
 *
 *   command:   core_propose -> proposer -> core_end_iteration -> replica -> write_log and send;
 *              once committed: replica_apply -> applier -> proposer -> the proposal's owner
 *   read:      core_read -> reads -> core_end_iteration; once confirmed: replica_read_confirmed ->
 *              core_end_iteration -> the read's owner
 *   snapshot:  core_upkeep -> snapshots -> thread pool
 *   install:   replica_fetch_snapshot -> fetching -> thread pool -> replica_install_snapshot ->
 *              fetching -> replace_state
 *
 * A failed disk, a broken libraft contract or an unusable state database is fatal. The current call
 * returns false, and so does every later call into the replica.
 *
 * core_checked(core, ok, error) returns `ok`, or false if a fatal error has been recorded.
 * PLANTED(...) selects a deliberate bug for tests, and is always false in a normal build.
 */
#include "core_private.h"

#include "base/planted.h"
#include "core/membership/members.h"
#include "core/membership/upgrade.h"
#include "core/time/timekeeping.h"

bool core_can_serve(const struct core *core)
{
    /* A node that has lost the tail of its log cannot vote (log_tail.h). It must not appear
     * ready, or a rolling restart would rely on it for the quorum. */
    if (!core_has_usable_state(core) || damage_find(core, DAMAGE_LOG_TAIL) != NULL) {
        return false;
    }
    if (core_is_stalled(core)) {
        return false;
    }
    if (!core_leads(core)) {
        /* heard_ms is nonzero once a leader has announced the ledger time. */
        return core_has_leader_contact(core) && core->clock.heard_ms != 0;
    }
    return core_is_caught_up_leader(core) && core_knows_time(core) &&
           !core_expects_version_raise(core);
}

bool core_executes_commands(const struct core *core)
{
    return core_leads(core) && core_can_serve(core) && !core->applier.facts.is_read_only &&
           !disk_watch_is_low(core->disk_watch) && fitness_commands_stalled_ms(core) == 0;
}

/* ---- events ---- */

static bool is_digest_message(const struct peer_message *message)
{
    return message->type == PEER_DIGEST_REPORT || message->type == PEER_DIGEST_DIFFERS ||
           message->type == PEER_DIGEST_BORNE_OUT;
}

static bool receive_digest(struct core *core, uint64_t peer_id, const struct peer_message *message,
                           struct error *error)
{
    struct replica_status status;
    replica_status_get(core->replica, &status);
    if (core_is_working(core)) {
        digests_receive(core->digests, peer_id, message, status.last_index);
    }
    return core_checked(core, true, error);
}

/* Handles a request for a part of a checkpoint, or the part itself. Repairs use the same two
 * message types as snapshot transfers (repair/repair_protocol.c), so the repair code gets the
 * message first. */
static void receive_checkpoint_message(struct core *core, uint64_t peer_id,
                                       const struct peer_message *message)
{
    if (repair_receive(core, peer_id, message)) {
        return;
    }
    if (message->type == PEER_CHECKPOINT_ASK) {
        snapshots_answer(core->snapshots, peer_id, message);
    } else {
        fetching_part(core->fetching, peer_id, message);
    }
}

bool core_receive(struct core *core, uint64_t peer_id, struct peer_message *message,
                  struct error *error)
{
    /* Read these fields now, because replica_receive takes over the message's contents. */
    bool from_leader = message->type == PEER_APPEND_ENTRIES;
    int64_t leader_time_ms = from_leader ? message->append_entries.ledger_time_ms : 0;
    uint64_t leader_term = from_leader ? message->append_entries.term : 0;
    uint64_t now = core_now_ms(core);
    if (!core_accepts_messages(core, peer_id)) {
        peer_message_free(message);
        return core_checked(core, true, error);
    }
    if (message->type == PEER_FITNESS) {
        fitness_receive(core, peer_id, &message->fitness);
        return core_checked(core, true, error);
    }
    contacts_note(&core->contacts, peer_id, now);
    if (message->type == PEER_APPEND_ENTRIES_RESULT) {
        /* The reply's `capacity` field carries the follower's disk status. */
        contacts_note_disk(&core->contacts, peer_id, message->append_entries_result.capacity);
    }
    if (message->type == PEER_CHECKPOINT_ASK || message->type == PEER_CHECKPOINT_PART) {
        if (core_is_working(core)) {
            receive_checkpoint_message(core, peer_id, message);
        }
        peer_message_free(message);
        return core_checked(core, true, error);
    }
    if (is_digest_message(message)) {
        return receive_digest(core, peer_id, message, error);
    }
    if (message->type == PEER_PING || message->type == PEER_PONG) {
        if (core_is_working(core)) {
            core_clocks_receive(core, peer_id, message);
        }
        return core_checked(core, true, error);
    }
    if (!core_checked(core, replica_receive(core->replica, peer_id, message, now, error), error)) {
        return false;
    }
    /* Ignore the time in a delayed message from an earlier term. It may be ahead of the current
     * leader's time. */
    if (from_leader && core->leader_id == peer_id && leader_term == core->term) {
        core_clocks_leader_time(core, leader_time_ms);
    }
    return true;
}

bool core_log_written(struct core *core, uint64_t generation, uint64_t last_index,
                      struct error *error)
{
    return core_checked(
        core, replica_log_written(core->replica, generation, last_index, core_now_ms(core), error),
        error);
}

void core_set_fenced(struct core *core, bool is_fenced)
{
    bool was_fenced = core->is_fenced;
    core->is_fenced = is_fenced;
    if (is_fenced && !was_fenced && core->proposer != NULL) {
        proposer_abandon(core->proposer);
    }
}

/* Requests an empty entry (a "tick") if an audit of the state is waiting for a future log index.
 * Without such entries, an idle cluster would never reach that index. */
static void request_tick_for_audit(struct core *core)
{
    struct replica_status status;
    if (core->waiting_audit == NULL || !core_leads(core)) {
        return;
    }
    replica_status_get(core->replica, &status);
    if (status.barrier_applied && status.applied_index == status.last_index &&
        audit_wants_entry(core, status.last_index)) {
        proposer_want_tick(core->proposer);
    }
}

/* Submits the waiting proposals. */
static bool flush_proposals(struct core *core, struct error *error)
{
    request_tick_for_audit(core);
    return proposer_flush(core->proposer, error);
}

bool core_upkeep(struct core *core, struct error *error)
{
    reads_sweep(core->reads, core_now_ms(core));
    proposer_sweep(core->proposer);
    if (core_is_working(core)) {
        fitness_upkeep(core);
        leadership_upkeep(core);
        repair_upkeep(core);
        log_tail_upkeep(core);
        snapshots_upkeep(core->snapshots);
        backups_upkeep(core->backups);
        fetching_upkeep(core->fetching);
        disk_watch_upkeep(core->disk_watch);
        digests_upkeep(core->digests);
        audit_upkeep(core);
        digest_audit_upkeep(core);
        core_clocks_upkeep(core);
    }
    core_note_removal(core);
    if (core->failed || !core_leads(core)) {
        return core_checked(core, true, error);
    }
    struct replica_status status;
    replica_status_get(core->replica, &status);
    ledger_clock_still_leading(&core->clock, core_now_ms(core));
    /* The barrier is a leader's first entry. Until it is applied, the state may be out of date. */
    if (!status.barrier_applied) {
        return true;
    }
    core_register_members(core);
    core_auto_raise_version(core);
    /* A tick is an empty entry that lets the ledger do work that is due, such as expiring holds.
     * None is needed while other entries are pending. */
    if (!applier_is_frozen(&core->applier) && core_wants_tick(core) &&
        status.applied_index == status.last_index) {
        proposer_want_tick(core->proposer);
    }
    return flush_proposals(core, error);
}

/* Answers the reads that are ready, for up to LOOP_ANSWER_BUDGET_MS. The time is checked only after
 * each answer, which guarantees progress. */
static bool answer_reads(struct core *core, struct error *error)
{
    uint64_t begun_us = core->env.iteration_us(core->env.context);
    bool answered;
    if (applier_is_busy(&core->applier) && !PLANTED(READ_WHILE_APPLYING)) {
        return true;
    }
    do {
        if (!reads_answer(core->reads, core_applied_index(core), &answered, error)) {
            damage_or_fail(core, DAMAGE_BY_USE, error);
            return core_checked(core, true, error);
        }
    } while (answered && !core_is_halted(core) &&
             core->env.iteration_us(core->env.context) - begun_us <
                 UINT64_C(1000) * LOOP_ANSWER_BUDGET_MS);
    return true;
}

bool core_end_iteration(struct core *core, struct error *error)
{
    bool ended = core_checked(core, replica_tick(core->replica, core_now_ms(core), error), error) &&
                 answer_reads(core, error) && flush_proposals(core, error);
    if (ended && core_is_halted(core) && !PLANTED(HALTED_TAKES_COMMANDS)) {
        core_fail_pending(core);
    }
    applier_end_iteration(&core->applier);
    return ended;
}

static bool can_answer_reads(const struct core *core)
{
    return !applier_is_busy(&core->applier) &&
           reads_has_ready(core->reads, core_applied_index(core));
}

uint64_t core_next_ms(const struct core *core)
{
    return can_answer_reads(core) ? core_now_ms(core) : replica_next_ms(core->replica);
}

bool core_read(struct core *core, struct state_read *read)
{
    uint64_t round;
    /* A node that was removed from the cluster cannot confirm a linearizable read. */
    if ((read->consistency != READ_STALE && core->removed_index != 0) ||
        !core_has_usable_state(core) || !reads_add(core->reads, read)) {
        return false;
    }
    /* A follower may already have the entry at min_index without knowing that it is committed.
     * Starting a ReadIndex round gets the commit index sooner than the next heartbeat. The read
     * itself does not wait for that round. */
    if (read->consistency == READ_STALE && read->min_index > core_applied_index(core) &&
        !core_leads(core)) {
        replica_read_join(core->replica, &round);
    }
    return true;
}

bool core_propose(struct core *core, struct proposal *proposal)
{
    return core_leads(core) && !core->is_fenced &&
           (core_has_usable_state(core) || PLANTED(HALTED_TAKES_COMMANDS)) &&
           (!disk_watch_is_low(core->disk_watch) || proposal->may_use_reserve ||
            PLANTED(LOW_DISK_IGNORED)) &&
           proposer_add(core->proposer, proposal);
}

bool core_change_members(struct core *core, const struct replica_change *change, bool *accepted,
                         struct error *why, struct error *error)
{
    *accepted = false;
    if (!core_allows_change(core, change, why)) {
        return true; /* a refusal is not a fatal error */
    }
    return core_checked(
        core,
        replica_change_members(core->replica, change, core_now_ms(core), accepted, why, error),
        error);
}
