/*
 * http1_server_session.h - a server's session that speaks HTTP/1.1, and HTTP/1.0: llhttp reads it.
 * Requests are answered one after the other; what a client sends ahead waits. See server_session.h.
 */
#ifndef RPC_HTTP1_SERVER_SESSION_H
#define RPC_HTTP1_SERVER_SESSION_H

#include "server/server_session.h"

struct server_session *http1_server_session_new(struct call_registry *registry,
                                                void (*wake)(void *owner), void *owner);

#endif
