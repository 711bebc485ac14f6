/*
 * filter_shape.c - keeps malformed messages away from libraft, whose assertions are compiled out
 * (rule 15 in docs/internals/replication.md).
 *
 * A correct member never sends a message that is rejected here. Each check covers an assumption
 * that libraft makes without verifying it:
 * - Terms are positive and never decrease along the log (Raft dissertation, figure 3.2, Log
 *   Matching).
 * - Indexes are consecutive.
 * - The previous term is 0 if and only if the previous index is 0.
 * - Configurations can be decoded.
 * - A candidate requests votes only for itself.
 * - Terms and indexes are below LIMIT_RAFT_NUMBER, so libraft's arithmetic cannot overflow.
 */
#include <inttypes.h>

#include "base/limits.h"
#include "configuration.h"
#include "filter.h"

static bool is_plausible(uint64_t number)
{
    return number < LIMIT_RAFT_NUMBER;
}

static bool request_vote_is_valid(uint64_t peer_id, const struct peer_message *message,
                                  struct error *why)
{
    /* A pre-vote request is for the term after the sender's (dissertation, section 9.6). */
    uint64_t expected = message->sent_term + (message->request_vote.pre_vote ? 1 : 0);
    if (message->request_vote.candidate_id != peer_id) {
        return error_set(why, "peer %" PRIu64 " requested votes for node %" PRIu64, peer_id,
                         message->request_vote.candidate_id);
    }
    if (message->request_vote.term == 0 || message->request_vote.term != expected) {
        return error_set(
            why, "invalid vote request: it has term %" PRIu64 " and was sent in term %" PRIu64,
            message->request_vote.term, message->sent_term);
    }
    /* A candidate's log can contain only entries from terms before the one that it campaigns
     * for. */
    if (!is_plausible(message->request_vote.term) ||
        !is_plausible(message->request_vote.last_log_index) ||
        message->request_vote.last_log_term >= message->request_vote.term) {
        return error_set(why,
                         "invalid vote request: last entry %" PRIu64 " of term %" PRIu64
                         " for term %" PRIu64,
                         message->request_vote.last_log_index, message->request_vote.last_log_term,
                         message->request_vote.term);
    }
    return true;
}

static bool entry_is_valid(const struct entry *entry, uint64_t index, uint64_t min_term,
                           uint64_t max_term, struct error *why)
{
    if (entry->index != index) {
        return error_set(why, "found entry %" PRIu64 ", expected %" PRIu64, entry->index, index);
    }
    if (entry->term == 0 || entry->term < min_term || entry->term > max_term) {
        return error_set(why, "entry %" PRIu64 " has term %" PRIu64 ", not %" PRIu64 " to %" PRIu64,
                         index, entry->term, min_term, max_term);
    }
    if (entry->data.len > LIMIT_ENTRY_BYTES) {
        return error_set(why, "entry %" PRIu64 " has %zu bytes, more than %u", index,
                         entry->data.len, LIMIT_ENTRY_BYTES);
    }
    switch (entry->type) {
    case ENTRY_COMMAND:
    case ENTRY_BARRIER:
        return true;
    case ENTRY_CHANGE:
        return configuration_is_valid(entry->data, why) || error_wrap(why, "entry %" PRIu64, index);
    }
    return error_set(why, "entry %" PRIu64 " has the unknown type %d", index, (int)entry->type);
}

static bool append_entries_is_valid(const struct peer_message *message, struct error *why)
{
    uint64_t term = message->append_entries.term;
    uint64_t index = message->append_entries.prev_log_index;
    uint64_t last_term = message->append_entries.prev_log_term;
    size_t count = message->append_entries.entry_count;
    if (term == 0 || term != message->sent_term || !is_plausible(term)) {
        return error_set(
            why, "invalid AppendEntries: it has term %" PRIu64 " and was sent in term %" PRIu64,
            term, message->sent_term);
    }
    /* The previous index and the previous term must both be 0, at the start of the log, or both be
     * positive. */
    if (!is_plausible(index) || !is_plausible(message->append_entries.leader_commit) ||
        (index == 0) != (last_term == 0) || last_term > term) {
        return error_set(why,
                         "invalid AppendEntries: term %" PRIu64 ", previous index %" PRIu64
                         ", previous term %" PRIu64,
                         term, index, last_term);
    }
    if (count > LIMIT_APPEND_ENTRIES) {
        return error_set(why, "%zu entries in one message (maximum: %d)", count,
                         LIMIT_APPEND_ENTRIES);
    }
    for (size_t i = 0; i < count; i++) {
        const struct entry *entry = message->append_entries.entries[i];
        if (!entry_is_valid(entry, index + 1 + i, last_term, term, why)) {
            return false;
        }
        last_term = entry->term;
    }
    return true;
}

