/*
 * reach.c - probes endpoints with plain TCP connections, without sending any data.
 *
 * An unknown host or a refused connection counts as unreachable. A local failure, such as running
 * out of sockets, counts as reachable, so that the client library reports it later.
 */
#include "reach.h"

#include <ctype.h>
#include <errno.h>
#include <netdb.h>
#include <poll.h>
#include <stdio.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/address.h"

/* The maximum number of addresses that are tried for one host name. */
#define MAX_ADDRESSES_PER_HOST 4
#define MAX_SOCKETS            (LIMIT_CLIENT_GIVEN_ENDPOINTS * MAX_ADDRESSES_PER_HOST)

struct attempt {
    struct pollfd sockets[MAX_SOCKETS];
    nfds_t count;
    bool reached; /* true if an endpoint accepted, or if the probe is inconclusive */
    struct error *reason;
};

/* Stores the text of an errno value, starting in lower case like the client library's messages. */
static void note_failure(struct attempt *attempt, int failure)
{
    error_set(attempt->reason, "%s", strerror(failure));
    attempt->reason->text[0] = (char)tolower((unsigned char)attempt->reason->text[0]);
}

static void dial(struct attempt *attempt, const struct addrinfo *address)
{
    int fd = socket(address->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    int rc = fd < 0 ? -1 : connect(fd, address->ai_addr, address->ai_addrlen);
    if (rc != 0 && fd >= 0 && errno != EINPROGRESS) {
        note_failure(attempt, errno);
        close(fd);
        return;
    }
    attempt->reached = attempt->reached || rc == 0 || fd < 0;
    if (fd >= 0) {
        attempt->sockets[attempt->count++] = (struct pollfd){.fd = fd, .events = POLLOUT};
    }
}

static void dial_all_of(struct attempt *attempt, const char *endpoint)
{
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM, .ai_flags = AI_NUMERICSERV};
    struct address address;
    struct addrinfo *found = NULL;
    char port[8];
    if (!address_parse(endpoint, ADDRESS_TO_CONNECT, &address, attempt->reason)) {
        attempt->reached = true; /* the client library reports invalid addresses better */
        return;
    }
    snprintf(port, sizeof port, "%u", address.port);
    int rc = getaddrinfo(address.host, port, &hints, &found);
    if (rc != 0) {
        address_describe_lookup_failure(address.host, rc == EAI_NONAME, gai_strerror(rc),
                                        attempt->reason);
        return;
    }
    int count = 0;
    for (const struct addrinfo *each = found; each != NULL && count < MAX_ADDRESSES_PER_HOST;
         each = each->ai_next, count++) {
        dial(attempt, each);
    }
    freeaddrinfo(found);
}

/* Returns true if a socket that poll reported as ready has connected. Otherwise closes it. */
static bool has_connected(struct attempt *attempt, struct pollfd *ready)
{
    int failure = 0;
    socklen_t len = sizeof failure;
    if (getsockopt(ready->fd, SOL_SOCKET, SO_ERROR, &failure, &len) == 0 && failure == 0) {
        return true;
    }
    note_failure(attempt, failure);
    close(ready->fd);
    ready->fd = -1; /* poll ignores negative descriptors */
    return false;
}

/* Waits until one socket has connected, all have failed, or `wait_ms` has passed. */
static void await(struct attempt *attempt, int wait_ms)
{
    uint64_t until_ms = clock_now_ns() / 1000000 + (uint64_t)wait_ms;
    nfds_t open = attempt->count;
    while (open > 0 && !attempt->reached) {
        uint64_t now_ms = clock_now_ns() / 1000000;
        int left_ms = now_ms < until_ms ? (int)(until_ms - now_ms) : 0;
        if (poll(attempt->sockets, attempt->count, left_ms) <= 0) {
            attempt->reached = true; /* a pending connection may still succeed */
            return;
        }
        for (nfds_t i = 0; i < attempt->count; i++) {
            if (attempt->sockets[i].fd >= 0 && attempt->sockets[i].revents != 0) {
                open--;
                attempt->reached = attempt->reached || has_connected(attempt, &attempt->sockets[i]);
            }
        }
    }
}

bool reach_any(const struct endpoints *endpoints, int wait_ms, struct error *reason)
{
    struct attempt attempt = {.reason = reason};
    for (size_t i = 0; i < endpoints->count && !attempt.reached; i++) {
        dial_all_of(&attempt, endpoints->each[i]);
    }
    await(&attempt, wait_ms);
    for (nfds_t i = 0; i < attempt.count; i++) {
        if (attempt.sockets[i].fd >= 0) {
            close(attempt.sockets[i].fd);
        }
    }
    return attempt.reached;
}
