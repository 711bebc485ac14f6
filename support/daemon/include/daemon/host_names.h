/*
 * host_names.h - the names under which browsers and scripts may reach this server, for the guard of
 * its web side (rpc/server.h, host_names).
 */
#ifndef DAEMON_HOST_NAMES_H
#define DAEMON_HOST_NAMES_H

#include "base/error.h"

/* Those that were told, with commas between, or NULL; and those in the two addresses. The caller
 * frees the text, which may be empty. NULL: one of them is no name. */
char *host_names_of(const char *told, const char *client_address, const char *advertised,
                    struct error *error);

#endif
