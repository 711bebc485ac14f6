/*
 * frame_decode.c - validates frames and decodes them into messages.
 *
 * In every frame that frame_decode accepts:
 * - The CRC matches.
 * - The entries have known types, and their lengths add up to exactly the length of the body.
 * - The entries' terms never decrease, and lie between prev_log_term and the message's term (Log
 *   Matching; Ongaro 2014, section 3.5).
 * - The entries' indexes follow prev_log_index without gaps, since they are computed and not sent.
 *
 * Every size from the wire is checked before it is used for an allocation:
 * - the frame's length against the caller's limit;
 * - the header's length against LIMIT_PEER_HEADER_BYTES;
 * - the number of entries against LIMIT_APPEND_ENTRIES;
 * - each entry's length against the rest of the body.
 *
 * The CRC detects bugs, and corruption that TCP's weak checksum misses. Protection against forged
 * frames requires TLS.
 */
#include "frame.h"

#include <assert.h>
#include <inttypes.h>

#include "base/codec.h"
#include "base/hash.h"
#include "frame_wire.h"

bool frame_measure(struct bytes input, size_t limit_bytes, size_t *total_bytes, struct error *error)
{
    *total_bytes = 0;
    if (input.len < FRAME_PREFIX_BYTES) {
        return true;
    }
    struct reader in = reader_of(input);
    if (read_u32(&in) != FRAME_MAGIC) {
        return error_set(error, "the data is not in Holdfast's peer protocol");
    }
    size_t header_bytes = read_u32(&in);
    size_t body_bytes = read_u32(&in);
    if (header_bytes > LIMIT_PEER_HEADER_BYTES) {
        return error_set(error, "frame header too large: %zu bytes (maximum: %u)", header_bytes,
                         LIMIT_PEER_HEADER_BYTES);
    }
    /* The sum of two 32-bit lengths and the prefix cannot overflow a 64-bit size_t. */
    static_assert(sizeof(size_t) >= 8, "sizes have 64 bits");
    size_t total = FRAME_PREFIX_BYTES + header_bytes + body_bytes;
    if (total > limit_bytes) {
        return error_set(error, "frame too large: %zu bytes (maximum: %zu)", total, limit_bytes);
    }
    *total_bytes = total;
    return true;
}

/* Copies a received string so that it is safe to log. Truncates it to fit, and replaces control
 * characters and non-ASCII bytes with '?'. */
static void copy_text(char *out, size_t size, const char *text)
{
    size_t i = 0;
    for (; i + 1 < size && text[i] != '\0'; i++) {
        unsigned char c = (unsigned char)text[i];
        bool is_printable = c >= ' ' && c <= '~';
        out[i] = is_printable ? text[i] : '?';
    }
    out[i] = '\0';
}

/* Decodes a mark, which records how far a node's data directory has advanced (peer_mark.h). Returns
 * a zeroed mark if `proto` is absent or has sequence number 0. Both mean "no mark". */
static struct peer_mark decode_mark(const Holdfast__Peer__V1__Mark *proto)
{
    if (proto == NULL || proto->sequence == 0) {
        return (struct peer_mark){0};
    }
    return (struct peer_mark){.incarnation = proto->incarnation,
                              .session = proto->session,
                              .sequence = proto->sequence,
                              .term = proto->term};
}

/* Decodes a hello, the first message of the handshake. Unknown fields are ignored, because a newer
 * release may add some. Even if such a node is refused, it must get an answer that explains why. */
