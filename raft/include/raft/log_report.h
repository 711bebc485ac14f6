/*
 * log_report.h - the frame with which nodes that have no leader compare their logs
 * (node/recovery/log_comparison.h). Raft itself does not use it.
 */
#ifndef RAFT_LOG_REPORT_H
#define RAFT_LOG_REPORT_H

#include <stdint.h>

#include "base/limits.h"

#define LOG_COMMANDS_UNKNOWN UINT64_MAX

struct log_report {
    uint64_t first_index;
    uint64_t last_index;
    uint64_t last_term;
    bool is_leaderless;    /* the sender has had no leader for seconds, and asks for reports */
    bool has_loss;         /* it has lost acknowledged entries, or reports a possible loss */
    bool is_compared;      /* it has compared its log with those of all members that it reaches */
    bool is_complete;      /* and none of them has an entry that it lacks */
    uint64_t wanted_index; /* asks for the fingerprint of this entry; 0 for none */
    /* The answer to the receiver's wanted_index. The fingerprint is 0 if the entry is unreadable.
     */
    uint64_t sample_index;
    uint64_t fingerprint;

    bool awaits_counts;    /* it is still counting, or waiting for a member's count */
    bool has_all_commands; /* no member that it reaches has a client command that it lacks */
    /* Asks for the number of client commands from this entry to the end of the log; 0 for none. */
    uint64_t wanted_count_index;
    /* The answer to the receiver's wanted_count_index. counted_index is 0 until it is ready. */
    uint64_t counted_index;
    uint64_t commands; /* may be LOG_COMMANDS_UNKNOWN */
    /* The other members that it reaches, followed by zeros. Its conclusions cover only these. */
    uint64_t reached_ids[LIMIT_NODES];
};

#endif
