/*
 * http2_server_session.h - a server's session that speaks HTTP/2: nghttp2 does, and here is our use
 * of it. See server_session.h.
 */
#ifndef RPC_HTTP2_SERVER_SESSION_H
#define RPC_HTTP2_SERVER_SESSION_H

#include "server/server_session.h"

struct server_session *http2_server_session_new(struct call_registry *registry,
                                                void (*wake)(void *owner), void *owner);

#endif
