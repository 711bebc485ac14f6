/*
 * session.h - one TLS connection. It works on buffers, and the caller does the socket I/O.
 *
 *     socket -> tls_session_receive -> plaintext
 *     plaintext -> tls_session_send -> socket
 *
 * Both functions append bytes for the socket to `out`. Receiving can produce output too, such as
 * handshake messages.
 *
 * Errors: a function returns false with a message such as "the peer's certificate expired on ...".
 * The caller should still send `out`, which may hold an alert for the peer. The session must not be
 * used to send or receive after that.
 */
#ifndef TLS_SESSION_H
#define TLS_SESSION_H

#include "base/bytes.h"
#include "tls/context.h"

struct tls_session;

/* A server that a client connects to repeatedly. The target holds the host name or IP address that
 * the server's certificate must match, and the latest session ticket. */
struct tls_target;
struct tls_target *tls_target_new(struct tls_context *context, const char *host);
void tls_target_free(struct tls_target *target); /* accepts NULL; free its sessions first */

struct tls_session *tls_session_accept(struct tls_context *context);
/* Starts a client handshake. The caller must send `out` immediately. */
struct tls_session *tls_session_connect(struct tls_target *target, struct buffer *out);
void tls_session_free(struct tls_session *session); /* NULL is allowed */

/* Consumes all of `input`, and appends any decrypted data to `plain`. A close_notify from the peer
 * is not reported, because the caller will see the socket close. */
[[nodiscard]] bool tls_session_receive(struct tls_session *session, struct bytes input,
                                       struct buffer *plain, struct buffer *out,
                                       struct error *error);
/* Returns true once the handshake is complete, so that data can be sent and received. */
bool tls_session_is_open(const struct tls_session *session);
/* Encrypts `plain` and appends it to `out`. The session must be open. */
[[nodiscard]] bool tls_session_send(struct tls_session *session, struct bytes plain,
                                    struct buffer *out, struct error *error);
/* Appends a close_notify alert, after which nothing more may be sent. Appends nothing if the
 * session has failed or is not open. */
void tls_session_end(struct tls_session *session, struct buffer *out);

/* Returns the subject of the peer's verified certificate, such as "CN=orders,O=Shop" (RFC 4514).
 * Returns NULL if the peer presented no certificate, or one from a CA that is trusted only for
 * nodes. The string is valid for the lifetime of the session. */
const char *tls_session_subject(const struct tls_session *session);
/* Returns true if the peer's certificate has the form of a node certificate: it has the extended
 * key usages serverAuth and clientAuth, and names a host. Many CAs issue such certificates to
 * ordinary clients too, so this alone does not prove that the peer is a node. See
 * tls_session_is_node_at (tls/hosts.h). */
bool tls_session_is_node(const struct tls_session *session);
/* Returns true if the peer has a node certificate whose subject is "CN=node,O=Holdfast". Only
 * `holdfast cert node` and `cluster prepare` issue certificates with that subject. */
bool tls_session_is_dedicated_node(const struct tls_session *session);
/* Writes the hosts in the peer's certificate into an empty buffer, for use in messages. The peer
 * must have presented a certificate. */
void tls_session_describe_hosts(const struct tls_session *session, struct buffer *out);
/* Returns true if the session was resumed from a ticket. */
bool tls_session_is_resumed(const struct tls_session *session);

#endif
