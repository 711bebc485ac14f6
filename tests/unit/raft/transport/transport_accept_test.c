/*
 * Accepting: strangers of every kind, and members that misbehave. Each loses its connection with a
 * reason; the others notice nothing.
 */
#include "fixture.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

static void says(const char *text, const char *what)
{
    if (strstr(text, what) == NULL) {
        fail_msg("\"%s\" does not say \"%s\"", text, what);
    }
}

/* ---- refusals, both sides being transports ---- */

/* Node 2 dials node 1 and is not wanted: both are told the same, once, however often it tries. */
static void both_are_told(struct fixture *fixture, const char *reason)
{
    struct node *a = &fixture->nodes[1];
    struct node *b = &fixture->nodes[2];
    wait_for(fixture, b->refused[1] == 1 && a->connection_rejected >= 1);
    says(b->reason, reason);
    says(a->why, reason);
    says(a->who, "node 2 from 127.0.0.1");
    wait_for(fixture, statistics_of(a).connection_rejected >= 3);
    assert_int_equal(a->connection_rejected, 1);
    assert_int_equal(b->refused[1], 1);
    assert_int_equal(b->connected[1], 0);
}

static void another_cluster_is_refused(void **state)
{
    struct fixture *fixture = *state;
    members(fixture, 2);
    node_open(fixture, 1);
    struct transport_config config = node_config(fixture, 2);
    config.cluster_id = 0xbad;
    node_open_with(fixture, 2, &config);
    both_are_told(fixture, "node 2 belongs to cluster 0000000000000bad, node 1 to cluster "
                           "0000000000c0ffee");
}

static void another_protocol_is_refused(void **state)
{
    struct fixture *fixture = *state;
    members(fixture, 2);
    node_open(fixture, 1);
    node_open(fixture, 2)->transport->self.protocol_version = PEER_PROTOCOL_VERSION + 1;
    both_are_told(fixture, "node 2 uses peer protocol 4, but node 1 uses 3");
}

static void only_an_accepted_peer_gets_the_page_key(void **state)
{
    struct fixture *fixture = *state;
    members(fixture, 2);
    struct transport_config config = node_config(fixture, 1);
    config.page_key = (struct peer_page_key){.bytes = {7}};
    node_open_with(fixture, 1, &config);
    for (int is_member = 0; is_member <= 1; is_member++) {
        struct hello hello = hello_of(2, 1);
        struct frame_content answer;
        int fd = raw_connect(fixture, 1);
        hello.cluster_id = is_member ? TEST_CLUSTER : 0xbad;
        raw_send_frame(fixture, fd, frame_of_hello(&hello));
        raw_read_frame(fixture, fd, &answer);
        assert_int_equal(answer.hello.page_key.bytes[0], is_member ? 7 : 0);
    }
}

static void an_outdated_release_is_refused(void **state)
{
    struct fixture *fixture = *state;
    members(fixture, 2);
    struct node *a = node_open(fixture, 1);
    node_open(fixture, 2)->transport->self.is_outdated = true;
    both_are_told(fixture, "node 2 runs a release that is too old for node 1; upgrade it");
    assert_int_equal(a->connected[2], 0);
}

static void an_incarnation_that_is_not_admitted_is_refused(void **state)
{
    struct fixture *fixture = *state;
    members(fixture, 2);
    fixture->nodes[1].forbidden_incarnation = INCARNATION(2);
    node_open(fixture, 1);
    node_open(fixture, 2);
    both_are_told(fixture, "node 2 was wiped");
    /* It does not want node 2 at the other end of its own connection either. */
    assert_int_equal(fixture->nodes[1].connected[2], 0);
}

