/*
 * send.c - converts libraft's outgoing messages and sends them to the peers.
 *
 * libraft describes an AppendEntries only by its previous index and its number of entries. This
 * file reads the entries from the in-memory tail or from disk. It splits them into as many frames
 * as the frame limits require, and gives each frame its own previous index and term.
 *
 * The first frame always has libraft's previous index, even if it is empty, because libraft
 * recognizes the rejection of a probe by that index.
 *
 * Entries that are still in transit (sent_range.h) or beyond LIMIT_APPEND_ITERATION_BYTES are not
 * sent, and a full send queue can drop frames. To libraft, all of that looks like message loss. The
 * recovery depends on its replication state for the follower:
 * - In the pipeline state (sending without waiting for replies), libraft has already moved
 *   next_index past the missing entries (replication.c, sendAppendEntries). The follower rejects
 *   the append after the gap, and libraft resumes from the match index (progress.c,
 *   progressMaybeDecrement).
 * - In the probe state (one append at a time), the follower acknowledges the entries that it
 *   received, and libraft sends the rest immediately.
 *
 * A request carries the current term, and a reply echoes the term of its request (rule 5 in
 * docs/internals/replication.md). One reply has no particular request: the append result that
 * libraft sends when a disk write completes. That result acknowledges entries from the current
 * term's leader (replication.c, followerPersistEntriesDone), so it echoes the current term.
 */
#include <assert.h>
#include <inttypes.h>

#include "configuration.h"
#include "filter.h"
#include "replica_internal.h"

/* Returns the peer's slot, and assigns one if necessary. Nodes outside the latest configuration
 * also get a slot, because such a node may be a member, or even the leader, of a later
 * configuration (dissertation, section 4.1). The transport has already verified the node's id and
 * cluster (rule 15). */
struct replica_peer *replica_peer_slot(struct replica *replica, uint64_t peer_id)
{
    struct replica_peer *vacant = NULL;
    if (peer_id == replica->id || peer_id == 0) {
        return NULL;
    }
    for (size_t i = 0; i < LIMIT_PEERS_KNOWN; i++) {
        struct replica_peer *peer = &replica->peers[i];
        if (peer->id == peer_id) {
            return peer;
        }
        /* Prefer a free slot, or else reuse the slot of a non-member. Such a slot always exists,
         * because there are more slots than the maximum number of members (LIMIT_NODES). */
        bool is_first_free = peer->id == 0 && (vacant == NULL || vacant->id != 0);
        if (is_first_free ||
            (vacant == NULL && !configuration_has(&replica->raft.configuration, peer->id))) {
            vacant = peer;
        }
    }
    assert(vacant != NULL);
    *vacant = (struct replica_peer){.id = peer_id};
    return vacant;
}

/* Returns true if sending this type of message sets peer->asked. Until that flag is set, replies
 * from the peer are dropped as stale. Read requests do not need the flag, because a reply to a read
 * is matched to its request by a round number (filter_term.c). */
static bool is_request(enum peer_message_type type)
{
    return type == PEER_REQUEST_VOTE || type == PEER_APPEND_ENTRIES || type == PEER_TIMEOUT_NOW ||
           type == PEER_INSTALL_SNAPSHOT;
}

void replica_send_message(struct replica *replica, uint64_t peer_id,
                          const struct peer_message *message)
{
    struct replica_peer *peer = replica_peer_slot(replica, peer_id);
    if (peer == NULL) {
        return; /* peer_id is 0 or this replica's own id */
    }
    if (replica_is_resigning(replica)) {
        return;
    }
    if (is_request(message->type)) {
        peer->asked = true;
    }
    if (message->type == PEER_APPEND_ENTRIES) {
        replica->last_append_ms = replica->now_ms;
    }
    replica->env.send(replica->env.context, peer_id, message);
}

