/* ancestry.h - the clusters from which this node's cluster was recovered. */
#ifndef NODE_ANCESTRY_H
#define NODE_ANCESTRY_H

#include "core/core.h"
#include "raft/ancestry.h"

/* The result is empty for a rehearsal, and for a cluster whose timeline is not its own. */
struct ancestry ancestry_of(const struct core *core);

#endif
