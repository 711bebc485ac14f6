/* server_session.c - the functions common to HTTP/1.1 and HTTP/2 sessions. */
#include "server_session.h"

#include <stdio.h>

#include "call.h"

void server_session_disconnect(struct server_session *session)
{
    session->disconnected = true;
    while (session->calls != NULL) {
        call_abandon(session->calls);
    }
}

void server_session_free(struct server_session *session)
{
    server_session_disconnect(session);
    session->type->free(session);
}

void server_session_fail(struct server_session *session, const char *why)
{
    if (!session->failed) {
        session->failed = true;
        snprintf(session->fault, sizeof session->fault, "%s", why);
    }
    session->wake(session->owner);
}
