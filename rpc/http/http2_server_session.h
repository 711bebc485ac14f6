/* http2_server_session.h - a server session (server_session.h) for HTTP/2, built on nghttp2. */
#ifndef RPC_HTTP2_SERVER_SESSION_H
#define RPC_HTTP2_SERVER_SESSION_H

#include "server/server_session.h"

/* Creates a session, which calls wake(owner) whenever it may have output or may have finished. */
struct server_session *http2_server_session_new(struct call_registry *registry,
                                                void (*wake)(void *owner), void *owner);

#endif
