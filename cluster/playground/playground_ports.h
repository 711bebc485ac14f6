/*
 * playground_ports.h - checks that the ports for a playground (a local trial cluster) are free. A
 * node would also detect a port in use, but this check gives a clearer error before any process is
 * started.
 */
#ifndef CLUSTER_PLAYGROUND_PORTS_H
#define CLUSTER_PLAYGROUND_PORTS_H

#include "playground_directory.h"

/* Checks that all ports of the nodes, two per node, are valid port numbers. */
[[nodiscard]] bool playground_ports_in_range(const struct playground_layout *layout,
                                             struct error *error);
/* Checks that the ports of the nodes, and of the gateway if there is one, can be bound. */
[[nodiscard]] bool playground_ports_are_free(const struct playground_layout *layout,
                                             struct error *error);

#endif