static bool decode_hello(const Hello *proto, struct hello *hello, struct error *error)
{
    if (strlen(proto->client_address) > LIMIT_ADDRESS_BYTES) {
        return error_set(error, "client address in the handshake too long: %zu bytes (maximum: %d)",
                         strlen(proto->client_address), LIMIT_ADDRESS_BYTES);
    }
    if (strlen(proto->peer_address) > LIMIT_ADDRESS_BYTES) {
        return error_set(error, "peer address in the handshake too long: %zu bytes (maximum: %d)",
                         strlen(proto->peer_address), LIMIT_ADDRESS_BYTES);
    }
    *hello = (struct hello){
        .protocol_version = proto->protocol_version,
        .cluster_id = proto->cluster_id,
        .predecessor_id = proto->predecessor_id,
        .ancestry.recovered_ms = proto->recovered_ms,
        .node_id = proto->node_id,
        .to_node_id = proto->to_node_id,
        .incarnation = proto->incarnation,
        .session = proto->session,
        .connection = proto->connection,
        .purpose = proto->purpose,
        .checkpoint_window = proto->checkpoint_window,
        .is_outdated = !proto->checks_hosts || !proto->reports_fitness,
        .replaces_predecessor = proto->replaces_predecessor,
        .is_fenced = proto->is_fenced,
        .succeeds_caller = proto->succeeds_caller,
        .seen_mark = decode_mark(proto->seen_mark),
    };
    for (size_t i = 0; i < proto->n_ancestor_ids && i < ANCESTRY_CLUSTERS; i++) {
        hello->ancestry.cluster_ids[hello->ancestry.count++] = proto->ancestor_ids[i];
    }
    copy_text(hello->client_address, sizeof hello->client_address, proto->client_address);
    copy_text(hello->peer_address, sizeof hello->peer_address, proto->peer_address);
    return true;
}

static bool decode_answer(const Answer *proto, struct frame_content *content, struct error *error)
{
    if (proto->hello == NULL) {
        return error_set(error, "the handshake response does not identify its sender");
    }
    copy_text(content->refusal, sizeof content->refusal, proto->refusal);
    content->removed_index = proto->removed_index;
    content->is_temporary = proto->is_temporary;
    struct hello *hello = &content->hello;
    if (!decode_hello(proto->hello, hello, error)) {
        return false;
    }
    const ProtobufCBinaryData *key = &proto->hello->page_key;
    if (key->len == sizeof hello->page_key.bytes) {
        memcpy(hello->page_key.bytes, key->data, key->len);
    } else if (content->refusal[0] == '\0') {
        hello->is_outdated = true;
    }
    return true;
}

/* Returns true if the message has no unknown fields. Nodes with the same protocol version never
 * send any, and ignoring one could be unsafe. */
static bool has_only_known_fields(const ProtobufCMessage *message)
{
    return message->n_unknown_fields == 0;
}

static struct log_report decode_log_report(const Holdfast__Peer__V1__LogReport *proto)
{
    struct log_report report = {
        .first_index = proto->first_index,
        .last_index = proto->last_index,
        .last_term = proto->last_term,
        .is_leaderless = proto->is_leaderless,
        .has_loss = proto->has_loss,
        .is_compared = proto->is_compared,
        .is_complete = proto->is_complete,
        .wanted_index = proto->wanted_index,
        .sample_index = proto->sample_index,
        .fingerprint = proto->fingerprint,
        .awaits_counts = proto->awaits_counts,
        .has_all_commands = proto->has_all_commands,
        .wanted_count_index = proto->wanted_count_index,
        .counted_index = proto->counted_index,
        .commands = proto->commands,
    };
    for (size_t i = 0; i < proto->n_reached_ids && i < LIMIT_NODES; i++) {
        report.reached_ids[i] = proto->reached_ids[i];
    }
    return report;
}

static bool decode_clock(const Clock *proto, struct peer_clock *clock, struct error *error)
{
    if (proto == NULL || !has_only_known_fields(&proto->base)) {
        return error_set(error, "a message has a missing or unknown clock");
    }
    *clock = (struct peer_clock){
        .now_ms = proto->now_ms,
        .echo_ms = proto->echo_ms,
        .confirmed_ago_ms = proto->confirmed_ago_ms,
    };
    return true;
}

/* Returns true if a Unix time is within the supported range. */
static bool is_valid_time(int64_t time_ms)
{
    return time_ms >= 0 && time_ms <= LIMIT_TIME_MS;
}

