/*
 * filter_vote.c - puts the voter's own term into a pre-vote denial (rule 6 in
 * docs/internals/replication.md).
 *
 * libraft echoes the candidate's term in every pre-vote reply (at the end of recv_request_vote.c),
 * so that a candidate does not ignore a grant from a node with a lower term. In a denial, however,
 * the echo hides the voter's higher term from the candidate.
 *
 * Without this fix, the echo can block elections forever. Suppose that two of three nodes are
 * alive: A has the longer log, and B has the higher term. B denies A because of A's term, and A
 * denies B because of B's log. A could win in a higher term, but never learns of B's term. In
 * Ongaro's Raft dissertation, every reply carries currentTerm so that the candidate can update its
 * own term (section 9.6 and figure 3.1).
 */
#include "base/planted.h"
#include "filter.h"

void filter_fix_pre_vote_denial(struct peer_message *reply, uint64_t current_term)
{
    if (reply->type == PEER_REQUEST_VOTE_RESULT && reply->request_vote_result.pre_vote &&
        !reply->request_vote_result.vote_granted && !PLANTED(PRE_VOTE_NOT_MENDED)) {
        reply->request_vote_result.term = current_term;
    }
}
