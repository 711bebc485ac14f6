/*
 * http1_server_session.h - a server session (server_session.h) for HTTP/1.1 and HTTP/1.0, built on
 * llhttp. Requests are answered one at a time, and pipelined requests are buffered.
 */
#ifndef RPC_HTTP1_SERVER_SESSION_H
#define RPC_HTTP1_SERVER_SESSION_H

#include "server/server_session.h"

struct server_session *http1_server_session_new(struct call_registry *registry,
                                                void (*wake)(void *owner), void *owner);

#endif
