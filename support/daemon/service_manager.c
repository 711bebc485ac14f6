/*
 * service_manager.c - sends one datagram to the socket that NOTIFY_SOCKET names.
 *
 * If sending fails, the service keeps running. It logs a warning, because the service manager may
 * conclude that the service failed to start.
 */
#include "daemon/service_manager.h"

#include <errno.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "daemon/log.h"

/* Returns 0 on success, or an errno value. */
static int send_to(const char *name, const char *text)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    size_t len = strlen(name);
    if (len >= sizeof address.sun_path) {
        return ENAMETOOLONG;
    }
    memcpy(address.sun_path, name, len);
    if (name[0] == '@') { /* an abstract socket name */
        address.sun_path[0] = '\0';
    }
    int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (fd < 0) {
        return errno;
    }
    socklen_t address_len = (socklen_t)(offsetof(struct sockaddr_un, sun_path) + len);
    ssize_t sent =
        sendto(fd, text, strlen(text), MSG_NOSIGNAL, (struct sockaddr *)&address, address_len);
    int code = sent < 0 ? errno : 0;
    close(fd);
    return code;
}

void service_manager_notify(const char *state)
{
    const char *name = getenv("NOTIFY_SOCKET");
    if (name == NULL || name[0] == '\0') {
        return;
    }
    int code = send_to(name, state);
    if (code != 0) {
        log_warning("service-manager", LOG_TEXT("socket", name), LOG_TEXT("state", state),
                    LOG_TEXT("message", strerror(code)));
    }
}
