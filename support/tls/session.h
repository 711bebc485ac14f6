/*
 * session.h - what verify.c asks of a session.
 */
#ifndef TLS_SESSION_PRIVATE_H
#define TLS_SESSION_PRIVATE_H

#include <openssl/x509.h>

#include "tls/session.h"

/* Where the words of a refused certificate go. */
struct error *session_refusal(struct tls_session *session);
/* Whom a client means to reach; "" at a server. */
const char *session_host(const struct tls_session *session);
/* The other end must have a node's certificate. */
bool session_needs_node(const struct tls_session *session);
/* The file of CAs that hold here, or words for those of the system. */
const char *session_authorities(const struct tls_session *session);
/* Records what the other end's certificate may be used for, given the CA that it chains to. Returns
 * false if it may be used for nothing. */
bool session_note_issuer(struct tls_session *session, X509 *certificate, const X509 *authority);
/* The second file of CAs; NULL if there is none. */
const char *session_other_authorities(const struct tls_session *session);
/* The other end's certificate; NULL if it showed none. */
X509 *session_certificate(const struct tls_session *session);
/* The host for which that certificate was last found valid (hosts.c); empty at first. */
struct buffer *session_matched_host(struct tls_session *session);

#endif
