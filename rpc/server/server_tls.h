/*
 * server_tls.h - a server's connection in TLS: between its socket and what is spoken there.
 *
 * Handshakes cost a hundred times what a call does, and at a failover all clients come at once. So
 * a handshake's steps wait for the loop's turn, and get TURN_HANDSHAKE_MS of each: what others have
 * to say, the nodes first of all, is not held up.
 */
#ifndef RPC_SERVER_TLS_H
#define RPC_SERVER_TLS_H

#include "server_connection_state.h"

/* Its client begins to speak TLS. */
void server_tls_open(struct server_connection *connection);
void server_tls_free(struct server_connection *connection); /* also one in plain */

/* ---- NEW ---- */

/* Nothing more is read until server_tls_go_on has taken this. */
void server_tls_put_off(struct server_connection *connection, struct bytes input);
/* Takes it, if there is time; else it is put off again. True: `plain` has what the client says,
 * which may be nothing. False: later, or it is over. */
bool server_tls_go_on(struct server_connection *connection, struct bytes *plain);
/* It has not been answered yet, which is no fault of its client. */
bool server_tls_is_waiting(const struct server_connection *connection);
/* The rest of an answer leaves. */
void server_tls_write(struct server_connection *connection);

/* ---- OPEN ---- */

/* From what came to what it says. False: nothing, or it is over. */
bool server_tls_read(struct server_connection *connection, struct bytes *input);
/* As server_session_gather, into what is written next. */
bool server_tls_gather(struct server_connection *connection, struct error *error);
/* Appends the end to what is written next. */
void server_tls_end(struct server_connection *connection);

/* Whom the client's certificate names; NULL: none, or it speaks in plain. */
const char *server_tls_subject(const struct server_connection *connection);
/* NULL without TLS. */
struct tls_session *server_tls_session(const struct server_connection *connection);

#endif
