/*
 * Two ends of TLS, and nothing between them but buffers: what is said arrives, cut anywhere, and
 * what is wrong with either end is told in words.
 */
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include <cmocka.h>

#include "test_mode.h"
#include "tls/session.h"
#include "tls_fixture.h"

static struct tls_fixture files;

struct end {
    struct tls_session *session;
    struct buffer plain; /* what it has read */
    struct buffer out;
    struct error error;
    bool failed;
};

struct pair {
    struct tls_context *server_context;
    struct tls_context *client_context;
    struct tls_target *target;
    struct end server;
    struct end client;
};

static struct tls_context *open_context(bool is_server, const char *name, const char *authority)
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
    if (authority != NULL) {
        config.authorities = tls_fixture_path(&files, authority);
    }
    struct tls_context *context = tls_context_open(&config, &error);
    if (context == NULL) {
        fail_msg("%s", error.text);
    }
    return context;
}

static void pass(struct end *from, struct end *to, size_t piece_bytes)
{
    for (size_t at = 0; at < from->out.len && !to->failed; at += piece_bytes) {
        size_t left = from->out.len - at;
        to->failed = !tls_session_receive(
            to->session, bytes_of(from->out.data + at, left < piece_bytes ? left : piece_bytes),
            &to->plain, &to->out, &to->error);
    }
    buffer_clear(&from->out);
}

static void talk(struct pair *pair, size_t piece_bytes)
{
    while ((pair->client.out.len > 0 && !pair->server.failed) ||
           (pair->server.out.len > 0 && !pair->client.failed)) {
        pass(&pair->client, &pair->server, piece_bytes);
        pass(&pair->server, &pair->client, piece_bytes);
    }
}

static void connect_ends(struct pair *pair, size_t piece_bytes)
{
    pair->server.session = tls_session_accept(pair->server_context);
    pair->client.session = tls_session_connect(pair->target, &pair->client.out);
    talk(pair, piece_bytes);
}

static void disconnect_ends(struct pair *pair)
{
    struct end *ends[] = {&pair->server, &pair->client};
    for (size_t i = 0; i < 2; i++) {
        tls_session_free(ends[i]->session);
        buffer_free(&ends[i]->plain);
        buffer_free(&ends[i]->out);
        *ends[i] = (struct end){0};
    }
}

static void close_pair(struct pair *pair)
{
    disconnect_ends(pair);
    tls_target_free(pair->target);
    tls_context_free(pair->server_context);
    tls_context_free(pair->client_context);
}

/* `requires` a client's certificate: the file of CAs. */
static struct pair open_pair(const char *server, const char *requires, const char *client,
                             const char *host)
{
    struct pair pair = {
        .server_context = open_context(true, server, requires),
        .client_context = open_context(false, client, "ca.crt"),
    };
    pair.target = tls_target_new(pair.client_context, host);
    return pair;
}

static void say(struct end *end, const void *data, size_t len)
{
    assert_true(tls_session_send(end->session, bytes_of(data, len), &end->out, &end->error));
}

static void what_is_said_arrives_however_it_is_cut(void **state)
{
    (void)state;
    static uint8_t much[100000];
    for (size_t i = 0; i < sizeof much; i++) {
        much[i] = (uint8_t)(i * 7 + i / 251);
    }
    for (size_t piece_bytes = 1; piece_bytes < 100000; piece_bytes = piece_bytes * 7 + 1) {
        struct pair pair = open_pair("node", NULL, NULL, "localhost");
        connect_ends(&pair, piece_bytes);
        assert_true(tls_session_is_open(pair.client.session));
        assert_true(tls_session_is_open(pair.server.session));
        assert_null(tls_session_subject(pair.server.session));
        say(&pair.client, much, sizeof much);
        say(&pair.server, "hello", 5);
        talk(&pair, piece_bytes);
        assert_true(bytes_equal(buffer_bytes(&pair.server.plain), bytes_of(much, sizeof much)));
        assert_true(bytes_equal(buffer_bytes(&pair.client.plain), BYTES_LITERAL("hello")));
        tls_session_end(pair.client.session, &pair.client.out);
        assert_true(pair.client.out.len > 0);
        say(&pair.server, " again", 6); /* its own half is open still */
        talk(&pair, piece_bytes);
        assert_false(pair.server.failed);
        close_pair(&pair);
    }
}