static bool check_entries(const AppendEntries *append, struct bytes body, struct error *error)
{
    if (append->n_entries > LIMIT_APPEND_ENTRIES) {
        return error_set(error, "an AppendEntries has %zu entries (maximum: %d)", append->n_entries,
                         LIMIT_APPEND_ENTRIES);
    }
    if (append->prev_log_index > UINT64_MAX - append->n_entries) {
        return error_set(error, "an AppendEntries follows index %" PRIu64 ", which is out of range",
                         append->prev_log_index);
    }
    uint64_t term = append->prev_log_term;
    size_t left = body.len;
    for (size_t i = 0; i < append->n_entries; i++) {
        const Entry *entry = append->entries[i];
        if (!has_only_known_fields(&entry->base) || entry->type < ENTRY_COMMAND ||
            entry->type > ENTRY_CHANGE) {
            return error_set(error, "entry %zu of an AppendEntries is of unknown type %" PRIu32,
                             i + 1, entry->type);
        }
        if (entry->term == 0 || entry->term < term || entry->term > append->term) {
            return error_set(error,
                             "entry %zu of an AppendEntries has term %" PRIu64
                             ", which is not between the previous term %" PRIu64
                             " and the leader's term %" PRIu64,
                             i + 1, entry->term, term, append->term);
        }
        if (entry->length > LIMIT_ENTRY_BYTES || entry->length > left) {
            return error_set(error,
                             "entry %zu of an AppendEntries declares %" PRIu32
                             " bytes, but the frame has %zu left",
                             i + 1, entry->length, left);
        }
        term = entry->term;
        left -= entry->length;
    }
    if (left != 0) {
        return error_set(error, "%zu bytes follow the last entry of an AppendEntries", left);
    }
    return true;
}

static bool decode_append_entries(const AppendEntries *proto, struct bytes body,
                                  struct peer_message *message, struct error *error)
{
    if (!check_entries(proto, body, error) ||
        !decode_clock(proto->clock, &message->append_entries.clock, error)) {
        return false;
    }
    if (!is_valid_time(proto->ledger_time_ms)) {
        return error_set(error, "an AppendEntries has the invalid ledger time %" PRId64 " ms",
                         proto->ledger_time_ms);
    }
    message->type = PEER_APPEND_ENTRIES;
    message->append_entries.ledger_time_ms = proto->ledger_time_ms;
    message->append_entries.term = proto->term;
    message->append_entries.prev_log_index = proto->prev_log_index;
    message->append_entries.prev_log_term = proto->prev_log_term;
    message->append_entries.leader_commit = proto->leader_commit;
    message->append_entries.entries = NULL;
    message->append_entries.entry_count = proto->n_entries;
    if (proto->n_entries > 0) {
        message->append_entries.entries =
            memory_alloc(proto->n_entries * sizeof *message->append_entries.entries);
    }
    /* Copy each entry, because it outlives the receive buffer and must not keep the whole buffer
     * allocated. */
    struct reader in = reader_of(body);
    for (size_t i = 0; i < proto->n_entries; i++) {
        const Entry *entry = proto->entries[i];
        message->append_entries.entries[i] =
            entry_new_copy(proto->prev_log_index + 1 + i, entry->term, (enum entry_type)entry->type,
                           read_raw(&in, entry->length));
    }
    assert(reader_finished(&in));
    return true;
}

static bool decode_install_snapshot(const InstallSnapshot *proto, struct peer_message *message,
                                    struct error *error)
{
    if (proto->configuration.len > LIMIT_CONFIGURATION_BYTES) {
        return error_set(error, "snapshot configuration too large: %zu bytes (maximum: %u)",
                         proto->configuration.len, LIMIT_CONFIGURATION_BYTES);
    }
    message->type = PEER_INSTALL_SNAPSHOT;
    message->install_snapshot.term = proto->term;
    message->install_snapshot.index = proto->index;
    message->install_snapshot.last_term = proto->last_term;
    message->install_snapshot.checkpoint =
        (struct hash128){proto->checkpoint_low, proto->checkpoint_high};
    message->install_snapshot.configuration =
        entry_new_copy(proto->configuration_index, proto->last_term, ENTRY_CHANGE,
                       bytes_of(proto->configuration.data, proto->configuration.len));
    return true;
}

