/*
 * nodes.h - the nodes under test. Each is a real holdfastd process on its own host, with:
 * - its own disk, an ext4 image on a loop device, which can be filled or lose power;
 * - a log file in the run's directory;
 * - optional preloaded libraries, which read control files and inject disk and clock faults.
 *
 * Node ids range from 1 to NODES_MAX and are never reused, so a replacement node gets the next id.
 * The first `count` nodes bootstrap the cluster. Node N runs on host N of the network. The last
 * host is the operator's host, from which the testbed sends its status queries and administrative
 * calls. That host must be kept free of faults.
 *
 * If nodes_close is never reached, the nodes are killed when the run's sandbox ends (sandbox.h).
 *
 * Only one thread at a time, the nemesis thread, may call these functions. The exceptions are
 * nodes_endpoints, nodes_endpoint, nodes_nth_member, nodes_joining and nodes_leader, which are
 * thread-safe. An error message states what failed and why. A run must end if it can no longer
 * control its nodes.
 */
#ifndef JEPSEN_NODES_H
#define JEPSEN_NODES_H

#include <holdfast/holdfast.h>

#include "network.h"

#define NODES_MAX 64 /* maximum number of nodes over a whole run */

struct nodes;

struct nodes_options {
    struct network *network;
    uint32_t count;
    const char *directory; /* holds the logs (n1.log, ...) and the disks (n1/, ...) */
    const char *program;   /* path of holdfastd */
    /* The deliberate bug to enable in the nodes (the value of HOLDFAST_PLANTED), or NULL. */
    const char *planted;
    uint32_t election_timeout_ms; /* 0 for holdfastd's default */
    uint32_t end_timeout_ms;      /* time allowed for exiting after SIGTERM; 0 for one minute */
    /* Size of each disk. A quarter of it is passed as --disk-reserve. If 0, the nodes use plain
     * directories, which do not support power cuts. */
    uint64_t disk_bytes;
    const char *disk_faults_library; /* path of the library to preload, or NULL */
    const char *faketime_library;    /* path of the library to preload, or NULL */
    /* TLS settings for clients, or NULL for plaintext. Must outlive the nodes. */
    const hf_tls *tls;
    const char *const *flags; /* NULL-terminated extra flags for holdfastd, or NULL */
};

enum node_process_state {
    NODE_ABSENT, /* never created */
    NODE_RUNNING,
    NODE_PAUSED,
    NODE_DOWN, /* not running, but still has its disk */
    NODE_GONE  /* removed or wiped; never comes back */
};

/* Creates the initial nodes and their disks, but does not start them. The network needs one host
 * for each node that the run will ever have, plus one for the operator. Returns NULL on error. */
struct nodes *nodes_open(const struct nodes_options *options, struct error *error);
/* Kills all nodes and frees `nodes`. The logs are kept. If `keep_data` is true, the contents of the
 * disks are copied into the run's directory. Accepts NULL. */
void nodes_close(struct nodes *nodes, bool keep_data);

/* Returns the highest node id assigned so far. */
uint32_t nodes_last(const struct nodes *nodes);
/* Returns the highest possible node id: NODES_MAX, or less if the network has fewer hosts. */
uint32_t nodes_max_id(const struct nodes *nodes);
/* Returns the node's state, after checking whether its process has exited. */
enum node_process_state nodes_state(struct nodes *nodes, uint32_t id);
/* Returns the node's last exit status, or 128 + N if signal N killed it. */
int nodes_exit_status(const struct nodes *nodes, uint32_t id);
/* Returns true if the node is down although the testbed did not kill or terminate it. */
bool nodes_exited_on_its_own(struct nodes *nodes, uint32_t id);
const char *nodes_data(const struct nodes *nodes, uint32_t id); /* path of the data directory */
const char *nodes_log(const struct nodes *nodes, uint32_t id);  /* path of the log file */
#define NODES_CLIENT_PORT 7070
const char *nodes_endpoint(const struct nodes *nodes, uint32_t id); /* such as "10.77.0.1:7070" */
const char *nodes_peer_address(const struct nodes *nodes, uint32_t id);
/* Returns the endpoints of all nodes that are not gone, in the format of hf_options. The string
 * lives as long as `nodes`. */
const char *nodes_endpoints(struct nodes *nodes);
/* Returns the id of the n-th node that is not gone. `n` counts from 0 and wraps around. */
uint32_t nodes_nth_member(struct nodes *nodes, uint32_t n);
/* These two functions access the id of the node that has been started but not yet promoted to
 * voter, which is 0 if there is none. */
