/* authorities.h - loads trusted CA certificates from a file. */
#ifndef TLS_AUTHORITIES_H
#define TLS_AUTHORITIES_H

#include <openssl/ssl.h>

#include "base/error.h"

/* Makes `ssl` trust the CAs in a PEM file, whether they are roots or intermediates. A server also
 * sends their names to its clients. Returns the certificates, or NULL with an error. */
STACK_OF(X509) *
    authorities_load(SSL_CTX *ssl, bool is_server, const char *path, struct error *error);
void authorities_free(STACK_OF(X509) * authorities); /* NULL is allowed */
bool authorities_contain(const STACK_OF(X509) * authorities, const X509 *certificate);

#endif
