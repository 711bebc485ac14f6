/*
 * frame_seeds.c - a frame of each kind, and members of clusters.
 */
#include <stdlib.h>

#include "base/codec.h"
#include "configuration.h"
#include "frame.h"
#include "seeds.h"

/* As frame_fuzz.c takes it. */
static void write_frame(struct frame *frame)
{
    struct buffer input = {0};
    struct reader in = reader_of(buffer_bytes(&frame->head));
    read_u32(&in);
    write_u16(&input, (uint16_t)read_u32(&in));
    buffer_append(&input, frame->head.data + FRAME_PREFIX_BYTES,
                  frame->head.len - FRAME_PREFIX_BYTES);
    for (size_t i = 1; i < frame_part_count(frame); i++) {
        buffer_append_bytes(&input, frame_part(frame, i));
    }
    write_seed(buffer_bytes(&input));
    buffer_free(&input);
    frame_free(frame);
}

static void write_members(struct buffer *encoded)
{
    static const struct replica_member members[] = {
        {.id = 1, .role = REPLICA_VOTER, .address = "10.0.0.1:7000"},
        {.id = 2, .role = REPLICA_VOTER, .address = "[2001:db8::7]:7000"},
        {.id = 300, .role = REPLICA_STANDBY, .address = "seven:7000"},
    };
    struct error error;
    for (size_t count = 1; count <= 3; count++) {
        buffer_clear(encoded);
        if (!configuration_encode(members, count, encoded, &error)) {
            abort();
        }
        write_seed(buffer_bytes(encoded));
    }
}

static void write_append(struct bytes members)
{
    struct entry *entries[] = {
        entry_new_copy(101, 3, ENTRY_COMMAND, BYTES_LITERAL("a command")),
        entry_new_copy(102, 4, ENTRY_BARRIER, (struct bytes){0}),
        entry_new_copy(103, 4, ENTRY_CHANGE, members),
    };
    const struct peer_message append = {.type = PEER_APPEND_ENTRIES,
                                        .sent_term = 4,
                                        .append_entries = {.term = 4,
                                                           .prev_log_index = 100,
                                                           .prev_log_term = 3,
                                                           .leader_commit = 100,
                                                           .clock = {7, 8, 9},
                                                           .ledger_time_ms = 1800000000000,
                                                           .entries = entries,
                                                           .entry_count = 3}};
    write_frame(frame_of_message(&append));
    const struct peer_message install = {.type = PEER_INSTALL_SNAPSHOT,
                                         .sent_term = 4,
                                         .install_snapshot = {.term = 4,
                                                              .index = 103,
                                                              .last_term = 4,
                                                              .configuration = entries[2],
                                                              .checkpoint = {1, 2}}};
    write_frame(frame_of_message(&install));
    const struct peer_message part = {
        .type = PEER_CHECKPOINT_PART,
        .checkpoint_part = {.checkpoint = {1, 2}, .file = 1, .size = 9, .data = entries[0]}};
    write_frame(frame_of_message(&part));
    for (size_t i = 0; i < 3; i++) {
        entry_release(entries[i]);
    }
}

/* Those that own nothing. */
static void write_messages(void)
{
    static const struct peer_message messages[] = {
        {PEER_REQUEST_VOTE, 2, .request_vote = {2, 3, 4, 1, true, true}},
        {PEER_REQUEST_VOTE_RESULT, 2, .request_vote_result = {2, true, false}},
        {PEER_APPEND_ENTRIES_RESULT, 2, .append_entries_result = {2, 1, 7, 100, {1, 2, 3}}},
        {PEER_TIMEOUT_NOW, 2, .timeout_now = {2, 7, 1}},
        {PEER_READ_INDEX, 2, .read_index = {5}},
        {PEER_READ_INDEX_RESULT, 2, .read_index_result = {5, 2}},
        {PEER_READ_ASK, 2, .read_ask = {5}},
        {PEER_READ_ANSWER, 2, .read_answer = {5, 7}},
        {PEER_CHECKPOINT_ASK, 0, .checkpoint_ask = {{1, 2}, 1, 65536, 65536}},
        {PEER_DIGEST_REPORT, 0, .digest_report = {1000, {1, 2}, {0}}},
        {PEER_DIGEST_DIFFERS, 0, .digest_differs = {1000, {1, 2}, {3, 4}}},
        {PEER_DIGEST_BORNE_OUT, 0, .digest_borne_out = {1000, {1, 2}}},
        {PEER_PING, 0, .ping = {9}},
        {PEER_PONG, 0, .pong = {9, 1800000000000, 5, 1800000000001}},
        {PEER_FITNESS, 0,
         .fitness = {PEER_STATE_STALLED, 1, 5, 9, 2, {2, {2, 3}, {true, false}}, true}},
    };
    for (size_t i = 0; i < sizeof messages / sizeof messages[0]; i++) {
        write_frame(frame_of_message(&messages[i]));
    }
}

void write_seeds(void)
{
    const struct hello hello = {.protocol_version = 1,
                                .cluster_id = 1,
                                .node_id = 2,
                                .to_node_id = 3,
                                .incarnation = 4,
                                .session = 5,
                                .connection = 6,
                                .client_address = "[2001:db8::7]:7070",
                                .peer_address = "seven:7000"};
    struct buffer members = {0};
    write_frame(frame_of_hello(&hello));
    write_frame(frame_of_answer(&hello, ""));
    write_frame(frame_of_removal(&hello, "node 2 was removed", 8));
    const struct log_report report = {.first_index = 1,
                                      .last_index = 9,
                                      .last_term = 2,
                                      .is_leaderless = true,
                                      .wanted_index = 5};
    write_frame(frame_of_log_report(&report));
    write_members(&members);
    write_append(buffer_bytes(&members));
    write_messages();
    buffer_free(&members);
}
