/*
 * nodes_internal.h - definitions shared by nodes.c (life cycle and disks), nodes_spawn.c
 * (processes) and nodes_status.c (status queries).
 */
#ifndef JEPSEN_NODES_INTERNAL_H
#define JEPSEN_NODES_INTERNAL_H

#include <pthread.h>
#include <stdatomic.h>
#include <sys/types.h>

#include "disk.h"
#include "nodes.h"

struct node {
    enum node_process_state process_state;
    bool joins;             /* true if the node is not one of the initial members */
    pid_t pid;              /* valid in NODE_RUNNING and NODE_PAUSED */
    int exit_status;        /* status of the last exit; 0 before the first */
    bool exited_on_its_own; /* true if the last exit was not requested */
    struct disk disk;       /* disk.path is NULL if the node uses a plain directory */
    char *directory;        /* the disk's mount point, or a plain directory */
    char *data;             /* data directory, inside `directory` */
    char *log;              /* path of the log file, in the run's directory */
    char *disk_faults;      /* path of the control file for disk faults */
    char *clock;            /* path of the control file for clock faults */
    char endpoint[32];
    char peer_address[32];
};

struct nodes {
    struct network *network;
    uint32_t initial_members;
    uint32_t election_timeout_ms;
    uint32_t end_timeout_ms; /* time allowed for exiting after SIGTERM */
    uint64_t disk_bytes;
    pid_t clone_pid; /* positive while there is a clone */
    const hf_tls *tls;
    char *directory; /* all paths are absolute */
    char *program;   /* path of holdfastd */
    char *planted;   /* name of the deliberate bug to activate (base/planted.h), or NULL */
    char *disk_faults_library;
    char *faketime_library;
    char **flags;           /* extra flags for holdfastd, NULL-terminated */
    char cluster_id[32];    /* empty until a node has reported it */
    uint32_t operator_host; /* the host in `network` from which the two clients below connect */

    /* Protects each node's `process_state`. Every write holds it, and so do the reads in
     * thread-safe functions. */
    pthread_mutex_t mutex;
    atomic_uint last;                 /* highest node id so far */
    atomic_uint joining;              /* see nodes_joining */
    struct node nodes[NODES_MAX + 1]; /* indexed by id */
    char *endpoints;                  /* cached endpoint list; NULL if it must be rebuilt */
    char **endpoint_lists;            /* all lists ever returned, kept until nodes_close */
    size_t endpoint_list_count;

    hf_client *status_client;   /* client for status queries to single nodes; used by any thread */
    hf_client *operator_client; /* client with the current endpoints; nemesis thread only */
    char *operator_endpoints;   /* the endpoints with which operator_client was opened */
};

struct node *nodes_of(struct nodes *nodes, uint32_t id);
/* Formats a string like printf. The caller frees the result. */
char *nodes_format(const char *format, ...) __attribute__((format(printf, 1, 2)));
/* Starts the node's process. Returns its pid, or -1 on error. */
pid_t nodes_spawn(struct nodes *nodes, uint32_t id, const struct node *node, struct error *error);
/* Opens a libholdfast client that connects from the operator's host. Returns NULL on error. */
hf_client *nodes_open_client(struct nodes *nodes, const char *endpoints, struct error *error);
/* Asks the running nodes for the cluster id if it is not known yet, and stores it in
 * nodes->cluster_id. Returns false if no node reports it. */
[[nodiscard]] bool nodes_learn_cluster_id(struct nodes *nodes, struct error *error);

#endif
