/*
 * stage.h - the environment of a run: the network, the nodes and the client load.
 *
 * The network has one host for each possible node, then the clients' hosts, and last the operator's
 * host. Most clients are given all endpoints, and follow leader hints. Two kinds stay with one
 * node:
 * - Every fourth client is a forwarded client. Its node forwards its commands, unless it leads.
 * - If the workload supports it, another fourth are readers. A client whose command hangs sends no
 *   reads, so without readers a deposed leader or a removed node would hardly be read. While a node
 *   joins the cluster, every second reader reads from that node instead.
 *
 * Only the run's main thread may call these functions. A host is a network namespace, and each
 * client thread enters the namespace of its host by itself.
 */
#ifndef JEPSEN_STAGE_H
#define JEPSEN_STAGE_H

#include "certificates.h"
#include "load.h"
#include "nodes.h"
#include "run_options.h"

/* The reads that were sent to a node before its promotion to voter. */
struct joining_reads {
    uint64_t sent;
    uint64_t answered;
};

struct stage {
    struct network *network;
    struct certificates certificates; /* used only with TLS */
    struct nodes *nodes;
    struct load *load;
    uint32_t first_client_host;
    uint32_t client_host_count;
    bool has_readers;
    /* Indexed by client number. During the load, only that client's thread accesses an entry. */
    struct {
        bool has_joining_node;
        struct joining_reads joining_reads;
    } readers[LOAD_CLIENTS];
};

struct stage_options {
    const struct chaos_options *chaos;
    const struct workload *workload;
    struct recorder *recorder;
    const char *directory;
    const char *program;
    const char *disk_faults; /* path of the library to preload, or NULL */
    /* The path of libfaketime, or NULL. */
    const char *faketime;
    uint64_t seed;
};

/* Opens the stage and starts all nodes, without waiting for them to become healthy. Call
 * stage_close even if this fails. */
[[nodiscard]] bool stage_open(struct stage *stage, const struct stage_options *options,
                              struct error *error);
/* Returns the total over all readers. The load must not be running. */
struct joining_reads stage_joining_reads(const struct stage *stage);
/* Sends SIGTERM to all running nodes, so that their logs are complete. */
[[nodiscard]] bool stage_end_nodes(struct stage *stage, struct error *error);
/* Closes the stage, and saves the contents of the nodes' disks in the run's directory as n1, n2 and
 * so on. */
void stage_close(struct stage *stage);
/* Deletes the disk contents that stage_close saved. */
[[nodiscard]] bool stage_remove_disks(const char *directory, struct error *error);

#endif
