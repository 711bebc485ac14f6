/*
 * test_tls.c - client and server in TLS: who may connect and how, what both say when it fails, and
 * that handshakes leave the loop to others.
 */
#include "client_fixture.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/limits.h"
#include "session.h"
#include "socket_peer.h"
#include "tls_fixture.h"

#define PATIENCE_MS 60000 /* the machine may be busy */

static struct tls_fixture files;

static struct tls_context *open_context(bool is_server, const char *name, bool knows_ca)
{
    char certificate[64];
    char key[64];
    struct error error;
    struct tls_config config = {.is_server = is_server};
    if (name != NULL) {
        snprintf(certificate, sizeof certificate, "%s.crt", name);
        snprintf(key, sizeof key, "%s.key", name);
        config.certificate = tls_fixture_path(&files, certificate);
        config.key = tls_fixture_path(&files, key);
    }
    if (knows_ca) {
        config.authorities = tls_fixture_path(&files, "ca.crt");
    }
    struct tls_context *context = tls_context_open(&config, &error);
    if (context == NULL) {
        fail_msg("%s", error.text);
    }
    return context;
}

/* NULL: plain. */
static struct rpc_client *connect_client(struct loop_fixture *fixture, struct tls_context *tls)
{
    struct error error;
    const struct rpc_client_config config = {
        .address = fixture->address, .tls = tls, .connect_timeout_ms = PATIENCE_MS};
    struct rpc_client *client = rpc_client_open(&fixture->loop, &config, &error);
    assert_non_null(client);
    return client;
}

static void call_and_wait(struct loop_fixture *fixture, struct rpc_client *client, const char *path,
                          struct bytes message, struct result *result)
{
    call(client, path, message, uv_now(&fixture->loop) + PATIENCE_MS, result);
    run_until(&fixture->loop, flag_is_set, &result->done);
}

static void tls_and_plain_come_by_one_port(void **state)
{
    (void)state;
    struct loop_fixture fixture;
    struct tls_context *server = open_context(true, "node", false);
    struct tls_context *both[] = {open_context(false, NULL, true), NULL};
    static uint8_t large[300000];
    loop_fixture_open_tls(&fixture, NULL, server, false);
    fixture.reply_bytes = 3000000;
    for (size_t i = 0; i < 2; i++) {
        struct result result;
        struct rpc_client *client = connect_client(&fixture, both[i]);
        call_and_wait(&fixture, client, "/test.Test/Echo", bytes_of(large, sizeof large), &result);
        assert_outcome(&result, RPC_OK, false);
        assert_true(bytes_equal(buffer_bytes(&result.body), bytes_of(large, sizeof large)));
        buffer_free(&result.body);
        call_and_wait(&fixture, client, "/test.Test/Large", BYTES_LITERAL(""), &result);
        assert_outcome(&result, RPC_OK, false);
        assert_int_equal(result.body.len, 3000000);
        buffer_free(&result.body);
        close_client(&fixture.loop, client);
    }
    assert_int_equal(fixture.notices, 0);
    loop_fixture_close(&fixture);
    tls_context_free(server);
    tls_context_free(both[0]);
}

static void handlers_learn_who_calls(void **state)
{
    (void)state;
    static const char *const callers[][2] = {{"orders", "CN=orders,O=Holdfast"},
                                             {"node", "a node: CN=node,O=Holdfast"}};
    struct loop_fixture fixture;
    struct tls_context *server = open_context(true, "node", true);
    loop_fixture_open_tls(&fixture, NULL, server, true);
    for (size_t i = 0; i < 2; i++) {
        struct tls_context *context = open_context(false, callers[i][0], true);
        struct rpc_client *client = connect_client(&fixture, context);
        struct result result;
        call_and_wait(&fixture, client, "/test.Test/Who", BYTES_LITERAL(""), &result);
        assert_true(bytes_equal(buffer_bytes(&result.body), bytes_of_string(callers[i][1])));
        buffer_free(&result.body);
        close_client(&fixture.loop, client);
        tls_context_free(context);
    }
    loop_fixture_close(&fixture);
    tls_context_free(server);
}

/* What a call ends with where no connection comes about, and what the operator reads. */
static void assert_refused(struct tls_context *server, struct tls_context *client_context,
                           bool tls_only, const char *client_reads, const char *operator_reads)
{
    struct loop_fixture fixture;
    loop_fixture_open_tls(&fixture, NULL, server, tls_only);
    struct rpc_client *client = connect_client(&fixture, client_context);
    struct result result;
    call_and_wait(&fixture, client, "/test.Test/Echo", BYTES_LITERAL("x"), &result);
    assert_outcome(&result, RPC_UNAVAILABLE, true);
    if (strstr(result.message, client_reads) == NULL) {
        fail_msg("the client reads: %s", result.message);
    }
    run_until(&fixture.loop, flag_is_set, &fixture.notices);
    if (strstr(fixture.notice, operator_reads) == NULL) {
        fail_msg("the operator reads: %s", fixture.notice);
    }
    assert_int_equal(fixture.echoed, 0);
    close_client(&fixture.loop, client);
    loop_fixture_close(&fixture);
    tls_context_free(server);
    tls_context_free(client_context);
}

