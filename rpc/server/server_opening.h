/*
 * server_opening.h - a connection until it is known what its client speaks: HTTP/2 or HTTP/1.1, in
 * plain or in TLS.
 */
#ifndef RPC_SERVER_OPENING_H
#define RPC_SERVER_OPENING_H

#include "server_connection_state.h"

/* NEW: takes what has come. */
void server_opening_take(struct server_connection *connection, struct bytes input);
/* NEW: its turn has come, for which it was put off. */
void server_opening_go_on(struct server_connection *connection);

#endif
