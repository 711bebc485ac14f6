/*
 * stopping.c - transfers leadership before a node stops.
 *
 * Normally the core (the node's replication logic) accepts the transfer. It holds back new commands
 * until the target node has the whole log and is elected. This node then drains: it finishes its
 * calls as a follower, and forwards any new commands to the new leader. The other nodes do not know
 * that this node is stopping. If they elect it again, it makes another transfer.
 *
 * The core refuses a transfer if this node has only just been elected, or if even the most
 * up-to-date voter is too far behind. This node then tries again in the next event-loop iteration.
 * If the target does not take over in time, this node stops anyway, and the others hold a normal
 * election.
 */
#include "stopping.h"

#include "fatal.h"

/* Starts a transfer to the most up-to-date voter, unless one is in progress. Logs each new target.
 */
static void transfer_leadership(struct stopping *stopping, struct core *core)
{
    struct replica_status status;
    struct error why;
    struct error error;
    bool accepted;
    replica_status_get(core_replica(core), &status);
    if (status.transferring_to == 0) {
        /* Passing 0 lets the core choose the target. If the core refuses the transfer,
         * transferring_to stays 0. */
        node_must("replication", core_transfer_leadership(core, 0, &accepted, &why, &error),
                  &error);
        replica_status_get(core_replica(core), &status);
    }
    if (status.transferring_to != 0 && status.transferring_to != stopping->to) {
        log_info("handing-over", LOG_NUMBER("to", status.transferring_to),
                 LOG_NUMBER("term", status.term));
    }
    stopping->to = status.transferring_to;
}

static size_t other_voters(const struct core *core)
{
    struct replica_member members[LIMIT_NODES];
    size_t count = replica_members(core_replica(core), members, LIMIT_NODES);
    size_t voters = 0;
    for (size_t i = 0; i < count; i++) {
        if (members[i].role == REPLICA_VOTER && members[i].id != core_node_id(core)) {
            voters++;
        }
    }
    return voters;
}

bool stopping_begin(struct stopping *stopping, struct core *core)
{
    if (!core_leads(core) || other_voters(core) == 0) {
        return false;
    }
    stopping->state = STOPPING_TRANSFERRING;
    stopping->until_ms = core_now_ms(core) + (uint64_t)STOPPING_TRANSFER_TIMEOUTS *
                                                 core_config(core)->election_timeout_ms;
    transfer_leadership(stopping, core);
    return true;
}

bool stopping_poll(struct stopping *stopping, struct core *core)
{
    if (core_now_ms(core) >= stopping->until_ms) {
        log_warning("handing-over",
                    LOG_TEXT("message", "the leadership transfer timed out; the other nodes will "
                                        "elect a leader after this node stops"));
        return true;
    }
    if (core_leads(core)) {
        transfer_leadership(stopping, core);
        return false;
    }
    return core_leader_id(core) != 0; /* done once the new leader is known */
}

void stopping_transfer_while_draining(struct stopping *stopping, struct core *core)
{
    if (core_leads(core) && stopping->to == 0) {
        transfer_leadership(stopping, core);
    }
}
