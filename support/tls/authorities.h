/*
 * authorities.h - the certificates in a file of CAs.
 */
#ifndef TLS_AUTHORITIES_H
#define TLS_AUTHORITIES_H

#include <openssl/ssl.h>
#include <stdbool.h>

#include "base/error.h"

/* Makes `ssl` trust the CAs in a PEM file, be they roots or intermediates. A server also names them
 * to its clients. Returns their certificates, or NULL and the reason. */
STACK_OF(X509) *
    authorities_load(SSL_CTX *ssl, bool is_server, const char *path, struct error *error);
void authorities_free(STACK_OF(X509) * authorities); /* NULL is fine */
bool authorities_contain(const STACK_OF(X509) * authorities, const X509 *certificate);

#endif
