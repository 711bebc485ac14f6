/*
 * wall_clocks.c - collects readings of the peers' wall clocks, and computes the latest time that a
 * majority of the voters' clocks has reached. See wall_clocks.h.
 *
 * A peer is pinged every second, and more often while its clock is unknown.
 *
 * Replies can be lost, delayed or reordered. Each reply echoes the time at which its ping was sent,
 * so the round trip is always known. The round trip is the maximum error of the reading. A reading
 * expires after LIMIT_CLOCK_AGE_MS, because the peer's clock may have been changed in the meantime.
 */
#include "wall_clocks.h"

#include <assert.h>
#include <stdlib.h>

#include "base/planted.h"

/* Returns the peer's slot, or assigns it a free one. Returns NULL if the table is full. */
static struct wall_clock *find_or_assign_slot(struct wall_clocks *clocks, uint64_t id)
{
    struct wall_clock *free_slot = NULL;
    for (size_t i = 0; i < LIMIT_PEERS_KNOWN; i++) {
        struct wall_clock *peer = &clocks->peers[i];
        if (peer->id == id) {
            return peer;
        }
        if (free_slot == NULL && peer->id == 0) {
            free_slot = peer;
        }
    }
    if (free_slot != NULL) {
        *free_slot = (struct wall_clock){.id = id};
    }
    return free_slot;
}

/* Like `find_or_assign_slot`, but evicts the least recently pinged peer if the table is full. The
 * table has more slots than the cluster has members, and members are pinged every second. The
 * evicted peer is therefore either a non-member, or a member that was never pinged and has no
 * reading to lose. */
static struct wall_clock *slot_or_evict(struct wall_clocks *clocks, uint64_t id)
{
    struct wall_clock *peer = find_or_assign_slot(clocks, id);
    if (peer != NULL) {
        return peer;
    }
    peer = &clocks->peers[0];
    for (size_t i = 1; i < LIMIT_PEERS_KNOWN; i++) {
        if (clocks->peers[i].asked_ms < peer->asked_ms) {
            peer = &clocks->peers[i];
        }
    }
    *peer = (struct wall_clock){.id = id};
    return peer;
}

const struct wall_clock *wall_clocks_of(const struct wall_clocks *clocks, uint64_t id)
{
    for (size_t i = 0; i < LIMIT_PEERS_KNOWN; i++) {
        if (clocks->peers[i].id == id) {
            return &clocks->peers[i];
        }
    }
    return NULL;
}

void wall_clocks_connected(struct wall_clocks *clocks, uint64_t id)
{
    struct wall_clock *peer = find_or_assign_slot(clocks, id);
    if (peer != NULL) {
        *peer = (struct wall_clock){.id = id};
    }
}

static bool is_fresh(const struct wall_clock *peer, uint64_t monotonic_ms)
{
    return peer != NULL && peer->is_known && monotonic_ms - peer->heard_ms <= LIMIT_CLOCK_AGE_MS;
}

bool wall_clocks_begin_ping(struct wall_clocks *clocks, uint64_t id, uint64_t monotonic_ms)
{
    struct wall_clock *peer = slot_or_evict(clocks, id);
    uint64_t gap_ms = is_fresh(peer, monotonic_ms) ? CLOCK_ASK_MS : CLOCK_ASK_SOON_MS;
    if (peer->asked_ms != 0 && monotonic_ms - peer->asked_ms < gap_ms) {
        return false;
    }
    peer->asked_ms = monotonic_ms;
    return true;
}

void wall_clocks_record_reply(struct wall_clocks *clocks, uint64_t id, uint64_t echo_ms,
                              int64_t peer_wall_ms, uint32_t ledger_version_known,
                              uint64_t monotonic_ms)
{
    struct wall_clock *peer = find_or_assign_slot(clocks, id);
    /* Ignore a reply that is out of order, or whose echo lies in the future. Such an echo can come
     * from an earlier process with a different monotonic clock. */
    if (peer == NULL || echo_ms > monotonic_ms || echo_ms < peer->echo_ms) {
        return;
    }
    uint64_t round_trip_ms = monotonic_ms - echo_ms;
    peer->echo_ms = echo_ms;
    peer->replied_ms = monotonic_ms;
    peer->ledger_version_known = ledger_version_known;
    if (round_trip_ms <= LIMIT_CLOCK_ROUND_MS) {
        peer->is_known = true;
        peer->heard_ms = monotonic_ms;
        peer->offset_ms = peer_wall_ms - (int64_t)monotonic_ms;
        peer->error_ms = (uint32_t)round_trip_ms;
    }
}

