/*
 * peer_mark.h - a mark records how far a node's data directory has advanced. A node announces its
 * mark to its peers, which send it back after the node restarts. The node can then detect that its
 * directory was replaced by an older copy (rule 16 in docs/internals/replication.md).
 */
#ifndef RAFT_PEER_MARK_H
#define RAFT_PEER_MARK_H

#include <stdint.h>

struct peer_mark {
    /* Identifies the data directory. It is chosen at random when the directory is created. */
    uint64_t incarnation;
    uint64_t session; /* identifies the run of the process */
    /* Increases each time the node records the end of its log on disk (storage/log_mark.h). 0 if no
     * mark was announced. */
    uint64_t sequence;
    uint64_t term;
};

#endif
