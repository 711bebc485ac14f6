/*
 * context.h - what this end of TLS connections is: its certificate and key, and whom it believes,
 * from files that may change while it serves.
 *
 * TLS 1.2 and 1.3 alone. For HTTP/2 and HTTP/1.1 (ALPN); a server gives tickets then, by which a
 * client that comes back spares both ends most of the handshake. Or between nodes, where each end
 * must show a node's certificate (tls_session_is_node).
 *
 * Ownership: configurations are copied. A context outlives its targets and sessions.
 * Threads: one at a time, as for all that is made of it.
 * Errors: a file that is missing, is none, or does not fit the others, with its name. A context
 * that is there stays as it is then.
 */
#ifndef TLS_CONTEXT_H
#define TLS_CONTEXT_H

#include <stdbool.h>
#include <stdint.h>

#include "base/error.h"

struct tls_context;

struct tls_config {
    bool is_server;
    bool is_between_nodes; /* else for HTTP; all three files are needed */
    /* PEM. A server must have a certificate, and a client may. The certificates that lead from it
     * to its CA, if there are any between, stand behind it in the same file. */
    const char *certificate;
    const char *key;
    /* PEM: the CAs that the other end's certificate must be of. NULL: a client believes those that
     * this system trusts, and a server asks for no certificate. */
    const char *authorities;
    /* PEM, or NULL: further CAs, which do not issue nodes' certificates. If a server has them, only
     * they name clients, and a certificate of `authorities` counts only as a node's. */
    const char *other_authorities;
    /* A server asks, and takes who has none. One that is no good is refused all the same. */
    bool takes_unnamed;
};

struct tls_context *tls_context_open(const struct tls_config *config, struct error *error);
void tls_context_free(struct tls_context *context); /* NULL is fine */

enum tls_news {
    TLS_NO_NEWS,
    TLS_RENEWED, /* new connections have what the files say now */
    TLS_REFUSED, /* the files have changed and are no good: the old ones hold; said once */
};

/* Has one of the files changed? To be called now and then; it looks once a second at most.
 * Connections that are there keep what they began with. A server's files are taken when they have
 * not changed since the last look, for they are written one by one. Of a client's, which may
 * connect once a day, what does not fit together yet is refused, and taken a second later. */
enum tls_news tls_context_look(struct tls_context *context, uint64_t now_ms, struct error *why);

/* Is its own certificate for this name or address? Only where it has one. */
bool tls_context_is_for(const struct tls_context *context, const char *host);
/* Would nodes that believe these CAs, a file in PEM, take its own certificate for a node's? Only
 * where it has one. */
bool tls_context_passes_for_node(const struct tls_context *context, const char *authorities);
/* Returns whether a client with this context would trust the server's certificate, whatever its
 * host and dates. */
bool tls_context_trusts(const struct tls_context *client, const struct tls_context *server);
/* Returns whether its own certificate was made by `holdfast cert node`. It must have one. */
bool tls_context_is_dedicated_node(const struct tls_context *context);

/* In seconds since 1970. */
struct tls_validity {
    int64_t start_s;
    int64_t expiry_s;
};

enum tls_file { TLS_FILE_CERTIFICATE, TLS_FILE_AUTHORITIES, TLS_FILE_OTHER_AUTHORITIES };

/* Of the certificates that are in use from this file, finds the one that expires first. Returns
 * false if the context has no such file. */
bool tls_context_validity(const struct tls_context *context, enum tls_file file,
                          struct tls_validity *validity);

#endif
