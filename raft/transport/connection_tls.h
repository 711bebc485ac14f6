/*
 * connection_tls.h - the TLS layer between a connection's socket and its frames. Both ends present
 * a node certificate (tls/context.h).
 *
 * The dialing side uses TLS if it is configured to. The accepting side detects TLS from the first
 * byte.
 *
 * Anyone who can reach the port can start a handshake, which costs CPU time. The handshake steps of
 * accepted connections are therefore queued. Each event-loop iteration spends only a limited time
 * on them (about LOOP_HANDSHAKE_BUDGET_MS).
 */
#ifndef RAFT_TRANSPORT_CONNECTION_TLS_H
#define RAFT_TRANSPORT_CONNECTION_TLS_H

#include "connection.h"

/* The reason that is reported when a dialed node sends nothing in response to the TLS handshake. */
#define NO_ANSWER_IN_TLS                                                                           \
    "the peer does not respond to TLS; set --tls accept on it before setting --tls dial on this "  \
    "node"

/* Starts TLS on an accepted connection after its first bytes have arrived. Returns false if they
 * are not TLS, or if this node does not accept TLS. */
bool connection_tls_accept(struct connection *connection);
/* Starts the TLS handshake on a dialed connection, after connection_start. The other end's
 * certificate must be valid for `host`. */
void connection_tls_dial(struct connection *connection, const char *host);
void connection_tls_free(struct connection *connection); /* does nothing for plaintext */

/* ---- input ---- */

/* Returns the buffer for the next read. All connections share it, which is safe because libuv
 * delivers each read before it starts another. */
uv_buf_t connection_tls_read_buffer(struct connection *connection);
void connection_tls_receive(struct connection *connection, struct bytes input);
/* Runs queued handshake steps until the queue is empty or LOOP_HANDSHAKE_BUDGET_MS have passed. */
void connection_tls_run_handshakes(struct transport *transport);
/* Returns the time at which connection_tls_run_handshakes is due, or NO_DEADLINE if no handshake is
 * queued. */
uint64_t connection_tls_deadline(const struct transport *transport);
void connection_tls_leave_queue(struct connection *connection); /* does nothing if not queued */

/* ---- output ---- */

/* Returns true if frames can be sent: the handshake is complete, and the connection is not
 * discarding its input. */
bool connection_tls_is_open(const struct connection *connection);
bool connection_tls_has_output(const struct connection *connection);
/* Encrypts `parts` and returns all pending output. The connection owns the result, which is valid
 * until the next call. Must not be called while a write is in progress. */
uv_buf_t connection_tls_encrypt(struct connection *connection, const uv_buf_t *parts, size_t count);

struct tls_session *connection_tls_session(const struct connection *connection);

/* Returns true if the connection was dialed with TLS and has received nothing yet. */
bool connection_tls_is_unanswered(const struct connection *connection);

#endif
