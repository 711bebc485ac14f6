/*
 * listening.h - opens listening sockets on every address that "host:port" resolves to. For example,
 * localhost is both ::1 and 127.0.0.1, and a client may try either.
 *
 * [::] also accepts IPv4 connections, regardless of the system's default. 0.0.0.0 accepts only
 * IPv4. Addresses that are not assigned to this machine are skipped. At least one address must
 * remain.
 *
 * The caller owns the opened sockets. An error names the address that failed, and the reason.
 */
#ifndef BASE_LISTENING_H
#define BASE_LISTENING_H

#include <stddef.h>
#include <stdint.h>

#include "base/error.h"
#include "base/limits.h"

/* The listen backlog, as in nginx and Redis. Pass the same value to uv_listen, which sets the
 * backlog again. */
#define LISTENING_BACKLOG 511

struct listening {
    int sockets[LIMIT_LISTEN_ADDRESSES];
    size_t count;
    uint16_t port; /* shared by all sockets; chosen by the system if 0 was requested */
};

/* Binds the sockets without listening on them. Resolving the name may block, so call this only at
 * startup. */
[[nodiscard]] bool listening_bind(struct listening *listening, const char *text,
                                  struct error *error);
/* Binds the sockets and starts listening. Connections are queued until they are accepted. */
[[nodiscard]] bool listening_open(struct listening *listening, const char *text,
                                  struct error *error);
void listening_close(struct listening *listening);
/* Returns true if at least one of the addresses belongs to this machine. Does not bind the
 * requested port. */
[[nodiscard]] bool listening_check(const char *text, struct error *error);
/* Sets *is_loopback if `text` resolves only to loopback addresses, which other machines cannot
 * reach. Returns false if it cannot be resolved. Binds nothing. */
[[nodiscard]] bool listening_is_loopback(const char *text, bool *is_loopback, struct error *error);
/* Returns true if `a` and `b` both have a socket with the same address and port. */
bool listening_overlap(const struct listening *a, const struct listening *b);

#endif