static void who_can_not_connect_reads_why(void **state)
{
    (void)state;
    assert_refused(NULL, open_context(false, NULL, true), false, "may not support TLS",
                   "started a TLS handshake: this port serves gRPC and HTTP, without TLS");
    assert_refused(open_context(true, "node", false), NULL, true, "this port requires TLS",
                   "connected without TLS");
    assert_refused(open_context(true, "expired", false), open_context(false, NULL, true), true,
                   "TLS connection failed: the peer's certificate expired on",
                   "had a TLS error: the peer reports that our certificate has expired");
    assert_refused(open_context(true, "node", true), open_context(false, NULL, true), true,
                   "the peer requires a valid client certificate",
                   "had a TLS error: the peer sent no certificate");
    assert_refused(open_context(true, "node", true), open_context(false, "expired", true), true,
                   "the peer reports that our certificate has expired",
                   "had a TLS error: the peer's certificate expired on");
}

static void say_in_pieces(struct tls_session *session, struct bytes text, size_t piece_bytes,
                          struct buffer *out)
{
    struct error error;
    for (size_t at = 0; at < text.len; at += piece_bytes) {
        size_t left = text.len - at;
        assert_true(tls_session_send(
            session, bytes_of(text.data + at, left < piece_bytes ? left : piece_bytes), out,
            &error));
    }
}

/* As simple programs do, within TLS: an HTTP/1.1 request, cut anywhere, and at once the client's
 * end.
 */
static void http1_is_spoken_in_tls_however_it_is_cut(void **state)
{
    (void)state;
    static const char request[] = "GET /index.html HTTP/1.1\r\nhost: localhost\r\n\r\n";
    struct loop_fixture fixture;
    struct tls_context *server = open_context(true, "node", false);
    struct tls_context *context = open_context(false, NULL, true);
    struct tls_target *target = tls_target_new(context, "localhost");
    loop_fixture_open_tls(&fixture, NULL, server, true);
    for (size_t piece_bytes = 1; piece_bytes < sizeof request; piece_bytes *= 7) {
        struct socket_peer peer;
        struct error error;
        struct buffer out = {0};
        struct buffer plain = {0};
        socket_peer_connect(&peer, &fixture.loop, rpc_server_port(fixture.server));
        struct tls_session *session = tls_session_connect(target, &out);
        while (plain.len < 12 || memcmp(plain.data, "HTTP/1.1 404", 12) != 0) {
            if (out.len > 0) {
                socket_peer_send(&peer, buffer_bytes(&out));
                buffer_clear(&out);
            }
            uv_run(&fixture.loop, UV_RUN_ONCE);
            bool was_open = tls_session_is_open(session);
            assert_true(
                tls_session_receive(session, buffer_bytes(&peer.received), &plain, &out, &error));
            buffer_clear(&peer.received);
            if (!was_open && tls_session_is_open(session)) {
                say_in_pieces(session, bytes_of(request, sizeof request - 1), piece_bytes, &out);
                tls_session_end(session, &out);
                socket_peer_send(&peer, buffer_bytes(&out));
                buffer_clear(&out);
                socket_peer_shut(&peer);
            }
        }
        tls_session_free(session);
        buffer_free(&out);
        buffer_free(&plain);
        socket_peer_close(&peer);
    }
    loop_fixture_close(&fixture);
    tls_target_free(target);
    tls_context_free(context);
    tls_context_free(server);
}

static void garbage_in_tls_ends_the_connection(void **state)
{
    (void)state;
    struct loop_fixture fixture;
    struct tls_context *server = open_context(true, "node", false);
    loop_fixture_open_tls(&fixture, NULL, server, false);
    struct socket_peer rude;
    socket_peer_connect(&rude, &fixture.loop, rpc_server_port(fixture.server));
    socket_peer_send(&rude, BYTES_LITERAL("\x16\3\1\0\5hello"));
    run_until(&fixture.loop, flag_is_set, &rude.ended);
    assert_non_null(strstr(fixture.notice, "127.0.0.1 had a TLS error: TLS protocol error"));
    assert_true(rude.received.len > 0 && rude.received.data[0] == 0x15); /* an alert says so */
    socket_peer_close(&rude);
    loop_fixture_close(&fixture);
    tls_context_free(server);
}

/* ---- many at once ---- */

enum { MANY = 60, STEP_MS = 1 };

/* Steps of a server's handshakes between two waits of the loop. */
static struct {
    size_t now;
    size_t most;
    size_t total;
} steps;

static void note_turn(uv_prepare_t *prepare)
{
    (void)prepare;
    steps.most = steps.now > steps.most ? steps.now : steps.most;
    steps.now = 0;
}

