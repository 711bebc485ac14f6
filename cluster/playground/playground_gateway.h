/*
 * playground_gateway.h - runs holdfast-gateway next to the nodes of a playground (a local trial
 * cluster).
 *
 * The gateway's configuration file, DIR/gateway.conf, is created without any options and is never
 * overwritten. To try an option, the user adds it there and restarts the gateway with `sh
 * DIR/gateway.command`.
 */
#ifndef CLUSTER_PLAYGROUND_GATEWAY_H
#define CLUSTER_PLAYGROUND_GATEWAY_H

#include "playground_directory.h"
#include "playground_process.h"

struct playground_gateway {
    char listen_address[32];
    char address[32]; /* on loopback */
    /* The process is recognized by the path of the configuration file on its command line
     * (process.identifying_arg). */
    struct playground_process process;
};

void playground_gateway_init(struct playground_gateway *gateway, const char *directory,
                             const struct playground_layout *layout);

/* Writes the start script, with `options` added to the command line. Also creates the configuration
 * file if it is missing. */
[[nodiscard]] bool playground_gateway_prepare(const struct playground_gateway *gateway,
                                              const char *program, const char *endpoints,
                                              struct bytes options, struct error *error);

/* Returns true if the gateway's health check succeeds. `timeout_ms` applies separately to
 * connecting, sending and receiving. */
bool playground_gateway_serves(const struct playground_gateway *gateway, int timeout_ms);

#endif
