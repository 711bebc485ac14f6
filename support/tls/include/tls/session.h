/*
 * session.h - one TLS connection, without the connection: bytes in, bytes out.
 *
 *     socket -> tls_session_receive -> plain bytes
 *     plain bytes -> tls_session_send -> socket
 *
 * Both append what is to be sent, be it an answer to the other end's handshake.
 *
 * Errors: false, and what is wrong in words for people, beginning with the other end: "its
 * certificate expired on ...". What was appended should be sent all the same, for it tells the
 * other end. After that nothing is received or sent any more.
 */
#ifndef TLS_SESSION_H
#define TLS_SESSION_H

#include "base/bytes.h"
#include "tls/context.h"

struct tls_session;

/* A server that a client connects to, again and again: `host`, a name or an address, which its
 * certificate must have, and the ticket that it gave last. */
struct tls_target;
struct tls_target *tls_target_new(struct tls_context *context, const char *host);
void tls_target_free(struct tls_target *target); /* NULL is fine; outlives its sessions */

struct tls_session *tls_session_accept(struct tls_context *context);
/* Begins to speak: to be sent at once. */
struct tls_session *tls_session_connect(struct tls_target *target, struct buffer *out);
void tls_session_free(struct tls_session *session); /* NULL is fine */

/* Takes all of what came. The other end may have said its end, after which nothing comes: sockets
 * tell the same. */
bool tls_session_receive(struct tls_session *session, struct bytes input, struct buffer *plain,
                         struct buffer *out, struct error *error);
/* The handshake is done: there may be something to read, and something may be sent. */
bool tls_session_is_open(const struct tls_session *session);
/* Only when it is open. */
bool tls_session_send(struct tls_session *session, struct bytes plain, struct buffer *out,
                      struct error *error);
/* Nothing more is sent; after a failure there is nothing to say. */
void tls_session_end(struct tls_session *session, struct buffer *out);

/* Whom the other end's certificate names, and a CA has confirmed: "CN=orders,O=Shop" (RFC 4514).
 * NULL: it has shown none, or one of a CA that is for nodes only. Lives as long as the session. */
const char *tls_session_subject(const struct tls_session *session);
/* The other end has shown a certificate that a node could have: one with the extended key usages
 * serverAuth and clientAuth, and with a host. Many CAs issue those to ordinary clients too, so this
 * alone does not make it a node: see tls_session_is_node_at (tls/hosts.h). */
bool tls_session_is_node(const struct tls_session *session);
/* The certificate also has the subject that only `holdfast cert node` and `cluster prepare` give.
 */
bool tls_session_is_dedicated_node(const struct tls_session *session);
/* Writes the hosts of the other end's certificate into an empty buffer, for messages. The other end
 * must have shown a certificate. */
void tls_session_describe_hosts(const struct tls_session *session, struct buffer *out);
/* It came back with a ticket. */
bool tls_session_is_resumed(const struct tls_session *session);

#endif
