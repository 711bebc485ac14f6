/*
 * peer_mark.h - how far a node's data directory had advanced when the node last announced it.
 */
#ifndef RAFT_PEER_MARK_H
#define RAFT_PEER_MARK_H

#include <stdint.h>

struct peer_mark {
    uint64_t incarnation;
    uint64_t session;  /* identifies the run of the process */
    uint64_t sequence; /* of the log's mark (storage/log_mark.h); 0: nothing was announced */
    uint64_t term;
};

#endif
