/*
 * log_comparison.h - finds out, while there is no leader, how far this node's log agrees with that
 * of each reachable member. recovery_advice.h draws the conclusions.
 *
 * Terms and indexes do not suffice: nodes that return from older copies can use both again for
 * different entries. The nodes therefore bisect their logs by the fingerprints of single entries.
 * All durable entries count, because after a crash a node does not know which are committed.
 * The nodes then count the client commands after the last common entry.
 *
 * Threads: event loop only.
 */
#ifndef NODE_LOG_COMPARISON_H
#define NODE_LOG_COMPARISON_H

#include "core/core.h"
#include "core/repair/command_count.h"
#include "raft/transport.h"

struct compared_log {
    uint64_t id;
    bool is_voter;
    bool is_reachable;
    bool was_reachable;   /* at any time since this node started */
    uint64_t reported_ms; /* 0 if there is no recent report */
    struct log_report report;
    /* The last entry that is known to be in both logs; 0 if none is, as when one log is trimmed
     * past the end of the other. */
    uint64_t common_index;
    uint64_t differing_index; /* the first entry that is known not to be in both */
    /* The client commands after common_index, in that member's log and in this node's. Each is
     * LOG_COMMANDS_UNKNOWN if it cannot be counted, or is not counted yet. */
    uint64_t their_commands;
    uint64_t own_commands;
    struct command_count own_count;    /* the progress of own_commands */
    struct command_count wanted_count; /* the count that the member has asked for */
};

/* A zero-initialized comparison is ready. */
struct log_comparison {
    uint64_t led_ms; /* when this node started or last had a leader */
    struct compared_log own;
    struct compared_log others[LIMIT_NODES];
    size_t other_count;
};

/* Updates the comparison, and sends reports if this node or a peer has no leader. */
void log_comparison_upkeep(struct log_comparison *comparison, const struct core *core,
                           struct transport *transport);
void log_comparison_receive(struct log_comparison *comparison, const struct core *core,
                            uint64_t peer_id, const struct log_report *report);

#endif
