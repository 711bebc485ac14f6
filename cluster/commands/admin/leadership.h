/* leadership.h - summarizes which node is the leader and whether the cluster accepts writes. */
#ifndef CLUSTER_LEADERSHIP_H
#define CLUSTER_LEADERSHIP_H

#include "every_node.h"

/* Appends the summary without a final period, for example "Node 2 is the leader; commands are
 * accepted". At least one node must have answered. */
void leadership_append(struct buffer *out, const struct nodes *nodes);

#endif
