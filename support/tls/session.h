/*
 * session.h - what verify.c asks of a session.
 */
#ifndef TLS_SESSION_PRIVATE_H
#define TLS_SESSION_PRIVATE_H

#include "tls/session.h"

/* Where the words of a refused certificate go. */
struct error *session_refusal(struct tls_session *session);
/* Whom a client means to reach; "" at a server. */
const char *session_host(const struct tls_session *session);
/* The other end must have a node's certificate. */
bool session_needs_node(const struct tls_session *session);
/* The file of CAs that hold here, or words for those of the system. */
const char *session_authorities(const struct tls_session *session);

#endif