static void who_shows_a_certificate_is_known_by_it(void **state)
{
    (void)state;
    struct pair pair = open_pair("node", "ca.crt", "orders", "127.0.0.1");
    connect_ends(&pair, 4096);
    assert_string_equal(tls_session_subject(pair.server.session), "CN=orders,O=Holdfast");
    assert_string_equal(tls_session_subject(pair.client.session), "CN=node,O=Holdfast");
    close_pair(&pair);
}

static void who_comes_back_has_a_ticket(void **state)
{
    (void)state;
    struct pair pair = open_pair("node", "ca.crt", "orders", "localhost");
    for (int i = 0; i < 3; i++) {
        connect_ends(&pair, 4096);
        assert_int_equal(tls_session_is_resumed(pair.server.session), i > 0);
        assert_string_equal(tls_session_subject(pair.server.session), "CN=orders,O=Holdfast");
        disconnect_ends(&pair);
    }
    close_pair(&pair);
}

static void what_is_wrong_is_said_in_words(void **state)
{
    (void)state;
    static const struct {
        const char *server;
        const char *requires;
        const char *client;
        const char *host;
        const char *client_says;
        const char *server_says;
    } cases[] = {
        {"expired", NULL, NULL, "localhost", "the peer's certificate expired on 20",
         "the peer reports that our certificate has expired"},
        {"stranger", NULL, NULL, "localhost",
         "the peer's certificate is not signed by a CA in /tmp/holdfast-tls-",
         "the peer does not trust the CA of our certificate"},
        {"node", NULL, NULL, "10.1.2.3",
         "the peer's certificate is valid for localhost, 127.0.0.1, not for "
         "10.1.2.3",
         "the peer rejected our certificate"},
        {"node", NULL, NULL, "stock.shop", ", not for stock.shop",
         "the peer rejected our certificate"},
        {"unnamed", NULL, NULL, "localhost", ", not for localhost",
         "the peer rejected our certificate"},
        {"orders", NULL, NULL, "localhost", "nodes need a node certificate",
         "the peer rejected our certificate"},
        {"node", "ca.crt", NULL, "localhost", "the peer requires a valid client certificate",
         "the peer sent no certificate, but one is required"},
        {"node", "ca.crt", "stranger", "localhost",
         "the peer does not trust the CA of our certificate",
         "the peer's certificate is not signed by a CA in"},
        {"node", "ca.crt", "expired", "localhost",
         "the peer reports that our certificate has expired", "the peer's certificate expired on"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct pair pair =
            open_pair(cases[i].server, cases[i].requires, cases[i].client, cases[i].host);
        connect_ends(&pair, 4096);
        assert_true(pair.client.failed && pair.server.failed);
        if (strstr(pair.client.error.text, cases[i].client_says) == NULL ||
            strstr(pair.server.error.text, cases[i].server_says) == NULL) {
            fail_msg("case %zu: client: %s; server: %s", i, pair.client.error.text,
                     pair.server.error.text);
        }
        close_pair(&pair);
    }
}

static void who_speaks_no_tls_is_told_apart(void **state)
{
    (void)state;
    struct pair pair = open_pair("node", NULL, NULL, "localhost");
    pair.client.session = tls_session_connect(pair.target, &pair.client.out);
    assert_false(tls_session_receive(pair.client.session, BYTES_LITERAL("HTTP/1.1 400 Bad"),
                                     &pair.client.plain, &pair.client.out, &pair.client.error));
    assert_string_equal(pair.client.error.text, "the peer is not using TLS");
    close_pair(&pair);
}

/* A client of its own, for ours has no such versions. */
static void versions_before_1_2_are_not_spoken(void **state)
{
    (void)state;
    static const struct {
        int version;
        bool is_spoken;
    } cases[] = {{TLS1_VERSION, false},
                 {TLS1_1_VERSION, false},
                 {TLS1_2_VERSION, true},
                 {TLS1_3_VERSION, true}};
    struct pair pair = open_pair("node", NULL, NULL, "localhost");
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        SSL_CTX *context = SSL_CTX_new(TLS_client_method());
        SSL_CTX_set_security_level(context, 0);
        assert_int_equal(SSL_CTX_set_min_proto_version(context, cases[i].version), 1);
        assert_int_equal(SSL_CTX_set_max_proto_version(context, cases[i].version), 1);
        assert_int_equal(SSL_CTX_set_cipher_list(context, "ALL:@SECLEVEL=0"), 1);
        SSL *client = SSL_new(context);
        SSL_set_bio(client, BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
        SSL_set_connect_state(client);
        struct end *server = &pair.server;
        server->session = tls_session_accept(pair.server_context);
        for (int turn = 0; turn < 4 && !server->failed; turn++) {
            char *data;
            SSL_do_handshake(client);
            long len = BIO_get_mem_data(SSL_get_wbio(client), &data);
            server->failed = !tls_session_receive(server->session, bytes_of(data, (size_t)len),
                                                  &server->plain, &server->out, &server->error);
            BIO_reset(SSL_get_wbio(client));
            BIO_write(SSL_get_rbio(client), server->out.data, (int)server->out.len);
            buffer_clear(&server->out);
        }
        assert_int_equal(tls_session_is_open(server->session), cases[i].is_spoken);
        if (!cases[i].is_spoken) {
            assert_string_equal(server->error.text,
                                "the peer supports neither TLS 1.2 nor TLS 1.3");
        }
        SSL_free(client);
        SSL_CTX_free(context);
        disconnect_ends(&pair);
    }
    close_pair(&pair);
}

/* The certificate NAME once more, changed and signed anew. */
static void alter(const char *name, void (*change)(X509 *certificate))
{
    char file[64];
    snprintf(file, sizeof file, "%s.crt", name);
    FILE *stream = fopen(tls_fixture_path(&files, file), "r+");
    X509 *certificate = PEM_read_X509(stream, NULL, NULL, NULL);
    BIO *key_text = BIO_new_mem_buf(files.authority.key.data, (int)files.authority.key.len);
    EVP_PKEY *key = PEM_read_bio_PrivateKey(key_text, NULL, NULL, NULL);
    assert_true(certificate != NULL && key != NULL);
    change(certificate);
    assert_true(X509_sign(certificate, key, EVP_sha256()) > 0);
    rewind(stream);
    assert_int_equal(ftruncate(fileno(stream), 0), 0);
    assert_int_equal(PEM_write_X509(stream, certificate), 1);
    assert_int_equal(fclose(stream), 0);
    X509_free(certificate);
    EVP_PKEY_free(key);
    BIO_free(key_text);
}

static void end_soon(X509 *certificate)
{
    X509_gmtime_adj(X509_getm_notAfter(certificate), 2);
}

static void forget_use(X509 *certificate)
{
    int at = X509_get_ext_by_NID(certificate, NID_ext_key_usage, -1);
    assert_true(at >= 0);
    X509_EXTENSION_free(X509_delete_ext(certificate, at));
}

static void a_node_is_known_by_its_certificate(void **state)
{
    (void)state;
    static const struct {
        const char *client;
        bool is_node;
    } cases[] = {{"node", true}, {"orders", false}, {"unnamed", false}, {"useless", false}};
    tls_fixture_add(&files, "useless", TLS_NODE, 1);
    alter("useless", forget_use);
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct pair pair = open_pair("node", "ca.crt", cases[i].client, "localhost");
        for (int again = 0; again < 2; again++) { /* and by its ticket */
            connect_ends(&pair, 4096);
            assert_true(tls_session_is_open(pair.server.session));
            assert_int_equal(tls_session_is_node(pair.server.session), cases[i].is_node);
            assert_true(tls_session_is_node(pair.client.session));
            disconnect_ends(&pair);
        }
        close_pair(&pair);
    }
    struct pair pair = open_pair("node", NULL, "node", "localhost");
    connect_ends(&pair, 4096); /* it was not asked for */
    assert_false(tls_session_is_node(pair.server.session));
    close_pair(&pair);
}

