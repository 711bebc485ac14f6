/*
 * receive.c - filters a message from a peer and passes it to libraft.
 *
 * A valid message from the current term or a later one is fed to libraft. An AppendEntries is fed
 * in parts, and each part is followed by the CONFIGURATION events for the changes that it commits
 * (rules 7 and 8). The replica itself rejects an AppendEntries from an older term.
 *
 * These messages are ignored:
 * - malformed messages (rule 15);
 * - stale replies (rule 5);
 * - appends from a second leader in the term in which this node leads. libraft's only protection is
 *   an assertion (recv_append_entries.c). Past that, it would overwrite its leader state with
 *   follower state.
 *
 * If libraft finds entries that conflict with committed ones, it returns RAFT_SHUTDOWN. Some
 * member's log is then corrupt, possibly this node's, so the process must stop.
 *
 * The numbered rules are in docs/internals/replication.md.
 */
#include <stdio.h>

#include "base/planted.h"
#include "configuration.h"
#include "filter.h"
#include "replica_internal.h"

/* The number of slots in the write queue that a follower leaves free, in case it becomes the
 * leader. A leader needs one slot for each in-flight entry. The 8 extra slots cover the two entries
 * that begin a term (libraft's no-op and the barrier), with a margin. */
#define WRITES_KEPT_FREE (LIMIT_INFLIGHT_ENTRIES + 8)
static_assert(WRITES_KEPT_FREE < LIMIT_LOG_WRITES, "a follower must be able to write too");

/* The format version of the messages fed to libraft. Version 2 is the first that has the pre-vote
 * flag. */
#define LIBRAFT_MESSAGE_VERSION 2

/* Returns true if so many entries are waiting for the disk that new ones must be dropped. */
static bool backlog_is_full(const struct replica *replica)
{
    return replica->unsynced_bytes > replica->limits.unsynced_bytes ||
           replica->last_index - replica->durable_index > replica->limits.unsynced_entries ||
           replica->write_count >= LIMIT_LOG_WRITES - WRITES_KEPT_FREE;
}

static const char *address_of(const struct replica *replica, uint64_t peer_id)
{
    const struct raft_configuration *configuration = &replica->raft.configuration;
    for (unsigned i = 0; i < configuration->n; i++) {
        if (configuration->servers[i].id == peer_id) {
            return configuration->servers[i].address;
        }
    }
    return "";
}

bool replica_feed_message(struct replica *replica, uint64_t peer_id, struct raft_message *message,
                          struct entry *const *source, size_t source_count, struct error *error)
{
    /* Copy the address, because the event may replace the configuration that contains it. */
    char address[LIMIT_ADDRESS_BYTES + 1];
    snprintf(address, sizeof address, "%s", address_of(replica, peer_id));
    message->server_id = peer_id;
    message->server_address = address;
    struct raft_event event = {.type = RAFT_RECEIVE, .receive = {.message = message}};
    bool fed = replica_feed(replica, &event, source, source_count, error);
    message->server_address = NULL;
    return fed;
}

static bool feed_append_part(struct replica *replica, uint64_t peer_id,
                             const struct peer_message *append,
                             const struct filter_append_part *part, struct error *error)
{
    struct entry *const *source = append->append_entries.entries + part->first;
    struct raft_message message = {
        .type = RAFT_APPEND_ENTRIES,
        .append_entries =
            {
                .term = append->append_entries.term,
                .prev_log_index = part->prev_log_index,
                .prev_log_term = part->prev_log_term,
                /* Rule 12: nothing is committed before the snapshot is durable. */
                .leader_commit = replica->install.in_progress ? 0 : part->leader_commit,
                .n_entries = (unsigned)part->count,
            },
    };
    if (part->count > 0) {
        message.append_entries.entries = replica_raft_entries(replica, source, part->count, error);
        if (message.append_entries.entries == NULL) {
            return false;
        }
    }
    replica->leader_term = append->append_entries.term;
    replica->leader_contact_ms = replica->now_ms;
    return replica_feed_message(replica, peer_id, &message, part->count > 0 ? source : NULL,
                                part->count, error);
}

/* Records how far the log is known to match the leader's. If two logs have an entry with the same
 * index and term, they are identical up to that entry (dissertation, section 3.5, Log Matching). */
static void note_match(struct replica *replica, const struct peer_message *append)
{
    size_t count = append->append_entries.entry_count;
    uint64_t index = append->append_entries.prev_log_index + count;
    uint64_t term = count > 0 ? append->append_entries.entries[count - 1]->term
                              : append->append_entries.prev_log_term;
    const struct entry *ours = tail_get(&replica->tail, index);
    /* Always replace a match that was recorded for an earlier leader. Within one term, the matched
     * index only grows. */
    bool is_newer = replica->matched_term != replica->term || index > replica->matched_index;
    if (ours != NULL && ours->term == term && is_newer) {
        replica->matched_index = index;
        replica->matched_term = replica->term;
    }
}

