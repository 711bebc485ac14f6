/*
 * founding.h - the files with which new nodes found a cluster that asks who calls: a CA, a first
 * token, and for each node a folder that goes to /etc/holdfast as it is.
 *
 *   DIR/node-1/  node.conf, ca.crt, node.crt, node.key, admin.token
 *   DIR/         ca.crt, ca.key, admin.token: what stays with the operator; and `env`, by which a
 *                shell learns of them and of the nodes
 */
#ifndef CLUSTER_FOUNDING_H
#define CLUSTER_FOUNDING_H

#include "base/address.h"

#define FOUNDING_CONFIGURATION "/etc/holdfast"

struct founding {
    const char *directory; /* is made, and must not be there */
    size_t count;
    /* As others reach them. The nodes listen on every address that their machines have. */
    struct address clients[LIMIT_NODES];
    struct address peers[LIMIT_NODES];
};

/* False: a file could not be written; the error says so where others have been. */
bool founding_write(const struct founding *founding, struct error *error);

#endif
