/*
 * server_tls.h - the TLS layer between a server connection's socket and its HTTP session.
 *
 * A handshake costs about a hundred times as much as a call, and after a failover all clients
 * reconnect at once. Handshake steps are therefore queued, and get LOOP_HANDSHAKE_BUDGET_MS per
 * loop iteration. This keeps them from delaying other traffic, especially between nodes.
 */
#ifndef RPC_SERVER_TLS_H
#define RPC_SERVER_TLS_H

#include "server_connection_state.h"

/* Starts a TLS session for the connection. */
void server_tls_open(struct server_connection *connection);
void server_tls_free(struct server_connection *connection); /* no-op without TLS */

/* ---- in state NEW ---- */

/* Queues handshake input, and stops reading until server_tls_resume has processed it. */
void server_tls_defer(struct server_connection *connection, struct bytes input);
/* Processes the queued input, or requeues the connection if the time budget is used up. Returns
 * true with the decrypted input, which may be empty, in `plain`. Returns false if the connection
 * was requeued or has ended. */
bool server_tls_resume(struct server_connection *connection, struct bytes *plain);
/* Returns whether the handshake still waits for the server's first step. The client must not be
 * timed out for that delay. */
bool server_tls_is_waiting(const struct server_connection *connection);
/* Writes pending handshake output. */
void server_tls_write(struct server_connection *connection);

/* ---- in state OPEN ---- */

/* Replaces `input` with its plaintext. Returns false if there is none, or the connection has
 * ended. */
bool server_tls_read(struct server_connection *connection, struct bytes *input);
/* Like server_session_gather, but encrypts the output into the connection's write buffer. */
[[nodiscard]] bool server_tls_gather(struct server_connection *connection, struct error *error);
/* Appends the TLS close alert to the write buffer. */
void server_tls_end(struct server_connection *connection);

/* Returns the subject of the client's certificate, or NULL without a certificate or without TLS. */
const char *server_tls_subject(const struct server_connection *connection);
/* Returns the TLS session, or NULL without TLS. */
struct tls_session *server_tls_session(const struct server_connection *connection);

#endif