static bool append_entries_result_is_valid(const struct peer_message *message, struct error *why)
{
    uint64_t rejected = message->append_entries_result.rejected;
    uint64_t last = message->append_entries_result.last_log_index;
    /* The reply's term may be higher than the term of the request, but never lower. A rejection
     * must name a last index below the rejected one. */
    if (!is_plausible(message->append_entries_result.term) ||
        message->append_entries_result.term < message->sent_term || !is_plausible(rejected) ||
        !is_plausible(last) || (rejected != 0 && last >= rejected)) {
        return error_set(why,
                         "invalid append reply: term %" PRIu64 ", request term %" PRIu64
                         ", rejected %" PRIu64 ", last %" PRIu64,
                         message->append_entries_result.term, message->sent_term, rejected, last);
    }
    return true;
}

static bool install_snapshot_is_valid(const struct peer_message *message, struct error *why)
{
    uint64_t term = message->install_snapshot.term;
    uint64_t index = message->install_snapshot.index;
    uint64_t last_term = message->install_snapshot.last_term;
    const struct entry *configuration = message->install_snapshot.configuration;
    if (term == 0 || term != message->sent_term || !is_plausible(term)) {
        return error_set(
            why, "invalid snapshot message: it has term %" PRIu64 " and was sent in term %" PRIu64,
            term, message->sent_term);
    }
    /* The snapshot's last entry must not be from a later term than the message, and its
     * configuration must be one of the entries that it covers. */
    if (index == 0 || !is_plausible(index) || last_term == 0 || last_term > term ||
        configuration->index == 0 || configuration->index > index) {
        return error_set(why,
                         "invalid snapshot: index %" PRIu64 ", term %" PRIu64
                         ", configuration index %" PRIu64,
                         index, last_term, configuration->index);
    }
    return configuration_is_valid(configuration->data, why) ||
           error_wrap(why, "a snapshot at %" PRIu64, index);
}

/* Validates a read message. Rounds and terms both start at 1. `number` is the term or index that
 * the message carries, or 0 if it has neither. */
static bool read_is_valid(const struct peer_message *message, uint64_t round, uint64_t number,
                          struct error *why)
{
    return (message->sent_term > 0 && is_plausible(message->sent_term) && round > 0 &&
            is_plausible(number)) ||
           error_set(why,
                     "invalid read message: type %d, term %" PRIu64 ", round %" PRIu64
                     ", number %" PRIu64,
                     (int)message->type, message->sent_term, round, number);
}

bool filter_message_is_valid(uint64_t peer_id, const struct peer_message *message,
                             struct error *why)
{
    switch (message->type) {
    case PEER_REQUEST_VOTE:
        return request_vote_is_valid(peer_id, message, why);
    case PEER_REQUEST_VOTE_RESULT:
        return is_plausible(message->request_vote_result.term) ||
               error_set(why, "invalid vote reply: term %" PRIu64,
                         message->request_vote_result.term);
    case PEER_APPEND_ENTRIES:
        return append_entries_is_valid(message, why);
    case PEER_APPEND_ENTRIES_RESULT:
        return append_entries_result_is_valid(message, why);
    case PEER_TIMEOUT_NOW:
        return (message->timeout_now.term == message->sent_term &&
                is_plausible(message->timeout_now.term)) ||
               error_set(
                   why, "invalid TimeoutNow: it has term %" PRIu64 " and was sent in term %" PRIu64,
                   message->timeout_now.term, message->sent_term);
    case PEER_INSTALL_SNAPSHOT:
        return install_snapshot_is_valid(message, why);
    case PEER_READ_INDEX:
        return read_is_valid(message, message->read_index.round, 0, why);
    case PEER_READ_INDEX_RESULT:
        return read_is_valid(message, message->read_index_result.round,
                             message->read_index_result.term, why);
    case PEER_READ_ASK:
        return read_is_valid(message, message->read_ask.round, 0, why);
    case PEER_READ_ANSWER:
        return read_is_valid(message, message->read_answer.round, message->read_answer.index, why);
    case PEER_CHECKPOINT_ASK:
    case PEER_CHECKPOINT_PART:
    case PEER_DIGEST_REPORT:
    case PEER_DIGEST_DIFFERS:
    case PEER_DIGEST_BORNE_OUT:
    case PEER_PING:
    case PEER_PONG:
    case PEER_FITNESS:
        break; /* the node handles these itself, and must not pass them to the replica */
    }
    return error_set(why, "unknown message type %d", (int)message->type);
}

bool filter_append_matches_cluster(const struct peer_message *append, uint64_t cluster_id)
{
    if (append->append_entries.prev_log_index > 0 || append->append_entries.entry_count == 0) {
        return true;
    }
    const struct entry *first = append->append_entries.entries[0];
    return first->type == ENTRY_CHANGE && first->term == 1 &&
           replica_cluster_id(first->data) == cluster_id;
}
