/*
 * snapshot.h - describes a snapshot: a log position that the state on disk is known to have
 * reached. Entries up to that position may be removed from the log.
 *
 * A snapshot is a plain value that is stored in the manifest (data_directory.h). No copy of the
 * state is made for a snapshot. The live state database serves as the snapshot's data, and has
 * applied at least the entries up to `index`.
 *
 * Source: Ongaro, Consensus: Bridging Theory and Practice (2014), chapter 5.
 */
#ifndef STORAGE_SNAPSHOT_H
#define STORAGE_SNAPSHOT_H

#include <stdint.h>

#include "base/limits.h"

struct snapshot {
    uint64_t index; /* 0 if there is no snapshot */
    uint64_t term;  /* term of the entry at `index` */
    /* The cluster membership as of `index`, and the index of the entry that established it. Only
     * raft/ decodes these bytes. */
    uint64_t configuration_index;
    uint32_t configuration_len;
    uint8_t configuration[LIMIT_CONFIGURATION_BYTES];
};

#endif
