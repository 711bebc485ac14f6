/*
 * certificates.c - see the header. What can fail: the files, at the start, when the node does not
 * begin to serve, and later, when the old ones hold on.
 */
#include "certificates.h"

#include <stdio.h>

#include "daemon/server_certificate.h"

static void doubt_client_host(const struct certificates *certificates)
{
    certificate_doubt_host(certificates->server, certificates->client_host, "clients and nodes",
                           "--advertise-client");
}

static void doubt_peer_host(const struct certificates *certificates)
{
    const char *host = certificates->peer_host;
    if (host[0] != '\0' && strcmp(host, certificates->client_host) != 0) {
        certificate_doubt_host(certificates->server, host, "other nodes", "--advertise-peer");
    }
}

static bool open_contexts(struct certificates *certificates, const struct node_options *options,
                          struct error *error)
{
    const bool dials = options->tls >= TLS_STEP_DIAL;
    struct transport_tls *peers = &certificates->peers;
    const struct {
        struct tls_context **context;
        bool is_wanted;
        bool is_server;
        bool is_between_nodes;
        bool asks; /* for the other end's certificate */
    } contexts[] = {
        {&certificates->server, true, true, false, options->needs_client_certs || options->access},
        {&certificates->client, dials, false, false, true},
        {&peers->accept, true, true, true, true},
        {&peers->dial, dials, false, true, true},
    };
    for (size_t i = 0; i < sizeof contexts / sizeof *contexts; i++) {
        const struct tls_config config = {
            .is_server = contexts[i].is_server,
            .is_between_nodes = contexts[i].is_between_nodes,
            .certificate = options->node_cert,
            .key = options->node_key,
            .authorities = contexts[i].asks ? options->tls_ca : NULL,
            /* Clients may say by a token who they are. */
            .takes_unnamed =
                contexts[i].context == &certificates->server && !options->needs_client_certs,
        };
        if (contexts[i].is_wanted) {
            *contexts[i].context = tls_context_open(&config, error);
        }
        if (contexts[i].is_wanted && *contexts[i].context == NULL) {
            return false;
        }
    }
    peers->is_required = options->tls == TLS_STEP_REQUIRE;
    return true;
}

bool certificates_open(struct certificates *certificates, const struct node_options *options,
                       struct error *error)
{
    *certificates = (struct certificates){0};
    if (options->tls == TLS_STEP_OFF) {
        return true;
    }
    if (!open_contexts(certificates, options, error)) {
        return error_wrap(error, "TLS");
    }
    certificate_doubt_key(options->node_key);
    struct address address;
    if (!address_parse(options->advertise_client, ADDRESS_TO_LISTEN, &address, error)) {
        return false;
    }
    snprintf(certificates->client_host, sizeof certificates->client_host, "%s", address.host);
    doubt_client_host(certificates);
    return true;
}

void certificates_note_peer_address(struct certificates *certificates, const char *text)
{
    struct address address;
    struct error ignored; /* who uses the address tells what is wrong with it */
    if (certificates->server != NULL &&
        address_parse(text, ADDRESS_TO_CONNECT, &address, &ignored)) {
        snprintf(certificates->peer_host, sizeof certificates->peer_host, "%s", address.host);
        doubt_peer_host(certificates);
    }
}

void certificates_look(struct certificates *certificates, uint64_t now_ms)
{
    struct error ignored;
    if (certificates->server == NULL) {
        return;
    }
    /* Both ports read the same files; what becomes of them is told once, by that which needs all.
     */
    (void)tls_context_look(certificates->server, now_ms, &ignored);
    if (certificate_look(certificates->peers.accept, now_ms, &certificates->warned_day)) {
        doubt_client_host(certificates);
        doubt_peer_host(certificates);
    }
}

void certificates_close(struct certificates *certificates)
{
    tls_context_free(certificates->server);
    tls_context_free(certificates->client);
    tls_context_free(certificates->peers.accept);
    tls_context_free(certificates->peers.dial);
    *certificates = (struct certificates){0};
}
