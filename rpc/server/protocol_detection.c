/*
 * protocol_detection.c - detects a client's protocol from its first bytes (base/first_bytes.h), and
 * creates the session. The server sends nothing until then. With TLS, detection is repeated on the
 * plaintext after the handshake. The handshake may have to wait in a queue (server_tls.c).
 *
 * A client that uses an unsupported protocol, or plaintext when TLS is required, is disconnected.
 * If possible, it first gets an error in its own protocol.
 */
#include "protocol_detection.h"

#include <assert.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include "base/first_bytes.h"
#include "http/http1_server_session.h"
#include "http/http2_server_session.h"
#include "server_tls.h"

/* The number of TCP keepalive probes for an HTTP/1.1 client, which cannot be pinged. */
#define KEEPALIVE_PROBES 4

/* Error messages for clients that use the wrong protocol. */
#define SUPPORTED_PROTOCOLS "this port serves gRPC and HTTP"
#define ONLY_TLS            "this port requires TLS; use https or enable TLS in your client"

/* Returns true for ::1 and for 127.x.x.x. An IPv4-mapped IPv6 address holds the IPv4 address in its
 * bytes 12 to 15. */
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

/* Stores the client's address in the session, and whether it is a loopback address. */
static void store_client_address(const uv_tcp_t *tcp, struct server_session *session)
{
    struct sockaddr_storage address;
    int len = sizeof address;
    if (uv_tcp_getpeername(tcp, (struct sockaddr *)&address, &len) == 0) {
        session->is_local = is_loopback(&address);
        (void)uv_ip_name((const struct sockaddr *)&address, session->origin,
                         sizeof session->origin);
    }
}

/* Configures TCP keepalive to detect a dead client about as fast as HTTP/2 pings would. */
static void set_keepalive(struct server_connection *connection)
{
    uint64_t silence_ms = connection->shared->registry->limits.silence_ms;
    /* Adding 1 keeps both times above 0, which the socket options would reject. */
    int idle_s = (int)(silence_ms / 1000) + 1;
    int interval_s = idle_s / KEEPALIVE_PROBES + 1;
    int probes = KEEPALIVE_PROBES;
    unsigned user_timeout_ms = (unsigned)(2 * silence_ms);
    uv_os_fd_t fd;
    int result = uv_fileno((uv_handle_t *)&connection->tcp, &fd);
    assert(result == 0); /* the socket is open */
    /* These options are only tuning, so errors are ignored. */
    (void)setsockopt(fd, IPPROTO_TCP, TCP_KEEPIDLE, &idle_s, sizeof idle_s);
    (void)setsockopt(fd, IPPROTO_TCP, TCP_KEEPINTVL, &interval_s, sizeof interval_s);
    (void)setsockopt(fd, IPPROTO_TCP, TCP_KEEPCNT, &probes, sizeof probes);
    (void)setsockopt(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &user_timeout_ms, sizeof user_timeout_ms);
}

static void read_times(void *owner, struct socket_times *times)
{
    struct server_connection *connection = owner;
    uv_os_fd_t fd;
    if (uv_fileno((uv_handle_t *)&connection->tcp, &fd) == 0) {
        /* The loop's cached time lags in a long iteration. */
        socket_times_read(fd, uv_hrtime() / 1000000, times);
    }
}

static void open_session(struct server_connection *connection, bool is_http2)
{
    struct call_registry *registry = connection->shared->registry;
    connection->session =
        is_http2 ? http2_server_session_new(registry, server_connection_wake, connection)
                 : http1_server_session_new(registry, server_connection_wake, connection);
    store_client_address(&connection->tcp, connection->session);
    connection->session->read_times = read_times;
    connection->session->uses_tls = connection->tls != NULL;
    connection->session->subject = server_tls_subject(connection);
    connection->session->tls = server_tls_session(connection);
    connection->read_turn.is_http2 = is_http2;
    connection->state = CONNECTION_OPEN;
    if (!is_http2) {
        set_keepalive(connection);
    }
}

/* Tells a plaintext client in its own protocol that TLS is required, and ends the connection. */
static void refuse_plaintext(struct server_connection *connection, struct bytes input)
{
    first_bytes_refuse(&connection->wire.gathered, input, ONLY_TLS);
    server_connection_report_drop(connection, "connected without TLS, which is required", "");
    server_connection_linger(connection);
}

static void begin_tls(struct server_connection *connection, struct bytes input)
{
    if (connection->shared->tls == NULL) {
        server_connection_report_drop(
            connection, "started a TLS handshake: ", SUPPORTED_PROTOCOLS ", without TLS");
        /* The client expects TLS, so it could not read a plaintext error message. */
        server_connection_linger(connection);
        return;
    }
    server_tls_open(connection);
    server_tls_defer(connection, input);
    /* Empty the buffer, which collects the decrypted input from now on. */
    buffer_free(&connection->initial_input);
}

/* Detects the protocol and acts on it. Returns true if the connection is now OPEN. */
static bool detect_protocol(struct server_connection *connection, struct bytes input)
{
    enum first_bytes detected = first_bytes_classify(input);
    switch (detected) {
    case FIRST_BYTES_TOO_FEW:
        return false;
    case FIRST_BYTES_HTTP2:
    case FIRST_BYTES_HTTP1:
        if (connection->shared->tls_only && connection->tls == NULL) {
            refuse_plaintext(connection, input);
            return false;
        }
        open_session(connection, detected == FIRST_BYTES_HTTP2);
        return true;
    case FIRST_BYTES_TLS:
        if (connection->tls == NULL) {
            begin_tls(connection, input);
            return false;
        }
        break; /* TLS inside TLS is not supported */
    case FIRST_BYTES_OTHER:
        break;
    }
    server_connection_close(connection, "is not using HTTP: " SUPPORTED_PROTOCOLS);
    return false;
}

static void receive_plaintext(struct server_connection *connection, struct bytes input)
{
    buffer_append_bytes(&connection->initial_input, input);
    if (detect_protocol(connection, buffer_bytes(&connection->initial_input))) {
        server_connection_feed(connection, buffer_bytes(&connection->initial_input));
        buffer_free(&connection->initial_input);
    }
}

void protocol_detection_receive(struct server_connection *connection, struct bytes input)
{
    if (connection->tls != NULL) {
        server_tls_defer(connection, input);
    } else {
        receive_plaintext(connection, input);
    }
}

void protocol_detection_resume(struct server_connection *connection)
{
    struct bytes plain;
    if (server_tls_resume(connection, &plain) && plain.len > 0) {
        receive_plaintext(connection, plain);
    }
}