static void decode_checkpoint_ask(const CheckpointAsk *proto, struct peer_message *message)
{
    message->type = PEER_CHECKPOINT_ASK;
    message->checkpoint_ask.checkpoint =
        (struct hash128){proto->checkpoint_low, proto->checkpoint_high};
    message->checkpoint_ask.file = proto->file;
    message->checkpoint_ask.offset = proto->offset;
    message->checkpoint_ask.max_bytes = proto->max_bytes;
}

static bool decode_checkpoint_part(const CheckpointPart *proto, struct bytes body,
                                   struct peer_message *message, struct error *error)
{
    /* A part has no data if and only if the sender reports that the checkpoint is gone. */
    if (body.len > LIMIT_CHECKPOINT_PART_BYTES || (body.len == 0) != proto->gone) {
        return error_set(error, "a snapshot chunk has %zu bytes; it must have 1 to %u", body.len,
                         LIMIT_CHECKPOINT_PART_BYTES);
    }
    message->type = PEER_CHECKPOINT_PART;
    message->checkpoint_part.checkpoint =
        (struct hash128){proto->checkpoint_low, proto->checkpoint_high};
    message->checkpoint_part.file = proto->file;
    message->checkpoint_part.offset = proto->offset;
    message->checkpoint_part.size = proto->size;
    /* The entry serves only as a reference-counted buffer. Its index, term and type are unused. */
    message->checkpoint_part.data = proto->gone ? NULL : entry_new_copy(0, 0, ENTRY_COMMAND, body);
    return true;
}

/* Decodes a node's report of the digest (hash) of its state. The lineage lists the nodes from which
 * that state was copied. Only the index's range and the lineage's length are checked here.
 * node/core/digests.c evaluates the report. */
static bool decode_digest_report(const DigestReport *proto, struct peer_message *message,
                                 struct error *error)
{
    message->type = PEER_DIGEST_REPORT;
    message->digest_report.index = proto->index;
    message->digest_report.digest = (struct hash128){proto->digest_low, proto->digest_high};
    message->digest_report.lineage = (struct lineage){0};
    if (proto->n_lineage > LIMIT_LINEAGE) {
        return error_set(error, "a state's lineage has %zu nodes (maximum: %d)", proto->n_lineage,
                         LIMIT_LINEAGE);
    }
    for (size_t i = 0; i < proto->n_lineage; i++) {
        lineage_add(&message->digest_report.lineage, proto->lineage[i]);
    }
    return (proto->index > 0 && proto->index < LIMIT_RAFT_NUMBER) ||
           error_set(error, "a digest report has the invalid index %" PRIu64, proto->index);
}

static bool decode_digest_differs(const DigestDiffers *proto, struct peer_message *message,
                                  struct error *error)
{
    message->type = PEER_DIGEST_DIFFERS;
    message->digest_differs.index = proto->index;
    message->digest_differs.digest = (struct hash128){proto->digest_low, proto->digest_high};
    message->digest_differs.majority = (struct hash128){proto->majority_low, proto->majority_high};
    return (proto->index > 0 && proto->index < LIMIT_RAFT_NUMBER) ||
           error_set(error, "a digest mismatch has the invalid index %" PRIu64, proto->index);
}

/* Decodes the confirmation that a majority of the voters has the same state digest as the receiver.
 * "Borne out" in the names means "confirmed". */
static bool decode_digest_confirmed(const DigestBorneOut *proto, struct peer_message *message,
                                    struct error *error)
{
    message->type = PEER_DIGEST_BORNE_OUT;
    message->digest_borne_out.index = proto->index;
    message->digest_borne_out.digest = (struct hash128){proto->digest_low, proto->digest_high};
    return (proto->index > 0 && proto->index < LIMIT_RAFT_NUMBER) ||
           error_set(error, "a digest confirmation has the invalid index %" PRIu64, proto->index);
}

