/* verify.h - checks a peer's certificate, and turns TLS failures into readable messages. */
#ifndef TLS_VERIFY_H
#define TLS_VERIFY_H

#include <openssl/ssl.h>

#include "base/bytes.h"
#include "base/error.h"

struct tls_session;

/* OpenSSL's verification callback. It stores the reason for a rejection in the session. */
int verify_certificate(int preverify_ok, X509_STORE_CTX *store);

/* Describes a handshake or connection failure that verify_certificate did not cause. Clears
 * OpenSSL's error queue. */
void describe_failure(struct error *error);

/* Returns whether the certificate has expired. NULL counts as not expired. This check is needed for
 * session tickets, which OpenSSL accepts without rechecking the certificate. */
bool certificate_has_expired(const X509 *certificate);

/* Returns true if the certificate has the form of a node certificate (see tls_session_is_node). It
 * does not verify the signature. */
bool certificate_is_of_node(X509 *certificate);

/* Returns true if the certificate was issued specifically for a node. Such a certificate is
 * recognized by the subject that `holdfast cert node` gives it. */
bool certificate_is_dedicated(const X509 *certificate);
/* Writes the names and addresses that the certificate is valid for into an empty buffer. */
void append_certificate_hosts(struct buffer *out, const X509 *certificate);

/* Returns the subject, such as "CN=orders,O=Shop". The caller frees it. */
char *format_subject(const X509 *certificate);

#endif
