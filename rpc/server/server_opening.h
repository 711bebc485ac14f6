/*
 * server_opening.h - protocol detection for a NEW connection: HTTP/2 or HTTP/1.1, with or without
 * TLS.
 */
#ifndef RPC_SERVER_OPENING_H
#define RPC_SERVER_OPENING_H

#include "server_connection_state.h"

/* Processes input of a NEW connection. */
void server_opening_take(struct server_connection *connection, struct bytes input);
/* Continues the deferred TLS handshake of a NEW connection. */
void server_opening_go_on(struct server_connection *connection);

#endif
