/*
 * certificates.h - who this node is in TLS, to its clients and to other nodes, from files that may
 * change while it runs.
 */
#ifndef NODE_CERTIFICATES_H
#define NODE_CERTIFICATES_H

#include "base/address.h"
#include "base/metrics_text.h"
#include "options.h"
#include "raft/transport.h"
#include "tls/context.h"

struct certificates {
    struct tls_context *server; /* for clients; NULL: they speak plain */
    struct tls_context *client; /* to pass clients' calls on to other nodes; NULL: in plain */
    struct transport_tls peers; /* at the port for other nodes */
    char client_host[LIMIT_HOST_BYTES + 1]; /* under which clients reach this node, */
    char peer_host[LIMIT_HOST_BYTES + 1];   /* and other nodes; empty: not known yet */
    int64_t warned_day;                     /* of the certificate's end; 0: not yet */
    int64_t server_warned_day;              /* the same for the client port */
    bool has_server_cert;                   /* the client port has a certificate of its own, */
    bool has_client_ca;                     /* and its clients a CA of their own */
};

/* False: a file is missing, or is none, or does not fit the others. */
bool certificates_open(struct certificates *certificates, const struct node_options *options,
                       struct error *error);
/* Other nodes reach this one there. */
void certificates_note_peer_address(struct certificates *certificates, const char *address);
/* To be called now and then: takes files that have changed, and tells the operator of them, and of
 * a certificate that ends soon. */
void certificates_look(struct certificates *certificates, uint64_t now_ms);
/* Writes the metrics of their validity. */
void certificates_tell(const struct certificates *certificates, struct metrics_text *text);
/* When no connection is left. */
void certificates_close(struct certificates *certificates);

#endif
