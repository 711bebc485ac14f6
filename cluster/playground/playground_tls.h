/*
 * playground_tls.h - the certificates of a playground with --tls. DIR/certs holds a CA, one
 * certificate shared by all nodes, and one for the gateway. `holdfast cert client` can add client
 * certificates there.
 */
#ifndef CLUSTER_PLAYGROUND_TLS_H
#define CLUSTER_PLAYGROUND_TLS_H

#include <limits.h>

#include "base/bytes.h"
#include "base/error.h"

/* The file that shows that a playground has TLS, relative to its directory. */
#define PLAYGROUND_NODE_CERTIFICATE "certs/node.crt"

/* Creates the CA and the node certificate if they are missing, and appends a node's TLS options to
 * `options`. Stores the path of the CA certificate, which clients need, in `authority`. */
[[nodiscard]] bool playground_tls_prepare(const char *directory, char authority[PATH_MAX],
                                          struct buffer *options, struct error *error);
/* Creates the gateway's certificate if it is missing, and appends the gateway's TLS options. The
 * gateway also accepts plaintext clients. Call this after playground_tls_prepare. */
[[nodiscard]] bool playground_tls_append_gateway(const char *directory, struct buffer *options,
                                                 struct error *error);

#endif