/* If the part begins with a configuration change, first reports all earlier changes to libraft as
 * committed (rule 7). The previous part was accepted, so the log matches the leader's up to this
 * part. */
static bool settle_earlier_changes(struct replica *replica, const struct peer_message *append,
                                   const struct filter_append_part *part, struct error *error)
{
    if (part->count == 0 || append->append_entries.entries[part->first]->type != ENTRY_CHANGE ||
        PLANTED(CHANGE_NOT_SETTLED)) {
        return true;
    }
    return replica_settle_changes(replica, part->prev_log_index, error);
}

static bool receive_append_entries(struct replica *replica, uint64_t peer_id,
                                   struct peer_message *append, struct error *error)
{
    if (filter_append_is_stale(append, replica->term)) {
        struct peer_message rejection = filter_stale_append_rejection(append, replica->term);
        replica_send_message(replica, peer_id, &rejection);
        return true;
    }
    if (replica->state == REPLICA_LEADER && append->append_entries.term == replica->term) {
        return true; /* ignore a second leader in this term */
    }
    if (!filter_append_matches_cluster(append, replica->cluster_id)) {
        replica->refused_count++;
        return true;
    }
    filter_append_skip_trimmed(append, replica->first_index, replica->snapshot.index,
                               replica->snapshot.term);
    bool full = backlog_is_full(replica);
    if ((replica->install.in_progress || full) && append->append_entries.entry_count > 0) {
        if (full) {
            replica->dropped_count++;
        }
        filter_append_drop_entries(append);
    }
    struct filter_append_cursor cursor = {0};
    struct filter_append_part part;
    /* Store the leader's clock first, because feeding the append sends a result that echoes it. */
    replica_peer_slot(replica, peer_id)->clock_ms = append->append_entries.clock.now_ms;
    replica->answering = append;
    replica->rejected = false;
    bool fed = true;
    /* Feed the parts in order. replica_send sets `rejected` if libraft rejects one, and the rest
     * are then dropped. */
    while (fed && !replica->rejected && filter_append_next(append, &cursor, &part)) {
        /* The earlier parts may have filled the backlog. If so, drop the remaining parts. */
        if (part.first > 0 && backlog_is_full(replica)) {
            replica->dropped_count++;
            break;
        }
        fed = settle_earlier_changes(replica, append, &part, error) &&
              feed_append_part(replica, peer_id, append, &part, error) &&
              replica_feed_configurations(replica, error);
    }
    replica->answering = NULL;
    if (replica->leader_id == peer_id) {
        note_match(replica, append);
        replica_freshness_on_append(replica, append);
        fed = fed && replica_check_repeated_append(replica, append, error);
    }
    return fed;
}

static bool receive_request_vote(struct replica *replica, uint64_t peer_id,
                                 const struct peer_message *request, struct error *error)
{
    struct raft_message message = {
        .type = RAFT_REQUEST_VOTE,
        .request_vote =
            {
                .version = LIBRAFT_MESSAGE_VERSION,
                .term = request->request_vote.term,
                .candidate_id = request->request_vote.candidate_id,
                .last_log_index = request->request_vote.last_log_index,
                .last_log_term = request->request_vote.last_log_term,
                .disrupt_leader = request->request_vote.disrupt_leader,
                .pre_vote = request->request_vote.pre_vote,
            },
    };
    replica->answering = request;
    bool fed = replica_feed_message(replica, peer_id, &message, NULL, 0, error);
    replica->answering = NULL;
    return fed;
}

static struct filter_reply_context reply_context(const struct replica *replica,
                                                 const struct replica_peer *peer)
{
    return (struct filter_reply_context){
        .state = replica->state,
        .current_term = replica->term,
        .has_sent_request = peer->asked,
        .match_index = replica_match_index(replica, peer->id),
    };
}

