/*
 * protocol_detection.h - detects the protocol of a connection in the state NEW (just accepted):
 * HTTP/2 or HTTP/1.1, with or without TLS.
 */
#ifndef RPC_PROTOCOL_DETECTION_H
#define RPC_PROTOCOL_DETECTION_H

#include "server_connection_state.h"

/* Processes input of a NEW connection. */
void protocol_detection_receive(struct server_connection *connection, struct bytes input);
/* Continues the deferred TLS handshake of a NEW connection. */
void protocol_detection_resume(struct server_connection *connection);

#endif
