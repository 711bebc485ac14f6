/*
 * replica_env.c - the callbacks through which the replica (raft/replica.h) stores its term and
 * vote, writes the log, sends messages, applies entries, and handles reads and snapshots.
 *
 * An entry first goes to replica_write_log. core_log_written reports when it is durable. Once it is
 * committed, replica_apply passes it to the applier (applier.h).
 *
 * A callback with a return value reports an error directly, and the replica fails. Other callbacks
 * use core_fail, which stores the error. The core function that is handling the current event then
 * returns that error (core_checked). After the core has failed, nothing more is written, sent or
 * applied.
 */
#include "replica_env.h"

#include <inttypes.h>

#include "base/planted.h"
#include "core/membership/members.h"
#include "core/repair/discarded.h"
#include "core/time/timekeeping.h"
#include "core_private.h"

#define MAX_READ_RECORDS 1024

static bool replica_store_hard_state(void *context, uint64_t term, uint64_t voted_for,
                                     struct error *error)
{
    struct core *core = context;
    return data_directory_store_hard_state(core->directory, term, voted_for, error);
}

static void replica_write_log(void *context, uint64_t generation, uint64_t first_index,
                              struct entry *const *entries, size_t count)
{
    struct core *core = context;
    struct error error;
    core_note_registrations(core, first_index, entries, count);
    if (!core->failed &&
        !core->env.write_log(core->env.context, generation, first_index, entries, count, &error)) {
        core_fail(core, &error);
    }
}

static size_t replica_read_log(void *context, uint64_t first_index, size_t max_count,
                               size_t max_bytes, struct entry **entries, struct error *error)
{
    struct core *core = context;
    struct log_record records[MAX_READ_RECORDS];
    struct buffer memory = {0};
    size_t count = log_store_read(core->log, first_index,
                                  max_count < MAX_READ_RECORDS ? max_count : MAX_READ_RECORDS,
                                  max_bytes, records, &memory, error);
    for (size_t i = 0; i < count; i++) {
        entries[i] = entry_new_copy(records[i].index, records[i].term,
                                    (enum entry_type)records[i].type, records[i].data);
    }
    buffer_free(&memory);
    /* The replica survives ERROR_DAMAGED, but fails on any other error. If the damaged entries are
     * still needed, change the error's kind so that the node stops. */
    if (count == 0 && error->kind == ERROR_DAMAGED && !damage_report_log_read(core, error)) {
        error->kind = ERROR_OTHER;
    }
    return count;
}

/* Sends a message. Adds the ledger time to an AppendEntries, and this node's disk status to an
 * AppendEntries result. */
static void replica_send_to(void *context, uint64_t peer_id, const struct peer_message *message)
{
    struct core *core = context;
    if (core->failed) {
        return;
    }
    if (message->type == PEER_APPEND_ENTRIES) {
        struct peer_message with_time = *message; /* shallow copy that shares the entries */
        with_time.append_entries.ledger_time_ms =
            ledger_clock_announced(&core->clock, core_now_ms(core));
        core->env.send(core->env.context, peer_id, &with_time);
        return;
    }
    if (message->type == PEER_APPEND_ENTRIES_RESULT) {
        struct peer_message with_disk_status = *message;
        with_disk_status.append_entries_result.capacity = disk_watch_report(core->disk_watch);
        core->env.send(core->env.context, peer_id, &with_disk_status);
        return;
    }
    core->env.send(core->env.context, peer_id, message);
}

/* Returns true if applying the entry should wait for a pending log write (answer_first.h). The
 * entry is not delayed while reads are waiting, because they may need it. */
static bool waits_for_log_write(const struct core *core, const struct entry *entry)
{
    return core->env.applies_later != NULL && reads_waiting(core->reads) == 0 &&
           core->env.applies_later(core->env.context, entry->index);
}

/* Returns true if applying the entry must wait while its records are loaded into the cache
 * (stock_prefetch.h). */
static bool waits_for_prefetch(const struct core *core, const struct entry *entry)
{
    return core->env.prefetches != NULL && core_is_working(core) && !core_is_halted(core) &&
           core->env.prefetches(core->env.context, entry);
}

