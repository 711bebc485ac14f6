/* session.h - internal accessors of a TLS session, for verify.c and hosts.c. */
#ifndef TLS_SESSION_PRIVATE_H
#define TLS_SESSION_PRIVATE_H

#include <openssl/x509.h>

#include "tls/session.h"

/* Returns the error that holds the reason for rejecting the peer's certificate. */
struct error *session_refusal(struct tls_session *session);
/* Returns the host that a client is connecting to, or "" on a server. */
const char *session_host(const struct tls_session *session);
/* Returns true if the peer must present a node certificate. */
bool session_needs_node(const struct tls_session *session);
/* Returns a name for the trusted CAs, for use in messages: the path of the CA file, or "the system
 * trust store". */
const char *session_authorities(const struct tls_session *session);
/* Records whether the peer's certificate may identify a client, a node or both. That depends on
 * `authority`, the CA that the certificate chains to. Returns false if the certificate has no
 * permitted use. */
bool session_record_certificate_uses(struct tls_session *session, X509 *certificate,
                                     const X509 *authority);
/* Returns the path of the optional second CA file, or NULL. The CAs in that file do not issue node
 * certificates. */
const char *session_other_authorities(const struct tls_session *session);
/* Returns the peer's certificate, or NULL if it presented none. */
X509 *session_certificate(const struct tls_session *session);
/* Returns the buffer that caches the last host that matched the peer's certificate (hosts.c). It is
 * initially empty. */
struct buffer *session_matched_host(struct tls_session *session);

#endif
