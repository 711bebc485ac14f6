/*
 * playground_probe.h - checks whether every node of a playground (a local trial cluster) serves
 * requests.
 */
#ifndef CLUSTER_PLAYGROUND_PROBE_H
#define CLUSTER_PLAYGROUND_PROBE_H

#include "cli/cli.h"
#include "playground_node.h"

struct playground_probe {
    const struct playground_node *nodes;
    int count;
    hf_client *clients[PLAYGROUND_NODES]; /* one client per node, which calls only that node */

    /* The results of the last check. */
    int answers;          /* the number of nodes that reported their status */
    bool has_leader;      /* true if one of those nodes is the leader */
    bool is_denied;       /* true if a node denied access */
    struct error problem; /* why the cluster is not ready */
};

/* Opens the clients with the subcommand's TLS settings and token. Returns false after it has
 * reported a problem. Close the probe in either case. */
bool playground_probe_open(struct playground_probe *probe, struct cli *cli,
                           const struct playground_node *nodes, int count);
void playground_probe_close(struct playground_probe *probe);

/* Returns true if every member knows the leader and has served a linearizable read. If `is_new` is
 * true, the cluster must also have raised its ledger version. A new cluster starts at the first
 * version, and refuses newer kinds of command until the version is raised. */
bool playground_probe_is_ready(struct playground_probe *probe, bool is_new, uint32_t timeout_ms);

#endif
