/*
 * repair_protocol.c - the requests of a damaged node, and the answers of the other members.
 *
 * Repair has no messages of its own, because version 3 of the peer protocol closes the connection
 * on an unknown message or field. Instead, a repair request is a CheckpointAsk for a reserved
 * checkpoint name.
 *
 * A name is a 128-bit value with a low and a high half. Three names are reserved:
 * - {low 1, high 0} requests a copy of the state, with `offset` as its minimum applied index. The
 *   reply is a CheckpointPart that holds the answer (u8), followed by the index, the term, the
 *   sender's term and both halves of the checkpoint's name (u64 each). A last u8 is 1 if the
 *   sender has a mismatch (digest_audit.h). Such a sender offers a copy only if `file` is ANY_COPY.
 *   A "probe" is a request for an index that no member has, so its answer only reveals whether the
 *   member is damaged.
 * - {low 2, high 0} asks the leader to append an empty log entry. There is no reply.
 * - {low 3, high 0} asks a member to audit its state. There is no reply.
 */
#include "base/codec.h"
#include "core/core_private.h"
#include "repair_internal.h"

static const struct hash128 copy_request_name = {.low = 1};
static const struct hash128 entry_request_name = {.low = 2};
static const struct hash128 audit_request_name = {.low = 3};

enum { SOUND_COPY = 0, ANY_COPY = 1 };
#define PROBE_INDEX ((uint64_t)INT64_MAX)

static void send_request(struct core *core, uint64_t peer_id, struct hash128 name, uint32_t file,
                         uint64_t offset)
{
    const struct peer_message ask = {
        .type = PEER_CHECKPOINT_ASK,
        .checkpoint_ask = {.checkpoint = name,
                           .file = file,
                           .offset = offset,
                           .max_bytes = LIMIT_CHECKPOINT_PART_BYTES},
    };
    core->env.send_bulk(core->env.context, peer_id, &ask);
}

void repair_request_copy(struct core *core, uint64_t peer_id, uint64_t min_index)
{
    send_request(core, peer_id, copy_request_name,
                 repair_accepts_mismatch(core) ? ANY_COPY : SOUND_COPY, min_index);
}

void repair_probe(struct core *core, uint64_t peer_id)
{
    send_request(core, peer_id, copy_request_name, SOUND_COPY, PROBE_INDEX);
}

void repair_request_audit(struct core *core, uint64_t peer_id)
{
    send_request(core, peer_id, audit_request_name, 0, 0);
}

/* Proposes a "tick", an empty log entry, if this node is the leader and has caught up. */
static void append_entry(struct core *core)
{
    if (core_is_caught_up_leader(core)) {
        proposer_want_tick(core->proposer);
    }
}

void repair_request_entry(struct core *core)
{
    if (core_leads(core)) {
        append_entry(core);
    } else if (core->leader_id != 0) {
        send_request(core, core->leader_id, entry_request_name, 0, 0);
    }
}

/* ---- answering a request for a copy ---- */

static struct repair_reply make_reply(struct core *core, uint64_t min_index, bool accepts_mismatch)
{
    struct repair_reply reply = {0};
    if (!repair_may_offer_state(core) || (damage_is_mismatch(core) && !accepts_mismatch)) {
        reply.answer = REPAIR_DAMAGED;
    } else if (core_applied_index(core) < min_index || core_applied_index(core) == 0) {
        reply.answer = REPAIR_BEHIND;
    } else if (fetching_is_staged(core->fetching) ||
               !snapshots_describe_since(core->snapshots, min_index, &reply.checkpoint)) {
        reply.answer = REPAIR_PREPARING;
    } else {
        struct replica_status status;
        replica_status_get(core->replica, &status);
        reply.answer = REPAIR_OFFER;
        reply.copy = (struct replica_copy){status.snapshot_index, status.snapshot_term, core->term};
    }
    return reply;
}

static void answer(struct core *core, uint64_t peer_id, uint64_t min_index, bool accepts_mismatch)
{
    const struct repair_reply reply = make_reply(core, min_index, accepts_mismatch);
    struct buffer data = {0};
    write_u8(&data, (uint8_t)reply.answer);
    write_u64(&data, reply.copy.index);
    write_u64(&data, reply.copy.term);
    write_u64(&data, reply.copy.sender_term);
    write_u64(&data, reply.checkpoint.low);
    write_u64(&data, reply.checkpoint.high);
    write_u8(&data, damage_is_mismatch(core));
    struct peer_message part = {
        .type = PEER_CHECKPOINT_PART,
        .checkpoint_part = {.checkpoint = copy_request_name, .offset = min_index, .size = data.len},
    };
    part.checkpoint_part.data = entry_new_take(ENTRY_COMMAND, &data);
    core->env.send_bulk(core->env.context, peer_id, &part);
    peer_message_free(&part);
}

/* ---- receiving ---- */

/* Decodes a reply. `data` is NULL if the member answered "gone". Extra bytes are ignored, so that a
 * later release can append fields. */
static struct repair_reply decode_reply(const struct entry *data)
{
    const struct repair_reply invalid = {.answer = REPAIR_INVALID};
    if (data == NULL) {
        return invalid;
    }
    struct repair_reply reply = {0};
    struct reader in = reader_of(data->data);
    uint8_t code = read_u8(&in);
    reply.copy.index = read_u64(&in);
    reply.copy.term = read_u64(&in);
    reply.copy.sender_term = read_u64(&in);
    reply.checkpoint.low = read_u64(&in);
    reply.checkpoint.high = read_u64(&in);
    bool has_mismatch = read_u8(&in) == 1;
    if (in.failed || code < REPAIR_OFFER || code > REPAIR_INVALID) {
        return invalid;
    }
    reply.answer = code == REPAIR_DAMAGED && has_mismatch ? REPAIR_MISMATCH : code;
    return reply;
}

bool repair_receive(struct core *core, uint64_t peer_id, const struct peer_message *message)
{
    bool is_request = message->type == PEER_CHECKPOINT_ASK;
    struct hash128 name =
        is_request ? message->checkpoint_ask.checkpoint : message->checkpoint_part.checkpoint;
    if (hash128_equal(name, entry_request_name)) {
        if (is_request) {
            append_entry(core);
        }
        return true;
    }
    if (hash128_equal(name, audit_request_name)) {
        core->digest_audits.is_requested |= is_request;
        return true;
    }
    if (!hash128_equal(name, copy_request_name)) {
        return false;
    }
    if (is_request) {
        answer(core, peer_id, message->checkpoint_ask.offset,
               message->checkpoint_ask.file == ANY_COPY);
    } else {
        struct repair_reply reply = decode_reply(message->checkpoint_part.data);
        reply.is_probe = message->checkpoint_part.offset == PROBE_INDEX;
        repair_handle_reply(core, peer_id, &reply);
    }
    return true;
}