void nodes_set_joining(struct nodes *nodes, uint32_t id);
uint32_t nodes_joining(const struct nodes *nodes);

/* Makes every later start of a node run this holdfastd. */
[[nodiscard]] bool nodes_set_program(struct nodes *nodes, const char *program, struct error *error);
/* Starts the node's process. Use nodes_wait_healthy to wait until the node serves requests. */
[[nodiscard]] bool nodes_start(struct nodes *nodes, uint32_t id, struct error *error);
/* Sends SIGKILL and waits for the node to exit. Does nothing if the node is not running. */
[[nodiscard]] bool nodes_kill(struct nodes *nodes, uint32_t id, struct error *error);
/* Sends SIGTERM and waits for the node to exit. A node that does not exit in time is aborted to
 * produce a core dump, and its log records that as a crash. Does nothing if the node is not
 * running. */
[[nodiscard]] bool nodes_terminate(struct nodes *nodes, uint32_t id, struct error *error);
[[nodiscard]] bool nodes_pause(struct nodes *nodes, uint32_t id, struct error *error);
[[nodiscard]] bool nodes_resume(struct nodes *nodes, uint32_t id, struct error *error);
/* Waits for a node that is expected to exit on its own. Returns false on timeout. */
[[nodiscard]] bool nodes_wait_exit(struct nodes *nodes, uint32_t id, uint32_t timeout_ms,
                                   struct error *error);
/* Kills the node if it is running, and destroys its disk. The node becomes NODE_GONE. */
[[nodiscard]] bool nodes_wipe(struct nodes *nodes, uint32_t id, struct error *error);
/* Creates a node with the next id and a new disk, but does not start it. Returns the id, or 0 on
 * error. */
uint32_t nodes_add(struct nodes *nodes, struct error *error);
/* Starts a second process on a copy of a running node's data. There can be one clone at a time. */
[[nodiscard]] bool nodes_start_clone(struct nodes *nodes, uint32_t id, struct error *error);
/* Kills the clone, and deletes its data. */
[[nodiscard]] bool nodes_remove_clone(struct nodes *nodes, struct error *error);
/* Simulates a power cut: kills the node, discards unsynced data and remounts its disk. */
[[nodiscard]] bool nodes_cut_power(struct nodes *nodes, uint32_t id, struct error *error);
/* Like nodes_cut_power, but for several nodes at the same moment. */
[[nodiscard]] bool nodes_cut_power_of(struct nodes *nodes, const uint32_t *ids, uint32_t count,
                                      struct error *error);
/* These two functions write the control files of the preloaded libraries. `rules` has the format of
 * disk_faults.c. `offset` has libfaketime's format, such as "+2.5" or "+0 x1.02", where "+2.5"
 * shifts the clock by 2.5 seconds and "x1.02" makes it run 2% fast. The speed applies from the
 * start of the process. NULL or "" clears the fault. A node rereads its clock file once per
 * second. */
[[nodiscard]] bool nodes_set_disk_faults(struct nodes *nodes, uint32_t id, const char *rules,
                                         struct error *error);
[[nodiscard]] bool nodes_set_clock(struct nodes *nodes, uint32_t id, const char *offset,
                                   struct error *error);

/* Queries the running nodes and returns the leader's id. Returns 0 if no node that responds claims
 * to be the leader. */
uint32_t nodes_leader(struct nodes *nodes);
/* Returns the node's applied index, or 0 if the node does not respond. */
uint64_t nodes_applied_index(struct nodes *nodes, uint32_t id);
/* Waits until every node that is not gone is running, is a voter, and has applied everything that
 * the leader has committed. Returns false on timeout, with the reason in `error`. */
[[nodiscard]] bool nodes_wait_healthy(struct nodes *nodes, uint32_t timeout_ms,
                                      struct error *error);
/* Raises the ledger version to the highest that all nodes support. Retries until the ledger version
 * is at least `version`, and returns false on timeout. */
[[nodiscard]] bool nodes_raise_ledger(struct nodes *nodes, uint32_t version, uint32_t timeout_ms,
                                      struct error *error);
/* Returns a client for operator calls, such as hf_get_status and membership changes. It connects
 * from the operator's host, which has no faults. The client is valid until the next nodes_add or
 * nodes_wipe. Returns NULL on error. */
hf_client *nodes_operator(struct nodes *nodes, struct error *error);

#endif