static void its_own_id_is_refused(void **state)
{
    struct fixture *fixture = *state;
    members(fixture, 2);
    node_open(fixture, 1);
    /* Node 2's place is taken by one that was given the id 1. It knows node 1's address as node
     * 2's. */
    struct transport_config config = node_config(fixture, 2);
    struct replica_member mistaken[] = {
        {.id = 2, .role = REPLICA_VOTER, .address = fixture->address[1]}};
    config.node_id = 1;
    config.members = mistaken;
    config.member_count = 1;
    struct node *impostor = node_open_with(fixture, 2, &config);
    struct node *a = &fixture->nodes[1];
    wait_for(fixture, impostor->refused[2] == 1 && a->connection_rejected >= 1);
    says(impostor->reason, "the same id");
    says(a->why, "the same id");
}

static void crossed_addresses_are_retried(void **state)
{
    struct fixture *fixture = *state;
    members(fixture, 3);
    node_open(fixture, 1);
    struct transport_config config = node_config(fixture, 2);
    struct replica_member crossed[] = {
        {.id = 3, .role = REPLICA_VOTER, .address = fixture->address[1]}};
    config.members = crossed;
    config.member_count = 1;
    struct node *b = node_open_with(fixture, 2, &config);
    wait_for(fixture, statistics_of(&fixture->nodes[1]).connection_rejected >= 3);
    says(b->reason, "node 2 dialed node 3 but reached node 1");
    assert_int_equal(b->disconnected[3], 1);
    assert_int_equal(b->refused[3], 0);
    assert_int_equal(b->connected[3], 0);
}

static void an_address_that_leads_back_is_retried(void **state)
{
    struct fixture *fixture = *state;
    members(fixture, 2);
    struct transport_config config = node_config(fixture, 2);
    struct replica_member crossed[] = {
        {.id = 1, .role = REPLICA_VOTER, .address = fixture->address[2]}};
    config.members = crossed;
    config.member_count = 1;
    struct node *b = node_open_with(fixture, 2, &config);
    wait_for(fixture, statistics_of(b).connection_rejected >= 3);
    says(b->reason, "node 2 dialed node 1 but reached node 2");
    assert_int_equal(b->refused[1], 0);
}

/* ---- strangers ---- */