/* Clamps an out-of-range wall clock reading instead of rejecting it, so that a node with a wrong
 * clock does not lose its connections. */
static void decode_pong(const Pong *proto, struct peer_message *message)
{
    int64_t wall_ms = proto->wall_ms < 0 ? 0 : proto->wall_ms;
    message->type = PEER_PONG;
    message->pong.echo_ms = proto->echo_ms;
    message->pong.wall_ms = wall_ms < LIMIT_TIME_MS ? wall_ms : LIMIT_TIME_MS;
    message->pong.ledger_version_known = proto->ledger_version_known;
    bool has_ledger_time = proto->ledger_time_ms > 0 && proto->ledger_time_ms <= LIMIT_TIME_MS;
    message->pong.ledger_time_ms = has_ledger_time ? proto->ledger_time_ms : 0;
}

/* Decodes a message in two stages. The switch points `inner` at the protobuf message, and copies
 * the fields of the simple message types. After the check for unknown fields, the code below the
 * switch decodes the types that need validation. */
static bool decode_message(const Header *header, struct bytes body, struct peer_message *message,
                           struct error *error)
{
    const ProtobufCMessage *inner = NULL;
    message->sent_term = header->sent_term;
    switch (header->body_case) {
    case HOLDFAST__PEER__V1__HEADER__BODY_REQUEST_VOTE:
        inner = &header->request_vote->base;
        message->type = PEER_REQUEST_VOTE;
        message->request_vote.term = header->request_vote->term;
        message->request_vote.candidate_id = header->request_vote->candidate_id;
        message->request_vote.last_log_index = header->request_vote->last_log_index;
        message->request_vote.last_log_term = header->request_vote->last_log_term;
        message->request_vote.disrupt_leader = header->request_vote->disrupt_leader;
        message->request_vote.pre_vote = header->request_vote->pre_vote;
        break;
    case HOLDFAST__PEER__V1__HEADER__BODY_REQUEST_VOTE_RESULT:
        inner = &header->request_vote_result->base;
        message->type = PEER_REQUEST_VOTE_RESULT;
        message->request_vote_result.term = header->request_vote_result->term;
        message->request_vote_result.vote_granted = header->request_vote_result->vote_granted;
        message->request_vote_result.pre_vote = header->request_vote_result->pre_vote;
        break;
    case HOLDFAST__PEER__V1__HEADER__BODY_APPEND_ENTRIES:
        inner = &header->append_entries->base;
        break;
    case HOLDFAST__PEER__V1__HEADER__BODY_APPEND_ENTRIES_RESULT:
        inner = &header->append_entries_result->base;
        message->type = PEER_APPEND_ENTRIES_RESULT;
        message->append_entries_result.term = header->append_entries_result->term;
        message->append_entries_result.rejected = header->append_entries_result->rejected;
        message->append_entries_result.last_log_index =
            header->append_entries_result->last_log_index;
        message->append_entries_result.capacity = header->append_entries_result->capacity;
        break;
    case HOLDFAST__PEER__V1__HEADER__BODY_TIMEOUT_NOW:
        inner = &header->timeout_now->base;
        message->type = PEER_TIMEOUT_NOW;
        message->timeout_now.term = header->timeout_now->term;
        message->timeout_now.last_log_index = header->timeout_now->last_log_index;
        message->timeout_now.last_log_term = header->timeout_now->last_log_term;
        break;
    case HOLDFAST__PEER__V1__HEADER__BODY_INSTALL_SNAPSHOT:
        inner = &header->install_snapshot->base;
        break;
    case HOLDFAST__PEER__V1__HEADER__BODY_READ_INDEX:
        inner = &header->read_index->base;
        message->type = PEER_READ_INDEX;
        message->read_index.round = header->read_index->round;
        break;
    case HOLDFAST__PEER__V1__HEADER__BODY_READ_INDEX_RESULT:
        inner = &header->read_index_result->base;
        message->type = PEER_READ_INDEX_RESULT;
        message->read_index_result.round = header->read_index_result->round;
        message->read_index_result.term = header->read_index_result->term;
        break;
    case HOLDFAST__PEER__V1__HEADER__BODY_READ_ASK:
        inner = &header->read_ask->base;
        message->type = PEER_READ_ASK;
        message->read_ask.round = header->read_ask->round;
        break;
    case HOLDFAST__PEER__V1__HEADER__BODY_READ_ANSWER:
        inner = &header->read_answer->base;
        message->type = PEER_READ_ANSWER;
        message->read_answer.round = header->read_answer->round;
        message->read_answer.index = header->read_answer->index;
        break;
    case HOLDFAST__PEER__V1__HEADER__BODY_CHECKPOINT_ASK:
        inner = &header->checkpoint_ask->base;
        decode_checkpoint_ask(header->checkpoint_ask, message);
        break;
    case HOLDFAST__PEER__V1__HEADER__BODY_CHECKPOINT_PART:
        inner = &header->checkpoint_part->base;
        break;
    case HOLDFAST__PEER__V1__HEADER__BODY_DIGEST_REPORT:
        inner = &header->digest_report->base;
        break;
    case HOLDFAST__PEER__V1__HEADER__BODY_DIGEST_DIFFERS:
        inner = &header->digest_differs->base;
        break;
    case HOLDFAST__PEER__V1__HEADER__BODY_DIGEST_BORNE_OUT:
        inner = &header->digest_borne_out->base;
        break;
    case HOLDFAST__PEER__V1__HEADER__BODY_PING:
        inner = &header->ping->base;
        message->type = PEER_PING;
        message->ping.clock_ms = header->ping->clock_ms;
        break;
    case HOLDFAST__PEER__V1__HEADER__BODY_PONG:
        inner = &header->pong->base;
        decode_pong(header->pong, message);
        break;
    default:
        return error_set(error, "unknown frame type");
    }
    if (!has_only_known_fields(inner) || !has_only_known_fields(&header->base)) {
        return error_set(error, "a message has unknown fields");
    }
    if (header->body_case == HOLDFAST__PEER__V1__HEADER__BODY_APPEND_ENTRIES) {
        return decode_append_entries(header->append_entries, body, message, error);
    }
    if (header->body_case == HOLDFAST__PEER__V1__HEADER__BODY_CHECKPOINT_PART) {
        return decode_checkpoint_part(header->checkpoint_part, body, message, error);
    }
    if (header->body_case == HOLDFAST__PEER__V1__HEADER__BODY_APPEND_ENTRIES_RESULT &&
        !decode_clock(header->append_entries_result->clock, &message->append_entries_result.clock,
                      error)) {
        return false;
    }
    if (body.len != 0) {
        return error_set(error, "%zu bytes follow a message without entries", body.len);
    }
    if (header->body_case == HOLDFAST__PEER__V1__HEADER__BODY_DIGEST_REPORT) {
        return decode_digest_report(header->digest_report, message, error);
    }
    if (header->body_case == HOLDFAST__PEER__V1__HEADER__BODY_DIGEST_DIFFERS) {
        return decode_digest_differs(header->digest_differs, message, error);
    }
    if (header->body_case == HOLDFAST__PEER__V1__HEADER__BODY_DIGEST_BORNE_OUT) {
        return decode_digest_confirmed(header->digest_borne_out, message, error);
    }
    return header->body_case != HOLDFAST__PEER__V1__HEADER__BODY_INSTALL_SNAPSHOT ||
           decode_install_snapshot(header->install_snapshot, message, error);
}

