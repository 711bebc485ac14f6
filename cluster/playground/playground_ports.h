/*
 * playground_ports.h - are the ports of a playground free? A node would find out too; here it can
 * be said plainly, and before anything is started.
 */
#ifndef CLUSTER_PLAYGROUND_PORTS_H
#define CLUSTER_PLAYGROUND_PORTS_H

#include "playground_directory.h"

/* Two for each node: do they all exist? */
bool playground_ports_exist(const struct playground_layout *layout, struct error *error);
/* Can they be listened on, and the gateway's, if there is one? */
bool playground_ports_are_free(const struct playground_layout *layout, struct error *error);

#endif
