/*
 * TLS between nodes: each step of a move from plain to it works with the next, who may connect and
 * who may not, what both sides are told, and that strangers can't make us compute without end.
 */
#include "fixture.h"

#include "../../../lib/test_mode.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "context.h"
#include "tls/session.h"

static void says(const char *text, const char *what)
{
    if (strstr(text, what) == NULL) {
        fail_msg("\"%s\" does not say \"%s\"", text, what);
    }
}

/* ---- steps ---- */

enum step { OFF, ACCEPT, DIAL, REQUIRE };

static struct transport_tls tls_at(const struct fixture *fixture, unsigned step)
{
    return (struct transport_tls){
        .accept = step >= ACCEPT ? fixture->tls.accept : NULL,
        .dial = step >= DIAL ? fixture->tls.dial : NULL,
        .is_required = step == REQUIRE,
    };
}

static struct node *open_with(struct fixture *fixture, uint64_t id, struct transport_tls tls)
{
    struct transport_config config = node_config(fixture, id);
    config.tls = tls;
    return node_open_with(fixture, id, &config);
}

static bool are_connected(const struct node *a, const struct node *b)
{
    return transport_is_connected(a->transport, b->id) &&
           transport_is_connected(b->transport, a->id);
}

static void close_both(struct fixture *fixture, struct node *a, struct node *b)
{
    node_close(a);
    node_close(b);
    wait_for(fixture, a->transport == NULL && b->transport == NULL);
}

static void each_step_works_with_the_next(void **state)
{
    struct fixture *fixture = *state;
    members(fixture, 2);
    for (unsigned step = OFF; step <= REQUIRE; step++) {
        for (unsigned next = step; next <= step + 1 && next <= REQUIRE; next++) {
            struct node *a = open_with(fixture, 1, tls_at(fixture, step));
            struct node *b = open_with(fixture, 2, tls_at(fixture, next));
            wait_for(fixture, are_connected(a, b));
            assert_int_equal(node_peer(a, 2)->outgoing->tls != NULL, step >= DIAL);
            assert_int_equal(node_peer(b, 1)->outgoing->tls != NULL, next >= DIAL);
            send_number(a, 2, 1);
            send_number(b, 1, 2);
            wait_for(fixture, b->received_count == 1 && a->received_count == 1);
            assert_true(received_number(b, 0, 1, 1) && received_number(a, 0, 2, 2));
            assert_int_equal(a->connection_rejected + b->connection_rejected, 0);
            node_forget_received(a);
            node_forget_received(b);
            close_both(fixture, a, b);
        }
    }
}

static void who_skips_a_step_reads_what_to_do(void **state)
{
    struct fixture *fixture = *state;
    members(fixture, 2);
    struct node *a = open_with(fixture, 1, tls_at(fixture, REQUIRE));
    struct node *b = open_with(fixture, 2, tls_at(fixture, ACCEPT));
    wait_for(fixture, a->connection_rejected == 1 && b->refused[1] == 1);
    says(a->who, "node 2 from 127.0.0.1");
    says(a->why, "requires TLS from its peers (--tls require); start node 2 with --tls dial");
    says(b->reason, "requires TLS from its peers (--tls require); start node 2 with --tls dial");
    close_both(fixture, a, b);

    open_with(fixture, 1, tls_at(fixture, DIAL));
    open_with(fixture, 2, tls_at(fixture, OFF));
    wait_for(fixture, a->disconnected[2] == 1 && b->connection_rejected == 1);
    says(a->reason, "the peer does not respond to TLS; set --tls accept on it");
    says(b->why, "the peer uses TLS (which requires --tls accept on this node)");
}

static void who_speaks_plain_does_not_learn_who_we_are(void **state)
{
    struct fixture *fixture = *state;
    members(fixture, 2);
    open_with(fixture, 1, tls_at(fixture, REQUIRE));
    int fd = raw_connect(fixture, 1);
    const struct hello hello = hello_of(2, 1);
    raw_send_frame(fixture, fd, frame_of_hello(&hello));
    struct frame_content content;
    raw_read_frame(fixture, fd, &content);
    says(content.refusal, "requires TLS from its peers");
    assert_int_equal(content.hello.cluster_id, 0);
    assert_int_equal(content.hello.node_id, 0);
    assert_string_equal(content.hello.client_address, "");
}

/* ---- certificates ---- */

/* With the certificate of this name, whatever it is for. */
static struct tls_context *open_as(bool is_server, const char *name)
{
    char file[64];
    struct tls_context *context = tls_open(is_server, "node");
    snprintf(file, sizeof file, "%s.crt", name);
    assert_int_equal(
        SSL_CTX_use_certificate_chain_file(context->ssl, tls_fixture_path(&certificates, file)), 1);
    snprintf(file, sizeof file, "%s.key", name);
    assert_int_equal(SSL_CTX_use_PrivateKey_file(
                         context->ssl, tls_fixture_path(&certificates, file), SSL_FILETYPE_PEM),
                     1);
    return context;
}

