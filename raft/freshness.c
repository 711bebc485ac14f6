/*
 * freshness.c - computes an upper bound on the age of the applied state, which stale reads report.
 *
 * The state is current as of time T if it includes every entry that any leader had committed by T.
 * Clocks of different nodes are never compared. Each node sends its own monotonic clock with its
 * appends and append results, and the peer echoes the last reading that it received.
 *
 * On the leader: if a result echoes the leader's clock reading T, the follower was still in the
 * leader's term at some point after T. When a majority of the voters has echoed T or a later
 * reading, no newer leader can have been elected before T. Every entry committed by T is then
 * covered by this leader's commit index. The latest such T is the leader's "confirmed time".
 *
 * On a follower: each append carries the leader's commit index, the age A of the leader's confirmed
 * time, and an echo E of the follower's clock. The append was sent after E, so the confirmed time
 * is later than E - A on the follower's clock. For example, if E is 5000 ms and A is 30 ms, that
 * commit index covers every entry that was committed by 4970 ms on the follower's clock.
 *
 * A time and its commit index form a "moment" (struct replica_moment). Invariants:
 * - A moment takes effect only after its commit index is applied. That index is the highest one
 *   that any leader had reported when the moment was recorded.
 * - An entry of the leader's term, or of a later term, must also be applied (rule 10 in
 *   docs/internals/replication.md). A leader might not know what its predecessor committed until
 *   the first entry of its own term (the barrier) commits.
 * - Only messages from the current term are used.
 * - An echo that is ahead of the local clock is ignored, because it comes from an earlier run with
 *   a different clock. For the same reason, a peer's clock reading is discarded when the peer
 *   reconnects.
 *
 * The age is therefore never underestimated, even if a message was delayed, a message waited in the
 * socket of a paused process, or a deposed leader still believes that it leads. The age is
 * overestimated by a round trip, plus up to two heartbeat intervals in an idle cluster.
 *
 * At most two moments wait for their entries to be applied: the oldest, which will take effect
 * first, and the newest.
 */
#include <stdlib.h>

#include "base/planted.h"
#include "replica_internal.h"

void replica_freshness_settle(struct replica *replica)
{
    struct replica_freshness *freshness = &replica->freshness;
    while (freshness->waiting_count > 0) {
        const struct replica_moment *next = &freshness->waiting[0];
        bool is_applied =
            replica->applied_index >= next->commit_index && replica->applied_term >= next->term;
        if (!is_applied && !PLANTED(AGE_BEFORE_APPLIED)) {
            return;
        }
        if (next->ms > freshness->as_of_ms) {
            freshness->as_of_ms = next->ms;
        }
        freshness->waiting[0] = freshness->waiting[1];
        freshness->waiting_count--;
    }
}

static void add_moment(struct replica *replica, uint64_t ms, uint64_t commit_index)
{
    struct replica_freshness *freshness = &replica->freshness;
    if (commit_index > freshness->commit_index) {
        freshness->commit_index = commit_index;
    }
    /* Slot 0 keeps the oldest moment. Each newer moment overwrites slot 1. */
    size_t slot = freshness->waiting_count == 0 ? 0 : 1;
    freshness->waiting[slot] = (struct replica_moment){ms, freshness->commit_index, replica->term};
    freshness->waiting_count = slot + 1;
}

/* ---- the leader's confirmed time ---- */

static int compare_descending(const void *a, const void *b)
{
    uint64_t x = *(const uint64_t *)a;
    uint64_t y = *(const uint64_t *)b;
    return (x < y) - (x > y);
}

/* Returns the latest local time that a majority of the voters has echoed in this term, or 0 if no
 * majority has replied yet. */
static uint64_t confirmed_ms(const struct replica *replica)
{
    uint64_t echoed_ms[LIMIT_NODES];
    uint64_t voters[LIMIT_NODES];
    size_t count = replica_voters(replica, voters);
    for (size_t i = 0; i < count; i++) {
        echoed_ms[i] = voters[i] == replica->id ? replica->now_ms : 0;
        for (size_t k = 0; k < LIMIT_PEERS_KNOWN; k++) {
            const struct replica_peer *peer = &replica->peers[k];
            if (peer->id == voters[i] && peer->echoed_term == replica->term) {
                echoed_ms[i] = peer->echoed_ms;
            }
        }
    }
    if (PLANTED(AGE_OF_OLD_ECHO)) {
        return replica->now_ms;
    }
    /* In descending order, the first count / 2 + 1 voters are a majority. */
    qsort(echoed_ms, count, sizeof echoed_ms[0], compare_descending);
    return echoed_ms[count / 2];
}

void replica_freshness_tick(struct replica *replica)
{
    if (replica->state == REPLICA_LEADER) {
        uint64_t ms = confirmed_ms(replica);
        if (ms != 0) {
            add_moment(replica, ms, replica->commit_index);
        }
    }
}

/* ---- timestamps in messages ---- */

struct peer_clock replica_freshness_for_append(const struct replica *replica,
                                               const struct replica_peer *peer)
{
    uint64_t confirmed = confirmed_ms(replica);
    struct peer_clock clock = {.now_ms = replica->now_ms};
    if (confirmed != 0) {
        clock.echo_ms = peer->clock_ms;
        clock.confirmed_ago_ms = replica->now_ms - confirmed;
    }
    return clock;
}

struct peer_clock replica_freshness_for_result(const struct replica *replica,
                                               const struct replica_peer *peer)
{
    return (struct peer_clock){.now_ms = replica->now_ms, .echo_ms = peer->clock_ms};
}

void replica_freshness_on_append(struct replica *replica, const struct peer_message *append)
{
    const struct peer_clock *clock = &append->append_entries.clock;
    if (PLANTED(AGE_OF_LAST_APPEND)) {
        add_moment(replica, replica->now_ms, append->append_entries.leader_commit);
        return;
    }
    /* Ignore an echo from an earlier run, which is ahead of the local clock. Also ignore an echo
     * that would give a time of 0 or less. */
    if (clock->echo_ms <= replica->now_ms && clock->echo_ms > clock->confirmed_ago_ms) {
        add_moment(replica, clock->echo_ms - clock->confirmed_ago_ms,
                   append->append_entries.leader_commit);
    }
}

void replica_freshness_on_result(struct replica *replica, struct replica_peer *peer,
                                 const struct peer_message *result)
{
    const struct peer_clock *clock = &result->append_entries_result.clock;
    peer->clock_ms = clock->now_ms;
    if (peer->echoed_term != replica->term) {
        peer->echoed_term = replica->term;
        peer->echoed_ms = 0;
    }
    if (clock->echo_ms <= replica->now_ms && clock->echo_ms > peer->echoed_ms) {
        peer->echoed_ms = clock->echo_ms;
    }
}

bool replica_state_age(const struct replica *replica, uint64_t now_ms, uint64_t *age_ms)
{
    uint64_t as_of_ms = replica->freshness.as_of_ms;
    *age_ms = now_ms > as_of_ms ? now_ms - as_of_ms : 0;
    return as_of_ms != 0;
}
