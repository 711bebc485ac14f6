/*
 * leadership.h - who leads, and whether anything can be written, in half a sentence.
 */
#ifndef CLUSTER_LEADERSHIP_H
#define CLUSTER_LEADERSHIP_H

#include "every_node.h"

/* "Node 2 leads; commands are taken", "No quorum: ...". At least one node has answered. */
void leadership_append(struct buffer *out, const struct nodes *nodes);

#endif
