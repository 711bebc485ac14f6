/*
 * filter_append.c - splits and rewrites a received AppendEntries before libraft sees it.
 * replication.c is a file of libraft, and receive.c is ours. The numbered rules are in
 * docs/internals/replication.md. "The dissertation" is Ongaro's on Raft (2014).
 *
 * Splitting (rule 7). Each ENTRY_CHANGE (a membership change) begins a new part. If the message
 * starts with an ENTRY_CHANGE, an empty part goes first. There are two reasons:
 * - libraft records a new configuration under the index of the message's first new entry
 *   (replication.c, replicationAppend calls membershipUncommittedChange with `index`). That index
 *   is right only if the change comes first.
 * - libraft tracks only one uncommitted configuration. A change must therefore be reported as
 *   committed, with a CONFIGURATION event, before the next change arrives. Otherwise a rollback of
 *   the second change would undo both.
 *
 * When a new change arrives, the earlier one is always committed, because a leader starts a change
 * only after the previous one has committed (dissertation, section 4.1). The message's commit index
 * may not show this if the leader has restarted. The part before the new change is therefore passed
 * to libraft first. If libraft accepts that part, the local log matches the leader's up to there,
 * and the earlier change can be reported as committed (receive.c, settle_earlier_changes).
 *
 * Commit index. Each part's leader_commit is capped at the part's last index. Whenever
 * leader_commit exceeds libraft's commit index, libraft sets the commit index to min(leader_commit,
 * last index of the message). Without the cap, a heartbeat with an old previous index would move
 * the commit index backward. (Figure 3.1 of the dissertation says "if leaderCommit > commitIndex",
 * but means only the entries that are known to match.)
 *
 * Trimmed entries (rule 12). libraft does not know the terms of entries that a snapshot has
 * trimmed, so it rejects an append that follows one of them. The leader may know that this node
 * already has that trimmed entry. The leader then discards the rejection as stale (rule 5), and
 * repeats the append forever. Trimmed entries are committed, so the current leader has the same
 * ones (dissertation, section 3.6.3, Leader Completeness). The append is therefore rewritten to
 * continue from the snapshot.
 *
 * Backpressure (rule 14). A follower drops the entries that it cannot buffer, but still treats the
 * message as a heartbeat.
 */
#include <stdlib.h>

#include "base/planted.h"
#include "filter.h"

bool filter_append_next(const struct peer_message *append, struct filter_append_cursor *cursor,
                        struct filter_append_part *part)
{
    struct entry *const *entries = append->append_entries.entries;
    size_t count = append->append_entries.entry_count;
    size_t first = cursor->position;
    size_t end = first;
    if (cursor->begun && first == count) {
        return false;
    }
    /* End the part just before the next configuration change. Every part after the first begins
     * with a change, and the first part never contains one. For example, with C for a change and e
     * for another entry:
     * - "e C e" is split into [e] [C e].
     * - "C e" is split into [] [C e]. */
    bool may_begin_with_change = cursor->begun || PLANTED(CHANGE_NOT_SETTLED);
    while (end < count && (entries[end]->type != ENTRY_CHANGE ||
                           (end == first && may_begin_with_change) || PLANTED(APPEND_NOT_SPLIT))) {
        end++;
    }
    part->first = first;
    part->count = end - first;
    part->prev_log_index = append->append_entries.prev_log_index + first;
    part->prev_log_term =
        first > 0 ? entries[first - 1]->term : append->append_entries.prev_log_term;
    uint64_t last_index = part->prev_log_index + part->count;
    part->leader_commit = append->append_entries.leader_commit < last_index
                              ? append->append_entries.leader_commit
                              : last_index;
    if (PLANTED(COMMIT_NOT_BOUNDED)) {
        part->leader_commit = append->append_entries.leader_commit;
    }
    cursor->position = end;
    cursor->begun = true;
    return true;
}

void filter_append_skip_trimmed(struct peer_message *append, uint64_t first_index,
                                uint64_t snapshot_index, uint64_t snapshot_term)
{
    uint64_t prev = append->append_entries.prev_log_index;
    if (prev + 1 > first_index || prev >= snapshot_index) {
        return; /* the previous entry is not trimmed, or is the snapshot's own */
    }
    struct entry **entries = append->append_entries.entries;
    size_t count = append->append_entries.entry_count;
    /* Drop the leading entries that the snapshot covers, which may be all of them. */
    uint64_t covered = snapshot_index - prev;
    size_t skipped = covered < count ? (size_t)covered : count;
    for (size_t i = 0; i < skipped; i++) {
        entry_release(entries[i]);
    }
    if (count > 0) {
        memmove((void *)entries, (void *)(entries + skipped),
                (count - skipped) * sizeof(struct entry *));
    }
    append->append_entries.entry_count = count - skipped;
    append->append_entries.prev_log_index = snapshot_index;
    append->append_entries.prev_log_term = snapshot_term;
}

void filter_append_drop_entries(struct peer_message *append)
{
    /* This frees only the entries and sets their count to 0. The other fields stay valid. */
    peer_message_free(append);
}
