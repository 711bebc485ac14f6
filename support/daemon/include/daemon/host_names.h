/*
 * host_names.h - builds the list of host names that the server accepts in HTTP requests from
 * browsers and scripts (host_names in rpc/server.h).
 */
#ifndef DAEMON_HOST_NAMES_H
#define DAEMON_HOST_NAMES_H

#include "base/error.h"

/* Returns a comma-separated list of the names in `configured`, plus any host names in the two
 * addresses. `configured` is itself a comma-separated list, or NULL. The caller frees the result,
 * which may be empty. Returns NULL if a name in `configured` is invalid. */
char *host_names_of(const char *configured, const char *client_address, const char *advertised,
                    struct error *error);

/*
 * A public name means that a proxy may publish the server, even one on loopback. These functions
 * refuse such a name in `configured`, which host_names_of has validated. Call them unless the
 * operator has decided on access control.
 */
[[nodiscard]] bool host_names_check_start(const char *configured, const char *client_address,
                                          const char *advertised, struct error *error);
/* `accepted` is the running server's list. */
[[nodiscard]] bool host_names_check_reload(const char *configured, const char *accepted,
                                           struct error *error);

#endif