static void garbage_is_turned_away(void **state)
{
    struct fixture *fixture = *state;
    members(fixture, 2);
    struct transport_config config = node_config(fixture, 1);
    config.tls = (struct transport_tls){0};
    struct node *a = node_open_with(fixture, 1, &config);
    static const struct {
        struct bytes bytes;
        const char *why;
    } cases[] = {
        {{(const uint8_t *)"GET / HTTP/1.1\r\n\r\n", 18}, "HTTP/1.1: this is the peer port"},
        {{(const uint8_t *)"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", 24},
         "gRPC client): this is the peer port"},
        {{(const uint8_t *)"\x16\3\1\2\0\1\0\1\xfc\3\3\0\0\0\0\0", 16},
         "requires --tls accept on this node): this"},
        {{(const uint8_t *)"an old friend, by telnet\r\n", 26}, "not in Holdfast's peer protocol"},
        {{(const uint8_t *)"HfPr\xff\xff\xff\xff\xff\xff\xff\xff\0\0\0\0", 16},
         "frame header too large"},
        {{(const uint8_t *)"HfPr\x10\0\0\0\0\0\x40\0\0\0\0\0", 16},
         "too large: 4194336 bytes (maximum: 4096)"},
        {{(const uint8_t *)"HfPr\1\0\0\0\0\0\0\0\1\2\3\4\5", 17}, "damaged"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        int fd = raw_connect(fixture, 1);
        raw_send(fixture, fd, cases[i].bytes);
        raw_wait_closed(fixture, fd);
        assert_int_equal(a->connection_rejected, i + 1);
        says(a->who, "an unidentified peer from 127.0.0.1");
        says(a->why, cases[i].why);
    }
    assert_int_equal(a->transport->pending_count, 0);
}

static void faults_that_take_turns_are_told_once(void **state)
{
    struct fixture *fixture = *state;
    static const char *const faults[] = {"GET / HTTP/1.1\r\n\r\n", "an old friend, by telnet\r\n"};
    members(fixture, 1);
    struct node *a = node_open(fixture, 1);
    for (size_t i = 0; i < 6; i++) {
        int fd = raw_connect(fixture, 1);
        raw_send(fixture, fd, bytes_of_string(faults[i % 2]));
        wait_for(fixture, statistics_of(a).connection_rejected == i + 1);
    }
    assert_int_equal(a->connection_rejected, 2);
}

static void messages_before_hello_are_turned_away(void **state)
{
    struct fixture *fixture = *state;
    members(fixture, 2);
    struct node *a = node_open(fixture, 1);
    int fd = raw_connect(fixture, 1);
    struct entry *entry = entry_new_copy(1, 1, ENTRY_COMMAND, BYTES_LITERAL("x"));
    struct peer_message message = {.type = PEER_APPEND_ENTRIES, .sent_term = 1};
    message.append_entries.term = 1;
    message.append_entries.entries = &entry;
    message.append_entries.entry_count = 1;
    raw_send_frame(fixture, fd, frame_of_message(&message));
    entry_release(entry);
    raw_wait_closed(fixture, fd);
    says(a->why, "before its handshake");
    assert_int_equal(a->received_count, 0);
}

static void a_silent_stranger_is_turned_away_in_time(void **state)
{
    struct fixture *fixture = *state;
    members(fixture, 2);
    struct node *a = node_open(fixture, 1);
    int silent = raw_connect(fixture, 1);
    int slow = raw_connect(fixture, 1);
    raw_send(fixture, slow, BYTES_LITERAL("HfPr\x10"));
    uint64_t since_ms = wait_begin(fixture);
    wait_for(fixture, a->transport->pending_count == 2);
    raw_wait_closed(fixture, silent);
    raw_wait_closed(fixture, slow);
    assert_true(wait_begin(fixture) - since_ms + 1 >= PEER_HELLO_TIMEOUT_MS);
    assert_int_equal(statistics_of(a).connection_rejected, 2);
    assert_int_equal(a->connection_rejected, 1); /* the same words */
    says(a->why, "timed out waiting for the peer's handshake");
    assert_int_equal(a->transport->pending_count, 0);
}

static void who_hangs_up_before_hello_is_no_news(void **state)
{
    struct fixture *fixture = *state;
    members(fixture, 2);
    struct node *a = node_open(fixture, 1);
    int fd = raw_connect(fixture, 1);
    wait_for(fixture, a->transport->pending_count == 1);
    shutdown(fd, SHUT_RDWR);
    wait_for(fixture, a->transport->pending_count == 0);
    assert_int_equal(a->connection_rejected, 0);
}

/* Who was refused may read why, and is then left no longer than a silent stranger. */
static void the_refused_are_not_kept(void **state)
{
    struct fixture *fixture = *state;
    members(fixture, 2);
    struct node *a = node_open(fixture, 1);
    struct hello hello = hello_of(2, 1);
    hello.cluster_id = 1;
    int stays = raw_connect(fixture, 1);
    raw_send_frame(fixture, stays, frame_of_hello(&hello));
    struct frame_content content;
    raw_read_frame(fixture, stays, &content);
    assert_int_equal(content.kind, FRAME_ANSWER);
    says(content.refusal, "node 2 belongs to cluster");
    assert_int_equal(content.hello.node_id, 1);
    int insists = raw_connect(fixture, 1);
    raw_send_frame(fixture, insists, frame_of_hello(&hello));
    raw_read_frame(fixture, insists, &content);
    raw_send_frame(fixture, insists, frame_of_hello(&hello));
    raw_wait_closed(fixture, insists);
    raw_wait_closed(fixture, stays);
    assert_int_equal(statistics_of(a).connection_rejected, 2); /* and not a third time */
    assert_int_equal(a->transport->pending_count, 0);
    assert_int_equal(a->connection_rejected, 1);
}

/* More strangers than there is room for: the oldest go, and a member gets in all the same. */
static void strangers_are_bounded(void **state)
{
    struct fixture *fixture = *state;
    members(fixture, 2);
    struct node *a = node_open(fixture, 1);
    enum { MORE = 8 };
    int pending[LIMIT_UNIDENTIFIED_PEERS + MORE];
    for (size_t i = 0; i < LIMIT_UNIDENTIFIED_PEERS + MORE; i++) {
        pending[i] = raw_connect(fixture, 1);
    }
    int member = raw_member(fixture, 2, 1, 1, 1);
    assert_true(a->transport->pending_count <= LIMIT_UNIDENTIFIED_PEERS);
    for (size_t i = 0; i < MORE; i++) {
        raw_wait_closed(fixture, pending[i]);
    }
    says(a->who, "an unidentified peer from 127.0.0.1");
    assert_true(raw_is_open(member));
}

/* Every reason is another one, and yet the log is not filled. */
static void reports_are_bounded(void **state)
{
    struct fixture *fixture = *state;
    members(fixture, 2);
    struct node *a = node_open(fixture, 1);
    a->forbidden_incarnation = 666;
    for (uint64_t i = 0; i < LIMIT_PEER_REPORTS + 20; i++) {
        struct hello hello = hello_of(50 + i, 1);
        hello.incarnation = a->forbidden_incarnation;
        int fd = raw_connect(fixture, 1);
        raw_send_frame(fixture, fd, frame_of_hello(&hello));
        struct frame_content content;
        raw_read_frame(fixture, fd, &content);
        says(content.refusal, "was wiped");
        close(fd);
        fixture->raw_count--;
    }
    assert_int_equal(statistics_of(a).connection_rejected, LIMIT_PEER_REPORTS + 20);
    /* A slow machine may have begun another window. */
    assert_in_range(a->connection_rejected, LIMIT_PEER_REPORTS, LIMIT_PEER_REPORTS + 19);
}

/* ---- members ---- */

static void raw_number(struct fixture *fixture, int fd, uint64_t number)
{
    struct peer_message message = {.type = PEER_TIMEOUT_NOW, .sent_term = 1};
    message.timeout_now.last_log_index = number;
    raw_send_frame(fixture, fd, frame_of_message(&message));
}

static void a_member_that_talks_rubbish_loses_its_connection_only(void **state)
{
    struct fixture *fixture = *state;
    members(fixture, 3);
    struct node *a = node_open(fixture, 1);
    node_open(fixture, 3);
    wait_for(fixture, fixture->nodes[3].connected[1] == 1);
    static const struct bytes cases[] = {
        {(const uint8_t *)"\r\n\r\n\r\n\r\n\r\n\r\n\r\n\r\n", 16},
        {(const uint8_t *)"HfPr\0\0\0\0\0\0\x80\0\0\0\0\0", 16}, /* 8 MiB and 16 bytes */
    };
    for (uint64_t i = 0; i < 2; i++) {
        int fd = raw_member(fixture, 2, 1, 1, i + 1);
        raw_number(fixture, fd, i);
        raw_send(fixture, fd, cases[i]);
        raw_wait_closed(fixture, fd);
        assert_int_equal(a->received_count, i + 1); /* what came before counts */
        assert_true(received_number(a, i, 2, i));
        assert_int_equal(a->connection_rejected, i + 1);
        assert_string_equal(a->who, "node 2");
    }
    int fd = raw_member(fixture, 2, 1, 1, 3);
    struct hello hello = hello_of(2, 1);
    raw_send_frame(fixture, fd, frame_of_hello(&hello));
    raw_wait_closed(fixture, fd);
    says(a->why, "sent a second handshake");

    fd = raw_member(fixture, 2, 1, 1, 4);
    struct peer_message vote = {.type = PEER_REQUEST_VOTE, .sent_term = 1};
    vote.request_vote.candidate_id = 3;
    raw_send_frame(fixture, fd, frame_of_message(&vote));
    raw_wait_closed(fixture, fd);
    says(a->why, "on behalf of node 3");
    assert_int_equal(a->received_count, 2);

    send_number(&fixture->nodes[3], 1, 33);
    wait_for(fixture, a->received_count == 3);
    assert_true(received_number(a, 2, 3, 33));
}

/* Random bytes from strangers and from members, in random pieces: the process lives on. */
static void random_bytes_do_no_harm(void **state)
{
    struct fixture *fixture = *state;
    members(fixture, 2);
    struct node *a = node_open(fixture, 1);
    uint64_t random = 7;
    for (uint64_t round = 1; round <= 200; round++) {
        int fd = round % 2 == 0 ? raw_member(fixture, 2, 1, 1, round) : raw_connect(fixture, 1);
        uint8_t bytes[600] = "HfPr";
        for (size_t i = round % 3 == 0 ? 0 : 4; i < sizeof bytes; i++) {
            random = random * UINT64_C(6364136223846793005) + 1442695040888963407;
            bytes[i] = (uint8_t)(random >> 56);
        }
        bytes[6] &= 0x01; /* lengths that are believable now and then */
        bytes[7] = 0;
        bytes[10] = 0;
        bytes[11] = 0;
        ssize_t sent = send(fd, bytes, sizeof bytes, MSG_NOSIGNAL);
        assert_int_equal(sent, sizeof bytes);
        uv_run(&fixture->loop, UV_RUN_NOWAIT);
        close(fd);
        fixture->raw_count--;
    }
    wait_for(fixture, a->transport->pending_count == 0);
    int fd = raw_member(fixture, 2, 1, 1, 1000);
    raw_number(fixture, fd, 5);
    wait_for(fixture, a->received_count == 1);
}

static void a_newer_connection_replaces_the_older(void **state)
{
    struct fixture *fixture = *state;
    members(fixture, 2);
    struct node *a = node_open(fixture, 1);
    int first = raw_member(fixture, 2, 1, 1, 1);
    raw_number(fixture, first, 1);
    wait_for(fixture, a->received_count == 1);
    int second = raw_member(fixture, 2, 1, 1, 2);
    /* What the older still says is not heard. */
    struct peer_message late = {.type = PEER_TIMEOUT_NOW, .sent_term = 1};
    struct frame *frame = frame_of_message(&late);
    (void)send(first, frame->head.data, frame->head.len, MSG_NOSIGNAL);
    frame_free(frame);
    raw_wait_closed(fixture, first);
    raw_number(fixture, second, 2);
    wait_for(fixture, a->received_count == 2);
    assert_true(received_number(a, 1, 2, 2));
    /* One that was made before and comes late. */
    int late_fd = raw_connect(fixture, 1);
    struct hello hello = hello_of(2, 1);
    hello.session = 1;
    hello.connection = 1;
    raw_send_frame(fixture, late_fd, frame_of_hello(&hello));
    raw_wait_closed(fixture, late_fd);
    raw_number(fixture, second, 3);
    wait_for(fixture, a->received_count == 3);
    /* Another session is a peer that was started again, once the first is silent. */
    node_peer(a, 2)->incoming_session.heard_ms -= DUPLICATE_SILENCE_MS;
    int third = raw_member(fixture, 2, 1, 2, 1);
    raw_wait_closed(fixture, second);
    raw_number(fixture, third, 4);
    wait_for(fixture, a->received_count == 4);
    assert_true(received_number(a, 3, 2, 4));
    assert_int_equal(a->connection_rejected, 0);
}

static struct frame_content answer_to_copy(struct fixture *fixture)
{
    struct frame_content answer;
    struct hello hello = hello_of(2, 1);
    int fd = raw_connect(fixture, 1);
    snprintf(hello.peer_address, sizeof hello.peer_address, "%s", fixture->address[3]);
    raw_send_frame(fixture, fd, frame_of_hello(&hello));
    raw_read_frame(fixture, fd, &answer);
    return answer;
}

static void a_second_process_is_refused_while_the_first_sends(void **state)
{
    struct fixture *fixture = *state;
    members(fixture, 2);
    struct node *a = node_open(fixture, 1);
    int first = raw_member(fixture, 2, 1, 1, 1);
    assert_true(answer_to_copy(fixture).is_temporary);
    assert_string_equal(transport_duplicate(a->transport), "");

    /* A backlog arrives late, with the answer to an earlier ping, and a pong that nobody asked for.
     */
    uint64_t hello_ms = node_peer(a, 2)->incoming_session.contested_ms -= 2000;
    struct peer_message pong = {.type = PEER_PONG, .pong.echo_ms = hello_ms - 1};
    raw_number(fixture, first, 1);
    raw_send_frame(fixture, first, frame_of_message(&pong));
    pong.pong.echo_ms = UINT64_MAX;
    raw_send_frame(fixture, first, frame_of_message(&pong));
    wait_for(fixture, a->received_count == 3);
    assert_true(answer_to_copy(fixture).is_temporary);
    assert_string_equal(transport_duplicate(a->transport), "");

    pong.pong.echo_ms = hello_ms + 1;
    raw_send_frame(fixture, first, frame_of_message(&pong));
    wait_for(fixture, a->received_count == 4);
    const struct frame_content answer = answer_to_copy(fixture);
    assert_false(answer.is_temporary);
    assert_non_null(strstr(answer.refusal, "node 2 runs twice"));
    assert_string_equal(transport_duplicate(a->transport), answer.refusal);
    assert_string_not_equal(node_peer(a, 2)->advertised_text, fixture->address[3]);
    assert_true(raw_is_open(first));
}

/* Both in one turn of the loop, so that the older has whole messages in the socket when the newer
 * one's hello is read. */
static void a_message_of_the_older_never_comes_after_one_of_the_newer(void **state)
{
    struct fixture *fixture = *state;
    members(fixture, 2);
    struct node *a = node_open(fixture, 1);
    for (uint64_t round = 0; round < 20; round++) {
        int older = raw_member(fixture, 2, 1, 1, 2 * round + 1);
        int newer = raw_connect(fixture, 1);
        struct hello hello = hello_of(2, 1);
        hello.session = 1;
        hello.connection = 2 * round + 2;
        raw_send_frame(fixture, newer, frame_of_hello(&hello));
        raw_number(fixture, newer, 2);
        raw_number(fixture, older, 1);
        node_forget_received(a);
        wait_for(fixture, a->received_count > 0 && received_number(a, a->received_count - 1, 2, 2));
        raw_wait_closed(fixture, older);
        assert_true(received_number(a, a->received_count - 1, 2, 2));
        close(newer);
        close(older);
        fixture->raw_count -= 2;
    }
}

int main(void)
{
#define together(test) cmocka_unit_test_setup_teardown(test, fixture_setup, fixture_teardown)
    const struct CMUnitTest tests[] = {
        together(another_cluster_is_refused),
        together(another_protocol_is_refused),
        together(an_outdated_release_is_refused),
        together(only_an_accepted_peer_gets_the_page_key),
        together(an_incarnation_that_is_not_admitted_is_refused),
        together(its_own_id_is_refused),
        together(crossed_addresses_are_retried),
        together(an_address_that_leads_back_is_retried),
        together(garbage_is_turned_away),
        together(faults_that_take_turns_are_told_once),
        together(messages_before_hello_are_turned_away),
        together(a_silent_stranger_is_turned_away_in_time),
        together(who_hangs_up_before_hello_is_no_news),
        together(the_refused_are_not_kept),
        together(strangers_are_bounded),
        together(reports_are_bounded),
        together(a_member_that_talks_rubbish_loses_its_connection_only),
        together(random_bytes_do_no_harm),
        together(a_newer_connection_replaces_the_older),
        together(a_second_process_is_refused_while_the_first_sends),
        together(a_message_of_the_older_never_comes_after_one_of_the_newer),
    };
    return cmocka_run_group_tests_name("transport_accept", tests, NULL, NULL);
}
