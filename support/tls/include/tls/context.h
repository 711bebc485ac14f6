/*
 * context.h - the TLS configuration of a client or server: its certificate, its key and its trusted
 * CAs. They are loaded from files, and can be reloaded while the program runs.
 *
 * Only TLS 1.2 and 1.3 are supported. A context serves one of two purposes:
 * - HTTP/2 and HTTP/1.1, negotiated with ALPN. The server issues session tickets, which let a
 *   returning client skip most of the handshake.
 * - Connections between nodes, where both ends must present a node certificate
 *   (tls_session_is_node).
 *
 * Ownership: the configuration is copied. A context must outlive its targets and sessions.
 *
 * Threads: a context and all of its targets and sessions are used by one thread at a time.
 *
 * Errors: the message names the file that is missing, is invalid or does not match the others. A
 * failed reload leaves the context unchanged.
 */
#ifndef TLS_CONTEXT_H
#define TLS_CONTEXT_H

#include <stdint.h>

#include "base/error.h"

struct tls_context;

struct tls_config {
    bool is_server;
    bool is_between_nodes; /* false for HTTP; true requires a certificate, a key and CAs */
    /* PEM files, required for a server and optional for a client. Any intermediate certificates
     * follow the leaf certificate in the same file. */
    const char *certificate;
    const char *key;
    /* A PEM file with the CAs that may sign the peer's certificate. If it is NULL, a client uses
     * the system's trust store, and a server does not request client certificates. */
    const char *authorities;
    /* An optional PEM file with further CAs, which do not issue node certificates. A server that
     * has this file tells clients from nodes by the signer of their certificate. A certificate
     * signed by other_authorities identifies a client. A certificate signed by `authorities` is
     * accepted only as a node certificate. */
    const char *other_authorities;
    /* Makes client certificates optional on a server. An invalid certificate is still rejected. */
    bool is_client_cert_optional;
};

struct tls_context *tls_context_open(const struct tls_config *config, struct error *error);
void tls_context_free(struct tls_context *context); /* NULL is allowed */

enum tls_reload_result {
    TLS_UNCHANGED,
    TLS_RELOADED, /* reloaded; new connections use the new files */
    TLS_REFUSED,  /* the new files are invalid and not used; reported once per change */
};

/*
 * Reloads the files if they have changed. Call it periodically; it checks at most once per second.
 * Existing connections are not affected.
 *
 * A server waits until two consecutive checks find the same files, because the files are replaced
 * one at a time. A client reloads immediately, because it checks only when it connects, which may
 * be once a day. If the client's certificate and key do not match yet, they are rejected, and a
 * later check loads them.
 *
 * A certificate outside its validity period does not replace a valid one. It is refused once, and
 * is loaded by the first check at which it is valid or the previous one is not. The same applies if
 * a member of its chain is outside that period. Meanwhile, the CA files are not reloaded either.
 */
enum tls_reload_result tls_context_poll(struct tls_context *context, uint64_t now_ms,
                                        struct error *why);

/* Returns true if the context's own certificate is valid for this name or IP address. The context
 * must have a certificate. */
bool tls_context_is_for(const struct tls_context *context, const char *host);
/* Returns true if nodes that trust the CAs in this PEM file would accept the context's own
 * certificate as a node certificate. The context must have a certificate. */
bool tls_context_passes_for_node(const struct tls_context *context, const char *authorities);
/* Returns true if a client with this context would trust the server's certificate, ignoring its
 * hosts and validity period. */
bool tls_context_trusts(const struct tls_context *client, const struct tls_context *server);
/* Returns true if the context's own certificate was made by `holdfast cert node`. The context must
 * have a certificate. */
bool tls_context_is_dedicated_node(const struct tls_context *context);

/* A validity period, in seconds of Unix time. */
struct tls_validity {
    int64_t start_s;
    int64_t expiry_s;
};

enum tls_file { TLS_FILE_CERTIFICATE, TLS_FILE_AUTHORITIES, TLS_FILE_OTHER_AUTHORITIES };

/* Finds the certificate that expires first among those loaded from `file`, and gets its validity
 * period. Returns false if the context has no such file. */
bool tls_context_validity(const struct tls_context *context, enum tls_file file,
                          struct tls_validity *validity);

#endif