static bool decode_member_hosts(const Holdfast__Peer__V1__MemberHosts *proto,
                                struct member_hosts *members, struct error *error)
{
    if (strlen(proto->hosts) > MEMBER_HOSTS_BYTES) {
        return error_set(error, "a list of member hosts has %zu bytes; the maximum is %zu",
                         strlen(proto->hosts), MEMBER_HOSTS_BYTES);
    }
    members->index = proto->index;
    copy_text(members->hosts, sizeof members->hosts, proto->hosts);
    return true;
}

static bool decode_fitness(const Fitness *proto, struct peer_message *message, struct error *error)
{
    size_t count = proto->n_reached + proto->n_unreached;
    if (count > LIMIT_NODES) {
        return error_set(error, "a fitness report has %zu probes (maximum: %d)", count,
                         LIMIT_NODES);
    }
    *message = (struct peer_message){
        .type = PEER_FITNESS,
        .fitness = {.condition = proto->condition,
                    .applied_index = proto->applied_index,
                    .write_ms = proto->write_ms,
                    .step_down_reason = proto->step_down_reason,
                    .step_down_age_ms = proto->step_down_age_ms,
                    .probes.count = count,
                    .has_mismatch = proto->has_mismatch},
    };
    struct peer_probes *probes = &message->fitness.probes;
    for (size_t i = 0; i < count; i++) {
        probes->is_reached[i] = i < proto->n_reached;
        probes->ids[i] =
            probes->is_reached[i] ? proto->reached[i] : proto->unreached[i - proto->n_reached];
    }
    return true;
}