/* Node 1 dials node 2, with these certificates, again and again; each says once what is wrong. */
static void assert_refused(struct fixture *fixture, const char *dials, const char *accepts,
                           const char *dialling, const char *accepting)
{
    const struct transport_tls one = {.dial = open_as(false, dials)};
    const struct transport_tls two = {.accept = open_as(true, accepts)};
    struct node *a = open_with(fixture, 1, one);
    struct node *b = open_with(fixture, 2, two);
    size_t told = a->disconnected[2]; /* while nobody was there */
    size_t connection_rejected = b->connection_rejected;
    wait_for(fixture,
             strstr(a->reason, dialling) != NULL && b->connection_rejected > connection_rejected);
    says(b->who, "an unidentified peer from 127.0.0.1");
    says(b->why, accepting);
    told = a->disconnected[2];
    wait_for(fixture, statistics_of(b).connection_rejected >= 3);
    assert_int_equal(a->disconnected[2], told);
    assert_int_equal(b->connection_rejected, connection_rejected + 1);
    assert_int_equal(a->connected[2], 0);
    close_both(fixture, a, b);
    tls_context_free(one.dial);
    tls_context_free(two.accept);
}

static void only_nodes_may_connect(void **state)
{
    struct fixture *fixture = *state;
    static const char *const elsewhere[] = {"node2.shop"};
    members(fixture, 2);
    tls_fixture_add_for(&certificates, "elsewhere", elsewhere, 1);
    tls_fixture_add(&certificates, "client", TLS_CLIENT, 1);
    tls_fixture_add(&certificates, "expired", TLS_NODE, 0);
    assert_refused(fixture, "client", "node", "the peer rejected our certificate",
                   "is not a node certificate; create one with `holdfast cert node HOST`");
    assert_refused(fixture, "node", "client", "nodes need a node certificate",
                   "the peer rejected our certificate");
    assert_refused(fixture, "node", "elsewhere", "is valid for node2.shop, not for 127.0.0.1",
                   "the peer rejected our certificate");
    assert_refused(fixture, "expired", "node", "the peer reports that our certificate has expired",
                   "the peer's certificate expired on");
}

static void who_dials_takes_new_files(void **state)
{
    struct fixture *fixture = *state;
    members(fixture, 2);
    tls_fixture_add(&certificates, "renewed", TLS_NODE, 0); /* it has expired */
    const struct transport_tls one = {.dial = tls_open(false, "renewed")};
    struct node *a = open_with(fixture, 1, one);
    struct node *b = open_with(fixture, 2, tls_at(fixture, ACCEPT));
    wait_for(fixture,
             strstr(a->reason, "the peer reports that our certificate has expired") != NULL);
    tls_fixture_add(&certificates, "renewed", TLS_NODE, 1);
    wait_for(fixture, transport_is_connected(a->transport, 2));
    close_both(fixture, a, b);
    tls_context_free(one.dial);
}

/* ---- strangers ---- */

enum { STEP_MS = 1 };

/* Steps of accepted handshakes between two waits of the loop. */
static struct {
    size_t now;
    size_t most;
    size_t total;
} steps;

/* Linked in place of the real one (--wrap): such a step takes a millisecond at least. */
bool __real_tls_session_receive(struct tls_session *session, struct bytes input,
                                struct buffer *plain, struct buffer *out, struct error *error);
bool __wrap_tls_session_receive(struct tls_session *session, struct bytes input,
                                struct buffer *plain, struct buffer *out, struct error *error);

bool __wrap_tls_session_receive(struct tls_session *session, struct bytes input,
                                struct buffer *plain, struct buffer *out, struct error *error)
{
    uint64_t until_ns = uv_hrtime() + STEP_MS * UINT64_C(1000000);
    if (!tls_session_is_open(session)) {
        steps.now++;
        steps.total++;
        while (uv_hrtime() < until_ns) {
        }
    }
    return __real_tls_session_receive(session, input, plain, out, error);
}

static void note_turn(uv_prepare_t *prepare)
{
    steps.most = steps.now > steps.most ? steps.now : steps.most;
    steps.now = 0;
    /* No timer is left after the last handshake, so the poll that follows would block forever. */
    if (steps.total == LIMIT_UNIDENTIFIED_PEERS) {
        uv_stop(prepare->loop);
    }
}

/* The machine may be too busy for all of them in a second. */
static void give_time(struct node *node)
{
    struct connection *stranger;
    TAILQ_FOREACH(stranger, &node->transport->pending, sibling)
    {
        stranger->deadline_ms = NO_DEADLINE;
    }
}

static void handshakes_leave_the_loop_to_others(void **state)
{
    struct fixture *fixture = *state;
    static uv_prepare_t prepare; /* until the loop has let go of it */
    struct buffer hello = {0};
    struct tls_target *target = tls_target_new(fixture->tls.dial, "localhost");
    tls_session_free(tls_session_connect(target, &hello));
    members(fixture, 1);
    struct node *node = node_open(fixture, 1);
    for (size_t i = 0; i < LIMIT_UNIDENTIFIED_PEERS; i++) {
        raw_send(fixture, raw_connect(fixture, 1), buffer_bytes(&hello));
    }
    uv_prepare_init(&fixture->loop, &prepare);
    uv_prepare_start(&prepare, note_turn);
    memset(&steps, 0, sizeof steps);
    wait_for(fixture, (give_time(node), steps.total == LIMIT_UNIDENTIFIED_PEERS));
    assert_in_range(steps.most, 1, LOOP_HANDSHAKE_BUDGET_MS / STEP_MS);
    uv_close((uv_handle_t *)&prepare, NULL);
    tls_target_free(target);
    buffer_free(&hello);
}

