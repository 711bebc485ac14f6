/*
 * apply.c - passes committed entries to the state machine, through the `apply` callback (rule 9).
 * The numbered rules are in docs/internals/replication.md. The "owner" is the code that runs the
 * replica and provides its callbacks.
 *
 * An entry is applied only when it is both committed and locally durable. libraft can commit an
 * entry on a majority of followers while the leader's own write is still pending, and the leader
 * must not expose an entry that its own log could still lose.
 *
 * Entries are applied in log order, each once per run of the process. The owner stores the applied
 * index atomically with the entry's changes, so each entry also takes effect only once across
 * restarts.
 *
 * Each event-loop iteration applies a bounded number of entries, so a restarted node keeps
 * receiving its leader's messages while it replays a long log. A slow entry is applied in the
 * background (REPLICA_APPLYING). The replica keeps running meanwhile, and only the later entries
 * wait.
 */
#include <assert.h>
#include <inttypes.h>

#include "base/planted.h"
#include "replica_internal.h"

#define APPLY_READ_ENTRIES 64

static uint64_t last_applicable_index(const struct replica *replica)
{
    if (PLANTED(ACK_BEFORE_QUORUM) && replica->state == REPLICA_LEADER) {
        return replica->durable_index;
    }
    if (PLANTED(APPLY_BEFORE_DURABLE)) {
        return replica->commit_index;
    }
    return replica->commit_index < replica->durable_index ? replica->commit_index
                                                          : replica->durable_index;
}

bool replica_has_more_to_apply(const struct replica *replica)
{
    /* Rule 12: nothing is applied while a snapshot install replaces the state. */
    return !replica->install.in_progress && replica->applying == NULL && !replica->is_halted &&
           replica->applied_index < last_applicable_index(replica);
}

static void note_applied(struct replica *replica, const struct entry *entry)
{
    replica->applied_index = entry->index;
    replica->applied_term = entry->term;
    replica->applied_entries++;
    replica->applied_bytes += entry->data.len;
    /* inflight_bytes counts only the entries that this leader appended itself. */
    if (replica->state == REPLICA_LEADER && entry->index >= replica->own_first_index) {
        replica->inflight_bytes -= entry->data.len;
    }
}

/* Passes one entry to the owner. Sets *can_continue to false if later entries must wait. */
static bool apply_entry(struct replica *replica, struct entry *entry, bool *can_continue,
                        struct error *error)
{
    enum replica_apply outcome = replica->env.apply(replica->env.context, entry, error);
    *can_continue = outcome == REPLICA_APPLIED;
    switch (outcome) {
    case REPLICA_APPLY_FAILED:
        return error_wrap(error, "applying entry %" PRIu64, entry->index);
    case REPLICA_APPLIED:
        note_applied(replica, entry);
        break;
    case REPLICA_APPLYING:
        replica->applying = entry_reference(entry);
        break;
    case REPLICA_APPLY_LATER:
        break;
    }
    return true;
}

bool replica_apply_committed(struct replica *replica, struct error *error)
{
    const struct replica_limits *limits = &replica->limits;
    struct entry *entries[APPLY_READ_ENTRIES];
    bool can_continue = true;
    while (can_continue && replica_has_more_to_apply(replica) &&
           replica->applied_entries < limits->apply_iteration_entries &&
           replica->applied_bytes < limits->apply_iteration_bytes) {
        uint64_t first = replica->applied_index + 1;
        uint64_t left = last_applicable_index(replica) - first + 1;
        size_t wanted = limits->apply_iteration_entries - replica->applied_entries;
        if (wanted > APPLY_READ_ENTRIES) {
            wanted = APPLY_READ_ENTRIES;
        }
        if (wanted > left) {
            wanted = (size_t)left;
        }
        size_t count = replica_entries_get(replica, first, wanted,
                                           limits->apply_iteration_bytes - replica->applied_bytes,
                                           entries, error);
        if (count == 0) {
            return false;
        }
        bool succeeded = true;
        /* The loop does not break early, because every entry that was read must be released. */
        for (size_t i = 0; i < count; i++) {
            if (succeeded && can_continue) {
                succeeded = apply_entry(replica, entries[i], &can_continue, error);
            }
            entry_release(entries[i]);
        }
        if (!succeeded) {
            return false;
        }
    }
    return true;
}

bool replica_applied(struct replica *replica, uint64_t now_ms, struct error *error)
{
    assert(replica->applying != NULL);
    if (!replica_call_begin(replica, now_ms, error)) {
        return false;
    }
    struct entry *entry = replica->applying;
    replica->applying = NULL;
    note_applied(replica, entry);
    entry_release(entry);
    return replica_call_end(replica, true, error);
}