static enum replica_apply replica_apply(void *context, struct entry *entry, struct error *error)
{
    struct core *core = context;
    if (core->failed) { /* after a fatal error, nothing more may be acknowledged */
        *error = core->failure;
        return REPLICA_APPLY_FAILED;
    }
    if (waits_for_log_write(core, entry) || waits_for_prefetch(core, entry)) {
        return REPLICA_APPLY_LATER;
    }
    if (PLANTED(LOCAL_CLOCK_EXPIRY) && entry->type == ENTRY_COMMAND) {
        struct bytes commands = planted_restamp(entry->data, core->env.wall_ms(core->env.context));
        struct entry *restamped = entry_new_copy(entry->index, entry->term, entry->type, commands);
        enum replica_apply outcome = applier_apply(&core->applier, restamped, error);
        entry_release(restamped);
        return outcome;
    }
    proposer_committed(core->proposer, entry);
    enum replica_apply outcome = applier_apply(&core->applier, entry, error);
    if (outcome != REPLICA_APPLY_FAILED || error->kind != ERROR_DAMAGED) {
        return outcome;
    }
    damage_or_fail(core, DAMAGE_BY_USE, error);
    /* Unless the damage was fatal, the core is now halted and the entry waits for the repair. */
    return core_is_halted(core) || PLANTED(HALTED_APPLIES) ? REPLICA_APPLY_LATER
                                                           : REPLICA_APPLY_FAILED;
}

/* Encodes the barrier: the entry without commands that a new leader appends first in its term. */
static void replica_make_barrier(void *context, uint64_t, struct buffer *out)
{
    struct core *core = context;
    /* facts.version is 0 if the state could not be opened. The barrier then carries version 1,
     * which is always valid. */
    unsigned version = core->applier.facts.version;
    struct ledger_entry_header header = {
        .format = LEDGER_ENTRY_FORMAT,
        .ledger_version = (uint16_t)(version != 0 ? version : 1),
    };
    core_stamp_first_entry(core, &header);
    if (PLANTED(CREDIT_LOST)) {
        header.outage_credit_ms = 0;
    }
    applier_freeze_time(&core->applier, &header);
    ledger_entry_begin(out, &header);
    ledger_entry_finish(out, 0);
}

static void replica_state_changed(void *context, enum replica_state state, uint64_t term,
                                  uint64_t leader_id)
{
    struct core *core = context;
    bool leadership_ended = core_leads(core) && (state != REPLICA_LEADER || term != core->term);
    core->state = state;
    core->term = term;
    core->leader_id = leader_id;
    core->registered_count = 0;
    digests_role(core->digests, core_leads(core) ? core->config.id : leader_id, term);
    core->env.role_changed(core->env.context);
    if (leadership_ended) {
        ledger_clock_end_term(&core->clock);
        proposer_abandon(core->proposer);
    }
}

static void replica_read_confirmed(void *context, uint64_t round, uint64_t index)
{
    struct core *core = context;
    reads_confirmed(core->reads, round, index);
}

static void replica_read_failed(void *context, uint64_t round)
{
    struct core *core = context;
    reads_failed(core->reads, round);
}

static bool replica_describe_snapshot(void *context, uint64_t, uint64_t index,
                                      struct hash128 *checkpoint)
{
    struct core *core = context;
    return snapshots_describe(core->snapshots, index, checkpoint);
}

static void replica_fetch_snapshot(void *context, uint64_t peer_id,
                                   const struct replica_snapshot *snapshot,
                                   struct hash128 checkpoint)
{
    struct core *core = context;
    fetching_offer(core->fetching, peer_id, snapshot, checkpoint);
}

static void replica_install_snapshot(void *context, const struct replica_snapshot *snapshot)
{
    struct core *core = context;
    (void)snapshot; /* the staged snapshot is the one to install */
    fetching_install(core->fetching);
}

static bool replica_log_lost(void *context, uint64_t term, uint64_t index, bool has_voted,
                             struct error *error)
{
    return log_tail_report(context, term, index, has_voted, error);
}

static void replica_discarding(void *context, uint64_t first_index, uint64_t last_index,
                               uint64_t snapshot_term)
{
    discarded_report(context, first_index, last_index, snapshot_term);
}

struct replica_env core_replica_env(struct core *core)
{
    return (struct replica_env){
        .context = core,
        .store_hard_state = replica_store_hard_state,
        .write_log = replica_write_log,
        .read_log = replica_read_log,
        .send = replica_send_to,
        .apply = replica_apply,
        .make_barrier = replica_make_barrier,
        .state_changed = replica_state_changed,
        .read_confirmed = replica_read_confirmed,
        .read_failed = replica_read_failed,
        .describe_snapshot = replica_describe_snapshot,
        .fetch_snapshot = replica_fetch_snapshot,
        .install_snapshot = replica_install_snapshot,
        .log_lost = replica_log_lost,
        .discarding = replica_discarding,
    };
}
