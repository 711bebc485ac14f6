/* playground_ports.c - checks that the ports for a playground's nodes and gateway are usable. */
#include "playground_ports.h"

#include <arpa/inet.h>
#include <errno.h>
#include <stdint.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

/* Returns true if a server can listen on this port. Otherwise *failure is the errno. */
static bool is_free(const char *host, int port, int *failure)
{
    struct sockaddr_in address = {
        .sin_family = AF_INET,
        .sin_port = htons((uint16_t)port),
        .sin_addr.s_addr = inet_addr(host),
    };
    int one = 1;
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    bool usable = fd >= 0 && setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &one, sizeof one) == 0 &&
                  bind(fd, (struct sockaddr *)&address, sizeof address) == 0 && listen(fd, 1) == 0;
    *failure = errno;
    if (fd >= 0) {
        close(fd);
    }
    return usable;
}

static int last_port(const struct playground_layout *layout)
{
    /* Each node needs a client port and a peer port. */
    return layout->port + 2 * layout->nodes - 1;
}

bool playground_ports_in_range(const struct playground_layout *layout, struct error *error)
{
    return last_port(layout) <= UINT16_MAX ||
           error_set(error,
                     "ports %d to %d are needed, but the highest port is 65535; lower --port",
                     layout->port, last_port(layout));
}

static bool gateway_port_is_free(const struct playground_layout *layout, struct error *error)
{
    int port = layout->gateway_port;
    int failure;
    /*
     * By default, the gateway's port lies below the nodes' first port. With a very low --port, it
     * can be less than 1.
     */
    if (port < 1 || (port >= layout->port && port <= last_port(layout))) {
        return error_set(error,
                         "cannot use port %d for the gateway (the nodes use %d to %d); choose "
                         "another with --gateway-port",
                         port, layout->port, last_port(layout));
    }
    return is_free(layout->listen_host, port, &failure) ||
           error_set(error,
                     "cannot use port %d for the gateway: %s; choose another with --gateway-port",
                     port, strerror(failure));
}

bool playground_ports_are_free(const struct playground_layout *layout, struct error *error)
{
    for (int port = layout->port; port <= last_port(layout); port++) {
        int failure;
        bool is_client_port = port < layout->port + layout->nodes;
        if (!is_free(is_client_port ? layout->listen_host : PLAYGROUND_HOST, port, &failure)) {
            return error_set(
                error,
                "cannot use port %d: %s; ports %d to %d are needed, choose others with --port",
                port, strerror(failure), layout->port, last_port(layout));
        }
    }
    return !layout->has_gateway || gateway_port_is_free(layout, error);
}
