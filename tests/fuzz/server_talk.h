/*
 * server_talk.h - whatever a client sends to a server is answered or cut, means the same in
 * whatever pieces it comes, and leaves nothing behind. For the fuzzers of each protocol.
 *
 * The server has the methods /a/Get, /a/Set, /a/Later, which answers when something more comes, and
 * /a/Watch, a stream; /a/Join and /a/Talk, which take many messages and answer with one, or with
 * many; and a page, /. Routes below /r lead to the first three.
 */
#ifndef TESTS_FUZZ_SERVER_TALK_H
#define TESTS_FUZZ_SERVER_TALK_H

#include "server/server_session.h"

typedef struct server_session *(*session_open)(struct call_registry *registry,
                                               void (*wake)(void *owner), void *owner);

/* Ends the program if it is not so. What is answered begins with `greeting`. */
void server_talk(session_open open, const char *greeting, struct bytes said, size_t piece);

#endif
