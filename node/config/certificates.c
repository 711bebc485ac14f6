/*
 * certificates.c - opens and reloads the node's TLS contexts. An invalid file prevents the node
 * from starting. If a file becomes invalid later, the previous contents stay in effect.
 */
#include "certificates.h"

#include <stdio.h>

#include "daemon/server_certificate.h"

/* Warns if the client port's certificate is not valid for the advertised host name. */
static void warn_if_client_host_uncovered(const struct certificates *certificates)
{
    certificate_warn_wrong_host(certificates->server, certificates->client_host,
                                "clients and nodes", "--advertise-client");
}

static void warn_if_peer_host_uncovered(const struct certificates *certificates)
{
    const char *host = certificates->peer_host;
    /* If both ports use the same certificate and host, warn_if_client_host_uncovered has already
     * made this check. */
    bool is_already_checked =
        !certificates->has_server_cert && strcmp(host, certificates->client_host) == 0;
    if (host[0] != '\0' && !is_already_checked) {
        certificate_warn_wrong_host(certificates->peers.accept, host, "other nodes",
                                    "--advertise-peer");
    }
}

static bool open_context(struct tls_context **context, const struct tls_config *config,
                         struct error *error)
{
    *context = tls_context_open(config, error);
    return *context != NULL;
}

static bool open_peer_port(struct transport_tls *peers, const struct node_options *options,
                           struct error *error)
{
    struct tls_config config = {
        .is_server = true,
        .is_between_nodes = true,
        .certificate = options->node_cert,
        .key = options->node_key,
        .authorities = options->tls_ca,
        /* Certificates from the client CA are refused on this port, even if that CA was issued by
         * --tls-ca. */
        .other_authorities = options->client_ca,
    };
    peers->is_required = options->tls == TLS_STEP_REQUIRE;
    if (!open_context(&peers->accept, &config, error)) {
        return false;
    }
    /* Reuse the configuration for outgoing connections, which use TLS with --tls=dial or
     * --tls=require. */
    config.is_server = false;
    config.other_authorities = NULL;
    return options->tls < TLS_STEP_DIAL || open_context(&peers->dial, &config, error);
}

static bool open_client_port(struct certificates *certificates, const struct node_options *options,
                             struct error *error)
{
    /* With access control on, a certificate can identify the caller, so the server requests one
     * even if it is optional. */
    bool requests_client_cert = options->needs_client_certs || options->access;
    certificates->has_server_cert = options->server_cert != NULL;
    const struct tls_config config = {
        .is_server = true,
        .certificate = certificates->has_server_cert ? options->server_cert : options->node_cert,
        .key = certificates->has_server_cert ? options->server_key : options->node_key,
        .authorities = requests_client_cert ? options->tls_ca : NULL,
        .other_authorities = requests_client_cert ? options->client_ca : NULL,
        .is_client_cert_optional =
            !options->needs_client_certs, /* clients may use a token instead */
    };
    return open_context(&certificates->server, &config, error);
}

/* Opens the TLS context with which a follower forwards calls to the leader's client port. Any node
 * may become the leader, so this also checks that the context trusts this node's own server
 * certificate. */
static bool open_forwarding(struct certificates *certificates, const struct node_options *options,
                            struct error *error)
{
    const struct tls_config config = {
        .certificate = options->node_cert,
        .key = options->node_key,
        .authorities = options->tls_ca,
        .other_authorities = options->server_ca,
    };
    if (options->tls < TLS_STEP_DIAL) {
        return true;
    }
    return open_context(&certificates->client, &config, error) &&
           (!certificates->has_server_cert ||
            tls_context_trusts(certificates->client, certificates->server) ||
            error_set(error,
                      "%s is not issued by a CA in --tls-ca or --server-ca, so other nodes could "
                      "not forward calls to this one: set --server-ca on every node",
                      options->server_cert));
}

bool certificates_open(struct certificates *certificates, const struct node_options *options,
                       struct error *error)
{
    *certificates = (struct certificates){0};
    if (options->tls == TLS_STEP_OFF) {
        return true;
    }
    if (!open_peer_port(&certificates->peers, options, error) ||
        !open_client_port(certificates, options, error) ||
        !open_forwarding(certificates, options, error)) {
        return error_wrap(error, "TLS");
    }
    certificates->has_client_ca = options->client_ca != NULL;
    certificate_warn_key_readable(options->node_key);
    if (certificates->has_server_cert) {
        certificate_warn_key_readable(options->server_key);
    }
    struct address address;
    if (!address_parse(options->advertise_client, ADDRESS_TO_LISTEN, &address, error)) {
        return false;
    }
    snprintf(certificates->client_host, sizeof certificates->client_host, "%s", address.host);
    warn_if_client_host_uncovered(certificates);
    return true;
}

void certificates_set_peer_address(struct certificates *certificates, const char *text)
{
    struct address address;
    struct error ignored; /* the code that uses the address reports the error */
    if (certificates->server != NULL &&
        address_parse(text, ADDRESS_TO_CONNECT, &address, &ignored)) {
        snprintf(certificates->peer_host, sizeof certificates->peer_host, "%s", address.host);
        warn_if_peer_host_uncovered(certificates);
    }
}

void certificates_poll(struct certificates *certificates, uint64_t now_ms)
{
    struct error ignored;
    if (certificates->server == NULL) {
        return;
    }
    bool is_renewed =
        certificate_poll(certificates->peers.accept, now_ms, &certificates->warned_day);
    if (certificates->has_server_cert || certificates->has_client_ca) {
        is_renewed |=
            certificate_poll(certificates->server, now_ms, &certificates->server_warned_day);
    } else {
        /* Both ports use the same files, so any change has already been logged above. */
        (void)tls_context_poll(certificates->server, now_ms, &ignored);
    }
    if (is_renewed) {
        warn_if_client_host_uncovered(certificates);
        warn_if_peer_host_uncovered(certificates);
    }
}

void certificates_write_metrics(const struct certificates *certificates, struct metrics_text *text)
{
    /* The metrics report when each file expires. --server-ca is omitted, because it may be a system
     * bundle that contains unused, expired CAs. */
    const struct certificate_file files[] = {
        {"node-cert", certificates->peers.accept, TLS_FILE_CERTIFICATE},
        {"tls-ca", certificates->peers.accept, TLS_FILE_AUTHORITIES},
        {"server-cert", certificates->has_server_cert ? certificates->server : NULL,
         TLS_FILE_CERTIFICATE},
        {"client-ca", certificates->server, TLS_FILE_OTHER_AUTHORITIES},
    };
    certificate_write_metrics(files, sizeof files / sizeof files[0], text);
}

void certificates_close(struct certificates *certificates)
{
    tls_context_free(certificates->server);
    tls_context_free(certificates->client);
    tls_context_free(certificates->peers.accept);
    tls_context_free(certificates->peers.dial);
    *certificates = (struct certificates){0};
}
