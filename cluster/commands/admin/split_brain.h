/*
 * split_brain.h - detects a split brain: nodes that should form one cluster, but belong to several.
 *
 * Each function prints one line per finding to standard error, beginning with `prefix`, and returns
 * true if it found anything.
 */
#ifndef CLUSTER_SPLIT_BRAIN_H
#define CLUSTER_SPLIT_BRAIN_H

#include "every_node.h"

/* Reports each node whose cluster id differs from that of the most up-to-date node, which is
 * normally the leader (nodes_most_current). */
bool split_brain_print_other_clusters(const struct nodes *nodes, const char *prefix);
/* Like split_brain_print_other_clusters, but also detects a cluster that still runs after a
 * recovery has replaced it. It reports each node of the old cluster that is in contact with the new
 * one, and vice versa. */
bool split_brain_print(const struct nodes *nodes, const char *prefix);

#endif
