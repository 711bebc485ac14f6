/*
 * transfer.c - leadership transfer (rule 13 in docs/internals/replication.md; Raft dissertation,
 * section 3.10).
 *
 * The replica must be the leader and have applied its barrier, the first entry of its term. The
 * target must be another voter that is not far behind. During the transfer, replica_can_submit
 * returns false. The leader waits until the target has all entries. It also waits until it has
 * applied its own log, so that every proposal has its result. The leader then feeds TRANSFER to
 * libraft, which tells the target to start an election immediately. If the target does not win,
 * this replica can remain the leader.
 *
 * libraft could wait for the target to catch up, but it does so incorrectly. It takes any
 * acknowledgement as proof that the target has the whole log. (replicationUpdate in replication.c
 * compares the match index with the acknowledgement's own index.) libraft would then send
 * TIMEOUT_NOW, the request to start an election, too early and only once. The target would ignore
 * the request. This file therefore does the waiting.
 *
 * The target must catch up within WAIT_TIMEOUTS times the election timeout. This deadline needs no
 * timer of its own, because it is checked with every heartbeat. After TRANSFER, libraft allows one
 * more election timeout (timeout.c, timeoutLeader). A lost TIMEOUT_NOW is not resent: the transfer
 * ends, and the caller may request another.
 */
#include <assert.h>
#include <inttypes.h>

#include "base/planted.h"
#include "replica_internal.h"

#define WAIT_TIMEOUTS 2

static const struct raft_server *find_server(const struct replica *replica, uint64_t id)
{
    const struct raft_configuration *configuration = &replica->raft.configuration;
    for (unsigned i = 0; i < configuration->n; i++) {
        if (configuration->servers[i].id == id) {
            return &configuration->servers[i];
        }
    }
    return NULL;
}

/* Returns the other voter with the highest match index, or 0 if there is no other voter. */
static uint64_t best_voter(const struct replica *replica)
{
    uint64_t voters[LIMIT_NODES];
    size_t count = replica_voters(replica, voters);
    uint64_t best = 0;
    uint64_t best_match = 0;
    for (size_t i = 0; i < count; i++) {
        uint64_t match = replica_match_index(replica, voters[i]);
        if (voters[i] != replica->id && (best == 0 || match > best_match)) {
            best = voters[i];
            best_match = match;
        }
    }
    return best;
}

static bool may_transfer(const struct replica *replica, uint64_t to, bool is_abdication,
                         struct error *why)
{
    if (replica->state != REPLICA_LEADER ||
        !(is_abdication || replica_barrier_is_applied(replica))) {
        return error_set(why, "this node is not the leader, or was only just elected");
    }
    if (replica->transfer.to != 0) {
        return error_set(why, "a leadership transfer to node %" PRIu64 " is already in progress",
                         replica->transfer.to);
    }
    if (to == 0) {
        return error_set(why, "there is no other voter to transfer leadership to");
    }
    if (to == replica->id) {
        return error_set(why, "node %" PRIu64 " is already the leader", to);
    }
    const struct raft_server *server = find_server(replica, to);
    if (server == NULL) {
        return error_set(why, "node %" PRIu64 " is not a member", to);
    }
    if (server->role != RAFT_VOTER) {
        return error_set(why, "node %" PRIu64 " is not a voter; promote it first", to);
    }
    uint64_t lag = replica->last_index - replica_match_index(replica, to);
    if (lag > LIMIT_TRANSFER_LAG) {
        return error_set(why,
                         "node %" PRIu64 " is %" PRIu64
                         " entries behind (maximum: %d); try again when it has caught up",
                         to, lag, LIMIT_TRANSFER_LAG);
    }
    return true;
}

static bool begin_transfer(struct replica *replica, uint64_t to, bool is_abdication,
                           uint64_t now_ms, bool *accepted, struct error *why, struct error *error)
{
    *accepted = false;
    if (!replica_call_begin(replica, now_ms, error)) {
        return false;
    }
    if (to == 0 && replica->state == REPLICA_LEADER) {
        to = best_voter(replica);
    }
    *accepted = may_transfer(replica, to, is_abdication, why);
    if (*accepted) {
        replica->transfer = (struct replica_transfer){
            .to = to,
            .is_abdication = is_abdication,
            .deadline_ms = replica->now_ms + WAIT_TIMEOUTS * (uint64_t)replica->election_timeout_ms,
        };
    }
    return replica_call_end(replica, true, error);
}

bool replica_transfer_leadership(struct replica *replica, uint64_t to, uint64_t now_ms,
                                 bool *accepted, struct error *why, struct error *error)
{
    return begin_transfer(replica, to, false, now_ms, accepted, why, error);
}

bool replica_abdicate(struct replica *replica, uint64_t to, uint64_t now_ms, bool *accepted,
                      struct error *why, struct error *error)
{
    return begin_transfer(replica, to, true, now_ms, accepted, why, error);
}

/* Returns true once the target has the whole log, and this leader has applied it. An abdication is
 * a transfer by a leader that may be unable to apply entries, so its log need only be durable. */
static bool is_ready(const struct replica *replica)
{
    if (PLANTED(TRANSFER_UNREADY)) {
        return true;
    }
    uint64_t reached =
        replica->transfer.is_abdication ? replica->durable_index : replica->applied_index;
    return reached == replica->last_index &&
           replica_match_index(replica, replica->transfer.to) == replica->last_index;
}

bool replica_transfer_step(struct replica *replica, struct error *error)
{
    struct replica_transfer *transfer = &replica->transfer;
    if (transfer->to == 0) {
        return true;
    }
    /* Before TRANSFER is fed (`begun`), the transfer ends at deadline_ms. Afterwards, it ends when
     * libraft no longer has a transfer target. */
    bool has_ended =
        transfer->begun ? raft_transferee(&replica->raft) == 0
                        : replica->now_ms >= transfer->deadline_ms && !PLANTED(TRANSFER_NEVER_ENDS);
    if (replica->state != REPLICA_LEADER || has_ended) {
        *transfer = (struct replica_transfer){0};
        return true;
    }
    if (transfer->begun || !is_ready(replica)) {
        return true;
    }
    transfer->begun = true;
    struct raft_event event = {.type = RAFT_TRANSFER, .transfer = {.server_id = transfer->to}};
    return replica_feed(replica, &event, NULL, 0, error);
}
