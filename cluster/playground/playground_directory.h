/*
 * playground_directory.h - the data directory of a playground, which is a local cluster for trying
 * out Holdfast. The directory records the number of nodes and their ports, so that the playground
 * can be resumed with the same layout.
 */
#ifndef CLUSTER_PLAYGROUND_DIRECTORY_H
#define CLUSTER_PLAYGROUND_DIRECTORY_H

#include <limits.h>

#include "base/error.h"

/* The host of the peer ports, and of all addresses that a playground advertises or prints. */
#define PLAYGROUND_HOST "127.0.0.1"

struct playground_layout {
    int nodes; /* 0 if not specified */
    int port;  /* the first port; each node needs two; 0 if not specified */
    bool has_gateway;
    /* 0 if not specified. The directory does not record the gateway's settings, because the gateway
     * has no data. */
    int gateway_port;
    /* The IPv4 address of the client and gateway ports. The directory does not record it. */
    const char *listen_host;
};

struct playground_directory {
    char path[PATH_MAX]; /* "" if no directory is open */
    bool is_new;         /* true if the directory had no recorded layout */
    bool is_temporary;   /* true if there was no --dir; the directory is removed on exit */
    int lock;            /* the descriptor that holds the lock on --dir, or -1 */
};

/* Creates or reuses the directory `given`, or creates a temporary directory if `given` is NULL. On
 * entry, `layout` holds the values from the command line. If the directory has a recorded layout,
 * those values must agree with it. The recorded layout is then copied into `layout`. Fails if
 * another playground is running in the directory. */
[[nodiscard]] bool playground_directory_open(struct playground_directory *directory,
                                             const char *given, struct playground_layout *layout,
                                             struct error *error);

/* Returns true if `given`, which may be NULL, holds an earlier playground with the file `name`. */
bool playground_directory_has(const char *given, const char *name);

/* Records the layout in a new directory. Call this only after the ports have been checked, so that
 * the user can retry with other ports if the check fails. */
[[nodiscard]] bool playground_directory_save_layout(const struct playground_directory *directory,
                                                    const struct playground_layout *layout,
                                                    struct error *error);

/* Unlocks the directory, and removes it if it is temporary. Reports a failure on stderr. */
void playground_directory_close(const struct playground_directory *directory);

#endif
