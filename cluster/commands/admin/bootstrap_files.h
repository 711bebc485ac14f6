/*
 * bootstrap_files.h - generates the files for a new cluster with TLS and access control: a CA, an
 * admin token, and a directory for each node.
 *
 *   DIR/node-1/  node.conf, ca.crt, node.crt, node.key, admin.token
 *   DIR/         ca.crt, ca.key, admin.token, env
 *
 * Each node's directory is copied unchanged to /etc/holdfast on that node. The files directly in
 * DIR stay with the operator. `env` is a shell script that exports the endpoints and the paths of
 * the CA certificate and the token.
 */
#ifndef CLUSTER_BOOTSTRAP_FILES_H
#define CLUSTER_BOOTSTRAP_FILES_H

#include "base/address.h"

#define NODE_CONFIG_DIRECTORY "/etc/holdfast"

struct bootstrap_files {
    const char *directory; /* the output directory, which must not exist yet */
    size_t count;
    /* The advertised addresses. The nodes listen on all network interfaces. */
    struct address clients[LIMIT_NODES];
    struct address peers[LIMIT_NODES];
};

/* Creates the directory and writes all files. Returns false on failure. If an incomplete directory
 * is left behind, the error says so. */
[[nodiscard]] bool bootstrap_files_write(const struct bootstrap_files *bootstrap_files,
                                         struct error *error);

#endif