/* Else whoever comes often enough would never show it again. */
static void a_ticket_ends_with_the_certificate(void **state)
{
    (void)state;
    static const char *const ends[][2] = {{"node", "brief"}, {"brief", "orders"}};
    for (size_t i = 0; i < 2; i++) {
        tls_fixture_add(&files, "brief", TLS_NODE, 1);
        alter("brief", end_soon);
        struct pair pair = open_pair(ends[i][0], "ca.crt", ends[i][1], "localhost");
        connect_ends(&pair, 4096);
        assert_true(tls_session_is_open(pair.server.session));
        time_t end = time(NULL) + 2;
        while (time(NULL) <= end) {
            usleep(50000);
        }
        disconnect_ends(&pair);
        connect_ends(&pair, 4096);
        assert_true(pair.client.failed && pair.server.failed);
        close_pair(&pair);
    }
}

/* A client of its own, for ours keeps its keys. */
static void new_keys_are_not_made_without_end(void **state)
{
    (void)state;
    struct pair pair = open_pair("node", NULL, NULL, "localhost");
    struct end *server = &pair.server;
    server->session = tls_session_accept(pair.server_context);
    SSL_CTX *context = SSL_CTX_new(TLS_client_method());
    SSL *client = SSL_new(context);
    SSL_set_bio(client, BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
    SSL_set_connect_state(client);
    size_t updates = 0;
    for (; updates < 1000 && !server->failed; updates += tls_session_is_open(server->session)) {
        char *data;
        if (tls_session_is_open(server->session)) {
            assert_int_equal(SSL_key_update(client, SSL_KEY_UPDATE_REQUESTED), 1);
        }
        SSL_do_handshake(client);
        long len = BIO_get_mem_data(SSL_get_wbio(client), &data);
        server->failed = !tls_session_receive(server->session, bytes_of(data, (size_t)len),
                                              &server->plain, &server->out, &server->error);
        BIO_reset(SSL_get_wbio(client));
        BIO_write(SSL_get_rbio(client), server->out.data, (int)server->out.len);
        buffer_clear(&server->out);
    }
    assert_in_range(updates, 5, 50);
    assert_non_null(strstr(server->error.text, "too many TLS key updates"));
    SSL_free(client);
    SSL_CTX_free(context);
    close_pair(&pair);
}

static int set_up(void **state)
{
    (void)state;
    struct tls_fixture other;
    tls_fixture_open(&files);
    tls_fixture_add(&files, "node", TLS_NODE, 1);
    tls_fixture_add(&files, "orders", TLS_CLIENT, 1);
    tls_fixture_add_unnamed(&files, "unnamed", "localhost");
    tls_fixture_add(&files, "expired", TLS_NODE, 0);
    tls_fixture_open(&other);
    struct tls_pair ours = files.authority;
    files.authority = other.authority;
    tls_fixture_add(&files, "stranger", TLS_NODE, 1);
    files.authority = ours;
    tls_fixture_close(&other);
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
        cmocka_unit_test(what_is_said_arrives_however_it_is_cut),
        cmocka_unit_test(who_shows_a_certificate_is_known_by_it),
        cmocka_unit_test(who_comes_back_has_a_ticket),
        cmocka_unit_test(what_is_wrong_is_said_in_words),
        cmocka_unit_test(who_speaks_no_tls_is_told_apart),
        cmocka_unit_test(versions_before_1_2_are_not_spoken),
        cmocka_unit_test(a_node_is_known_by_its_certificate),
        cmocka_unit_test(new_keys_are_not_made_without_end),
    };
    const struct CMUnitTest timing_tests[] = {
        cmocka_unit_test(a_ticket_ends_with_the_certificate),
    };
    return RUN_WITH_TIMING_TESTS(tests, timing_tests, set_up, tear_down);
}
