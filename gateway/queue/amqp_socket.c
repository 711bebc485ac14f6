/* amqp_socket.c - connects to RabbitMQ and, with TLS, verifies the broker's certificate. */
#include "amqp_socket.h"

#include <assert.h>
#include <openssl/ssl.h>

#include "base/limits.h"

/* Makes OpenSSL check the certificate against `host`. librabbitmq's own check supports host names
 * but not IP addresses. */
static void expect_host(amqp_socket_t *socket, const char *host)
{
    X509_VERIFY_PARAM *expected = SSL_CTX_get0_param(amqp_ssl_socket_get_context(socket));
    amqp_ssl_socket_set_verify_hostname(socket, 0);
    int result = X509_VERIFY_PARAM_set1_ip_asc(expected, host);
    if (result != 1) {
        result = X509_VERIFY_PARAM_set1_host(expected, host, 0);
    }
    assert(result == 1); /* fails only if out of memory */
}

static amqp_socket_t *new_tls_socket(amqp_connection_state_t connection,
                                     const struct broker_address *address, struct error *error)
{
    const struct broker_tls *tls = &address->tls;
    amqp_socket_t *socket = amqp_ssl_socket_new(connection);
    assert(socket != NULL); /* fails only if out of memory */
    amqp_ssl_socket_set_ssl_versions(socket, AMQP_TLSv1_2, AMQP_TLSvLATEST);
    expect_host(socket, address->host);
    bool has_authorities =
        tls->authorities != NULL
            ? amqp_ssl_socket_set_cacert(socket, tls->authorities) == AMQP_STATUS_OK
            : SSL_CTX_set_default_verify_paths(amqp_ssl_socket_get_context(socket)) == 1;
    if (!has_authorities) {
        error_set(error, "%s: no CA certificate in PEM format found",
                  tls->authorities != NULL ? tls->authorities : "the system trust store");
        return NULL;
    }
    if (tls->certificate != NULL &&
        amqp_ssl_socket_set_key(socket, tls->certificate, tls->key) != AMQP_STATUS_OK) {
        error_set(error,
                  "cannot load certificate %s with key %s. Both must be in PEM format and match",
                  tls->certificate, tls->key);
        return NULL;
    }
    return socket;
}

static amqp_socket_t *new_plain_socket(amqp_connection_state_t connection)
{
    amqp_socket_t *socket = amqp_tcp_socket_new(connection);
    assert(socket != NULL); /* fails only if out of memory */
    return socket;
}

bool amqp_socket_connect(amqp_connection_state_t connection, const struct broker_address *address,
                         struct error *error)
{
    const struct timeval timeout = {BROKER_TIMEOUT_MS / 1000, 0};
    amqp_socket_t *socket = address->has_tls ? new_tls_socket(connection, address, error)
                                             : new_plain_socket(connection);
    if (socket == NULL) {
        return false;
    }
    int status = amqp_socket_open_noblock(socket, address->host, address->port, &timeout);
    switch (status) {
    case AMQP_STATUS_OK:
        return true;
    case AMQP_STATUS_SSL_PEER_VERIFY_FAILED:
    case AMQP_STATUS_SSL_CONNECTION_FAILED:
        return error_set(
            error,
            "TLS handshake failed. Check that the port uses TLS, and that the broker's certificate "
            "has not expired, is valid for %s and is signed by a CA in %s (--broker-ca)",
            address->host,
            address->tls.authorities != NULL ? address->tls.authorities : "the system trust store");
    default:
        return error_set(error, "cannot connect: %s", amqp_error_string2(status));
    }
}
