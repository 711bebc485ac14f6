/*
 * connection_tls.h - a connection's TLS: between its socket and its frames. Both ends show a node's
 * certificate (tls/context.h).
 *
 * Who dials begins, if it is told to; who accepts follows the first byte. What an accepted
 * connection says in its handshake waits for its part of the loop's time, TURN_HANDSHAKE_MS between
 * two looks at the network: whoever reaches this port can make us compute.
 */
#ifndef RAFT_TRANSPORT_CONNECTION_TLS_H
#define RAFT_TRANSPORT_CONNECTION_TLS_H

#include "connection.h"

/* Why a node that was dialled is not there for us. */
#define NO_ANSWER_IN_TLS                                                                           \
    "the peer does not respond to TLS; set --tls accept on it before setting --tls dial on this "  \
    "node"

/* The first bytes have been received. False: they are not TLS, or it is not spoken here. */
bool connection_tls_accept(struct connection *connection);
/* Begins, after connection_start. The other end's certificate must be for this host. */
void connection_tls_dial(struct connection *connection, const char *host);
void connection_tls_free(struct connection *connection); /* also a plain one */

/* ---- in ---- */

/* Where the next read goes; libuv hands it back before it reads again. */
uv_buf_t connection_tls_room(struct connection *connection);
void connection_tls_receive(struct connection *connection, struct bytes input);
/* Goes on with the handshakes that wait, as long as there is time. */
void connection_tls_take_turn(struct transport *transport);
/* When the next turn is due; NO_DEADLINE: none waits. */
uint64_t connection_tls_deadline(const struct transport *transport);
void connection_tls_leave_queue(struct connection *connection); /* whether it waits or not */

/* ---- out ---- */

bool connection_tls_is_open(const struct connection *connection);
bool connection_tls_has_to_write(const struct connection *connection);
/* All that is to be written now, the parts included. The connection's, until it seals again; not
 * while it is being written. */
uv_buf_t connection_tls_seal(struct connection *connection, const uv_buf_t *parts, size_t count);

struct tls_session *connection_tls_session(const struct connection *connection);

/* It was dialled in TLS, and has not said a word. Plain: no. */
bool connection_tls_is_ignored(const struct connection *connection);

#endif
