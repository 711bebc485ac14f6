/*
 * playground_gateway.h - the gateway of a playground: holdfast-gateway beside the nodes.
 *
 * DIR/gateway.conf is its configuration file, made empty and left as it is from then on: who tries
 * an option writes it there, and starts the gateway again with `sh DIR/gateway.command`.
 */
#ifndef CLUSTER_PLAYGROUND_GATEWAY_H
#define CLUSTER_PLAYGROUND_GATEWAY_H

#include "playground_process.h"

struct playground_gateway {
    char address[32];
    struct playground_process process; /* its mark is the path of its configuration file */
};

void playground_gateway_init(struct playground_gateway *gateway, const char *directory, int port);

/* Writes the script, with these options besides, and the configuration file if there is none. */
bool playground_gateway_prepare(const struct playground_gateway *gateway, const char *program,
                                const char *endpoints, struct bytes options, struct error *error);

/* Does it answer that it serves? At most `timeout_ms` for each step of the way. */
bool playground_gateway_serves(const struct playground_gateway *gateway, int timeout_ms);

#endif
