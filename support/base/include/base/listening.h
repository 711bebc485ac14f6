/*
 * listening.h - sockets on every address that "host:port" names. A name may stand for several:
 * localhost is ::1 and 127.0.0.1, and a client may try either.
 *
 * [::] takes IPv4 connections too, whatever the system's default is; 0.0.0.0 takes IPv4 only.
 * Addresses that this machine does not have are left out where it has others of the name.
 *
 * Ownership: sockets are the caller's from the moment they are open.
 * Errors: say which address could not be had, and why.
 */
#ifndef BASE_LISTENING_H
#define BASE_LISTENING_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/error.h"
#include "base/limits.h"

/* Connections that a socket keeps until they are accepted: as many as nginx and Redis have there.
 * uv_listen, which sets it anew, is given the same. */
#define LISTENING_BACKLOG 511

struct listening {
    int sockets[LIMIT_LISTEN_ADDRESSES];
    size_t count;
    uint16_t port; /* the same for all; chosen by the system where the text says 0 */
};

/* Binds; nobody can connect yet. A name is looked up, which may block: this is for start-up. */
bool listening_bind(struct listening *listening, const char *text, struct error *error);
/* Binds and lets clients connect: they wait until they are accepted. */
bool listening_open(struct listening *listening, const char *text, struct error *error);
void listening_close(struct listening *listening);
/* Does this machine have an address that the text names? Takes no port of it. */
bool listening_check(const char *text, struct error *error);
/* Do the two have an address and port in common? */
bool listening_overlap(const struct listening *a, const struct listening *b);

#endif
