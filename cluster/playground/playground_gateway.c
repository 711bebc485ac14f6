/* playground_gateway.c - see playground_gateway.h. */
#include "playground_gateway.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/shell.h"

void playground_gateway_init(struct playground_gateway *gateway, const char *directory,
                             const struct playground_layout *layout)
{
    playground_process_init(&gateway->process, "the gateway", directory, "gateway",
                            playground_path(directory, "gateway", ".conf"));
    snprintf(gateway->address, sizeof gateway->address, PLAYGROUND_HOST ":%d",
             layout->gateway_port);
    snprintf(gateway->listen_address, sizeof gateway->listen_address, "%s:%d", layout->listen_host,
             layout->gateway_port);
}

static bool create_configuration_if_missing(const char *path, struct error *error)
{
    static const char text[] = "# Options for this playground's gateway, one `name = value` per "
                               "line. See holdfast-gateway --help.\n";
    const ssize_t len = sizeof text - 1;
    int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    if (fd < 0) {
        return errno == EEXIST || error_set(error, "%s: %s", path, strerror(errno));
    }
    bool written = write(fd, text, (size_t)len) == len;
    return (close(fd) == 0 && written) || error_set(error, "cannot write %s", path);
}

bool playground_gateway_prepare(const struct playground_gateway *gateway, const char *program,
                                const char *endpoints, struct bytes options, struct error *error)
{
    /* The path of gateway.conf also serves as the argument that identifies the process. */
    const char *configuration = gateway->process.identifying_arg;
    struct buffer command_line = {0};
    shell_append_quoted(&command_line, program);
    buffer_printf(&command_line, " --address %s --endpoints %s --config ", gateway->listen_address,
                  endpoints);
    shell_append_quoted(&command_line, configuration);
    buffer_append_bytes(&command_line, options);
    bool ok =
        create_configuration_if_missing(configuration, error) &&
        playground_process_write_script(&gateway->process, buffer_bytes(&command_line), error);
    buffer_free(&command_line);
    return ok;
}

/* Returns a connected socket with send and receive timeouts, or -1 if the connection fails. */
static int connect_to(const char *address, int timeout_ms)
{
    const char *port = strchr(address, ':') + 1;
    struct sockaddr_in to = {.sin_family = AF_INET,
                             .sin_port = htons((uint16_t)strtoul(port, NULL, 10)),
                             .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    struct timeval limit = {timeout_ms / 1000, (suseconds_t)(timeout_ms % 1000) * 1000};
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    bool connected = fd >= 0 &&
                     setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit) == 0 &&
                     setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit) == 0 &&
                     connect(fd, (struct sockaddr *)&to, sizeof to) == 0;
    if (fd >= 0 && !connected) {
        close(fd);
    }
    return connected ? fd : -1;
}

bool playground_gateway_serves(const struct playground_gateway *gateway, int timeout_ms)
{
    static const char ok_status_line[] = "HTTP/1.1 200 ";
    char http_request[96];
    char response[sizeof ok_status_line - 1];
    int len =
        snprintf(http_request, sizeof http_request,
                 "GET /health HTTP/1.1\r\nHost: %s\r\nConnection: close\r\n\r\n", gateway->address);
    int fd = connect_to(gateway->address, timeout_ms);
    bool answered = fd >= 0 && send(fd, http_request, (size_t)len, MSG_NOSIGNAL) == len &&
                    recv(fd, response, sizeof response, MSG_WAITALL) == (ssize_t)sizeof response;
    if (fd >= 0) {
        close(fd);
    }
    return answered && memcmp(response, ok_status_line, sizeof response) == 0;
}
