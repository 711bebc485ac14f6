/*
 * issue.h - creates a private CA, and issues certificates for nodes, servers and clients. Keys use
 * the curve P-256.
 *
 * Certificates and keys are appended to buffers in PEM format, without a terminating NUL. The
 * caller must keep keys private and wipe them after use. This module does no I/O, apart from
 * reading the clock and random bytes.
 */
#ifndef TLS_ISSUE_H
#define TLS_ISSUE_H

#include <stddef.h>

#include "base/bytes.h"
#include "base/error.h"

struct tls_pair {
    struct buffer certificate;
    struct buffer key;
};

void tls_pair_free(struct tls_pair *pair); /* wipes the key */

enum tls_holder {
    TLS_AUTHORITY, /* a self-signed CA */
    TLS_NODE,      /* both a server and a client of other nodes */
    TLS_SERVER,    /* a server only, which cannot act as a node */
    TLS_CLIENT,    /* a client only */
};

/* The contents of a certificate to issue. */
struct tls_certificate_spec {
    enum tls_holder holder;
    const char *name;         /* common name in UTF-8, up to LIMIT_COMMON_NAME characters */
    const char *const *hosts; /* DNS names and IP addresses of a node or server */
    size_t host_count;
    int days; /* validity period, counted from now */
};

/* Maximum length of a common name in characters, according to X.520. */
#define LIMIT_COMMON_NAME 64

/* Creates a key and a certificate that is signed by `authority`. Stores both in `made`. To create a
 * self-signed CA (TLS_AUTHORITY), pass NULL as `authority`. Fails if a name is invalid, or if
 * `authority` is not a usable CA. */
[[nodiscard]] bool tls_issue(const struct tls_certificate_spec *spec,
                             const struct tls_pair *authority, struct tls_pair *made,
                             struct error *error);

#endif
