/*
 * leadership.c - summarizes which node is the leader, and whether the cluster accepts writes. See
 * leadership.h. The summary relies on each node's own status. It does not describe the connections
 * between nodes, because a node that answers this client may still be cut off from its peers.
 */
#include "leadership.h"

#include <inttypes.h>
#include <string.h>

#include "output/readable.h"

static size_t count_voters(const struct nodes *nodes, bool only_answered)
{
    const hf_status *most_current = nodes_most_current(nodes);
    size_t count = 0;
    for (size_t i = 0; i < most_current->member_count; i++) {
        const hf_member *member = &most_current->members[i];
        if (member->role == HF_ROLE_VOTER &&
            (!only_answered || nodes_status_of(nodes, member->node_id) != NULL)) {
            count++;
        }
    }
    return count;
}

static bool has_lost_entries(const hf_status *status)
{
    for (size_t i = 0; i < status->damage_count; i++) {
        if (strcmp(status->damage[i].kind, "log-tail") == 0) {
            return true;
        }
    }
    return false;
}

/* Returns the leader that a voter follows but that did not answer, or 0. A node that starts no
 * elections keeps naming a former leader, so a standby or a voter that has lost log entries does
 * not count. Any other voter counts only while it is connected to its leader. */
static uint64_t unreachable_leader(const struct nodes *nodes)
{
    const hf_status *most_current = nodes_most_current(nodes);
    const hf_status *newest = NULL;
    for (size_t i = 0; i < most_current->member_count; i++) {
        const hf_member *member = &most_current->members[i];
        const hf_status *status = nodes_status_of(nodes, member->node_id);
        if (member->role != HF_ROLE_VOTER || status == NULL || has_lost_entries(status)) {
            continue;
        }
        const hf_member *leader = member_of(status, status->leader_id);
        if (leader != NULL && leader->connected &&
            nodes_status_of(nodes, leader->node_id) == NULL &&
            (newest == NULL || status->term > newest->term)) {
            newest = status;
        }
    }
    return newest != NULL ? newest->leader_id : 0;
}

void leadership_append(struct buffer *line, const struct nodes *nodes)
{
    const hf_status *leader = nodes_leader(nodes);
    /* The status to rely on: the leader's, or else that of the most up-to-date node. */
    const hf_status *most_current = nodes_most_current(nodes);
    size_t voters = count_voters(nodes, false);
    size_t answered = count_voters(nodes, true);
    uint64_t unreachable_id = unreachable_leader(nodes);
    if (most_current->fenced) {
        buffer_printf(line, "Node %" PRIu64 " is fenced: a recovery has replaced this cluster",
                      most_current->node_id);
    } else if (leader != NULL && leader->transferring_to != 0) {
        buffer_printf(line,
                      "Node %" PRIu64 " is transferring leadership to node %" PRIu64
                      "; commands are queued",
                      leader->node_id, leader->transferring_to);
    } else if (leader != NULL && leader->disk_stall[0] != '\0') {
        buffer_printf(line, "Node %" PRIu64 " is the leader; commands wait for its stalled disk",
                      leader->node_id);
    } else if (leader != NULL && leader->command_stall[0] != '\0') {
        buffer_printf(line, "Node %" PRIu64 " is the leader; commands are not completing",
                      leader->node_id);
    } else if (leader != NULL) {
        bool refuses = leader->refuses[0] != '\0' || leader->read_only[0] != '\0';
        buffer_printf(line, "Node %" PRIu64 " is the leader; commands are %s", leader->node_id,
                      refuses ? "refused" : "accepted");
    } else if (is_non_member(most_current)) {
        buffer_printf(line, "Node %" PRIu64 " %s; query a current member instead",
                      most_current->node_id,
                      most_current->removed_index != 0 ? "was removed from the cluster"
                                                       : "is waiting to be added to its cluster");
    } else if (unreachable_id != 0) {
        buffer_printf(line,
                      "Node %" PRIu64 " is reported as the leader, but is unreachable from here",
                      unreachable_id);
    } else if (answered <= voters / 2) {
        size_t needed = voters / 2 + 1;
        buffer_printf(line, "No quorum: %zu of %zu %s reachable, %zu needed", answered, voters,
                      readable_plural(voters, "voter", "voters"), needed);
    } else {
        buffer_printf(line, "No leader: writes are unavailable until one is elected");
    }
}