size_t replica_entries_get(struct replica *replica, uint64_t first, size_t max_count,
                           size_t max_bytes, struct entry **out, struct error *error)
{
    uint64_t in_log = replica->last_index - first + 1;
    if (max_count > in_log) {
        max_count = (size_t)in_log;
    }
    size_t count = 0;
    size_t bytes = 0;
    struct entry *entry = tail_get(&replica->tail, first);
    if (entry == NULL) {
        /* The tail evicts only durable entries, so this one is on disk. */
        uint64_t on_disk = replica->tail.first_index - first;
        if (max_count > on_disk) {
            max_count = (size_t)on_disk;
        }
        count =
            replica->env.read_log(replica->env.context, first, max_count, max_bytes, out, error);
        if (count == 0) {
            error_wrap(error, "reading the log from entry %" PRIu64, first);
            return 0;
        }
        bool is_valid = count <= max_count;
        for (size_t i = 0; i < count && is_valid; i++) {
            is_valid = out[i]->index == first + i;
        }
        if (!is_valid) {
            error_set(error,
                      "the log on disk returned %zu entries, expected %zu from index %" PRIu64,
                      count, max_count, first);
            return 0;
        }
        return count;
    }
    while (count < max_count && entry != NULL &&
           (count == 0 || bytes + entry->data.len <= max_bytes)) {
        out[count++] = entry_reference(entry);
        bytes += entry->data.len;
        entry = tail_get(&replica->tail, first + count);
    }
    return count;
}

/* An append from libraft while it is being sent. */
struct outgoing_append {
    struct replica_peer *peer;
    struct peer_message message; /* the next frame, without its entries */
    size_t frames;
    size_t bytes;
    size_t max_bytes;
};

/* Sends one frame with as many of the entries as fit, and releases those. Returns their number. */
static size_t send_frame(struct replica *replica, struct outgoing_append *out,
                         struct entry **entries, size_t available)
{
    size_t count = 0;
    size_t bytes = 0;
    while (count < available &&
           (count == 0 || bytes + entries[count]->data.len <= REPLICA_FRAME_BYTES)) {
        bytes += entries[count++]->data.len;
    }
    struct peer_message frame = out->message;
    frame.append_entries.entries = entries;
    frame.append_entries.entry_count = count;
    replica_send_message(replica, out->peer->id, &frame);
    for (size_t i = 0; i < count; i++) {
        out->message.append_entries.prev_log_index = entries[i]->index;
        out->message.append_entries.prev_log_term = entries[i]->term;
        entry_release(entries[i]);
    }
    out->frames++;
    out->bytes += bytes;
    return count;
}

/* Sends the entries up to index `end`, or until out->max_bytes is reached. */
static bool send_entries(struct replica *replica, struct outgoing_append *out, uint64_t end,
                         struct error *error)
{
    const struct replica_limits *limits = &replica->limits;
    const uint64_t start = out->message.append_entries.prev_log_index;
    struct entry *entries[LIMIT_APPEND_ENTRIES];
    size_t read_bytes =
        limits->append_bytes < out->max_bytes ? limits->append_bytes : out->max_bytes;
    uint64_t last = start;
    while (last < end) {
        if (out->bytes >= out->max_bytes) {
            replica->cut_count++;
            break;
        }
        size_t wanted = (size_t)(end - last);
        if (wanted > limits->append_entries) {
            wanted = limits->append_entries;
        }
        /* Read several frames at once, because each read from disk checks a whole batch. */
        size_t count = replica_entries_get(replica, last + 1, wanted, read_bytes, entries, error);
        if (count == 0 && error->kind != ERROR_DAMAGED) {
            return false;
        }
        if (count == 0) {
            /* The entries are damaged on disk. Send only heartbeats until the node has trimmed
             * them from its log. */
            break;
        }
        for (size_t done = 0; done < count;) {
            done += send_frame(replica, out, entries + done, count - done);
        }
        last += count;
    }
    if (last > start) {
        const struct sent_range sent = {
            .term = replica->term,
            .prev_index = start,
            .last_index = last,
            .last_term = out->message.append_entries.prev_log_term,
            .sent_ms = replica->now_ms,
            .is_cut_short = last < end,
        };
        sent_range_record(&out->peer->sent, sent);
    }
    return true;
}

