/*
 * port_probes.h - probes the client ports of the other voters. A probe is the health check
 * "commands", on a connection of its own with the forwarder's TLS settings.
 *
 * A port is reached if its node answers within the stall timeout, even with a refusal. Only peers
 * that are connected on the peer port are probed, because a dead node says nothing about its port.
 *
 * Threads: event loop only.
 */
#ifndef NODE_PORT_PROBES_H
#define NODE_PORT_PROBES_H

#include <uv.h>

#include "peers.h"

struct port_probe {
    struct port_probes *owner;
    struct rpc_client *client; /* NULL if the slot is free */
    uint64_t id;
    char address[LIMIT_ADDRESS_BYTES + 1];
    bool is_pending;
    uint64_t asked_ms;
    uint64_t asked_term; /* the term in which the voter led when it was asked; otherwise 0 */
    enum reachability result;
    uint64_t serving_term; /* asked_term of the last probe, if the answer was SERVING */
    uint64_t worked_ms;    /* when the port was last reached, or the probing began */
    struct error problem;  /* why the port is UNREACHABLE */
    bool is_broken;        /* the problem has lasted, and was logged */
};

struct port_probes {
    uv_loop_t *loop;
    const struct peers *peers;

    /* The remaining members are private. */
    struct port_probe items[LIMIT_NODES];
    size_t open_clients;
    uint64_t seen_connect_failures; /* of the forwarder */
    void (*closed)(void *context);
    void *closed_context;
};

/* Sends the probes that are due, and passes the results to the core. */
void port_probes_upkeep(struct port_probes *probes);
/* Returns true if the current leader has answered that it executes commands. */
bool port_probes_leader_serves(const struct port_probes *probes);
/* Returns the number of ports that have not worked for a while, and describes them in `message`. */
size_t port_probes_describe(const struct port_probes *probes, struct error *message);
/* Calls `closed`, possibly before it returns, once all connections are closed. */
void port_probes_close(struct port_probes *probes, void (*closed)(void *context), void *context);

#endif
