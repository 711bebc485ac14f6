/*
 * web_fixture.h - a server's HTTP/1.1 session face to face with what a client writes, as text. Its
 * methods take and give grpc.health.v1.HealthCheckRequest, a message with one text, `service`:
 *
 *   /test.Web/Get    reads; gives back what it got
 *   /test.Web/Set    changes something; the same, and in plain JSON "no" has the status 409
 *   /test.Web/Make   changes something; the same, with the status 201
 *   /test.Web/Fail   FAILED_PRECONDITION, in the words that it got
 *   /test.Web/Hold   does not answer by itself
 *   /test.Web/Watch  a stream; sends what the test sends
 *   /test.Web/Raw    knows no JSON
 *   /test.Web/Join   takes many messages; gives back one with all texts
 *   /test.Web/Talk   takes many messages; gives back each
 *
 * Some are called by paths under /things, too. And pages: / and /app.js.
 */
#ifndef TEST_WEB_FIXTURE_H
#define TEST_WEB_FIXTURE_H

#include "server/call.h"

struct web_fixture {
    struct call_registry *registry;
    struct server_session *session;
    struct buffer heard; /* what the last `talk` brought, as text */
    size_t handled;
    char message[100]; /* the last that a handler got */
    struct rpc_call *held;
    struct rpc_call *stream; /* NULL: none, or cancelled */
    size_t cancelled;
    size_t ready;
    char joined[100];
    bool is_busy; /* Join and Talk want no message for now */
    struct rpc_call *listener;
    unsigned made;      /* pages */
    char outcomes[200]; /* of all calls: the method's place, status, length of the reply */
};

struct web_fixture *web_open(const struct rpc_server_limits *limits);
/* What was held is given back: checked here, for every test. */
void web_close(struct web_fixture *fixture);

/* Hands in what the client writes, as much of it as `len` says, and gathers all that is answered.
 * It is valid until the next talk. NULL: the session wants to be cut. */
const char *web_talk_bytes(struct web_fixture *fixture, const char *said, size_t len);
const char *web_talk(struct web_fixture *fixture, const char *said);
/* A request with these headers ("Name: value\r\n..." or "") and this body. */
const char *web_ask(struct web_fixture *fixture, const char *line, const char *headers,
                    const char *body);
/* The message as a stream's handler sends it. */
bool web_send(struct web_fixture *fixture, const char *service);

/* Does the answer begin so, and end so? */
void assert_answer(const char *answer, const char *status, const char *body);
/* Has it this field? Name in lower case, with the value. */
void assert_field(const char *answer, const char *field);
void assert_no_field(const char *answer, const char *name);

#endif