/* A handshake message that is said to be longer than all that may come, and comes in small records.
 */
static void a_handshake_has_an_end(void **state)
{
    struct fixture *fixture = *state;
    static const uint8_t beginning[] = {0x16, 3, 1, 0x10, 0, 1, 1, 0xff, 0};
    static const uint8_t record[] = {0x16, 3, 1, 0x10, 0};
    static uint8_t nothing[0x1000];
    members(fixture, 1);
    struct node *a = node_open(fixture, 1);
    int fd = raw_connect(fixture, 1);
    raw_send(fixture, fd, bytes_of(beginning, sizeof beginning));
    raw_send(fixture, fd, bytes_of(nothing, sizeof nothing - 4));
    for (size_t sent = 0; sent <= LIMIT_PEER_HANDSHAKE_BYTES && a->connection_rejected == 0;
         sent += sizeof nothing) {
        raw_send(fixture, fd, bytes_of(record, sizeof record));
        raw_send(fixture, fd, bytes_of(nothing, sizeof nothing));
    }
    wait_for(fixture, a->connection_rejected == 1);
    says(a->why, "the TLS handshake is too large");
    raw_wait_closed(fixture, fd);
}

/* ---- in TLS, by hand ---- */

struct by_hand {
    int fd;
    struct tls_target *target;
    struct tls_session *session;
    struct buffer plain;
};

static void pass(struct fixture *fixture, struct by_hand *end, struct buffer *out)
{
    uint8_t bytes[4096];
    struct error error;
    raw_send(fixture, end->fd, buffer_bytes(out));
    buffer_clear(out);
    ssize_t len = recv(end->fd, bytes, sizeof bytes, 0);
    if (len > 0 && !tls_session_receive(end->session, bytes_of(bytes, (size_t)len), &end->plain,
                                        out, &error)) {
        fail_msg("%s", error.text);
    }
}

/* Node 2's connection to node 1, welcomed. */
static struct by_hand connect_by_hand(struct fixture *fixture)
{
    struct by_hand end = {.fd = raw_connect(fixture, 1),
                          .target = tls_target_new(fixture->tls.dial, "127.0.0.1")};
    struct buffer out = {0};
    struct error error;
    end.session = tls_session_connect(end.target, &out);
    while (!tls_session_is_open(end.session)) {
        pass(fixture, &end, &out);
        uv_run(&fixture->loop, UV_RUN_NOWAIT);
    }
    const struct hello hello = hello_of(2, 1);
    struct frame *frame = frame_of_hello(&hello);
    assert_true(tls_session_send(end.session, frame_part(frame, 0), &out, &error));
    frame_free(frame);
    wait_for(fixture, (pass(fixture, &end, &out), end.plain.len > 0));
    buffer_free(&out);
    return end;
}

static void a_member_that_breaks_tls_is_reported(void **state)
{
    struct fixture *fixture = *state;
    static const uint8_t broken[] = {0x17, 3, 3, 0, 20, 1, 2, 3, 4, 5, 6,  7, 8,
                                     9,    1, 2, 3, 4,  5, 6, 7, 8, 9, 10, 11};
    members(fixture, 2);
    struct node *a = node_open(fixture, 1);
    struct by_hand end = connect_by_hand(fixture);
    assert_true(transport_has_incoming(a->transport, 2));
    raw_send(fixture, end.fd, bytes_of(broken, sizeof broken));
    wait_for(fixture, a->connection_rejected == 1);
    assert_string_equal(a->who, "node 2");
    says(a->why, "TLS protocol error");
    assert_false(transport_has_incoming(a->transport, 2));
    tls_session_free(end.session);
    tls_target_free(end.target);
    buffer_free(&end.plain);
}

int main(void)
{
#define with_tls(test) cmocka_unit_test_setup_teardown(test, fixture_setup, fixture_teardown)
    const struct CMUnitTest tests[] = {
        with_tls(each_step_works_with_the_next),
        with_tls(who_skips_a_step_reads_what_to_do),
        with_tls(who_speaks_plain_does_not_learn_who_we_are),
        with_tls(only_nodes_may_connect),
        with_tls(who_dials_takes_new_files),
        with_tls(a_handshake_has_an_end),
        with_tls(a_member_that_breaks_tls_is_reported),
    };
    const struct CMUnitTest timing_tests[] = {
        with_tls(handshakes_leave_the_loop_to_others),
    };
    setenv("HOLDFAST_TEST_TLS", "1", 1);
    return RUN_WITH_TIMING_TESTS(tests, timing_tests, NULL, NULL);
}
