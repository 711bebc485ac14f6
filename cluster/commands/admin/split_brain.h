/*
 * split_brain.h - reports that the nodes behind an endpoint list are not one cluster.
 *
 * Each function prints one line for each finding to standard error, beginning with `prefix`, and
 * returns whether it found anything.
 */
#ifndef CLUSTER_SPLIT_BRAIN_H
#define CLUSTER_SPLIT_BRAIN_H

#include "every_node.h"

/* Endpoints that belong to another cluster than the others. */
bool split_brain_print_other_clusters(const struct nodes *nodes, const char *prefix);
/* Those, and nodes that are in contact with a running predecessor or successor. */
bool split_brain_print(const struct nodes *nodes, const char *prefix);

#endif
