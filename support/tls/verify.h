/*
 * verify.h - what is wrong with the other end, in words: its certificate, or what it says.
 */
#ifndef TLS_VERIFY_H
#define TLS_VERIFY_H

#include <openssl/ssl.h>

#include "base/bytes.h"
#include "base/error.h"

struct tls_session;

/* OpenSSL's callback: leaves the words of a refusal with the session. */
int verify_certificate(int is_good, X509_STORE_CTX *store);

/* Why a handshake or a connection failed that verify_certificate has nothing to say about. Empties
 * OpenSSL's queue of errors. */
void describe_failure(struct error *error);

/* For tickets, which OpenSSL takes without another look at whom they are of. NULL: false. */
bool certificate_has_ended(const X509 *certificate);

/* tls_session_is_node; a certificate that a CA has confirmed. */
bool certificate_is_of_node(X509 *certificate);

/* Returns whether it has the subject of the certificates that `holdfast cert node` makes. */
bool certificate_is_dedicated(const X509 *certificate);
/* Writes the names and addresses that the certificate is valid for into an empty buffer. */
void append_certificate_hosts(struct buffer *out, const X509 *certificate);

/* "CN=orders,O=Shop", for the caller to free. */
char *format_subject(const X509 *certificate);

#endif
