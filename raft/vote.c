/*
 * vote.c - works around two voting problems in libraft that arise from membership changes (rule 11
 * in docs/internals/replication.md). A standby is a member that receives the log but is not a
 * voter. election.c, timeout.c and convert.c, cited below, are files of libraft.
 *
 * 1. A standby must be able to vote. In Raft, a server grants its vote to any candidate with an
 *    up-to-date log, regardless of the server's own configuration. The candidate decides whose
 *    votes count (dissertation, section 4.1). In libraft, however, a server denies its vote unless
 *    it is a voter in its own latest configuration (election.c, electionVote).
 *
 * Suppose that a leader stores the promotion of a standby, and crashes before the standby receives
 * that entry. If the leader was the only voter, or other voters are down, the leader needs the
 * standby's vote to be elected again. The standby can learn of its promotion only from a leader, so
 * the cluster is stuck.
 *
 * A follower also denies its vote while it believes that it has a leader. libraft clears the
 * current leader only when the follower becomes a candidate (timeout.c, convert.c). A standby never
 * becomes a candidate, so it would deny votes forever.
 *
 * While libraft handles a vote request, a non-voter is therefore given a temporary configuration in
 * which it is a voter. If the current leader has been silent for an election timeout, libraft's
 * record of that leader is cleared too. Until that timeout, votes are still denied, to protect a
 * live leader (section 4.2.3). The configuration and the leader are restored immediately
 * afterwards. As usual, the vote is stored before the reply is sent.
 *
 * 2. A sole voter must elect itself in a new term. After it has stepped down because of a higher
 *    term, libraft would make it the leader of that same term without an election (convert.c,
 *    convertToCandidate). Other nodes may have campaigned in that term. The replica therefore
 *    increments the term first, as it does at startup (start.c).
 */
#include "base/planted.h"
#include "configuration.h"
#include "replica_internal.h"

static bool is_voter(const struct replica *replica)
{
    const struct raft_configuration *configuration = &replica->raft.configuration;
    for (unsigned i = 0; i < configuration->n; i++) {
        if (configuration->servers[i].id == replica->id) {
            return configuration->servers[i].role == RAFT_VOTER;
        }
    }
    return false;
}

void replica_begin_voter_override(struct replica *replica, const struct raft_event *event,
                                  struct replica_voter_override *voter_override)
{
    struct raft *raft = &replica->raft;
    bool is_request =
        event->type == RAFT_RECEIVE && event->receive.message->type == RAFT_REQUEST_VOTE;
    if (is_request && event->receive.message->request_vote.last_log_index < replica->last_index) {
        replica->stall.shorter_candidate_ms = replica->now_ms;
    }
    /* The override applies when a vote request reaches one of two kinds of follower:
     * - a non-voter;
     * - a voter that avoids leadership (halt.c). It delays becoming a candidate, so libraft would
     *   keep believing in a leader that has gone silent, and would deny the vote. */
    voter_override->is_active = is_request && raft_state(raft) == RAFT_FOLLOWER &&
                                (!is_voter(replica) || replica_avoids_leadership(replica)) &&
                                !PLANTED(NO_VOTE_LENT);
    if (!voter_override->is_active) {
        return;
    }
    voter_override->saved_configuration = raft->configuration;
    voter_override->leader_id = raft->follower_state.current_leader.id;
    voter_override->self =
        (struct raft_server){.id = replica->id, .address = raft->address, .role = RAFT_VOTER};
    raft->configuration = (struct raft_configuration){.servers = &voter_override->self, .n = 1};
    if (replica->now_ms - replica->leader_contact_ms >= replica->election_timeout_ms) {
        raft->follower_state.current_leader.id = 0;
    }
}

void replica_end_voter_override(struct replica *replica,
                                const struct replica_voter_override *voter_override)
{
    if (voter_override->is_active) {
        replica->raft.configuration = voter_override->saved_configuration;
        replica->raft.follower_state.current_leader.id = voter_override->leader_id;
    }
}

void replica_begin_sole_voter_term(struct replica *replica)
{
    struct raft *raft = &replica->raft;
    /* These are libraft's conditions for turning a follower into a candidate (timeout.c). */
    bool will_campaign = raft_state(raft) == RAFT_FOLLOWER && is_voter(replica) &&
                         replica->now_ms >= raft_timeout(raft) &&
                         raft->last_stored == raft_last_index(raft);
    if (will_campaign && configuration_voter_count(&raft->configuration) == 1 &&
        !PLANTED(LONE_VOTER_KEEPS_TERM)) {
        raft->current_term++;
        raft->voted_for = replica->id;
    }
}
