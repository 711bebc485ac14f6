/*
 * reach.c - probes endpoints with plain TCP connections, without sending any data.
 *
 * An unknown host or a refused connection counts as unreachable. A local failure, such as running
 * out of sockets, says nothing about the endpoint. The endpoint then counts as reachable, and any
 * error is left for the client library to report.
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

struct probe {
    struct pollfd sockets[MAX_SOCKETS];
    nfds_t count;
    bool reached; /* true if an endpoint accepted, or if the probe is inconclusive */
    struct error *reason;
};

/* Stores the text of an errno value, starting in lower case like the client library's messages. */
static void note_failure(struct probe *probe, int failure)
{
    error_set(probe->reason, "%s", strerror(failure));
    probe->reason->text[0] = (char)tolower((unsigned char)probe->reason->text[0]);
}

static void dial(struct probe *probe, const struct addrinfo *address)
{
    int fd = socket(address->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (fd < 0) {
        probe->reached = true; /* a local failure is inconclusive */
        return;
    }
    if (connect(fd, address->ai_addr, address->ai_addrlen) == 0) {
        probe->reached = true;
    } else if (errno != EINPROGRESS) {
        note_failure(probe, errno);
        close(fd);
        return;
    }
    probe->sockets[probe->count++] = (struct pollfd){.fd = fd, .events = POLLOUT};
}

static void dial_endpoint(struct probe *probe, const char *endpoint)
{
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM, .ai_flags = AI_NUMERICSERV};
    struct address address;
    struct addrinfo *found = NULL;
    char port[8];
    if (!address_parse(endpoint, ADDRESS_TO_CONNECT, &address, probe->reason)) {
        probe->reached = true; /* the client library reports invalid addresses better */
        return;
    }
    snprintf(port, sizeof port, "%u", address.port);
    int rc = getaddrinfo(address.host, port, &hints, &found);
    if (rc != 0) {
        address_describe_lookup_failure(address.host, rc == EAI_NONAME, gai_strerror(rc),
                                        probe->reason);
        return;
    }
    int count = 0;
    for (const struct addrinfo *each = found; each != NULL && count < MAX_ADDRESSES_PER_HOST;
         each = each->ai_next, count++) {
        dial(probe, each);
    }
    freeaddrinfo(found);
}

/* Returns true if a socket that poll reported as ready has connected. Otherwise closes it. */
static bool has_connected(struct probe *probe, struct pollfd *ready)
{
    int failure = 0;
    socklen_t len = sizeof failure;
    if (getsockopt(ready->fd, SOL_SOCKET, SO_ERROR, &failure, &len) == 0 && failure == 0) {
        return true;
    }
    note_failure(probe, failure);
    close(ready->fd);
    ready->fd = -1; /* poll ignores negative descriptors */
    return false;
}

/* Waits until one socket has connected, all have failed, or `wait_ms` has passed. */
static void await_connections(struct probe *probe, int wait_ms)
{
    uint64_t until_ms = clock_now_ns() / 1000000 + (uint64_t)wait_ms;
    nfds_t pending = probe->count;
    while (pending > 0 && !probe->reached) {
        uint64_t now_ms = clock_now_ns() / 1000000;
        int left_ms = now_ms < until_ms ? (int)(until_ms - now_ms) : 0;
        if (poll(probe->sockets, probe->count, left_ms) <= 0) {
            /* The wait ended without a result. A pending connection may still succeed, so the
             * endpoint counts as reachable. */
            probe->reached = true;
            return;
        }
        for (nfds_t i = 0; i < probe->count; i++) {
            if (probe->sockets[i].fd >= 0 && probe->sockets[i].revents != 0) {
                pending--;
                if (!probe->reached) {
                    probe->reached = has_connected(probe, &probe->sockets[i]);
                }
            }
        }
    }
}

bool reach_any(const struct endpoints *endpoints, int wait_ms, struct error *reason)
{
    struct probe probe = {.reason = reason};
    for (size_t i = 0; i < endpoints->count && !probe.reached; i++) {
        dial_endpoint(&probe, endpoints->each[i]);
    }
    await_connections(&probe, wait_ms);
    for (nfds_t i = 0; i < probe.count; i++) {
        if (probe.sockets[i].fd >= 0) {
            close(probe.sockets[i].fd);
        }
    }
    return probe.reached;
}