bool wall_clocks_offset(const struct wall_clocks *clocks, uint64_t id, uint64_t monotonic_ms,
                        int64_t wall_ms, int64_t *offset_ms)
{
    const struct wall_clock *peer = wall_clocks_of(clocks, id);
    if (!is_fresh(peer, monotonic_ms)) {
        return false;
    }
    /* The reading is a range of width error_ms. Use its midpoint. */
    *offset_ms = (int64_t)monotonic_ms + peer->offset_ms + peer->error_ms / 2 - wall_ms;
    return true;
}

static int compare_descending(const void *a, const void *b)
{
    int64_t x = *(const int64_t *)a;
    int64_t y = *(const int64_t *)b;
    if (x == y) {
        return 0;
    }
    return x < y ? 1 : -1;
}

/* Returns the latest time that a majority of the clocks has reached. Sorts `readings_ms`. */
static int64_t reached_by_majority(int64_t *readings_ms, size_t count)
{
    qsort(readings_ms, count, sizeof readings_ms[0], compare_descending);
    /* The readings are now sorted latest first. Positions 0 to count / 2 form a majority, and all
     * of them have reached the reading at count / 2. */
    return count > 0 ? readings_ms[count / 2] : INT64_MIN;
}

struct wall_time wall_clocks_time(const struct wall_clocks *clocks, uint64_t own_id,
                                  const uint64_t *voters, size_t voter_count, uint64_t monotonic_ms,
                                  int64_t wall_ms)
{
    /* Bounds of each voter's clock. An unknown clock is INT64_MIN, which sorts last. */
    int64_t min_ms[LIMIT_NODES];
    int64_t max_ms[LIMIT_NODES];
    struct wall_time time = {.own_ms = wall_ms};
    assert(voter_count <= LIMIT_NODES);
    for (size_t i = 0; i < voter_count; i++) {
        const struct wall_clock *peer = wall_clocks_of(clocks, voters[i]);
        min_ms[i] = max_ms[i] = INT64_MIN;
        if (voters[i] == own_id) {
            min_ms[i] = max_ms[i] = wall_ms;
        } else if (is_fresh(peer, monotonic_ms)) {
            min_ms[i] = (int64_t)monotonic_ms + peer->offset_ms;
            max_ms[i] = min_ms[i] + peer->error_ms;
        }
    }
    int64_t majority_ms = reached_by_majority(min_ms, voter_count);
    int64_t majority_max_ms = reached_by_majority(max_ms, voter_count);
    if (majority_ms == INT64_MIN) {
        return time;
    }
    time.is_known = true;
    /* Count the clocks whose range is within LIMIT_CLOCK_SKEW_MS of the majority's range.
     * reached_by_majority has sorted the two arrays separately, so the loop pairs the i-th latest
     * lower bound with the i-th latest upper bound. These may come from different voters. */
    size_t agreeing = 0;
    for (size_t i = 0; i < voter_count; i++) {
        if (min_ms[i] <= majority_max_ms + LIMIT_CLOCK_SKEW_MS &&
            max_ms[i] >= majority_ms - LIMIT_CLOCK_SKEW_MS) {
            agreeing++;
        }
    }
    time.is_agreed = agreeing > voter_count / 2;
    time.latest_ms = min_ms[0];
    time.majority_ms = majority_ms;
    /* Trust the local clock if it is within LIMIT_CLOCK_SKEW_MS of the majority's range. */
    time.is_own = (wall_ms - majority_max_ms <= LIMIT_CLOCK_SKEW_MS &&
                   majority_ms - wall_ms <= LIMIT_CLOCK_SKEW_MS) ||
                  PLANTED(WALL_NOT_BORNE_OUT);
    time.ms = time.is_own ? wall_ms : majority_ms;
    return time;
}