/* Linked in place of the real one (--wrap): a server's steps take a millisecond at least. */
bool __real_tls_session_receive(struct tls_session *session, struct bytes input,
                                struct buffer *plain, struct buffer *out, struct error *error);
bool __wrap_tls_session_receive(struct tls_session *session, struct bytes input,
                                struct buffer *plain, struct buffer *out, struct error *error);

bool __wrap_tls_session_receive(struct tls_session *session, struct bytes input,
                                struct buffer *plain, struct buffer *out, struct error *error)
{
    uint64_t until_ns = uv_hrtime() + STEP_MS * UINT64_C(1000000);
    bool is_server = session_host(session)[0] == '\0';
    if (is_server && !tls_session_is_open(session)) {
        steps.now++;
        steps.total++;
        while (uv_hrtime() < until_ns) {
        }
    }
    return __real_tls_session_receive(session, input, plain, out, error);
}

static bool all_are_done(void *context)
{
    const struct result *results = context;
    for (size_t i = 0; i < MANY; i++) {
        if (!results[i].done) {
            return false;
        }
    }
    return true;
}

/* All before the server looks for the first time. */
static void who_has_gone_costs_no_handshake(void **state)
{
    (void)state;
    struct loop_fixture fixture;
    struct buffer hello = {0};
    struct tls_context *server = open_context(true, "node", false);
    struct tls_context *context = open_context(false, NULL, true);
    struct tls_target *target = tls_target_new(context, "localhost");
    tls_session_free(tls_session_connect(target, &hello));
    loop_fixture_open_tls(&fixture, NULL, server, false);
    steps.total = 0;
    struct sockaddr_in address;
    assert_int_equal(uv_ip4_addr("127.0.0.1", rpc_server_port(fixture.server), &address), 0);
    int gone = socket(AF_INET, SOCK_STREAM, 0);
    assert_int_equal(connect(gone, (struct sockaddr *)&address, sizeof address), 0);
    assert_int_equal(send(gone, hello.data, hello.len, 0), hello.len);
    close(gone);
    while (rpc_server_stats(fixture.server).connections_total == 0 ||
           rpc_server_stats(fixture.server).connections > 0) {
        uv_run(&fixture.loop, UV_RUN_ONCE);
    }
    assert_int_equal(steps.total, 0);
    buffer_free(&hello);
    loop_fixture_close(&fixture);
    tls_target_free(target);
    tls_context_free(context);
    tls_context_free(server);
}

static void handshakes_leave_the_loop_to_others(void **state)
{
    (void)state;
    static struct result results[MANY];
    static struct rpc_client *clients[MANY];
    struct loop_fixture fixture;
    uv_prepare_t prepare;
    struct tls_context *server = open_context(true, "node", true);
    struct tls_context *context = open_context(false, "orders", true);
    loop_fixture_open_tls(&fixture, NULL, server, true);
    uv_prepare_init(&fixture.loop, &prepare);
    uv_prepare_start(&prepare, note_turn);
    steps.most = 0;
    steps.now = 0; /* of the tests before */
    for (size_t i = 0; i < MANY; i++) {
        clients[i] = connect_client(&fixture, context);
        call(clients[i], "/test.Test/Who", BYTES_LITERAL(""), uv_now(&fixture.loop) + PATIENCE_MS,
             &results[i]);
    }
    run_until(&fixture.loop, all_are_done, results);
    /* What is put off runs before and after the loop waits, and here once more between two looks.
     */
    assert_in_range(steps.most, 1, 3 * LOOP_HANDSHAKE_BUDGET_MS / STEP_MS);
    for (size_t i = 0; i < MANY; i++) {
        assert_outcome(&results[i], RPC_OK, false);
        buffer_free(&results[i].body);
        close_client(&fixture.loop, clients[i]);
    }
    uv_close((uv_handle_t *)&prepare, NULL);
    loop_fixture_close(&fixture);
    tls_context_free(server);
    tls_context_free(context);
}

static int set_up(void **state)
{
    (void)state;
    tls_fixture_open(&files);
    tls_fixture_add(&files, "node", TLS_NODE, 1);
    tls_fixture_add(&files, "orders", TLS_CLIENT, 1);
    tls_fixture_add(&files, "expired", TLS_NODE, 0);
    return 0;
}

static int tear_down(void **state)
{
    (void)state;
    tls_fixture_close(&files);
    return 0;
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(tls_and_plain_come_by_one_port),
        cmocka_unit_test(handlers_learn_who_calls),
        cmocka_unit_test(who_can_not_connect_reads_why),
        cmocka_unit_test(http1_is_spoken_in_tls_however_it_is_cut),
        cmocka_unit_test(garbage_in_tls_ends_the_connection),
        cmocka_unit_test(who_has_gone_costs_no_handshake),
        cmocka_unit_test(handshakes_leave_the_loop_to_others),
    };
    return cmocka_run_group_tests(tests, set_up, tear_down);
}
