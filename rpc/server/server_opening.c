/*
 * server_opening.c - what a client speaks, from its first bytes (base/first_bytes.h); nothing is
 * said before. In TLS they come after the handshake, for which a connection waits until the loop
 * has time (server_tls.c).
 *
 * The happy path: server_opening_take -> opens -> the connection is OPEN. What can fail: a client
 * that speaks something else, or not as this server wants it; it is told so in its own protocol,
 * where that has words.
 */
#include "server_opening.h"

#include <assert.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include "base/first_bytes.h"
#include "http/http1_server_session.h"
#include "http/http2_server_session.h"
#include "server_tls.h"

/* Questions of TCP's own to a client that HTTP/1.1 has no words for. */
#define TCP_QUESTIONS 4

/* For those who speak something else. */
#define SPOKEN_HERE "this port serves gRPC and HTTP"
#define ONLY_TLS    "this port requires TLS; use https or enable TLS in your client"

static bool is_loopback(const struct sockaddr_storage *address)
{
    if (address->ss_family == AF_INET) {
        const struct sockaddr_in *v4 = (const void *)address;
        return ntohl(v4->sin_addr.s_addr) >> 24 == IN_LOOPBACKNET;
    }
    const struct sockaddr_in6 *v6 = (const void *)address;
    return IN6_IS_ADDR_LOOPBACK(&v6->sin6_addr) ||
           (IN6_IS_ADDR_V4MAPPED(&v6->sin6_addr) && v6->sin6_addr.s6_addr[12] == IN_LOOPBACKNET);
}

/* Notes where the client is. */
static void find_origin(const uv_tcp_t *tcp, struct server_session *session)
{
    struct sockaddr_storage address;
    int len = sizeof address;
    if (uv_tcp_getpeername(tcp, (struct sockaddr *)&address, &len) == 0) {
        session->is_near = is_loopback(&address);
        (void)uv_ip_name((const struct sockaddr *)&address, session->origin,
                         sizeof session->origin);
    }
}

/* A client that waits for an answer is asked by TCP whether it is still there, as often and as long
 * as HTTP/2 would ask. */
static void ask_by_tcp(struct server_connection *connection)
{
    uint64_t silence_ms = connection->host->registry->limits.silence_ms;
    int idle_s = (int)(silence_ms / 1000) + 1;
    int pause_s = idle_s / TCP_QUESTIONS + 1;
    int questions = TCP_QUESTIONS;
    unsigned patience_ms = (unsigned)(2 * silence_ms);
    uv_os_fd_t fd;
    int result = uv_fileno((uv_handle_t *)&connection->tcp, &fd);
    assert(result == 0); /* it is open */
    /* These only tune, too. */
    (void)setsockopt(fd, IPPROTO_TCP, TCP_KEEPIDLE, &idle_s, sizeof idle_s);
    (void)setsockopt(fd, IPPROTO_TCP, TCP_KEEPINTVL, &pause_s, sizeof pause_s);
    (void)setsockopt(fd, IPPROTO_TCP, TCP_KEEPCNT, &questions, sizeof questions);
    (void)setsockopt(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &patience_ms, sizeof patience_ms);
}

static void open_session(struct server_connection *connection, bool is_http2)
{
    struct call_registry *registry = connection->host->registry;
    connection->session =
        is_http2 ? http2_server_session_new(registry, server_connection_wake, connection)
                 : http1_server_session_new(registry, server_connection_wake, connection);
    find_origin(&connection->tcp, connection->session);
    connection->session->is_secret = connection->tls != NULL;
    connection->session->subject = server_tls_subject(connection);
    connection->session->tls = server_tls_session(connection);
    connection->state = CONNECTION_OPEN;
    if (!is_http2) {
        ask_by_tcp(connection);
    }
}

/* It is told in its own protocol, and ends. */
static void refuse_plain(struct server_connection *connection, struct bytes input)
{
    first_bytes_refuse(&connection->wire.gathered, input, ONLY_TLS);
    server_connection_complain(connection, "connected without TLS, which is required", "");
    server_connection_linger(connection);
}

static void begin_tls(struct server_connection *connection, struct bytes input)
{
    if (connection->host->tls == NULL) {
        server_connection_complain(connection,
                                   "started a TLS handshake: ", SPOKEN_HERE ", without TLS");
        server_connection_linger(connection); /* it has no words for it that we could say */
        return;
    }
    server_tls_open(connection);
    server_tls_put_off(connection, input);
    buffer_free(&connection->first); /* what comes there next is plain */
}

/* True: the connection is open. */
static bool opens(struct server_connection *connection, struct bytes input)
{
    enum first_bytes spoken = first_bytes_judge(input);
    switch (spoken) {
    case FIRST_BYTES_TOO_FEW:
        return false;
    case FIRST_BYTES_HTTP2:
    case FIRST_BYTES_HTTP1:
        if (connection->host->tls_only && connection->tls == NULL) {
            refuse_plain(connection, input);
            return false;
        }
        open_session(connection, spoken == FIRST_BYTES_HTTP2);
        return true;
    case FIRST_BYTES_TLS:
        if (connection->tls == NULL) {
            begin_tls(connection, input);
            return false;
        }
        break; /* within TLS it is none */
    case FIRST_BYTES_OTHER:
        break;
    }
    server_connection_cut(connection, "is not using HTTP: " SPOKEN_HERE);
    return false;
}

static void take_plain(struct server_connection *connection, struct bytes input)
{
    buffer_append_bytes(&connection->first, input);
    if (opens(connection, buffer_bytes(&connection->first))) {
        server_connection_take(connection, buffer_bytes(&connection->first));
        buffer_free(&connection->first);
    }
}

void server_opening_take(struct server_connection *connection, struct bytes input)
{
    if (connection->tls != NULL) {
        server_tls_put_off(connection, input);
    } else {
        take_plain(connection, input);
    }
}

void server_opening_go_on(struct server_connection *connection)
{
    struct bytes plain;
    if (server_tls_go_on(connection, &plain) && plain.len > 0) {
        take_plain(connection, plain);
    }
}
