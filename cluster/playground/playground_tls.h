/*
 * playground_tls.h - the certificates of a playground whose nodes speak TLS: a CA, a certificate
 * for all nodes and the gateway's, in DIR/certs, where `holdfast cert client` makes more.
 */
#ifndef CLUSTER_PLAYGROUND_TLS_H
#define CLUSTER_PLAYGROUND_TLS_H

#include <limits.h>

#include "base/bytes.h"
#include "base/error.h"

/* Makes what is not there yet. `authority` is the path of the CA's certificate, which clients need;
 * `options` gets those of a node. */
bool playground_tls_prepare(const char *directory, char authority[PATH_MAX], struct buffer *options,
                            struct error *error);
/* After that: makes the gateway's certificate if need be, and appends its options. Its own callers
 * may speak plain, too. */
bool playground_tls_append_gateway(const char *directory, struct buffer *options,
                                   struct error *error);

#endif