static bool receive_reply(struct replica *replica, struct replica_peer *peer,
                          const struct peer_message *reply, struct error *error)
{
    struct filter_reply_context context = reply_context(replica, peer);
    struct raft_message message = {0};
    if (!filter_reply_is_current(reply, &context)) {
        return true;
    }
    if (reply->type == PEER_REQUEST_VOTE_RESULT) {
        message.type = RAFT_REQUEST_VOTE_RESULT;
        message.request_vote_result = (struct raft_request_vote_result){
            .version = LIBRAFT_MESSAGE_VERSION,
            .term = reply->request_vote_result.term,
            .vote_granted = reply->request_vote_result.vote_granted,
            .pre_vote = reply->request_vote_result.pre_vote,
        };
    } else {
        message.type = RAFT_APPEND_ENTRIES_RESULT;
        message.append_entries_result = (struct raft_append_entries_result){
            .version = LIBRAFT_MESSAGE_VERSION,
            .term = reply->append_entries_result.term,
            .rejected = reply->append_entries_result.rejected,
            .last_log_index = reply->append_entries_result.last_log_index,
            .capacity = (unsigned short)reply->append_entries_result.capacity,
        };
        if (reply->append_entries_result.term == replica->term) {
            replica_freshness_on_result(replica, peer, reply);
        }
        if (reply->append_entries_result.rejected > 0) {
            peer->sent.is_rejected = true;
            peer->sent.rejected_ms = peer->echoed_ms;
        } else if (reply->append_entries_result.last_log_index > context.match_index) {
            peer->sent.is_rejected = false;
        }
    }
    return replica_feed_message(replica, peer->id, &message, NULL, 0, error);
}

/* Handles a reply to a read request. libraft does not implement reads, so it sees only the commit
 * index that a READ_ANSWER implies. */
static bool receive_read_reply(struct replica *replica, const struct replica_peer *peer,
                               const struct peer_message *reply, struct error *error)
{
    struct filter_reply_context context = reply_context(replica, peer);
    if (!filter_reply_is_current(reply, &context)) {
        return true;
    }
    if (reply->type == PEER_READ_ANSWER) {
        return replica_receive_read_answer(replica, peer->id, reply, error);
    }
    replica_receive_read_index_result(replica, peer->id, reply);
    return true;
}

static bool receive_timeout_now(struct replica *replica, uint64_t peer_id,
                                const struct peer_message *request, struct error *error)
{
    struct raft_message message = {
        .type = RAFT_TIMEOUT_NOW,
        .timeout_now =
            {
                .term = request->timeout_now.term,
                .last_log_index = request->timeout_now.last_log_index,
                .last_log_term = request->timeout_now.last_log_term,
            },
    };
    /* Accept TimeoutNow only from the leader of the current term. libraft would accept it from the
     * node that it last followed, and adopt the term in the message. */
    if (request->timeout_now.term != replica->term || replica->leader_id != peer_id) {
        return true;
    }
    return replica_feed_message(replica, peer_id, &message, NULL, 0, error);
}

bool replica_receive_message(struct replica *replica, uint64_t peer_id,
                             struct peer_message *message, struct error *error)
{
    struct error why;
    struct replica_peer *peer = replica_peer_slot(replica, peer_id);
    if (peer == NULL || !filter_message_is_valid(peer_id, message, &why)) {
        replica->refused_count++;
        return true;
    }
    if (replica_stall_drops(replica, message)) {
        return true;
    }
    switch (message->type) {
    case PEER_APPEND_ENTRIES:
        return receive_append_entries(replica, peer_id, message, error);
    case PEER_REQUEST_VOTE:
        /* A replica that may not vote ignores the request. */
        return replica->abstains || replica_withholds_vote(replica, message) ||
               receive_request_vote(replica, peer_id, message, error);
    case PEER_REQUEST_VOTE_RESULT:
    case PEER_APPEND_ENTRIES_RESULT:
        return receive_reply(replica, peer, message, error);
    case PEER_TIMEOUT_NOW:
        /* A replica that is unfit to lead ignores the request. */
        return replica_condition(replica) != PEER_FIT ||
               receive_timeout_now(replica, peer_id, message, error);
    case PEER_INSTALL_SNAPSHOT:
        replica_receive_snapshot(replica, peer_id, message);
        return true;
    case PEER_READ_INDEX:
        replica_receive_read_index(replica, peer_id, message);
        return true;
    case PEER_READ_INDEX_RESULT:
    case PEER_READ_ANSWER:
        return receive_read_reply(replica, peer, message, error);
    case PEER_READ_ASK:
        replica_receive_read_ask(replica, peer, message);
        return true;
    case PEER_CHECKPOINT_ASK:
    case PEER_CHECKPOINT_PART:
    case PEER_DIGEST_REPORT:
    case PEER_DIGEST_DIFFERS:
    case PEER_DIGEST_BORNE_OUT:
    case PEER_PING:
    case PEER_PONG:
    case PEER_FITNESS:
        break; /* handled by the owner; filter_message_is_valid rejects them */
    }
    return true;
}
