/*
 * listening.c - resolves an address, then creates, binds and listens on a socket for each result.
 *
 * If any address is already in use, the whole operation fails, because clients that chose that
 * address would not reach us. An address that does not belong to this machine is an error only if
 * no other address could be bound.
 */
#include "base/listening.h"

#include <errno.h>
#include <netdb.h>
#include <netinet/in.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/address.h"

/* Maximum attempts to bind if port 0 was requested. The port that the system chose for the first
 * address may be in use on another address. */
#define PORT_TRIES 16

struct endpoint {
    struct sockaddr_storage address;
    socklen_t len;
};

static void set_port(struct endpoint *endpoint, uint16_t port)
{
    if (endpoint->address.ss_family == AF_INET6) {
        ((struct sockaddr_in6 *)&endpoint->address)->sin6_port = htons(port);
    } else {
        ((struct sockaddr_in *)&endpoint->address)->sin_port = htons(port);
    }
}

static uint16_t port_of(int fd)
{
    struct endpoint endpoint = {.len = sizeof endpoint.address};
    if (getsockname(fd, (struct sockaddr *)&endpoint.address, &endpoint.len) != 0) {
        return 0;
    }
    return ntohs(endpoint.address.ss_family == AF_INET6
                     ? ((struct sockaddr_in6 *)&endpoint.address)->sin6_port
                     : ((struct sockaddr_in *)&endpoint.address)->sin_port);
}

/* Sets an error such as "cannot listen on localhost:7070 ([::1]:7070): ...". The numeric address is
 * omitted if `text` already contains it. */
static bool set_listen_error(const char *text, const struct endpoint *endpoint, int reason,
                             struct error *error)
{
    char host[NI_MAXHOST];
    char port[NI_MAXSERV];
    char numeric_address[NI_MAXHOST + NI_MAXSERV + 8] = "";
    if (getnameinfo((const struct sockaddr *)&endpoint->address, endpoint->len, host, sizeof host,
                    port, sizeof port, NI_NUMERICHOST | NI_NUMERICSERV) == 0 &&
        strstr(text, host) == NULL) {
        snprintf(numeric_address, sizeof numeric_address,
                 endpoint->address.ss_family == AF_INET6 ? " ([%s]:%s)" : " (%s:%s)", host, port);
    }
    const char *advice = "";
    if (reason == EADDRINUSE) {
        advice = "; check whether another server or node is using this port";
    } else if (reason == EADDRNOTAVAIL) {
        advice = "; the address is not assigned to this machine";
    }
    return error_set(error, "cannot listen on %s%s: %s%s", text, numeric_address, strerror(reason),
                     advice);
}

/* Returns the bound socket, or -1 with errno set. */
static int bind_one(const struct endpoint *endpoint, bool is_only_address)
{
    int one = 1;
    /* An IPv6 socket also accepts IPv4 only if it is the sole socket. Otherwise it could
     * conflict with the IPv4 sockets. */
    int only_ipv6 = !is_only_address;
    int fd = socket(endpoint->address.ss_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (fd < 0) {
        return -1;
    }
    /* SO_REUSEADDR allows binding a port that was in use a moment ago. */
    if (setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &one, sizeof one) != 0 ||
        (endpoint->address.ss_family == AF_INET6 &&
         setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &only_ipv6, sizeof only_ipv6) != 0) ||
        bind(fd, (const struct sockaddr *)&endpoint->address, endpoint->len) != 0) {
        int reason = errno;
        close(fd);
        errno = reason;
        return -1;
    }
    return fd;
}

static bool is_address_unavailable(int reason)
{
    return reason == EADDRNOTAVAIL || reason == EAFNOSUPPORT;
}

/* Binds all endpoints to one port, and skips those that this machine does not have. On failure,
 * returns false with errno set. */
static bool bind_all(struct listening *listening, const char *text, struct endpoint *endpoints,
                     size_t count, struct error *error)
{
    int reason = 0;
    for (size_t i = 0; i < count; i++) {
        /* Use the port of the sockets bound so far, which the system chose if 0 was requested. */
        if (listening->port != 0) {
            set_port(&endpoints[i], listening->port);
        }
        int fd = bind_one(&endpoints[i], count == 1);
        if (fd < 0) {
            reason = errno;
            set_listen_error(text, &endpoints[i], reason, error);
            if (is_address_unavailable(reason)) {
                continue;
            }
            listening_close(listening);
            errno = reason;
            return false;
        }
        listening->sockets[listening->count++] = fd;
        listening->port = port_of(fd);
    }
    errno = reason;
    return listening->count > 0;
}

static bool is_among(const struct endpoint *endpoint, const struct endpoint *endpoints,
                     size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (endpoints[i].len == endpoint->len &&
            memcmp(&endpoints[i].address, &endpoint->address, endpoint->len) == 0) {
            return true;
        }
    }
    return false;
}

