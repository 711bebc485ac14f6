/* new_cluster.c - shared steps for creating a new cluster from the data of an old one. */
#include "new_cluster.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/random.h>
#include <time.h>

#include "build.h"
#include "raft/replica.h"

/* More entries than a log can average, so that no log overtakes the clock. It cannot be much
 * higher, because of LIMIT_ABOVE_INDEX. */
#define INDEXES_PER_MS 10

bool new_cluster_random(uint64_t *number, struct error *error)
{
    *number = 0;
    while (*number == 0) {
        if (getrandom(number, sizeof *number, 0) != sizeof *number) {
            return error_set(error, "cannot get random bytes from the system");
        }
    }
    return true;
}

bool new_cluster_snapshot(uint64_t node_id, const char *address, struct snapshot *snapshot,
                          struct error *error)
{
    const struct replica_member self = {node_id, REPLICA_VOTER, address};
    struct buffer configuration = {0};
    uint64_t unused;
    if (!replica_bootstrap_entry(&self, 1, &configuration, &unused, error)) {
        return false;
    }
    snapshot->configuration_index = snapshot->index;
    snapshot->configuration_len = (uint32_t)configuration.len;
    memcpy(snapshot->configuration, configuration.data, configuration.len);
    buffer_free(&configuration);
    return true;
}

bool new_cluster_apply(struct ledger *ledger, const struct state_store *state, uint64_t index,
                       unsigned type, struct bytes data, struct error *error)
{
    if (type == ENTRY_COMMAND && !ledger_apply(ledger, index, data, NULL, NULL, error)) {
        return error_wrap(error, "cannot apply entry %" PRIu64, index);
    }
    return state->ops->commit(state->state, index, error);
}

/* Returns a start index that is higher for every later recovery from the same source. It moves
 * ahead of the clock by one gap for each ancestor, as the source's own indexes have. */
static uint64_t start_index_by_clock(const struct ledger_timeline *timeline)
{
    int64_t now_ms = build_wall_ms();
    return (now_ms > 0 ? (uint64_t)now_ms : 0) * INDEXES_PER_MS +
           timeline->ancestor_count * RESTORED_LOG_GAP;
}

bool new_cluster_start_timeline(const struct state_store *state, uint64_t highest_index,
                                struct ledger_timeline *timeline, struct error *error)
{
    /* The new history (timeline) branches off at the last applied entry. Its log starts far above
     * every old index, so that an index saved from the old cluster cannot name a new entry. */
    timeline->branch_index = state->ops->applied_index(state->state);
    if (highest_index < timeline->branch_index) {
        highest_index = timeline->branch_index;
    }
    /* Leave space for the gap of RESTORED_LOG_GAP indexes, and for at least as many new entries.
     * The highest allowed index is LIMIT_QUANTITY (2^53 - 1). A higher one would not be exact as a
     * JSON number, and would not fit in the setting `history_exported`, which holds a log index.
     * LIMIT_ABOVE_INDEX does not apply, because a source that exceeds it must stay recoverable. */
    if (highest_index > (uint64_t)LIMIT_QUANTITY - 2 * RESTORED_LOG_GAP) {
        return error_set(error, "log index %" PRIu64 " is too high to start a timeline above it",
                         highest_index);
    }
    uint64_t by_clock = start_index_by_clock(timeline);
    if (by_clock > LIMIT_ABOVE_INDEX) {
        return error_set(error, "this machine's clock is too far in the future: set it correctly");
    }
    uint64_t by_source = highest_index + RESTORED_LOG_GAP;
    timeline->start_index = by_clock > by_source ? by_clock : by_source;
    return ledger_timeline_store(state->ops->records(state->state), timeline, error) &&
           state->ops->commit(state->state, timeline->start_index, error);
}

void new_cluster_supersede(struct ledger_timeline *timeline, uint64_t cluster_id,
                           uint64_t known_index)
{
    struct ledger_ancestor *ancestors = timeline->ancestors;
    assert(timeline->ancestor_count > 0);
    if (timeline->ancestor_count < TIMELINE_ANCESTORS) {
        timeline->ancestor_count++; /* otherwise the oldest is dropped */
    }
    memmove(&ancestors[2], &ancestors[1], (timeline->ancestor_count - 2) * sizeof *ancestors);
    ancestors[1] = (struct ledger_ancestor){cluster_id, known_index, ancestors[0].left_ms};
}

void new_cluster_print_fencing(bool fences)
{
    printf("%s\n",
           fences ? "An old node is fenced when it finds the new cluster at a member's address.\n"
                    "That includes the nodes of clusters that earlier recoveries created."
                  : "The old cluster will not be fenced.");
}

const char *new_cluster_time_text(int64_t time_ms, char text[TIME_TEXT_BYTES])
{
    time_t seconds = (time_t)(time_ms / 1000);
    struct tm parts;
    size_t len = strftime(text, TIME_TEXT_BYTES, "%Y-%m-%dT%H:%M:%S", gmtime_r(&seconds, &parts));
    snprintf(text + len, TIME_TEXT_BYTES - len, ".%03dZ", (int)(time_ms % 1000));
    return text;
}