static bool decode_header(const Header *header, struct bytes body, struct frame_content *content,
                          struct error *error)
{
    switch (header->body_case) {
    case HOLDFAST__PEER__V1__HEADER__BODY_HELLO:
        content->kind = FRAME_HELLO;
        content->refusal[0] = '\0';
        return decode_hello(header->hello, &content->hello, error);
    case HOLDFAST__PEER__V1__HEADER__BODY_ANSWER:
        content->kind = FRAME_ANSWER;
        return decode_answer(header->answer, content, error);
    case HOLDFAST__PEER__V1__HEADER__BODY_MEMBER_HOSTS:
        content->kind = FRAME_MEMBER_HOSTS;
        return decode_member_hosts(header->member_hosts, &content->members, error);
    case HOLDFAST__PEER__V1__HEADER__BODY_LOG_REPORT:
        content->kind = FRAME_LOG_REPORT;
        content->log_report = decode_log_report(header->log_report);
        return true;
    case HOLDFAST__PEER__V1__HEADER__BODY_MARK:
        content->kind = FRAME_MARK;
        content->mark = decode_mark(header->mark);
        return true;
    case HOLDFAST__PEER__V1__HEADER__BODY_FITNESS: /* later releases may add fields */
        content->kind = FRAME_MESSAGE;
        return decode_fitness(header->fitness, &content->message, error);
    default:
        content->kind = FRAME_MESSAGE;
        return decode_message(header, body, &content->message, error);
    }
}

bool frame_decode(struct bytes frame, struct frame_content *content, struct error *error)
{
    assert(frame.len >= FRAME_PREFIX_BYTES);
    struct reader in = reader_of(frame);
    read_u32(&in); /* frame_measure has checked the magic */
    uint32_t header_bytes = read_u32(&in);
    uint32_t body_bytes = read_u32(&in);
    uint32_t expected = read_u32(&in);
    struct bytes packed = read_raw(&in, header_bytes);
    struct bytes body = read_raw(&in, body_bytes);
    assert(reader_finished(&in));

    /* The CRC covers the whole frame except for its own field, the last 4 bytes of the prefix. */
    uint32_t crc = crc32c(0, frame.data, FRAME_PREFIX_BYTES - sizeof crc);
    crc = crc32c(crc, frame.data + FRAME_PREFIX_BYTES, frame.len - FRAME_PREFIX_BYTES);
    if (crc != expected) {
        return error_set(error,
                         "a frame of %zu bytes was damaged in transit (CRC-32C %08" PRIx32
                         ", expected %08" PRIx32 ")",
                         frame.len, crc, expected);
    }
    Header *header = holdfast__peer__v1__header__unpack(NULL, packed.len, packed.data);
    if (header == NULL) {
        return error_set(error, "cannot decode a frame header of %zu bytes", packed.len);
    }
    bool ok = decode_header(header, body, content, error);
    holdfast__peer__v1__header__free_unpacked(header, NULL);
    return ok;
}