static bool send_append_entries(struct replica *replica, uint64_t peer_id,
                                const struct raft_append_entries *append, struct error *error)
{
    uint64_t end = append->prev_log_index + append->n_entries;
    if (append->term != replica->term || end > replica->last_index) {
        return error_set(error,
                         "libraft tried to send entries up to %" PRIu64
                         " of term %llu, but this node's log ends at %" PRIu64 " in term %" PRIu64,
                         end, append->term, replica->last_index, replica->term);
    }
    struct replica_peer *peer = replica_peer_slot(replica, peer_id);
    struct outgoing_append out = {
        .peer = peer,
        .max_bytes = replica->limits.append_iteration_bytes,
        .message = {.type = PEER_APPEND_ENTRIES,
                    .sent_term = replica->term,
                    .append_entries = {.term = append->term,
                                       .prev_log_index = append->prev_log_index,
                                       .prev_log_term = append->prev_log_term,
                                       .leader_commit = append->leader_commit,
                                       .clock = replica_freshness_for_append(replica, peer)}},
    };
    enum sent_range_choice choice =
        sent_range_choose(&peer->sent, replica->term, append->prev_log_index,
                          replica_match_index(replica, peer_id), peer->echoed_ms);
    if (choice == SEND_FEW && out.max_bytes > REPLICA_FRAME_BYTES) {
        out.max_bytes = REPLICA_FRAME_BYTES;
    }
    if (choice == SEND_NEW) {
        send_frame(replica, &out, NULL, 0);
        out.message.append_entries.prev_log_index = peer->sent.last_index;
        out.message.append_entries.prev_log_term = peer->sent.last_term;
    }
    if (choice != SEND_NONE && !send_entries(replica, &out, end, error)) {
        return false;
    }
    if (out.frames == 0) {
        send_frame(replica, &out, NULL, 0); /* a heartbeat */
    }
    if (out.frames > 1) {
        replica->split_count++;
    }
    return true;
}

static uint64_t term_to_echo(const struct replica *replica)
{
    return replica->answering != NULL ? replica->answering->sent_term : replica->term;
}

bool replica_send(struct replica *replica, const struct raft_message *message, struct error *error)
{
    struct peer_message out = {0};
    if (replica->discard_messages) {
        return true;
    }
    switch (message->type) {
    case RAFT_APPEND_ENTRIES:
        return send_append_entries(replica, message->server_id, &message->append_entries, error);
    case RAFT_APPEND_ENTRIES_RESULT:
        out.type = PEER_APPEND_ENTRIES_RESULT;
        out.sent_term = term_to_echo(replica);
        out.append_entries_result.term = message->append_entries_result.term;
        out.append_entries_result.rejected = message->append_entries_result.rejected;
        out.append_entries_result.last_log_index = message->append_entries_result.last_log_index;
        out.append_entries_result.capacity = message->append_entries_result.capacity;
        out.append_entries_result.clock =
            replica_freshness_for_result(replica, replica_peer_slot(replica, message->server_id));
        replica->rejected = replica->rejected || message->append_entries_result.rejected > 0;
        break;
    case RAFT_REQUEST_VOTE:
        out.type = PEER_REQUEST_VOTE;
        out.sent_term = replica->term;
        out.request_vote.term = message->request_vote.term;
        out.request_vote.candidate_id = message->request_vote.candidate_id;
        out.request_vote.last_log_index = message->request_vote.last_log_index;
        out.request_vote.last_log_term = message->request_vote.last_log_term;
        out.request_vote.disrupt_leader = message->request_vote.disrupt_leader;
        out.request_vote.pre_vote = message->request_vote.pre_vote;
        break;
    case RAFT_REQUEST_VOTE_RESULT:
        out.type = PEER_REQUEST_VOTE_RESULT;
        out.sent_term = term_to_echo(replica);
        out.request_vote_result.term = message->request_vote_result.term;
        out.request_vote_result.vote_granted = message->request_vote_result.vote_granted;
        out.request_vote_result.pre_vote = message->request_vote_result.pre_vote;
        filter_fix_pre_vote_denial(&out, replica->term);
        break;
    case RAFT_TIMEOUT_NOW:
        out.type = PEER_TIMEOUT_NOW;
        out.sent_term = replica->term;
        out.timeout_now.term = message->timeout_now.term;
        out.timeout_now.last_log_index = message->timeout_now.last_log_index;
        out.timeout_now.last_log_term = message->timeout_now.last_log_term;
        break;
    case RAFT_INSTALL_SNAPSHOT:
        return replica_send_snapshot(replica, message->server_id, &message->install_snapshot,
                                     error);
    default:
        return error_set(error, "libraft tried to send a message of unexpected type %d",
                         (int)message->type);
    }
    replica_send_message(replica, message->server_id, &out);
    return true;
}
