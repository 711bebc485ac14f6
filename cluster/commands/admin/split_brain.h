/*
 * split_brain.h - detects a split brain: nodes that should form one cluster, but belong to several.
 *
 * Each function prints one line per finding to standard error, beginning with `prefix`, and returns
 * true if it found anything.
 */
#ifndef CLUSTER_SPLIT_BRAIN_H
#define CLUSTER_SPLIT_BRAIN_H

#include "every_node.h"

/* Reports each node whose cluster id differs from the one in nodes_most_current. */
bool split_brain_print_other_clusters(const struct nodes *nodes, const char *prefix);
/* Reports the same nodes as split_brain_print_other_clusters, and one more case. A recovery
 * replaces an old cluster with a new one, and only one of them should run. This function also
 * reports each node that is in contact with the other cluster of such a pair. */
bool split_brain_print(const struct nodes *nodes, const char *prefix);

#endif