/* Resolves `text` to distinct socket addresses. Returns their number, or 0 with an error. */
static size_t resolve(const char *text, struct endpoint *endpoints, struct error *error)
{
    struct address address;
    struct addrinfo *found;
    char port[8];
    size_t count = 0;
    if (!address_parse(text, ADDRESS_TO_LISTEN, &address, error)) {
        return 0;
    }
    snprintf(port, sizeof port, "%u", address.port);
    struct addrinfo hints = {.ai_socktype = SOCK_STREAM, .ai_flags = AI_PASSIVE | AI_NUMERICSERV};
    int rc = getaddrinfo(address.host, port, &hints, &found);
    if (rc != 0) {
        error_set(error, "cannot resolve the address %s: %s", text, gai_strerror(rc));
        return 0;
    }
    for (const struct addrinfo *at = found; at != NULL; at = at->ai_next) {
        struct endpoint endpoint = {.len = at->ai_addrlen};
        memcpy(&endpoint.address, at->ai_addr, at->ai_addrlen);
        if (is_among(&endpoint, endpoints, count)) {
            continue;
        }
        if (count == LIMIT_LISTEN_ADDRESSES) {
            error_set(error, "%s resolves to more than %d addresses; specify one of them", text,
                      LIMIT_LISTEN_ADDRESSES);
            count = 0;
            break;
        }
        endpoints[count++] = endpoint;
    }
    freeaddrinfo(found);
    return count;
}

bool listening_bind(struct listening *listening, const char *text, struct error *error)
{
    struct endpoint endpoints[LIMIT_LISTEN_ADDRESSES] = {0};
    *listening = (struct listening){0};
    size_t count = resolve(text, endpoints, error);
    if (count == 0) {
        return false;
    }
    struct address address;
    bool any_port = address_parse(text, ADDRESS_TO_LISTEN, &address, error) && address.port == 0;
    /* If port 0 was requested, the system chooses a port for the first address. That port may be in
     * use on another of the addresses. In that case start over, so that the system chooses a new
     * port. */
    for (int tries = 1; !bind_all(listening, text, endpoints, count, error); tries++) {
        if (!any_port || errno != EADDRINUSE || tries == PORT_TRIES) {
            return false;
        }
        for (size_t i = 0; i < count; i++) {
            set_port(&endpoints[i], 0);
        }
    }
    return true;
}

bool listening_check(const char *text, struct error *error)
{
    struct endpoint endpoints[LIMIT_LISTEN_ADDRESSES] = {0};
    size_t count = resolve(text, endpoints, error);
    bool is_local = false;
    for (size_t i = 0; i < count; i++) {
        struct endpoint endpoint = endpoints[i];
        set_port(&endpoint, 0); /* briefly bind any free port */
        int fd = bind_one(&endpoint, count == 1);
        if (fd < 0) {
            set_listen_error(text, &endpoints[i], errno, error);
            continue;
        }
        close(fd);
        is_local = true;
    }
    return is_local;
}

static bool is_on_loopback(const struct endpoint *endpoint)
{
    if (endpoint->address.ss_family == AF_INET6) {
        const struct in6_addr *host = &((const struct sockaddr_in6 *)&endpoint->address)->sin6_addr;
        return IN6_IS_ADDR_LOOPBACK(host) ||
               (IN6_IS_ADDR_V4MAPPED(host) && host->s6_addr[12] == IN_LOOPBACKNET);
    }
    const struct in_addr *host = &((const struct sockaddr_in *)&endpoint->address)->sin_addr;
    return ntohl(host->s_addr) >> IN_CLASSA_NSHIFT == IN_LOOPBACKNET;
}

bool listening_is_loopback(const char *text, bool *is_loopback, struct error *error)
{
    struct endpoint endpoints[LIMIT_LISTEN_ADDRESSES] = {0};
    size_t count = resolve(text, endpoints, error);
    *is_loopback = count > 0;
    for (size_t i = 0; i < count; i++) {
        *is_loopback = *is_loopback && is_on_loopback(&endpoints[i]);
    }
    return count > 0;
}

bool listening_open(struct listening *listening, const char *text, struct error *error)
{
    if (!listening_bind(listening, text, error)) {
        return false;
    }
    for (size_t i = 0; i < listening->count; i++) {
        /* SO_REUSEADDR lets two sockets bind the same port while neither is listening. Such a
         * conflict is detected only here. */
        if (listen(listening->sockets[i], LISTENING_BACKLOG) != 0) {
            int reason = errno;
            struct endpoint endpoint = {.len = sizeof endpoint.address};
            (void)getsockname(listening->sockets[i], (struct sockaddr *)&endpoint.address,
                              &endpoint.len);
            set_listen_error(text, &endpoint, reason, error);
            listening_close(listening);
            return false;
        }
    }
    return true;
}

void listening_close(struct listening *listening)
{
    for (size_t i = 0; i < listening->count; i++) {
        close(listening->sockets[i]);
    }
    *listening = (struct listening){0};
}

bool listening_overlap(const struct listening *a, const struct listening *b)
{
    for (size_t i = 0; i < a->count; i++) {
        struct endpoint ours = {.len = sizeof ours.address};
        (void)getsockname(a->sockets[i], (struct sockaddr *)&ours.address, &ours.len);
        for (size_t k = 0; k < b->count; k++) {
            struct endpoint theirs = {.len = sizeof theirs.address};
            (void)getsockname(b->sockets[k], (struct sockaddr *)&theirs.address, &theirs.len);
            if (is_among(&ours, &theirs, 1)) {
                return true;
            }
        }
    }
    return false;
}
