/*
 * certificates.h - the node's TLS contexts for clients and for other nodes. Their certificate files
 * are reloaded when they change.
 */
#ifndef NODE_CERTIFICATES_H
#define NODE_CERTIFICATES_H

#include "base/address.h"
#include "base/metrics_text.h"
#include "options.h"
#include "raft/transport.h"
#include "tls/context.h"

struct certificates {
    struct tls_context *server; /* for the client port; NULL if TLS is off */
    struct tls_context *client; /* for forwarding calls; NULL if they are sent in plaintext */
    struct transport_tls peers; /* for the peer port */
    char client_host[LIMIT_HOST_BYTES + 1]; /* the host advertised to clients */
    char peer_host[LIMIT_HOST_BYTES + 1];   /* the host advertised to peers; empty until known */
    int64_t warned_day;                     /* day of the last expiry warning; 0 if none */
    int64_t server_warned_day;              /* the same, for the client port's certificate */
    bool has_server_cert;                   /* --server-cert is set */
    bool has_client_ca;                     /* --client-ca is set */
};

/* Returns false and sets `error` if a file is missing, is invalid, or does not match the others. */
[[nodiscard]] bool certificates_open(struct certificates *certificates,
                                     const struct node_options *options, struct error *error);
/* Records the address at which other nodes reach this one, and warns if the certificate does not
 * cover its host. */
void certificates_set_peer_address(struct certificates *certificates, const char *address);
/* Reloads changed files, logs each reload, and warns about a certificate that expires soon. Call it
 * periodically. */
void certificates_poll(struct certificates *certificates, uint64_t now_ms);
/* Writes the metrics for the certificates' expiry times. */
void certificates_write_metrics(const struct certificates *certificates, struct metrics_text *text);
/* Frees the contexts. All connections must already be closed. */
void certificates_close(struct certificates *certificates);

#endif
